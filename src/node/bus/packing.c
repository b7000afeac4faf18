#include "node/bus/packing.h"

#include <endian.h>
#include <zlib.h>

#include "base/buf.h"

enum { MARK = 'Z', HEADER = 5 };

char *packing_pack(const char *message, size_t *len)
{
	_cleanup_free_ char *packed = xcalloc(1, HEADER + *len);
	uint32_t whole = htole32((uint32_t)*len);
	uLongf n = *len - MIN(*len, (size_t)HEADER);

	if (compress2((Bytef *)packed + HEADER, &n, (const Bytef *)message, *len, Z_BEST_SPEED) != Z_OK)
		return NULL;
	packed[0] = MARK;
	memcpy(packed + 1, &whole, sizeof whole);
	*len = HEADER + n;
	return TAKE_PTR(packed);
}

char *packing_unpack(const char *message, size_t *len, size_t limit)
{
	_cleanup_free_ char *text = NULL;
	uint32_t whole;
	uLongf n;

	if (*len < HEADER || message[0] != MARK)
		return NULL;
	memcpy(&whole, message + 1, sizeof whole);
	n = le32toh(whole);
	if (n > limit)
		return NULL;
	text = xcalloc(1, n + 1);
	if (uncompress((Bytef *)text, &n, (const Bytef *)message + HEADER, *len - HEADER) != Z_OK)
		return NULL;
	*len = n;
	return TAKE_PTR(text);
}

#include "observe/web/http/gzip.h"

#include <zlib.h>

#define SHORT_TEXT  4096 /* bytes; a piece up to this size is not compressed */
#define FLUSH_BYTES 16	 /* deflateBound() does not count a flush */

/* Z_FINISH: with header and trailer. */
static char *pack(const char *text, size_t *size, int level, int flush)
{
	z_stream z = { .next_in = (Bytef *)text, .avail_in = (uInt)*size };
	int window = flush == Z_FINISH ? MAX_WBITS + 16 : -MAX_WBITS;
	int r = deflateInit2(&z, level, Z_DEFLATED, window, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY);
	char *bytes;

	assert(r == Z_OK);
	z.avail_out = (uInt)deflateBound(&z, z.avail_in) + FLUSH_BYTES;
	bytes = xcalloc(1, z.avail_out);
	z.next_out = (Bytef *)bytes;
	r = deflate(&z, flush);
	assert(r >= Z_OK && z.avail_out);
	*size = z.total_out;
	(void)deflateEnd(&z);
	return bytes;
}

char *gzip_whole(const char *text, size_t size, bool thorough, size_t *ret_size)
{
	*ret_size = size;
	return pack(text, ret_size, thorough ? Z_BEST_COMPRESSION : Z_BEST_SPEED, Z_FINISH);
}

static json_t *stored(const char *text, size_t size)
{
	unsigned char block[5 + SHORT_TEXT] = { 0, size & 0xff, (size >> 8) & 0xff, ~size & 0xff,
						(~size >> 8) & 0xff };

	memcpy(block + 5, text, size);
	return json_stringn_nocheck((const char *)block, 5 + size);
}

json_t *gzip_piece(const json_t *text)
{
	size_t size = json_string_length(text);
	_cleanup_free_ char *bytes = NULL;

	if (size <= SHORT_TEXT)
		return stored(json_string_value(text), size);
	bytes = pack(json_string_value(text), &size, Z_BEST_SPEED, Z_SYNC_FLUSH);
	return json_stringn_nocheck(bytes, size);
}

json_t *gzip_start(const json_t *text)
{
	static const char header[10] = { 0x1f, (char)0x8b, Z_DEFLATED };
	_cleanup_json_ json_t *piece = gzip_piece(text);
	size_t size = sizeof header + json_string_length(piece);
	_cleanup_free_ char *bytes = xcalloc(1, size);

	memcpy(bytes, header, sizeof header);
	memcpy(bytes + sizeof header, json_string_value(piece), json_string_length(piece));
	return json_stringn_nocheck(bytes, size);
}

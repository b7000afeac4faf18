/* The standard input of a command.  Users of the manager cannot name files on the node, so they send the
 * content. */
#include <nettle/base64.h>
#include <sys/mman.h>
#include <zlib.h>

#include "base/file.h"
#include "observe/web/job/job.h"
#include "observe/web/web.h"

#define NO_MEMORY "The node has no memory left."

static struct answer decode(const json_t *base64, int to)
{
	size_t length = json_string_length(base64), size = BASE64_DECODE_LENGTH(length);
	_cleanup_free_ char *bytes = xcalloc(1, size + 1);
	struct base64_decode_ctx ctx;

	base64_decode_init(&ctx);
	if (!json_is_string(base64) ||
	    !base64_decode_update(&ctx, &size, (uint8_t *)bytes, length, json_string_value(base64)) ||
	    !base64_decode_final(&ctx))
		return answer_error(400, "\"stdin_base64\" must be a text in base64.");
	if (file_write_fd(to, bytes, size) < 0 || lseek(to, 0, SEEK_SET) < 0)
		return answer_error(500, NO_MEMORY);
	return (struct answer){ 0 };
}

/* zlib passes data without a gzip header through unchanged. */
static struct answer unpack(gzFile from, int to)
{
	char block[1 << 16];
	int n, error;

	/* Check after each gzread(): from zlib 1.3.2 on, the next call clears the error of truncated input.
	 */
	do {
		n = gzread(from, block, sizeof block);
		(void)gzerror(from, &error);
		if (n < 0 || error != Z_OK)
			return answer_error(400,
					    "The compressed input is damaged or cut off. Send a whole copy.");
		if (gztell(from) > WEB_INPUT_MAX)
			return answer_error(413,
					    "The input has more than %u MiB. Run the command in a shell.",
					    WEB_INPUT_MAX >> 20);
		if (file_write_fd(to, block, (size_t)n) < 0)
			return answer_error(500, NO_MEMORY);
	} while (n > 0);
	return lseek(to, 0, SEEK_SET) < 0 ? answer_error(500, NO_MEMORY) : (struct answer){ 0 };
}

struct answer job_input(const json_t *base64, int *ret_fd)
{
	_cleanup_close_ int packed = memfd_create("packed", MFD_CLOEXEC);
	_cleanup_close_ int input = memfd_create("stdin", MFD_CLOEXEC);
	struct answer refusal;
	gzFile file;

	if (packed < 0 || input < 0)
		return answer_error(500, NO_MEMORY);
	refusal = decode(base64, packed);
	if (refusal.status)
		return refusal;
	file = gzdopen(packed, "r");
	if (!file)
		return answer_error(500, NO_MEMORY);
	(void)TAKE_FD(packed); /* gzclose() closes it */
	refusal = unpack(file, input);
	(void)gzclose(file);
	if (!refusal.status)
		*ret_fd = TAKE_FD(input);
	return refusal;
}

#include "cmd/common/output.h"

#include <stdio.h>

#include "base/buf.h"
#include "base/file.h"

#define C1_LEAD 0xC2 /* the first byte of U+0080 to U+00BF; those up to U+009F are control characters */

struct stream {
	int fd;
	unsigned char held; /* CR or C1_LEAD, whose meaning depends on the next byte; 0: none */
};

static FILE *real_stdout;

/* JSON stays valid: it has no raw character below the blank, and \u009b means the same there. */
static void add_byte(struct stream *stream, struct buf *out, unsigned char c)
{
	unsigned char held = stream->held;

	stream->held = 0;
	if (held == C1_LEAD && c >= 0x80 && c < 0xA0) {
		buf_printf(out, "\\u%04x", c);
		return;
	}
	if (held == '\r' && c != '\n')
		buf_puts(out, "\\x0d");
	else if (held)
		buf_add(out, &held, 1);
	if (c == '\r' || c == C1_LEAD)
		stream->held = c;
	else if (c < ' ' && c != '\n' && c != '\t')
		buf_printf(out, "\\x%02x", c);
	else
		buf_add(out, &c, 1);
}

static ssize_t write_escaped(void *cookie, const char *data, size_t len)
{
	_cleanup_(buf_done) struct buf out = { 0 };
	struct stream *stream = cookie;

	for (size_t i = 0; i < len; i++)
		add_byte(stream, &out, (unsigned char)data[i]);
	return file_write_fd(stream->fd, out.s, out.len) < 0 ? 0 : (ssize_t)len;
}

static FILE *open_escaped(struct stream *stream, int buffering)
{
	FILE *file = fopencookie(stream, "w", (cookie_io_functions_t){ .write = write_escaped });

	assert(file);
	(void)setvbuf(file, NULL, buffering, 0);
	return file;
}

void output_escape_controls(void)
{
	static struct stream out = { .fd = STDOUT_FILENO }, errors = { .fd = STDERR_FILENO };

	real_stdout = stdout;
	stdout = open_escaped(&out, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
	stderr = open_escaped(&errors, _IONBF);
}

void output_allow_controls(void)
{
	(void)fflush(stdout); /* the next write fails, too, and is reported */
	stdout = real_stdout ?: stdout;
}

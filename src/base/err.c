#include "base/err.h"

#include <stdarg.h>

#include "base/buf.h"

int err_set(struct err *err, int code, const char *fmt, ...)
{
	assert(code < 0);
	if (!err)
		return code;
	err->code = code;
	TEXT_FORMAT(err->text, fmt);    /* a longer sentence is truncated */
	return code;
}

int err_prefix(struct err *err, int code, const char *fmt, ...)
{
	char text[sizeof err->text];
	size_t n;

	assert(code < 0);
	if (!err)
		return code;
	TEXT_FORMAT(text, fmt);
	n = strlen(text);
	text_printf(text + n, sizeof text - n, ": %s", err->text);
	memcpy(err->text, text, sizeof text);
	err->code = code;
	return code;
}

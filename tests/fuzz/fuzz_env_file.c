/* libFuzzer target: any input as the bytes of an environment file.  Its variables must have valid names, and
 * must be the same after they are written in quotes and read again. */
#include "base/text.h"
#include "input.h"
#include "service/env_file.h"

#define DIGITS	"0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

static void check_variable(const char *variable)
{
	size_t name_len = strspn(variable, LETTERS DIGITS "_");
	_cleanup_(strlist_done) struct strlist again = { 0 };
	_cleanup_(buf_done) struct buf line = { 0 };

	assert(name_len && variable[name_len] == '=' && !strchr(DIGITS, *variable));
	buf_printf(&line, "%.*s=\"", (int)name_len, variable);
	for (const char *c = variable + name_len + 1; *c; c++) {
		if (strchr("\"\\$`", *c))
			buf_puts(&line, "\\");
		buf_add(&line, c, 1);
	}
	buf_puts(&line, "\"\n");
	assert(env_file_parse(line.s, &again, NULL) == 0);
	assert(again.n == 1 && streq(again.v[0], variable));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_free_ char *bytes = xcalloc(1, size + 1), *text = NULL;
	_cleanup_(strlist_done) struct strlist variables = { 0 };
	struct err err = { 0 };

	(void)input_take(&(struct input){ data, size }, bytes, size);
	if (text_decode(bytes, size, "file", &text, &err) < 0)
		assert(*err.text);
	else if (env_file_parse(text, &variables, &err) < 0)
		assert(text_after(err.text, "line "));
	for (size_t i = 0; i < variables.n; i++)
		check_variable(variables.v[i]);
	return 0;
}

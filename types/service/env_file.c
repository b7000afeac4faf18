#include "service/env_file.h"

#include <ctype.h>
#include <errno.h>

#include "base/text.h"

static bool is_name(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && *c != '_')
			return false;
	return *name && !isdigit((unsigned char)*name);
}

/* Reads a value in quotes.  Returns the text behind it; NULL: the quote is not closed. */
static const char *read_quoted(const char *s, struct buf *value)
{
	char quote = *s++;

	for (; *s && *s != quote; s++) {
		if (quote == '"' && *s == '\\' && s[1] && strchr("\"\\$`", s[1]))
			s++;
		buf_add(value, s, 1);
	}
	return *s ? s + 1 : NULL;
}

static int read_line(char *line, struct strlist *ret, struct err *err)
{
	_cleanup_(buf_done) struct buf variable = { 0 };
	char *value;

	if (text_after(line, "export ") || text_after(line, "export\t"))
		line += strlen("export") + strspn(line + strlen("export"), TEXT_BLANKS);
	value = text_cut_value(line);
	if (!value || !is_name(line))
		return err_set(err, -EINVAL, "write NAME=VALUE, with a name of letters, digits and \"_\"");
	buf_printf(&variable, "%s=", line);
	if (*value == '"' || *value == '\'') {
		const char *rest = read_quoted(value, &variable);

		rest = rest ? rest + strspn(rest, TEXT_BLANKS) : NULL;
		if (!rest || (*rest && *rest != '#'))
			return err_set(err, -EINVAL,
				       "put the whole value in one pair of quotes, on one line");
	} else if (*value != '#' || !isblank((unsigned char)value[-1])) { /* "A=  # none" is empty */
		text_cut_comment(value);
		buf_puts(&variable, value);
	}
	strlist_take(ret, buf_take(&variable));
	return 0;
}

int env_file_parse(const char *text, struct strlist *ret, struct err *err)
{
	FOR_TEXT_LINES(line, text)
	{
		if (*line.text != ';' && read_line(line.text, ret, err) < 0)
			return err_prefix(err, -EINVAL, "line %u", line.number);
	}
	return 0;
}

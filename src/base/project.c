#include "base/project.h"

#include <errno.h>

#include "base/buf.h"
#include "base/text.h"

#define FIELDS_BEFORE_ATTRIBUTES 5
#define CAP_MAX			 1000000

bool project_name_ok(const char *name)
{
	size_t n = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-");

	return n > 0 && n <= PROJECT_NAME_MAX && !name[n];
}

/* "20", or "(privileged,20,none)" */
static int read_value(const char *text, int min, int max, int *ret)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };

	if (*text != '(')
		return number_parse(text, min, max, ret);
	strlist_split(&parts, text, ",");
	return parts.n == 3 && text_ends_with(text, ")") ? number_parse(parts.v[1], min, max, ret) : -EINVAL;
}

static int read_attribute(char *text, unsigned line, struct project_entry *entry, struct err *err)
{
	const char *name = text + strspn(text, TEXT_BLANKS), *value = text_cut_value(text) ?: "";
	bool shares = streq(name, "project.cpu-shares");
	int min = shares ? 0 : 1, max = shares ? PROJECT_SHARES_MAX : CAP_MAX;

	if (!shares && !streq(name, "project.cpu-cap")) {
		if (!*entry->ignored)
			text_printf(entry->ignored, sizeof entry->ignored, "%s", name);
		return 0;
	}
	if (read_value(value, min, max, shares ? &entry->shares : &entry->cap) < 0)
		return err_set(err, -EINVAL,
			       PROJECT_FILE ", line %u: %s takes (privileged,NUMBER,%s), from %d to %d", line,
			       name, shares ? "none" : "deny", min, max);
	return 0;
}

static int read_line(const struct text_line *line, struct project_entry *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist attributes = { 0 };
	struct project_entry entry = *ret;
	char *rest = line->text;

	for (int i = 0; i < FIELDS_BEFORE_ATTRIBUTES; i++, rest++)
		if (!(rest = strchr(rest, ':')))
			return err_set(err, -EINVAL,
				       PROJECT_FILE
				       ", line %u: write NAME:ID:COMMENT:USERS:GROUPS:ATTRIBUTES",
				       line->number);
	text_cut_comment(rest);
	strlist_split(&attributes, rest, ";");
	for (size_t i = 0; i < attributes.n; i++)
		if (read_attribute(attributes.v[i], line->number, &entry, err) < 0)
			return -EINVAL;
	*ret = entry;
	return 0;
}

int project_find(const char *text, const char *name, struct project_entry *ret, struct err *err)
{
	*ret = (struct project_entry){ .shares = 1 };
	FOR_TEXT_LINES(line, text)
	{
		const char *rest = text_after(line.text, name);

		if (rest && (*rest == ':' || !*rest))
			return read_line(&line, ret, err);
	}
	return err_set(err, -ENOENT, "project %s is not in " PROJECT_FILE ": add it there", name);
}

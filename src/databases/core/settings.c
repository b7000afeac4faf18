#include "databases/core/settings.h"

#include <ctype.h>
#include <errno.h>

#include "base/buf.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789_.-"

static char *trimmed(const char *text, size_t len)
{
	size_t blanks = MIN(strspn(text, " \t"), len);

	while (len > blanks && strchr(" \t", text[len - 1]))
		len--;
	return xstrndup(text + blanks, len - blanks);
}

int settings_set(json_t *settings, const char *assignment, struct err *err)
{
	size_t len = strcspn(assignment, "=");
	_cleanup_free_ char *name = trimmed(assignment, len), *value = NULL;

	for (char *c = name; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	if (!assignment[len] || !*name || name[strspn(name, NAME_CHARACTERS)])
		return err_set(err, -EINVAL, "\"%.100s\" is no setting; write NAME=VALUE", assignment);
	value = trimmed(assignment + len + 1, strlen(assignment + len + 1));
	for (const char *c = value; *c; c++)
		if (iscntrl((unsigned char)*c))
			return err_set(err, -EINVAL, "the value of %s has a control character; remove it",
				       name);
	ju_set_str(settings, name, value);
	return 0;
}

int settings_parse(const char *text, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *settings = json_object();

	while (*text) {
		_cleanup_(buf_done) struct buf one = { 0 };

		for (; *text && *text != ';'; text++) {
			text += *text == '\\' && text[1];
			buf_add(&one, text, 1);
		}
		text += *text == ';';
		if (one.len && one.s[strspn(one.s, " \t")] && settings_set(settings, one.s, err) < 0)
			return -EINVAL;
	}
	*ret = TAKE_PTR(settings);
	return 0;
}

char *settings_format(const json_t *settings)
{
	_cleanup_free_ const char **names = ju_keys(settings);
	struct buf text = { 0 };

	for (size_t i = 0; names[i]; i++) {
		buf_printf(&text, "%s%s=", i ? ";" : "", names[i]);
		for (const char *c = ju_str(settings, names[i], ""); *c; c++)
			buf_printf(&text, "%s%c", strchr(";\\", *c) ? "\\" : "", *c);
	}
	return buf_take(&text);
}

/* PostgreSQL also takes the beginning of a word. */
bool settings_is_off(const char *value)
{
	value += *value == '\'';
	return (*value && strchr("0fFnN", *value)) || strncasecmp(value, "of", 2) == 0;
}

char *backup_keep_migrate(const char *value)
{
	constexpr long most_months = 1177; /* the longest time that the property takes */

	return text_ends_with(value, "m") ? xasprintf("%ldd", 31 * MIN(strtol(value, NULL, 10), most_months))
					  : xstrdup(value);
}

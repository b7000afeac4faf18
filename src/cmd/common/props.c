#include "cmd/common/props.h"

#include "base/json.h"
#include "base/secret.h"
#include "core/rgm/rt.h"

static bool is_known(const char *const *known, const char *name)
{
	if (!known)
		return true;
	for (; *known; known++) {
		size_t n = strlen(*known);

		if (strieq(*known, name) || ((*known)[n - 1] == '*' && strncmp(*known, name, n - 1) == 0))
			return true;
	}
	return false;
}

const char *pair_read(const struct cmdline *line, char letter, const char *text, const json_t *props, char **ret_name, char *ret_how)
{
	const char *equals = strchr(text, '=');
	char how = equals > text && strchr("+-", equals[-1]) ? equals[-1] : '=';
	size_t n = equals ? (size_t)(equals - text) - (how != '=') : 0;

	*ret_name = xstrndup(text, n);
	*ret_how = how;
	if (n && !ju_get_nocase(props, *ret_name))
		return equals + 1;
	if (n)
		(void)command_usage(line, "Property %s is given twice", *ret_name);
	else
		(void)command_usage(line, "-%c takes name=value, not \"%s\"", letter, text);
	return NULL;
}

static bool is_list_of_names(const char *name)
{
	static const char *const extensions[] = { "HostnameList", "NetIfList", "AuxNodeList", "FilesystemMountPoints", "GlobalDevicePaths" };
	const struct prop_info *info = resource_prop_find(name) ?: group_prop_find(name);
	bool found = info && info->type == PROP_STRINGARRAY;

	for (size_t i = 0; i < ARRAY_SIZE(extensions); i++)
		found |= strieq(name, extensions[i]);
	return found;
}

char *prop_value_clean(const char *name, const char *value)
{
	struct buf clean = { 0 };

	if (!is_list_of_names(name))
		return xstrdup(value);
	for (const char *s = value; *s; s++) {
		const char *next = s + strspn(s, " \t");

		if (next == s || (*next && *next != ',' && clean.len && clean.s[clean.len - 1] != ','))
			buf_add(&clean, s, 1);
	}
	return buf_take(&clean);
}

static int read_one(const struct cmdline *line, char letter, const char *text, const char *const *known, json_t *ret)
{
	_cleanup_free_ char *name = NULL;
	char how;
	const char *value = pair_read(line, letter, text, ret, &name, &how);

	if (!value)
		return EXIT_USAGE;
	if (how != '=')
		return command_usage(line, "-%c \"%s\": no property of this command is a list, so += and -= do not work", letter, text);
	if (!is_known(known, name)) {
		_cleanup_free_ char *what = xasprintf("set %s", name);

		return command_failed(line, EXIT_PROPERTY, what, "there is no such property");
	}
	ju_set_str(ret, name, value);
	return EXIT_OK;
}

/* The next comma that is followed by NAME=, or the end of the text: other commas belong to the value. */
static const char *next_pair(const char *text)
{
	for (const char *comma = strchr(text, ','); comma; comma = strchr(comma + 1, ',')) {
		size_t n = strcspn(comma + 1, ",=");

		if (n && comma[1 + n] == '=')
			return comma;
	}
	return text + strlen(text);
}

/* Fence passwords may pass: clusterd puts them into the store for secrets. */
static int refuse_secrets(const json_t *props, struct err *err)
{
	_cleanup_json_ json_t *others = json_object();
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)props, key, v)
		if (!secret_is_of_fence(key))
			json_object_set(others, key, v);
	return secret_refuse(others, err);
}

int props_read(const struct cmdline *line, char letter, const char *const *known, json_t *ret)
{
	const struct strlist *given = &line->values[(unsigned char)letter];
	struct err err = { 0 };
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < given->n; i++)
		for (const char *at = given->v[i], *end; r == EXIT_OK && at; at = *end ? end + 1 : NULL) {
			end = next_pair(at);
			_cleanup_free_ char *one = xstrndup(at, (size_t)(end - at));

			r = read_one(line, letter, one, known, ret);
		}
	if (r == EXIT_OK && refuse_secrets(ret, &err) < 0)
		return command_failed(line, EXIT_PROPERTY, "set properties", err.text);
	return r;
}

json_t *links_json(const struct cmdline *line, char letter)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };
	json_t *links;

	if (cmdline_list(line, letter, &list) < 0)
		return NULL;
	links = json_array();
	for (size_t i = 0; i < list.n; i++) {
		char *equals = strchr(list.v[i], '=');

		if (equals)
			*equals = '\0';
		ju_push(links, equals ? ju_pack("{ss, ss}", "adapter", list.v[i], "address", equals + 1) : ju_string(list.v[i]));
	}
	return links;
}

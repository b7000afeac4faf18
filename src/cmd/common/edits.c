#include "cmd/common/edits.h"

#include "base/json.h"
#include "cmd/common/objects.h"
#include "cmd/common/props.h"

char *list_without(const char *list, const struct strlist *items)
{
	_cleanup_(strlist_done) struct strlist now = { 0 }, left = { 0 };

	strlist_split(&now, list, ",");
	for (size_t i = 0; i < now.n; i++)
		if (!strlist_has(items, now.v[i]))
			strlist_add(&left, now.v[i]);
	return strlist_join(&left, ",");
}

char *list_with(const char *list, const struct strlist *items)
{
	_cleanup_(strlist_done) struct strlist all = { 0 };

	strlist_split(&all, list, ",");
	for (size_t i = 0; i < items->n; i++)
		if (!strlist_has(&all, items->v[i]))
			strlist_add(&all, items->v[i]);
	return strlist_join(&all, ",");
}

static const char *const group_lists[] = { "Nodelist", "RG_dependencies", "RG_affinities", "Global_resources_used", "Load_factors",
					   "Compared_files", "Excluded_files" };

const char *group_value(const void *object, const char *name, bool *ret_list)
{
	const struct group_config *group = object;
	const char *key;
	json_t *v;

	*ret_list = false;
	for (size_t i = 0; i < ARRAY_SIZE(group_lists); i++)
		*ret_list |= strieq(name, group_lists[i]);
	json_object_foreach(group->properties, key, v)
		if (strieq(key, name))
			return json_string_value(v) ? json_string_value(v) : "";
	return NULL;
}

/* For "Workers{alpha}" this is the value on that node, else the value of all nodes. */
const char *resource_value(const void *object, const char *name, bool *ret_list)
{
	size_t n = strcspn(name, "{");
	_cleanup_free_ char *plain = xstrndup(name, n);
	_cleanup_free_ char *node = name[n] ? xstrndup(name + n + 1, strcspn(name + n + 1, "}")) : xstrdup("");
	const struct property *p = resource_prop(object, plain);

	if (!p->json)
		return NULL;
	*ret_list = streq(p->type, "STRINGARRAY");
	return ju_str(p->values, node, p->value);
}

static int change_list(const struct cmdline *line, const char *name, char how, const char *value, edit_current_fn *current,
		       const void *object, json_t *ret)
{
	_cleanup_free_ char *what = xasprintf("change property %s", name), *list = NULL;
	_cleanup_(strlist_done) struct strlist items = { 0 };
	bool is_list = false;
	const char *now = current ? current(object, name, &is_list) : NULL;

	if (!current)
		return command_usage(line, "+= and -= change existing properties; use %s=%s for a new object", name, value);
	if (!now)
		return command_failed(line, EXIT_PROPERTY, what, "there is no such property");
	if (!is_list)
		return command_failed(line, EXIT_PROPERTY, what, "it is not a list; += and -= work on lists only");
	strlist_split(&items, value, ",");
	list = how == '+' ? list_with(now, &items) : list_without(now, &items);
	ju_set_str(ret, name, list);
	return EXIT_OK;
}

int edits_read(const struct cmdline *line, char letter, edit_current_fn *current, const void *object, json_t *ret)
{
	const struct strlist *given = &line->values[(unsigned char)letter];
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < given->n; i++) {
		_cleanup_free_ char *name = NULL;
		char how;
		const char *typed = pair_read(line, letter, given->v[i], ret, &name, &how);
		_cleanup_free_ char *value = typed ? prop_value_clean(name, typed) : NULL;

		if (!value)
			r = EXIT_USAGE;
		else if (how != '=')
			r = change_list(line, name, how, value, current, object, ret);
		else
			ju_set_str(ret, name, value);
	}
	return r;
}

#include "base/dependency.h"

static bool applies(const struct dependency *d, const char *node, unsigned id)
{
	char *end;

	return !d->node || !*node || streq(d->node, node) || (strtoul(d->node, &end, 10) == id && !*end);
}

bool dependency_parse(const char *text, struct dependency *ret)
{
	size_t name = strcspn(text, "{@"), scope = text[name] == '{' ? strcspn(text + name, "}") : 0;
	const char *rest = text + name + scope;

	*ret = (struct dependency) { 0 };
	if (!name || (scope && *rest++ != '}') || (*rest && (*rest != '@' || !rest[1] || strpbrk(rest + 1, "{@"))))
		return false;
	ret->name = xstrndup(text, name);
	ret->scope = scope ? xstrndup(text + name + 1, scope - 1) : NULL;
	ret->node = *rest ? xstrdup(rest + 1) : NULL;
	return true;
}

void dependency_done(struct dependency *d)
{
	free(d->name);
	free(d->scope);
	free(d->node);
	*d = (struct dependency) { 0 };
}

void dependency_names_on(const char *list, const char *node, unsigned id, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };

	strlist_split(&items, list, ", ");
	for (size_t i = 0; i < items.n; i++) {
		struct dependency d;

		if (dependency_parse(items.v[i], &d) && applies(&d, node, id))
			strlist_add(ret, d.name);
		dependency_done(&d);
	}
}

void dependency_names(const char *list, struct strlist *ret) { dependency_names_on(list, "", 0, ret); }

const char *const dependency_lists[] = {
	"Resource_dependencies", "Resource_dependencies_weak", "Resource_dependencies_restart",
	"Resource_dependencies_offline_restart", NULL,
};

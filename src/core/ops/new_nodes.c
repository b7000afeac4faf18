#include "core/ops/new_nodes.h"

#include <errno.h>

#include "base/buf.h"
#include "base/infrastructure.h"

#define NOBODY	  "."
#define NAMES_MAX 256

bool new_nodes_allow(const json_t *table, const char *name)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	strlist_split(&names, infra_cluster(table, CLUSTER_NEW_NODES), ", ");
	return !names.n || strlist_has_nocase(&names, name);
}

int new_nodes_change(json_t *table, const char *name, bool add, struct err *err)
{
	_cleanup_(strlist_done) struct strlist before = { 0 }, after = { 0 };
	_cleanup_free_ char *text = NULL;
	bool whole = !*name || streq(name, NOBODY);

	strlist_split(&before, infra_cluster(table, CLUSTER_NEW_NODES), ", ");
	if (add && !streq(name, NOBODY) && !infra_name_ok(name))
		return err_set(err, -EINVAL,
			       "\"%s\" is not a valid name of a node: use letters, digits, -, _ and dots, at "
			       "most %d",
			       name, INFRA_NAME_MAX);
	if (!add && *name && !strlist_has_nocase(&before, name))
		return err_set(err, -ENOENT, "%s is not in the list of new nodes; scconf -p shows it", name);
	for (size_t i = 0; i < before.n && !whole; i++)
		if (*before.v[i] && !streq(before.v[i], NOBODY) && !strieq(before.v[i], name))
			strlist_add(&after, before.v[i]);
	if (add)
		strlist_add(&after, name);
	else if (!after.n && !whole) /* the removal of a name must not let in all others */
		strlist_add(&after, NOBODY);
	if (after.n > NAMES_MAX)
		return err_set(err, -E2BIG, "the list of new nodes has %d names already; remove one",
			       NAMES_MAX);
	text = strlist_join(&after, ",");
	infra_set_cluster(table, CLUSTER_NEW_NODES, text);
	return 0;
}

/* The connection strings of a database without an address.  docs/load-balancers.md explains them. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/databases/database.h"

/* "node1:5432,node2:5432" */
static char *host_list(const struct resource_status *resource, long port)
{
	struct buf list = { 0 };

	FOR_ALL(on, resource->nodes)
		buf_printf(&list, "%s%s:%ld", list.len ? "," : "", on->node, port);
	return buf_take(&list);
}

static char *node_list(const struct resource_status *resource)
{
	struct buf list = { 0 };

	FOR_ALL(on, resource->nodes)
		buf_printf(&list, "%s%s", list.len ? "," : "", on->node);
	return buf_take(&list);
}

json_t *database_connection_strings(const struct objects *objects, const struct database_view *db)
{
	long port = strtol(resource_prop(db->config, "Port_list")->value, NULL, 10);
	_cleanup_free_ char *writers = node_list(db->role), *writers_with_port = host_list(db->role, port);
	_cleanup_free_ char *readers = node_list(db->instances),
			    *readers_with_port = host_list(db->instances, port);
	const struct client_hosts hosts = { writers, writers_with_port,
					    *database_readers_group(db) ? NULL : readers, readers_with_port,
					    port };
	json_t *strings = json_array();

	FOR_ALL(resource, group_config(objects, db->role_config->group)->resources)
		if (*resource_prop(resource, "HostnameList")->value)
			return strings;
	database_engine(db)->add_connection_strings(strings, &hosts);
	return strings;
}

void database_print_connection_strings(const struct objects *objects, const struct database_view *db)
{
	_cleanup_json_ json_t *strings = database_connection_strings(objects, db);
	json_t *one;
	size_t i;

	if (!json_array_size(strings))
		return;
	(void)printf("\nIt has no floating address, so clients name all nodes:\n");
	json_array_foreach(strings, i, one)
		(void)printf("  %s, %s: %s\n", ju_str(one, "for", ""), ju_str(one, "client", ""),
			     ju_str(one, "string", ""));
	(void)printf("socketTimeout must be longer than your longest statement.\n");
	if (database_engine(db)->client_advice)
		(void)puts(database_engine(db)->client_advice);
}

/* The connection strings of a database without an address.  docs/load-balancers.md explains them. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/databases/database.h"

/* No other node can reset the connections of a dead one, so the client must find out by itself. */
#define LIBPQ_LIMITS \
	"connect_timeout=2 keepalives_idle=2 keepalives_interval=1 keepalives_count=3 tcp_user_timeout=5000"
#define JDBC_LIMITS	   "connectTimeout=2&socketTimeout=30&tcpKeepAlive=true"
#define CONNECTOR_J_LIMITS "connectTimeout=2000&socketTimeout=30000&tcpKeepAlive=true"
/* MariaDB's connectors do not look for the primary.  On a replica this assignment fails, and so the login. */
#define CONNECTOR_J_PRIMARY "sessionVariables=tx_read_only=2*@@read_only"

/* "node1:5432,node2:5432" */
static char *host_list(const struct resource_status *resource, long port)
{
	struct buf list = { 0 };

	FOR_ALL(on, resource->nodes)
		buf_printf(&list, "%s%s:%ld", list.len ? "," : "", on->node, port);
	return buf_take(&list);
}

static void add(json_t *strings, const char *client, const char *use, const char *fmt, ...) _printf_(4, 5);
static void add(json_t *strings, const char *client, const char *use, const char *fmt, ...)
{
	_cleanup_free_ char *text = XFORMAT(fmt);

	ju_push(strings, ju_pack("{ss,ss,ss}", "client", client, "for", use, "string", text));
}

static char *node_list(const struct resource_status *resource)
{
	struct buf list = { 0 };

	FOR_ALL(on, resource->nodes)
		buf_printf(&list, "%s%s", list.len ? "," : "", on->node);
	return buf_take(&list);
}

static void add_postgresql(json_t *strings, const struct database *db, long port, bool with_readers)
{
	_cleanup_free_ char *writers = host_list(db->role, port), *readers = host_list(db->instances, port);
	_cleanup_free_ char *primaries = node_list(db->role), *all = node_list(db->instances);

	add(strings, "libpq", "writers", "host=%s port=%ld target_session_attrs=read-write " LIBPQ_LIMITS,
	    primaries, port);
	add(strings, "JDBC", "writers", "jdbc:postgresql://%s/postgres?targetServerType=primary&" JDBC_LIMITS,
	    writers);
	if (!with_readers)
		return;
	add(strings, "libpq", "readers", "host=%s port=%ld target_session_attrs=prefer-standby " LIBPQ_LIMITS,
	    all, port);
	add(strings, "JDBC", "readers",
	    "jdbc:postgresql://%s/"
	    "postgres?targetServerType=preferSecondary&loadBalanceHosts=true&" JDBC_LIMITS,
	    readers);
}

static void add_mariadb(json_t *strings, const struct database *db, long port, bool with_readers)
{
	_cleanup_free_ char *writers = host_list(db->role, port), *readers = host_list(db->instances, port);

	add(strings, "Connector/J", "writers",
	    "jdbc:mariadb:sequential://%s/?" CONNECTOR_J_PRIMARY "&" CONNECTOR_J_LIMITS, writers);
	if (!with_readers)
		return;
	add(strings, "Connector/J", "readers", "jdbc:mariadb:loadbalance://%s/?" CONNECTOR_J_LIMITS, readers);
	add(strings, "Connector/C", "readers", "--host=%s --connect-timeout=2", readers);
}

bool database_is_mariadb(const struct database *db)
{
	return type_fits(db->config->type, "PARHELION.mariadb_replica");
}

json_t *database_connection_strings(const struct objects *objects, const struct database *db)
{
	long port = strtol(resource_prop(db->config, "Port_list")->value, NULL, 10);
	json_t *strings = json_array();

	FOR_ALL(resource, group_config(objects, db->role_config->group)->resources)
		if (*resource_prop(resource, "HostnameList")->value)
			return strings;
	(database_is_mariadb(db) ? add_mariadb : add_postgresql)(strings, db, port,
								 !*database_readers_group(objects, db));
	return strings;
}

void database_print_connection_strings(const struct objects *objects, const struct database *db)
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
	if (database_is_mariadb(db))
		(void)printf("Connector/C cannot find the primary; its writers need a load balancer.\n");
}

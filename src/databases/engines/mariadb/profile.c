#include "databases/engines/profile.h"

#include "base/buf.h"
#include "databases/core/settings.h"
#include "databases/engines/mariadb/setting_names.h"

#define CONNECTOR_J_LIMITS "connectTimeout=2000&socketTimeout=30000&tcpKeepAlive=true"
/* MariaDB's connectors do not look for the primary.  On a replica this assignment fails, and so the login.
 * Only OFF gives 0.  From MariaDB 12 on, read_only is an enum, so the expression uses its length. */
#define CONNECTOR_J_PRIMARY "sessionVariables=tx_read_only=9-3*length(@@read_only)"

static void add_connection_strings(json_t *strings, const struct client_hosts *hosts)
{
	connection_string_add(strings, "Connector/J", "writers",
			      "jdbc:mariadb:sequential://%s/?" CONNECTOR_J_PRIMARY "&" CONNECTOR_J_LIMITS,
			      hosts->writers_with_port);
	if (!hosts->readers)
		return;
	connection_string_add(strings, "Connector/J", "readers",
			      "jdbc:mariadb:loadbalance://%s/?" CONNECTOR_J_LIMITS, hosts->readers_with_port);
	connection_string_add(strings, "Connector/C", "readers", "--host=%s --connect-timeout=2",
			      hosts->readers_with_port);
}

/* With a revocation list, the server wants one from the authority of the cluster, too. */
static const char *tls_obstacle(json_t *settings)
{
	const char *spelled;
	json_t *value;

	json_object_foreach(settings, spelled, value) {
		_cleanup_free_ char *name = settings_mariadb_name(spelled);
		bool is_off = settings_is_off(json_string_value(value));

		if ((text_after(name, "ssl_crl") && json_string_length(value)) ||
		    (is_off ? streq(name, "ssl") : streq(name, "skip_ssl") || streq(name, "disable_ssl")))
			return spelled;
	}
	return NULL;
}

const struct engine_profile mariadb_profile = {
	.name = "mariadb",
	.title = "MariaDB",
	.type = "PARHELION.mariadb_replica",
	.data_dir = "/var/lib/mariadb-cluster/",
	.lacks.access_rules = "--access is for PostgreSQL; MariaDB has its rules in its accounts",
	.lacks.peer = "only PostgreSQL can follow a server outside the cluster",
	.lacks.upgrade = "this command upgrades only PostgreSQL; for MariaDB, make a new database with the "
			 "new version, and load a dump into it",
	.lacks.pooler = "the pooler is PgBouncer, which is only for PostgreSQL; leave out --pooler",
	.lacks.slots = "MariaDB has none; a consumer of its binary log keeps its place as a GTID",
	.lacks.fractions_of_seconds = "The binlog has whole seconds, so the time is rounded down",
	.lacks.several_acks = "A MariaDB commit waits for one replica at most.  ",
	.idle = { "event_scheduler", "OFF", "events" },
	.tls_obstacle = tls_obstacle,
	.tls_needs_restart = true,
	.tls_unchecked_cause =
		"ssl_cert must name the address that replicas connect to, and ssl_ca its authority",
	.add_connection_strings = add_connection_strings,
	.client_advice = "Connector/C cannot find the primary; its writers need a load balancer.",
};

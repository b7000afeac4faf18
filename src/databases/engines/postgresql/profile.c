#include "databases/engines/profile.h"

#include "databases/core/settings.h"

/* No other node can reset the connections of a dead one, so the client must find out by itself. */
#define LIBPQ_LIMITS \
	"connect_timeout=2 keepalives_idle=2 keepalives_interval=1 keepalives_count=3 tcp_user_timeout=5000"
#define JDBC_LIMITS "connectTimeout=2&socketTimeout=30&tcpKeepAlive=true"

static void add_connection_strings(json_t *strings, const struct client_hosts *hosts)
{
	connection_string_add(strings, "libpq", "writers",
			      "host=%s port=%ld target_session_attrs=read-write " LIBPQ_LIMITS,
			      hosts->writers, hosts->port);
	connection_string_add(strings, "JDBC", "writers",
			      "jdbc:postgresql://%s/postgres?targetServerType=primary&" JDBC_LIMITS,
			      hosts->writers_with_port);
	if (!hosts->readers)
		return;
	connection_string_add(strings, "libpq", "readers",
			      "host=%s port=%ld target_session_attrs=prefer-standby " LIBPQ_LIMITS,
			      hosts->readers, hosts->port);
	connection_string_add(strings, "JDBC", "readers",
			      "jdbc:postgresql://%s/"
			      "postgres?targetServerType=preferSecondary&loadBalanceHosts=true&" JDBC_LIMITS,
			      hosts->readers_with_port);
}

static const char *tls_obstacle(json_t *settings)
{
	return settings_is_off(ju_str(settings, "ssl", "on")) ? "ssl" : NULL;
}

const struct engine_profile postgresql_profile = {
	.name = "postgresql",
	.title = "PostgreSQL",
	.type = "PARHELION.postgresql_replica",
	.data_dir = "/var/lib/postgresql/cluster/",
	.debian_home = "/var/lib/postgresql",
	.rpm_home = "/var/lib/pgsql",
	.has_unlogged_tables = true,
	.idle = { "max_logical_replication_workers", "0", "subscriptions" },
	.tls_obstacle = tls_obstacle,
	.tls_unchecked_cause = "until the promotion they log in with the user of the peer",
	.add_connection_strings = add_connection_strings,
};

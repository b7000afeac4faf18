/* The sessions of the cluster must work whatever users set for the server, a database or all roles. */
#include "databases/engines/postgresql/pg.h"

/* A server refuses a login with a setting that it does not know. */
static const struct {
	const char *name, *value;
	long since_version;
} settings[] = {
	{ "statement_timeout", "0" },
	{ "lock_timeout", "0" },
	{ "idle_in_transaction_session_timeout", "0" },
	{ "idle_session_timeout", "0", 14 },
	{ "transaction_timeout", "0", 17 },
	{ "role", "none" },
	{ "default_transaction_isolation", "read committed" },
	{ "event_triggers", "off", 17 },
};

/* Before PostgreSQL 17, only session_replication_role keeps event triggers from firing. */
char *pg_session_options(const struct instance *in, const char *more)
{
	long version = pg_data_version(in);
	struct buf text = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
		if (version < settings[i].since_version)
			continue;
		buf_printf(&text, " -c %s=", settings[i].name);
		for (const char *c = settings[i].value; *c; c++)
			buf_printf(&text, "%s%c", *c == ' ' ? "\\" : "", *c);
	}
	buf_printf(&text, " -c session_replication_role=replica -c default_transaction_read_only=off %s",
		   more);
	return buf_take(&text);
}

void pg_add_session_environment(const struct instance *in, struct strlist *argv)
{
	_cleanup_free_ char *options = pg_session_options(in, "");

	strlist_add(argv, "/usr/bin/env");
	strlist_take(argv, xasprintf("PGOPTIONS=%s", options));
}

char *pg_role_settings(const struct instance *in, const char *role)
{
	long version = pg_data_version(in);
	struct buf sql = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++)
		if (version >= settings[i].since_version)
			buf_printf(&sql, "; alter role %s set %s = '%s'", role, settings[i].name,
				   settings[i].value);
	return buf_take(&sql);
}

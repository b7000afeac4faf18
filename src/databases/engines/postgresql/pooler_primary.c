/* What the keeper does for a pooler: admits it, tells it who may log in, and has it pause before a stop. */
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <poll.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "base/shapes/pooler.h"
#include "databases/engines/postgresql/pooler.h"
#include "databases/engines/postgresql/pooler_rules.h"

#define RULES_SUFFIX ".pooler" /* after the name of pg_hba.conf */
#define FUNCTION     POOLER_SCHEMA ".access(text)"
#define NOTIFY_MS    5
#define ANSWER_MS    1000 /* for the pooler, after its own limit */

/* A PoolerAccess, or null if the argument is its stamp. */
#define FUNCTION_BODY                                                                                        \
	"with recursive server as (select pg_read_file(current_setting('hba_file') || '" RULES_SUFFIX        \
	"') as file),"                                                                                       \
	" state as (select encode(sha256(textsend(concat(file, current_setting('ssl'),"                      \
	"  (select array_agg((xmin, ctid, rolvaliduntil > now())) from pg_authid),"                          \
	"  (select array_agg((xmin, ctid)) from pg_auth_members),"                                           \
	"  (select array_agg((xmin, ctid, datconnlimit)) from pg_database)))), 'hex') as stamp from "        \
	"server),"                                                                                           \
	" users as (select oid, rolname, rolpassword from pg_authid where rolcanlogin and rolconnlimit <> 0" \
	"  and rolpassword ~ '^(md5|SCRAM)' and coalesce(rolvaliduntil > now(), true)"                       \
	"  and rolname not in ('" REPLICATION_USER "', '" PEER_USER "', 'pgbouncer')),"                      \
	" members (who, role) as (select oid, oid from users"                                                \
	"  union select who, roleid from members join pg_auth_members on member = role),"                    \
	" roles as (select who, json_agg(pg_get_userbyid(role)) as names from members group by who)"         \
	" select json_build_object('stamp', stamp, 'has_tls', current_setting('ssl')::bool,"                 \
	"  'version', current_setting('server_version_num')::int / 10000,"                                   \
	"  'connections', " PG_CLIENT_CONNECTIONS ", 'server', file::json,"                                  \
	"  'users', (select json_agg(json_build_object('name', rolname, 'secret', rolpassword,"              \
	"   'oid', oid::int8, 'roles', names) order by rolname) from users join roles on who = oid),"        \
	"  'databases', (select json_agg(json_build_object('name', datname, 'users',"                        \
	"   case when not has_database_privilege('public', d.oid, 'connect') then"                           \
	"    (select coalesce(json_agg(rolname), '[]') from users"                                           \
	"     where has_database_privilege(users.oid, d.oid, 'connect')) end) order by datname)"             \
	"   from pg_database d where datallowconn and datconnlimit not in (0, -2)"                           \
	"   and datname <> 'pgbouncer'))"                                                                    \
	" from server, state where stamp <> $1 and session_user = '" REPLICATION_USER "'"

static const char *pooler_of(const struct instance *in)
{
	return method_str(in->m, "Pooler", "");
}

/* The per-node addresses are one /24, and a connection to one of them comes from another. */
char *pooler_network(const struct instance *in)
{
	_cleanup_free_ char *own = *pooler_of(in) ? instance_private_host(in, in->self) : NULL;

	return own ? xasprintf("%.*s.0/24", (int)(strrchr(own, '.') - own), own) : NULL;
}

char *pooler_server_rules(const struct instance *in, const char *rules)
{
	const char *type = pg_tls_rule_type(in);
	_cleanup_free_ char *network = pooler_network(in);
	_cleanup_free_ char *of_users = network ? pooler_rules_of_server(rules, type, network) : NULL;

	return network ? xasprintf("%s postgres " POOLER_PROBE_USER " %s md5\n%s", type, network, of_users)
		       : xstrdup("");
}

/* ---- who may log in ---- */

static void add_interface(struct strlist *list, const struct ifaddrs *interface)
{
	bool six = interface->ifa_addr->sa_family == AF_INET6;
	size_t offset =
		six ? offsetof(struct sockaddr_in6, sin6_addr) : offsetof(struct sockaddr_in, sin_addr);
	const uint8_t *mask = (const uint8_t *)interface->ifa_netmask + offset;
	char text[INET6_ADDRSTRLEN];
	int prefix = 0;

	for (size_t i = 0; i < (six ? sizeof(struct in6_addr) : sizeof(struct in_addr)); i++)
		prefix += __builtin_popcount(mask[i]);
	if (inet_ntop(interface->ifa_addr->sa_family, (const uint8_t *)interface->ifa_addr + offset, text,
		      sizeof text))
		strlist_take(list, xasprintf("%s/%d", text, prefix));
}

/* NULL: the server asks for no certificates. */
static char *read_authorities(const struct instance *in)
{
	_cleanup_free_ char *text = NULL;
	size_t len;
	AS_USER(in);

	if (file_read(pg.ca_file, CERTIFICATE_FILE_MAX, &text, &len, NULL) < 0 ||
	    !strstr(text, "-----END CERTIFICATE-----"))
		return NULL;
	return TAKE_PTR(text);
}

int pooler_offer_rules(const struct instance *in, const char *rules, struct err *err)
{
	_cleanup_(strlist_done) struct strlist interfaces = { 0 };
	_cleanup_json_ json_t *json = NULL;
	_cleanup_free_ char *text = NULL, *authorities = NULL;
	struct ifaddrs *all;

	if (!*pooler_of(in))
		return 0;
	if (getifaddrs(&all) < 0)
		return err_set(err, -errno, "cannot list the addresses of this node: %s", strerror(errno));
	for (const struct ifaddrs *one = all; one; one = one->ifa_next)
		if (one->ifa_addr && one->ifa_netmask &&
		    (one->ifa_addr->sa_family == AF_INET || one->ifa_addr->sa_family == AF_INET6))
			add_interface(&interfaces, one);
	freeifaddrs(all);
	authorities = read_authorities(in);
	json = pooler_server_json(&(struct pooler_server){
		.rules = rules, .interfaces = interfaces, .authorities = authorities });
	text = ju_dump(json);
	return MIN(instance_write(in, "pg_hba.conf" RULES_SUFFIX, text, err), 0);
}

static const char drop_sql[] =
	"drop schema if exists " POOLER_SCHEMA " cascade;"
	"do $$ begin drop owned by " POOLER_PROBE_USER "; drop role " POOLER_PROBE_USER ";"
	" exception when undefined_object then end $$";

static char *create_sql(const struct instance *in, const char *verifier)
{
	_cleanup_free_ char *settings = pg_role_settings(in, POOLER_PROBE_USER);

	return xasprintf(
		"drop schema if exists " POOLER_SCHEMA " cascade; create schema " POOLER_SCHEMA ";"
		"create function " FUNCTION " returns json language sql security definer"
		" set search_path = pg_catalog, pg_temp set jit = off as $body$" FUNCTION_BODY "$body$;"
		"revoke all on function " FUNCTION " from public;"
		"grant usage on schema " POOLER_SCHEMA " to " REPLICATION_USER ";"
		"grant execute on function " FUNCTION " to " REPLICATION_USER ";"
		"do $$ begin create role " POOLER_PROBE_USER "; exception when duplicate_object then end $$;"
		"grant connect on database postgres to " POOLER_PROBE_USER ";"
		"alter role " POOLER_PROBE_USER " login password '%s'%s",
		verifier, settings);
}

/* Without a pooler, each server looks once for the schema. */
int pooler_maintain(struct instance *in, struct findings *ret, struct err *err)
{
	static const char look[] =
		"select exists (select from pg_proc where oid = to_regprocedure('" FUNCTION "')"
		" and prosecdef and prosrc = $body$" FUNCTION_BODY "$body$"
		" and has_function_privilege(to_regrole('" REPLICATION_USER "'), oid, 'execute')"
		" and has_schema_privilege(to_regrole('" REPLICATION_USER "'), pronamespace, 'usage'))"
		", (select rolpassword from pg_authid where rolname = '" POOLER_PROBE_USER
		"' and rolcanlogin)"
		" from pg_namespace where nspname = '" POOLER_SCHEMA "'";
	static pid_t clean_server;
	_cleanup_rows_ PGresult *row = NULL;
	_cleanup_free_ char *verifier = NULL, *create = NULL;
	char password[DERIVED_BYTES];
	bool is_wanted = *pooler_of(in);
	struct err why = { 0 };
	int r;

	if (!pg.set_up || in->is_superseded || (!is_wanted && clean_server == in->server))
		return 0;
	r = pg_recall(in, look, &row, err) ?: instance_derive(in, POOLER_PROBE_USER, password, err);
	if (r < 0)
		return r;
	clean_server = is_wanted || PQntuples(row) ? 0 : in->server;
	verifier = pg_scram_fixed_verifier(password);
	if (is_wanted ? PQntuples(row) && *PQgetvalue(row, 0, 0) == 't' &&
				streq(PQgetvalue(row, 0, 1), verifier)
		      : !PQntuples(row))
		return 0;
	create = create_sql(in, verifier);
	r = pg_change(in, &pg.own, is_wanted ? create : drop_sql, &why);
	if (r == -EINTR)
		return err_set(err, r, "%s", why.text);
	if (r < 0)
		finding_add(ret->problem, "the schema " POOLER_SCHEMA " cannot be %s: %s",
			    is_wanted ? "set up" : "dropped", why.text);
	return 0;
}

/* ---- before a stop ---- */

/* -1: no pooler runs. */
static int64_t pause_limit_ms(const struct instance *in)
{
	_cleanup_shape_ const struct get_resource_reply *pooler = NULL;

	if (!*pooler_of(in) || ASK_READ("GetResource", ju_pack("{ss}", "resource", pooler_of(in)),
					get_resource_reply, &pooler, NULL) != SCHA_ERR_NOERR)
		return -1;
	FOR_ALL(on, pooler->nodes)
		if (!streq(on->state, "OFFLINE"))
			return 1000 *
			       strtoll((FIND(pooler->properties, name, "Pause_timeout") ?: &no_property)
					       ->value,
				       NULL, 10);
	return -1;
}

/* The supervisor ends its session when the pool is empty.  It heeds a notification only once its node knows
 * that the role stops, so that is repeated. */
void pooler_await_pause(struct instance *in, int64_t end_ms)
{
	static const char sql[] =
		"select pg_notify('" POOLER_CHANNEL "', '') from pg_stat_activity"
		" where usename = '" REPLICATION_USER "' and application_name = '" POOLER_APPLICATION "'";
	int64_t limit_ms = pause_limit_ms(in);

	if (limit_ms < 0 || !pg.own) /* a server that has failed its checkpoint has no clients to spare */
		return;
	for (end_ms = MIN(end_ms, monotonic_ms() + limit_ms + ANSWER_MS); monotonic_ms() < end_ms;) {
		_cleanup_rows_ PGresult *sessions = NULL;

		if (pg_ask(in, sql, &sessions, NULL) < 0 || !PQntuples(sessions))
			return;
		(void)poll(NULL, 0, NOTIFY_MS);
	}
	log_warn("the pooler %s has not paused in time; the primary stops anyway", pooler_of(in));
}

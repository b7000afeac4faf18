/* The settings, users and rules of PgBouncer. */
#include <inttypes.h>

#include "databases/engines/postgresql/pooler.h"
#include "databases/engines/postgresql/pooler_rules.h"

#define PREPARED_STATEMENTS 200 /* the default of PgBouncer 1.24 */
#define AUTHORITIES	    "authorities.pem"

/* Only the keepalives of the server end the transactions of a pooler whose node has died. */
#define KEEPALIVES \
	"set tcp_keepalives_idle = 10; set tcp_keepalives_interval = 2; set tcp_keepalives_count = 5"

/* DISCARD ALL would also reset the keepalives, and admits no second statement.  PgBouncer ignores an error
 * here, but gives no client a connection with a failed transaction.  The right to unlock may be revoked. */
#define RESET                                                                                   \
	"begin; reset all; reset session authorization; reset role; close all; deallocate all;" \
	" unlisten *; discard temp; discard sequences; " KEEPALIVES "; commit;"                 \
	" select pg_catalog.pg_advisory_unlock_all()"

#define PROBE_RULES                                           \
	"host postgres " POOLER_PROBE_USER " 0.0.0.0/0 md5\n" \
	"host postgres " POOLER_PROBE_USER " ::/0 md5\n"

/* PgBouncer asks each client for a certificate, and refuses one of an unknown authority.  Without any CA
 * file, each RELOAD would parse the authorities of the system, which takes 0.2 s. */
static int add_client_tls(const struct pgbouncer *b, const char *authorities, struct buf *text,
			  struct err *err)
{
	_cleanup_free_ char *own = NULL, *of_server = xasprintf("%s/" AUTHORITIES, b->in.run_dir);
	const char *certificate = method_str(b->m, "Tls_cert_file", "");
	int r = *certificate ? 0 : pg_own_certificate(&b->in, &own, err);

	certificate = own ?: certificate;
	buf_printf(text,
		   "client_tls_sslmode = allow\n"
		   "client_tls_cert_file = %s\nclient_tls_key_file = %s\nclient_tls_ca_file = %s\n",
		   certificate, own ?: method_str(b->m, "Tls_key_file", ""),
		   *authorities ? of_server : certificate);
	return r;
}

/* PgBouncer 1.21 would not notice that the reset has deallocated its statements. */
static void add_session_settings(const struct pgbouncer *b, struct buf *text)
{
	buf_puts(text, "pool_mode = transaction\n"
		       "server_reset_query = " RESET "\nserver_reset_query_always = 1\n"
		       "ignore_startup_parameters = extra_float_digits\n");
	if (b->version >= PGBOUNCER_PREPARES)
		buf_printf(text, "max_prepared_statements = %d\n", PREPARED_STATEMENTS);
	if (b->tracks_search_path)
		buf_puts(text, "track_extra_parameters = IntervalStyle, search_path\n");
}

/* max_db_connections bounds a burst until the pools get their next size. */
static void add_limits(const struct pgbouncer *b, struct buf *text)
{
	buf_printf(text, "default_pool_size = %s\nmax_client_conn = %s\n", method_str(b->m, "Pool_size", ""),
		   method_str(b->m, "Max_clients", ""));
	buf_printf(text, "query_wait_timeout = %1$s\nclient_login_timeout = %1$s\n",
		   method_str(b->m, "Wait_timeout", ""));
	buf_printf(text, "max_db_connections = %d\n", b->server_connections * 9 / 10);
}

int pgbouncer_write_settings(const struct pgbouncer *b, const char *host, const struct pooler_access *access,
			     const char *more, struct err *err)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	int r = 0;

	buf_printf(&text,
		   "; Written by the cluster.  See PARHELION.pooler(5).\n"
		   "[databases]\n"
		   "* = host=%s port=%d connect_query='" KEEPALIVES "'\n"
		   "[pgbouncer]\n"
		   "server_login_retry = 0.1\nmin_pool_size = 1\n"
		   "log_connections = 0\nlog_disconnections = 0\nlog_stats = 0\n",
		   host, b->in.port);
	buf_printf(&text, "listen_addr = %s\nlisten_port = %d\nlisten_backlog = 4096\n", b->addresses,
		   pgbouncer_port(b->m));
	buf_printf(&text,
		   "unix_socket_dir = %1$s/console\n"
		   "auth_type = hba\nauth_hba_file = %1$s/hba\nauth_file = %1$s/users\n",
		   b->in.run_dir);
	add_session_settings(b, &text);
	add_limits(b, &text);
	buf_printf(&text, "server_tls_sslmode = %s\n",
		   instance_tls(&b->in) == TLS_REQUIRED ? "require" : "prefer");
	if (access->has_tls)
		r = add_client_tls(b, access->server.authorities, &text, err);
	else
		buf_puts(&text, "client_tls_sslmode = disable\n");
	buf_puts(&text, more);
	return r ?: instance_write(&b->in, "pgbouncer.ini", text.s, err);
}

/* With the oids, a new role of an old name is more than a new password. */
static char *rules_text(const struct pooler_access *access, struct strlist *unsupported)
{
	_cleanup_free_ char *rules = pooler_hba_file(access, unsupported);
	struct buf text = { 0 };

	buf_printf(&text, PROBE_RULES "%s", rules);
	FOR_ALL(user, access->users)
		buf_printf(&text, "# role %" PRId64 "\n", user->oid);
	return buf_take(&text);
}

int pgbouncer_write_files(const struct pgbouncer *b, const char *host, const struct pooler_access *access,
			  struct strlist *ret_unsupported, struct err *err)
{
	_cleanup_free_ char *rules = rules_text(access, ret_unsupported), *users = pooler_auth_file(access);
	const struct {
		int result, change;
	} files[] = {
		{ instance_write(&b->in, "users", users, err), CHANGED_PASSWORDS },
		{ instance_write(&b->in, "hba", rules, err), CHANGED_MORE },
		{ instance_write(&b->in, AUTHORITIES, access->server.authorities, err), CHANGED_MORE },
		{ pgbouncer_write_settings(b, host, access, "", err), CHANGED_MORE },
	};
	int change = CHANGED_NOTHING;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		if (files[i].result < 0)
			return files[i].result;
		if (files[i].result)
			change = files[i].change;
	}
	return change;
}

/* The process of PgBouncer, its files and its console. */
#include <errno.h>
#include <limits.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/portable.h"
#include "base/scan.h"
#include "databases/engines/postgresql/pooler.h"
#include "databases/engines/postgresql/pooler_rules.h"
#include "databases/instance/control.h"

#define CONSOLE_MS 10000 /* after that it counts as hung */
#define LOGIN_MS   1000
#define FILL_MS	   500 /* PgBouncer looks for empty pools three times a second */
#define LOOK_MS	   2
#define LIFETIME_S 3600 /* of a server connection; the default of PgBouncer */

static int port_of(const struct method *m)
{
	return (int)strtol(method_str(m, "Port_list", ""), NULL, 10);
}

int pgbouncer_init(struct pgbouncer *b, struct method *m, const struct database *db, struct err *err)
{
	int r = method_load(m, err);

	*b = (struct pgbouncer){ .m = m, .pidfd = -1 };
	if (r < 0)
		return r;
	b->instances.rs = xstrdup(method_str(m, "Instances", ""));
	r = instance_init(&b->in, &b->instances, db, err);
	free(b->in.run_dir);
	free(b->in.log_path);
	b->in.run_dir = control_dir(m->rs);
	b->in.log_path = xasprintf(LOG_DIR "/%s.log", m->rs);
	return r;
}

void pgbouncer_done(struct pgbouncer *b)
{
	pg_close(&b->console);
	pg_close(&b->pauser);
	closep(&b->pidfd);
	free(b->addresses);
	instance_done(&b->in);
	free((char *)b->instances.rs);
	method_done(&b->instances);
}

const char *pgbouncer_program(struct err *err)
{
	static const char *const places[] = { "/usr/sbin/pgbouncer", "/usr/bin/pgbouncer" };

	for (size_t i = 0; i < ARRAY_SIZE(places); i++)
		if (access(places[i], X_OK) == 0)
			return places[i];
	(void)err_set(err, -ENOENT, "this node has no PgBouncer; install the package pgbouncer");
	return NULL;
}

char *pgbouncer_socket(const struct method *m)
{
	_cleanup_free_ char *dir = control_dir(m->rs);

	return xasprintf("%s/console/.s.PGSQL.%d", dir, port_of(m));
}

/* ---- addresses ---- */

/* A name may also have an address that is not on this node. */
static int add_address(struct strlist *list, const struct addrinfo *address, struct err *err)
{
	_cleanup_close_ int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	char host[NI_MAXHOST], port[NI_MAXSERV];

	if (getnameinfo(address->ai_addr, address->ai_addrlen, host, sizeof host, port, sizeof port,
			NI_NUMERICHOST | NI_NUMERICSERV) != 0 ||
	    strlist_has(list, host))
		return 0;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, address->ai_addr, address->ai_addrlen) == 0)
		strlist_add(list, host);
	else if (errno == EADDRINUSE)
		return err_set(err, -EADDRINUSE,
			       "a server uses port %s of %s already; stop it, or change Port_list", port,
			       host);
	return 0;
}

/* PgBouncer would only warn of an address that it cannot have. */
int pgbouncer_find_addresses(struct pgbouncer *b, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 }, addresses = { 0 };
	_cleanup_free_ char *port = xasprintf("%d", port_of(b->m));
	int r = method_hostnames(b->m, &names, err);

	FOR_ALL(name, names) {
		struct addrinfo *all = NULL;

		(void)getaddrinfo(name, port, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &all);
		for (const struct addrinfo *one = all; one; one = one->ai_next)
			r = r ?: add_address(&addresses, one, err);
		if (all)
			freeaddrinfo(all);
	}
	if (r == 0 && !addresses.n)
		return err_set(err, -EADDRNOTAVAIL, "no address of the group %s is up on this node",
			       b->m->rg);
	free(b->addresses);
	b->addresses = strlist_join(&addresses, ",");
	return r;
}

/* ---- the console ---- */

/* PgBouncer admits the owner of its process to the console without a password. */
static int open_console(struct pgbouncer *b, PGconn **conn, struct err *err)
{
	_cleanup_free_ char *conninfo =
		xasprintf("host=%s/console port=%d user=pgbouncer dbname=pgbouncer connect_timeout=%d",
			  b->in.run_dir, port_of(b->m), CONSOLE_MS / 1000);
	const char *said;
	AS_USER(&b->in);

	*conn = *conn ?: PQconnectdb(conninfo);
	if (PQstatus(*conn) == CONNECTION_OK)
		return 0;
	said = PQerrorMessage(*conn);
	(void)err_set(err, -EIO, "PgBouncer does not answer: %.*s", (int)strcspn(said, "\n"), said);
	pg_close(conn);
	return -EIO;
}

static int command(struct pgbouncer *b, const char *text, PGresult **ret, struct err *err)
{
	int r = open_console(b, &b->console, err)
			?: pg_query(&b->in, &b->console, text, CONSOLE_MS, ret, err);

	return r < 0 ? err_prefix(err, r, "%s", text) : 0;
}

int pgbouncer_check(struct pgbouncer *b, struct err *err)
{
	return b->pid ? command(b, "SHOW VERSION", NULL, err) : 0;
}

/* Waits until no server connection has this state; NULL: any state.  Returns how many are left. */
static int await_servers(struct pgbouncer *b, const char *state, int64_t end_ms, struct err *err)
{
	while (b->pid) {
		_cleanup_rows_ PGresult *servers = NULL;
		int left = 0, r = command(b, "SHOW SERVERS", &servers, err);

		for (int i = 0; i < PQntuples(servers); i++)
			left += !state || streq(PQgetvalue(servers, i, PQfnumber(servers, "state")), state);
		if (!left || monotonic_ms() >= end_ms)
			return r ?: left;
		(void)poll(NULL, 0, LOOK_MS);
	}
	return 0;
}

static int number_in(const PGresult *rows, int row, const char *column)
{
	return (int)strtol(PQgetvalue(rows, row, PQfnumber(rows, column)) ?: "", NULL, 10);
}

static bool needs_first_server(const PGresult *pools, int i)
{
	return !streq(PQgetvalue(pools, i, 0), "pgbouncer") &&
	       (number_in(pools, i, "cl_active") || number_in(pools, i, "cl_waiting")) &&
	       !number_in(pools, i, "sv_active") && !number_in(pools, i, "sv_idle") &&
	       !number_in(pools, i, "sv_used") && !number_in(pools, i, "sv_tested");
}

/* Waits until each pool with clients has a server connection; min_pool_size opens one. */
static int await_first_servers(struct pgbouncer *b, int64_t end_ms, struct err *err)
{
	while (monotonic_ms() < end_ms) {
		_cleanup_rows_ PGresult *pools = NULL;
		int empty = 0, r = command(b, "SHOW POOLS", &pools, err);

		for (int i = 0; i < PQntuples(pools); i++)
			empty += needs_first_server(pools, i);
		if (!empty)
			return r;
		(void)poll(NULL, 0, LOOK_MS);
	}
	return 0;
}

static int set_pools(struct pgbouncer *b, const char *size, int lifetime_s, struct err *err)
{
	_cleanup_free_ char *set_size = xasprintf("SET default_pool_size = '%s'", size),
			    *set_lifetime = xasprintf("SET server_lifetime = '%d'", lifetime_s);

	return command(b, set_size, NULL, err) ?: command(b, set_lifetime, NULL, err);
}

/* A full pool begins no login.  From PgBouncer 1.24 on, the size 0 means no limit.  So there each pool gets
 * the size 1, and a connection that does not expire. */
static int stop_logins(struct pgbouncer *b, int64_t end_ms, struct err *err)
{
	if (PQserverVersion(b->pauser) < 12400)
		return set_pools(b, "0", INT_MAX, err);
	return set_pools(b, "1", INT_MAX, err) ?: await_first_servers(b, end_ms, err);
}

/* PAUSE breaks off a login to the server, and PgBouncer then refuses clients until the next login has
 * succeeded.  So the pools first stop growing.  PAUSE takes effect at once, but answers only when the
 * transactions have ended; nobody reads that answer.  fill_ms: how long empty pools may take to connect. */
static int pause_until(struct pgbouncer *b, int64_t end_ms, int fill_ms, struct err *err)
{
	int r;

	if (!b->pid || b->is_paused)
		return 0;
	r = open_console(b, &b->pauser, err) ?: stop_logins(b, MIN(end_ms, monotonic_ms() + fill_ms), err);
	r = r ?: await_servers(b, "new", end_ms, err);
	if (r < 0)
		return r;
	if (!PQsendQuery(b->pauser, "PAUSE"))
		return err_set(err, -EIO, "cannot pause PgBouncer");
	b->is_paused = true;
	/* After a first answer, PgBouncer has read the other connection, too. */
	return pgbouncer_check(b, err) ?: set_pools(b, method_str(b->m, "Pool_size", ""), LIFETIME_S, err);
}

/* The primary may be gone, so this does not wait for empty pools. */
int pgbouncer_pause(struct pgbouncer *b, struct err *err)
{
	return pause_until(b, monotonic_ms() + LOGIN_MS, 0, err);
}

int pgbouncer_resume(struct pgbouncer *b, struct err *err)
{
	int r = b->is_paused ? command(b, "RESUME", NULL, err) : 0;

	pg_close(&b->pauser);
	b->is_paused = false;
	return r;
}

static bool is_server_socket(int fd, int client_port)
{
	struct sockaddr_in own = { 0 };

	return getsockname(fd, (struct sockaddr *)&own, &(socklen_t){ sizeof own }) == 0 &&
	       own.sin_family == AF_INET && ntohs(own.sin_port) != client_port;
}

/* The command KILL would also end the clients that wait.  And a dead primary closes no connection. */
static void cut_servers(const struct pgbouncer *b)
{
	int port = port_of(b->m);

	FOR_NAMES(name, "/proc/%d/fd", b->pid) {
		_cleanup_close_ int fd = pidfd_getfd(b->pidfd, (int)strtol(name, NULL, 10), 0);

		if (fd < 0 && errno != EBADF) {
			log_warn("cannot close the server connections of PgBouncer: %s", strerror(errno));
			return;
		}
		if (is_server_socket(fd, port))
			(void)shutdown(fd, SHUT_RDWR);
	}
}

int pgbouncer_drain(struct pgbouncer *b, int64_t end_ms, struct err *err)
{
	int left = pause_until(b, end_ms, FILL_MS, err) ?: await_servers(b, NULL, end_ms, err);

	if (left <= 0)
		return left;
	log_notice("closing %d server connections that are still in use", left);
	cut_servers(b);
	return 0;
}

/* ---- the files ---- */

/* Without a CA file, each RELOAD would parse the authorities of the system, which takes 0.2 s. */
static int add_client_tls(const struct pgbouncer *b, struct buf *text, struct err *err)
{
	_cleanup_free_ char *own = NULL;
	const char *certificate = method_str(b->m, "Tls_cert_file", "");
	int r = *certificate ? 0 : pg_own_certificate(&b->in, &own, err);

	buf_printf(text,
		   "client_tls_sslmode = allow\n"
		   "client_tls_cert_file = %1$s\nclient_tls_ca_file = %1$s\nclient_tls_key_file = %2$s\n",
		   own ?: certificate, own ?: method_str(b->m, "Tls_key_file", ""));
	return r;
}

/* Only the keepalives of the server end the transactions of a pooler whose node has died. */
static int write_settings(const struct pgbouncer *b, const char *host, bool has_tls, struct err *err)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	const char *dir = b->in.run_dir;

	buf_printf(&text,
		   "; Written by the cluster.  See PARHELION.pooler(5).\n"
		   "[databases]\n"
		   "* = host=%s port=%d connect_query='set tcp_keepalives_idle = 10;"
		   " set tcp_keepalives_interval = 2; set tcp_keepalives_count = 5'\n"
		   "[pgbouncer]\n"
		   "pool_mode = transaction\n"
		   "ignore_startup_parameters = extra_float_digits\n"
		   "server_login_retry = 0.1\nmin_pool_size = 1\n"
		   "log_connections = 0\nlog_disconnections = 0\nlog_stats = 0\n",
		   host, b->in.port);
	buf_printf(&text, "listen_addr = %s\nlisten_port = %d\nlisten_backlog = 4096\n", b->addresses,
		   port_of(b->m));
	buf_printf(&text,
		   "unix_socket_dir = %1$s/console\n"
		   "auth_type = hba\nauth_hba_file = %1$s/hba\nauth_file = %1$s/users\n",
		   dir);
	buf_printf(&text, "default_pool_size = %s\nmax_client_conn = %s\nquery_wait_timeout = %s\n",
		   method_str(b->m, "Pool_size", ""), method_str(b->m, "Max_clients", ""),
		   method_str(b->m, "Wait_timeout", ""));
	buf_printf(&text, "client_login_timeout = %s\n", method_str(b->m, "Wait_timeout", ""));
	buf_printf(&text, "server_tls_sslmode = %s\n",
		   instance_tls(&b->in) == TLS_REQUIRED ? "require" : "prefer");
	buf_puts(&text, has_tls ? "" : "client_tls_sslmode = disable\n");
	return (has_tls ? add_client_tls(b, &text, err) : 0)
		       ?: instance_write(&b->in, "pgbouncer.ini", text.s, err);
}

/* 1: one has changed. */
static int write_files(const struct pgbouncer *b, const char *host, const struct pooler_access *access,
		       struct strlist *unsupported, struct err *err)
{
	_cleanup_free_ char *hba = pooler_hba_file(access, unsupported), *users = pooler_auth_file(access);
	const int written[] = { instance_write(&b->in, "hba", hba, err),
				instance_write(&b->in, "users", users, err),
				write_settings(b, host, access->has_tls, err) };
	int changed = 0;

	for (size_t i = 0; i < ARRAY_SIZE(written); i++) {
		if (written[i] < 0)
			return written[i];
		changed |= written[i];
	}
	return changed;
}

/* ---- the process ---- */

static int await_console(struct pgbouncer *b, struct err *err)
{
	int64_t end_ms = monotonic_ms() + CONSOLE_MS;
	_cleanup_free_ char *why = NULL;

	while (open_console(b, &b->console, NULL) < 0)
		if (poll(&(struct pollfd){ b->pidfd, POLLIN }, 1, LOOK_MS) > 0 || monotonic_ms() > end_ms) {
			why = server_last_error(&b->in);
			return err_set(err, -ECHILD, "PgBouncer does not start: %s", why);
		}
	b->has_started = true;
	return 0;
}

/* It ends with its supervisor, so nobody can leave it paused. */
static int launch(struct pgbouncer *b, struct err *err)
{
	_cleanup_free_ char *settings = xasprintf("%s/pgbouncer.ini", b->in.run_dir);
	const char *const argv[] = { pgbouncer_program(err), settings, NULL };
	struct rlimit files;
	pid_t pid;

	if (!argv[0])
		return -ENOENT;
	if (getrlimit(RLIMIT_NOFILE, &files) == 0)
		(void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){ files.rlim_max, files.rlim_max });
	pid = instance_spawn(&b->in, argv, NULL, SIGKILL, err);
	if (pid < 0)
		return pid;
	b->pid = pid;
	b->pidfd = pidfd_open(pid, 0);
	return await_console(b, err);
}

static int prepare_launch(struct pgbouncer *b, struct err *err)
{
	_cleanup_free_ char *console = xasprintf("%s/console", b->in.run_dir);

	(void)umask(022);
	return instance_make_dir(&b->in, console, 0700, err) ?: pgbouncer_find_addresses(b, err);
}

int pgbouncer_configure(struct pgbouncer *b, const char *host, const struct pooler_access *access,
			struct strlist *ret_unsupported, struct err *err)
{
	int r = (b->pid ? 0 : prepare_launch(b, err)) ?: write_files(b, host, access, ret_unsupported, err);

	if (r < 0)
		return r;
	if (!b->pid)
		return launch(b, err);
	if (r == 0)
		return 0;
	/* RELOAD would break off logins, too. */
	return pause_until(b, monotonic_ms() + LOGIN_MS, FILL_MS, err) ?: command(b, "RELOAD", NULL, err);
}

/* The process of PgBouncer, and its console. */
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
#include "base/shapes/pooler.h"
#include "databases/engines/postgresql/pool_share.h"
#include "databases/engines/postgresql/pooler.h"
#include "databases/instance/control.h"

#define CONSOLE_MS	10000 /* after that it counts as hung */
#define LOGIN_MS	1000
#define FILL_MS		500 /* PgBouncer looks for empty pools three times a second */
#define LOOK_MS		2
#define LIFETIME_S	3600	 /* of a server connection; the default of PgBouncer */
#define OLD_PASSWORD_MS 86400000 /* that server connections stay after a change of a password */

int pgbouncer_port(const struct method *m)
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

int pgbouncer_find_version(struct pgbouncer *b, struct err *err)
{
	const char *const argv[] = { pgbouncer_program(err), "--version", NULL };
	_cleanup_free_ char *said = NULL;
	int r = argv[0] ? instance_run(&b->in, argv, &said, err) : -ENOENT;
	char *at = said ? strpbrk(said, "0123456789") : NULL;

	if (r != 0 || !at)
		return r < 0 ? r : err_set(err, -ENOEXEC, "%s --version fails; install it again", argv[0]);
	b->version = 0;
	for (int part = 0; part < 3; part++, at += *at == '.')
		b->version = 100 * b->version + (int)strtol(at, &at, 10);
	return 0;
}

const char *pgbouncer_defect(const struct pgbouncer *b)
{
	return b->version >= 12501 && b->version < 12600
		       ? "with PgBouncer 1.25.1 and 1.25.2, a wrong first password locks that user out until "
			 "the pooler restarts; install 1.26.2 or later"
		       : "";
}

char *pgbouncer_socket(const struct method *m)
{
	_cleanup_free_ char *dir = control_dir(m->rs);

	return xasprintf("%s/console/.s.PGSQL.%d", dir, pgbouncer_port(m));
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
	_cleanup_free_ char *port = xasprintf("%d", pgbouncer_port(b->m));
	int r = method_hostnames(b->m, &names, err);

	FOR_ALL(name, names) {
		struct addrinfo *all = NULL;

		if (getaddrinfo(name, port, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &all) != 0)
			continue;
		for (const struct addrinfo *one = all; one; one = one->ai_next)
			r = r ?: add_address(&addresses, one, err);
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
			  b->in.run_dir, pgbouncer_port(b->m), CONSOLE_MS / 1000);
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

static int servers_of(const PGresult *pools, int i)
{
	return number_in(pools, i, "sv_active") + number_in(pools, i, "sv_idle") +
	       number_in(pools, i, "sv_used") + number_in(pools, i, "sv_tested");
}

static bool needs_first_server(const PGresult *pools, int i)
{
	return !streq(PQgetvalue(pools, i, 0), "pgbouncer") &&
	       (number_in(pools, i, "cl_active") || number_in(pools, i, "cl_waiting")) &&
	       !servers_of(pools, i);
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

static int set_number(struct pgbouncer *b, const char *name, int *in_force, int value, struct err *err)
{
	_cleanup_free_ char *set = xasprintf("SET %s = '%d'", name, value);
	bool is_set = value && value == *in_force;

	*in_force = value;
	return is_set ? 0 : command(b, set, NULL, err);
}

static int set_pools(struct pgbouncer *b, int size, int lifetime_s, struct err *err)
{
	return set_number(b, "default_pool_size", &b->pool_size, size, err)
		       ?: set_number(b, "server_lifetime", &b->lifetime_s, lifetime_s, err);
}

/* PgBouncer shrinks a pool only by its idle connections, so those of a busy pool must expire.  But it opens
 * no connection for a user with a new password before a client has logged in with that. */
static int choose_lifetime_s(const struct pgbouncer *b, bool must_shrink)
{
	if (b->password_ms && monotonic_ms() - b->password_ms < OLD_PASSWORD_MS)
		return INT_MAX;
	return must_shrink ? 1 : LIFETIME_S;
}

/* PgBouncer has no limit for all pools together.  A fifth stays for new pools and for direct clients. */
int pgbouncer_size_pools(struct pgbouncer *b, struct err *err)
{
	int most = (int)method_int(b->m, "Pool_size", 0), size, largest = 0, waiting = 0;
	_cleanup_rows_ PGresult *pools = NULL;
	int r = command(b, "SHOW POOLS", &pools, err);
	_cleanup_free_ int *demands = xcalloc((size_t)PQntuples(pools) + 1, sizeof *demands);

	for (int i = 0; i < PQntuples(pools); i++) {
		demands[i] = servers_of(pools, i) + number_in(pools, i, "cl_waiting");
		largest = MAX(largest, servers_of(pools, i));
		waiting += number_in(pools, i, "cl_waiting");
	}
	size = b->server_connections
		       ? pool_share(demands, (size_t)PQntuples(pools), b->server_connections * 4 / 5, most)
		       : most;
	if (size < most && largest >= size && waiting)
		b->crowded_ms = monotonic_ms();
	return r ?: set_pools(b, size, choose_lifetime_s(b, largest > size), err);
}

/* A full pool begins no login.  From PgBouncer 1.24 on, the size 0 means no limit.  So there each pool gets
 * the size 1, and a connection that does not expire. */
static int stop_logins(struct pgbouncer *b, int64_t end_ms, struct err *err)
{
	if (b->version < 12400)
		return set_pools(b, 0, INT_MAX, err);
	return set_pools(b, 1, INT_MAX, err) ?: await_first_servers(b, end_ms, err);
}

/* PAUSE breaks off a login to the server, and PgBouncer then refuses clients until the next login has
 * succeeded.  So the pools first stop growing.  PAUSE takes effect at once, but answers only when the
 * transactions have ended; nobody reads that answer.  fill_ms: how long empty pools may take to connect. */
static int pause_until(struct pgbouncer *b, int64_t end_ms, int fill_ms, struct err *err)
{
	int r;

	if (!b->pid || b->is_paused)
		return 0;
	b->pool_size = b->lifetime_s = 0; /* somebody may have set them on the console */
	r = open_console(b, &b->pauser, err) ?: stop_logins(b, MIN(end_ms, monotonic_ms() + fill_ms), err);
	r = r ?: await_servers(b, "new", end_ms, err);
	if (r < 0)
		return r;
	if (!PQsendQuery(b->pauser, "PAUSE"))
		return err_set(err, -EIO, "cannot pause PgBouncer");
	b->is_paused = true;
	b->password_ms = 0;
	/* After a first answer, PgBouncer has read the other connection, too. */
	return pgbouncer_check(b, err);
}

/* The primary may be gone, so this does not wait for empty pools. */
int pgbouncer_pause(struct pgbouncer *b, struct err *err)
{
	return pause_until(b, monotonic_ms() + LOGIN_MS, 0, err);
}

int pgbouncer_resume(struct pgbouncer *b, struct err *err)
{
	int r = !b->is_paused ? 0 : pgbouncer_size_pools(b, err) ?: command(b, "RESUME", NULL, err);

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
	int port = pgbouncer_port(b->m);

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
	return instance_make_dir(&b->in, console, 0700, err) ?: pgbouncer_find_addresses(b, err) ?: pgbouncer_find_version(b, err);
}

static int reload(struct pgbouncer *b, struct err *err)
{
	b->pool_size = b->lifetime_s = 0;
	return command(b, "RELOAD", NULL, err);
}

/* RELOAD would break off logins, too. */
int pgbouncer_reload(struct pgbouncer *b, struct err *err)
{
	return pause_until(b, monotonic_ms() + LOGIN_MS, FILL_MS, err) ?: reload(b, err);
}

/* The clients that have logged in with an old password need the server connections that exist.  Before 1.24,
 * RELOAD closes them unless it refuses the settings for TLS, and so keeps the old ones. */
static int reload_passwords(struct pgbouncer *b, const char *host, const struct pooler_access *access,
			    struct err *err)
{
	_cleanup_free_ char *more = xasprintf(
		"server_lifetime = %d\n%s", INT_MAX,
		b->version < 12400 ? "server_tls_protocols = refused_on_purpose_to_keep_connections\n" : "");
	int r = MIN(pgbouncer_write_settings(b, host, access, more, err), 0) ?: reload(b, err);

	b->password_ms = monotonic_ms();
	return r ?: MIN(pgbouncer_write_settings(b, host, access, "", err), 0);
}

/* PostgreSQL reports search_path from 18 on.  With an older server, PgBouncer would accept the one of a
 * client, and ignore it.  From 1.26 on it needs no setting for that. */
static bool can_track_search_path(const struct pgbouncer *b, const struct pooler_access *access)
{
	return access->version >= 18 && b->version >= 12000 && b->version < 12600;
}

int pgbouncer_configure(struct pgbouncer *b, const char *host, const struct pooler_access *access,
			struct strlist *ret_unsupported, struct err *err)
{
	int r = b->pid ? 0 : prepare_launch(b, err);

	b->server_connections = (int)access->connections;
	if (!b->pid)
		b->tracks_search_path = can_track_search_path(b, access);
	else if (b->tracks_search_path && access->version && !can_track_search_path(b, access))
		return err_set(err, -ESTALE,
			       "PgBouncer restarts, because the primary is older than PostgreSQL 18 now");
	r = r ?: pgbouncer_write_files(b, host, access, ret_unsupported, err);
	if (r < 0)
		return r;
	if (!b->pid)
		return launch(b, err);
	if (r == CHANGED_PASSWORDS)
		return reload_passwords(b, host, access, err);
	return r == CHANGED_MORE ? pgbouncer_reload(b, err) : 0;
}

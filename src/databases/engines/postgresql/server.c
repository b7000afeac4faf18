/* Starts and stops the server. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/old_server.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/pgbackrest.h"

#define SOCKET_DIR "/run/postgresql"
#define LINGER_MS \
	2000 /* after its last checkpoint, the server may wait so long for its archive and replicas */

static bool has_file(const struct instance *in, const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", in->data_dir, name);

	return access(path, F_OK) == 0;
}

int pg_inspect(struct instance *in, struct data_facts *ret, struct err *err)
{
	struct control control;
	int r;

	FOR_NAMES(name, "%s", in->data_dir)
		ret->exists |= !streq(name, "lost+found");
	ret->is_backup = has_file(in, "backup_label") || has_file(in, "recovery.signal");
	if (ret->exists) {
		AS_USER(in);

		r = control_read(in->data_dir, false, &control, err);
		if (r == 0 && control.checkpoint != in->memory.progress)
			r = control_read(in->data_dir, true, &control, err);
		if (r < 0)
			return r == -ENOENT ? 0 : r;
		text_printf(ret->identity, sizeof ret->identity, "%" PRIu64, control.system_id);
		ret->progress = control.checkpoint;
		ret->is_foreign = old_server_last_start(in) != STARTED_BY_CLUSTER;
	}
	return 0;
}

pid_t pg_find_process(const struct instance *in, const char *title, char **rest)
{
	FOR_WORDS(pid, "/proc/%1$d/task/%1$d/children", in->server) {
		char text[256];
		const char *at;

		SCAN_LINE(text, sizeof text, "/proc/%s/cmdline", pid);
		at = strstr(text, title);
		if (!at || at <= text + 1 || at[-2] != ':' || !strchr(" ", at[strlen(title)]))
			continue;
		if (rest)
			*rest = xstrdup(at + strlen(title));
		return (pid_t)strtol(pid, NULL, 10);
	}
	return 0;
}

bool pg_waits_for_disk(const struct instance *in, pid_t only)
{
	FOR_WORDS(word, "/proc/%1$d/task/%1$d/children", in->server) {
		pid_t pid = (pid_t)strtol(word, NULL, 10);
		struct process_stat process;

		if ((!only || pid == only) && scan_process(pid, &process) && process.state == 'D')
			return true;
	}
	return false;
}

int pg_put_file(const struct instance *in, const char *name, const char *text, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", in->data_dir, name);
	AS_USER(in);

	return file_replace(path, text, err);
}

/* After a crash, the lock may name a process that is another one by now. */
static int remove_old_lock(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/postmaster.pid", in->data_dir), *cwd = NULL;
	struct stat theirs, ours;
	char pid[16];

	SCAN_LINE(pid, sizeof pid, "%s", path);
	cwd = xasprintf("/proc/%ld/cwd", strtol(pid, NULL, 10));
	if (stat(cwd, &theirs) == 0 && stat(in->data_dir, &ours) == 0 && theirs.st_dev == ours.st_dev &&
	    theirs.st_ino == ours.st_ino)
		return err_set(err, -EBUSY,
			       "a server that the cluster has not started uses %s (process %ld); stop it",
			       in->data_dir, strtol(pid, NULL, 10));
	if (*pid) {
		AS_USER(in);

		(void)unlink(path);
	}
	return 0;
}

static int prepare_data(struct instance *in, struct err *err)
{
	int r = remove_old_lock(in, err) ?: pg_install_adoption(in, err);

	if (r == 0 && !pg.cold) /* that is the second start of one promotion */
		r = unlogged_reveal(in, err) ?: in->to_promote ? unlogged_hide(in, err) : 0;
	if (r == 0 && !has_file(in, "backup_label")) {
		AS_USER(in);

		wal_drop_empty_timelines(in->data_dir);
	}
	if (r == 0 && mkdir(SOCKET_DIR, 0775) == 0 && chown(SOCKET_DIR, in->uid, in->gid) < 0)
		r = err_set(err, -errno, "cannot create %s: %s", SOCKET_DIR, strerror(errno));
	r = r ?: MIN(auto_conf_clean(in, err), 0);
	return r < 0 || has_file(in, "standby.signal") ? r : pg_put_file(in, "standby.signal", "", err);
}

/* Even a replica names a set.  So the server knows that commits wait before it can be promoted. */
pid_t pg_start(struct instance *in, bool failed, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	int r;

	pg.waited = one_of(node_bit(in->self));
	pg.recounted = 0;
	r = prepare_data(in, err) ?: MIN(pg_write_files(in, err), 0);
	if (r < 0)
		return r;
	strlist_take(&argv, pg_program(in, "postgres"));
	strlist_add(&argv, "-D");
	strlist_add(&argv, in->data_dir);
	pg_add_fixed_settings(in, &argv);
	strlist_add(&argv, pg.cold ? "--hot_standby=off" : "--hot_standby=on");
	if (in->access == ACCESS_OWNER) {
		strlist_add(&argv, "--listen_addresses=");
		strlist_add(&argv, "--unix_socket_permissions=0700");
	}
	if (failed && !pg.cold)
		pg_raise_limits(in, &argv);
	in->needs_restart = *pg.raised != '\0';
	return auto_conf_lock(in, &argv, err)
		       ?: instance_spawn(in, (const char *const *)argv.v, NULL, SIGQUIT, err);
}

/* The server waits up to authentication_timeout for a client that has connected during the shutdown, and says
 * nothing.  The process of such a client has no title yet. */
static void end_silent_clients(const struct instance *in)
{
	FOR_WORDS(pid, "/proc/%1$d/task/%1$d/children", in->server) {
		char title[2];

		SCAN_LINE(title, sizeof title, "/proc/%s/cmdline", pid);
		if (*title == '/')
			(void)kill((pid_t)strtol(pid, NULL, 10), SIGTERM);
	}
}

void pg_stop(struct instance *in, int64_t waited_ms)
{
	struct control control;
	AS_USER(in);

	pg_close(&pg.own);
	pg_stop_archiving(in);
	if (waited_ms)
		end_silent_clients(in);
	pg_end_consumers(in);
	if (!pg.shut_down_ms && control_read(in->data_dir, false, &control, NULL) == 0 &&
	    control.state == CONTROL_SHUT_DOWN && waited_ms)
		pg.shut_down_ms = waited_ms;
	(void)kill(in->server, pg.shut_down_ms && waited_ms > pg.shut_down_ms + LINGER_MS ? SIGQUIT : SIGINT);
	auto_conf_unlock(in);
}

void pg_ended(struct instance *in)
{
	pg_close(&pg.own);
	pg_close(&pg.background);
	pg_close(&pg.remote);
	peer_compare_end();
	peer_sounding_end();
	peer_end_telling();
	pg_forget_slots(in);
	pg = (struct pg){ 0 };
}

static bool program_is_replaced(const struct instance *in)
{
	_cleanup_free_ char *running = xasprintf("/proc/%d/exe", in->server),
			    *wanted = pg_program(in, "postgres");
	struct stat a, b;

	return stat(running, &a) == 0 && stat(wanted, &b) == 0 && a.st_ino != b.st_ino;
}

/* The server reloads in its own time, but a new session has the result.  A wrong line in a file makes it
 * ignore all changes, also those of the keeper. */
int pg_configure(struct instance *in, struct err *err)
{
	static const char sql[] =
		"select exists (select from pg_settings where pending_restart and source <> 'command line'"
		"  and name not in ('data_directory', 'config_file', 'hba_file', 'ident_file')),"
		" (select format('%s, line %s: %s', sourcefile, sourceline, error) from pg_file_settings"
		"  where error is not null and sourcefile is not null and (name is null or name not in"
		"   (select name from pg_settings)) limit 1)";
	_cleanup_rows_ PGresult *row = NULL;
	int cleaned = auto_conf_clean(in, err), r = cleaned < 0 ? cleaned : pg_write_files(in, err);

	if (r < 0)
		return r;
	if (r || cleaned) {
		(void)kill(in->server, SIGHUP);
		pg_close(&pg.own);
	}
	r = pg_recall(in, sql, &row, NULL);
	if (r < 0)
		return r == -EINTR ? err_set(err, r, "interrupted") : 0;
	in->needs_restart = *pg.raised || *PQgetvalue(row, 0, 0) == 't' || program_is_replaced(in);
	return PQgetisnull(row, 0, 1) ? 0 : err_set(err, -EINVAL, "correct %s", PQgetvalue(row, 0, 1));
}

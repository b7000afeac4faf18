/* The data directory, and the processes that use it: the server and mariadb_data. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/mariadb/maria.h"
#include "databases/instance/memory.h"

#define SETTLE_AT_STOP_MS 20000

/* A start discards the relay log.  So while this file exists, the end of the server may lose commits. */
static char *receiving_path(const struct instance *in)
{
	return xasprintf("/var/cluster/replicas/%s:receiving", in->m->rs);
}

static bool has_lost_relay_log(const struct instance *in)
{
	_cleanup_free_ char *path = receiving_path(in);

	return !in->server && !in->m->create && access(path, F_OK) == 0;
}

int maria_note_receiving(struct instance *in, bool receives, struct err *err)
{
	_cleanup_free_ char *path = receiving_path(in);
	_cleanup_close_ int dir = -1;

	if (receives)
		return file_write(path, "", 0, 0644, true, err);
	if (unlink(path) < 0)
		return errno == ENOENT ? 0
				       : err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
	*strrchr(path, '/') = '\0';
	dir = open(path, O_RDONLY | O_CLOEXEC);
	return fsync(dir) < 0 ? err_set(err, -errno, "cannot sync %s: %s", path, strerror(errno)) : 0;
}

/* `progress` is the number of the newest file of the log.  Each start and each orderly stop begins one. */
int maria_inspect(struct instance *in, struct data_facts *ret, struct err *err)
{
	_cleanup_free_ char *system = xasprintf("%s/mysql/global_priv.frm", in->data_dir);

	ret->is_backup = has_lost_relay_log(in);
	FOR_NAMES(name, "%s", in->data_dir)
		ret->exists |= !streq(name, "lost+found");
	AS_USER(in);

	SCAN_LINE(ret->identity, sizeof ret->identity, "%s/parhelion_identity", in->data_dir);
	ret->is_foreign = !*ret->identity;
	if (!*ret->identity && access(system, F_OK) == 0)
		text_printf(ret->identity, sizeof ret->identity, "not adopted");
	FOR_LINES(line, "%s/binlog.index", in->data_dir)
		if (strrchr(line, '.'))
			ret->progress =
				MAX(ret->progress, (uint64_t)strtoull(strrchr(line, '.') + 1, NULL, 10));
	return 0;
}

static int prepare_run_dir(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *own = xasprintf("%s/server", in->run_dir);
	int r = instance_make_dir(in, own, 0700, err) ?: instance_make_dir(in, "/run/mysqld", 0755, err);

	return r < 0 ? r : maria_write_settings(in, err);
}

/* maria_compare() never asks for a rewind. */
pid_t maria_begin_job(struct instance *in, enum job job, uint32_t primary, const struct comparison *with,
		      struct err *err)
{
	_cleanup_free_ char *script = xasprintf("%s/mariadb_data", in->m->bin_dir),
			    *bin = maria_program(in, "");
	_cleanup_free_ char *kept = xasprintf("%s.diverged", in->data_dir);
	int r = prepare_run_dir(in, err)
			?: instance_make_dir(in, job == JOB_KEEP ? kept : in->data_dir, 0700, err);

	assert(!in->server && job != JOB_REWIND);
	if (r == 0 && job != JOB_KEEP)
		r = maria_note_receiving(in, false, err);
	if (r < 0)
		return r;
	if (job != JOB_KEEP)
		maria_forget_damage(in);
	if (job == JOB_COPY)
		return maria_receive_copy(in, primary, with->identity, err);
	return instance_spawn(in,
			      (const char *const[]){ script, job == JOB_KEEP ? "keep" : "create", bin,
						     in->data_dir, in->run_dir,
						     job == JOB_KEEP ? with->own.text : "", NULL },
			      NULL, SIGKILL, err);
}

int maria_copied_percent(struct instance *in, uint32_t primary)
{
	char text[8];
	int percent;
	AS_USER(in);

	SCAN_LINE(text, sizeof text, "%s/server/copy.percent", in->run_dir);
	return number_parse(text, 0, 100, &percent) == 0 ? percent : -1;
}

static int forget_relay_log(struct instance *in, struct err *err)
{
	int r = 0;

	if (has_lost_relay_log(in) && in->memory.state == DATA_COMPLETE)
		r = memory_set_state(in, DATA_BEHIND, err);
	return r ?: maria_note_receiving(in, false, err);
}

/* The first use of a MEMORY table logs a TRUNCATE.  In the applier, that would take a GTID of the primary. */
static int write_init_file(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *account = maria_keeper_account_sql(in);
	_cleanup_free_ char *text = xasprintf(
		"set session transaction read write;\nset names utf8mb4, sql_log_bin = 0, sql_mode = '';\n%s"
		"begin not atomic for t in (select replace(table_schema, '`', '``') as db,"
		" replace(table_name, '`', '``') as name from information_schema.tables where table_schema "
		"not in"
		" ('information_schema', 'performance_schema', 'sys', 'mysql') and engine = 'MEMORY') do"
		" execute immediate concat('do (select 1 from `', t.db, '`.`', t.name, '` limit 1)'); end "
		"for; end;\n",
		account);

	return MIN(instance_write(in, "init.sql", text, err), 0);
}

/* Everybody may use a socket of the server.  So that of a closed one is in a private directory, behind a
 * link. */
static int choose_access(const struct instance *in, struct strlist *argv, struct err *err)
{
	_cleanup_free_ char *usual = maria_socket(in), *dir = xasprintf("%s.closed", usual),
			    *hidden = xasprintf("%s/socket", dir);
	struct stat st;
	AS_USER(in);

	if (lstat(usual, &st) == 0 && (S_ISLNK(st.st_mode) || in->access == ACCESS_OWNER))
		(void)unlink(usual);
	if (in->access != ACCESS_OWNER)
		return 0;
	if ((mkdir(dir, 0700) < 0 && errno != EEXIST) || symlink(hidden, usual) < 0)
		return err_set(err, -errno, "cannot create %s: %s", usual, strerror(errno));
	strlist_add(argv, "--skip_networking");
	strlist_take(argv, xasprintf("--socket=%s", hidden));
	return 0;
}

pid_t maria_start(struct instance *in, bool failed, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	int r = forget_relay_log(in, err) ?: prepare_run_dir(in, err) ?: write_init_file(in, err);

	r = r ?: maria_look_for_damage(in, err);
	if (r < 0)
		return r;
	assert(!maria.primary && !maria.receives);
	maria_close(&maria.remote); /* it may have asked for a copy */
	strlist_take(&argv, maria_program(in, "mariadbd"));
	strlist_take(&argv, xasprintf("--defaults-file=%s/my.cnf", in->run_dir));
	maria_add_fixed_settings(in, &argv);
	in->needs_restart = false;
	r = maria_add_tls_settings(in, &argv, err) ?: choose_access(in, &argv, err);
	return r ?: instance_spawn(in, (const char *const *)argv.v, NULL, SIGKILL, err);
}

/* An orderly end wakes the commits that wait for a replica, and their clients might see them succeed.  And a
 * server that gets SIGTERM while it starts can hang. */
void maria_stop(struct instance *in, int64_t waited_ms)
{
	bool in_order = !maria.primary || maria.quiet;

	if (in_order && !maria.stopping) {
		(void)maria_settle(in, SETTLE_AT_STOP_MS, NULL);
		maria.stopping = maria_insist(in, "flush local binary logs", MARIA_CHANGE_MS, NULL) == 0;
		maria_close(&maria.own);
		maria_close(&maria.side);
	}
	(void)kill(in->server, maria.stopping ? SIGTERM : SIGKILL);
}

void maria_ended(struct instance *in)
{
	maria_close(&maria.own);
	maria_close(&maria.remote);
	maria_close(&maria.side);
	free(maria.terms);
	maria = (struct maria){ 0 };
}

/* The server reads its settings only when it starts. */
int maria_configure(struct instance *in, struct err *err)
{
	_cleanup_free_ char *running = xasprintf("/proc/%d/exe", in->server),
			    *wanted = maria_program(in, "mariadbd");
	struct stat a, b;

	in->needs_restart = maria_settings_differ(in) || (maria.own && stat(running, &a) == 0 &&
							  stat(wanted, &b) == 0 && a.st_ino != b.st_ino);
	in->needs_restart |= instance_tls(in) != TLS_OFF && !maria.tls.is_on;
	return 0;
}

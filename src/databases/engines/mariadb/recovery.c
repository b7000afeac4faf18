/* Recovers a backup beside the data of the instance, by a server that no client can reach. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/mariadb/binlog.h"
#include "databases/engines/mariadb/store.h"

#define LOOK_MS 100

/* They follow the settings of the database, and so win over them. */
static const char *const private_settings[] = {
	"--skip-networking",
	"--skip-log-bin",
	"--skip-slave-start",
	"--event_scheduler=OFF",
	"--general_log=OFF",
	"--slow_query_log=OFF",
	"--max_allowed_packet=1G",
	"--max_statement_time=0",
	"--innodb_buffer_pool_size=128M",
	"--innodb_flush_log_at_trx_commit=0",
};

struct replay {
	struct repository *repo;
	const struct recovery *plan;
	struct instance stage; /* the instance, with the log of the recovery */
	char *socket, *pid_file, *binlog;
	struct log_files files;
	struct gtid_state state; /* of the data */
	int64_t last_time;	 /* of the last transaction; 0: none was replayed */
	bool reached;
};

static void replay_done(struct replay *p)
{
	free(p->stage.log_path);
	free(p->socket);
	free(p->pid_file);
	free(p->binlog);
	log_files_done(&p->files);
}

/* The recovery would use the same files outside the data directory as the running server. */
int maria_check_recovery(struct instance *in, const struct backup *backup, struct err *err)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };

	maria_setting_dirs(in, &dirs);
	if (dirs.n)
		return err_set(err, -ENOTSUP,
			       "a setting puts files of the database into %s; restore it by hand", dirs.v[0]);
	if (!maria_has_backup(in))
		return err_set(err, -ENOENT, "this node has no mariadb-backup; install it");
	return 0;
}

int maria_unpack(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	return STORE(repo, NULL, err, "unpack", recovery->backup.label, recovery->dir);
}

int maria_forget_data(struct instance *in, struct err *err)
{
	maria_forget_damage(in);
	return maria_note_receiving(in, false, err);
}

/* ---- the server ---- */

static int spawn_server(struct replay *p, struct err *err)
{
	const struct instance *in = p->repo->in;
	_cleanup_free_ char *account = maria_keeper_account_sql(in);
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	int r = instance_write(in, "recovery.sql", account, err);

	strlist_take(&argv, maria_program(in, "mariadbd"));
	strlist_add(&argv, "--no-defaults");
	strlist_add(&argv, "--character_set_server=utf8mb4");
	r = r < 0 ? r : maria_add_settings(in, false, &argv, err);
	if (r < 0)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(private_settings); i++)
		strlist_add(&argv, private_settings[i]);
	strlist_take(&argv, xasprintf("--datadir=%s", p->plan->dir));
	strlist_take(&argv, xasprintf("--socket=%s", p->socket));
	strlist_take(&argv, xasprintf("--pid_file=%s", p->pid_file));
	strlist_take(&argv, xasprintf("--init_file=%s/recovery.sql", in->run_dir));
	(void)unlink(p->stage.log_path);
	p->stage.server = instance_spawn(&p->stage, (const char *const *)argv.v, NULL, SIGKILL, err);
	return MIN(p->stage.server, 0);
}

static int explain_end(const struct replay *p, struct err *err)
{
	_cleanup_free_ char *why = server_last_error(&p->stage);

	return err_set(err, -EIO, "the server of the recovery has failed: %s", why);
}

static int start_server(struct replay *p, struct err *err)
{
	int r = spawn_server(p, err);

	task_progress("starting a server on the backup");
	for (; r == 0 && STORE(p->repo, NULL, NULL, "ping", p->socket) < 0; (void)poll(NULL, 0, LOOK_MS))
		if (waitpid(p->stage.server, NULL, WNOHANG) != 0)
			return explain_end(p, err);
	return r;
}

static int stop_server(const struct replay *p, struct err *err)
{
	int status = 0;

	task_progress("writing the recovered data");
	(void)kill(p->stage.server, SIGTERM);
	return waitpid(p->stage.server, &status, 0) < 0 || status != 0 ? explain_end(p, err) : 0;
}

/* ---- the log ---- */

/* Finds the part of the file that follows the data, up to `end` or the time.  *ret_start 0: it is empty. */
static int find_part(struct replay *p, uint64_t end, uint64_t *ret_start, uint64_t *ret_stop, struct err *err)
{
	uint64_t applied = gtid_state_position(&p->state).minor;
	_cleanup_(binlog_done) struct binlog log = { 0 };
	struct transaction next;
	AS_USER(&p->stage);
	int r = binlog_open(p->binlog, &log, err);

	while (r >= 0 && (r = binlog_next(&log, &next, err)) == 1) {
		uint64_t minor = gtid_state_position(&log.state).minor;

		if (minor <= applied)
			continue;
		p->reached = minor <= end && next.time >= p->plan->to_us / 1000000;
		if (minor > end || p->reached)
			break;
		*ret_start = *ret_start ?: next.offset;
		p->last_time = next.time;
		(void)gtid_state_add(&p->state, next.gtid); /* the file has the same domains */
	}
	*ret_stop = r == 1 ? next.offset : log.offset;
	return MIN(r, 0);
}

static int replay_file(struct replay *p, const struct log_file *file, struct err *err)
{
	_cleanup_free_ char *path = log_file_path(p->plan->backup.series, file), *from = NULL, *to = NULL;
	uint64_t end = log_file_end(file, &p->plan->lineage), start = 0, stop = 0;
	int r = STORE(p->repo, NULL, err, "get", path, p->binlog) ?: find_part(p, end, &start, &stop, err);

	if (r == 0 && !p->reached && gtid_state_position(&p->state).minor != end)
		return err_set(err, -EBADMSG, "%s in the archive lacks transactions; choose an earlier time",
			       path);
	if (r < 0 || !start)
		return r;
	from = xasprintf("%" PRIu64, start);
	to = xasprintf("%" PRIu64, stop);
	return STORE(p->repo, NULL, err, "replay", p->binlog, from, to, p->socket);
}

static int check_end(const struct replay *p, struct err *err)
{
	_cleanup_free_ char *last = time_text(p->last_time ?: p->plan->backup.ended);
	uint64_t minor = gtid_state_position(&p->state).minor;
	bool has_later = false, is_complete = false;

	for (const struct log_file *file = p->files.v; file < p->files.v + p->files.n; file++) {
		has_later |= log_file_end(file, &p->plan->lineage) > minor;
		is_complete |= lineage_has(&p->plan->lineage, file->major, file->to) && file->to <= minor &&
			       file->until >= p->plan->to_us / 1000000;
	}
	if (p->reached || is_complete || (p->plan->to_us == RESTORE_TO_END && !has_later))
		return 0;
	if (has_later)
		return err_set(err, -ENODATA, "the archive has a gap after %s; choose an earlier time", last);
	return err_set(err, -ENODATA,
		       "the archive has no commit after that time, and ends at %s; choose an earlier time, "
		       "or --to latest",
		       last);
}

static int replay_files(struct replay *p, struct err *err)
{
	const struct log_file *file;
	int r = 0;

	while (r == 0 && !p->reached &&
	       (file = log_files_next(&p->files, &p->plan->lineage, gtid_state_position(&p->state).minor))) {
		_cleanup_free_ char *at = time_text(p->last_time ?: p->plan->backup.ended);

		task_progress("replaying the log: %s", at);
		r = replay_file(p, file, err);
	}
	return r ?: check_end(p, err);
}

static int put_file(const struct replay *p, const char *name, const char *text, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", p->plan->dir, name);
	AS_USER(&p->stage);

	return file_write(path, text, strlen(text), 0600, true, err);
}

/* A server without a log takes its position from binlog.state. */
static int write_position(struct replay *p, struct err *err)
{
	_cleanup_free_ char *identity = xasprintf("%s\n", p->plan->backup.identity);
	_cleanup_(buf_done) struct buf text = { 0 };

	(void)gtid_state_add(&p->state,
			     (struct gtid){ MARIA_TERM_DOMAIN, 1, p->plan->major }); /* it has that one */
	for (const struct gtid *gtid = p->state.v; gtid < p->state.v + p->state.n; gtid++)
		if (gtid->domain != MARIA_OWN_DOMAIN)
			buf_printf(&text, "%u-%u-%" PRIu64 "\n", gtid->domain, gtid->server, gtid->number);
	{
		AS_USER(&p->stage);

		(void)unlink(p->binlog);
	}
	return put_file(p, "binlog.state", text.s ?: "", err)
		       ?: put_file(p, "parhelion_identity", identity, err);
}

int maria_replay(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	_cleanup_free_ char *work = repository_work_dir(repo->in), *gtids = NULL;
	_cleanup_(replay_done) struct replay p = { .repo = repo,
						   .plan = recovery,
						   .stage = *repo->in,
						   .socket = xasprintf("%s/sock", work),
						   .pid_file = xasprintf("%s/pid", work),
						   .binlog = xasprintf("%s/replayed.binlog", recovery->dir) };
	struct gtid gtid;
	int r;

	p.stage.log_path = xasprintf("%s.restore", repo->in->log_path);
	r = store_read_gtids(repo, &recovery->backup, &gtids, err);
	for (const char *list = gtids ?: ""; r == 0 && gtid_next(&list, &gtid);)
		if (!gtid_state_add(&p.state, gtid))
			r = err_set(err, -E2BIG, "the backup has more than %d domains", DOMAINS_MAX);
	r = r ?: store_list_log(repo, recovery->backup.series, &p.files, err) ?: start_server(&p, err);
	return r ?: replay_files(&p, err) ?: stop_server(&p, err) ?: write_position(&p, err);
}

/* PARHELION.postgresql.  After the crash of a node every start is a crash recovery, so the checks ask whether one can succeed.  All
 * programs run as the owner of the database. */
#include <errno.h>

#include "base/paths.h"
#include "base/scan.h"
#include "servers/server.h"

#define LOOK_S 2                        /* limit of a look at the files of the server, whose disk may hang */

static const char *data_dir(struct agent *a)
{
	return agent_quote(a, agent_property(a, "Data_dir"));
}

static const char *server(struct agent *a, const char *action)
{
	return agent_text(a, PREFIX_SC "/postgresql-server %s %s %s %s", action, agent_quote(a, agent_property(a, "User")),
			  agent_quote(a, agent_property(a, "Bin_dir")), data_dir(a));
}

static bool succeeds(struct agent *a, const char *command, int timeout_s)
{
	int code;

	return scds_timerun(a->h, command, timeout_s, SIGKILL, &code) == SCHA_ERR_NOERR && code == 0;
}

/* The options that tell postgres where its files are. */
static const char *places(struct agent *a)
{
	const char *config = agent_path(a, *agent_property(a, "Confdir_list") ? "Confdir_list" : "Data_dir", "postgresql.conf");

	return agent_text(a, "-c data_directory=%s -c config_file=%s", data_dir(a), agent_quote(a, config));
}

static int check_node(struct agent *a, struct err *err)
{
	static const char *const programs[] = { "postgres", "pg_ctl", "pg_controldata" };
	int r = 0;

	for (size_t i = 0; i < ARRAY_SIZE(programs) && r == 0; i++)
		r = agent_need_program(a, programs[i], err);
	return r;
}

/* The log and the tablespaces may be links to disks that did not move with the group. */
static int check_links(struct agent *a, struct err *err)
{
	const char *broken;
	int r = agent_run(a, agent_text(a, "find %s/pg_wal %s/pg_tblspc -maxdepth 1 -xtype l -printf '%%p points to %%l' -quit", data_dir(a),
					data_dir(a)), &broken, err);

	if (r == 0 && *broken)
		return err_set(err, -ENOENT, "%s, which this node does not have; add it to the storage of the group", broken);
	return r;
}

/* 1: the database was not shut down. */
static int check_data(struct agent *a, struct err *err)
{
	const char *control;
	int r = agent_need_file(a, "Data_dir", "PG_VERSION", err);

	if (r == 0 && !a->follows_config && access(agent_path(a, "Data_dir", "standby.signal"), F_OK) == 0)
		r = err_set(err, -EROFS, "%s is a standby (standby.signal) and would refuse all writes; promote it first", data_dir(a));
	if (r == 0)
		r = check_links(a, err);
	if (r < 0)
		return r;
	r = agent_run(a, agent_text(a, "%s -D %s", agent_as_user(a, "pg_controldata"), data_dir(a)), &control, err);
	if (r < 0)
		return r;
	if (strstr(control, "CRC checksum does not match"))
		return err_set(err, -EIO, "pg_control in %s is damaged or of another version; correct Bin_dir, or restore a backup", data_dir(a));
	return !strstr(control, " shut down\n");
}

static int check_files(struct agent *a, struct err *err)
{
	static const char *const needed[] = { "fsync", "full_page_writes" };
	int r = check_data(a, err);

	for (size_t i = 0; i < ARRAY_SIZE(needed) && r >= 0 && !a->follows_config; i++) {
		const char *value;

		r = agent_run(a, agent_text(a, "%s -C %s -D %s %s", agent_as_user(a, "postgres"), needed[i], data_dir(a), places(a)), &value, err);
		if (r == 0 && streq(value, "off"))
			r = err_set(err, -EINVAL, "%s is off, so the crash of a node can destroy the database; turn it on", needed[i]);
	}
	return MIN(r, 0);
}

static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	int crashed = check_data(a, err), r = crashed < 0 ? crashed : agent_run(a, server(a, "prepare"), NULL, err);

	if (r < 0)
		return r;
	if (crashed) {
		scds_syslog(LOG_NOTICE, "The database was not shut down. Waiting for its crash recovery.");
		agent_set_status(a, SCHA_RSSTATUS_UNKNOWN, "Starting: crash recovery");
	}
	*ret_command = agent_text(a, "%s %s", server(a, "run"), places(a));
	if (!a->follows_config)
		*ret_command = agent_text(a, "%s -h %s -p %d", *ret_command, agent_quote(a, agent_listen_addresses(a)), agent_port(a));
	return 0;
}

static const char *adopt(struct agent *a)
{
	return succeeds(a, agent_text(a, "%s >/dev/null", server(a, "find")), LOOK_S) ? server(a, "adopt") : NULL;
}

static uint64_t bytes_moved(const char *pid)
{
	uint64_t bytes = 0;

	FOR_LINES(line, "/proc/%s/io", pid)
		if (strncmp(line + 1, "char: ", strlen("char: ")) == 0)         /* rchar and wchar */
			bytes += strtoull(line + strlen("rchar: "), NULL, 10);
	return bytes;
}

/* The startup process replays the log, and the checkpointer writes the result.  The other processes also work for the probes. */
static uint64_t recovery_work(struct agent *a)
{
	char main_pid[32], title[256];
	uint64_t work = 0;

	SCAN_LINE(main_pid, sizeof main_pid, "%s", agent_path(a, "Data_dir", "postmaster.pid"));
	FOR_WORDS(pid, "/proc/%1$ld/task/%1$ld/children", strtol(main_pid, NULL, 10)) {
		SCAN_LINE(title, sizeof title, "/proc/%s/cmdline", pid);
		if (strstr(title, ": startup") || strstr(title, ": checkpointer"))
			work += bytes_moved(pid);
	}
	return work;
}

/* Only the main process may get the signal for a fast shutdown; it stops the others in order.  pg_ctl fails if the server has not yet
 * written its process id. */
static int begin_stop(struct agent *a, int timeout_s)
{
	return succeeds(a, agent_text(a, "%s -W", server(a, "stop")), timeout_s) ? SIGCONT : SIGTERM;
}

static bool hurry_stop(struct agent *a)
{
	if (!succeeds(a, server(a, "hurry"), LOOK_S))
		return false;
	scds_syslog(LOG_WARNING, "The database is shut down. Ending the server, which still waits for its archive_command or a standby.");
	return true;
}

const struct server postgresql_server = {
	.name = "postgresql", .has_data = true, .tcp = PROTOCOL_POSTGRESQL, .one_port = true, .error_marks = { "FATAL:", "PANIC:" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare, .adopt = adopt, .recovery_work = recovery_work,
	.begin_stop = begin_stop, .hurry_stop = hurry_stop,
};

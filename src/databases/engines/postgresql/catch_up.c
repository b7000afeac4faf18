/* A replica that is new, or too far behind, takes what it can from the archive.
 *
 * That is a part of the job of a copy, so no server ever has a restore_command.  An election ends the job
 * before the node answers (rule 4), and the data count only when they have followed a primary (rule 6). */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/pgbackrest.h"

struct catch_up {
	struct instance *in;
	const struct comparison *with;
	struct repository repo;
	struct recovery newest;
	struct lineage lineage; /* of the primary */
	struct segments segments;
	char oldest[SEGMENT_NAME_BYTES]; /* name of the primary's oldest segment, less the timeline */
};

static int look_at_primary(struct catch_up *c, uint32_t primary, struct err *err)
{
	static const char sql[] = "select (select min(substr(name, 9) collate \"C\") from pg_ls_waldir() "
				  "where length(name) = 24),"
				  " (select setting from pg_settings where name = 'wal_segment_size'),"
				  " (select count(*) from pg_tablespace)";
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_connect_remote(c->in, primary, err)
			?: pg_query(c->in, &pg.remote, sql, PG_ANSWER_MS, &row, err);

	if (r < 0)
		return r;
	if (!c->with->own.minor && !streq(PQgetvalue(row, 0, 2), "2"))
		return err_set(err, -ENOTSUP, "the database has tablespaces");
	text_printf(c->oldest, sizeof c->oldest, "%s", PQgetvalue(row, 0, 0));
	c->segments.size = strtoull(PQgetvalue(row, 0, 1), NULL, 10) ?: 1;
	c->segments.lineage = &c->lineage;
	return pg_read_primary_lineage(c->in, c->with->primary.major, &c->lineage, err);
}

/* The archive must reach the log that the primary still has. */
static int plan(struct catch_up *c, struct err *err)
{
	const struct log_position *own = &c->with->own;
	const struct backup *backup = &c->newest.backup;
	char missing[SEGMENT_NAME_BYTES];
	struct statvfs space;
	uint64_t bytes;
	int r = repository_plan(&c->repo, RESTORE_TO_END, NULL, &c->newest, err);

	if (r < 0)
		return r;
	if (!streq(backup->identity, c->with->identity) ||
	    !lineage_has(&c->lineage, backup->major, backup->last) ||
	    (own->minor && !lineage_has(&c->lineage, own->major, own->minor)))
		return err_set(err, -ENOENT, "it has another history");
	c->segments.first = (own->minor ?: backup->first) / c->segments.size;
	r = segments_find(&c->repo, backup->series, &c->segments, err);
	segment_name(&c->segments, c->segments.missing, missing);
	if (r == 0 && (c->segments.missing == c->segments.first || strcmp(missing + 8, c->oldest) < 0))
		return err_set(err, -ENOENT, "it lacks the segment %s", missing);
	bytes = (c->segments.missing - c->segments.first) * c->segments.size +
		(own->minor ? 0 : backup->bytes);
	if (r == 0 && statvfs(c->in->data_dir, &space) == 0 &&
	    space.f_bavail * space.f_frsize < bytes + bytes / 2)
		return err_set(err, -ENOSPC, "the disk has no room for its WAL");
	return r;
}

/* The server finds its way by the histories.  A backup has the configuration of its own time. */
static int copy_small_files(const struct catch_up *c, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf(
		"select path, encode(pg_read_binary_file(path), 'hex') from (select 'pg_wal/' || name from"
		" pg_ls_waldir() where name ~ '^[0-9A-F]{8}.history$' union all select name from "
		"pg_ls_dir('.',"
		" true, false) name where name ~ '[.](conf|crl|crt|key|pem)$' and %s) as files (path)",
		c->with->own.minor ? "false" : "true");
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_query(c->in, &pg.remote, sql, 10 * (int64_t)PG_ANSWER_MS, &rows, err);

	for (int i = 0; r == 0 && i < PQntuples(rows); i++) {
		_cleanup_free_ char *hex = xasprintf("\\x%s", PQgetvalue(rows, i, 1));
		_cleanup_free_ char *path = xasprintf("%s/%s", c->in->data_dir, PQgetvalue(rows, i, 0));
		size_t len = 0;
		unsigned char *bytes = PQunescapeBytea((unsigned char *)hex, &len);
		AS_USER(c->in);

		r = bytes ? file_write(path, bytes, len, 0600, true, err)
			  : err_set(err, -ENOMEM, "no memory");
		PQfreemem(bytes);
	}
	return r;
}

static int fetch_segments(struct catch_up *c, struct err *err)
{
	_cleanup_free_ char *log = xasprintf("%s/pg_wal/", c->in->data_dir);
	int r = 0;

	for (uint64_t number = c->segments.first; r == 0 && number < c->segments.missing; number++) {
		_cleanup_free_ char *path = NULL;
		char name[SEGMENT_NAME_BYTES];

		segment_name(&c->segments, number, name);
		path = xasprintf("%s%s", log, name);
		r = PGBACKREST(&c->repo, NULL, err, "archive-get", name, path);
	}
	return r
		       ?: repository_run(&c->repo, (const char *const[]){ "/bin/sync", "-f", log, NULL },
					 NULL, err);
}

static int take_from_archive(struct catch_up *c, uint32_t primary, struct err *err)
{
	int r = repository_init(&c->repo, c->in, "catch-up.conf", err) ?: look_at_primary(c, primary, err);

	r = r ?: owner_check(&c->repo, err) ?: plan(c, err);
	if (r == 0 && !c->with->own.minor)
		r = pgbackrest_unpack(&c->repo, &c->newest.backup, c->in->data_dir, err);
	r = r ?: pg_connect_remote(c->in, primary, err) ?: copy_small_files(c, err);
	return r ?: pg_fill_histories(c->in, c->with->primary.major, err) ?: fetch_segments(c, err);
}

/* This process is a fork of the keeper.  It leaves the keeper's connections alone, and frees nothing. */
static int run_job(struct instance *in, uint32_t primary, const struct comparison *with,
		   const char *const copy[])
{
	struct catch_up c = { .in = in, .with = with };
	int log = open(in->log_path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640), status = 1;
	struct err err = { 0 };
	pid_t pid;

	pg = (struct pg){ 0 };
	in->interrupt_fd = -1;
	if (take_from_archive(&c, primary, &err) == 0) {
		(void)dprintf(log, "This replica has taken %s%" PRIu64 " segments from the archive.\n",
			      with->own.minor ? "" : "a backup and ", c.segments.missing - c.segments.first);
		return 0;
	}
	(void)dprintf(log, "The data come from the primary, not from the archive: %s\n", err.text);
	pid = instance_spawn(in, copy, NULL, SIGKILL, NULL);
	return pid < 0 || waitpid(pid, &status, 0) < 0 || status != 0;
}

static bool is_empty(const struct instance *in)
{
	FOR_NAMES(name, "%s", in->data_dir)
		return false;
	return true;
}

/* If the archive has not helped once, the next copy comes from the primary. */
pid_t pg_begin_copy(struct instance *in, uint32_t primary, const struct comparison *with,
		    const char *const copy[], struct err *err)
{
	static uint64_t tried_from;
	bool lacks_log = with->fit == FIT_TOO_OLD && with->own.minor && with->own.minor != tried_from;
	bool uses_archive =
		backup_is_active(in) && primary != PEER && (with->own.minor ? lacks_log : is_empty(in));
	pid_t keeper = getpid(), pid;

	if (with->fit == FIT_TOO_OLD && !uses_archive)
		wal_hold_note_loss(in, primary);
	if (!uses_archive || !wal_hold_is_on(primary)) /* the archive must reach the WAL that is held */
		wal_hold_begin(in, primary);
	if (!uses_archive)
		return instance_spawn(in, copy, NULL, SIGKILL, err);
	tried_from = with->own.minor;
	pid = fork();
	if (pid == 0)
		_exit(prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != keeper ||
		      run_job(in, primary, with, copy));
	return pid < 0 ? err_set(err, -errno, "cannot start the copy: %s", strerror(errno)) : pid;
}

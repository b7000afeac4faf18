/* Starts the jobs that make and repair the data.  postgresql_data does them. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/stat.h>

#include "base/scan.h"
#include "databases/engines/postgresql/pg.h"
#include "databases/engines/postgresql/pgbackrest.h"

pid_t pg_begin_job(struct instance *in, enum job job, uint32_t primary, const struct comparison *with,
		   struct err *err)
{
	static const char *const actions[] = {
		[JOB_CREATE] = "create", [JOB_KEEP] = "keep", [JOB_REWIND] = "rewind", [JOB_COPY] = "copy"
	};
	_cleanup_free_ char *script = xasprintf("%s/postgresql_data", in->m->bin_dir),
			    *bin = pg_program(in, "");
	_cleanup_free_ char *kept = xasprintf("%s.diverged", in->data_dir);
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	int r = instance_make_dir(in, job == JOB_KEEP ? kept : in->data_dir, 0700, err);

	strlist_add(&argv, script);
	strlist_add(&argv, actions[job]);
	strlist_add(&argv, bin);
	strlist_add(&argv, in->data_dir);
	if (job == JOB_KEEP) {
		uint64_t from =
			with->fork && with->fork <= with->own.minor ? with->fork : pg_read_control(in).redo;

		strlist_take(&argv, pg_segment_of(in, from));
		strlist_take(&argv, pg_segment_of(in, with->own.minor));
		strlist_take(&argv,
			     xasprintf("--timeline=%" PRIu64 " --start=" LSN_FORMAT " --end=" LSN_FORMAT,
				       with->own.major, LSN(from), LSN(with->own.minor)));
	} else if (job == JOB_REWIND && pg_read_control(in).timeline != with->own.major) {
		return err_set(err, -ENOTSUP,
			       "pg_rewind would miss the last timeline, which has no checkpoint");
	} else if (job == JOB_CREATE) {
		if (instance_is_unset(in, "Clients"))
			strlist_add(&argv, "samenet");
	} else {
		strlist_take(&argv, pg_conninfo(in, primary, PG_JOB_PASSWORD, ":copy"));
		strlist_take(&argv, xasprintf("%s/postgresql.conf", in->run_dir));
		if (primary == PEER)
			strlist_add(&argv, "peer");
		r = r ?: pg_end_adoption(in, err) ?: MIN(pg_write_settings(in, true, err), 0);
		r = r ?: pg_write_password(in, PG_JOB_PASSWORD, primary, err);
	}
	if (r >= 0 && job == JOB_REWIND)
		wal_hold_begin(in, primary);
	if (r >= 0 && job == JOB_COPY)
		return pg_begin_copy(in, primary, with, (const char *const *)argv.v, err);
	return r < 0 ? r : instance_spawn(in, (const char *const *)argv.v, NULL, SIGKILL, err);
}

int pg_copied_percent(struct instance *in, uint32_t primary)
{
	_cleanup_free_ char *application =
		xasprintf("%s%s:copy", primary == PEER ? "peer:" : "", in->names[in->self]);
	_cleanup_free_ char *sql =
		xasprintf("select 100 * backup_streamed / backup_total"
			  " from pg_stat_progress_basebackup join pg_stat_activity using (pid)"
			  " where backup_total > 0 and application_name = '%s'",
			  application);
	_cleanup_rows_ PGresult *row = NULL;

	wal_hold_follow_copy(application);
	if (pg_connect_remote(in, primary, NULL) < 0 ||
	    pg_query(in, &pg.remote, sql, PG_ANSWER_MS, &row, NULL) < 0 || !PQntuples(row))
		return -1;
	return (int)strtol(PQgetvalue(row, 0, 0), NULL, 10);
}

void pg_check_unused(const struct instance *in, struct findings *ret)
{
	AS_USER(in);

	FOR_NAMES(oid, "%s/pg_tblspc", in->data_dir) {
		_cleanup_free_ char *link = xasprintf("%s/pg_tblspc/%s", in->data_dir, oid);
		_cleanup_free_ char *location = realpath(link, NULL);

		FOR_NAMES(name, "%s", link)
			if (location && text_after(name, "PG_") && strstr(name, ".unused-"))
				finding_add(ret->problem,
					    "a copy has put %s/%s aside; delete it unless another database "
					    "needs it",
					    location, name);
	}
}

/* A replica that answers clients needs at least the limits that its primary has. */
#include "base/log.h"
#include "databases/engines/postgresql/pg.h"

static const struct {
	const char *name, *label; /* the latter in the output of pg_controldata */
} limits[] = {
	{ "max_connections", "max_connections setting:" },
	{ "max_worker_processes", "max_worker_processes setting:" },
	{ "max_wal_senders", "max_wal_senders setting:" },
	{ "max_prepared_transactions", "max_prepared_xacts setting:" },
	{ "max_locks_per_transaction", "max_locks_per_xact setting:" },
};

/* 0 for each that is unknown. */
static void read_needed(const struct instance *in, long *ret)
{
	_cleanup_free_ char *program = pg_program(in, "pg_controldata"), *control = NULL;

	(void)instance_run(in, (const char *const[]){ program, "-D", in->data_dir, NULL }, &control, NULL);
	for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
		const char *at = control ? strstr(control, limits[i].label) : NULL;

		ret[i] = at ? strtol(at + strlen(limits[i].label), NULL, 10) : 0;
	}
}

void pg_raise_limits(const struct instance *in, struct strlist *argv)
{
	_cleanup_free_ char *file = xasprintf("--config_file=%s/postgresql.conf", in->run_dir);
	long needed[ARRAY_SIZE(limits)];

	read_needed(in, needed);
	for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
		const char *const ask[] = {
			argv->v[0], "-C", limits[i].name, "-D", in->data_dir, file, NULL
		};
		_cleanup_free_ char *value = NULL;

		if (instance_run(in, ask, &value, NULL) != 0 || strtol(value, NULL, 10) >= needed[i])
			continue;
		strlist_take(argv, xasprintf("--%s=%ld", limits[i].name, needed[i]));
		text_printf(pg.raised, sizeof pg.raised, "%s=%ld", limits[i].name, needed[i]);
	}
}

/* The server ends when it is resumed.  Its next start fails, and the one after that has the limits. */
static void resume_if_too_low(struct instance *in)
{
	long needed[ARRAY_SIZE(limits)];

	read_needed(in, needed);
	for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
		_cleanup_free_ char *sql =
			xasprintf("select pg_wal_replay_resume() where current_setting('%s')::int < %ld",
				  limits[i].name, needed[i]);
		_cleanup_rows_ PGresult *resumed = NULL;

		if (pg_ask(in, sql, &resumed, NULL) == 0 && PQntuples(resumed))
			log_notice("the server restarts, because its source has raised %s to %ld",
				   limits[i].name, needed[i]);
	}
}

static bool is_in_settings(const struct instance *in, const char *setting)
{
	return text_has_word(method_str(in->m, "Settings", ""), ";", setting);
}

/* From PostgreSQL 14 on, a running server pauses its replay at such a change.  So may a user. */
int pg_check_limits(struct instance *in, struct findings *ret, struct err *err)
{
	_cleanup_rows_ PGresult *paused = NULL;
	int r = pg_recall(in, "select where pg_is_in_recovery() and pg_is_wal_replay_paused()", &paused, err);

	if (PQntuples(paused))
		resume_if_too_low(in);
	if (*pg.raised && in->peer.follows && !is_in_settings(in, pg.raised))
		finding_add(
			ret->problem,
			"it uses the setting %1$s of its peer; to keep that after a promotion, run cluster "
			"database set -s %1$s %2$s",
			pg.raised, in->m->rs);
	return r;
}

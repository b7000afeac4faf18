/* What shows that an idle server has done something, and its answers until then. */
#include "base/scan.h"
#include "databases/engines/postgresql/pg.h"

#define ANSWERS_MAX 12

static struct answer {
	const char *sql;
	uint32_t rest;
	PGresult *rows;
} answers[ANSWERS_MAX];

int pg_recall(struct instance *in, const char *sql, PGresult **ret, struct err *err)
{
	struct answer *answer = answers;
	int r = 0;

	if (!in->rest)
		return pg_ask(in, sql, ret, err);
	while (answer->sql && answer->sql != sql)
		if (++answer == answers + ANSWERS_MAX)
			return pg_ask(in, sql, ret, err);
	if (answer->rest != in->rest) {
		PQclear(TAKE_PTR(answer->rows));
		r = pg_ask(in, sql, &answer->rows, err);
		answer->sql = sql;
		answer->rest = r == 0 ? in->rest : 0;
	}
	if (r == 0 && !(*ret = PQcopyResult(answer->rows, PG_COPYRES_TUPLES)))
		return pg_ask(in, sql, ret, err);
	return r;
}

/* Each change of a catalog is in the log.  Of the files of a reload, only the server opens pg_ident.conf. */
bool pg_list_signs(struct instance *in, struct signs *ret)
{
	if (pg.slots.exist || pg.hurries || pg.checkpoints || (!pg.upstream && !pg.set_up))
		return false;
	strlist_add(&ret->changed, in->data_dir);
	strlist_take(&ret->changed, xasprintf("%s/pg_wal", in->data_dir));
	strlist_take(&ret->changed, xasprintf("%s/pg_replslot", in->data_dir));
	strlist_take(&ret->opened, xasprintf("%s/pg_ident.conf", in->data_dir));
	FOR_WORDS(pid, "/proc/%1$d/task/%1$d/children", in->server) {
		char title[256];

		SCAN_LINE(title, sizeof title, "/proc/%s/cmdline", pid);
		if (!strstr(title, ": walsender ") && !strstr(title, ": walreceiver "))
			continue;
		if (ret->process_count == ARRAY_SIZE(ret->processes))
			return false;
		ret->processes[ret->process_count++] = (pid_t)strtol(pid, NULL, 10);
	}
	return true;
}

/* cluster database verify, and what the status says of the trials. */
#include <inttypes.h>
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/operation.h"

int cluster_database_verify(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("verify database %s", line->operands.v[0]), *goal = NULL;
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct verify_facts facts = { .of = line->operands.v[0], .backup = cmdline_get(line, OPT_BACKUP) };
	struct operation_order order = { &operation_verify, .replaces = true,
					 .facts = ORDER_FACTS(verify_facts, &facts) };
	struct database_view db;
	int r = database_read(line, "verify", &objects, &db) ?: backup_need_place(line, what, &db);

	r = r ?: backup_need_writable(line, what, &db);
	if (r == EXIT_OK && cmdline_has(line, 'n'))
		r = database_named_node(line, "verify", &objects, &db, &facts.node);
	if (r != EXIT_OK)
		return r;
	goal = xasprintf("%s on %s", facts.backup ?: "", facts.node ?: "");
	order.goal = goal;
	return operation_preempts(line, &db, &order, &r) ? r : operation_run(line, &db, &order);
}

void verify_add_to_json(const struct instance_report *primary, json_t *backup)
{
	if (primary->restored_at) {
		ju_set_int(backup, "restored_at", primary->restored_at);
		ju_set_int(backup, "restore_seconds", primary->restore_seconds);
	}
	if (*primary->untried)
		ju_set_str(backup, "untried", primary->untried);
}

void verify_print_status(const struct database_view *db)
{
	const struct operation_status *last = FIND(db->cluster->operations, database, db->role_config->name);
	const struct instance_report primary = database_report(db, db->primary);
	_cleanup_free_ char *at = backup_time_text(primary.restored_at);
	int64_t seconds = primary.restore_seconds;

	if (primary.restored_at)
		(void)printf("In a trial, a backup was restored at %s, in %" PRId64 " %s.\n", at,
			     seconds < 120 ? seconds : (seconds + 59) / 60, seconds < 120 ? "s" : "minutes");
	if (last && operation_is_open(last))
		(void)printf("A trial runs. To watch it: cluster operation wait %s\n", last->database);
	else if (*primary.untried)
		(void)printf("The newest full backup was not tried: %s.\n", primary.untried);
}

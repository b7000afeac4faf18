#include "cmd/databases/operation.h"

#include <stdio.h>

const struct operation_status *database_operation(const struct database_view *db)
{
	return operation_last(db->cluster, db->config->name);
}

static struct operation_target target_of(const struct cmdline *line, const struct database_view *db,
					 const struct operation_order *order)
{
	return (struct operation_target){ db->cluster,
					  order->kind == &operation_verify ? db->role_config->name
									   : line->operands.v[0],
					  db->config->name };
}

bool operation_preempts(const struct cmdline *line, const struct database_view *db,
			const struct operation_order *order, int *ret_code)
{
	const struct operation_target target = target_of(line, db, order);

	return operation_meets_open(line, &target, order, ret_code);
}

int operation_run(const struct cmdline *line, const struct database_view *db,
		  const struct operation_order *order)
{
	const struct operation_target target = target_of(line, db, order);

	return operation_carry_out(line, &target, order, cmdline_has(line, OPT_ONLY_PRINT));
}

void operation_print_status(const struct database_view *db)
{
	const struct operation_status *one = database_operation(db);

	if (operation_is_open(one))
		(void)printf("The operation %s of %s is %s. To watch it: cluster operation wait %s\n",
			     one->kind, one->by,
			     streq(one->state, OPERATION_UNDOING) ? "being undone" : one->doing,
			     one->database);
	else if (streq(one->state, OPERATION_FAILED))
		(void)printf("The last operation, %s, has failed while %s. To see why: cluster operation "
			     "wait %s\n",
			     one->kind, one->doing, one->database);
}

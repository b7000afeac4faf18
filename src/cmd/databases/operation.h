/* The functions of cmd/operations/order.h, for a database. */
#pragma once
#include "cmd/databases/database.h"
#include "cmd/operations/order.h"
#include "operations/databases/kinds.h"

const struct operation_status *
database_operation(const struct database_view *db); /* its last one; may be empty */
bool operation_preempts(const struct cmdline *line, const struct database_view *db,
			const struct operation_order *order, int *ret_code);
int operation_run(const struct cmdline *line, const struct database_view *db,
		  const struct operation_order *order);
void operation_print_status(const struct database_view *db);

/* How a command begins an operation of a database, and watches it.  src/databases/operations has the steps.
 * Functions that return int: EXIT_OK, or the exit code after an error message. */
#pragma once
#include "cmd/databases/database.h"
#include "databases/operations/driver.h"

/* ---- operation_begin.c ---- */

struct operation_order {
	const struct operation_kind *kind;
	const char *goal; /* equal in two commands that ask for the same; NULL: they all do */
	bool replaces;	  /* an open operation of another kind or goal */
	struct operation_facts facts;
	bool *ret_is_final; /* it was seen past its point of no return; may be NULL */
};

/* For the checks and questions before an operation: only the option --deadline limits them. */
struct cmdline cmdline_without_deadline(const struct cmdline *line);
const struct operation_status *
database_operation(const struct database_view *db); /* its last one; may be empty */

/* Comes before the checks of a command.  False: the database is free for this order.  True: the command is
 * over, with *ret_code; it has watched the same operation that was under way, or was refused because of
 * another. */
bool operation_preempts(const struct cmdline *line, const struct database_view *db,
			const struct operation_order *order, int *ret_code);
/* Begins it, and watches it to its end.  With --dry-run it prints the commands of its steps. */
int operation_run(const struct cmdline *line, const struct database_view *db,
		  const struct operation_order *order);

/* ---- operation_watch.c ---- */

#define ROLL_WHAT "roll the cluster"

/* Prints what the operation of the driver's last look says, until it has ended.  It runs a private one, too.
 */
int operation_watch(const struct cmdline *line, struct operation_driver *driver);
int operation_look(const struct cmdline *line, struct operation_driver *driver);
/* The user has been told that a restore has taken effect, or how a roll has ended.  So the same command may
 * begin another one. */
void operation_mark_told(const struct cmdline *line, const struct operation_status *operation);

/* ---- operation_commands.c ---- */

void operation_print_status(const struct database_view *db);
int cluster_operation_cancel(const struct cmdline *line);
int cluster_operation_list(const struct cmdline *line);
int cluster_operation_wait(const struct cmdline *line);

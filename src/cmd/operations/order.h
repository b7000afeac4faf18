/* How a command begins an operation, and watches it.  src/operations has the steps.
 * Functions that return int: EXIT_OK, or the exit code after an error message. */
#pragma once
#include "cmd/common/options.h"
#include "operations/driver.h"

/* ---- begin.c ---- */

/* Borrowed, and of the type that the kind names: ORDER_FACTS(verify_facts, &facts).  { 0 }: empty ones. */
struct order_facts {
	const struct shape_info *type;
	const void *record;
};
#define ORDER_FACTS(type, record) ((struct order_facts){ &type##_shape, (const struct type *){ record } })

struct operation_order {
	const struct operation_kind *kind;
	const char *goal; /* equal in two commands that ask for the same; NULL: they all do */
	bool replaces;	  /* an open operation of another kind or goal */
	struct order_facts facts;
	bool *ret_is_final; /* it was seen past its point of no return; may be NULL */
	json_t *first;	    /* a request with secrets, sent before operation_begin; may be NULL */
	json_t **ret_facts; /* the final facts, if the operation has ended; caller decrefs.  May be NULL */
};

/* What an order is for. */
struct operation_target {
	const struct status_reply *status;
	const char *subject;
	const char *name; /* for messages */
};

/* For the checks and questions before an operation: only the option --deadline limits them. */
struct cmdline cmdline_without_deadline(const struct cmdline *line);
const struct operation_status *operation_last(const struct status_reply *status,
					      const char *subject); /* may be empty */

/* Comes before the checks of a command.  False: the subject is free for this order.  True: the command is
 * over, with *ret_code; it has watched the same operation that was under way, or was refused because of
 * another. */
bool operation_meets_open(const struct cmdline *line, const struct operation_target *target,
			  const struct operation_order *order, int *ret_code);
/* Begins it, and watches it to its end.  With only_prints it prints the commands of its steps. */
int operation_carry_out(const struct cmdline *line, const struct operation_target *target,
			const struct operation_order *order, bool only_prints);

/* ---- watch.c ---- */

/* Prints what the operation of the driver's last look says, until it has ended.  It runs a dry run, too. */
int operation_watch(const struct cmdline *line, struct operation_driver *driver);
int operation_look(const struct cmdline *line, struct operation_driver *driver);
/* The user has been told that a restore has taken effect, or how a roll has ended.  So the same command may
 * begin another one. */
void operation_mark_told(const struct cmdline *line, const struct operation_status *operation);

/* ---- commands.c ---- */

int cluster_operation_cancel(const struct cmdline *line);
int cluster_operation_list(const struct cmdline *line);
int cluster_operation_wait(const struct cmdline *line);

/* Begins an operation.  A dry run has a record of its own, and runs the steps in the command. */
#include <stdio.h>

#include "base/clock.h"
#include "cmd/common/client.h"
#include "cmd/config/submit.h"
#include "cmd/operations/order.h"

#define WEEK_S	 (7 * 86400)
#define BEGIN_MS 30000

struct cmdline cmdline_without_deadline(const struct cmdline *line)
{
	struct cmdline patient = *line;

	if (!cmdline_has(line, OPT_DEADLINE)) {
		patient.deadline_s = WEEK_S;
		patient.deadline_ms = (uint64_t)monotonic_ms() + (uint64_t)WEEK_S * 1000;
	}
	return patient;
}

const struct operation_status *operation_last(const struct status_reply *status, const char *subject)
{
	return FIND(status->operations, database, subject) ?: &no_operation_status;
}

/* Caller frees. */
static char *purpose(const struct operation_target *target, const struct operation_order *order)
{
	return xasprintf("%s %s %s", order->kind->verb, subject_of(target->subject).noun, target->name);
}

bool operation_meets_open(const struct cmdline *line, const struct operation_target *target,
			  const struct operation_order *order, int *ret_code)
{
	_cleanup_(driver_done) struct operation_driver driver = { .scene.subject = target->subject };
	const struct operation_status *open = operation_last(target->status, target->subject);
	_cleanup_free_ char *what = purpose(target, order);
	_cleanup_free_ char *why =
		xasprintf(OPERATION_BUSY_TEXT, open->kind, open->by, operation_subject(open).name);

	*ret_code = client_need_current(line, what, target->status);
	if (*ret_code != EXIT_OK || !operation_is_open(open))
		return *ret_code != EXIT_OK;
	*ret_code = operation_look(line, &driver);
	if (*ret_code != EXIT_OK)
		return true;
	if (driver.operation->id == open->id && streq(open->kind, order->kind->name) && driver.work->json &&
	    streq(driver.work->goal, order->goal ?: "")) {
		(void)printf("%s has begun this %s already; it goes on.\n", open->by, open->kind);
		*ret_code = cmdline_has(line, OPT_SHOW_ONLY) ? EXIT_OK : operation_watch(line, &driver);
		return true;
	}
	if (!order->replaces)
		*ret_code = command_failed(line, EXIT_STATE, what, why);
	return !order->replaces;
}

static json_t *private_table(const json_t *request)
{
	const struct operation_status operation = { .id = 1,
						    .database = ju_str(request, "rs", ""),
						    .kind = ju_str(request, "kind", ""),
						    .state = OPERATION_RUNNING,
						    .by = getenv("SUDO_USER") };
	json_t *table = json_object();

	operation_table_put(table, &operation, ju_str(request, "work", ""));
	return table;
}

/* The operation that is replaced may have taken steps since the checks; a later one is not replaced. */
static int begin(const struct cmdline *given, const struct operation_target *target,
		 const struct operation_order *order, json_t *request, struct operation_driver *driver)
{
	const struct operation_status *last = operation_last(target->status, target->subject);
	_cleanup_free_ char *what = purpose(target, order);
	bool replaces = order->replaces && operation_is_open(last);
	struct cmdline line = *given;
	int r = replaces ? operation_look(&line, driver) : EXIT_OK;

	if (r == EXIT_OK && replaces && driver->operation->id == last->id) {
		command_note(&line, "This ends the operation %s of %s", last->kind, last->by);
		ju_set_int(request, "base", driver->operation->serial);
		ju_set_bool(request, "force", true);
	}
	line.deadline_ms = MAX(line.deadline_ms, (uint64_t)monotonic_ms() + BEGIN_MS);
	if (r != EXIT_OK)
		return r;
	return requests_in_turn(
		&line, target->subject,
		order->first ? ju_pack("[O,O]", order->first, request) : ju_pack("[O]", request), what);
}

static json_t *facts_json(const struct operation_order *order)
{
	assert(!order->facts.type || order->facts.type == order->kind->facts);
	return order->facts.type ? shape_write(order->facts.type, order->facts.record) : NULL;
}

int operation_carry_out(const struct cmdline *line, const struct operation_target *target,
			const struct operation_order *order, bool only_prints)
{
	_cleanup_json_ json_t *facts = facts_json(order);
	const struct operation_work work = { .goal = order->goal,
					     .run = line->run,
					     .cmd = line->text,
					     .message = cmdline_get(line, OPT_MESSAGE),
					     .facts = facts };
	const char *name = target->subject;
	_cleanup_json_ json_t *request =
		operation_begin_request(order->kind, name, &work, operation_last(target->status, name));
	_cleanup_(driver_done) struct operation_driver driver = { .scene.subject = name,
								  .scene.only_prints = only_prints };
	int r = EXIT_OK;

	(void)fflush(stdout);
	if (only_prints)
		driver.table = private_table(request);
	else
		r = begin(line, target, order, request, &driver);
	r = r ?: operation_look(line, &driver);
	if (r == EXIT_OK && driver.work->run != line->run)
		return command_failed(line, EXIT_STATE, "watch the operation",
				      "another operation has replaced it; see cluster operation list");
	r = r ?: operation_watch(line, &driver);
	if (order->ret_is_final)
		*order->ret_is_final = driver.work && driver.work->is_final;
	if (order->ret_facts && driver.work && driver.work->run == line->run &&
	    !operation_is_open(driver.operation))
		*order->ret_facts = json_incref(driver.work->facts);
	return r;
}

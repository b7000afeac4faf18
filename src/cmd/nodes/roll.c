/* cluster roll: begins the operation of src/operations/cluster/roll.c, and watches it.
 *
 * The terminal may end with a reboot, so people repeat the command.  That must not patch a node twice.  So
 * the same command watches a roll that is open, reports one whose end nobody has seen, and goes on with one
 * that has stopped. */
#include <stdio.h>

#include "base/clock.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/operations/order.h"
#include "observe/events/status.h"
#include "operations/cluster/roll.h"

#define ROLL_WHAT     "roll the cluster"
#define SAME_ROLL_MS  86400000 /* after this time, the same command is meant for new patches */
#define COMMAND_BYTES 8192     /* each write of the record has the command */

static bool has_same_goal(const struct cmdline *line, const struct operation_work *last)
{
	_cleanup_shape_ const struct roll_facts *facts = roll_facts_read(last->facts);
	const struct strlist *command = &facts->command;
	bool is_same = last->json && facts->reboots == cmdline_has(line, OPT_REBOOT) &&
		       command->n == line->operands.n;

	for (size_t i = 0; is_same && i < command->n; i++)
		is_same = streq(command->v[i], line->operands.v[i]);
	return is_same;
}

/* Has the last roll stopped after it has changed a node, and before its end? */
static bool is_half_done(const struct operation_driver *driver)
{
	_cleanup_shape_ const struct roll_facts *facts = roll_facts_read(driver->work->facts);
	bool has_finished_node = false;

	FOR_ALL(node, driver->scene.status->nodes)
		has_finished_node |= !text_has_word(facts->pending, ",", node->name);
	return *facts->pending &&
	       (has_finished_node || facts->position != TURN_IS_NEW || driver->work->is_final);
}

static int check_nodes(const struct cmdline *line, const struct status_reply *status)
{
	FOR_ALL(node, status->nodes) {
		_cleanup_free_ char *why =
			xasprintf("%s is not a member; start it, or leave it out with clnode standby %s",
				  node->name, node->name);

		if (!node->member && !roll_leaves_out(node))
			return command_failed(line, EXIT_STATE, ROLL_WHAT, why);
	}
	return EXIT_OK;
}

static int check_bound(const struct cmdline *line, const struct status_reply *status)
{
	FOR_ALL(group, status->groups) {
		const struct group_binding *bound = &group->bound;
		_cleanup_free_ char *why = xasprintf("%s is bound to %s by its data in %s, so it would be "
						     "down during the turn of that node; "
						     "add --stop-bound, or see cluster status",
						     bound->resource, bound->node, bound->places);

		if (!bound->json || !group_is_wanted(group))
			continue;
		if (!cmdline_has(line, OPT_STOP_BOUND))
			return command_failed(line, EXIT_STATE, ROLL_WHAT, why);
		(void)printf("%s will be down during the turn of %s.\n", bound->resource, bound->node);
	}
	return EXIT_OK;
}

static int begin(const struct cmdline *line, struct operation_driver *driver, const struct roll_facts *facts)
{
	_cleanup_json_ json_t *json = roll_facts_json(facts);
	const struct operation_work work = { .goal = OPERATION_ROLL,
					     .run = line->run,
					     .cmd = "cluster roll",
					     .message = cmdline_get(line, OPT_MESSAGE),
					     .facts = json };
	int r = request_run(line,
			    operation_begin_request(&operation_roll, ROLL_RECORD, &work, driver->operation),
			    ROLL_WHAT)
			?: operation_look(line, driver);

	if (r != EXIT_OK)
		return r;
	if (driver->work->run != line->run)
		return command_failed(line, EXIT_STATE, "watch the roll",
				      "another operation has replaced it; see cluster operation list");
	(void)puts("The roll goes on without this terminal. To watch it on any node: cluster operation "
		   "wait " ROLL_RECORD);
	(void)fflush(stdout);
	return operation_watch(line, driver);
}

static int begin_anew(const struct cmdline *line, struct operation_driver *driver)
{
	_cleanup_free_ char *nodes = NAMES_JOINED(driver->scene.status->nodes, ",");

	if (has_same_goal(line, driver->work) && is_half_done(driver))
		command_note(
			line,
			"The last roll has stopped more than a day ago, so this one takes all nodes again");
	return begin(line, driver,
		     &(struct roll_facts){ .command = line->operands,
					   .reboots = cmdline_has(line, OPT_REBOOT),
					   .stops_bound = cmdline_has(line, OPT_STOP_BOUND),
					   .pending = nodes });
}

static int go_on(const struct cmdline *line, struct operation_driver *driver)
{
	_cleanup_shape_ const struct roll_facts *last = roll_facts_read(driver->work->facts);
	struct roll_facts facts = *last;

	(void)printf("The last roll has stopped. This one continues with the remaining nodes: %s\n",
		     facts.pending);
	facts.is_checked = facts.has.is_checked = false;
	facts.stops_bound = facts.has.stops_bound = cmdline_has(line, OPT_STOP_BOUND);
	return begin(line, driver, &facts);
}

static int report_last(const struct cmdline *line, struct operation_driver *driver)
{
	(void)printf(
		"%s has run this roll already, but its result was never shown. To roll once more, repeat the "
		"command.\n",
		driver->operation->by);
	return operation_watch(line, driver);
}

static int meet_open(const struct cmdline *line, struct operation_driver *driver)
{
	const struct operation_status *open = driver->operation;
	_cleanup_free_ char *why = xasprintf(OPERATION_BUSY_TEXT, open->kind, open->by, open->database);

	if (!has_same_goal(line, driver->work))
		return command_failed(line, EXIT_STATE, ROLL_WHAT, why);
	(void)printf("%s has begun this roll already; it goes on.\n", open->by);
	return operation_watch(line, driver);
}

int cluster_roll(const struct cmdline *given)
{
	const struct cmdline line = cmdline_without_deadline(given);
	_cleanup_(driver_done) struct operation_driver driver = { .scene.subject = ROLL_RECORD };
	_cleanup_(view_done) struct view view = { 0 };
	bool is_repeated;
	int r;

	if (strlen(line.text) > COMMAND_BYTES)
		return command_usage(&line, "The command has more than %d bytes; put it into a script",
				     COMMAND_BYTES);
	r = view_read(&line, false, &view) ?: client_need_current(&line, ROLL_WHAT, view.status)
		?: operation_look(&line, &driver);
	if (r != EXIT_OK)
		return r;
	if (operation_is_open(driver.operation))
		return meet_open(&line, &driver);
	is_repeated =
		has_same_goal(&line, driver.work) && realtime_ms() - driver.operation->ended < SAME_ROLL_MS;
	if (is_repeated && streq(driver.operation->state, OPERATION_DONE) && *driver.operation->untold)
		return report_last(&line, &driver);
	r = check_nodes(&line, driver.scene.status) ?: check_bound(&line, driver.scene.status);
	if (r != EXIT_OK)
		return r;
	return is_repeated && is_half_done(&driver) ? go_on(&line, &driver) : begin_anew(&line, &driver);
}

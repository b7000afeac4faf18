/* cluster operation list, wait and cancel. */
#include <poll.h>
#include <stdio.h>

#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/config/change.h"
#include "cmd/operations/order.h"

#define LOOK_MS 200

static void add_row(struct cl_table *table, const char *const cells[static 6])
{
	for (size_t i = 0; i < table->n; i++)
		cl_cell(table, cells[i]);
}

static void print_list(const struct status_reply *status)
{
	static const struct cl_column columns[] = { { "Of", 10 }, { "Operation", 12 }, { "State", 9 },
						    { "By", 12 }, { "Began", 21 },     { "Step", 4 } };
	_cleanup_free_ char *groups = strlist_join(&status->open_change.groups, ",");
	struct cl_table table = { columns, ARRAY_SIZE(columns) };

	FOR_ALL(one, status->operations) {
		_cleanup_free_ char *began = change_time(one->began);
		bool has_step = operation_is_open(one) || streq(one->state, OPERATION_FAILED);

		add_row(&table, (const char *[]){ operation_subject(one).name, one->kind, one->state, one->by,
						  began, has_step ? one->doing : "-" });
	}
	if (status->has.open_change)
		add_row(&table, (const char *[]){ groups, "change", OPERATION_RUNNING, status->open_change.by,
						  "-", "changing the configuration" });
	if (table.cells.n)
		cl_table_print(&table);
	else
		(void)puts("There is no operation.");
}

/* clusterd gives the work of an operation only to those who may read its output. */
static int print_list_json(const struct cmdline *line, const struct status_reply *status)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	_cleanup_json_ json_t *operations = json_array(), *json = NULL;
	int r = status->operations.n && status_is_current(status)
			? change_table(line, OPERATION_TABLE, &table)
			: EXIT_OK;

	if (r != EXIT_OK)
		return r;
	FOR_ALL(one, status->operations) {
		_cleanup_shape_ const struct operation_work *work =
			operation_work_get(table ? table->data : NULL, one->database);
		json_t *copy = json_deep_copy(one->json), *output = json_array();

		FOR_EACH_READ(operation_line, said, work->lines)
			ju_push(output, ju_string(said->text));
		if (*work->progress && operation_is_open(one))
			ju_push(output, ju_string(work->progress));
		ju_set_new(copy, "output", output);
		ju_push(operations, copy);
	}
	json = ju_pack("{sO,sO?}", "operations", operations, "open_change", status->open_change.json);
	print_json(json);
	return EXIT_OK;
}

int cluster_operation_list(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	if (cmdline_has(line, OPT_JSON))
		return print_list_json(line, view.status);
	print_list(view.status);
	return EXIT_OK;
}

/* Sets the subject of the driver, which is borrowed from the view.  name: as users give it. */
static int find_operation(const struct cmdline *line, const char *what, const char *name, struct view *view,
			  struct operation_driver *driver)
{
	const struct operation_status *last = NULL;
	int r = view_read(line, false, view) ?: client_need_current(line, what, view->status);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(one, view->status->operations)
		if ((streq(one->database, name) || streq(operation_subject(one).name, name)) &&
		    (!last || one->id > last->id))
			last = one;
	if (!last)
		return command_failed(
			line, EXIT_NO_OBJECT, what,
			streq(name, ROLL_RECORD) ? "there has been no roll"
			: streq(name, APPLY_RECORD)
				? "no apply or restore has run as an operation"
				: "no database or service of this name has had an operation; see "
				  "cluster operation list");
	driver->scene.subject = last->database;
	return operation_look(line, driver);
}

/* Such an operation reports its end itself, and can be cancelled between its rounds. */
static bool has_rounds(const struct operation_status *operation)
{
	const struct operation_kind *kind = operation_kind_find(operation);

	return kind && kind->has_work_left;
}

static void tell_state(const struct operation_status *operation, const char *state)
{
	_cleanup_free_ char *title = subject_title(operation->database);

	(void)printf("The operation %s of %s is %s.\n", operation->kind, title, state);
}

static int wait_for(const struct cmdline *line, const char *name)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_(driver_done) struct operation_driver driver = { 0 };
	_cleanup_free_ char *what = xasprintf("wait for the operation of %s", name);
	int r = find_operation(line, what, name, &view, &driver) ?: operation_watch(line, &driver);

	if (r == EXIT_OK && driver.operation && !has_rounds(driver.operation))
		tell_state(driver.operation, "done");
	return r;
}

static int wait_for_change(const struct cmdline *line)
{
	for (;; (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_(view_done) struct view view = { 0 };
		int r = view_read(line, false, &view);

		if (r != EXIT_OK || !view.status->has.open_change)
			return r;
		if (client_time_left(line) < 2 * LOOK_MS)
			return command_failed(line, EXIT_TIMEOUT, "wait for the change of the configuration",
					      "it is not done yet; see cluster status");
	}
}

int cluster_operation_wait(const struct cmdline *given)
{
	const struct cmdline line = cmdline_without_deadline(given);
	_cleanup_(view_done) struct view view = { 0 };
	int r;

	if (line.operands.n)
		return wait_for(&line, line.operands.v[0]);
	r = view_read(&line, false, &view)
		    ?: client_need_current(&line, "wait for the operations", view.status);
	if (r != EXIT_OK)
		return r;
	r = wait_for_change(&line);
	FOR_ALL(one, view.status->operations)
		if (operation_is_open(one) && client_time_left(&line))
			r = wait_for(&line, one->database) ?: r;
	return r;
}

static int await_undone(const struct cmdline *line, const char *what, struct operation_driver *driver)
{
	int64_t id = driver->operation->id;
	int r;

	while ((r = operation_look(line, driver)) == EXIT_OK && driver->operation->id == id &&
	       operation_is_open(driver->operation) && !driver->work->is_final) {
		if (!client_time_left(line))
			return command_failed(
				line, EXIT_TIMEOUT, what,
				"it is not undone yet; the cluster goes on, see cluster operation wait");
		(void)poll(NULL, 0, LOOK_MS);
	}
	if (r == EXIT_OK &&
	    (driver->operation->id != id || !streq(driver->operation->state, OPERATION_UNDONE)))
		return command_failed(
			line, EXIT_STATE, what,
			"it could not be undone any more; cluster operation wait shows how it ends");
	return r;
}

/* A roll finishes the node that it has begun to change, and then stops. */
static int await_roll_stopped(const struct cmdline *line, const char *what, struct operation_driver *driver)
{
	int64_t id = driver->operation->id;
	int r;

	while ((r = operation_look(line, driver)) == EXIT_OK && driver->operation->id == id &&
	       operation_is_open(driver->operation)) {
		if (!client_time_left(line))
			return command_failed(line, EXIT_TIMEOUT, what,
					      "it stops after the present node; see cluster operation wait");
		(void)poll(NULL, 0, LOOK_MS);
	}
	if (r == EXIT_OK)
		(void)puts("The roll has ended. cluster operation wait " ROLL_RECORD
			   " shows how far it has come.");
	return r;
}

int cluster_operation_cancel(const struct cmdline *given)
{
	const struct cmdline line = cmdline_without_deadline(given);
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_(driver_done) struct operation_driver driver = { 0 };
	_cleanup_free_ char *what = xasprintf("cancel the operation of %s", line.operands.v[0]), *left = NULL;
	bool force = cmdline_has(&line, 'F');
	int r = find_operation(&line, what, line.operands.v[0], &view, &driver);

	if (r != EXIT_OK || !driver.operation)
		return r;
	if (operation_is_open(driver.operation) && driver.work->is_final && !force &&
	    !has_rounds(driver.operation))
		return command_failed(&line, EXIT_STATE, what,
				      "it is past its point of no return; wait for it, or leave it "
				      "unfinished with --force");
	r = request_run(&line,
			ju_pack("{ss,ss,sI,sb}", "op", "operation_cancel", "rs", driver.scene.subject, "base",
				(json_int_t)driver.operation->id, "force", force),
			"%s", what);
	if (has_rounds(driver.operation))
		return r ?: await_roll_stopped(&line, what, &driver);
	r = r ?: force ? EXIT_OK : await_undone(&line, what, &driver);
	left = subject_of(driver.scene.subject).sort == SUBJECT_NODE
		       ? xstrdup("left unfinished; see clnode status")
	       : subject_of(driver.scene.subject).sort == SUBJECT_CLUSTER
		       ? xstrdup("left unfinished; see cluster history")
		       : xasprintf("left unfinished; see cluster %s status",
				   subject_of(driver.scene.subject).noun);
	if (r == EXIT_OK)
		tell_state(driver.operation, force ? left : "undone");
	return r;
}

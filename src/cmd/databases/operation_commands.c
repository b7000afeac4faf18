/* cluster operation list, wait and cancel. */
#include <poll.h>
#include <stdio.h>

#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/config/change.h"
#include "cmd/databases/operation.h"

#define LOOK_MS 200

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

		add_row(&table, (const char *[]){ one->database, one->kind, one->state, one->by, began,
						  has_step ? one->doing : "-" });
	}
	if (status->has.open_change)
		add_row(&table, (const char *[]){ groups, "change", OPERATION_RUNNING, status->open_change.by,
						  "-", "changing the configuration" });
	if (table.cells.n)
		cl_table_print(&table);
	else
		(void)puts("There is no operation.");
}

int cluster_operation_list(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_json_ json_t *json = NULL;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	json = ju_pack("{so,sO?}", "operations", LIST_JSON(view.status->operations), "open_change",
		       view.status->open_change.json);
	if (cmdline_has(line, OPT_JSON))
		print_json(json);
	else
		print_list(view.status);
	return EXIT_OK;
}

static int find_operation(const struct cmdline *line, const char *what, struct operation_driver *driver)
{
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view) ?: client_need_current(line, what, view.status);

	if (r == EXIT_OK && !FIND(view.status->operations, database, driver->scene.database))
		return command_failed(
			line, EXIT_NO_OBJECT, what,
			streq(driver->scene.database, ROLL_RECORD)
				? "there has been no roll"
				: "no database of this name has had one; see cluster operation list");
	return r ?: operation_look(line, driver);
}

static int wait_for(const struct cmdline *line, const char *database)
{
	_cleanup_(driver_done) struct operation_driver driver = { .scene.database = database };
	_cleanup_free_ char *what = xasprintf("wait for the operation of %s", database);
	int r = find_operation(line, what, &driver) ?: operation_watch(line, &driver);

	if (r == EXIT_OK && !operation_is_roll(driver.operation))
		(void)printf("The operation %s of database %s is done.\n", driver.operation->kind, database);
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
	const char *database = line.operands.v[0];
	_cleanup_(driver_done) struct operation_driver driver = { .scene.database = database };
	_cleanup_free_ char *what = xasprintf("cancel the operation of %s", database);
	bool force = cmdline_has(&line, 'F');
	int r = find_operation(&line, what, &driver);

	if (r != EXIT_OK || !driver.operation)
		return r;
	if (operation_is_open(driver.operation) && driver.work->is_final && !force &&
	    !operation_is_roll(driver.operation))
		return command_failed(&line, EXIT_STATE, what,
				      "it is past its point of no return; wait for it, or leave it "
				      "unfinished with --force");
	r = request_run(&line,
			ju_pack("{ss,ss,sI,sb}", "op", "operation_cancel", "rs", database, "base",
				(json_int_t)driver.operation->id, "force", force),
			"%s", what);
	if (operation_is_roll(driver.operation))
		return r ?: await_roll_stopped(&line, what, &driver);
	r = r ?: force ? EXIT_OK : await_undone(&line, what, &driver);
	if (r == EXIT_OK)
		(void)printf("The operation %s of database %s is %s.\n", driver.operation->kind, database,
			     force ? "left unfinished; see cluster database status" : "undone");
	return r;
}

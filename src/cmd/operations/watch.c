/* Watches an operation: prints the lines of its record, and the status of the instances that it waits for. */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "cmd/common/client.h"
#include "cmd/operations/order.h"
#include "operations/databases/kinds.h"

#define PASSING_MS 3000	 /* a fault is printed when it has lasted so long */
#define STALE_MS   60000 /* then this node will hardly hear of the end */

struct watch {
	const struct cmdline *line;
	struct operation_driver *driver;
	char *what;
	size_t printed; /* lines */
	json_t *said;	/* the last progress of each node, and as "" that of the record */
	json_t *faulted_ms;
	int64_t current_ms;	    /* when the status was last current */
	int64_t serial, changed_ms; /* of the record */
};

static void watch_done(struct watch *w)
{
	free(w->what);
	json_decref(w->said);
	json_decref(w->faulted_ms);
}

int operation_look(const struct cmdline *line, struct operation_driver *driver)
{
	_cleanup_free_ char *why = NULL;
	struct err err = { 0 };

	if (driver_look(driver, &err) == 0)
		return EXIT_OK;
	why = xasprintf("clusterd does not answer on this node (%s); on another one, %s", err.text,
			driver->scene.only_prints ? "repeat the command" : "run cluster operation wait");
	return command_failed(line, EXIT_NO_DAEMON, "watch the operation", why);
}

void operation_mark_told(const struct cmdline *line, const struct operation_status *operation)
{
	struct cmdline quiet = *line;

	quiet.quiet = true;
	quiet.deadline_ms = (uint64_t)monotonic_ms() + STALE_MS;
	if (fflush(stdout) == 0 && !ferror(stdout)) /* after a failure, the user is told once more */
		(void)request_run(&quiet,
				  ju_pack("{ss,ss,sI,s{ss}}", "op", "operation_write", "rs",
					  operation->database, "base", (json_int_t)operation->serial, "data",
					  "untold", ""),
				  "note the end");
}

/* ---- printing ---- */

static enum command_exit failure_of(const struct operation_work *work)
{
	return work->code > 0 ? refusal_code(work->code) : EXIT_STATE;
}

static void print_lines(struct watch *w)
{
	const struct operation_work *work = w->driver->work;

	for (; w->printed < json_array_size(work->lines); w->printed++) {
		_cleanup_shape_ const struct operation_line *one =
			operation_line_read(json_array_get(work->lines, w->printed));

		if (streq(one->tone, TONE_ERROR))
			(void)command_failed(w->line, failure_of(work), w->what, one->text);
		else if (streq(one->tone, TONE_NOTE))
			command_note(w->line, "%s", one->text);
		else if (streq(one->tone, TONE_AS_IS))
			(void)fputs(one->text, stderr);
		else
			(void)puts(one->text);
		(void)fflush(stdout);
	}
}

static void print_news(const struct watch *w, const char *key, const char *text)
{
	if (!*text || streq(ju_str(w->said, key, ""), text))
		return;
	(void)printf("  %s\n", text);
	(void)fflush(stdout);
	ju_set_str(w->said, key, text);
}

static bool is_shown(const struct watch *w, enum step_shows shows, const struct database_view *db,
		     const char *node)
{
	const struct instance_report report = database_report(db, node);
	enum upgrade_step step = instance_upgrade_step(db, node);

	if (shows == SHOWS_UPGRADE)
		return report.role == INSTANCE_UPGRADING && step && step != UPGRADE_STEP_FAILED;
	if (streq(resource_on(db->instances, node)->status, "UNKNOWN"))
		return false;
	if (shows == SHOWS_HOLDER)
		return database_is_primary(db, node) && report.role != INSTANCE_PRIMARY;
	return !report.protected &&
	       (shows == SHOWS_REPLICAS || (shows == SHOWS_NODE && streq(node, w->driver->focus->node)));
}

static void print_progress(const struct watch *w, const struct operation_step *step)
{
	const struct operation_scene *scene = &w->driver->scene;
	struct database_view db;

	print_news(w, "", w->driver->work->progress);
	if (subject_of(scene->subject).sort != SUBJECT_DATABASE)
		return;
	(void)database_view_find(scene->config, scene->status,
				 step->is_of_copy ? w->driver->focus->into : scene->subject, &db);
	FOR_ALL(on, db.instances->nodes) {
		const struct figure percent = report_read(on->values).copied_percent;
		bool is_faulted = streq(on->status, "FAULTED");
		_cleanup_free_ char *text = percent.is_known ? xasprintf("%s: %s: %" PRIu64 " %%", on->node,
									 on->message, percent.n)
							     : xasprintf("%s: %s", on->node, on->message);

		if (!is_faulted || !ju_int(w->faulted_ms, on->node, 0))
			ju_set_int(w->faulted_ms, on->node, is_faulted ? scene->now_ms : 0);
		if (*on->message && instance_is_up(&db, on->node) &&
		    is_shown(w, step->shows, &db, on->node) &&
		    scene->now_ms - ju_int(w->faulted_ms, on->node, 0) > PASSING_MS)
			print_news(w, on->node, text);
	}
}

static int tell_end(const struct watch *w)
{
	const struct operation_status *operation = w->driver->operation;
	const struct operation_work *work = w->driver->work;
	_cleanup_free_ char *why = *operation->cancelled_by
					   ? xasprintf("%s has cancelled it", operation->cancelled_by)
					   : xstrdup("only an administrator can see why");
	bool is_done = streq(operation->state, OPERATION_DONE);
	const struct operation_kind *kind = operation_kind_find(operation);
	bool has_rounds = kind && kind->has_work_left;

	if ((is_done || has_rounds) && !w->driver->scene.only_prints && *operation->untold &&
	    streq(operation->untold, work->goal))
		operation_mark_told(w->line, operation);
	if (is_done)
		return EXIT_OK;
	if (!work->code)
		(void)command_failed(w->line, EXIT_STATE, w->what, why);
	if (streq(operation->state, OPERATION_FAILED) && !w->driver->scene.only_prints &&
	    !(kind && kind->tell_stop))
		command_note(w->line, "The operation is not complete.  Remove the cause, then %s",
			     kind && kind->creates ? "see cluster database status" : "repeat the command");
	return work->code == CODE_PLAIN ? EXIT_NUMBER + 1 : (int)failure_of(work);
}

/* ---- the loop ---- */

static int check_patience(struct watch *w)
{
	const struct operation_driver *d = w->driver;

	if (status_is_current(d->scene.status))
		w->current_ms = d->scene.now_ms;
	else if (d->scene.now_ms - w->current_ms > STALE_MS)
		return client_need_current(w->line, "watch the operation", d->scene.status);
	if (!cmdline_has(w->line, OPT_DEADLINE) || client_time_left(w->line))
		return EXIT_OK;
	return command_failed(
		w->line, EXIT_TIMEOUT, w->what,
		d->scene.only_prints ? "it is not done yet; repeat the command with a longer --deadline"
				     : "it is not done yet; the cluster goes on, see cluster operation wait");
}

static int pause_ms(struct watch *w)
{
	const struct operation_driver *d = w->driver;

	if (d->operation->serial != w->serial)
		w->changed_ms = d->scene.now_ms;
	w->serial = d->operation->serial;
	return operation_pause_ms(d->scene.now_ms - w->changed_ms);
}

/* Caller frees. */
static char *purpose_of(const struct operation_driver *d)
{
	const struct operation_kind *kind = operation_kind_find(d->operation);
	_cleanup_free_ char *title = subject_title(*d->focus->of ? d->focus->of : d->scene.subject);

	return xasprintf("%s %s", kind ? kind->verb : "change", title);
}

int operation_watch(const struct cmdline *line, struct operation_driver *d)
{
	static const struct operation_step unknown = { 0 };
	_cleanup_(watch_done) struct watch w = { line,
						 d,
						 purpose_of(d),
						 .said = json_object(),
						 .faulted_ms = json_object(),
						 .current_ms = d->scene.now_ms };

	for (int64_t id = d->operation->id; d->operation->id == id;) {
		const struct operation_step *step = operation_step_find(d->operation) ?: &unknown;
		int r;

		print_lines(&w);
		if (!operation_is_open(d->operation))
			return tell_end(&w);
		if (!d->scene.only_prints && streq(d->operation->state, OPERATION_RUNNING))
			print_progress(&w, step);
		r = check_patience(&w);
		if (r != EXIT_OK)
			return r;
		(void)poll(NULL, 0, d->scene.only_prints ? driver_act(d) : pause_ms(&w));
		r = operation_look(line, d);
		if (r != EXIT_OK)
			return r;
	}
	return command_failed(line, EXIT_STATE, w.what,
			      "another operation has replaced it; see cluster operation list");
}

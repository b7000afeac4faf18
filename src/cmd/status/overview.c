#include "cmd/status/overview.h"

#include <stdio.h>
#include <sys/ioctl.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/type_name.h"
#include "base/varlink.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/output.h"
#include "cmd/forecast/site_loss.h"
#include "observe/events/databases.h"
#include "observe/events/last_panic.h"
#include "observe/events/problems.h"
#include "observe/events/status.h"
#include "observe/events/patience_text.h"
#include "observe/events/takeover.h"
#include "observe/events/undeclared.h"

#define RED    "31"
#define YELLOW "33"
#define GREEN  "32"
#define PLAIN  "0"
#define INDENT 4

/* States of a group on a node, in words that precede the node.  wrong: needs attention. */
static const struct { const char *state, *words; bool wrong; } group_states[] = {
	{ "ONLINE",                 "online on",                    false },
	{ "PENDING_ONLINE",         "starting on",                  false },
	{ "PENDING_OFFLINE",        "stopping on",                  false },
	{ "PENDING_ONLINE_BLOCKED", "online but for some resources on", true },
	{ "ONLINE_FAULTED",         "faulted on",                   true },
	{ "ERROR_STOP_FAILED",      "failed to stop on",            true },
};

static void paint(struct buf *b, bool colour, const char *code, const char *text)
{
	buf_printf(b, colour ? "\033[%sm%s\033[0m" : "%.0s%s", code, text);
}

/* ---- what is wrong ---- */

static const char *node_trouble(const struct node_status *node)
{
	if (*node->excluded && !streq(node->state, "LOST"))
		return "excluded";
	return streq(node->state, "LOST") ? "lost, and may still run services" : node->quarantined ? "quarantined" :
	       *node->fenced ? "offline, and fenced" : "offline";
}

/* Breaks the text between words.  The first line has begun already. */
static void add_wrapped(struct buf *out, const struct screen *screen, const char *text)
{
	_cleanup_free_ char *safe = plain_text(text), *words = cl_words(safe);
	const char *rest = words, *blank;
	size_t room = screen->columns > 2 * INDENT ? screen->columns - INDENT : SIZE_MAX;

	while (strlen(rest) > room && (blank = memrchr(rest, ' ', room))) {
		buf_printf(out, "%.*s\n%*s", (int)(blank - rest), rest, INDENT, "");
		rest = blank + 1;
	}
	buf_printf(out, "%s\n", rest);
}

static void add_marked(struct buf *out, const struct screen *screen, const char *code, const char *mark, const char *text)
{
	if (!*text)
		return;
	buf_puts(out, "  ");
	paint(out, screen->colour, code, mark);
	buf_puts(out, " ");
	add_wrapped(out, screen, text);
}

static void add_problem(struct buf *out, const struct screen *screen, const struct problem *problem)
{
	_cleanup_free_ char *command = strlist_join(&problem->command, " ");
	bool motion = streq(problem->level, "motion");
	long long left_s = (problem->until - realtime_ms()) / 1000;
	_cleanup_free_ char *detail = left_s > 0 ? xasprintf("%s That times out in %lld s at the latest.", problem->detail, left_s)
						 : xstrdup(problem->detail);

	add_marked(out, screen, streq(problem->level, "down") ? RED : YELLOW, motion ? "~" : "!", problem->title);
	add_marked(out, screen, PLAIN, " ", detail);
	add_marked(out, screen, PLAIN, ">", problem->output);
	add_marked(out, screen, PLAIN, " ", problem->cure);
	add_marked(out, screen, PLAIN, "#", command);
	buf_puts(out, "\n");
}

/* ---- who is there, what runs where ---- */

static void add_row(struct buf *out, const char *name, bool colour, const char *code, const char *text, const char *remark)
{
	buf_printf(out, "  %-19s ", name);
	paint(out, colour, code, text);
	buf_printf(out, "%s%s%s\n", *remark ? "   (" : "", remark, *remark ? ")" : "");
}

static void add_nodes(struct buf *out, const struct view *view, bool colour)
{
	buf_printf(out, "Nodes\n");
	FOR_ALL(v, view->status->nodes) {
		const char *kept_free = *v->standby ? "standby" : v->held_until ? "evacuated" : "";
		_cleanup_free_ char *remark = xasprintf("%s%s%s%s", *v->site ? "site " : "", v->site, *v->site && *kept_free ? ", " : "", kept_free);
		bool joining = streq(v->state, "JOINING");

		add_row(out, v->name, colour, v->member ? GREEN : joining ? YELLOW : RED,
			  v->member ? "online" : joining ? "joining" : node_trouble(v), remark);
	}
	if (view->status->quorum.devices.n)
		buf_printf(out, "\nQuorum devices\n");
	FOR_ALL(v, view->status->quorum.devices) {
		bool online = streq(v->status, "Online"), enabled = v->enabled;

		add_row(out, v->name, colour, online ? GREEN : enabled ? RED : YELLOW, online ? "online" : enabled ? "offline" : "disabled",
			  v->held ? "held" : "");
	}
}

/* "online on node1, node2; starting on node3"; ret_wrong: a state needs attention. */
static char *group_where(const struct group_status *group, bool *ret_wrong)
{
	struct buf b = { 0 };

	*ret_wrong = false;
	for (size_t s = 0; s < ARRAY_SIZE(group_states); s++) {
		bool first = true;

		FOR_ALL(on, group->nodes) {
			if (!streq(on->state, group_states[s].state))
				continue;
			buf_printf(&b, "%s%s%s%s", first && b.len ? "; " : first ? "" : ", ", first ? group_states[s].words : "", first ? " " : "",
				   on->node);
			first = false;
			*ret_wrong |= group_states[s].wrong;
		}
	}
	return b.s;
}

static void add_groups(struct buf *out, const struct view *view, bool colour)
{
	if (view->status->groups.n)
		buf_printf(out, "\nResource groups\n");
	FOR_ALL(group, view->status->groups) {
		bool stopped = group->admin_offline, managed = group->managed, wrong;
		_cleanup_free_ char *where = group_where(group, &wrong), *why = cl_words(group->why);

		if (!managed || !where)         /* the reason for a stopped group; problems are listed above */
			add_row(out, group->name, colour, managed && !stopped ? RED : YELLOW, managed ? "offline" : "unmanaged",
				  managed && stopped ? why : "");
		else
			add_row(out, group->name, colour, wrong ? RED : GREEN, where, group->suspended ? "suspended" : "");
	}
}

/* The status message of a job has its last and its next run. */
static void add_jobs(struct buf *out, const struct view *view)
{
	const char *title = "\nJobs\n";

	FOR_ALL(group, view->status->groups)
		FOR_ALL(job, group->resources) {
			const char *message = "It is offline, so no run is planned.";

			if (!text_after(job->type, JOB_TYPE))
				continue;
			FOR_ALL(on, job->nodes)
				message = resource_runs_on(on) ? on->message : message;
			_cleanup_free_ char *safe = plain_text(message);

			buf_puts(out, title);
			title = "";
			add_row(out, job->name, false, PLAIN, safe, "");
		}
}

static void add_undeclared(struct buf *out, const struct view *view)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	_cleanup_(mountinfo_done) struct mountinfo mounts = { 0 };

	if (!getenv("PARHELION_ROOT") && mountinfo_load(0, &mounts) == 0)
		undeclared_mounts(view->status, &mounts, &notes);
	for (size_t i = 0; i < notes.n; i++)
		buf_printf(out, "  %s\n", notes.v[i]);
}

/* Leaves out the waits that delay no group. */
static void add_patience(struct buf *out, const struct status_reply *status)
{
	_cleanup_free_ char *advice = patience_advice(status);

	FOR_ALL(node, status->nodes) {
		_cleanup_free_ char *reason = patience_reason(&node->patience);

		if (patience_delays(status, node) && node->patience.has.group && node->patience.ms <= status->patience.max_ms)
			buf_printf(out, "  From %s not before %g s, because %s.\n", node->name, (double)node->patience.ms / 1000, reason);
	}
	if (advice)
		buf_printf(out, "  %s\n", advice);
}

/* Groups without shared data have the same row. */
static void add_takeovers(struct buf *out, const struct view *view)
{
	_cleanup_free_ char *advice = takeover_parking_advice(view->status), *unparkable = takeover_why_unparkable(view->status);
	_cleanup_list_ struct group_status_list shown = { 0 };
	const struct group_status *plain = NULL;

	FOR_ALL(group, view->status->groups)
		if (group->has.bound || ju_obj(view->status->group_data, group->name))
			LIST_ADD(shown, group);
		else
			plain = group;
	if (plain)
		LIST_ADD(shown, plain);
	if (view->status->nodes.n < 2 || !shown.n)
		return;
	buf_puts(out, "\nTakeover from a lost node\n");
	FOR_ALL(group, shown) {
		_cleanup_shape_ const struct takeover *takeover = takeover_at_earliest(view->status, group);
		_cleanup_free_ char *text = takeover_text(takeover);

		add_row(out, group != plain ? group->name : shown.n > 1 ? "other groups" : "all groups", false, PLAIN, text, "");
		if (*takeover->cure)
			buf_printf(out, "  %-19s to improve: %s\n", "", takeover->cure);
	}
	add_patience(out, view->status);
	if (unparkable)
		buf_printf(out, "  %s\n", unparkable);
	if (advice)
		buf_printf(out, "  %s\n", advice);
	else
		add_undeclared(out, view);
}

static void add_site_losses(struct buf *out, const struct cmdline *line, const struct view *view, bool colour)
{
	_cleanup_json_ json_t *losses = NULL;
	struct cmdline quiet = *line;

	quiet.quiet = true;
	if (site_losses(&quiet, view->status, &losses) != EXIT_OK)
		buf_puts(out, "\nIf a site is lost: not known now; see cluster check -C sites\n");
	if (json_array_size(losses))
		buf_puts(out, "\nIf a site is lost\n");
	FOR_EACH_READ(site_loss, loss, losses) {
		_cleanup_free_ char *text = site_loss_text(loss), *name = plain_text(loss->site);

		add_row(out, name, colour, loss->keeps_quorum && !loss->stranded.n && !loss->is_lost ? PLAIN : YELLOW, text, "");
	}
}

static void add_exposures(struct buf *out, const struct screen *screen, const struct view *view, const json_t *explain)
{
	_cleanup_json_ json_t *forecasts = database_forecasts(view->status, explain);
	const char *name;
	json_t *forecast;

	json_object_foreach(forecasts, name, forecast) {
		const char *exposure = ju_str(forecast, "exposure", NULL);
		_cleanup_free_ char *text = exposure ? xasprintf("%s See cluster database status %s", exposure, name) : NULL;

		if (!exposure)
			continue;
		buf_printf(out, "\nDatabase %s\n", name);
		add_marked(out, screen, YELLOW, "-", text);
	}
}

static void add_unknown(struct buf *out, const struct status_reply *status, bool colour)
{
	if (status->nodes.n)
		buf_puts(out, "Nodes\n");
	FOR_ALL(node, status->nodes)
		add_row(out, node->name, colour, YELLOW,
			!streq(node->name, status->self) ? "unknown" : status->ready ? "without contact" : "not a member", "");
	if (status->groups.n)
		buf_puts(out, "\nResource groups\n");
	FOR_ALL(group, status->groups)
		add_row(out, group->name, colour, YELLOW, "unknown", "");
}

struct screen screen_of_stdout(void)
{
	struct winsize size = { 0 };

	(void)ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);  /* fails if it is no terminal */
	return (struct screen) { size.ws_row, size.ws_col, isatty(STDOUT_FILENO) && !getenv("NO_COLOR") };
}

void overview_write(struct buf *out, const struct screen *screen, const struct view *view, const struct problem_list *problems)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	_cleanup_free_ char *panic = last_panic_notice();
	const struct quorum_status *quorum = &view->status->quorum;
	bool outside = !status_is_current(view->status);
	size_t online = 0;

	FOR_ALL(node, view->status->nodes)
		online += node->member;
	buf_printf(out, "Cluster %s, seen from %s: ", view->status->cluster, view->status->self);
	if (outside)
		buf_puts(out, "state unknown");
	else
		buf_printf(out, "%zu of %zu nodes online", online, view->status->nodes.n);
	buf_printf(out, ", %lld of %lld votes present (%lld needed)\n\n",
		   (long long)quorum->present, (long long)quorum->possible, (long long)quorum->needed);
	FOR_ALL(problem, *problems)
		add_problem(out, screen, problem);
	view_notices(view, &notes);
	if (panic)
		strlist_add(&notes, panic);
	FOR_ALL(note, notes)
		add_marked(out, screen, YELLOW, "-", note);
	if (notes.n)
		buf_puts(out, "\n");
	if (outside) {
		add_unknown(out, view->status, screen->colour);
		return;
	}
	add_nodes(out, view, screen->colour);
	add_groups(out, view, screen->colour);
	add_jobs(out, view);
}

/* The explanations only add to the list of problems, so a group whose call fails is left out. */
static json_t *read_explanations(const struct cmdline *line, const struct view *view)
{
	json_t *explain = json_object();

	FOR_ALL(group, view->status->groups) {
		_cleanup_json_ json_t *reply = NULL;

		if (group->managed && vl_call_sync(path_state(PATH_CLUSTERD_SOCK), "org.parhelion.Cluster.Explain",
						   ju_pack("{ss}", "group", group->name), client_time_left(line), &reply, NULL, NULL) == 0)
			ju_set_new(explain, group->name, TAKE_PTR(reply));
	}
	return explain;
}

void overview_print(const struct cmdline *line, const struct view *view)
{
	_cleanup_json_ json_t *explain = read_explanations(line, view), *found = problems_find(view->status, explain);
	_cleanup_shape_ const struct problem_list *problems = problem_list_read(found);
	_cleanup_(buf_done) struct buf out = { 0 };
	struct screen screen = screen_of_stdout();

	overview_write(&out, &screen, view, problems);
	client_forget_stale();
	if (status_is_current(view->status)) {
		add_takeovers(&out, view);
		add_site_losses(&out, line, view, screen.colour);
		add_exposures(&out, &screen, view, explain);
	}
	if (screen.colour)
		output_allow_controls();
	(void)fputs(out.s, stdout);
}

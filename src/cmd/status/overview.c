#include "cmd/status/overview.h"

#include <stdio.h>
#include <sys/ioctl.h>

#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/varlink.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "observe/events/last_panic.h"
#include "observe/events/problems.h"
#include "observe/events/status.h"
#include "observe/events/takeover.h"
#include "observe/events/undeclared.h"

#define RED    "31"
#define YELLOW "33"
#define GREEN  "32"
#define PLAIN  "0"
#define INDENT 4
#define MOUNTS_BYTES_MAX (4u << 20)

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

static const char *node_trouble(const json_t *node)
{
	if (*ju_str(node, "excluded", "") && !streq(ju_str(node, "state", ""), "LOST"))
		return "excluded";
	return streq(ju_str(node, "state", ""), "LOST") ? "lost, and may still run services" : ju_bool(node, "quarantined", false) ? "quarantined" :
	       *ju_str(node, "fenced", "") ? "offline, and fenced" : "offline";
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

static void add_problem(struct buf *out, const struct screen *screen, const json_t *problem)
{
	_cleanup_free_ char *command = names_joined(ju_arr(problem, "command"), " ");
	bool motion = field_is(problem, "level", "motion");

	add_marked(out, screen, field_is(problem, "level", "down") ? RED : YELLOW, motion ? "~" : "!", ju_str(problem, "title", ""));
	add_marked(out, screen, PLAIN, " ", ju_str(problem, "detail", ""));
	add_marked(out, screen, PLAIN, ">", ju_str(problem, "output", ""));
	add_marked(out, screen, PLAIN, " ", ju_str(problem, "cure", ""));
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
	json_t *v;
	size_t i;

	buf_printf(out, "Nodes\n");
	json_array_foreach(view_nodes(view), i, v) {
		bool online = streq(node_status(v), "Online"), joining = streq(ju_str(v, "state", ""), "JOINING");

		add_row(out, ju_str(v, "name", ""), colour, online ? GREEN : joining ? YELLOW : RED,
			  online ? "online" : joining ? "joining" : node_trouble(v),
			  *ju_str(v, "standby", "") ? "standby" : ju_int(v, "held_until", 0) ? "evacuated" : "");
	}
	if (json_array_size(view_devices(view)))
		buf_printf(out, "\nQuorum devices\n");
	json_array_foreach(view_devices(view), i, v) {
		bool online = streq(ju_str(v, "status", ""), "Online"), enabled = ju_bool(v, "enabled", true);

		add_row(out, ju_str(v, "name", ""), colour, online ? GREEN : enabled ? RED : YELLOW,
			  online ? "online" : enabled ? "offline" : "disabled",
			  ju_bool(v, "held", false) ? "held" : "");
	}
}

/* "online on node1, node2; starting on node3"; ret_wrong: a state needs attention. */
static char *group_where(const json_t *group, bool *ret_wrong)
{
	struct buf b = { 0 };
	json_t *on;
	size_t i;

	*ret_wrong = false;
	for (size_t s = 0; s < ARRAY_SIZE(group_states); s++) {
		bool first = true;

		json_array_foreach(ju_arr(group, "nodes"), i, on) {
			if (!streq(ju_str(on, "state", ""), group_states[s].state))
				continue;
			buf_printf(&b, "%s%s%s%s", first && b.len ? "; " : first ? "" : ", ", first ? group_states[s].words : "", first ? " " : "",
				   ju_str(on, "node", ""));
			first = false;
			*ret_wrong |= group_states[s].wrong;
		}
	}
	return b.s;
}

static void add_groups(struct buf *out, const struct view *view, bool colour)
{
	json_t *group;
	size_t i;

	if (json_array_size(ju_arr(view->status, "groups")))
		buf_printf(out, "\nResource groups\n");
	json_array_foreach(ju_arr(view->status, "groups"), i, group) {
		bool stopped = ju_bool(group, "admin_offline", false), managed = ju_bool(group, "managed", false), wrong;
		_cleanup_free_ char *where = group_where(group, &wrong), *why = cl_words(ju_str(group, "why", ""));

		if (!managed || !where)         /* the reason for a stopped group; problems are listed above */
			add_row(out, ju_str(group, "name", ""), colour, managed && !stopped ? RED : YELLOW, managed ? "offline" : "unmanaged",
				  managed && stopped ? why : "");
		else
			add_row(out, ju_str(group, "name", ""), colour, wrong ? RED : GREEN, where,
				  ju_bool(group, "suspended", false) ? "suspended" : "");
	}
}

static void add_undeclared(struct buf *out, const struct view *view)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	_cleanup_free_ char *mounts = NULL;
	size_t len;

	if (file_read(path_state("/proc/self/mounts"), MOUNTS_BYTES_MAX, &mounts, &len, NULL) == 0)
		undeclared_mounts(view->status, mounts, &notes);
	for (size_t i = 0; i < notes.n; i++)
		buf_printf(out, "  %s\n", notes.v[i]);
}

/* Groups without shared data have the same row. */
static void add_takeovers(struct buf *out, const struct view *view)
{
	_cleanup_free_ char *advice = takeover_parking_advice(view->status), *unparkable = takeover_why_unparkable(view->status);
	const json_t *group, *plain = NULL, *data = ju_obj(view->status, "group_data");
	_cleanup_json_ json_t *shown = json_array();
	size_t i;

	FOR_EACH_IN(group, view->status, "groups")
		if (ju_obj(data, name_of(group)))
			ju_push(shown, json_incref((json_t *)group));
		else
			plain = group;
	if (plain)
		ju_push(shown, json_incref((json_t *)plain));
	if (json_array_size(view_nodes(view)) < 2 || !json_array_size(shown))
		return;
	buf_puts(out, "\nTakeover from a lost node\n");
	json_array_foreach(shown, i, group) {
		_cleanup_json_ json_t *takeover = takeover_of(view->status, group);
		_cleanup_free_ char *text = takeover_text(takeover);

		add_row(out, group != plain ? name_of(group) : i ? "other groups" : "all groups", false, PLAIN, text, "");
		if (*ju_str(takeover, "cure", ""))
			buf_printf(out, "  %-19s to improve: %s\n", "", ju_str(takeover, "cure", ""));
	}
	if (unparkable)
		buf_printf(out, "  %s\n", unparkable);
	if (advice)
		buf_printf(out, "  %s\n", advice);
	else
		add_undeclared(out, view);
}

static void add_unknown(struct buf *out, const char *heading, const json_t *objects, const char *self, bool colour)
{
	json_t *v;
	size_t i;

	if (json_array_size(objects))
		buf_puts(out, heading);
	json_array_foreach(objects, i, v)
		add_row(out, name_of(v), colour, YELLOW, streq(name_of(v), self) ? "not a member" : "unknown", "");
}

struct screen screen_of_stdout(void)
{
	struct winsize size = { 0 };

	(void)ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);  /* fails if it is no terminal */
	return (struct screen) { size.ws_row, size.ws_col, isatty(STDOUT_FILENO) && !getenv("NO_COLOR") };
}

void overview_write(struct buf *out, const struct screen *screen, const struct view *view, const json_t *problems)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	_cleanup_free_ char *panic = last_panic_notice();
	const json_t *quorum = ju_obj(view->status, "quorum");
	const char *self = ju_str(view->status, "self", "");
	bool outside = *ju_str(view->status, "waiting_for", "");
	size_t i, online = 0;
	json_t *v;

	json_array_foreach(view_nodes(view), i, v)
		online += streq(node_status(v), "Online");
	buf_printf(out, "Cluster %s, seen from %s: ", ju_str(view->status, "cluster", ""), self);
	if (outside)
		buf_puts(out, "state unknown");
	else
		buf_printf(out, "%zu of %zu nodes online", online, json_array_size(view_nodes(view)));
	buf_printf(out, ", %lld of %lld votes present (%lld needed)\n\n",
		   (long long)ju_int(quorum, "present", 0), (long long)ju_int(quorum, "possible", 0), (long long)ju_int(quorum, "needed", 0));
	json_array_foreach(problems, i, v)
		add_problem(out, screen, v);
	view_notices(view, &notes);
	if (panic)
		strlist_add(&notes, panic);
	for (i = 0; i < notes.n; i++)
		add_marked(out, screen, YELLOW, "-", notes.v[i]);
	if (notes.n)
		buf_puts(out, "\n");
	if (outside) {
		add_unknown(out, "Nodes\n", view_nodes(view), self, screen->colour);
		add_unknown(out, "\nResource groups\n", ju_arr(view->status, "groups"), "", screen->colour);
		return;
	}
	add_nodes(out, view, screen->colour);
	add_groups(out, view, screen->colour);
}

/* The explanations only add to the list of problems, so a group whose call fails is left out. */
static json_t *read_explanations(const struct cmdline *line, const struct view *view)
{
	json_t *explain = json_object(), *group;

	FOR_EACH_IN(group, view->status, "groups") {
		_cleanup_json_ json_t *reply = NULL;

		if (group_is_wanted(group) && vl_call_sync(path_state(PATH_CLUSTERD_SOCK), "org.parhelion.Cluster.Explain",
							   ju_pack("{ss}", "group", name_of(group)), client_time_left(line), &reply, NULL, NULL) == 0)
			ju_set_new(explain, name_of(group), TAKE_PTR(reply));
	}
	return explain;
}

void overview_print(const struct cmdline *line, const struct view *view)
{
	_cleanup_json_ json_t *explain = read_explanations(line, view), *problems = problems_find(view->status, explain);
	_cleanup_(buf_done) struct buf out = { 0 };
	struct screen screen = screen_of_stdout();

	overview_write(&out, &screen, view, problems);
	if (!*ju_str(view->status, "waiting_for", ""))
		add_takeovers(&out, view);
	(void)fputs(out.s, stdout);
}

/* clresourcegroup explain: why a group is on its node, why not on others, and what it waits for.  Also when and why it moved, as far as the journal
 * of this node goes back. */
#include <stdio.h>

#include "base/clock.h"
#include "base/shapes/commands.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/groups/clrg.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "observe/events/takeover.h"

#define COLUMN 16
#define MOVES_SHOWN 3

static void print_line(const char *label, const char *text)
{
	_cleanup_free_ char *start = xasprintf("  %s", label), *words = cl_words(text);

	print_padded(COLUMN, start);
	(void)printf("%s\n", words);
}

static const struct { const char *verdict, *text; } verdicts[] = {
	{ "here", "is here" }, { "next", "comes here next" }, { "could", "could be here" }, { "not", "may not be here" },
};

static void print_node(const struct node_verdict *node)
{
	const char *text = node->verdict;

	for (size_t i = 0; i < ARRAY_SIZE(verdicts); i++)
		if (streq(verdicts[i].verdict, text)) {
			text = verdicts[i].text;
			break;
		}
	_cleanup_free_ char *all = xasprintf("%s, %s: %s%s", node->state, text, node->why,
					     node->gave_over ? "; it has failed over from this node, and may not fail over to it yet" : "");

	print_line(node->node, all);
	if (node->has.position || node->has.no_position) {
		_cleanup_free_ char *answer = xasprintf("in the last election: %s%s", node->has.position ? "position " : "no position: ",
							node->has.position ? node->position : node->no_position);

		print_line("", answer);
	}
}

static const char *name_of_node(const struct node_status_list *nodes, int64_t id)
{
	FOR_ALL(node, *nodes)
		if (node->id == id)
			return node->name;
	return "a node that is gone";
}

/* Group -> the places of its decisions in the journal. */
static json_t *decisions_by_group(const struct decision_entry_list *entries)
{
	json_t *places = json_object();

	for (size_t i = 0; i < entries->n; i++) {
		const struct group_decision *m = &entries->v[i]->msg;

		if (!streq(m->t, "rgm.dec"))
			continue;
		if (!ju_arr(places, m->rg))
			ju_set_new(places, m->rg, json_array());
		ju_push(ju_arr(places, m->rg), json_integer((json_int_t)i));
	}
	return places;
}

/* The decisions that moved the group, newest first.  The journal also has stale decisions, which all members dropped and the president repeated.
 * Of two equal decisions in a row only the newer one counts. */
static json_t *moves_of(const struct objects *objects, const struct decision_entry_list *entries, const json_t *places)
{
	_cleanup_shape_ const struct node_status_list *nodes = status_all_nodes(objects->status);
	json_t *moves = json_array();
	const char *last_what = "";
	int64_t last_node = 0;

	for (size_t i = json_array_size(places); i-- > 0 && json_array_size(moves) < MOVES_SHOWN;) {
		const struct group_decision *m = &entries->v[json_integer_value(json_array_get(places, i))]->msg;
		const char *what = ju_str(m->json, "do", "");

		if ((!streq(what, "online") && !streq(what, "offline")) || (streq(what, last_what) && m->node == last_node))
			continue;
		ju_push(moves, ju_pack("{sI,ss,ss,ss}", "at", (json_int_t)m->at, "do", what, "why", m->why, "node", name_of_node(nodes, m->node)));
		last_what = what;
		last_node = m->node;
	}
	return moves;
}

static void print_moves(const struct group_move_list *moves)
{
	FOR_ALL(move, *moves) {
		print_padded(COLUMN, move == moves->v[0] ? "  moves" : "");
		print_time(move->at, true);
		(void)printf("  %s on %s: %s\n", ju_str(move->json, "do", ""), move->node, move->why);
	}
}

static void print_takeover(const struct takeover *takeover)
{
	_cleanup_free_ char *text = takeover_text(takeover);

	print_line("takeover", text);
	if (*takeover->cure)
		print_line("to improve", takeover->cure);
}

static void print_explanation(const json_t *json)
{
	_cleanup_shape_ const struct explain_reply *e = explain_reply_read(json);
	_cleanup_shape_ const struct explain_additions *more = explain_additions_read(json);
	_cleanup_free_ char *online = strlist_join(&e->online, ", "), *outside = strlist_join(&e->outside, ", ");

	(void)printf("%s: %s%s%s\n", e->group, e->has.stale && e->online.n ? "not known; it was " : "",
		     !e->managed ? "unmanaged" : *online ? "online on " : "online nowhere", online);
	print_line("because", *e->why ? e->why : "-");
	FOR_ALL(v, e->nodes)
		print_node(v);
	if (*outside) {
		_cleanup_free_ char *text = xasprintf("%s: not in the Nodelist", outside);

		print_line("others", text);
	}
	FOR_ALL(v, e->waits) {
		int64_t left_s = (v->until - realtime_ms() + 999) / 1000;
		_cleanup_free_ char *what = xasprintf(left_s > 0 ? "%s It is moved or restarted in %d s, unless that changes." : "%s", v->what,
						      (int)left_s);

		print_line("waits", what);
		print_line("cure", v->cure);
	}
	FOR_ALL(v, e->vital_nodes) {
		_cleanup_free_ char *text = xasprintf("without %s, %s", v->node, v->why);

		print_line("risk", text);
	}
	print_takeover(&more->takeover);
	print_moves(&more->moves);
}

/* The configured groups, of which only the names count here.  A device group can be asked for by its name.  The caller calls shape_free(). */
static const struct group_status_list *explainable(const struct cmdline *line, const struct objects *objects)
{
	_cleanup_json_ json_t *all = LIST_JSON(objects->status->groups);

	FOR_ALL(group, objects->status->device_groups)
		if (line->operands.n)
			ju_push(all, json_incref(group->json));
	return group_status_list_read(all);
}

static int explain_groups(const struct cmdline *line, const struct objects *objects, const struct journal_reply *journal, json_t *all,
			  int *ret_missing)
{
	_cleanup_shape_ const struct decision_entry_list *entries = decision_entry_list_read(journal->entries);
	_cleanup_shape_ const struct group_status_list *known = explainable(line, objects);
	_cleanup_list_ struct group_status_list groups = VIEW_PICK(line, *known, "resource group", ret_missing);
	_cleanup_json_ json_t *places = decisions_by_group(entries);

	FOR_ALL(group, groups) {
		_cleanup_shape_ const struct takeover *takeover = takeover_of(objects->status, group);
		json_t *e = NULL;
		int r = client_call(line, "explain", "org.parhelion.Cluster.Explain", ju_pack("{ss}", "group", group->name), &e);

		if (r != EXIT_OK)
			return r;
		ju_set_new(e, "moves", moves_of(objects, entries, ju_arr(places, group->name)));
		ju_set_new(e, "takeover", json_incref(takeover->json));
		ju_push(all, e);
	}
	return EXIT_OK;
}

int clrg_explain(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_shape_ const struct journal_reply *journal = NULL;
	_cleanup_json_ json_t *all = json_array();
	int missing = EXIT_OK, r = objects_read(line, &objects);

	if (r == EXIT_OK)
		r = CLIENT_READ(line, "read the journal", "Journal", ju_pack("{si}", "since_ms", 0), journal_reply, &journal);
	if (r == EXIT_OK)
		r = explain_groups(line, &objects, journal, all, &missing);
	if (cmdline_has(line, OPT_JSON) && r == EXIT_OK)
		print_json(all);
	else
		for (size_t i = 0; i < json_array_size(all); i++) {
			(void)printf("%s", i ? "\n" : "");
			print_explanation(json_array_get(all, i));
		}
	return r ? r : missing;
}

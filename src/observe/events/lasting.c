#include "observe/events/lasting.h"

#define PROBLEM_MS UINT64_C(60000)
#define MOTION_MS  (UINT64_C(6) * 3600 * 1000) /* the copy of a large database takes hours */

struct lasting_problem {
	const struct problem *problem;
	uint64_t due_ms;
	bool is_told, is_present;
};

/* A title may have a number that changes, such as the offset of a clock. */
static bool is_same(const struct problem *a, const struct problem *b)
{
	return streq(a->level, b->level) && streq(a->node, b->node) && streq(a->group, b->group) &&
	       (streq(a->title, b->title) || streq(a->cure, b->cure));
}

static void note_problem(struct lasting *l, const struct problem *problem, uint64_t now_ms)
{
	size_t i = 0;

	while (i < l->n && (l->v[i].is_present || !is_same(l->v[i].problem, problem)))
		i++;
	if (i == l->n) {
		l->v = xrealloc(l->v, ++l->n * sizeof *l->v);
		l->v[i] = (struct lasting_problem){
			.due_ms = now_ms + (streq(problem->level, "motion") ? MOTION_MS : PROBLEM_MS)
		};
	}
	shape_free(l->v[i].problem);
	l->v[i].problem = problem_read(problem->json);
	l->v[i].is_present = true;
}

static json_t *event_of(const struct problem *p, bool is_open)
{
	_cleanup_free_ char *text = xasprintf("%s%s", is_open ? "" : "no longer a problem: ", p->title);
	_cleanup_free_ char *why = xasprintf("%s%s%s", *p->output ? p->output : p->detail,
					     *p->output	  ? ". "
					     : *p->detail ? " "
							  : "",
					     p->cure);
	const char *severity = streq(p->level, "down") ? "error" : "warning";

	return ju_pack("{ss,ss,ss,ss,ss,ss*,ss*,ss*}", "kind", "problem", "severity",
		       is_open ? severity : "notice", "text", text, "name", p->level, "to",
		       is_open ? "OPEN" : "CLOSED", "why", is_open ? why : NULL, "node",
		       *p->node ? p->node : NULL, "group", *p->group ? p->group : NULL);
}

json_t *lasting_look(struct lasting *l, const struct mirror_state *state, uint64_t now_ms)
{
	json_t *events = json_array();
	size_t kept = 0;

	if (!state->live)
		return events; /* this node does not know, and the event "contact" has said so */
	FOR_ALL(problem, state->problems)
		note_problem(l, problem, now_ms);
	for (size_t i = 0; i < l->n; i++) {
		const struct lasting_problem known = l->v[i];
		bool is_open = known.is_present && now_ms >= known.due_ms;

		if (is_open != known.is_told)
			ju_push(events, event_of(known.problem, is_open));
		if (known.is_present)
			l->v[kept++] =
				(struct lasting_problem){ known.problem, known.due_ms, .is_told = is_open };
		else
			shape_free(known.problem);
	}
	l->n = kept;
	return events;
}

void lasting_done(struct lasting *l)
{
	for (size_t i = 0; i < l->n; i++)
		shape_free(l->v[i].problem);
	free(l->v);
	*l = (struct lasting){ 0 };
}

/* Faults that must never happen. */
#include "model.h"

#include <stdio.h>

/* A paused node does nothing.  One that asks waits for an answer before it acts. */
static bool holds_data(const struct node *n) { return n->up && n->ready && !n->paused && !n->asks; }
static bool acts(const struct model *m, const struct node *n) { return holds_data(n) && (!m->parks || n->lease > m->grace); }

/* Rule 4: does node n consider node "lost" dead?  early: ticks before the end of the promises. */
static bool takes_for_dead(const struct model *m, const struct node *n, unsigned lost, unsigned early)
{
	if (!n->in_force || has(n->members, lost) || (rule(m, RULE_STOPPED) && !n->settled))
		return false;
	return n->wait[lost] <= early + (rule(m, RULE_TIME_LEFT) ? 0 : n->shorter);
}

/* Rule 13.  The return of a node in a new incarnation ends the wait, too. */
static bool takes_data(const struct model *m, const struct node *n, const struct node *other, unsigned lost)
{
	bool is_back = other->up && !other->ready && n->in_force && n->view == other->view;

	return is_back || takes_for_dead(m, n, lost, rule(m, RULE_GRACE) ? 0 : m->grace);
}

/* Safety: no node may start the services of a node that still acts.  If the other node became ready later, it is in a new life. */
static const char *find_double(const struct model *m, const struct state *s)
{
	static char text[100];

	for (unsigned i = 0; i < m->nodes; i++)
		for (unsigned lost = 0; lost < m->nodes; lost++) {
			const struct node *n = &s->node[i], *other = &s->node[lost];

			if (!acts(m, n) || other->since >= n->epoch)
				continue;
			if (acts(m, other) && takes_for_dead(m, n, lost, m->grace)) {
				(void)snprintf(text, sizeof text, "node %u may start the services of node %u, which still acts", i, lost);
				return text;
			}
			if (m->grace && (holds_data(other) || other->undoing) && takes_data(m, n, other, lost)) {
				(void)snprintf(text, sizeof text, "node %u may use the data of node %u, which still holds them", i, lost);
				return text;
			}
		}
	return NULL;
}

const char *find_fault(const struct model *m, const struct state *s)
{
	static char text[100];

	if (s->starved) {
		(void)snprintf(text, sizeof text, "healthy node %d ends because of its lease, although it was in all epochs in force",
			       __builtin_ctz(s->starved));
		return text;
	}
	if (m->enough && s->outvoted)
		return "so many healthy nodes must end that the others have no majority";
	return m->available ? NULL : find_double(m, s);
}

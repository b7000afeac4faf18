/* Rings, and the epochs agreed on in them.  Rules 3 to 5. */
#include "steps.h"

#include <string.h>

#include "base/macros.h"

/* Sends `stopped`: the remaining time of the promises to nodes outside the epoch.  The time begins now, which is before any member can deliver
 * the message. */
static void say_stopped(const struct model *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];

	for (unsigned j = 0; j < m->nodes; j++) {
		struct node *reader = &s->node[j];

		if (!same_view(n, reader))
			continue;
		reader->stopped_said |= only(i);
		for (unsigned lost = 0; lost < m->nodes; lost++)
			if (!has(n->ring, lost))
				reader->wait[lost] = MAX(reader->wait[lost], n->promised[lost]);
	}
}

static void see(struct node *n, unsigned i)
{
	n->seen = n->epoch;
	n->seen_with = n->members;
	if (has(n->behind, i))
		return;
	n->on_disk = n->seen;
	n->on_disk_with = n->seen_with;
}

/* Rule 15. */
static bool has_writers(const struct model *m, const struct node *n)
{
	return is_majority(m, n, rule(m, RULE_WRITERS) ? n->ring & ~n->behind : n->ring);
}

static void activate(const struct model *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];

	n->in_force = true;
	n->epoch = n->view;
	n->members = n->ring;
	/* The epoch is on the disk before the node sends `stopped`. */
	if (n->ready || rule(m, RULE_JOINED))
		see(n, i);
	s->excluded |= all_nodes(m) & ~n->ring;
	/* Rule 3: failfastd confirms only members from here on. */
	if (rule(m, RULE_IN_FORCE))
		n->confirms = n->ring;
	else if (rule(m, RULE_RESUME))
		n->confirms |= n->ring;
}

/* Nodes that move to the new ring together have delivered the same messages of their last view.  It is too late to send `stopped` there. */
static void level_messages(const struct model *m, struct state *s, set ring)
{
	for (unsigned i = 0; i < m->nodes; i++)
		for (unsigned j = 0; j < m->nodes; j++)
			if (has(ring, i) && has(ring, j) && !s->node[i].in_force && s->node[j].in_force &&
			    same_view(&s->node[i], &s->node[j]))
				activate(m, s, i);
}

/* Rule 5, as in src/core/cmm/meet.c: which ready nodes of a new ring continue. */
struct meeting {
	uint8_t newest;                 /* newest epoch of a ready node */
	set     members;                /* members of that epoch */
	set     take_over;              /* members that missed this epoch and take it over */
	set     ending;                 /* nodes that must end */
};

static struct meeting meet(const struct model *m, const struct state *s, set ring)
{
	struct meeting meeting = { 0 };
	set ready = 0, older = 0;

	for (unsigned i = 0; i < m->nodes; i++)
		if (has(ring, i) && s->node[i].ready) {
			ready |= only(i);
			if (s->node[i].epoch > meeting.newest) {
				meeting.newest = s->node[i].epoch;
				meeting.members = s->node[i].seen_with;
			}
		}
	for (unsigned i = 0; i < m->nodes; i++)
		if (has(ready, i) && s->node[i].epoch < meeting.newest)
			older |= only(i);
	meeting.take_over = rule(m, RULE_TAKE_OVER) ? older & meeting.members : older;
	if (!rule(m, RULE_MISSED))
		return meeting;
	meeting.ending = older & ~meeting.take_over;
	/* Nodes that are not ready may know a newer epoch: they were about to join in it, or have rebooted since. */
	for (unsigned i = 0; i < m->nodes; i++)
		if (has(ring, i) && s->node[i].seen > meeting.newest && !(s->node[i].seen_with & ready))
			meeting.ending = ready;
	return meeting;
}

static uint8_t next_view(const struct model *m, const struct state *s)
{
	uint8_t last = 0;

	for (unsigned i = 0; i < m->nodes; i++) {
		last = MAX(last, s->node[i].view);
		last = MAX(last, s->node[i].epoch);
		last = MAX(last, s->node[i].seen);
	}
	return (uint8_t)(last + 1);
}

static void enter_view(const struct model *m, struct node *n, uint8_t view, set ring)
{
	n->view = view;
	n->ring = ring;
	n->in_force = n->stored = n->proposed = n->waits = false;
	n->stored_said = n->stopped_said = 0;
	n->settled = false;
	memset(n->wait, 0, sizeof n->wait);
	for (unsigned d = 0; d < m->devices; d++) {
		struct key *key = &n->key[d];

		key->held = key->held && key->keyed && !(key->keyed & ~ring) && n->ready;
		if (!n->ready) {
			key->keyed = all_nodes(m);
			key->own = key->got = key->lives = 0;
		}
		key->said = KEY_SILENT;
		key->counted = 0;
		key->race = key->won = key->since = 0;
	}
}

/* All nodes of the ring send `hello` at once.  A node that must end delivers nothing more in this view.  It acts until its lease ends, and may
 * enter another ring before it has delivered the `hello` messages. */
bool ring_forms(const struct model *m, struct state *s, unsigned nodes, unsigned behind, unsigned device)
{
	set ring = (set)nodes, running = running_nodes(m, s);
	struct meeting meeting;
	uint8_t view;

	if (s->rings >= m->rings || (ring & ~running) || (behind & ~ring) || (behind && s->stalls >= m->stalls))
		return false;
	s->rings++;
	s->stalls += behind != 0;
	level_messages(m, s, ring);
	view = next_view(m, s);
	meeting = meet(m, s, ring);
	for (unsigned i = 0; i < m->nodes; i++) {
		struct node *n = &s->node[i];

		if (!has(ring, i))
			continue;
		enter_view(m, n, view, ring);
		n->behind = (set)behind;
		if (has(meeting.take_over, i)) {
			n->epoch = meeting.newest;
			n->members = meeting.members;
			see(n, i);
		}
		n->waits = meeting.ending != 0;
		if (m->available && (meeting.ending & ~s->excluded) && is_majority_alone(m, n, running) &&
		    !is_majority_alone(m, n, running & ~meeting.ending))
			s->outvoted = meeting.ending;
		if (has(meeting.ending, i))
			n->view = 0;
	}
	return true;
}

/* With devices, a proposal says which devices are held.  All nodes deliver it at once. */
bool epoch_proposed(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node proposer = s->node[i];

	if (!m->devices || !reads_log(&proposer) || proposer.waits || proposer.proposed || proposer.stored ||
	    !has_writers(m, &proposer))
		return false;
	for (unsigned j = 0; j < m->nodes; j++) {
		struct node *n = &s->node[j];

		if (!same_view(&proposer, n))
			continue;
		n->proposed = true;
		for (unsigned d = 0; d < m->devices; d++) {
			n->key[d].held = proposer.key[d].held;
			if (proposer.key[d].held)
				n->key[d].keyed = n->ready ? n->key[d].keyed & proposer.key[d].keyed : proposer.key[d].keyed;
		}
	}
	return true;
}

static bool is_proposed(const struct model *m, const struct state *s, const struct node *n)
{
	if (m->devices)
		return n->proposed;
	for (unsigned i = 0; i < m->nodes; i++) {
		const struct node *proposer = &s->node[i];

		if (same_view(n, proposer) && !proposer->waits && has_writers(m, proposer))
			return true;
	}
	return false;
}

bool epoch_stored(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!reads_log(n) || n->stored || !is_proposed(m, s, n))
		return false;
	n->stored = true;
	for (unsigned j = 0; j < m->nodes; j++)
		if (same_view(n, &s->node[j]))
			s->node[j].stored_said |= only(i);
	if (!rule(m, RULE_IN_FORCE)) {
		n->confirms &= n->ring;
		say_stopped(m, s, i);
	}
	return true;
}

/* When the last `stored` is delivered, the epoch is in force here.  The earlier ones change nothing, so they are no steps. */
bool last_stored_read(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!reads_log(n) || n->in_force || n->stored_said != n->ring)
		return false;
	activate(m, s, i);
	if (rule(m, RULE_IN_FORCE))
		say_stopped(m, s, i);
	return true;
}

bool last_stopped_read(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!reads_log(n) || !n->in_force || n->settled || n->stopped_said != n->ring)
		return false;
	n->settled = true;
	return true;
}

bool becomes_ready(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!reads_log(n) || !n->in_force || n->ready || n->lease <= MARGIN + m->grace)
		return false;
	n->ready = true;
	n->since = n->epoch;
	see(n, i);
	return true;
}

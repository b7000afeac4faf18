/* Votes, leases, promises, beats, time, and machine faults.  Rules 1, 2, 6 and 11 to 14. */
#include "steps.h"

#include "base/macros.h"

/* ---- votes ---- */

static set voters(const struct model *m, const struct node *n) { return (set)((1u << (m->nodes - n->votes)) - 1); }

static unsigned device_votes(const struct model *m) { return m->nodes - 1u; }

static unsigned votes_needed(const struct model *m, const struct node *n)
{
	return (size(voters(m, n)) + m->devices * device_votes(m)) / 2 + 1;
}

bool is_majority_alone(const struct model *m, const struct node *n, set nodes)
{
	return size(nodes & voters(m, n)) >= votes_needed(m, n);
}

bool is_majority(const struct model *m, const struct node *n, set nodes)
{
	unsigned votes = size(nodes & voters(m, n));

	for (unsigned d = 0; d < m->devices; d++)
		if (n->key[d].held && n->key[d].keyed && !(n->key[d].keyed & ~nodes))
			votes += device_votes(m);
	return votes >= votes_needed(m, n);
}

/* Returns the nodes that may have a key on the device, as far as this node knows; 0: the votes of the device do not count. */
static set keys_that_count(const struct key *key)
{
	if (key->own)
		return key->own & key->keyed;
	return key->held ? key->keyed : 0;
}

static bool is_majority_for_lease(const struct model *m, const struct node *n, set nodes)
{
	unsigned votes = size(nodes & voters(m, n));

	for (unsigned d = 0; d < m->devices; d++) {
		set keys = keys_that_count(&n->key[d]);

		if (keys && !(keys & ~nodes))
			votes += device_votes(m);
	}
	return votes >= votes_needed(m, n);
}

/* ---- lease ---- */

void renew_lease(const struct model *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];

	for (uint8_t ticks = m->ticks; ticks > n->lease; ticks--) {
		set nodes = only(i);

		for (unsigned j = 0; j < m->nodes; j++)
			if (n->confirmed[j] >= ticks)
				nodes |= only(j);
		if (is_majority_for_lease(m, n, nodes))
			n->lease = ticks;
	}
}

bool recount_lease(const struct model *m, struct state *s, unsigned i)
{
	struct node *n = &s->node[i];

	n->lease = 0;
	renew_lease(m, s, i);
	return !n->ready || n->lease > MARGIN + m->grace;
}

/* ---- beats ---- */

static void promise(const struct model *m, struct state *s, unsigned from, unsigned to)
{
	uint8_t ticks = (uint8_t)(m->ticks - s->node[to].shorter);

	s->node[from].promised[to] = MAX(s->node[from].promised[to], ticks);
}

static bool confirms(const struct model *m, struct state *s, unsigned from, unsigned to)
{
	return from != to && runs(&s->node[from]) && runs(&s->node[to]) && has(s->node[from].confirms, to);
}

bool beat_confirmed(const struct model *m, struct state *s, unsigned from, unsigned to, unsigned device)
{
	struct node *n = &s->node[to];

	if (m->available || m->late || !confirms(m, s, from, to))
		return false;
	promise(m, s, from, to);
	n->confirmed[from] = MAX(n->confirmed[from], (uint8_t)(m->ticks - n->shorter));
	return true;
}

/* Two kinds of delay: the beat arrived `age` ticks late, or the confirmation is delivered later. */
static bool send_late(const struct model *m, struct state *s, unsigned from, unsigned to, uint8_t age)
{
	struct node *n = &s->node[to];
	uint8_t ticks = (uint8_t)(m->ticks - n->shorter - age);

	if (m->available || !m->late || !confirms(m, s, from, to) || (age && n->late[from] >= ticks))
		return false;
	promise(m, s, from, to);
	n->late[from] = ticks;
	return true;
}

bool beat_confirmed_late(const struct model *m, struct state *s, unsigned from, unsigned to, unsigned device)
{
	return send_late(m, s, from, to, 0);
}

bool old_beat_confirmed(const struct model *m, struct state *s, unsigned from, unsigned to, unsigned device)
{
	return send_late(m, s, from, to, 1);
}

bool late_confirmation_read(const struct model *m, struct state *s, unsigned to, unsigned from, unsigned device)
{
	struct node *n = &s->node[to];

	if (!runs(n) || n->late[from] <= n->confirmed[from])
		return false;
	n->confirmed[from] = n->late[from];
	return true;
}

bool earlier_life_confirmed(const struct model *m, struct state *s, unsigned to, unsigned from, unsigned device)
{
	struct node *n = &s->node[to];

	if (rule(m, RULE_LIFE) || from == to || !s->reboots || !runs(n) || n->ready)
		return false;
	n->confirmed[from] = m->ticks;
	return true;
}

/* ---- time, death, reboots, pauses ---- */

/* The data on the disk stay, and devices still carry out pending requests. */
static void lose_memory(const struct model *m, struct node *n)
{
	struct node booted = { .seen = n->seen, .seen_with = n->seen_with, .votes = n->votes };

	if (m->stalls) {
		booted.seen = booted.on_disk = n->on_disk;
		booted.seen_with = booted.on_disk_with = n->on_disk_with;
	}
	for (unsigned d = 0; d < m->devices; d++) {
		booted.key[d].usable = n->key[d].usable;
		booted.key[d].take = n->key[d].take;
	}
	*n = booted;
}

static void confirm_all(const struct model *m, struct state *s)
{
	for (unsigned i = 0; i < m->nodes; i++)
		for (unsigned j = 0; j < m->nodes; j++)
			if (confirms(m, s, j, i)) {
				promise(m, s, j, i);
				s->node[i].confirmed[j] = m->ticks;
			}
}

static void count_down(uint8_t *ticks) { *ticks -= *ticks > 0; }

set running_nodes(const struct model *m, const struct state *s)
{
	set nodes = 0;

	for (unsigned i = 0; i < m->nodes; i++)
		if (runs(&s->node[i]))
			nodes |= only(i);
	return nodes;
}

bool time_passes(const struct model *m, struct state *s, unsigned a, unsigned b, unsigned device)
{
	set running = running_nodes(m, s);

	if (m->available)
		confirm_all(m, s);
	for (unsigned i = 0; i < m->nodes; i++) {
		struct node *n = &s->node[i];

		for (unsigned j = 0; j < m->nodes; j++) {
			count_down(&n->promised[j]);
			count_down(&n->confirmed[j]);
			count_down(&n->late[j]);
			count_down(&n->wait[j]);
		}
		count_down(&n->lease);
		if (n->undoing == 1 && rule(m, RULE_UNDO_DEADLINE))
			lose_memory(m, n);
		n->undoing -= n->undoing > 1;
		renew_lease(m, s, i);
		if (!n->ready || n->paused)
			continue;
		n->asks = false;
		/* In a search for safety faults, a node acts until the promises end, because its clock may be that slow. */
		if (n->lease > (m->available ? MARGIN : 0) || (m->parks && !m->grace))
			continue;
		if (m->available && !has(s->excluded, i) && is_majority_alone(m, n, running))
			s->starved |= only(i);
		lose_memory(m, n);
	}
	return true;
}

bool dies(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	if (!m->available || !s->node[i].up || s->deaths >= m->deaths)
		return false;
	s->deaths++;
	lose_memory(m, &s->node[i]);
	s->excluded |= only(i);
	return true;
}

bool reboots(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (s->reboots >= m->reboots || (m->available && n->up))
		return false;
	s->reboots++;
	lose_memory(m, n);
	n->up = true;
	for (unsigned j = 0; j < m->nodes; j++)
		if (j != i && rule(m, RULE_START))
			n->promised[j] = rule(m, RULE_GRACE_START) ? m->ticks : (uint8_t)(m->ticks - m->grace);
	for (unsigned d = 0; d < m->devices; d++)
		n->key[d].keyed = all_nodes(m);
	return true;
}

bool pauses(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	if (!runs(&s->node[i]) || s->pauses >= m->pauses)
		return false;
	s->pauses++;
	s->node[i].paused = true;
	return true;
}

bool goes_on(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!n->paused)
		return false;
	n->paused = false;
	n->asks = n->ready && !n->lease && rule(m, RULE_PAUSE);
	return true;
}

/* Rule 14.  failfastd goes on, so its promises stay. */
bool begins_undo(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i], old = *n;

	if (!runs(n) || !n->ready || n->asks || s->rejoins >= m->rejoins)
		return false;
	s->rejoins++;
	lose_memory(m, n);
	for (unsigned j = 0; j < m->nodes; j++)
		n->promised[j] = old.promised[j];
	for (unsigned d = 0; d < m->devices; d++)
		n->key[d].keyed = all_nodes(m);
	n->undoing = old.lease;
	n->since = old.since;
	n->up = !rule(m, RULE_UNDO_FIRST);
	return true;
}

bool ends_undo(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!n->undoing)
		return false;
	n->undoing = 0;
	n->up = true;
	return true;
}

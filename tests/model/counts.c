/* Changes of the values that a lease depends on: votes, takeover_time, keys on quorum devices.  Rule 7. */
#include "steps.h"

static bool no_promise_outside(const struct model *m, const struct node *n)
{
	if (!n->settled)
		return false;
	for (unsigned i = 0; i < m->nodes; i++)
		if (!has(n->members, i) && n->wait[i] > (rule(m, RULE_GRACE_OUTSIDE) ? 0 : m->grace))
			return false;
	return true;
}

bool votes_change(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	struct node before = *n;

	if (!reads_log(n) || !n->in_force || n->votes >= m->votes || (rule(m, RULE_VOTES_OUTSIDE) && !no_promise_outside(m, n)))
		return false;
	if (m->parks && n->ready && n->lease <= m->grace && rule(m, RULE_PARKED_COUNT))
		return false;
	for (unsigned j = 0; j < m->nodes; j++)
		if (has(n->members, j) && s->node[j].votes < n->votes)
			return false;
	n->votes++;
	if (!rule(m, RULE_VOTES) || recount_lease(m, s, i))
		return true;
	*n = before;
	return false;
}

bool takeover_time_shorter(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];

	if (!m->shorter || !reads_log(n) || n->shorter)
		return false;
	n->shorter = true;
	return true;
}

/* ---- quorum devices ---- */

bool device_asked(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	struct key *key = &n->key[device];

	if (!reads_log(n) || n->waits || (key->held && (n->in_force || !(key->keyed & n->behind))) || key->take || key->got ||
	    !key->usable || has(n->behind, i))
		return false;
	key->take = n->ring & ~n->behind;
	key->take_view = n->view;
	key->lives = m->alone > 0;
	key->got_since = 0;
	return true;
}

/* Beats are missing, and perhaps no messages are delivered.  Node i takes the device for itself and node b, at any time. */
bool taken_alone(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	struct key *key = &n->key[device];

	if (s->alone >= m->alone || !runs(n) || !n->ready || !key->usable || key->take || key->got)
		return false;
	s->alone++;
	key->take = only(i) | only(b);
	key->take_view = 0;
	key->lives = true;
	key->got_since = 0;
	return true;
}

bool take_heard(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	struct key *key = &n->key[device];

	if (!key->got || !runs(n))
		return false;
	key->own = key->got | (rule(m, RULE_OWN_SINCE) ? key->got_since : 0);
	key->got = key->got_since = key->lives = 0;
	return true;
}

/* The device carries out the request at any time, even if the node has crashed since.  Without a key on the device the request fails. */
bool device_taken(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	set keep = n->key[device].take;
	bool in_time = runs(n) && n->view && n->key[device].take_view == n->view;

	if (!keep)
		return false;
	n->key[device].take = 0;
	if (!has(s->on_device[device], i))
		return true;
	s->on_device[device] &= keep;
	if (n->key[device].lives)
		n->key[device].got = keep;
	if (n->key[device].race) {
		n->key[device].won = in_time ? keep : 0;
		return true;
	}
	for (unsigned j = 0; j < m->nodes; j++)
		if (in_time && same_view(n, &s->node[j])) {
			struct key *key = &s->node[j].key[device];

			key->held = true;
			key->keyed = (key->keyed & (s->node[j].in_force ? n->ring : keep)) | only(i);
		}
	return true;
}

/* Beats are missing although the ring is complete.  Node i tries to take the device for itself and node b.  A later race replaces this one. */
bool race_begins(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	set near = only(i) | only(b);

	if (s->races >= m->races || !reads_log(n) || !n->in_force || !n->ready || !n->key[device].usable || n->key[device].take ||
	    !(n->ring & ~near) || !has(n->ring, b))
		return false;
	s->races++;
	for (unsigned j = 0; j < m->nodes; j++) {
		struct key *key = &s->node[j].key[device];

		if (!same_view(n, &s->node[j]))
			continue;
		key->take_view = key->race ? 0 : key->take_view;
		key->race = key->won = key->since = 0;
	}
	n->key[device].take = near;
	n->key[device].take_view = n->view;
	n->key[device].race = true;
	return true;
}

/* All nodes deliver the result at once.  A key registered since the race began may have been written after the take, so it counts. */
bool race_won_read(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	set near = n->key[device].won, since = rule(m, RULE_KEY_SINCE) ? n->key[device].since : 0;

	if (!near || !reads_log(n))
		return false;
	n->key[device].race = n->key[device].won = n->key[device].since = 0;
	for (unsigned j = 0; j < m->nodes; j++) {
		struct key *key = &s->node[j].key[device];

		if (!same_view(n, &s->node[j]))
			continue;
		key->keyed = (key->keyed & (near | since)) | only(i);
		if (!has(near, j))
			key->said = key->counted = 0;
	}
	return true;
}

/* Before the key is registered, the disk of the node marks it as not usable. */
bool key_put(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	struct key *key = &n->key[device];

	if (!reads_log(n) || !n->in_force || has(n->behind, i) || key->said == KEY_SAID || (key->usable && has(s->on_device[device], i)) ||
	    key->got || (key->take && (key->lives || key->take_view == n->view)))       /* a node runs one operation at a time on a device */
		return false;
	for (unsigned j = 0; j < m->nodes; j++)
		if (same_view(n, &s->node[j]) && s->node[j].key[device].race)
			s->node[j].key[device].since |= only(i);
	key->usable = false;
	key->said = KEY_SAID;
	key->keyed |= only(i);
	key->counted = only(i);
	s->on_device[device] |= only(i);
	return true;
}

bool key_counted(const struct model *m, struct state *s, unsigned i, unsigned owner, unsigned device)
{
	struct node *n = &s->node[i];
	struct key *key = &s->node[owner].key[device];
	struct node before = *n;

	if (i == owner || key->said != KEY_SAID || has(key->counted, i) || !n->in_force || !reads_log(n) ||
	    !reads_log(&s->node[owner]) || !same_view(n, &s->node[owner]))
		return false;
	n->key[device].keyed |= only(owner);
	if (n->key[device].own)
		n->key[device].own |= only(owner);
	if (n->key[device].lives)
		n->key[device].got_since |= only(owner);
	if (rule(m, RULE_KEY) && !recount_lease(m, s, i)) {
		*n = before;
		return false;
	}
	key->counted |= only(i);
	return true;
}

bool key_usable(const struct model *m, struct state *s, unsigned i, unsigned b, unsigned device)
{
	struct node *n = &s->node[i];
	struct key *key = &n->key[device];

	if (!reads_log(n) || key->said != KEY_SAID || (n->members & ~key->counted) ||
	    (rule(m, RULE_KEY_OUTSIDE) && !no_promise_outside(m, n)))
		return false;
	key->usable = true;
	key->said = KEY_DONE;
	return true;
}

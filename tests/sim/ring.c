/* Rings: extended virtual synchrony as in corosync.  When the set of nodes that hear each other changes, new rings form some time later.
 * Nodes that move together from one ring to the next have delivered the same messages of the old ring before the new view.  Each node sees
 * the new view at a different moment. */
#include "sim.h"

#define STATE_LOOKED_AT 8       /* states are compared at every 8th log entry */

static struct ring *ring_ref(struct ring *r) { r->refs++; return r; }

static void ring_unref(struct ring *r)
{
	if (!r || --r->refs)
		return;
	for (size_t i = 0; i < r->len; i++)
		json_decref(r->log[i].message);
	free(r->log);
	free(r);
}

static void ring_add(struct ring *r, uint32_t from, json_t *message /* taken */)
{
	if (r->len == r->cap) {
		r->cap = r->cap ? r->cap * 2 : 64;
		r->log = xrealloc(r->log, r->cap * sizeof *r->log);
	}
	r->log[r->len++] = (struct entry) { .from = from, .message = message, .at = w.now };
}

/* Returns a copy for one component of a broken ring, which then continues separately. */
static struct ring *ring_fork(const struct ring *r)
{
	struct ring *f = xcalloc(1, sizeof *f);

	f->view = r->view;
	f->members = r->members;
	f->formed = r->formed;
	f->dead = true;
	for (size_t i = 0; i < r->len; i++) {
		ring_add(f, r->log[i].from, json_incref(r->log[i].message));
		f->log[i].at = r->log[i].at;
		f->log[i].epoch = r->log[i].epoch;
		f->log[i].digest = r->log[i].digest;
	}
	return f;
}

static void set_ring(struct ring **at, struct ring *r)
{
	struct ring *old = *at;

	*at = r ? ring_ref(r) : NULL;
	ring_unref(old);
}

void ring_forget(struct sim_node *n)
{
	set_ring(&n->ring, NULL);
	set_ring(&n->next, NULL);
	n->cursor = 0;
	n->shown = 0;
}

/* ---- sending and delivering ---- */

void wake(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!n->up || n->frozen || n->hung || !n->ring || n->cursor >= n->ring->len)
		return;
	if (n->lag_due <= w.now)
		n->lag_due = w.now + (chance(n->lag) ? rnd_range(1, 12) : rnd_upto(1));
	schedule(n->lag_due, EV_DELIVER, id, 0, NULL);
}

static void wake_ring(const struct ring *r)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (w.node[id].ring == r)
			wake(id);
}

/* Software of the next level sends message fields and messages that this level does not know. */
static void speak_of_the_future(uint32_t id, json_t *message)
{
	if (w.node[id].level == CMM_LEVEL_MIN)
		return;
	ju_set_int(message, "v", 2);
	ju_set_str(message, "future", "what nobody here understands");
	if (chance(2)) {
		json_t *unknown = ju_pack("{ss,si}", "t", chance(50) ? "rgm.future" : "future", "v", 2);

		json_array_append(w.node[id].unsent, unknown);
		json_decref(unknown);
	}
}

void multicast(uint32_t id, json_t *message)
{
	struct sim_node *n = &w.node[id];
	json_t *v;
	size_t i;

	if (w.now < w.flaps_until && !w.apart && streq(ju_str(message, "t", ""), "stored") && chance(60))
		schedule(w.now + rnd_upto(5), EV_FLAP, 0, 0, NULL);
	speak_of_the_future(id, message);
	if (n->ring && !n->ring->dead) {
		json_array_foreach(n->unsent, i, v)
			ring_add(n->ring, id, json_incref(v));
		json_array_clear(n->unsent);
		ring_add(n->ring, id, json_incref(message));
		wake_ring(n->ring);
	} else {
		ju_push(n->unsent, json_incref(message));
	}
}

static void show_view(uint32_t id, nodeset view, uint64_t ring)
{
	struct sim_node *n = &w.node[id];
	struct engine_update u;

	if (!n->up || (n->shown == view && n->shown_ring == ring))
		return;
	n->shown = view;
	n->shown_ring = ring;
	if (chance(20))
		n->slow_disk_until = w.now + 800;
	engine_view(n->engine, clock_of(n), view, ring, &u);
	take(id, &u);
	hints_wake(id);
}

/* Delivers one entry.  With -v, prints the state of the node when the president has states compared. */
static void deliver_entry(uint32_t id, struct ring *r, size_t at)
{
	struct sim_node *n = &w.node[id];
	const struct entry entry = r->log[at], *e = &entry;     /* a copy: the delivery may append to the log and move it */
	struct engine_update u;

	w.deliveries++;
	if (w.now - e->at >= n->late_ms || w.now >= n->late_until) {
		n->late_ms = w.now - e->at;
		n->late_until = w.now + 1000;
	}
	if (!e->message) {
		show_view(id, n->shown & ~node_bit(e->from), n->shown_ring);
		return;
	}
	engine_deliver(n->engine, clock_of(n), e->from, e->message, &u);
	if (at % STATE_LOOKED_AT == 0 && !u.panic[0] && !streq(ju_str(e->message, "t", ""), "beat"))
		check_same_state(id, r, &r->log[at]);
	if (w.verbose && streq(ju_str(e->message, "t", ""), "digest.mark")) {
		json_t *state = rgm_snapshot(engine_rgm(n->engine));
		json_t *tables = ccr_summary(engine_ccr(n->engine));

		ju_set_new(state, "tables", tables);
		_cleanup_free_ char *text = ju_dump(state);

		trace("node%u state %s", id, text);
		json_decref(state);
	}
	take(id, &u);
}

void deliver_next(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (w.now < n->lag_due || !n->ring || n->cursor >= n->ring->len)
		return;
	struct ring *r = ring_ref(n->ring);

	deliver_entry(id, r, n->cursor++);
	ring_unref(r);
	wake(id);
}

static void deliver_rest(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	uint64_t life = n->life;

	while (n->up && n->life == life && n->ring && n->cursor < n->ring->len) {
		struct ring *r = ring_ref(n->ring);

		deliver_entry(id, r, n->cursor++);
		ring_unref(r);
	}
}

/* ---- which nodes can form a ring together ---- */

static bool awake(uint32_t id) { return w.node[id].up && !w.node[id].frozen; }

static bool hear_each_other(uint32_t a, uint32_t b)
{
	return nodeset_has(w.hears[a], b) && nodeset_has(w.hears[b], a) && nodeset_has(w.apart, a) == nodeset_has(w.apart, b);
}

static bool fits(uint32_t id, nodeset set)
{
	for (uint32_t k = nodeset_next(set, 0); k; k = nodeset_next(set, k))
		if (!hear_each_other(id, k))
			return false;
	return true;
}

/* Totem forms rings in which all nodes hear each other.  If several such sets are possible, the seed decides. */
static void find_cliques(void)
{
	nodeset done = 0;

	for (uint32_t i = 0; i < w.nodes; i++) {
		uint32_t id = 1 + (i + (uint32_t)w.seed) % w.nodes;
		nodeset set = node_bit(id);

		if (!awake(id) || nodeset_has(done, id))
			continue;
		for (uint32_t k = 1; k <= w.nodes; k++)
			if (k != id && awake(k) && !nodeset_has(done, k) && fits(k, set))
				set |= node_bit(k);
		done |= set;
		for (uint32_t k = nodeset_next(set, 0); k; k = nodeset_next(set, k))
			w.clique[k] = set;
	}
}

void connect_all(void)
{
	w.deaf = w.mute = 0;
	for (uint32_t i = 1; i <= w.nodes; i++)
		w.hears[i] = ~(nodeset)0;
}

/* Messages that no node of this component has delivered or sent may be lost for the component. */
static void lose_end(struct ring *f, nodeset set)
{
	size_t had = 0;

	for (uint32_t k = nodeset_next(set, 0); k; k = nodeset_next(set, k))
		if (w.node[k].ring == f)
			had = MAX(had, w.node[k].cursor);
	for (size_t i = had; i < f->len; i++)
		if (nodeset_has(set, f->log[i].from))
			had = i + 1;
	had += rnd_upto(f->len - had);
	while (f->len > had)
		json_decref(f->log[--f->len].message);
}

/* A ring that has lost a member orders no more messages.  Messages in transit may reach only some of its components. */
static void break_ring(struct ring *r, nodeset set)
{
	struct ring *f = ring_ref(ring_fork(r));

	ring_ref(r);
	r->dead = true;
	for (uint32_t k = nodeset_next(set, 0); k; k = nodeset_next(set, k))
		if (w.node[k].ring == r)
			set_ring(&w.node[k].ring, f);
	if (chance(w.apart ? 80 : 50))
		lose_end(f, set);
	/* The node that holds the token may send one more message, and delivers it itself. */
	else if (f->refs > 1 && chance(60))
		for (uint32_t k = nodeset_next(set, 0); k; k = nodeset_next(set, k))
			if (w.node[k].ring == f && json_array_size(w.node[k].unsent)) {
				ring_add(f, k, json_incref(json_array_get(w.node[k].unsent, 0)));
				json_array_remove(w.node[k].unsent, 0);
				break;
			}
	ring_unref(f);
	ring_unref(r);
}

/* A process leaves in order.  The ring continues, and the others get the new view at the same place in the log. */
void ring_leave(uint32_t id)
{
	struct ring *r = w.node[id].ring;

	if (!r || r->dead)
		return;
	r->members &= ~node_bit(id);
	ring_add(r, id, NULL);
	wake_ring(r);
}

/* The timers depend on takeover_time, which can differ between nodes for a while. */
static struct cmm_timers longest_timers(void)
{
	struct cmm_timers longest = { .token_ms = 100, .consensus_ms = 120 };

	for (uint32_t id = 1; id <= w.nodes; id++)
		if (w.node[id].up && cmm_timers(engine_cmm(w.node[id].engine))->token_ms > longest.token_ms)
			longest = *cmm_timers(engine_cmm(w.node[id].engine));
	return longest;
}

uint64_t detection_ms(void) { return longest_timers().token_ms + longest_timers().consensus_ms; }

static bool has_ring(nodeset set);

/* The corosync of this node begins a gather, and the nodes that hear it follow.  If all members answer, it does not wait for the consensus. */
void force_gather(uint32_t id)
{
	struct ring *r = w.node[id].ring;
	uint64_t consensus_ms = longest_timers().consensus_ms;
	bool all_answer = r && !r->dead;

	if (!awake(id))
		return;
	if (all_answer)
		break_ring(r, r->members);
	note_gather(w.clique[id]);
	schedule(w.now + (all_answer ? rnd_range(1, 30) : rnd_range(consensus_ms, consensus_ms + 60)), EV_REFORM, 0, 0, NULL);
}

/* No node of a calm ring begins a gather before a hint, or the end of the long token. */
static void await_hint(nodeset nodes)
{
	FOR_EACH_NODE(id, nodes)
		schedule(w.now + cmm_calm_token_ms(cmm_timers(engine_cmm(w.node[id].engine))), EV_LONG_TOKEN, id, w.now, NULL);
}

/* detection: time until the remaining nodes have a new ring. */
static void changed(uint64_t detection)
{
	nodeset broken = 0, all = 0;

	note_health();
	find_cliques();
	for (uint32_t id = 1; id <= w.nodes; id++) {
		struct ring *r = w.node[id].ring;

		if (awake(id) && r && !r->dead && (r->members & ~w.clique[id])) {
			broken |= r->members & w.clique[id];
			break_ring(r, w.clique[id]);
		}
		all |= awake(id) ? node_bit(id) : 0;
	}
	if (broken && ring_is_calm() && !w.apart) {
		await_hint(all);
	} else {
		/* A lost node is detected after the token and consensus timeouts.  A new node may be detected at once. */
		FOR_EACH_NODE(id, all)
			note_gather(has_ring(w.clique[id]) ? 0 : node_bit(id));
		schedule(w.now + (broken || chance(50) ? rnd_range(detection - 30, detection + 60) : rnd_range(20, detection)),
			 EV_REFORM, 0, 0, NULL);
	}
	/* Send many requests while the president changes. */
	for (unsigned i = 0; i < 4 && !w.calm && chance(60); i++)
		schedule(w.now + rnd_upto(detection * 3 / 2), EV_ADMIN, 0, 1, NULL);
}

void component_changed(void) { changed(detection_ms()); }
void token_lost(void)        { changed(longest_timers().consensus_ms); }

/* ---- a new ring ---- */

/* Returns the nodes that come from the same old ring as id.  They recover its messages, even if they could not hear each other for a while.
 * (Only the node that held the token can have one message more, so the shorter log is always the beginning of the longer one.) */
static nodeset come_along(uint32_t id, nodeset set)
{
	uint64_t formed = w.node[id].ring ? w.node[id].ring->formed : 0;
	nodeset along = node_bit(id);

	for (uint32_t k = nodeset_next(set, 0); formed && k; k = nodeset_next(set, k)) {
		struct ring *other = w.node[k].ring;

		if (!other || other->formed != formed)
			continue;
		along |= node_bit(k);
		if (other->len > w.node[id].ring->len)
			set_ring(&w.node[id].ring, other);
	}
	return along;
}

static void form_ring(nodeset set)
{
	struct ring *r = ring_ref(xcalloc(1, sizeof *r));

	r->view = r->members = set;
	r->formed = ++w.rings;
	for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id)) {
		struct sim_node *n = &w.node[id];

		if (n->ring)
			n->ring->dead = true;   /* closed: new messages go to the next ring */
		n->hints.count++;
		n->hints.gathers = false;
		set_ring(&n->next, r);
		n->along = come_along(id, set);
		schedule(w.now + (chance(70) ? 0 : rnd_range(1, 60)), EV_SWITCH, id, ++n->switches, NULL);
	}
	ring_unref(r);
}

/* Delivers the rest of the old ring, then enters the new one.  Sometimes the node first sees a view with only the nodes that come along.  Without
 * it, the new view can have the same members as the old one, although they were separated. */
static void pass_over(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	nodeset along = n->along;
	struct ring *r = ring_ref(n->next);
	uint64_t life = n->life;
	json_t *v;
	size_t i;

	set_ring(&n->next, NULL);
	deliver_rest(id);
	if (n->up && n->life == life) {
		set_ring(&n->ring, NULL);
		n->cursor = 0;
		if (n->shown && (n->shown & ~along) && chance(30))
			show_view(id, n->shown & along, n->shown_ring);
		show_view(id, r->view, r->formed);
	}
	if (n->up && n->life == life) {
		set_ring(&n->ring, r);
		json_array_foreach(n->unsent, i, v)
			if (!r->dead)
				ring_add(r, id, json_incref(v));
		if (!r->dead)
			json_array_clear(n->unsent);
		if (r->members & ~w.clique[id])
			component_changed();    /* a member has gone meanwhile */
		wake_ring(r);
	}
	ring_unref(r);
}

/* which: number of the switch that the event belongs to; 0: the latest. */
void switch_ring(uint32_t id, uint64_t which)
{
	struct sim_node *n = &w.node[id];

	if (n->next && (!which || which == n->switches))
		pass_over(id);
}

static bool has_ring(nodeset set)
{
	struct ring *r = NULL;

	for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id)) {
		struct ring *own = w.node[id].next ? w.node[id].next : w.node[id].ring;

		if (!own || own->dead || own->members != set || (r && own != r))
			return false;
		r = own;
	}
	return true;
}

void reform(void)
{
	nodeset done = 0;

	for (uint32_t id = 1; id <= w.nodes; id++) {
		if (!awake(id) || nodeset_has(done, id))
			continue;
		done |= w.clique[id];
		/* A gather ends in a new ring, also if the node that caused it has gone again. */
		if (!has_ring(w.clique[id]) || w.node[id].hints.gathers)
			form_ring(w.clique[id]);
	}
}

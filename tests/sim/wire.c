/* The network of the lease.  failfastd of each node runs with the object code of the daemon.  Its datagrams can be lost, delayed, duplicated
 * and reordered. */
#include "sim.h"

#define SOCKET_MAX 200          /* datagrams that wait while the machine is frozen or failfastd hangs */

static uint64_t now_ns(const struct sim_node *n) { return node_clock(n, w.now) * NS_PER_MS; }

bool lease_is_over(const struct sim_node *n)
{
	return n->acts && lease_until_ns(&n->lease) <= now_ns(n);
}

bool parks(const struct sim_node *n) { return lease_parks(&n->lease) && n->load != LEASE_LOAD_UNPARKABLE; }
bool awaits_answer(const struct sim_node *n) { return lease_is_over(n) && !parks(n); }
bool is_past_deadline(const struct sim_node *n) { return lease_deadline_ns(&n->lease) && lease_deadline_ns(&n->lease) <= now_ns(n); }

const struct cmm_lease *lease_shown(struct sim_node *n)
{
	n->shown_lease.parks = parks(n);
	n->shown_lease.until_ms = lease_until_ns(&n->lease) / NS_PER_MS;
	n->shown_lease.sent_ms = lease_sent_ns(&n->lease) / NS_PER_MS;
	n->shown_lease.ended = silences_ended(&n->silences, &n->lease);
	for (uint32_t id = 1; id <= w.nodes; id++) {
		const struct silence *s = &n->silences.of[id];

		n->shown_lease.heard_ms[id] = lease_heard_ns(&n->lease, id) / NS_PER_MS;
		n->shown_lease.pause[id] = (struct cmm_pause) { s->back_ns, s->back_ns / NS_PER_MS, s->pause_ns / NS_PER_MS };
	}
	return &n->shown_lease;
}

/* ---- datagrams ---- */

static uint64_t travel_ms(void)
{
	if (w.calm || !chance(w.lossy ? 10 : 1))
		return rnd_upto(1);
	return chance(80) ? rnd_range(1, 40) : rnd_range(40, 3000);
}

static void post(const struct lease_beat *beat)
{
	struct lease_beat *copy;

	if (nodeset_has(w.deaf, beat->to) || nodeset_has(w.mute, beat->from))
		return;
	copy = xcalloc(1, sizeof *copy);
	*copy = *beat;
	schedule_data(w.now + travel_ms(), EV_DATAGRAM, beat->to, copy);
}

static void send_beat(struct sim_node *n, uint32_t to)
{
	struct lease_beat beat = lease_beat_to(&n->lease, to);

	if (to > w.nodes || !nodeset_has(w.hears[to], beat.from) || (!w.calm && chance(w.lossy ? 25 : 1)))
		return;
	post(&beat);
	if (!w.calm && chance(2))
		post(&beat);
}

static void send_beats(struct sim_node *n)
{
	lease_begin_beat(&n->lease, now_ns(n));
	FOR_EACH_NODE(to, n->lease.setting.nodes)
		send_beat(n, to);
}

void say_farewell(uint32_t id)
{
	FOR_EACH_NODE(to, w.node[id].stalled ? 0 : w.node[id].lease.setting.nodes) {
		struct lease_beat beat = silence_farewell(&w.node[id].lease, to);

		if (to <= w.nodes && nodeset_has(w.hears[to], id))
			post(&beat);
	}
}

/* ---- one turn of failfastd ---- */

/* clusterd gets the report after a short delay. */
static void report_news(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	struct lease_report report;

	if (!lease_has_news(&n->lease))
		return;
	report = lease_report(&n->lease, now_ns(n));
	if (n->reports == ARRAY_SIZE(n->report))
		return;
	n->report[n->reports++] = report;
	schedule(w.now + (chance(5) ? rnd_range(1, 60) : rnd_upto(1)), EV_REPORT, id, 0, NULL);
}

static void set_wire_timer(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	uint64_t due = lease_due_ns(&n->lease);

	lease_check(&n->lease);
	if (!due || due == n->wire_due)
		return;
	n->wire_due = due;
	schedule(from_node_clock(n, (due + NS_PER_MS - 1) / NS_PER_MS), EV_WIRE, id, due, NULL);
}

/* A node that continues after a pause must be the only one that runs its services. */
static void wake_clusterd(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	const char *rs;
	json_t *v;

	trace("node%u: its lease is valid again", id);
	n->overslept = n->waits = false;
	json_object_foreach(n->truth, rs, v)
		check_running(rs);
	catch_up(id);
}

/* The same is true of a node that was parked. */
static void freeze_or_thaw(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	const char *rs;
	json_t *v;

	n->overdue &= lease_is_over(n);
	if (n->parked == lease_is_parked(&n->lease))
		return;
	n->parked = !n->parked;
	trace("node%u %s", id, n->parked ? "parks" : "goes on");
	w.parkings += n->parked;
	if (n->parked)
		check_end(id, "it parks");
	json_object_foreach(n->truth, rs, v)
		check_running(rs);
}

void wire_turn(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	char reason[LEASE_REASON_MAX];
	enum lease_verdict verdict;

	if (n->stalled)
		return;
	if (lease_beat_due(&n->lease, now_ns(n)))
		send_beats(n);
	verdict = lease_judge(&n->lease, now_ns(n), reason);
	if (verdict == LEASE_ASK) {
		trace("node%u: its lease is over, it asks", id);
		send_beats(n);
	} else if (verdict == LEASE_OVER) {
		check_end(id, reason);
		say_farewell(id);
		crash(id, reason);
		return;
	}
	freeze_or_thaw(id);
	report_news(id);
	set_wire_timer(id);
	if (n->waits && !awaits_answer(n))
		wake_clusterd(id);
}

/* due 0: run now. */
void wire_timer(uint32_t id, uint64_t due)
{
	if (due && w.node[id].wire_due != due)
		return;
	w.node[id].wire_due = 0;
	wire_turn(id);
}

static void receive(struct sim_node *n, const struct lease_beat *beat)
{
	silences_hear(&n->silences, &n->lease, now_ns(n), beat);
	if (beat->incarnation)
		n->hints.heard_ms[beat->from] = node_clock(n, w.now);
	if (lease_receive(&n->lease, now_ns(n), beat))
		send_beat(n, beat->from);
}

void datagram(uint32_t id, struct lease_beat *beat /* taken */)
{
	struct sim_node *n = &w.node[id];

	if (n->frozen || n->stalled) {
		if (n->waiting_datagrams < SOCKET_MAX)
			n->socket[n->waiting_datagrams++] = *beat;
	} else {
		receive(n, beat);
		wire_turn(id);
	}
	free(beat);
}

#define ANSWER_MS 12u                   /* src/node/clusterd/leaselink.c */
#define PARKING_MS 500u

/* clusterd checks the lease at its end, and first gives failfastd some time to answer. */
static void schedule_watch(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	schedule(MAX(from_node_clock(n, lease_shown(n)->until_ms), w.now) + (parks(n) ? PARKING_MS : ANSWER_MS), EV_WATCH, id, 0, NULL);
}

/* The machine or failfastd runs again: first read the datagrams in the socket, then check the deadlines. */
void wire_thaw(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	n->overdue = is_past_deadline(n);
	if (n->stalled) {
		n->overslept = n->waits = awaits_answer(n);
		schedule_watch(id);
		return;
	}
	for (size_t i = 0; i < n->waiting_datagrams; i++)
		receive(n, &n->socket[i]);
	n->waiting_datagrams = 0;
	n->overslept = n->waits = awaits_answer(n);
	wire_turn(id);
}

/* ---- clusterd's side ---- */

void tell_failfastd(uint32_t id, const struct engine_update *u)
{
	struct sim_node *n = &w.node[id];
	const struct cmm *cmm = engine_cmm(n->engine);
	bool changed = u->acts != n->acts || u->load != n->load;

	n->acts = u->acts;
	n->load = u->load;
	if (n->stalled && u->acts && changed)
		schedule_watch(id);
	if (n->stalled)                 /* the message waits in the socket */
		return;
	if (u->tell_setting) {
		struct lease_setting setting = cmm_lease_setting(cmm);

		lease_set(&n->lease, now_ns(n), &setting);
	}
	if (u->tell_members) {
		struct lease_members members = cmm_lease_members(cmm);

		lease_stop_others(&n->lease, &members);
	}
	if (u->tell_count)
		lease_recount(&n->lease, now_ns(n), cmm_lease_count(cmm));
	lease_set_load(&n->lease, u->load);
	lease_act(&n->lease, u->acts);
	schedule(w.now, EV_WIRE, id, 0, NULL);
}

/* ---- failfastd hangs: clusterd ends the node ---- */

void watch_lease(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (n->stalled && lease_is_over(n) && !n->parked)
		crash(id, "clusterd: the lease is over, and failfastd has not ended this node");
}

void stall(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!n->up || n->frozen || n->hung || n->stalled)
		return;
	trace("failfastd of node%u hangs", id);
	n->stalled = true;
	note_health();
	if (n->acts)
		schedule_watch(id);
	schedule(w.now + rnd_range(20, 3000), EV_UNSTALL, id, 0, NULL);
}

/* "all" has the same effect as all messages that clusterd has sent meanwhile. */
void unstall(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	struct engine_update all = { .tell_setting = true, .tell_members = true, .tell_count = true, .acts = n->acts, .load = n->load };
	bool waited = n->waits;

	if (!n->stalled)
		return;
	trace("failfastd of node%u goes on", id);
	n->stalled = false;
	tell_failfastd(id, &all);
	note_health();
	if (!n->frozen)
		wire_thaw(id);
	if (waited && !n->waits && !n->frozen && !n->hung && n->up)     /* the answers were already in the socket */
		catch_up(id);
}

/* clusterd reads the oldest report. */
void reported(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	struct lease_report report = n->report[0];
	struct engine_update u;

	assert(n->reports);
	memmove(n->report, n->report + 1, --n->reports * sizeof n->report[0]);
	engine_lease(n->engine, clock_of(n), &report, &u);
	take(id, &u);
}

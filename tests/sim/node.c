/* A simulated node: carries out the requests of its engine, runs methods, boots and crashes. */
#include "core/rgm/message.h"
#include "sim.h"

uint64_t node_clock(const struct sim_node *n, uint64_t at)
{
	return (uint64_t)((int64_t)at + (int64_t)at * n->drift_ppm / 1000000 + n->skew);
}

uint64_t from_node_clock(const struct sim_node *n, uint64_t t)
{
	int64_t x = ((int64_t)t - n->skew) * 1000000 / (1000000 + n->drift_ppm) + 1;

	return x < 0 ? 0 : (uint64_t)x;
}

struct engine_time clock_of(struct sim_node *n)
{
	return (struct engine_time) { .mono_ms = node_clock(n, w.now), .wall_ms = 1700000000000 + (int64_t)w.now + n->wall_step,
				      .lease = lease_shown(n) };
}

static bool ends(const struct sim_node *n, uint64_t at_ms)
{
	char reason[FF_REASON_MAX];

	return ff_core_due(&n->failfastd, at_ms * NS_PER_MS, reason);
}

static void run_method(uint32_t id, const json_t *run)
{
	struct sim_node *n = &w.node[id];
	const char *method = ju_str(run, "method", ""), *rs = ju_str(run, "rs", "");
	char key[24];

	(void)snprintf(key, sizeof key, "%" PRIi64, ju_int(run, "run", 0));
	ju_set_new(n->running, key, json_deep_copy(run));
	trace("node%u runs %s of %s%s", id, method, rs, ju_bool(run, "round", false) ? " in a round" : "");
	check_service(id, run);
	w.runs++;
	if (ju_bool(run, "round", false) || ju_bool(run, "last", false)) {      /* it has no effect on the real state of the resource */
		schedule(w.now + rnd_range(1, 20), EV_RAN, id, (uint64_t)ju_int(run, "run", 0), NULL);
		return;
	}
	check_start(id, rs, method);
	check_storage_method(id, rs, method);
	kernel_method_begins(id, rs, method);
	binding_method_begins(id, rs, method);
	job_method_begins(id, rs, method);
	service_method_begins(id, rs, method);
	standby_method_begins(rs, method);
	if (streq(method, "Start") || streq(method, "Prenet_start")) {
		ju_set_bool(n->truth, rs, true);
		check_running(rs);
		check_load(id);
	} else if (streq(method, "Fini")) {
		json_object_del(n->prepared, rs);
	} else if (streq(method, "Stop")) {
		if (ju_bool(n->serving, rs, false))
			note_served(id, rs);
		json_object_del(n->serving, rs);
	}
	uint64_t from = w.now + slow_plan_method(id, rs, method) + drain_method_begins(id, run);

	schedule(from + (chance(5) ? rnd_range(100, 900) : rnd_range(1, 20)), EV_RAN, id, (uint64_t)ju_int(run, "run", 0), NULL);
}

/* A killed Start fails.  A killed Stop still succeeds, because only the stops of storage can fail. */
static void kill_method(uint32_t id, uint64_t run)
{
	char key[24];
	json_t *r;

	(void)snprintf(key, sizeof key, "%" PRIu64, run);
	r = json_object_get(w.node[id].running, key);
	if (!r)
		return;
	ju_set_bool(r, "killed", true);
	trace("node%u kills %s of %s", id, ju_str(r, "method", ""), ju_str(r, "rs", ""));
	schedule(w.now + rnd_range(0, 3), EV_RAN, id, run, NULL);
}

static void set_alarms(uint32_t id, const struct engine_update *u)
{
	struct sim_node *n = &w.node[id];

	tell_failfastd(id, u);
	if (u->timer_ms && u->timer_ms != n->timer_due) {
		n->timer_due = u->timer_ms;
		schedule(from_node_clock(n, u->timer_ms), EV_TIMER, id, u->timer_ms, NULL);
	}
}

static void carry_out(uint32_t id, const struct engine_update *u)
{
	struct sim_node *n = &w.node[id];
	json_t *v;
	size_t i;

	set_alarms(id, u);
	json_array_foreach(u->store, i, v)
		ju_push(n->queue, json_incref(v));
	json_array_foreach(u->send, i, v) {
		if (streq(ju_str(v, "t", ""), "dead"))
			check_dead(id, v);
		else if (streq(ju_str(v, "t", ""), "ready"))
			check_ready(id, v);
		multicast(id, v);
	}
	json_array_foreach(u->device, i, v)
		if (!start_container_request(id, v))
			start_device_op(id, v);
	json_array_foreach(u->fence, i, v)
		start_fence(id, v);
	json_array_foreach(u->run, i, v)
		if (!start_container_method(id, v))
			run_method(id, v);
	json_array_foreach(u->kill, i, v)
		kill_method(id, (uint64_t)ju_int(v, "run", 0));
	json_array_foreach(u->answer, i, v)
		acknowledge(id, v);
	start_storage(id);
}

/* A node leaves in order.  No resource may still run there. */
static void go_away(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (json_object_size(n->truth))
		fail("node%u leaves in order, but a resource still runs there", id);
	ff_core_goodbye(&n->failfastd, n->failfast_slot);
	if (ff_core_count(&n->failfastd) || ff_core_deadline(&n->failfastd))
		fail("node%u leaves in order, but failfastd would still end it", id);
	trace("node%u leaves in order", id);
	w.confirmed &= !json_array_size(n->queue);      /* it does not wait for its disk, so the note of a confirmation can be lost */
	ring_leave(id);
	node_off(n);
	component_changed();
	schedule(w.now + rnd_range(800, 6000), EV_BOOT, id, 0, NULL);
}

/* The node ends its incarnation without a reboot.  That kills processes, and undoes what the plan has. */
static void rejoin(uint32_t id, const char *why, const json_t *plan)
{
	struct sim_node *n = &w.node[id];
	uint64_t boots_at;
	bool in_time;

	trace("node%u REJOINS: %s", id, why);
	if (strstr(why, "went on without"))
		check_end(id, why);
	if (n->stalled) {
		crash(id, "its failfastd hangs");
		return;
	}
	if (json_array_size(n->queue) && chance(50))
		write_disk(n, json_array_get(n->queue, 0));
	settle_bundles(n);
	ring_leave(id);
	say_farewell(id);
	boots_at = kernel_begin_undo(id, plan, &in_time);
	node_off(n);
	n->rejoins = n->lease.rejoined = in_time;
	component_changed();
	schedule(boots_at, EV_BOOT, id, 0, NULL);
	w.rejoins++;
}

void leave(uint32_t id)
{
	struct engine_update u;

	engine_leave(w.node[id].engine, clock_of(&w.node[id]), &u);
	take(id, &u);
}

static void note_held(struct sim_node *n)
{
	const struct cmm *cmm = engine_cmm(n->engine);
	const struct cmm_membership *ms = cmm_membership(cmm);

	n->held = ms->epoch == n->held_epoch ? n->held : 0;
	n->held_epoch = ms->epoch;
	n->held |= ms->held;
	for (uint32_t q = 1; q <= DEVICES_MAX; q++)
		n->held |= cmm_device(cmm, q).held ? (uint64_t)1 << q : 0;
}

void take(uint32_t id, struct engine_update *update)
{
	struct engine_update u = *update;
	struct sim_node *n = &w.node[id];
	json_t *v;
	size_t i;

	*update = (struct engine_update) { 0 };
	if (!u.panic[0] && !u.stop[0] && !u.rejoin[0]) {
		engine_check(n->engine, true);
		check_watcher(id, u.journal);
		check_observer(id);
		check_level(id);
	}
	if (w.verbose)
		json_array_foreach(u.notes, i, v)
			trace("node%u: %s", id, ju_str(v, "text", ""));
	json_array_foreach(u.journal, i, v)
		check_epoch(id, v);
	/* A table changes only together with a storage request, unless the disk is busy or has failed. */
	if ((u.store || json_array_size(n->queue) || n->disk_fault) && engine_is_ready(n->engine)) {
		check_no_lost_update(id);
		check_whole(id);
		check_disks(id);
	}
	note_held(n);
	note_health();
	if (cmm_config_votes(engine_cmm(n->engine))->generation != n->votes.generation) {
		/* takeover_time changed: the ring uses the new timers at once, but the current lease still has the old length. */
		if (cmm_config_votes(engine_cmm(n->engine))->takeover_ms != n->votes.takeover_ms)
			n->well_since = w.now;
		n->votes = *cmm_config_votes(engine_cmm(n->engine));
	}
	if (u.left) {
		carry_out(id, &u);
		go_away(id);
	} else if (u.stop[0]) {
		trace("node%u stops: %s", id, u.stop);
		go_away(id);
	} else if (u.rejoin[0]) {
		rejoin(id, u.rejoin, u.undo);
	} else if (u.withdraw) {
		if (!w.mixed_levels || engine_is_ready(n->engine))
			fail("node%u withdraws, but it is a member or all nodes have the same software", id);
		trace("node%u withdraws; it gets other software", id);
		go_away(id);
	} else if (u.panic[0]) {
		bool is_of_disk = strstr(u.panic, "Cannot write table") || strstr(u.panic, "Cannot make epoch");

		if (strstr(u.panic, "state of this node differs") || is_of_disk)
			fail("node%u: %s", id, u.panic);
		if (strstr(u.panic, "went on without"))
			check_end(id, u.panic);
		if (w.calm && !has_public_network(id) && !n->cable_struck && strstr(u.panic, "lost all public networks")) {
			n->cable_struck = true;
			w.cable_struck_at = w.now;
		}
		say_farewell(id);
		crash(id, u.panic);
	} else {
		carry_out(id, &u);
	}
	engine_update_done(&u);
}

void node_off(struct sim_node *n)
{
	n->up = n->frozen = n->hung = n->stalled = n->acts = n->parked = n->overdue = n->rejoins = n->has_thing = false;
	n->load = LEASE_LOAD_UNPARKABLE;
	n->life++;
	containers_off((uint32_t)(n - w.node));
	database_off((uint32_t)(n - w.node));
	n->watcher = watcher_free(n->watcher);
	n->observed = observed_free(n->observed);
	n->engine = engine_free(n->engine);
	ring_forget(n);
	for (uint32_t q = 0; q < QUEUES; q++) {
		json_decref(n->device_ops[q]);
		n->device_ops[q] = NULL;
	}
	json_array_clear(n->queue);
	json_array_clear(n->unsent);
	json_object_clear(n->running);
	for (const char *rs = json_object_iter_key(json_object_iter(n->serving)); rs;
	     rs = json_object_iter_key(json_object_iter_next(n->serving, json_object_key_to_iter(rs))))
		note_served((uint32_t)(n - w.node), rs);
	json_object_clear(n->truth);
	json_object_clear(n->serving);
	json_object_clear(n->prepared);
	n->timer_due = n->wire_due = n->lag_due = n->queue_due = 0;
	n->waiting_datagrams = n->reports = 0;
	n->overslept = n->waits = false;
	lease_leave(&n->lease);
}

void crash(uint32_t id, const char *why)
{
	struct sim_node *n = &w.node[id];

	n->undone_at = 0;
	if (!n->up)
		return;
	trace("node%u DIES: %s", id, why);
	/* Two failures at once: failfastd hangs and the node crashes.  One lease is too short for both, so no node counts as healthy before now. */
	for (uint32_t k = 1; n->stalled && !strstr(why, "failfastd has not ended") && k <= w.nodes; k++)
		w.node[k].well_since = w.now;
	/* The write in progress may or may not have reached the disk; later writes have not. */
	if (json_array_size(n->queue) && chance(50))
		write_disk(n, json_array_get(n->queue, 0));
	if (n->platter)
		disk_forgets(id);
	lose_unsynced(n);
	settle_bundles(n);      /* its next boot does that first; the checks read the disk meanwhile */
	node_off(n);
	if (w.scsi2 && chance(50))              /* some disks do not notice that the holder is gone */
		lose_reservation(id);
	component_changed();
	schedule(w.now + (chance(85) || w.calm ? rnd_range(800, 6000) : rnd_range(6000, 15000)), EV_BOOT, id, 0, NULL);
	w.deaths++;
}

static bool somebody_forgot(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (ju_bool(w.node[id].disk, "amnesia", false))
			return true;
	return false;
}

/* Damages the table of a group on this disk.  Only one node at a time, so that the other nodes still have the table. */
static void let_a_table_rot(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	char table[32];

	if (!w.rot || w.calm || !chance(10) || somebody_forgot())
		return;
	(void)snprintf(table, sizeof table, "rgm_rg_g%u", (unsigned)rnd_upto(GROUPS));
	json_object_del(n->disk, table);
	ju_set_bool(n->disk, "amnesia", true);
	trace("node%u finds %s damaged", id, table);
}

static void load_disk(struct sim_node *n, uint32_t id)
{
	struct engine_config config = { .self = id, .incarnation = n->incarnation, .epoch = (uint64_t)ju_int(n->disk, "epoch", 0),
					.keys = (uint64_t)ju_int(n->disk, "keys", 0), .synced = (uint64_t)ju_int(n->disk, "synced", 0),
					.seen = (uint64_t)ju_int(n->disk, "seen", 0),
					.seen_stamp = (uint64_t)ju_int(n->disk, "seen_stamp", 0), .clean = (nodeset)ju_int(n->disk, "clean", 0),
					.level_min = n->level > CMM_LEVEL ? n->level : CMM_LEVEL_MIN, .level_max = n->level, .more = tally_core(id) };
	const char *name;
	json_t *text, *data;
	struct err err = { 0 };
	uint64_t gen;
	void *tmp;

	json_object_foreach_safe(n->disk, tmp, name, text)
		if (strstr(name, ".intent"))    /* the other nodes decide whether an uncommitted change is valid */
			json_object_del(n->disk, name);
	n->engine = engine_new(&config);
	json_object_foreach(n->disk, name, text) {
		if (!json_is_string(text) || strstr(name, ".intent") || is_history(name))
			continue;
		if (ccr_parse(json_string_value(text), strlen(json_string_value(text)), &gen, &data, &err) < 0) {
			fail("node%u: table %s on the disk: %s", id, name, err.text);
			continue;
		}
		engine_load(n->engine, name, gen, data);
		json_decref(data);
	}
	load_history(n);
	if (!n->forgotten && !ju_bool(n->disk, "amnesia", false))
		check_whole(id);
	if (ju_bool(n->disk, "amnesia", false))
		engine_has_amnesia(n->engine);
	if (engine_start(n->engine, &err) < 0)
		fail("node%u cannot start: %s", id, err.text);
	else
		n->votes = *cmm_config_votes(engine_cmm(n->engine));
}

bool has_public_network(uint32_t id) { return (w.seed + id + w.node[id].net) % 5 != 0; }
bool reports_impairment(uint32_t id) { return w.seed % 4 == 3 && (w.seed / 4 + id + w.node[id].net) % 3 == 0; }

/* Reports the networks of a node; each report has a new adapter name.  Its cable may be out, and it may be impaired. */
void say_net(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	_cleanup_free_ char *name = xasprintf("eth%u", ++n->net);
	json_t *report = ju_pack("{s{},s[{ss,sb}]}", "links", "adapters", "name", name, "up", has_public_network(id));
	struct engine_update u;

	if (reports_impairment(id))
		ju_set_new(report, "impairments", ju_pack("[{ss}]", "kind", impairment_codes[1 + (w.seed + n->net) % (IMPAIRMENT_COUNT - 1)]));
	engine_net(n->engine, clock_of(n), report, &u);
	json_decref(report);
	take(id, &u);
	if (n->up && is_watched(id)) {  /* an alert program reports the change */
		engine_receipt(n->engine, clock_of(n), "mail", name, &u);
		take(id, &u);
	}
}

void boot(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (n->up || w.now < n->undone_at)      /* the undo is followed by a start of its own */
		return;
	if (id == w.absent && w.now < w.absent_until) {
		schedule(w.absent_until, EV_BOOT, id, 0, NULL);
		return;
	}
	database_boots(id);
	n->up = true;
	n->life++;
	n->level = !w.mixed_levels || w.calm || chance(65) ? CMM_LEVEL : chance(75) ? CMM_LEVEL_MIN : CMM_LEVEL + 1;
	n->level_in_force = 0;
	n->incarnation = w.now + 1;
	if (!n->rejoins) {
		/* Up to 0.5 % fast or slow, in half of the cases exactly 0.5 %. */
		n->drift_ppm = chance(50) ? (int64_t)rnd_range(0, 10000) - 5000 : chance(50) ? 5000 : -5000;
		n->skew = (int64_t)rnd_range(1000, 100000);
		n->silences = (struct silences) { 0 };
		lease_init(&n->lease, node_clock(n, w.now) * NS_PER_MS);
	}
	n->lag = chance(10) ? 40 : 3;
	n->slow_disk_until = chance(10) ? w.now + 2000 : 0;
	n->litter = false;
	n->failfastd = (struct ff_core) { 0 };
	n->failfast_slot = ff_core_register(&n->failfastd, 0, "clusterd", 0);
	trace("node%u boots with software of level %u", id, n->level);
	let_a_table_rot(id);
	load_disk(n, id);
	if (w.failure[0])
		return;
	say_net(id);
	hints_begin(id);
	component_changed();
}

void ran(uint32_t id, uint64_t run)
{
	struct sim_node *n = &w.node[id];
	char key[24];
	json_t *r, *result;
	_cleanup_free_ char *output = NULL;
	const char *method, *rs;
	struct engine_update u;
	int code;

	(void)snprintf(key, sizeof key, "%" PRIu64, run);
	r = json_object_get(n->running, key);
	if (!r)
		return;
	method = ju_str(r, "method", "");
	rs = ju_bool(r, "round", false) || ju_bool(r, "last", false) ? "" : ju_str(r, "rs", "");
	if (database_method_waits(id, run, rs, method, ju_bool(r, "killed", false)) ||
	    service_method_waits(id, run, rs, method, ju_bool(r, "killed", false)))
		return;
	kernel_method_ends(id, rs, method);
	if (n->up)
		binding_method_ends(id, rs, method);
	if (!n->up)
		return;
	code = !w.calm && streq(method, "Start") && (chance(3) || ju_bool(r, "killed", false)) ? 1 : 0;
	code |= streq(method, "Start") && service_start_fails(id, rs);
	if (streq(method, NODECHECK))
		code = chance(20) && !(w.calm && has_database()) && !w.rolls;   /* an operation without a mishap must succeed */
	else if (!end_storage_method(id, rs, method))
		code = 1;
	else if (streq(method, "Postnet_stop") || streq(method, "Stop"))
		json_object_del(n->truth, rs);
	if (streq(method, "Start") && code == 0)
		ju_set_bool(n->serving, rs, true);
	if (streq(method, "Init") || streq(method, "Boot")) {
		ju_set_bool(n->prepared, rs, true);
		code = chance(10);
	}
	output = end_database_method(id, run, &code);
	json_object_del(n->running, key);
	result = ju_pack("{si,sb,ss,sf}", "exit", code, "timed_out", 0, "output", output ?: "", "ms", 5.0);
	engine_ran(n->engine, clock_of(n), run, result, &u);
	json_decref(result);
	take(id, &u);
}

/* clusterd crashes, so nothing can stop the resources of this node: failfastd must end the node. */
void daemon_dies(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!n->up || n->frozen || n->stalled)
		return;
	ff_core_lost(&n->failfastd, n->failfast_slot, node_clock(n, w.now) * NS_PER_MS);
	if (!ends(n, node_clock(n, w.now)))
		fail("node%u goes on without its clusterd", id);
	crash(id, "failfastd: clusterd crashed");
}

/* hangs: clusterd stops renewing its watchdog, so failfastd ends the node after HANG_MS.  Otherwise cancels that deadline. */
void watch_clusterd(uint32_t id, bool hangs)
{
	struct sim_node *n = &w.node[id];
	uint64_t now = node_clock(n, w.now), end = hangs ? now + HANG_MS : 0;

	ff_core_lease(&n->failfastd, n->failfast_slot, now * NS_PER_MS, end * NS_PER_MS);
	if (end)
		schedule(from_node_clock(n, end), EV_FAILFAST, id, 0, NULL);
}

void failfast(uint32_t id)
{
	if (ends(&w.node[id], node_clock(&w.node[id], w.now)))
		crash(id, "failfastd: clusterd hangs");
}

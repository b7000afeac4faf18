#include "engine_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/infrastructure.h"
#include "core/dev/disktable.h"
#include "core/rgm/message.h"
#include "unit_message.h"

struct engine_world w;

static const char rtr[] =
	"RESOURCE_TYPE = app; VENDOR_ID = T; RT_BASEDIR = /opt/t; FAILOVER = TRUE; API_VERSION = 2;\n"
	"START = start; STOP = stop;\n";


static bool hears(uint32_t id, uint32_t other)
{
	if (id != other && (w.unheard & (node_bit(id) | node_bit(other))))
		return false;
	return id <= NODES && other <= NODES && w.engine[id] && w.engine[other] && !w.panic[id][0] && !w.panic[other][0];
}

struct engine_time at(uint32_t id)
{
	return (struct engine_time) { .mono_ms = w.now, .wall_ms = 1700000000000 + (int64_t)w.now + w.wall_step[id], .lease = wire_shown(id, hears) };
}

const char *next_on_disk(uint32_t id)
{
	return ju_str(json_array_get(w.disk[id], 0), "op", "");
}

void finish_request(uint32_t id)
{
	json_t *request = json_incref(json_array_get(w.disk[id], 0));
	bool broken = w.broken[id] && streq(w.broken[id], next_on_disk(id));
	struct engine_update next;

	json_array_remove(w.disk[id], 0);
	engine_stored(w.engine[id], at(id), request, broken ? "it is full" : NULL, &next);
	json_decref(request);
	take(id, &next);
}

void work_disk(uint32_t id)
{
	while (w.engine[id] && json_array_size(w.disk[id]) && !(w.stuck[id] && streq(w.stuck[id], next_on_disk(id))))
		finish_request(id);
}

void unstick(uint32_t id)
{
	w.stuck[id] = NULL;
	work_disk(id);
}

/* As src/node/quorum/reserve.c.  False: the disk does not let the node in. */
static bool scsi2_acts(uint32_t id, const char *op, const json_t *request)
{
	bool reserves = ju_bool(request, "protect", false);

	if (!nodeset_has(w.keys, id) && (ju_bool(request, "force", false) || (reserves && streq(op, "take")))) {
		w.keys = N23;
		w.resets++;
	}
	if (nodeset_has(w.keys, id) && (reserves || streq(op, "register") || streq(op, "scrub")))
		w.keys = reserves ? node_bit(id) : N23;
	return nodeset_has(w.keys, id);
}

void disk_acts(uint32_t id)
{
	json_t *work = w.held_work[id], *request, *result;
	struct engine_update u;
	size_t i;

	w.held_work[id] = json_array();
	json_array_foreach(work, i, request) {
		const char *op = ju_str(request, "op", "");
		bool preempted = streq(op, "take") && !nodeset_has(w.keys, id);

		if (text_after(op, "scsi2_"))
			preempted = !scsi2_acts(id, text_after(op, "scsi2_"), request) && !streq(op, "scsi2_check");
		else if (streq(op, "register"))
			w.keys |= node_bit(id);
		else if (streq(op, "take") && !preempted)
			w.keys &= nodeset_from_json(ju_arr(request, "keep"));
		result = ju_pack("{ss,ss,so}", "result", preempted ? "preempted" : "ok", "text", "", "keys",
				 nodeset_to_json(w.scsi2 ? w.keys & node_bit(id) : w.keys));
		engine_device(w.engine[id], at(id), request, result, &u);
		json_decref(result);
		take(id, &u);
	}
	json_decref(work);
}

/* All requests to disks, devices and methods succeed at once, unless a test says otherwise. */
void take(uint32_t id, struct engine_update *update)
{
	struct engine_update u = *update, next;
	json_t *v, *result;
	size_t i;

	if (!u.panic[0] && !u.rejoin[0] && !u.stop[0])
		engine_check(w.engine[id], true);
	if (u.panic[0] || u.rejoin[0]) {
		w.rejoined |= u.rejoin[0] ? node_bit(id) : 0;
		(void)snprintf(w.panic[id], sizeof w.panic[id], "%s", u.panic);
		engine_update_done(&u);
		return;
	}
	wire_tell(id, w.now, engine_cmm(w.engine[id]), &u);
	w.left |= u.left;
	json_array_foreach(u.send, i, v)
		ju_push(w.log, ju_pack("[I,O]", (json_int_t)id, v));
	json_array_foreach(u.device, i, v) {
		if (streq(ju_str(v, "op", ""), "watch"))
			continue;       /* no disk is ever plugged in */
		ju_push(w.held_work[id], json_incref(v));
		if (!nodeset_has(w.held, id))
			disk_acts(id);
	}
	json_array_foreach(u.notes, i, v)
		w.noted_error |= streq(ju_str(v, "level", ""), "error");
	json_array_foreach(u.answer, i, v) {
		json_decref(w.answer);
		w.answer = json_incref(v);
	}
	json_array_foreach(u.store, i, v)
		json_array_append(w.disk[id], v);
	work_disk(id);
	w.runs += (unsigned)json_array_size(u.run);
	json_array_foreach(u.run, i, v) {
		result = ju_pack("{si,sb,ss,sf}", "exit", 0, "timed_out", 0, "output", "", "ms", 1.0);
		engine_ran(w.engine[id], at(id), (uint64_t)ju_int(v, "run", 0), result, &next);
		json_decref(result);
		take(id, &next);
	}
	engine_update_done(&u);
}

void deliver(uint32_t id, uint32_t from, json_t *m)
{
	struct engine_update u;

	if (!w.engine[id] || w.panic[id][0] || nodeset_has(w.rejoined, id))
		return;
	if (w.keep && streq(w.keep, ju_str(m, "t", "")))
		json_array_append(w.kept, m);
	engine_deliver(w.engine[id], at(id), from, complete_message(rgm_messages, m), &u);
	take(id, &u);
}

static nodeset view_of(uint32_t id)
{
	return w.engine[id] ? cmm_view(engine_cmm(w.engine[id])) : 0;
}

void deliver_to_all(json_t *entry)
{
	uint32_t from = (uint32_t)json_integer_value(json_array_get(entry, 0));
	json_t *m = json_array_get(entry, 1);
	bool snapshot = streq(ju_str(m, "t", ""), "snap");

	if (snapshot && w.before_snapshot) {
		json_t *before = TAKE_PTR(w.before_snapshot);

		deliver_to_all(before);
		json_decref(before);
	}
	if (snapshot) {
		json_decref(w.snapshot);
		w.snapshot = json_deep_copy(m);
	}
	for (uint32_t id = 1; id <= NODES; id++)
		if (view_of(id) == view_of(from) && (!snapshot || !nodeset_has(w.missing_snapshots, id)))
			deliver(id, from, m);
}

static void work_failfastd(uint32_t id)
{
	struct lease_report report;
	struct engine_update u;

	for (enum wire_work work; (work = wire_work(id, w.now, hears, &report));)
		if (work == WIRE_REPORT) {
			engine_lease(w.engine[id], at(id), &report, &u);
			take(id, &u);
		}
}

void run_for(uint64_t ms)
{
	for (uint64_t end = w.now + ms; w.now < end; w.now += 10) {
		FOR_EACH_UP(id)
			work_failfastd(id);
		FOR_EACH_UP(id) {
			struct engine_update u;

			engine_timer(w.engine[id], at(id), &u);
			take(id, &u);
		}
		for (unsigned n = 0; n < 200 && json_array_size(w.log) && !w.log_stands; n++) {
			json_t *e = json_incref(json_array_get(w.log, 0));

			json_array_remove(w.log, 0);
			deliver_to_all(e);
			json_decref(e);
		}
	}
}

/* A new view drops the messages that were not delivered yet. */
void view(nodeset set)
{
	json_array_clear(w.log);
	FOR_EACH_UP(id) {
		struct engine_update u;

		if (!nodeset_has(set, id))
			continue;
		engine_view(w.engine[id], at(id), set, 1, &u);
		take(id, &u);
	}
}

static void load(uint32_t id, const char *table, uint64_t gen, json_t *data /* taken */)
{
	engine_load(w.engine[id], table, gen, data);
	json_decref(data);
}

void power_off(uint32_t id)
{
	w.engine[id] = engine_free(w.engine[id]);
	json_array_clear(w.disk[id]);
	json_array_clear(w.held_work[id]);
}

static json_t *infrastructure(void)
{
	json_t *table = ju_pack("{ss,ss}", "cluster.name", "c", "cluster.properties.takeover_time", "640");

	ju_set_new(table, "cluster.properties.level", json_sprintf("%u", w.stored_level ?: CMM_LEVEL_MIN));
	if (w.policy)
		infra_set_cluster(table, CLUSTER_FENCING_POLICY, w.policy);
	if (w.heartbeat_ms) {
		_cleanup_free_ char *ms = xasprintf("%u", w.heartbeat_ms);

		infra_set_cluster(table, CLUSTER_HEARTBEAT_MS, ms);
	}
	for (unsigned id = 1; id <= w.nodes; id++) {
		_cleanup_free_ char *name = xasprintf("n%u", id);

		infra_set_node(table, id, NODE_NAME, name);
		infra_set_node(table, id, NODE_VOTES, id == 3 ? w.votes_of_3 : "1");
		infra_set_node(table, id, NODE_DEFAULT_VOTES, id == 3 ? "3" : "1");
	}
	return table;
}

void boot(uint32_t id)
{
	const struct engine_config config = { .self = id, .incarnation = ++w.boots, .level_min = CMM_LEVEL_MIN, .level_max = w.level_max };
	bool newer = nodeset_has(w.newer, id);
	struct err err = { 0 };

	w.engine[id] = engine_new(&config);
	wire_boot(id, w.now);
	load(id, "infrastructure", 1, infrastructure());
	if (w.scsi2)
		load(id, DISKTABLE, 1, ju_pack("{ss,ss,ss,ss,ss}", "1.name", "d1", "1.type", "scsi3", "1.nodes", "n2,n3", "1.place.path", "/d1",
					       "1.default_fencing", "scsi2"));
	else if (w.shared_disk)
		load(id, DISKTABLE, 1, ju_pack("{ss,ss,ss,ss}", "1.name", "d1", "1.type", "scsi3", "1.nodes", "n1,n2,n3,n4,n5", "1.place.path",
					       "/d1"));
	load(id, "rgm_rt_T.app", 1, ju_pack("{ss,ss,ss}", "rtr", rtr, "path", "/x", "installed_nodes", ""));
	load(id, "rgm_rg_g", newer ? 2 : 1, ju_pack("{ss,ss,ss,ss,ss}", "rg.managed", "TRUE", "rg.prop.RG_description",
						    newer ? "newer" : "older", "rs.a.type", "T.app", "rs.a.enabled", "TRUE",
						    "rs.a.monitored", "TRUE"));
	assert_int_equal(engine_start(w.engine[id], &err), 0);
}

static void make_disks(void)
{
	w.kept = json_array();
	for (uint32_t id = 1; id <= NODES; id++) {
		w.disk[id] = json_array();
		w.held_work[id] = json_array();
	}
}

static void form_with_a_disk(unsigned nodes, const char *policy, unsigned heartbeat_ms, bool scsi2)
{
	nodeset all = ((nodeset)1 << nodes) - 1;

	memset(&w, 0, sizeof w);
	w.now = 1000;
	w.votes_of_3 = "1";
	w.log = json_array();
	w.nodes = nodes;
	w.shared_disk = true;
	w.scsi2 = scsi2;
	w.keys = scsi2 ? N23 : 0;
	w.policy = policy;
	w.heartbeat_ms = heartbeat_ms;
	make_disks();
	FOR_EACH_NODE(id, all)
		boot(id);
	view(all);
	run_for(6000);
	assert_int_equal(w.keys, scsi2 ? N23 : all);
}

void world_with_a_disk(unsigned nodes) { form_with_a_disk(nodes, NULL, 0, false); }
void world_with_a_policy(unsigned nodes, const char *policy) { form_with_a_disk(nodes, policy, 0, false); }
void world_that_parks(unsigned heartbeat_ms) { form_with_a_disk(3, "lease", heartbeat_ms, false); }
void world_with_scsi2(unsigned heartbeat_ms) { form_with_a_disk(3, "lease", heartbeat_ms, true); }

void make_world(const char *votes_of_3, nodeset newer)
{
	memset(&w, 0, sizeof w);
	w.now = 1000;
	w.votes_of_3 = votes_of_3;
	w.newer = newer;
	w.log = json_array();
	w.nodes = 3;
	make_disks();
	boot(1);
	boot(2);
	view(N12);
	run_for(6000);
	for (uint32_t id = 1; id <= 2; id++)
		assert_true(engine_is_ready(w.engine[id]));
}

/* Node 3 is down and in maintenance.  It would return with three votes. */
int world(void **state)
{
	(void)state;
	make_world("0", 0);
	return 0;
}

/* Node 3 is down and has one vote like the others. */
int world_of_three(void **state)
{
	(void)state;
	make_world("1", 0);
	return 0;
}

int world_done(void **state)
{
	(void)state;
	for (uint32_t id = 1; id <= NODES; id++) {
		engine_free(w.engine[id]);
		json_decref(w.disk[id]);
		json_decref(w.held_work[id]);
	}
	json_decref(w.log);
	json_decref(w.kept);
	json_decref(w.answer);
	json_decref(w.snapshot);
	json_decref(w.before_snapshot);
	return 0;
}

void request(uint32_t id, json_t *request /* taken */)
{
	struct engine_update u;

	json_decref(w.answer);
	w.answer = NULL;
	engine_request(w.engine[id], at(id), 7, request, "root", &u);
	take(id, &u);
	json_decref(request);
}

const char *ask(json_t *question /* taken */)
{
	request(1, question);
	run_for(500);
	return w.answer ? ju_str(w.answer, "text", "") : "no answer";
}

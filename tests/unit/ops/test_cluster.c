/* Requests that change the cluster itself: the commits of each step, or the refusal.  Then nodes crash, to check that the new votes work.  The tests
 * use real memberships: several cmm objects over a log in this file, and quorum devices that answer at once. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/json.h"
#include "core/ccr/ccr.h"
#include "core/dev/disktable.h"
#include "core/dev/fencing.h"
#include "core/dev/inventory.h"
#include "core/dev/message.h"
#include "node/clusterd/engine/status.h"
#include "core/ops/message.h"
#include "core/ops/ops.h"
#include "core/rgm/rgm.h"
#include "unit_message.h"
#include "core/cmm/config.h"
#include "scha_err.h"
#include "unit_wire.h"

enum { NODES = 8 };
#define BEAT 60u
#define FOR_EACH(id, set) for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id))

struct node { struct cmm *cmm; struct fencing *fencing; uint64_t timer_ms, disk_ms; char panic[256]; };

static struct {
	struct node node[NODES + 1];
	struct rgm *rgm;
	struct ops *ops;
	struct ccr *ccr;
	json_t  *table;
	uint64_t generation, now;
	json_t  *log;                   /* [from, view when it was sent, message] */
	struct { uint32_t node; struct cmm_device_request request; } work[256];
	size_t   work_count;
	struct { uint32_t node; uint64_t epoch, keys, seen; } stores[256];
	size_t   store_count;
	struct inventory *inventory;
	json_t  *disk_log, *disk_work;  /* [node, message], [node, request] of the fencing cores */
	nodeset  keys[CMM_DEVICE_ID_MAX + 1];   /* keys on the devices; [0]: on the shared disk */
	struct buf steps;               /* votes after each commit */
	json_t  *answer;
	unsigned requests, again;       /* again: how often each request is repeated */
	unsigned answers, notices;
	nodeset  broken;                /* device operations of these nodes fail */
	nodeset  dies;                  /* these nodes crash when they get a disk request */
	nodeset  silent;                /* these nodes never answer requests to prepare or scrub */
	unsigned lost_commit;           /* this commit fails, because all nodes except 1 and 2 crash then; 0: none */
} w;

/* ---- the world: messages, disks and devices act at once and in order ---- */

static bool hears(uint32_t id, uint32_t other)
{
	return id <= NODES && other <= NODES && w.node[id].cmm && w.node[other].cmm && !w.node[id].panic[0] && !w.node[other].panic[0];
}

static struct core_context context(uint32_t node)
{
	return (struct core_context) { .self = node, .now_ms = w.now, .clock_ms = (int64_t)w.now, .cmm = w.node[node].cmm, .ccr = w.ccr };
}

/* ---- shared disks: the fencing core of each node ---- */

static void take_fencing(uint32_t id, struct core_update *u)
{
	json_t *v;
	size_t i;

	if (u->panic[0])
		(void)snprintf(w.node[id].panic, sizeof w.node[id].panic, "%s", u->panic);
	json_array_foreach(u->send, i, v)
		ju_push(w.disk_log, ju_pack("[I,O]", (json_int_t)id, v));
	json_array_foreach(u->device, i, v)
		ju_push(w.disk_work, ju_pack("[I,O]", (json_int_t)id, v));
	if (u->due_ms)
		w.node[id].disk_ms = u->due_ms;
	core_update_done(u);
}

#define TELL_FENCING(id, event, ...) \
	do { \
		const struct core_context c_ = context(id); \
		struct core_update u_ = { 0 }; \
		if (w.node[id].cmm && !w.node[id].panic[0]) \
			fencing_core.event(w.node[id].fencing, &c_, ##__VA_ARGS__, &u_); \
		take_fencing(id, &u_); \
	} while (0)

static void work_disk(uint32_t node, const json_t *json)
{
	_cleanup_shape_ const struct device_work *request = device_work_read(json);
	const char *op = request->op;
	bool broken = nodeset_has(w.broken, node), preempted = streq(op, "take") && !nodeset_has(w.keys[0], node);

	if (!broken && (streq(op, "register") || streq(op, "scsi2_register")))
		w.keys[0] |= node_bit(node);
	else if (!broken && !preempted && streq(op, "take"))
		w.keys[0] &= nodeset_from_ints(request->keep);
	TELL_FENCING(node, worked, &(struct core_worked) { .request = request, .error = broken ? "Input/output error" : preempted ? "" : NULL,
							   .preempted = !broken && preempted, .keys = w.keys[0], .wall_ms = 1 });
}

/* Returns true if there was something to do. */
static bool progress_of_disks(void)
{
	json_t *first = json_array_get(json_array_size(w.disk_work) ? w.disk_work : w.disk_log, 0),
		*list = json_array_size(w.disk_work) ? w.disk_work : w.disk_log;
	struct message m;
	uint32_t node;

	if (!first)
		return false;
	json_incref(first);
	json_array_remove(list, 0);
	node = (uint32_t)json_integer_value(json_array_get(first, 0));
	if (list == w.disk_work)
		work_disk(node, json_array_get(first, 1));
	else
		for (uint32_t id = 1; id <= NODES; id++)
			if (w.node[id].cmm && cmm_in_force(w.node[id].cmm)) {
				assert_int_equal(message_read(disk_messages, node, json_array_get(first, 1), &m, NULL), 1);
				TELL_FENCING(id, message, &m);
			}
	json_decref(first);
	for (uint32_t id = 1; id <= NODES; id++)
		TELL_FENCING(id, work);
	return true;
}

static void step(uint32_t id, struct cmm_event event);

static void isolate(uint32_t id)
{
	FOR_EACH(node, cmm_expired(w.node[id].cmm)) {
		const struct core_context c = context(id);
		struct core_update u = { 0 };
		struct buf how = { 0 };
		bool isolated = fencing_core.isolate(w.node[id].fencing, &c, node, &how, &u);

		take_fencing(id, &u);
		if (isolated)
			step(id, (struct cmm_event) { .type = CMM_EV_ISOLATED, .node = node });
		buf_done(&how);
	}
}

static void step(uint32_t id, struct cmm_event event)
{
	struct node *n = &w.node[id];
	struct cmm_update u;
	json_t *v;
	size_t i;

	if (!n->cmm || n->panic[0])
		return;
	event.now_ms = w.now;
	cmm_show_lease(n->cmm, wire_shown(id, hears));
	cmm_step(n->cmm, &event, &u);
	if (u.panic[0])
		(void)snprintf(n->panic, sizeof n->panic, "%s", u.panic);
	json_array_foreach(u.send, i, v)
		ju_push(w.log, ju_pack("[I,o,O]", (json_int_t)id, nodeset_to_json(cmm_view(n->cmm)), v));
	for (i = 0; i < u.device_count; i++) {
		assert_true(w.work_count < ARRAY_SIZE(w.work));
		w.work[w.work_count].node = id;
		w.work[w.work_count++].request = u.device[i];
	}
	if (u.store) {
		assert_true(w.store_count < ARRAY_SIZE(w.stores));
		w.stores[w.store_count].node = id;
		w.stores[w.store_count].epoch = u.store_epoch;
		w.stores[w.store_count].seen = u.store_seen;
		w.stores[w.store_count++].keys = u.store_keys;
	}
	wire_tell(id, w.now, n->cmm, &u);
	n->timer_ms = u.timer_ms;
	if (u.activated && !cmm_is_ready(n->cmm)) {
		const struct core_context c = context(id);

		cmm_update_done(&u);
		assert_int_equal(fencing_core.restore(n->fencing, &c, NULL, &(struct core_update) { 0 }, NULL), 0);
		step(id, (struct cmm_event) { .type = CMM_EV_SYNCED });
		return;
	}
	if (u.activated)
		TELL_FENCING(id, members, cmm_membership(n->cmm));
	cmm_update_done(&u);
	if (cmm_is_ready(n->cmm)) {
		isolate(id);
		TELL_FENCING(id, work);
	}
}

/* "register" adds the key of the node.  "take" removes all keys except those in "keep". */
static void work_device(uint32_t node, struct cmm_device_request q)
{
	nodeset *keys = &w.keys[q.device];
	enum cmm_device_result result = DEVICE_OK;

	if (nodeset_has(w.broken, node))
		result = DEVICE_ERROR;
	else if (q.op == DEVICE_REGISTER)
		*keys |= node_bit(node);
	else if (q.op == DEVICE_TAKE && !nodeset_has(*keys, node))
		result = DEVICE_PREEMPTED;
	else if (q.op == DEVICE_TAKE)
		*keys &= q.keep;
	step(node, (struct cmm_event) { .type = CMM_EV_DEVICE, .device = q.device, .op = q.op, .result = result, .keys_seen = *keys,
					.wall_ms = 1 });
}

static bool progress(void)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		struct lease_report report;
		enum wire_work work = w.node[id].cmm && !w.node[id].panic[0] ? wire_work(id, w.now, hears, &report) : WIRE_NOTHING;

		if (work == WIRE_REPORT)
			step(id, (struct cmm_event) { .type = CMM_EV_REPORT, .report = &report });
		if (work != WIRE_NOTHING)
			return true;
	}
	if (w.store_count) {
		uint32_t node = w.stores[0].node;
		struct cmm_event event = { .type = CMM_EV_STORED, .epoch = w.stores[0].epoch, .keys = w.stores[0].keys,
					  .seen = w.stores[0].seen };

		memmove(w.stores, w.stores + 1, --w.store_count * sizeof w.stores[0]);
		step(node, event);
		return true;
	}
	if (w.work_count) {
		uint32_t node = w.work[0].node;
		struct cmm_device_request request = w.work[0].request;

		memmove(w.work, w.work + 1, --w.work_count * sizeof w.work[0]);
		work_device(node, request);
		return true;
	}
	if (progress_of_disks())
		return true;
	if (json_array_size(w.log)) {
		json_t *e = json_incref(json_array_get(w.log, 0));
		nodeset view = nodeset_from_json(json_array_get(e, 1));
		struct message m;

		json_array_remove(w.log, 0);
		assert_int_equal(message_read(cmm_messages, (uint32_t)json_integer_value(json_array_get(e, 0)), json_array_get(e, 2), &m, NULL), 1);
		FOR_EACH(id, view)
			if (w.node[id].cmm && cmm_view(w.node[id].cmm) == view)
				step(id, (struct cmm_event) { .type = CMM_EV_MESSAGE, .message = &m });
		json_decref(e);
		return true;
	}
	return false;
}

static void run_for(uint64_t ms)
{
	uint64_t end = w.now + ms;

	for (;;) {
		uint64_t due = end + 1;

		while (progress())
			;
		for (uint32_t id = 1; id <= NODES; id++)
			if (w.node[id].cmm && !w.node[id].panic[0]) {
				due = w.node[id].timer_ms ? MIN(due, w.node[id].timer_ms) : due;
				due = w.node[id].disk_ms ? MIN(due, w.node[id].disk_ms) : due;
			}
		for (uint32_t id = 1; id <= NODES; id++)
			if (w.node[id].cmm && !w.node[id].panic[0])
				due = MIN(due, wire_due(id));
		if (due > end)
			break;
		w.now = MAX(w.now, due);
		for (uint32_t id = 1; id <= NODES; id++)
			if ((w.node[id].timer_ms && w.node[id].timer_ms <= w.now) || (w.node[id].disk_ms && w.node[id].disk_ms <= w.now)) {
				w.node[id].disk_ms = 0;
				step(id, (struct cmm_event) { .type = CMM_EV_TIMER });
			}
	}
	w.now = end;
}

static void view(nodeset set)
{
	FOR_EACH(id, set)
		step(id, (struct cmm_event) { .type = CMM_EV_VIEW, .view = set });
}

/* All nodes outside the set crash. */
static void only(nodeset set)
{
	for (uint32_t id = 1; id <= NODES; id++)
		if (!nodeset_has(set, id))
			w.node[id].cmm = cmm_free(w.node[id].cmm);
	view(set);
	run_for(3000);
	FOR_EACH(id, set)               /* nodes whose lease has ended notice it */
		step(id, (struct cmm_event) { .type = CMM_EV_TIMER });
}

static nodeset first_nodes(unsigned n) { return ((nodeset)1 << n) - 1; }

static nodeset nodes_named(const char *digits)
{
	nodeset set = 0;

	for (; *digits; digits++)
		set |= node_bit((uint32_t)(*digits - '0'));
	return set;
}

static void put(const char *value, const char *fmt, ...) _printf_(2, 3);
static void put(const char *value, const char *fmt, ...)
{
	char key[128];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(key, sizeof key, fmt, ap);
	va_end(ap);
	ju_set_str(w.table, key, value);
}

static int world_done(void **state)
{
	(void)state;
	for (uint32_t id = 1; id <= NODES; id++) {
		cmm_free(w.node[id].cmm);
		fencing_free(w.node[id].fencing);
	}
	inventory_free(w.inventory);
	json_decref(w.disk_log);
	json_decref(w.disk_work);
	ops_free(w.ops);
	rgm_free(w.rgm);
	ccr_free(w.ccr);
	json_decref(w.table);
	json_decref(w.log);
	json_decref(w.answer);
	buf_done(&w.steps);
	memset(&w, 0, sizeof w);
	return 0;
}

/* n members with one vote each and two links; no device. */
static void world(unsigned n)
{
	struct cmm_config config = { .incarnation = 7 };

	world_done(NULL);
	w.log = json_array();
	w.table = json_object();
	w.generation = 1;
	w.now = 10000;
	w.rgm = rgm_new(1);
	w.ccr = ccr_new(1);
	w.disk_log = json_array();
	w.disk_work = json_array();
	w.inventory = inventory_new();
	for (uint32_t id = 1; id <= NODES; id++)
		w.node[id].fencing = fencing_new();
	w.ops = ops_new(w.rgm, w.node[1].fencing, w.inventory);
	put("demo", "cluster.name");
	put("0x3908EE1C", "cluster.properties.cluster_id");
	put("disabled", "cluster.properties.installmode");
	for (unsigned id = 1; id <= n; id++) {
		_cleanup_free_ char *name = xasprintf("n%u", id), *a = xasprintf("10.0.1.%u", id), *b = xasprintf("fd00::%u", id);

		put(name, "cluster.nodes.%u.name", id);
		put("1", "cluster.nodes.%u.properties.quorum_vote", id);
		put("1", "cluster.nodes.%u.properties.quorum_defaultvote", id);
		put("e1", "cluster.nodes.%u.adapters.1.name", id);
		put("e2", "cluster.nodes.%u.adapters.2.name", id);
		put(a, "cluster.nodes.%u.adapters.1.properties.ip_address", id);
		put(b, "cluster.nodes.%u.adapters.2.properties.ip_address", id);
	}
	ccr_load(w.ccr, "infrastructure", 1, w.table);
	cmm_votes_read(w.table, 1, &config.votes);
	for (uint32_t id = 1; id <= n; id++) {
		config.self = id;
		w.node[id].cmm = cmm_new(&config);
		wire_boot(id, w.now);
	}
	view(first_nodes(n));
	run_for(4 * BEAT);
	assert_true(cmm_is_president(w.node[1].cmm));
}

/* ---- requests ---- */

/* "111+2~D": votes of the nodes by id, then votes of the devices.  ~D: a disk with fencing, ~d: a disk without. */
static void note_votes(void)
{
	const json_t *disks = ccr_table(w.ccr, DISKTABLE);
	struct cmm_votes votes;

	cmm_votes_read(w.table, 0, &votes);
	if (w.steps.len)
		buf_puts(&w.steps, " ");
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (nodeset_has(votes.configured, id))
			buf_printf(&w.steps, "%u", votes.node[id]);
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (votes.device[id].name[0])
			buf_printf(&w.steps, "+%u", votes.device[id].votes);
	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id))
		buf_puts(&w.steps, disktable_is_fenced(disks, w.table, id) ? "~D" : "~d");
}

/* "scrub@2": a disk operation and its node. */
static void note_work(const json_t *m)
{
	if (disktable_find(ccr_table(w.ccr, DISKTABLE), ju_str(m, "name", "")))
		buf_printf(&w.steps, " %s@%u", ju_str(m, "op", ""), (unsigned)ju_int(m, "node", 0));
}

/* Returns the actions of the node after it has delivered the message. */
static struct core_update apply(struct ops *ops, uint32_t node, const json_t *json)
{
	const struct core_context c = context(node);
	struct core_update u = { 0 };
	struct message m;

	assert_int_equal(message_read(ops_messages, 1, json, &m, NULL), 1);
	ops_core.message(ops, &c, &m, &u);
	return u;
}

/* The addressed node carries out the request.  The other nodes ignore it. */
static void answer_work(const json_t *m)
{
	uint32_t node = (uint32_t)ju_int(m, "node", 0);
	const char *error = nodeset_has(w.broken, node) && !streq(ju_str(m, "op", ""), "scan") ? "Input/output error" : NULL;
	const struct core_context c = context(node);
	struct ops *there = ops_new(w.rgm, NULL, NULL);
	struct core_update work = apply(there, node, m), done = { 0 }, none;
	_cleanup_shape_ const struct device_work *asked = device_work_read(json_array_get(work.device, 0));

	assert_int_equal(json_array_size(work.device), 1);
	if (!error && streq(asked->op, "scrub"))
		w.keys[0] = 0;
	ops_core.worked(there, &c, &(struct core_worked) { .request = asked, .error = error }, &done);
	none = apply(w.ops, 1, json_array_get(done.send, 0));
	assert_null(none.device);
	core_update_done(&work);
	core_update_done(&done);
	core_update_done(&none);
	ops_free(there);
}

static void committed(const json_t *commit, const char *error)
{
	const struct core_context c = context(1);

	ops_core.committed(w.ops, &c, &(struct core_commit) { .tx = ju_str(commit, "tx", ""), .error = error });
}

static void take_commit(const json_t *commit)
{
	const struct core_change change = { .tables = ju_obj(commit, "tables") };
	const char *table = json_object_iter_key(json_object_iter(change.tables));
	struct cmm_votes before, after;

	if (w.lost_commit && --w.lost_commit == 0) {
		only(first_nodes(2));
		committed(commit, "a member was lost");
		return;
	}
	cmm_votes_read(w.table, 0, &before);
	if (streq(table, "infrastructure")) {
		json_decref(w.table);
		w.table = json_deep_copy(ju_obj(change.tables, table));
	}
	ccr_load(w.ccr, table, ++w.generation, ju_obj(change.tables, table));
	for (uint32_t id = 1; id <= NODES; id++)
		TELL_FENCING(id, tables, &change);
	cmm_votes_read(w.table, w.generation, &after);
	assert_true(cmm_votes_distance(&before, &after) <= 1);
	for (uint32_t id = 1; id <= NODES; id++)
		if (w.node[id].cmm)
			cmm_configure(w.node[id].cmm, &after);
	for (uint32_t id = 1; id <= NODES; id++)
		step(id, (struct cmm_event) { .type = CMM_EV_TIMER });
	note_votes();
	committed(commit, NULL);
}

static bool take_ops(struct core_update *u)
{
	bool moved = json_array_size(u->send) || json_array_size(u->commit);
	json_t *v;
	size_t i;

	json_array_foreach(u->commit, i, v)
		take_commit(v);
	json_array_foreach(u->send, i, v) {
		struct core_update next = apply(w.ops, 1, v);

		w.notices += streq(ju_str(v, "t", ""), "co.notice");
		if (streq(ju_str(v, "t", ""), "rgm.rsp")) {
			json_decref(w.answer);
			w.answer = json_incref(v);
			w.answers++;
		} else if (streq(ju_str(v, "t", ""), "co.prepare")) {
			note_work(v);
			if (!nodeset_has(w.silent, (uint32_t)ju_int(v, "node", 0)))
				answer_work(v);
			else if (nodeset_has(w.dies, (uint32_t)ju_int(v, "node", 0)))
				only(first_nodes(3) & ~w.dies);
		}
		core_update_done(&next);
	}
	core_update_done(u);
	return moved;
}

static void ask(const char *request)
{
	_cleanup_free_ char *id = xasprintf("1-7-%u", ++w.requests);
	json_t *m = json_loads(request, 0, NULL);
	struct core_context c = context(1);
	json_t *message;

	assert_non_null(m);
	message = ops_request_message(m, id, "root", 0);
	json_decref(w.answer);
	w.answer = NULL;
	w.steps.len = 0;
	ccr_load(w.ccr, "infrastructure", w.generation, w.table);
	ops_core.preside(w.ops, &c, true, &(struct core_update) { 0 });
	for (unsigned i = 0; i <= w.again; i++) {
		struct core_update u = apply(w.ops, 1, message);

		core_update_done(&u);
	}
	json_decref(message);
	json_decref(m);
	for (unsigned turns = 0; !w.answer && turns < 1000; turns++) {
		struct core_update u = { 0 };

		c = context(1);
		ops_core.preside(w.ops, &c, true, &u);
		if (!take_ops(&u))
			run_for(10 * BEAT);
	}
	assert_non_null(w.answer);
	assert_true(ju_int(w.answer, "to", 0) == 1);
}

static void load(const char *table, const char *text)
{
	json_t *data = json_loads(text, 0, NULL);

	assert_non_null(data);
	ccr_load(w.ccr, table, 1, data);
	json_decref(data);
}

#define DA(name, more) "{\"op\":\"disk_add\",\"name\":\"" name "\",\"type\":\"scsi3\",\"props\":{\"path\":\"/dev/" name "\"" more "}}"
#define DF(value) ",\"default_fencing\":\"" value "\""
#define DS(name, value) "{\"op\":\"disk_set\",\"name\":\"" name "\",\"props\":{\"default_fencing\":\"" value "\"}}"
#define D2(name, fencing) \
	"{\"op\":\"disk_add\",\"name\":\"" name "\",\"nodes\":[\"n1\",\"n2\"],\"props\":{\"path\":\"/dev/did/rdsk/" name "\"" DF(fencing) "}}"
#define DR(name) "{\"op\":\"disk_remove\",\"name\":\"" name "\"}"
#define GF(value) "{\"op\":\"cluster_set\",\"props\":{\"global_fencing\":\"" value "\"}}"
#define LA(node, name, address, link) \
	"{\"op\":\"link_add\",\"node\":\"" node "\",\"name\":\"" name "\",\"address\":\"" address "\",\"link\":" link ",\"enabled\":true}"
#define NA(node, links) "{\"op\":\"node_address\",\"node\":\"" node "\",\"links\":[" links "]}"
#define LR(node, name) "{\"op\":\"link_remove\",\"node\":\"" node "\",\"name\":\"" name "\"}"
#define LS(link, on)   "{\"op\":\"link_set\",\"link\":" link ",\"enabled\":" on "}"
#define QA(name, nodes) "{\"op\": \"quorum_add\", \"name\": \"" name "\", \"nodes\": [" nodes "]}"

/* Each row begins with `nodes` members.  Then the requests in `before` succeed, one per line.  Then only the nodes in `up` remain. */
static const struct { unsigned nodes; const char *before, *up, *request, *steps, *refused; } rows[] = {
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"n4\",\"links\":[\"10.0.1.4\",\"fd00::4\"]}", "1110 1111", NULL },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"node_id\":64,\"links\":[{\"adapter\":\"e1\",\"address\":\"10.0.1.4\"},\"::2\"]}",
	  "1110 1111", NULL },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"node_id\":65,\"links\":[\"10.0.1.4\",\"::2\"]}", "", "a number from 1 to 64" },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"node_id\":3,\"links\":[\"10.0.1.4\",\"::2\"]}", "", "id 3 is already used by node n3" },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"n2\",\"links\":[\"10.0.1.4\",\"::2\"]}", "", "there is a node n2 already" },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"4\",\"links\":[\"10.0.1.4\",\"::2\"]}", "", "is not a valid node name" },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"links\":[\"10.0.1.4\"]}", "", "needs 2 addresses" },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"links\":[\"10.0.1.4\",\"fd00:0::3\"]}", "", "is already used by node n3" },
	{ 3, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"links\":[\"10.0.1.4\",\"priv\"]}", "", "is not an IP address" },
	{ 3, "", "12", "{\"op\":\"node_add\",\"name\":\"x\",\"links\":[\"10.0.1.4\",\"::2\"]}", "", "node n3 is not a member now" },
	{ 3, "", "12", NA("n3", "\"10.0.1.9\",\"fd00::3\""), "111", NULL },
	{ 3, "", "12", NA("n3", "\"10.0.1.3\",\"fd00::3\""), "", NULL },
	{ 3, "", "", NA("n3", "\"10.0.1.9\",\"fd00::3\""), "", "node n3 is up" },
	{ 5, "", "123", NA("n5", "\"10.0.1.9\",\"fd00::5\""), "", "node n4 is not a member now" },
	{ 3, "", "12", NA("n3", "\"10.0.1.9\""), "", "has 2 addresses on the interconnect, not 1" },
	{ 3, "", "12", NA("n3", "\"10.0.1.2\",\"fd00::3\""), "", "already used by node n2" },
	{ 3, "", "12", NA("n3", "\"fd00::9\",\"fd00::3\""), "", "must be IPv4, or all IPv6" },
	/* One member of two has no quorum, so the request is refused.  In install mode the new node has no vote, so it is allowed. */
	{ 1, "", "", "{\"op\":\"node_add\",\"name\":\"x\",\"links\":[\"10.0.1.4\",\"::2\"]}", "", "would lose its quorum" },
	{ 1, "{\"op\":\"installmode\",\"enabled\":true}", "",
	  "{\"op\":\"node_add\",\"name\":\"x\",\"links\":[\"10.0.1.4\",\"::2\"]}", "10", NULL },

	{ 3, "", "", "{\"op\":\"node_remove\",\"node\":\"n3\"}", "", "node n3 is up" },
	{ 3, "", "12", "{\"op\":\"node_remove\",\"node\":\"n3\"}", "110 11", NULL },
	{ 3, "", "12", "{\"op\":\"node_remove\",\"node\":\"3\"}", "110 11", NULL },
	{ 3, "", "12", "{\"op\":\"node_remove\",\"node\":\"n9\"}", "", "not in the configuration" },
	{ 2, QA("d", "\"n1\",\"n2\""), "1", "{\"op\":\"node_remove\",\"node\":\"n2\"}", "", "connected to one node only" },
	{ 3, QA("d", "\"n1\",\"n2\",\"n3\""), "12", "{\"op\":\"node_remove\",\"node\":\"n3\"}", "110+2 110+1 11+1", NULL },

	{ 2, "", "", QA("d", "\"n1\",\"n2\""), "11+0 11+0 11+1", NULL },
	{ 3, "", "", QA("d", "\"n1\",\"n2\",\"n3\""), "111+0 111+0 111+1 111+2", NULL },
	{ 3, "", "", QA("d", "\"n1\",\"n9\""), "", "node n9 is not in the configuration" },
	{ 3, "", "", QA("d", "\"n1\""), "", "at least two nodes" },
	{ 2, QA("d", "\"n1\",\"n2\""), "", QA("d", "\"n1\",\"n2\""), "", "in the configuration already" },
	{ 2, QA("d", "\"n1\",\"n2\""), "", "{\"op\":\"quorum_remove\",\"name\":\"d\"}", "", "is the last one" },
	{ 2, QA("d", "\"n1\",\"n2\"") "\n" QA("e", "\"n1\",\"n2\""), "", "{\"op\":\"quorum_remove\",\"name\":\"d\"}", "11+0+1 11+1", NULL },
	{ 3, QA("d", "\"n1\",\"n2\",\"n3\""), "", "{\"op\":\"quorum_remove\",\"name\":\"d\"}", "111+1 111+0 111", NULL },
	{ 3, QA("d", "\"n1\",\"n2\",\"n3\""), "", "{\"op\":\"quorum_disable\",\"name\":\"d\"}", "111+1 111+0 111+0", NULL },
	{ 3, QA("d", "\"n1\",\"n2\",\"n3\"") "\n{\"op\":\"quorum_disable\",\"name\":\"d\"}", "",
	  "{\"op\":\"quorum_enable\",\"name\":\"d\"}", "111+0 111+1 111+2", NULL },
	{ 3, "", "", "{\"op\":\"quorum_enable\",\"name\":\"d\"}", "", "d is not in the configuration" },

	{ 3, QA("d", "\"n1\",\"n2\",\"n3\""), "12", "{\"op\":\"node_maintain\",\"node\":\"n3\"}", "110+2 110+1", NULL },
	{ 3, "", "", "{\"op\":\"node_maintain\",\"node\":\"n3\"}", "", "node n3 is up" },
	{ 3, "", "12", "{\"op\":\"node_maintain\",\"node\":\"n3\"}", "110", NULL },
	{ 3, "{\"op\":\"installmode\",\"enabled\":true}", "", "{\"op\":\"installmode\",\"enabled\":false}", "111", NULL },

	/* The interconnect.  Each node has the adapters e1 and e2. */
	{ 3, "", "", LA("n1", "e3", "10.9.0.1", "3"), "111", NULL },
	{ 3, LA("n1", "e3", "10.9.0.1", "3"), "", LA("n1", "e3", "10.9.0.1", "3"), "", NULL },
	{ 3, LA("n1", "e3", "10.9.0.1", "3"), "", LA("n1", "e4", "10.9.0.2", "3"), "", "node n1 already has adapter e3 on private network 3" },
	{ 3, LA("n1", "e3", "10.9.0.1", "3"), "", LA("n1", "e3", "10.9.0.2", "4"), "", "adapter e3 of node n1 is on private network 3 already" },
	{ 3, LA("n1", "e3", "10.9.0.1", "3"), "", LA("n2", "e3", "10.9.0.1", "3"), "", "10.9.0.1 is already used by node n1" },
	{ 3, "", "", LA("n1", "e3", "10.9.0.1", "9"), "", "have numbers from 1 to 8" },
	{ 3, "", "", LA("n7", "e3", "10.9.0.1", "3"), "", "node n7 is not in the configuration" },
	{ 3, "", "", LR("n1", "e2"), "111", NULL },
	{ 3, "", "", LR("n1", "e9"), "", "adapter e9 of node n1 is not on the interconnect" },
	{ 3, "", "12", LR("n1", "e2"), "", "node n3 is not a member now: the interconnect can lose a part only while all others are members" },
	{ 3, LR("n1", "e2"), "", LR("n2", "e1"), "", "would lose their last private network" },
	{ 3, LR("n1", "e2"), "", LS("1", "false"), "", "would lose their last private network" },
	{ 3, LS("2", "false"), "", LS("1", "false"), "", "would lose their last private network" },
	{ 3, LS("2", "false") "\n" LS("2", "true"), "", LS("1", "false"), "111", NULL },
	{ 3, "", "", LS("5", "true"), "", "no node has an adapter on private network 5" },

	/* Data disks never have a vote.  They are prepared before fencing begins, and scrubbed by all nodes when it ends. */
	{ 3, "", "", DA("d", ""), "111~d prepare@1 111~D", NULL },
	{ 2, "", "", "{\"op\":\"disk_add\",\"name\":\"d\",\"type\":\"iscsi\",\"props\":{\"portal\":\"a\",\"target\":\"t\"}}",
	  "11~d prepare@1 11~D", NULL },
	{ 3, "", "", DA("d", DF("nofencing")), "111~d 111~d", NULL },
	{ 3, "", "", DA("d", DF("pathcount")), "111~d prepare@1 111~D", NULL },
	{ 3, "", "", DA("d", DF("often")), "", "default_fencing is global, prefer3," },
	{ 3, "", "", DA("d", ",\"role\":\"quorum\""), "", "property role of a disk cannot be set" },
	{ 3, "", "", DA("d", ",\"votecount\":\"2\""), "", "property votecount of a disk cannot be set" },
	{ 3, "", "", "{\"op\":\"quorum_add\",\"name\":\"d\",\"props\":{\"role\":\"data\"}}", "", "property role of a quorum device cannot be set" },
	{ 3, "", "", "{\"op\":\"disk_add\",\"name\":\"d\",\"type\":\"scsi3\"}", "", "a disk of type scsi3 needs a path" },
	{ 3, "", "", "{\"op\":\"disk_add\",\"name\":\"d\",\"type\":\"iscsi\",\"props\":{\"portal\":\"a\"}}", "", "needs portal and target" },
	{ 3, "", "", "{\"op\":\"disk_add\",\"name\":\"d\",\"type\":\"shared_disk\",\"props\":{\"path\":\"/d\"}}", "",
	  "unknown type of disk \"shared_disk\"; use scsi3 or iscsi" },
	{ 3, "", "", "{\"op\":\"disk_add\",\"name\":\"d\",\"type\":\"scsi3\",\"props\":{\"path\":\"/d\"},\"nodes\":[\"n2\"]}", "",
	  "at least two nodes" },
	{ 3, DA("d", ""), "", DA("d", ""), "", "disk d is in the configuration already" },
	{ 3, DA("d", ""), "", QA("d", "\"n1\",\"n2\""), "", "the name d is already used by a disk; see cldevice" },
	{ 3, QA("d", "\"n1\",\"n2\""), "", DA("d", ""), "", "the name d is already used by a quorum device; see clquorum" },
	{ 3, DA("d", ""), "", "{\"op\":\"disk_add\",\"name\":\"e\",\"type\":\"scsi3\",\"props\":{\"path\":\"/dev/d\"}}", "",
	  "the configuration already has it as disk d" },
	{ 3, DA("d", ""), "", "{\"op\":\"quorum_add\",\"name\":\"e\",\"type\":\"scsi3\",\"props\":{\"path\":\"/dev/d\"}}", "",
	  "the configuration already has it as disk d" },
	{ 3, DA("d", ""), "", "{\"op\":\"quorum_remove\",\"name\":\"d\"}", "", "d is a disk, not a quorum device; see cldevice" },
	{ 3, DA("d", ""), "", "{\"op\":\"quorum_enable\",\"name\":\"d\"}", "", "d is a disk, not a quorum device; see cldevice" },
	{ 3, DA("d", ""), "", "{\"op\":\"quorum_disable\",\"name\":\"d\"}", "", "d is a disk, not a quorum device; see cldevice" },
	{ 3, QA("d", "\"n1\",\"n2\""), "", DR("d"), "", "d is a quorum device, not a disk; see clquorum" },
	{ 3, QA("d", "\"n1\",\"n2\""), "", DS("d", "nofencing"), "", "d is a quorum device, not a disk; see clquorum" },
	{ 3, "", "", DR("d"), "", "disk d is not in the configuration" },
	{ 3, "", "", DS("d", "nofencing"), "", "disk d is not in the configuration" },
	{ 3, DA("d", ""), "", DS("d", "often"), "", "default_fencing is global, prefer3," },
	{ 3, DA("d", ""), "", "{\"op\":\"disk_set\",\"name\":\"d\",\"props\":{\"lun\":\"2\"}}", "", "disks have no property lun" },
	{ 3, DA("d", ""), "", "{\"op\":\"quorum_reset\"}", "", NULL },
	{ 2, QA("q", "\"n1\",\"n2\"") "\n" DA("d", ""), "", "{\"op\":\"quorum_remove\",\"name\":\"q\"}", "", "is the last one" },
	{ 3, DA("d", ""), "12", "{\"op\":\"node_maintain\",\"node\":\"n3\"}", "110~D", NULL },
	{ 3, DA("d", ""), "12", "{\"op\":\"node_remove\",\"node\":\"n3\"}", "110~D 11~D", NULL },
	{ 3, "{\"op\":\"disk_add\",\"name\":\"d\",\"type\":\"scsi3\",\"props\":{\"path\":\"/d\"},\"nodes\":[\"n1\",\"n3\"]}", "12",
	  "{\"op\":\"node_remove\",\"node\":\"n3\"}", "", "disk d would be connected to one" },

	{ 3, DA("d", ""), "", DS("d", "nofencing"), "111~d scrub@1 scrub@2 scrub@3", NULL },
	{ 3, DA("d", ""), "", DS("d", "nofencing-noscrub"), "111~d", NULL },
	{ 3, DA("d", ""), "", DS("d", "scsi3"), "111~D", NULL },
	{ 3, DA("d", "") "\n" DS("d", "nofencing"), "", DS("d", "global"), " prepare@1 111~D", NULL },
	{ 3, DA("d", "") "\n" DS("d", "nofencing-noscrub"), "", DS("d", "nofencing"), "111~d scrub@1 scrub@2 scrub@3", NULL },
	{ 3, DA("d", ""), "", GF("nofencing"), "111~d scrub@1 scrub@2 scrub@3", NULL },
	{ 3, DA("d", ""), "", GF("nofencing-noscrub"), "111~d", NULL },
	{ 3, DA("d", ""), "", GF("often"), "", "global_fencing is" },
	{ 3, DA("d", "") "\n" DA("e", DF("scsi3")) "\n" DA("f", ""), "12", GF("nofencing"), "111~d~D~d scrub@1 scrub@2 scrub@1 scrub@2", NULL },
	{ 2, DA("d", "") "\n" GF("nofencing"), "", GF("prefer3"), " prepare@1 11~D", NULL },
	{ 3, DA("d", ""), "", DR("d"), "111~d scrub@1 scrub@2 scrub@3 111", NULL },
	{ 3, DA("d", ""), "12", DR("d"), "111~d scrub@1 scrub@2 111", NULL },
	{ 3, DA("d", DF("nofencing")), "", DR("d"), "111", NULL },

	{ 3, "", "", D2("d", "scsi2"), "111~d scsi2_prepare@1 111~D", NULL },
	{ 3, "", "", DA("d", DF("scsi2")), "", "exactly two nodes, but d has 3" },
	{ 3, "", "", GF("scsi2"), "", "global_fencing is" },
	{ 3, D2("d", "nofencing"), "", DS("d", "scsi2"), " scsi2_prepare@1 111~D", NULL },
	{ 3, D2("d", "global"), "", DS("d", "scsi2"), "", "d is fenced by SCSI-3 reservations, which exclude the other kind; first:" },
	{ 3, D2("d", "scsi2"), "", DS("d", "global"), "", "d is fenced by SCSI-2 reservations, which exclude the other kind; first:" },
	{ 3, D2("d", "scsi2"), "", DS("d", "scsi2"), "", NULL },
	{ 3, D2("d", "scsi2"), "", DS("d", "nofencing"), "111~d scsi2_scrub@1 scsi2_scrub@2", NULL },
	{ 3, D2("d", "scsi2"), "", DS("d", "nofencing-noscrub"), "111~d scsi2_scrub@1 scsi2_scrub@2", NULL },
	{ 3, D2("d", "scsi2"), "", DR("d"), "111~d scsi2_scrub@1 scsi2_scrub@2 111", NULL },
};

static void ask_each_line(const char *requests)
{
	struct strlist lines = { 0 };

	strlist_split(&lines, requests, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		ask(lines.v[i]);
		if (ju_int(w.answer, "code", 1) != 0)
			fail_msg("%s: %s", lines.v[i], ju_str(w.answer, "text", ""));
	}
	strlist_done(&lines);
}

static void test_requests(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *text;

		world(rows[i].nodes);
		ask_each_line(rows[i].before);
		if (rows[i].up[0])
			only(nodes_named(rows[i].up));
		ask(rows[i].request);
		text = ju_str(w.answer, "text", "");
		if (!streq(w.steps.s ? w.steps.s : "", rows[i].steps) && (w.steps.len || rows[i].steps[0]))
			fail_msg("row %zu, %s: \"%s\", not \"%s\" (%s)", i, rows[i].request, w.steps.s, rows[i].steps, text);
		if (rows[i].refused ? !strstr(text, rows[i].refused) : ju_int(w.answer, "code", 1) != 0)
			fail_msg("row %zu, %s: \"%s\"", i, rows[i].request, text);
	}
}

static void test_new_node_in_the_table(void **state)
{
	static const char *const wanted[][2] = {
		{ "cluster.nodes.4.name", "n4" }, { "cluster.nodes.4.adapters.1.properties.ip_address", "10.0.1.4" },
		{ "cluster.nodes.4.adapters.2.name", "eth5" }, { "cluster.nodes.4.properties.quorum_resv_key", "0x3908EE1C00000004" },
		{ "cluster.nodes.4.properties.private_hostname", "clusternode4-priv" },
	};

	(void)state;
	world(3);
	ask("{\"op\":\"node_add\",\"name\":\"n4\",\"links\":[\"10.0.1.4\",{\"adapter\":\"eth5\",\"address\":\"fd00::4\"}]}");
	for (size_t i = 0; i < ARRAY_SIZE(wanted); i++)
		assert_string_equal(ju_str(w.table, wanted[i][0], ""), wanted[i][1]);
	ask("{\"op\":\"node_set\",\"node\":\"n4\",\"props\":{\"privatehostname\":\"ha4\"}}");
	assert_string_equal(ju_str(w.table, "cluster.nodes.4.properties.private_hostname", ""), "ha4");
	ask("{\"op\":\"node_set\",\"node\":\"n4\",\"props\":{\"privatehostname\":\"\"}}");
	assert_string_equal(ju_str(w.table, "cluster.nodes.4.properties.private_hostname", ""), "clusternode4-priv");
	ask("{\"op\":\"loadlimit_create\",\"node\":\"n4\",\"limit\":\"mem\",\"hard\":\"4\"}");
	assert_string_equal(ju_str(w.table, "cluster.nodes.4.loadlimits.mem.hard", ""), "4");
	/* Removing a node removes all its entries. */
	ask("{\"op\":\"node_remove\",\"node\":\"n4\"}");
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	const char *key;
	json_t *v;

	json_object_foreach(w.table, key, v)
		if (strstr(key, ".4."))
			fail_msg("%s was not removed", key);
}

/* Successive requests on the same table: the limits of n1 after each one, or the refusal. */
static void test_load_limits(void **state)
{
	static const struct { const char *op, *more, *refused, *soft, *hard; } steps[] = {
		{ "set",    "'limit':'mem','soft':'1'",             "no load limit mem; create it with clnode create-loadlimit", NULL, NULL },
		{ "delete", "'limit':'mem'",                        "no load limit mem", NULL, NULL },
		{ "create", "'limit':'2mem'",                       "\"2mem\" is not a valid name for a load limit", NULL, NULL },
		{ "create", "'limit':'mem.hard','hard':'1'",        "is not a valid name for a load limit", NULL, NULL },
		{ "create", "'limit':''",                           "\"\" is not a valid name", NULL, NULL },
		{ "create", "'limit':'mem','soft':'-1'",            "softlimit is a number from 0 to 2147483647, or empty", NULL, NULL },
		{ "create", "'limit':'mem','hard':'2147483648'",    "hardlimit is a number from 0 to 2147483647", NULL, NULL },
		{ "create", "'limit':'mem','hard':'99999999999999999999999'", "hardlimit is a number", NULL, NULL },
		{ "create", "'limit':'mem','soft':'5','hard':'4'",  "the soft limit of mem, 5, would be above its hard limit, 4", NULL, NULL },
		{ "create", "'limit':'mem','soft':'11','hard':'20'", NULL, "11", "20" },
		{ "create", "'limit':'mem','soft':'11','hard':'20'", NULL, "11", "20" },         /* a repeated request succeeds */
		{ "create", "'limit':'MEM','soft':'11'",            "a load limit mem already; change it with clnode set-loadlimit", "11", "20" },
		{ "set",    "'limit':'Mem','hard':'10'",            "the soft limit of Mem, 11, would be above its hard limit, 10", "11", "20" },
		{ "set",    "'limit':'Mem','hard':'11'",            NULL, "11", "11" },
		{ "set",    "'limit':'mem','soft':'2147483647','hard':''", NULL, "2147483647", NULL },
		{ "set",    "'limit':'mem','soft':''",              NULL, "0", NULL },
		{ "set",    "'limit':'mem','hard':'0'",             NULL, "0", "0" },
		{ "delete", "'limit':'MEM'",                        NULL, NULL, NULL },
	};

	(void)state;
	world(2);
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		_cleanup_free_ char *text = xasprintf("{'op':'loadlimit_%s','node':'n1',%s}", steps[i].op, steps[i].more);
		const char *soft, *hard, *said;

		for (char *p = text; *p; p++)
			*p = *p == '\'' ? '"' : *p;
		ask(text);
		said = ju_str(w.answer, "text", "");
		soft = ju_str(w.table, "cluster.nodes.1.loadlimits.mem.soft", "");
		hard = ju_str(w.table, "cluster.nodes.1.loadlimits.mem.hard", "");
		if (steps[i].refused ? !strstr(said, steps[i].refused) : ju_int(w.answer, "code", 1) != 0)
			fail_msg("step %zu: \"%s\"", i, said);
		if (!streq(soft, steps[i].soft ? steps[i].soft : "") || !streq(hard, steps[i].hard ? steps[i].hard : ""))
			fail_msg("step %zu: soft %s, hard %s", i, soft, hard);
	}
	ask("{\"op\":\"loadlimit_create\",\"node\":\"n9\",\"limit\":\"mem\"}");
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "node n9 is not in the configuration"));
}

static void test_node_that_is_needed(void **state)
{
	static const struct { const char *table, *data, *why; } tables[] = {
		{ "rgm_rg_web", "{\"rg.prop.Nodelist\": \"n1,n3\"}", "in the Nodelist of resource group web" },
		{ "rgm_rg_web", "{\"rg.prop.Nodelist\": \"1,3\"}", "in the Nodelist of resource group web" },
		{ "rgm_rt_app", "{\"installed_nodes\": \"n3\"}", "is in the Installed_nodes of resource type app" },
		{ "rgm_rg_web", "{\"rg.prop.Nodelist\": \"n1,n2\"}", NULL },
		{ "rgm_rg_web", "{\"rg.prop.Nodelist\": \"n1,n33\"}", NULL },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
		world(3);
		only(nodes_named("12"));
		load(tables[i].table, tables[i].data);
		ask("{\"op\":\"node_remove\",\"node\":\"n3\"}");
		if (tables[i].why ? !strstr(ju_str(w.answer, "text", ""), tables[i].why) : ju_int(w.answer, "code", 1) != 0)
			fail_msg("row %zu: %s", i, ju_str(w.answer, "text", ""));
	}
}

/* Node 2 is joining and does not have the configuration yet.  Without the device, new changes would be on one disk of three. */
static void test_who_is_joining_does_not_count(void **state)
{
	(void)state;
	world(3);
	ask_each_line("{\"op\": \"quorum_add\", \"name\": \"d1\", \"nodes\": [\"n1\", \"n2\", \"n3\"]}");
	only(first_nodes(1));
	step(1, (struct cmm_event) { .type = CMM_EV_VIEW, .view = first_nodes(2) });
	ask("{\"op\": \"quorum_remove\", \"name\": \"d1\"}");
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "would lose its quorum"));
	assert_int_equal(w.steps.len, 0);
}

/* The next president gets the request again.  It completes the addition and does not add the node twice. */
static void test_half_done_addition_goes_on(void **state)
{
	static const char request[] = "{\"op\":\"node_add\",\"name\":\"n4\",\"links\":[\"10.0.1.4\",\"fd00::4\"]}";

	(void)state;
	world(3);
	ask(request);
	put("0", "cluster.nodes.4.properties.quorum_vote");
	w.requests--;                   /* the same request */
	ask(request);
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	assert_string_equal(w.steps.s, "1111");
}

/* A node sends its request again when the president changes.  The first request may still arrive, too. */
static void test_a_request_is_carried_out_once(void **state)
{
	(void)state;
	world(3);
	only(nodes_named("12"));
	w.again = 1;
	ask("{\"op\":\"cluster_notice\",\"text\":\"it is late\"}");
	assert_int_equal(w.notices, 1);
	assert_int_equal(w.answers, 1);
	ask("{\"op\":\"node_remove\",\"node\":\"n3\"}");
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	assert_int_equal(w.answers, 2);
}

/* A device gets its votes only when all connected nodes have a key on it. */
static void test_keys_come_before_votes(void **state)
{
	(void)state;
	world(2);
	w.broken = node_bit(2);
	ask(QA("d", "\"n1\",\"n2\""));
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "quorum device d has no votes yet: no key of node n2"));
	assert_string_equal(w.steps.s, "11+0 11+0");
	assert_int_equal(cmm_votes_possible(w.node[1].cmm), 2);
}

/* The addition fails late.  The device must stay, because the quorum already depends on it. */
static void test_an_addition_that_fails_late(void **state)
{
	(void)state;
	world(4);
	w.lost_commit = 4;
	ask(QA("d", "\"n1\",\"n2\",\"n3\",\"n4\""));
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "could not be changed: a member was lost"));
	assert_string_equal(w.steps.s, "1111+0 1111+0 1111+1");
}

/* If the disk cannot be used at all, it is removed again.  If only some keys are late, it stays. */
static void test_a_disk_that_does_not_work(void **state)
{
	(void)state;
	world(3);
	w.broken = node_bit(1);
	ask(DA("d", ""));
	assert_string_equal(w.steps.s, "111~d prepare@1 111");
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "disk d cannot be used: Input/output error"));
	w.broken = node_bit(3);
	ask(DA("d", ""));
	assert_string_equal(w.steps.s, "111~d prepare@1 111~D");
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "no key of node n3 is on disk d yet"));
	assert_int_equal(ju_int(w.answer, "code", 0), SCHA_ERR_TIMEOUT);
	assert_int_equal(w.keys[0], 0x03);
}

/* A failed scrub is reported, but the change is made nevertheless, because the disk may be gone for good. */
static void test_remaining_keys_are_reported(void **state)
{
	static const struct { nodeset broken, silent; const char *why; } ways[] = {
		{ 0x07, 0, "Input/output error" }, { 0x04, 0, "Input/output error" }, { 0, 0x04, "no answer in time" }, { 0x01, 0x02, NULL },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(ways); i++) {
		world(3);
		ask_each_line(DA("d", ""));
		w.broken = ways[i].broken;
		w.silent = ways[i].silent;
		ask(DR("d"));
		assert_string_equal(w.steps.s, "111~d scrub@1 scrub@2 scrub@3 111");
		assert_int_equal(ju_int(w.answer, "code", 0), ways[i].why ? SCHA_ERR_FAIL : 0);
		if (ways[i].why)
			assert_non_null(strstr(ju_str(w.answer, "text", ""), "there may still be keys on disk d: "));
		if (ways[i].why)
			assert_non_null(strstr(ju_str(w.answer, "text", ""), ways[i].why));
	}
}

static void put_disk(unsigned id, enum disk_field field, const char *value)
{
	json_t *disks = json_deep_copy(ccr_table(w.ccr, DISKTABLE));

	disktable_set(disks, id, field, value);
	ccr_load(w.ccr, DISKTABLE, ++w.generation, disks);
	json_decref(disks);
}

/* The next president gets the request again and does not know which steps were completed. */
static void test_half_done_removal_goes_on(void **state)
{
	(void)state;
	world(3);
	ask_each_line(DA("d", ""));
	put_disk(1, DISK_STATE, "disabled");
	ask(DR("d"));
	assert_string_equal(w.steps.s, " scrub@1 scrub@2 scrub@3 111");
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
}

/* "Ok: n1 Ok, n2 Fail; keys n1" */
static char *disk_in_words(void)
{
	struct rgm *rgm = rgm_new(1);
	json_t *disks, *quorum, *d, *v;
	struct buf b = { 0 };
	size_t i;

	assert_int_equal(rgm_load_table(rgm, "infrastructure", 1, w.table, NULL, NULL), 0);
	disks = status_disks(w.node[1].cmm, w.ccr, w.node[1].fencing, w.inventory, rgm, 1);
	quorum = status_quorum(w.node[1].cmm, w.table, rgm);
	assert_int_equal(json_array_size(ju_arr(quorum, "devices")), 0);
	assert_int_equal(json_array_size(disks), 1);
	d = json_array_get(disks, 0);
	assert_string_equal(ju_str(d, "path", ""), "/dev/d");
	buf_printf(&b, "%s:", ju_str(d, "status", ""));
	json_array_foreach(ju_arr(d, "paths"), i, v)
		buf_printf(&b, " %s %s", ju_str(v, "node", ""), ju_str(v, "status", ""));
	buf_printf(&b, "; %s; keys", ju_str(d, "fencing", ""));
	json_array_foreach(ju_arr(d, "keys"), i, v)
		buf_printf(&b, " %s", json_string_value(v));
	json_decref(disks);
	json_decref(quorum);
	rgm_free(rgm);
	return buf_take(&b);
}

static void assert_disk(const char *want)
{
	_cleanup_free_ char *is = disk_in_words();

	assert_string_equal(is, want);
}

static void test_status_of_a_disk(void **state)
{
	(void)state;
	world(3);
	ask_each_line(DA("d", ""));
	run_for(3000);
	assert_disk("Ok: n1 Ok n2 Ok n3 Ok; scsi3; keys n1 n2 n3");
	w.broken = node_bit(1);
	run_for(3000);
	assert_disk("Fail: n1 Fail n2 Ok n3 Ok; scsi3; keys n1 n2 n3");
	w.broken = 0;
	only(nodes_named("12"));
	assert_disk("Ok: n1 Ok n2 Ok n3 Unknown; scsi3; keys n1 n2");
	ask_each_line(DS("d", "nofencing"));
	assert_disk("Unmonitored: n1 Unmonitored n2 Unmonitored n3 Unmonitored; nofencing; keys");
}

/* Only the cmm puts a key on a quorum disk.  Otherwise the loser of a split would get its key back. */
static void test_fencing_puts_no_key_on_a_quorum_disk(void **state)
{
	(void)state;
	world(3);
	ask_each_line(DA("d", "") "\n{\"op\":\"quorum_add\",\"name\":\"d\",\"type\":\"scsi3\",\"props\":{\"path\":\"/dev/did/rdsk/d\"}}");
	run_for(3000);
	assert_int_equal(w.keys[0], first_nodes(3));
	w.keys[0] = first_nodes(2);
	run_for(10000);
	assert_int_equal(w.keys[0], first_nodes(2));
}

/* ---- device ids ---- */

/* "sdb=naa.6001405aaaaaaaaa sdc=serial.x" */
static void report_disks(uint32_t node, const char *text)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	json_t *disks = json_array(), *json;
	const struct core_context c = context(node);
	struct core_update u = { 0 };
	struct message m;

	strlist_split(&words, text, " ");
	for (size_t i = 0; i < words.n; i++) {
		_cleanup_free_ char *name = xstrndup(words.v[i], strcspn(words.v[i], "=")), *path = xasprintf("/dev/%s", name);
		const char *type = text_after(name, "dm-") ? "multipath" : text_after(name, "nvme") ? "nvme" : "scsi3";

		ju_push(disks, ju_pack("{ss,ss,ss,ss,ss}", "name", name, "path", path, "type", type, "id", strchr(words.v[i], '=') + 1,
				       "size", "1"));
	}
	json = message_write(&inventory_messages[DISK_REPORT], &(struct disk_report) { disks });
	assert_int_equal(message_read(inventory_messages, node, json, &m, NULL), 1);
	inventory_core.message(w.inventory, &c, &m, &u);
	json_decref(json);
	json_decref(disks);
}

#define S "naa.6001405aaaaaaaaa"

static const struct {
	const char *request, *steps, *text;     /* text: of the answer; it begins with "!" if the request fails */
	nodeset broken;                         /* disks do not work on these nodes */
	const char *then[NODES];                /* new reports of nodes 1, 2 ... before the request */
} of_ids[] = {
	{ "{\"op\":\"disk_populate\"}", "", "", 0, { "" } },
	{ "{\"op\":\"disk_populate\"}", "111~d~d prepare@1 111~d~D", "", 0, { "sda=naa.5000c50000000001 sdb=" S, "sdb=" S } },
	{ "{\"op\":\"disk_populate\"}", "", "", 0, { NULL } },
	{ "{\"op\":\"disk_populate\"}", "111~d~D", "", 0, { NULL, NULL, "sdx=" S } },                /* a third path; the keys are there */
	{ "{\"op\":\"disk_rename\",\"name\":\"d2\",\"other\":\"data\"}", "111~d~D", "", 0, { NULL } },
	{ "{\"op\":\"disk_rename\",\"name\":\"d1\",\"other\":\"data\"}", "", "!disk data is in the configuration already", 0, { NULL } },
	{ "{\"op\":\"disk_rename\",\"name\":\"d1\",\"other\":\"/dev/x\"}", "", "!\"/dev/x\" is not a valid name for a disk", 0, { NULL } },
	{ "{\"op\":\"disk_monitor\",\"name\":\"data\",\"enabled\":false,\"nodes\":[\"n2\"]}", "111~d~D", "", 0, { NULL } },
	{ "{\"op\":\"disk_monitor\",\"name\":\"d1\",\"enabled\":false,\"nodes\":[\"n2\"]}", "", "!d1 has no path on node n2", 0, { NULL } },
	{ "{\"op\":\"disk_repair\",\"name\":\"data\"}", "", "!the disk at /dev/sdb on n1 was not replaced", 0, { NULL } },
	/* Only one node is left, so the keys are removed. */
	{ "{\"op\":\"disk_clear\"}", "111~d~d scrub@1", "", 0, { NULL, "", "" } },
	/* Without reservations the disk can be used, too, but the user must know. */
	{ "{\"op\":\"disk_populate\"}", "111~d~d~d prepare@1 111~d~d~d", "d3 is not fenced: Input/output error", 1,
	  { "sda=naa.5000c50000000001 sdb=" S " sdc=naa.6001405bbbbbbbbb", "sdc=naa.6001405bbbbbbbbb" } },
	{ "{\"op\":\"disk_populate\"}", "111~d~d~d~d~d 111~d~d~d~d~d", "", 0, { NULL, "sdc=naa.6001405bbbbbbbbb vda=serial.x", "vda=serial.x" } },
	{ "{\"op\":\"disk_combine\",\"name\":\"d1\",\"other\":\"d4\"}", "", "!d1 and d4 are different disks: their identities are", 0, { NULL } },
	{ "{\"op\":\"disk_combine\",\"name\":\"d4\",\"other\":\"d4\"}", "", "!d4 cannot be combined with itself", 0, { NULL } },
	{ "{\"op\":\"disk_combine\",\"name\":\"d9\",\"other\":\"d4\"}", "", "!disk d9 is not in the configuration", 0, { NULL } },
	{ "{\"op\":\"disk_combine\",\"name\":\"d5\",\"other\":\"d4\"}", "111~d~d~d~d prepare@2 111~d~d~d~D", "", 0, { NULL } },
};

static void expect_refusal(const char *request, const char *why)
{
	ask(request);
	assert_int_not_equal(ju_int(w.answer, "code", 0), 0);
	if (!strstr(ju_str(w.answer, "text", ""), why))
		fail_msg("%s: %s", request, ju_str(w.answer, "text", ""));
	assert_int_equal(w.steps.len, 0);
}

static void test_only_scsi_disks_are_scrubbed(void **state)
{
	static const char *const requests[] = { DR("d1"), DS("d1", "nofencing"), GF("nofencing") };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(requests); i++) {
		world(3);
		report_disks(1, "nvme0n1=eui.0025380000000001");
		ask_each_line("{\"op\":\"disk_populate\"}");
		ask(requests[i]);
		assert_int_equal(ju_int(w.answer, "code", -1), 0);
		assert_null(strstr(w.steps.s, "scrub"));
	}
}

static void test_disks_that_scsi2_cannot_fence(void **state)
{
	(void)state;
	world(3);
	for (uint32_t node = 1; node <= 2; node++)
		report_disks(node, "sda=" S " dm-0=naa.6001405bbbbbbbbb nvme0n1=eui.0025380000000001");
	ask_each_line(GF("nofencing") "\n{\"op\":\"disk_populate\"}\n" DS("d1", "scsi2"));
	expect_refusal(DS("d2", "scsi2"), "d2 is a multipath disk");
	expect_refusal(DS("d3", "scsi2"), "d3 is not a SCSI disk");
	expect_refusal("{\"op\":\"quorum_add\",\"name\":\"d1\",\"type\":\"scsi3\",\"props\":{\"path\":\"/dev/did/rdsk/d1\"}}",
		       "d1 cannot be a quorum device and have SCSI-2 reservations");
	report_disks(3, "sda=" S);
	expect_refusal("{\"op\":\"disk_populate\"}", "d1 would have paths from 3 nodes");
}

static void test_device_ids(void **state)
{
	(void)state;
	world(3);
	for (size_t i = 0; i < ARRAY_SIZE(of_ids); i++) {
		const char *text;
		bool fails = of_ids[i].text[0] == '!';

		for (uint32_t node = 1; node <= 3; node++)
			if (of_ids[i].then[node - 1])
				report_disks(node, of_ids[i].then[node - 1]);
		w.broken = of_ids[i].broken;
		ask(of_ids[i].request);
		text = ju_str(w.answer, "text", "");
		if (!streq(w.steps.len ? w.steps.s : "", of_ids[i].steps) || (ju_int(w.answer, "code", 0) != 0) != fails ||
		    strncmp(text, of_ids[i].text + fails, strlen(of_ids[i].text + fails)) != 0 || (!*of_ids[i].text && *text))
			fail_msg("row %zu: steps \"%s\", answer %d \"%s\"", i, w.steps.len ? w.steps.s : "", (int)ju_int(w.answer, "code", 0), text);
	}
}

/* Requests run one after the other.  So a request that needs work from a member must not wait for a crashed member. */
static void test_node_with_a_pending_request_crashes(void **state)
{
	(void)state;
	world(3);
	ask_each_line(DA("d", ""));
	w.silent = node_bit(2);
	w.dies = node_bit(2);
	ask(DR("d"));
	assert_string_equal(w.steps.s, "111~d scrub@1 scrub@2 scrub@3 111");
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	assert_true(w.now < 10000 + 60000);
}

static void test_populate_goes_on_without_a_silent_node(void **state)
{
	(void)state;
	world(3);
	report_disks(1, "sda=naa.5000c50000000001");
	w.silent = node_bit(2);
	ask("{\"op\":\"disk_populate\"}");
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	assert_string_equal(ju_str(w.answer, "text", ""), "n2 could not look for its disks: no answer in time");
	assert_true(disktable_find(ccr_table(w.ccr, DISKTABLE), "d1"));
}

/* The documented vote topologies: sets of remaining nodes that continue, and sets that end. */
static const struct { const char *what; unsigned nodes; const char *devices; unsigned possible, needed; const char *live, *die; }
topologies[] = {
	{ "two nodes, no device",        2, "",                                             2, 2, "",          "1,2" },
	{ "two nodes, a disk",           2, "12",                                           3, 2, "1,2",       "" },
	{ "two nodes, three disks",      2, "12,12,12",                                     5, 3, "1,2",       "" },
	{ "three nodes, no device",      3, "",                                             3, 2, "12,13,23",  "1,2,3" },
	{ "three nodes, one disk",       3, "123",                                          5, 3, "1,2,3,12",  "" },
	{ "N+1",                         3, "13,23",                                        5, 3, "3,12,13,23", "1,2" },
	{ "two pairs",                   4, "12,34",                                        6, 4, "13,24,123", "12,34,1" },
	{ "pair and two",                4, "12",                                           5, 3, "13,24,123", "34,1,3" },
	{ "pair and two, three disks",   4, "12,12,12",                                     7, 4, "1,2,12",    "34,3" },
	{ "four nodes, one disk",        4, "1234",                                         7, 4, "1,4,23",    "" },
	{ "six nodes, one disk",         6, "123456",                                      11, 6, "1,6,24",    "" },
	{ "eight nodes, no device",      8, "",                                             8, 5, "12345",     "1234,8" },
	{ "eight nodes, four pairs",     8, "12,34,56,78",                                 12, 7, "1357,12345", "1234,12" },
	{ "eight nodes, one disk",       8, "12345678",                                    15, 8, "1,8",       "" },
};

static void make_topology(size_t i)
{
	struct strlist devices = { 0 };

	world(topologies[i].nodes);
	strlist_split(&devices, topologies[i].devices, ",");
	for (size_t d = 0; d < devices.n; d++) {
		struct buf request = { 0 };

		buf_printf(&request, "{\"op\":\"quorum_add\",\"name\":\"d%zu\",\"nodes\":[", d + 1);
		for (const char *c = devices.v[d]; *c; c++)
			buf_printf(&request, "%s\"n%c\"", c == devices.v[d] ? "" : ",", *c);
		buf_puts(&request, "]}");
		ask(request.s);
		if (ju_int(w.answer, "code", 1) != 0)
			fail_msg("%s: %s", topologies[i].what, ju_str(w.answer, "text", ""));
		buf_done(&request);
	}
	strlist_done(&devices);
	run_for(20 * BEAT);
}

static void check_survivors(size_t i, const char *sets, bool live)
{
	struct strlist list = { 0 };

	strlist_split(&list, sets, ",");
	for (size_t k = 0; k < list.n; k++) {
		nodeset left = nodes_named(list.v[k]);

		make_topology(i);
		only(left);
		FOR_EACH(id, left)
			if (live ? w.node[id].panic[0] || !cmm_is_ready(w.node[id].cmm) : !w.node[id].panic[0])
				fail_msg("%s, %s are left: node %u: %s", topologies[i].what, list.v[k], id, w.node[id].panic);
	}
	strlist_done(&list);
}

static void test_topologies(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(topologies); i++) {
		make_topology(i);
		if (cmm_votes_possible(w.node[1].cmm) != topologies[i].possible || cmm_votes_needed(w.node[1].cmm) != topologies[i].needed)
			fail_msg("%s: %u possible, %u needed", topologies[i].what, cmm_votes_possible(w.node[1].cmm),
				 cmm_votes_needed(w.node[1].cmm));
		check_survivors(i, topologies[i].live, true);
		check_survivors(i, topologies[i].die, false);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_requests, world_done),
		cmocka_unit_test_teardown(test_new_node_in_the_table, world_done),
		cmocka_unit_test_teardown(test_load_limits, world_done),
		cmocka_unit_test_teardown(test_node_that_is_needed, world_done),
		cmocka_unit_test_teardown(test_who_is_joining_does_not_count, world_done),
		cmocka_unit_test_teardown(test_half_done_addition_goes_on, world_done),
		cmocka_unit_test_teardown(test_a_request_is_carried_out_once, world_done),
		cmocka_unit_test_teardown(test_keys_come_before_votes, world_done),
		cmocka_unit_test_teardown(test_an_addition_that_fails_late, world_done),
		cmocka_unit_test_teardown(test_a_disk_that_does_not_work, world_done),
		cmocka_unit_test_teardown(test_remaining_keys_are_reported, world_done),
		cmocka_unit_test_teardown(test_half_done_removal_goes_on, world_done),
		cmocka_unit_test_teardown(test_node_with_a_pending_request_crashes, world_done),
		cmocka_unit_test_teardown(test_status_of_a_disk, world_done),
		cmocka_unit_test_teardown(test_fencing_puts_no_key_on_a_quorum_disk, world_done),
		cmocka_unit_test_teardown(test_device_ids, world_done),
		cmocka_unit_test_teardown(test_disks_that_scsi2_cannot_fence, world_done),
		cmocka_unit_test_teardown(test_only_scsi_disks_are_scrubbed, world_done),
		cmocka_unit_test_teardown(test_populate_goes_on_without_a_silent_node, world_done),
		cmocka_unit_test_teardown(test_topologies, world_done),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

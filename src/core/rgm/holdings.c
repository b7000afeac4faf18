/* The claims of this node: it says what it holds, and takes more only when all members have read that.
 *
 *   a start is due ──> rgm.holds ──> rgm.noted of each member, in one settled epoch ──> the method runs
 *
 * The echo of the log is not enough: a node may read a message that no other node gets.  Nor is a majority,
 * because the facts are only in memory.  tests/model/holdings.c has both cases.
 *
 * While a watched method runs, the node claims "anything" (DATA_UNSEEN).  When the method has ended, it
 * claims what was seen.  One message is on its way at a time, and has all changes since the last one. */
#include "core/rgm/holdings.h"

#include "core/rgm/containers.h"
#include "core/rgm/data.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/method_order.h"
#include "core/rgm/ocf_holds.h"
#include "core/rgm/things.h"

#define STRAYS	       ""   /* in footprints: the things that no method has made */
#define NUMBERS_PER_MS 1000 /* numbers of messages follow the clock, so no life of a node repeats one */

/* Sets of groups are objects with their names as keys. */
struct claims {
	json_t *touched; /* groups that must be surveyed again */
	bool all_touched;
	json_t *held;	    /* {group: {resource: things}}, as of the last survey */
	json_t *stay;	    /* groups with a thing that only a reboot undoes */
	json_t *waived;	    /* groups with a thing for which no other node waits, by Takeover_after */
	json_t *unsent;	    /* groups whose things differ from those in the log */
	json_t *seen;	    /* {resource: things} that the members do not know yet */
	json_t *noted;	    /* like held: what all members have read */
	json_t *waiting;    /* groups with a method that holdings_allow() has held back */
	json_t *footprints; /* see rgm_set_footprints() */
	json_t *suspects;   /* {key of a stray: {resource: true}}: these ran here when it appeared */
	nodeset absent[4];  /* lost, parked, exposed and unconfirmed machines at the last event */
	struct {
		json_t *groups, *seen; /* NULL: no message is on its way */
		uint64_t n;
		bool is_sent, asks;
		nodeset readers;
	} flight;
	bool simulated;
};

static struct claims *claims_of(const struct rgm *constant)
{
	struct rgm *rgm = (struct rgm *)constant;

	if (!rgm->claims) {
		rgm->claims = xcalloc(1, sizeof *rgm->claims);
		*rgm->claims = (struct claims){ .touched = json_object(),
						.held = json_object(),
						.stay = json_object(),
						.waived = json_object(),
						.unsent = json_object(),
						.seen = json_object(),
						.noted = json_object(),
						.waiting = json_object(),
						.suspects = json_object() };
	}
	return rgm->claims;
}

void holdings_free(struct rgm *rgm)
{
	struct claims *c = TAKE_PTR(rgm->claims);

	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		json_decref(TAKE_PTR(rgm->node[id].holdings));
	if (!c)
		return;
	json_t *const all[] = { c->touched,    c->held,	    c->stay,	      c->waived,
				c->unsent,     c->seen,	    c->noted,	      c->waiting,
				c->footprints, c->suspects, c->flight.groups, c->flight.seen };

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		json_decref(all[i]);
	free(c);
}

static void set_member(json_t *set, const char *name, bool is_member)
{
	if (is_member)
		ju_set_bool(set, name, true);
	else
		json_object_del(set, name);
}

static bool are_same(const json_t *a, const json_t *b)
{
	return json_object_size(a) || json_object_size(b) ? json_equal(a, b) : true;
}

/* ---- what a resource holds here ---- */

/* A group that is coming online claims for all its resources at once, so that later ones need not wait. */
static bool is_starting(const struct rgm_rs *rs)
{
	const struct rs_local *l = &rs->here;

	return l->awaits_claim || l->running == METHOD_PRENET_START || l->running == METHOD_START ||
	       (rs->rg->here.told_state == RG_PENDING_ONLINE && l->phase < PHASE_UP &&
		rs_goal_here(rs) >= PHASE_UP);
}

static bool is_here(const struct rgm_rs *rs)
{
	return rs->here.phase != PHASE_OFF || rs->here.stop_failed || is_starting(rs);
}

static bool is_up(const struct rgm_rs *rs)
{
	return rs->here.phase >= PHASE_UP && !rs->here.start_failed && !rs->here.restart &&
	       rs_goal_here(rs) >= PHASE_UP;
}

static void add_footprint(const struct claims *c, const struct rgm_rs *rs, struct taken *taken)
{
	_cleanup_(strlist_done) struct strlist points = { 0 }, mounted = { 0 };
	bool is_leaving = !is_starting(rs) && !is_up(rs) && !rs->here.unwatched;

	FOR_EACH_READ(kernel_thing, thing, json_object_get(c->footprints, rs->name)) {
		things_add_seen(rs, thing, taken);
		strlist_add(&mounted, thing->point);
	}
	FOR_EACH_READ(kernel_thing, stray, json_object_get(c->footprints, STRAYS))
		if (json_object_get(json_object_get(c->suspects, stray->key), rs->name))
			things_add_seen(rs, stray, taken);
	rs_mount_points(rs, &points);
	for (size_t i = 0; i < points.n && !is_leaving; i++)
		if (!strlist_has(&mounted, points.v[i]))
			things_add_point(rs, points.v[i], taken);
	if (rs_is_watched(rs) && rs->here.unwatched)
		things_add_unseen(rs, taken);
}

/* ret_seen: the part that does not follow from the properties; may be NULL. */
static void survey_resource(const struct claims *c, const struct rgm_rs *rs, struct taken *ret,
			    json_t **ret_seen)
{
	if (c->simulated) {
		things_add_wanted(rs, ret);
		return;
	}
	add_footprint(c, rs, ret);
	if (ret_seen)
		*ret_seen = ret->things ? json_copy(ret->things) : json_object();
	things_add_declared(rs, ret);
	if (rs_is_watched(rs) && is_starting(rs))
		things_add_unseen(rs, ret);
}

static void acquit(struct claims *c, const struct rgm_rs *rs)
{
	const char *key;
	json_t *resources;

	json_object_foreach(c->suspects, key, resources)
		json_object_del(resources, rs->name);
}

/* Instances of a scalable resource may differ, so each speaks only when its own things have changed. */
static void note_seen(struct claims *c, const struct rgm_rs *rs, json_t *seen, bool has_changed)
{
	if (seen && is_up(rs) && (rs_is_watched(rs) || rs_holds(rs)->mounts) &&
	    (!rs->all.seen || (has_changed && !json_equal(seen, rs->all.seen))))
		json_object_set(c->seen, rs->name, seen);
}

static void survey_group(const struct rgm *rgm, struct claims *c, const char *name)
{
	const struct rgm_rg *rg = rg_find(rgm, name);
	const json_t *before = json_object_get(c->held, name);
	_cleanup_json_ json_t *held = json_object();
	bool stays = false;

	for (size_t i = 0; rg && i < rg->rs_count; i++) {
		_cleanup_(taken_done) struct taken taken = { 0 };
		_cleanup_json_ json_t *seen = NULL;
		const struct rgm_rs *rs = rg->rs[i];

		if (!is_here(rs)) {
			acquit(c, rs);
			continue;
		}
		survey_resource(c, rs, &taken, &seen);
		note_seen(c, rs, seen, !are_same(taken.things, json_object_get(before, rs->name)));
		stays |= taken.stays;
		if (taken.things)
			json_object_set(held, rs->name, taken.things);
	}
	set_member(c->stay, name, stays);
	set_member(c->waived, name, json_object_size(held) && strieq(rg_prop(rg, "Takeover_after"), "Lease"));
	if (!are_same(held, before))
		set_member(c->unsent, name, true);
	if (json_object_size(held))
		json_object_set(c->held, name, held);
	else
		json_object_del(c->held, name);
}

static struct claims *surveyed(const struct rgm *rgm)
{
	struct claims *c = claims_of(rgm);
	const char *name;
	json_t *v;

	for (size_t g = 0; c->all_touched && g < rgm->rg_count; g++)
		if (rgm->rgs[g]->here.directive != DIRECTIVE_NONE)
			set_member(c->touched, rgm->rgs[g]->name, true);
	c->all_touched = false;
	if (!json_object_size(c->touched))
		return c;
	data_index(rgm);
	json_object_foreach(c->touched, name, v)
		survey_group(rgm, c, name);
	json_object_clear(c->touched);
	return c;
}

void holdings_touch(struct rgm *rgm, const char *group)
{
	if (group)
		set_member(claims_of(rgm)->touched, group, true);
	else
		claims_of(rgm)->all_touched = true;
}

/* ---- what the watch has seen ---- */

static void touch_owners(struct rgm *rgm, const json_t *footprints)
{
	const char *name;
	json_t *v;

	json_object_foreach((json_t *)footprints, name, v)
		if (rs_find(rgm, name))
			holdings_touch(rgm, rs_find(rgm, name)->rg->name);
}

/* A process of any watched resource may have made it, after its start method had ended. */
static json_t *suspects_of_stray(const struct rgm *rgm)
{
	json_t *suspects = json_object();

	for (size_t i = 0; i < rgm->resource_count; i++)
		if (rs_is_watched(rgm->resources[i]) && is_here(rgm->resources[i]))
			set_member(suspects, rgm->resources[i]->name, true);
	return suspects;
}

void rgm_set_footprints(struct rgm *rgm, const json_t *footprints)
{
	struct claims *c = claims_of(rgm);
	json_t *suspects = json_object();

	c->all_touched |= !json_equal(json_object_get(c->footprints, STRAYS) ?: json_null(),
				      json_object_get(footprints, STRAYS) ?: json_null());
	FOR_EACH_READ(kernel_thing, stray, json_object_get(footprints, STRAYS))
		ju_set_new(suspects, stray->key,
			   json_incref(json_object_get(c->suspects, stray->key)) ?: suspects_of_stray(rgm));
	json_decref(c->suspects);
	c->suspects = suspects;
	touch_owners(rgm, c->footprints);
	touch_owners(rgm, footprints);
	json_decref(c->footprints);
	c->footprints = json_deep_copy(footprints);
	FOR_EACH_GUEST(guest, rgm)
		rgm_set_footprints(guest, footprints);
}

json_t *holdings_watch(const struct rgm_rs *rs, enum rt_method method)
{
	_cleanup_(strlist_done) struct strlist points = { 0 }, known = { 0 };
	bool takes = method == METHOD_PRENET_START || method == METHOD_START || method == METHOD_UPDATE;
	const char *key;
	json_t *kind;

	if (takes)
		rs_mount_points(rs, &points);
	if (!points.n &&
	    !(rs_is_watched(rs) && (takes || method == METHOD_STOP || method == METHOD_POSTNET_STOP)))
		return NULL;
	json_object_foreach(rs->all.seen, key, kind)
		strlist_add(&known, key);
	return method_watch_json(&(struct method_watch){
		.points = points, .any = takes && rs_is_watched(rs), .known = known });
}

const json_t *holdings_footprint(const struct rgm_rs *rs)
{
	return json_object_get(claims_of(rs->rg->rgm)->footprints, rs->name);
}

void holdings_add_points(const struct rgm_rs *rs, json_t *list)
{
	FOR_EACH_READ(kernel_thing, thing, is_here(rs) ? holdings_footprint(rs) : NULL)
		if (*thing->point)
			ju_push(list, ju_string(thing->point));
}

/* ---- claims in the log ---- */

static const json_t *things_in(const json_t *groups, const struct rgm_rs *rs)
{
	return json_object_get(json_object_get(groups, rs->rg->name), rs->name);
}

bool holdings_allow(const struct rgm_rs *rs)
{
	_cleanup_(taken_done) struct taken taken = { 0 };
	const struct rgm *rgm = rs->rg->rgm;
	struct claims *c = claims_of(rgm);
	const char *group = rs->rg->name;

	data_index(rgm);
	survey_resource(c, rs, &taken, NULL);
	if (things_include(things_in(c->noted, rs), taken.things) &&
	    (!json_object_get(c->flight.groups, group) ||
	     things_include(things_in(c->flight.groups, rs), taken.things)) &&
	    (!taken.things || !rs_other_holders(rs)))
		return true;
	set_member(c->waiting, group, true);
	set_member(c->touched, group, true);
	return false;
}

static bool has_more(const json_t *of_group, const json_t *before)
{
	const char *resource;
	json_t *things;

	json_object_foreach((json_t *)of_group, resource, things)
		if (!things_include(json_object_get(before, resource), things))
			return true;
	return false;
}

static void begin_flight(struct claims *c)
{
	const char *group;
	json_t *v;

	c->flight.groups = json_object();
	c->flight.seen = c->seen;
	c->seen = json_object();
	c->flight.is_sent = c->flight.asks = false;
	json_object_foreach(c->unsent, group, v) {
		json_t *held = json_object_get(c->held, group);

		ju_set_new(c->flight.groups, group, held ? json_incref(held) : json_object());
		c->flight.asks |= has_more(held, json_object_get(c->noted, group));
	}
	json_object_clear(c->unsent);
}

static void send_flight(const struct rgm *rgm, struct claims *c, struct core_update *u)
{
	c->flight.n = MAX(c->flight.n + 1, (uint64_t)rgm->now_ms * NUMBERS_PER_MS);
	c->flight.is_sent = true;
	c->flight.readers = 0;
	u_send(u, RGM_HOLDS,
	       &(struct rgm_holds){ .n = c->flight.n,
				    .groups = c->flight.groups,
				    .seen = c->flight.seen,
				    .asks = c->flight.asks });
}

static bool has_landed(const struct rgm *rgm, const struct claims *c, bool settled)
{
	nodeset needed = c->flight.asks ? rgm_up_nodes(rgm) & rgm->configured : 0;

	needed |= node_bit(rgm_machine_of(rgm, rgm->self));
	return c->flight.groups && c->flight.is_sent && !(needed & ~c->flight.readers) &&
	       (settled || !c->flight.asks);
}

static void end_flight(struct claims *c)
{
	const char *name;
	json_t *v;

	json_object_foreach(c->flight.groups, name, v)
		if (json_object_size(v))
			json_object_set(c->noted, name, v);
		else
			json_object_del(c->noted, name);
	json_object_foreach(c->flight.seen, name, v)
		if (json_equal(v, json_object_get(c->seen, name)))
			json_object_del(c->seen, name);
	json_decref(TAKE_PTR(c->flight.groups));
	json_decref(TAKE_PTR(c->flight.seen));
}

static void wake_waiting(struct rgm *rgm, struct claims *c, struct core_update *u)
{
	_cleanup_json_ json_t *waiting = c->waiting;
	const char *group;
	json_t *v;

	c->waiting = json_object();
	json_object_foreach(waiting, group, v)
		if (rg_find(rgm, group))
			exec_go_on(rgm, rg_find(rgm, group), u);
}

void holdings_work(struct rgm *rgm, bool settled, struct core_update *u)
{
	const nodeset absent[] = { rgm_lost_machines(rgm), rgm->data.parked, rgm->data.exposed,
				   rgm->data.unconfirmed };
	struct claims *c = claims_of(rgm);
	bool wakes = memcmp(absent, c->absent, sizeof absent) != 0;

	if (rgm->node[rgm->self].state != NODE_UP)
		return;
	memcpy(c->absent, absent, sizeof absent);
	if (has_landed(rgm, c, settled)) {
		end_flight(c);
		wakes = true;
	}
	if (wakes)
		wake_waiting(rgm, c, u);
	(void)surveyed(rgm);
	if (!c->flight.groups &&
	    (json_object_size(c->unsent) || json_object_size(c->seen) || !rgm->node[rgm->self].holdings))
		begin_flight(c);
	if (c->flight.groups && !c->flight.is_sent)
		send_flight(rgm, c, u);
}

/* The new members have not read the message, and answers of an earlier epoch do not count. */
void holdings_new_epoch(struct rgm *rgm)
{
	claims_of(rgm)->flight.is_sent = false;
}

void holdings_on_holds(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_holds *holds = message_body(message);
	struct claims *c = claims_of(rgm);

	holdings_apply(rgm, message->from, holds);
	if (message->from == rgm->self && holds->n == c->flight.n)
		c->flight.readers |= node_bit(rgm_machine_of(rgm, rgm->self));
	if (holds->asks && !nodeset_has(rgm->containers, rgm->self) &&
	    rgm_machine_of(rgm, message->from) != rgm->self)
		u_send(u, RGM_NOTED, &(struct rgm_noted){ .node = message->from, .n = holds->n });
}

void holdings_on_noted(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_noted *noted = message_body(message);
	struct claims *c = claims_of(rgm);

	if (noted->node == rgm->self && noted->n == c->flight.n)
		c->flight.readers |= node_bit(message->from);
}

void holdings_simulate(struct rgm *rgm)
{
	struct claims *c = claims_of(rgm);

	c->simulated = true;
	json_object_update(c->noted, rgm->node[rgm->self].holdings);
	json_object_update(c->held, rgm->node[rgm->self].holdings);
}

/* ---- the end of an incarnation ---- */

static size_t count_here(const struct rgm *rgm, size_t (*count)(const struct claims *c))
{
	size_t n = count(surveyed(rgm));

	FOR_EACH_GUEST(guest, rgm)
		n += count(surveyed(guest));
	return n;
}

static size_t count_held(const struct claims *c)
{
	return json_object_size(c->held);
}

static size_t count_staying(const struct claims *c)
{
	return json_object_size(c->stay);
}

static size_t count_waived(const struct claims *c)
{
	return json_object_size(c->waived);
}

enum lease_load rgm_lease_load(const struct rgm *rgm)
{
	return count_here(rgm, count_held) ? LEASE_LOAD_DATA : LEASE_LOAD_NONE;
}

/* Undoing writes to the disks, so the others must wait for all of them. */
static bool may_write(const struct rgm *rgm)
{
	return !count_here(rgm, count_waived);
}

bool rgm_can_undo(const struct rgm *rgm)
{
	return may_write(rgm) && !count_here(rgm, count_staying);
}

/* True: a resource has more than processes, guarded addresses, and a start that is under way. */
static bool add_to_plan(const struct rgm *rgm, struct undo_plan *plan, json_t *commands)
{
	const struct claims *c = surveyed(rgm);
	bool has_things = false;

	for (size_t i = 0; i < rgm->resource_count; i++) {
		_cleanup_(taken_done) struct taken taken = { 0 };
		const struct rgm_rs *rs = rgm->resources[i];
		const char *key;
		json_t *kind;

		if (!is_here(rs))
			continue;
		survey_resource(c, rs, &taken, NULL);
		strlist_add(&plan->resources, rs->name);
		plan->agents |= rs_is_watched(rs);
		(void)json_array_append_new(commands, things_stop_command(rs)); /* fails for NULL */
		for (size_t k = 0; k < taken.devices.n; k++)
			strlist_add(&plan->devices, taken.devices.v[k]);
		json_object_foreach(taken.things, key, kind) {
			has_things |= thing_kind(kind) != DATA_UNSEEN;
			plan->fenced |= thing_kind(kind) == DATA_FENCED_DISK;
		}
	}
	return has_things;
}

json_t *rgm_undo_plan(const struct rgm *rgm)
{
	struct undo_plan plan = { .may_write = may_write(rgm) };
	_cleanup_json_ json_t *commands = json_array();
	bool has_things;
	json_t *json;

	data_index(rgm);
	has_things = add_to_plan(rgm, &plan, commands);
	FOR_EACH_GUEST(guest, rgm)
		has_things |= add_to_plan(guest, &plan, commands);
	json = has_things && !rgm_can_undo(rgm) ? NULL : undo_plan_json(&plan);
	if (json)
		json_object_set(json, "commands", commands);
	strlist_done(&plan.resources);
	strlist_done(&plan.devices);
	return json;
}

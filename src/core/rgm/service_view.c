#include "core/rgm/service_view.h"

#include "base/type_name.h"
#include "core/health/health.h"
#include "core/rgm/drain.h"
#include "core/rgm/links.h"
#include "core/rgm/reach.h"
#include "core/rgm/standbys.h"

struct service {
	const char *name;
	const struct rgm_rg *rg;
	const struct rgm_rs *program; /* NULL: it is the whole group */
	struct rs_list local;	      /* must be well on one node */
	struct rs_list anywhere;      /* shared addresses */
};

/* ---- one resource ---- */

static bool has_type(const struct rgm_rs *rs, const char *type)
{
	return text_after(rs->rt->name, type);
}

static bool is_instance(const struct rgm_rs *rs)
{
	return rg_is_scalable(rs->rg) && has_type(rs, "PARHELION.") && *(rs_prop(rs, "Role") ?: "");
}

static bool has_clients(const struct rgm_rs *rs)
{
	return !has_type(rs, JOB_TYPE) && !has_type(rs, HEALTH_CHECK_TYPE);
}

static bool is_server(const struct rgm_rs *rs)
{
	return has_clients(rs) && !rs_is_address(rs) && !has_type(rs, "SUNW.HAStorage") &&
	       !has_type(rs, "PARHELION.public_network");
}

/* Values outlast the status that they came with. */
static const char *complaint(const struct rgm_rs *rs, uint32_t id, const char *name)
{
	enum rs_status status = rs->all.on[id].status;

	if (status != STATUS_DEGRADED && status != STATUS_FAULTED)
		return "";
	return json_string_value(json_object_get(rs_values_on(rs, id), name)) ?: "";
}

static bool has_finding(const struct rgm_rs *rs, uint32_t id, enum health_finding finding)
{
	return streq(complaint(rs, id, HEALTH_VALUE_FINDING), health_finding_names[finding]);
}

static enum serving by_monitor(const struct rgm_rs *rs, uint32_t id)
{
	if (rs->all.on[id].status == STATUS_FAULTED)
		return SERVING_NO;
	if (!*complaint(rs, id, HEALTH_VALUE_SILENT))
		return SERVING_YES;
	/* The probe does not end, but no client is known to wait in vain. */
	return has_finding(rs, id, FINDING_SLOW_PROBE) || has_finding(rs, id, FINDING_DISK) ||
			       has_finding(rs, id, FINDING_UNANSWERED)
		       ? SERVING_UNKNOWN
		       : SERVING_NO;
}

/* A container may have a network of its own. */
static bool lacks_network(const struct rgm *rgm, uint32_t id)
{
	return rgm->node[id].cut_off && !nodeset_has(rgm->containers, id);
}

static enum serving resource_serves(const struct rgm_rs *rs, uint32_t id)
{
	const struct rgm_node *node = &rs->rg->rgm->node[id];

	if (node->state != NODE_UP || node->stopped || !(RS_MASK_SERVING & IN(rs->all.on[id].state)))
		return SERVING_NO;
	if (lacks_network(rs->rg->rgm, id) && (rs_is_address(rs) || rs->rg->balances))
		return SERVING_NO;
	if (rs->rg->all.on[id].state == RG_PENDING_OFFLINE && rg_has_drain_timeout(rs->rg))
		return SERVING_NO; /* new clients are held back */
	if (rs->all.on[id].unreached && by_monitor(rs, id) == SERVING_YES)
		return rg_is_scalable(rs->rg) && !rs->rg->has_standbys ? SERVING_NO : SERVING_UNKNOWN;
	return by_monitor(rs, id);
}

static nodeset nodes_that_serve(const struct rgm_rs *rs)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, rg_nodelist(rs->rg))
		if (resource_serves(rs, id) != SERVING_NO)
			nodes |= node_bit(id);
	return nodes;
}

/* ---- does it serve? ---- */

/* The disabled resources of a plain group are spares or leftovers, unless all its servers are disabled. */
static bool counts_on(const struct service *s, const struct rgm_rs *rs, uint32_t id)
{
	if (rs_enabled(rs, id))
		return true;
	if (s->program)
		return rs->member.part;
	FOR_ALL(other, s->local)
		if (rs_enabled(other, id) && (is_server(other) || !is_server(rs)))
			return false;
	return true;
}

static enum serving serves_on(const struct service *s, uint32_t id)
{
	enum serving all = SERVING_YES;

	FOR_ALL(rs, s->local) {
		enum serving one =
			counts_on(s, rs, id) ? resource_serves(rs, link_node(rs->rg, id)) : SERVING_YES;

		if (one == SERVING_NO)
			return one;
		all = one == SERVING_UNKNOWN ? one : all;
	}
	return all;
}

static nodeset only_machine(const struct rgm *rgm, nodeset nodes)
{
	nodeset machines = 0;

	FOR_EACH_NODE(id, nodes)
		machines |= node_bit(rgm_machine_of(rgm, id));
	return nodeset_count(machines) == 1 ? machines : 0;
}

static void find_serving(const struct service *s, struct service_view *view)
{
	nodeset nodes[SERVING_COUNT] = { 0 }, running;

	FOR_EACH_NODE(id, rg_nodelist(s->rg))
		if (s->rg->all.on[id].state != RG_OFFLINE)
			nodes[serves_on(s, id)] |= node_bit(id);
	running = nodes[SERVING_YES] ?: nodes[SERVING_UNKNOWN];
	view->serving = nodes[SERVING_YES] ? SERVING_YES : running ? SERVING_UNKNOWN : SERVING_NO;
	view->node = nodeset_next(running, 0);
	view->vital = only_machine(s->rg->rgm, running);
	FOR_ALL(address, s->anywhere) {
		nodeset hosts = nodes_that_serve(address);

		view->serving = hosts ? view->serving : SERVING_NO;
		view->vital |= only_machine(s->rg->rgm, hosts);
	}
}

/* ---- why not? ---- */

/* An instance that is ill on a node without the address, or without the role of the primary, is no cause. */
static bool has_the_clients(const struct service *s, uint32_t id)
{
	FOR_ALL(rs, s->local)
		if (!rg_is_scalable(rs->rg) && rs->rg->all.on[link_node(rs->rg, id)].state == RG_OFFLINE)
			return false;
	return true;
}

static bool find_illness(const struct rgm_rs *rs, uint32_t id, struct service_view *view)
{
	const struct rs_node *on = &rs->all.on[id];
	bool is_cut_off = lacks_network(rs->rg->rgm, id) && rs_is_address(rs);

	if (on->state == RS_OFFLINE || (by_monitor(rs, id) != SERVING_NO && !is_cut_off))
		return false;
	view->obstacle = has_finding(rs, id, FINDING_NEEDS) || has_finding(rs, id, FINDING_BACKEND)
				 ? OBSTACLE_NEEDS
				 : OBSTACLE_ILL;
	view->why = is_cut_off ? "its node has no public network" : on->message ?: "";
	view->silent_ms = strtoll(complaint(rs, id, HEALTH_VALUE_SILENT), NULL, 10);
	return true;
}

static bool is_switched_off(const struct service *s, const struct rgm_rs *rs)
{
	if (!rs->rg->managed || rs->rg->all.admin_offline)
		return true;
	return !switch_nodes(rs, &rs->enabled) && counts_on(s, rs, rs->rg->nodelist[0]);
}

/* The group stays where it is, but the resource has stopped for a resource of another group. */
static bool lacks_dependency(const struct rgm_rs *rs)
{
	if (!rg_nodes_in(rs->rg, RG_MASK_ONLINE))
		return false;
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rgm_rs *target = rs_find(rs->rg->rgm, rs->deps[i].name);

		if (rs->deps[i].kind > DEP_WEAK && target && target->rg != rs->rg &&
		    !nodes_that_serve(target))
			return true;
	}
	return false;
}

static enum reason_kind kind_of_reason(const struct rgm_rg *rg)
{
	_cleanup_shape_ const struct reason *reason = reason_read(rg->all.reason);

	return reason_kind(reason->code);
}

static void find_obstacle(const struct service *s, struct service_view *view)
{
	const struct rgm_rg *decided = s->rg;

	FOR_ALL(rs, s->anywhere)
		decided = nodes_that_serve(rs) ? decided : rs->rg;
	FOR_ALL(rs, s->local)
		if (!rg_is_scalable(rs->rg) && !nodes_that_serve(rs))
			decided = rs->rg;
	view->reason = kind_of_reason(decided);
	view->why = decided->all.why ?: "";
	FOR_ALL(rs, s->local)
		if (is_switched_off(s, rs)) {
			view->obstacle = OBSTACLE_SWITCHED_OFF;
			view->why = rs->rg->all.admin_offline ? rs->rg->all.why ?: "" : "it was stopped";
			return;
		}
	FOR_ALL(rs, s->local)
		FOR_EACH_NODE(id, rg_nodelist(s->rg))
			if (has_the_clients(s, id) && find_illness(rs, link_node(rs->rg, id), view))
				return;
	FOR_ALL(rs, s->local)
		if (lacks_dependency(rs)) {
			view->obstacle = OBSTACLE_NEEDS;
			view->why = "a resource that it depends on is away";
		}
}

/* ---- what the services are ---- */

static void add_shared_addresses(struct service *s, const struct rgm_rs *rs)
{
	_cleanup_json_ json_t *names = rgm_network_resources(s->rg->rgm, rs);

	for (size_t i = 0; i < json_array_size(names); i++) {
		const struct rgm_rs *address =
			rs_find(s->rg->rgm, json_string_value(json_array_get(names, i)));

		if (address && address->rt->is_shared_address)
			LIST_ADD(s->anywhere, address);
	}
}

/* The address of a program that runs on several nodes is in a group of its own. */
static void add_distant_address(struct service *s, const struct rgm_rs *program)
{
	_cleanup_free_ char *name = service_part_name(program->name, PART_ADDRESS);
	const struct rgm_rs *address = rs_find(s->rg->rgm, name);

	if (address && address->rg != s->rg && address->member.part == PART_ADDRESS)
		LIST_ADD(s->local, address);
}

static bool is_program(const struct rgm_rs *rs)
{
	return rs->member.part == PART_PROGRAM || rs->member.part == PART_JOINED;
}

static bool is_needed_by(const struct rgm_rs *program, const struct rgm_rs *rs)
{
	return is_program(rs) ? rs == program : rs->member.part || rs_is_address(rs);
}

static void add_resource(struct service *s, const struct rgm_rs *rs)
{
	if (rs->member.part == PART_PROGRAM && rg_is_scalable(s->rg) && !s->rg->balances)
		add_distant_address(s, rs);
	if (s->program ? !is_needed_by(s->program, rs) : !has_clients(rs))
		return;
	LIST_ADD(s->local, rs);
	if (rs_server(rs) != rs)
		LIST_ADD(s->local, rs_server(rs));
	if (s->rg->balances)
		add_shared_addresses(s, rs);
}

static void view_service(struct service s, service_view_fn *fn, void *ctx)
{
	struct service_view view = { .name = s.name, .group = s.rg->name };

	for (size_t i = 0; i < s.rg->rs_count; i++)
		add_resource(&s, s.rg->rs[i]);
	find_serving(&s, &view);
	if (view.serving == SERVING_NO)
		find_obstacle(&s, &view);
	fn(ctx, &view);
	free(s.local.v);
	free(s.anywhere.v);
}

/* Of a group without a program.  NULL: it only helps other groups, or has no clients. */
static const char *name_of_group(const struct rgm_rg *rg)
{
	const struct rgm_rs *namesake = rs_find(rg->rgm, rg->name);
	bool has_server = false, has_address = false, has_job = false;

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		if (rs->member.part || is_instance(rs))
			return NULL;
		if (rs_server(rs) != rs)
			return rs_server(rs)->name;
		has_server |= is_server(rs);
		has_address |= rs->rt->is_logical_hostname;
		has_job |= !has_clients(rs);
	}
	if (rg_is_device_group(rg) || (namesake && (is_program(namesake) || is_instance(namesake))))
		return NULL;
	return has_server || (has_address && !has_job) ? rg->name : NULL;
}

static void view_group(const struct rgm_rg *rg, service_view_fn *fn, void *ctx)
{
	const char *name = name_of_group(rg);

	if (name)
		view_service((struct service){ name, rg }, fn, ctx);
	for (size_t i = 0; i < rg->rs_count; i++)
		if (is_program(rg->rs[i]))
			view_service((struct service){ rg->rs[i]->name, rg, rg->rs[i] }, fn, ctx);
}

/* Do services in other groups have one of its resources as a part? */
static bool is_part_of_others(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		if (rs->rt->is_shared_address || (rg_is_scalable(rg) && !rs->member.part) ||
		    (rs->member.part == PART_ADDRESS && !rg_rs_find(rg, rs->member.service)))
			return true;
	}
	return false;
}

bool rgm_view_services(const struct rgm *rgm, uint64_t since, service_view_fn *fn, void *ctx)
{
	const struct rgm_rg *only = since && rgm->changes == since + 1 && rgm->changed_group
					    ? rg_find(rgm, rgm->changed_group)
					    : NULL;

	if (rgm->forming)
		return false;
	if (only && !is_part_of_others(only)) {
		view_group(only, fn, ctx);
		return false;
	}
	for (size_t i = 0; i < rgm->rg_count; i++)
		view_group(rgm->rgs[i], fn, ctx);
	return true;
}

bool rgm_has_leaving_node(const struct rgm *rgm)
{
	return rgm_draining_nodes(rgm);
}

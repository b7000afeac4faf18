#include "core/rgm/drain.h"

#include "base/paths.h"
#include "core/rgm/deps.h"
#include "core/rgm/links.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/moves.h"
#include "core/rgm/ocf_holds.h"
#include "core/rgm/placement.h"
#include "core/rgm/responders.h"
#include "core/rgm/services.h"

#define PREPARE_S  300 /* for the tools, while the group still serves: a checkpoint may take long */
#define SPARE_S	   5   /* added to the timeout: the program drain ends at Drain_timeout by itself */
#define NOTICE_MS  250 /* two checks of the load balancer in the manual */
#define LINK_DEPTH 16  /* ends the search if a table has a circle */

bool rg_has_drain_timeout(const struct rgm_rg *rg)
{
	return rg_prop_int(rg, "Drain_timeout") > 0;
}

/* ---- is the stop planned? ---- */

static bool is_healthy(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm *rgm = rg->rgm;

	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->all.on[id].status == STATUS_FAULTED)
			return false;
	return !nodeset_has(rgm_cut_off(rgm), rgm_machine_of(rgm, id)) && !rgm->node[id].stopped;
}

/* The reason of the last move stays, so a node that is being left has to override an old one. */
static bool has_fault_as_reason(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_node *node = &rg->rgm->node[id];
	enum reason_kind kind = rg_reason_kind(rg);

	if ((node->draining || node->standby) && rg->all.intent == INTENT_NONE && !rg->all.restart)
		return false;
	return reason_rows[kind].fault || kind == REASON_DISPLACED || kind == REASON_FOLLOWER_NO_CONTAINER ||
	       kind == REASON_FOLLOWER_UNABLE || kind == REASON_CONTAINER_ENDED || kind == REASON_RETRY;
}

/* A group that a strong affinity sends away keeps the other group waiting, so that one's reason counts. */
static bool is_recovery(const struct rgm_rg *rg, uint32_t id, unsigned depth)
{
	bool is_sent_away = false;

	for (size_t i = 0; i < rg->link_count && depth; i++) {
		const struct rg_link *link = &rg->links[i];
		uint32_t there = link_node(link->target, id);

		if (!link->target || !(IN(link->kind) & LINK_STRONG) ||
		    nodeset_has(rg_goal(rg->rgm, link->target), there) != (link->kind == LINK_NEGATIVE))
			continue;
		if (is_recovery(link->target, there, depth - 1))
			return true;
		is_sent_away = true;
	}
	return !is_healthy(rg, id) || (!is_sent_away && has_fault_as_reason(rg, id));
}

bool stop_is_planned(const struct rgm_rg *rg)
{
	deps_index(rg->rgm);
	return !is_recovery(rg, rg->rgm->self, LINK_DEPTH);
}

bool drain_is_wanted(const struct rgm_rg *rg)
{
	const struct rgm *rgm = rg->rgm;

	if (!rg_has_drain_timeout(rg) || rgm->is_forecast || rg->here.directive != DIRECTIVE_ONLINE ||
	    rg->all.on[rgm->self].state != RG_ONLINE)
		return false;
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->here.restart || rg->rs[i]->here.running == METHOD_START)
			return false;
	return stop_is_planned(rg);
}

/* The other servers of the group may pass their clients on to it, so all wait.  A worker has no clients. */
bool drain_precedes_restart(const struct rgm_rs *rs)
{
	return (*(rs_prop(rs, "Port_list") ?: "") || *(rs_prop(rs, "Probe_command") ?: "")) &&
	       drain_is_wanted(rs->rg);
}

/* ---- groups that use this one ---- */

/* The group itself, and all that it depends on, also through others. */
static struct rg_list needed_groups(const struct rgm_rg *first)
{
	struct rg_list list = { 0 };

	LIST_ADD(list, first);
	for (size_t at = 0; at < list.n; at++) {
		const struct rgm_rg *rg = list.v[at];

		for (size_t i = 0; i < rg->link_count; i++)
			if (rg->links[i].target && rg->links[i].kind == LINK_DEPENDENCY)
				rg_list_add_once(&list, rg->links[i].target);
		for (size_t i = 0; i < rg->rs_count; i++)
			for (size_t k = 0; k < rg->rs[i]->dep_count; k++)
				if (rg->rs[i]->deps[k].target)
					rg_list_add_once(&list, rg->rs[i]->deps[k].target->rg);
	}
	return list;
}

/* Two groups that need each other must not wait for each other. */
static bool must_stop_first(const struct rgm_rg *user, const struct rgm_rg *rg)
{
	_cleanup_list_ struct rg_list needed = { 0 };

	if (!(rg_nodes_in(user, IN(RG_PENDING_OFFLINE)) & rgm_up_nodes(rg->rgm)))
		return false;
	needed = needed_groups(rg);
	FOR_ALL(other, needed)
		if (other == user)
			return false;
	return true;
}

/* The last requests of an application may open connections to its database. */
static bool awaits_user(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->user_count; k++)
			if (must_stop_first(rg->rs[i]->users[k]->rg, rg))
				return true;
	return false;
}

/* ---- the run ---- */

static void add_ports(const struct rgm_rs *rs, json_t *ports)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, rs_prop(rs, "Port_list") ?: "", ",");
	FOR_ALL(port, list)
		if (strcasestr(port, "/tcp"))
			ju_push(ports, json_integer(strtol(port, NULL, 10)));
}

static json_t *tool_of(const struct rgm_rs *rs)
{
	json_t *ports = json_array();

	add_ports(rs, ports);
	return ju_pack("{so,ss,ss,ss,so}", "program",
		       json_sprintf("%s/%s_drain", rs->rt->basedir, rs->rt->base), "rs", rs->name, "type",
		       rs->rt->name, "rg", rs->rg->name, "ports", ports);
}

static void add_addresses(const struct rgm_rs *rs, json_t *addresses)
{
	_cleanup_(strlist_done) struct strlist found = { 0 };

	if (*rs_ocf_address(rs))
		strlist_add(&found, rs_ocf_address(rs));
	else if (rs_is_address(rs))
		rs_found_addresses(rs, &found);
	FOR_ALL(address, found)
		ju_push(addresses, ju_string(address));
}

static void add_shared_addresses(const struct rgm_rs *rs, json_t *addresses)
{
	_cleanup_json_ json_t *names = rgm_network_resources(rs->rg->rgm, rs);

	for (size_t i = 0; i < json_array_size(names); i++) {
		const struct rgm_rs *address =
			rs_find(rs->rg->rgm, json_string_value(json_array_get(names, i)));

		if (address && address->rt->is_shared_address)
			add_addresses(address, addresses);
	}
}

/* Without an address of its own, a group gets its clients from a load balancer, if from anybody. */
static int64_t notice_ms(const struct rgm_rg *rg, const json_t *ports, int64_t limit_ms)
{
	if (rg_is_scalable(rg))
		return rg_has_responder(rg) ? limit_ms / 2 : 0;
	return json_array_size(ports) ? NOTICE_MS : 0;
}

/* A logical host belongs to its group with all its ports.  A primary's server is that of its instances. */
static json_t *order_of(const struct rgm_rg *rg)
{
	json_t *addresses = json_array(), *ports = json_array(), *tools = json_array();
	bool in_container = rgm_container_name(rg->rgm, rg->rgm->self), is_scalable = rg_is_scalable(rg);
	int64_t limit_ms = rg_prop_int(rg, "Drain_timeout") * 1000;

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i], *server = rs_server(rs);

		if (rs->here.phase < PHASE_UP)
			continue;
		if (is_scalable)
			add_shared_addresses(rs, addresses);
		else if (!rs->rt->is_shared_address)
			add_addresses(rs, addresses);
		add_ports(server, ports);
		if (!rs_is_address(rs) && !in_container &&
		    (rs->here.restart || rg->here.directive != DIRECTIVE_ONLINE))
			ju_push(tools, tool_of(server));
	}
	if (!is_scalable && json_array_size(addresses))
		json_array_clear(ports);
	return ju_pack("{so,so,sb,sI,sI,sI,so}", "addresses", addresses, "ports", ports, "holds",
		       !is_scalable && !(in_container && json_array_size(ports)), "limit_ms",
		       (json_int_t)limit_ms, "prepare_ms", (json_int_t)PREPARE_S * 1000, "notice_ms",
		       (json_int_t)notice_ms(rg, ports, limit_ms), "tools", tools);
}

static json_t *held_list(struct rgm_rg *rg, const char *key)
{
	if (!rg->here.held)
		rg->here.held = ju_pack("{s[],s[]}", "addresses", "ports");
	return ju_arr(rg->here.held, key);
}

static void launch(struct rgm_rg *rg, struct core_update *u)
{
	_cleanup_json_ json_t *order = order_of(rg);
	_cleanup_free_ char *text = json_dumps(order, JSON_COMPACT);
	int64_t limit_s = rg_prop_int(rg, "Drain_timeout");

	if (ju_bool(order, "holds", false)) {
		json_array_extend(held_list(rg, "addresses"), ju_arr(order, "addresses"));
		json_array_extend(held_list(rg, "ports"), ju_arr(order, "ports"));
	}
	rg->here.drain = DRAIN_RUNS;
	rg->here.drain_run = exec_begin_run(rg);
	core_note(u, "notice", "resource group %s drains: its requests have %lld seconds to end", rg->name,
		  (long long)limit_s);
	exec_launch(rg->rgm, true,
		    (struct method_run){ .run = (int64_t)rg->here.drain_run,
					 .rg = rg->name,
					 .rs = rg->name,
					 .method = DRAIN,
					 .timeout = PREPARE_S + limit_s + SPARE_S },
		    ju_pack("[s,s]", PREFIX_SC "/drain", text), u);
}

/* A tool may end the server, which its monitor would take for a fault. */
void drain_advance(struct rgm_rg *rg, struct core_update *u)
{
	if (rg->here.drain != DRAIN_DUE)
		return;
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->here.running != METHOD_COUNT || service_waits(rg->rs[i]) ||
		    exec_is_checking(rg->rgm, rg->rs[i]->name))
			return;
	if (!rg_stop_held(rg) && !awaits_user(rg))
		launch(rg, u);
}

bool drain_ran(struct rgm_rg *rg, uint64_t run, const struct method_result *result, struct core_update *u)
{
	const char *said = result->has.not_run ? result->not_run : result->output;

	if (rg->here.drain != DRAIN_RUNS || run != rg->here.drain_run)
		return false;
	rg->here.drain = DRAIN_NONE;
	core_note(u, *said ? "warning" : "notice", "resource group %s has drained for %.0f ms%s%.*s",
		  rg->name, result->ms, *said ? ": " : "", (int)MIN(strcspn(said, "\n"), (size_t)400), said);
	exec_run_next(rg->rgm, rg, u);
	return true;
}

void drain_kill(struct rgm_rg *rg, struct core_update *u)
{
	if (rg->here.drain == DRAIN_RUNS)
		core_push(&u->kill,
			  method_kill_json(&(struct method_kill){ .run = (int64_t)rg->here.drain_run }));
	else
		rg->here.drain = DRAIN_NONE;
}

/* ---- holds during a start, and their end ---- */

bool drain_holds_all(const struct rgm_rs *rs)
{
	const struct rgm_rg *rg = rs->rg;
	unsigned servers = 0;

	if (!rs->rt->is_logical_hostname || !rt_is_shipped(rs->rt) || !rg_has_drain_timeout(rg))
		return false;
	for (size_t i = 0; i < rg->rs_count; i++)
		servers += rs_enabled(rg->rs[i], rg->rgm->self) && *(rs_prop(rg->rs[i], "Port_list") ?: "");
	return servers > 1;
}

void drain_note_start(struct rgm_rs *rs)
{
	if (rs_is_address(rs) || *rs_ocf_address(rs))
		add_addresses(rs, held_list(rs->rg, "addresses"));
}

void drain_release(struct rgm_rg *rg, struct core_update *u)
{
	core_push(&u->release, TAKE_PTR(rg->here.held));
}

#include "core/rgm/reach.h"

#include "base/plain.h"
#include "core/rgm/message.h"
#include "core/rgm/standbys.h"

uint32_t reach_probed_node(const struct rgm_rs *rs)
{
	const struct rgm *rgm = rs->rg->rgm;
	nodeset able = rgm_up_nodes(rgm) & ~rgm_cut_off(rgm) & ~rgm->containers;
	nodeset ring = able & rg_nodelist(rs->rg);

	if (nodeset_count(ring) < 2) /* a single instance needs a prober, too */
		ring = able;
	if (!nodeset_has(ring, rgm->self))
		return 0;
	return nodeset_next(ring, rgm->self) ?: nodeset_next(ring, 0);
}

static bool all_have_clients(const struct rgm_rs *rs)
{
	return rg_is_scalable(rs->rg) && !rs->rg->has_standbys;
}

static bool is_probed(const struct rgm_rs *rs, const struct rs_node *on)
{
	return IN(on->state) & (all_have_clients(rs) ? RS_MASK_SERVING : IN(RS_ONLINE));
}

static bool is_news(const struct rgm_rs *rs, const struct rs_node *on, const char *fault)
{
	return is_probed(rs, on) && !streq(on->unreached ?: "", fault);
}

/* The first success is reported, too, for the nodes that probe the service after a move. */
static bool is_worth_telling(const struct rgm_rs *rs, const struct rs_node *on, const char *fault)
{
	if (all_have_clients(rs) || rs->all.was_reached)
		return is_news(rs, on, fault);
	return !*fault && is_probed(rs, on);
}

json_t *rgm_reach_message(const struct rgm *rgm, const char *resource, uint32_t node, const char *fault)
{
	const struct rgm_rs *rs = rs_find(rgm, resource);
	uint32_t next = rs ? reach_probed_node(rs) : 0;

	if (!next || (node && node != next) || !is_worth_telling(rs, &rs->all.on[next], fault))
		return NULL;
	return message_write(
		&rgm_messages[RGM_REACH],
		&(struct rgm_reach){ .rg = rs->rg->name, .rs = rs->name, .fault = fault, .node = next });
}

void reach_on_message(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_reach *said = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, said->rg);
	struct rgm_rs *rs = rg ? rg_rs_find(rg, said->rs) : NULL;
	struct rs_node *on = rs && nodeset_has(rgm->known, said->node) ? &rs->all.on[said->node] : NULL;

	if (on && is_probed(rs, on))
		rs->all.was_reached = true;
	if (!on || !is_news(rs, on, said->fault))
		return;
	free(on->unreached);
	on->unreached = *said->fault ? plain_text(said->fault) : NULL;
	core_note(u, on->unreached ? "warning" : "notice", "resource %s on node %s: %s", said->rs,
		  rgm_node_name(rgm, said->node), on->unreached ?: "the fault on the way to it has ended");
}

void reach_state_changed(struct rgm_rs *rs, struct rs_node *on)
{
	if (!is_probed(rs, on))
		free(TAKE_PTR(on->unreached));
	if (!switch_nodes(rs, &rs->monitored))
		rs->all.was_reached = false;
}

/* ---- failover services ---- */

/* 0: `rs` has no TCP port. */
static int first_tcp_port(const struct rgm_rs *rs)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };

	strlist_split(&ports, rs_prop(rs_server(rs), "Port_list") ?: "", ",");
	FOR_ALL(port, ports)
		if (strcasestr(port, "/tcp"))
			return (int)strtol(port, NULL, 10);
	return 0;
}

/* Adds the addresses of the first logical host that `rs` names, or else of the first in its group. */
static void add_addresses(const struct rgm_rs *rs, struct strlist *ret)
{
	const struct rgm *rgm = rs->rg->rgm;
	_cleanup_json_ json_t *named = rgm_network_resources(rgm, rs);
	const struct rgm_rs *first = rs_find(rgm, json_string_value(json_array_get(named, 0)) ?: "");
	_cleanup_list_ struct rs_list floating = standbys_addresses(rs->rg);

	if (first || floating.n)
		rs_found_addresses(first ?: floating.v[0], ret);
	for (size_t i = 0; i < rs->rg->rs_count && !ret->n; i++)
		rs_found_addresses(rs->rg->rs[i], ret);
}

/* A node that is left alone ends the fault that another one has reported. */
static bool find_knock(const struct rgm_rs *rs, struct rgm_knock *ret)
{
	uint32_t node = all_have_clients(rs) ? 0 : reach_probed_node(rs);
	const struct rs_node *on = &rs->all.on[node];
	_cleanup_(strlist_done) struct strlist addresses = { 0 };

	if (!node || !is_probed(rs, on) || stands_by(rs->rg, node) ||
	    (node == rs->rg->rgm->self && !on->unreached))
		return false;
	*ret = (struct rgm_knock){ .port = first_tcp_port(rs),
				   .node = node,
				   .was_reached = rs->all.was_reached };
	if (ret->port)
		add_addresses(rs, &addresses);
	text_printf(ret->resource, sizeof ret->resource, "%s", rs->name);
	text_printf(ret->address, sizeof ret->address, "%s", addresses.n ? addresses.v[0] : "");
	return addresses.n;
}

bool rgm_next_knock(const struct rgm *rgm, size_t *cursor, struct rgm_knock *ret)
{
	while (*cursor < rgm->resource_count)
		if (find_knock(rgm->resources[(*cursor)++], ret))
			return true;
	return false;
}

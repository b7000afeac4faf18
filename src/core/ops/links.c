/* Changes of the interconnect.  Link N is one private network: adapter N of each node.  Corosync can use a link only while all nodes have an
 * enabled adapter there (infra_link_used()). */
#include "core/ops/change.h"
#include "core/ops/nodetable.h"

/* LINKS_MAX: it is on none. */
static size_t link_of(const json_t *table, uint32_t node, const char *adapter)
{
	size_t link = 0;

	while (link < LINKS_MAX && !streq(infra_link(table, node, link, LINK_ADAPTER), adapter))
		link++;
	return link;
}

/* The nodes keep contact over the links that are in use before and after the change. */
static void need_a_link(struct change *r, context *c, const json_t *goal)
{
	for (size_t link = 0; link < LINKS_MAX; link++)
		if (infra_link_used(c->table, link) && infra_link_used(goal, link))
			return;
	change_refuse(r, SCHA_ERR_STATE, "the nodes would lose their last private network; bring another one into use first: clinterconnect add");
}

static size_t wanted_link(struct change *r)
{
	int64_t link = r->op->args.link;

	if (link < 1 || link > LINKS_MAX)
		change_refuse(r, SCHA_ERR_INVAL, "the private networks have numbers from 1 to %d", LINKS_MAX);
	return link < 1 || link > LINKS_MAX ? LINKS_MAX : (size_t)link - 1;
}

/* The request has been carried out, or somebody made the same change before. */
static bool is_there(context *c, uint32_t node, size_t link, const char *adapter, const char *address)
{
	return streq(infra_link(c->table, node, link, LINK_ADAPTER), adapter) && streq(infra_link(c->table, node, link, LINK_ADDRESS), address);
}

/* A node that is away would come back with the old address in its node list. */
void aim_node_address(struct change *r, context *c, json_t *goal)
{
	uint32_t node = change_need_node(r, c);
	nodeset away = cmm_config_votes(c->cmm)->configured & ~cmm_membership(c->cmm)->ready;
	struct err err = { 0 };

	if (!node)
		return;
	if (nodetable_set_addresses(goal, node, r->op->args.links, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
	if (json_equal(goal, c->table))
		return;
	away &= ~node_bit(node);
	if (nodeset_has(cmm_view(c->cmm) | cmm_membership(c->cmm)->members, node))
		change_refuse(r, SCHA_ERR_STATE, "node %s is up; first run /usr/cluster/lib/sc/node-service stop there",
			      infra_node(c->table, node, NODE_NAME));
	else if (away)
		change_refuse(r, SCHA_ERR_STATE, "node %s is not a member now, and would not learn the address; start it first, or remove it",
			      infra_node(c->table, nodeset_next(away, 0), NODE_NAME));
}

static void add_link(struct change *r, context *c, size_t link, json_t *goal)
{
	uint32_t node = change_need_node(r, c);
	struct err err = { 0 };

	if (r->error[0] || is_there(c, node, link, r->op->args.name, r->op->args.address))
		return;
	if (link_of(c->table, node, r->op->args.name) < LINKS_MAX)
		change_refuse(r, SCHA_ERR_INVAL, "adapter %s of node %s is on private network %zu already", r->op->args.name,
			      infra_node(c->table, node, NODE_NAME), link_of(c->table, node, r->op->args.name) + 1);
	if (*infra_link(c->table, node, link, LINK_ADAPTER))
		change_refuse(r, SCHA_ERR_INVAL, "node %s already has adapter %s on private network %zu", infra_node(c->table, node, NODE_NAME),
			      infra_link(c->table, node, link, LINK_ADAPTER), link + 1);
	if (nodetable_put_link(goal, node, link, r->op->args.name, r->op->args.address, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
	if (!r->op->args.enabled)
		infra_set_link(goal, node, link, LINK_STATE, "disabled");
}

void aim_link_add(struct change *r, context *c, json_t *goal)
{
	add_link(r, c, wanted_link(r), goal);
}

void aim_link_add_public(struct change *r, context *c, json_t *goal)
{
	uint32_t node = change_need_node(r, c);

	for (uint32_t id = infra_next_node(c->table, 0); id; id = infra_next_node(c->table, id))
		if (*infra_private_address(c->table, id, PUBLIC_LINK))
			change_refuse(r, SCHA_ERR_STATE, "the public link needs the number of private network %d; remove that first", LINKS_MAX);
	add_link(r, c, PUBLIC_LINK, goal);
	if (!r->error[0])
		infra_set_link(goal, node, PUBLIC_LINK, LINK_PUBLIC, "yes");
}

void aim_link_remove(struct change *r, context *c, json_t *goal)
{
	uint32_t node = change_need_node(r, c);
	size_t link = link_of(c->table, node, r->op->args.name);

	if (link == LINKS_MAX && r->progress != CHANGE_NEW)
		return;                 /* it is done */
	if (link == LINKS_MAX && !r->error[0])
		change_refuse(r, SCHA_ERR_INVAL, "adapter %s of node %s is not on the interconnect", r->op->args.name,
			      infra_node(c->table, node, NODE_NAME));
	change_need_all_nodes(r, c, "the interconnect can lose a part only");
	if (r->error[0])
		return;
	infra_remove_link(goal, node, link);
	need_a_link(r, c, goal);
}

void aim_link_set(struct change *r, context *c, json_t *goal)
{
	size_t link = wanted_link(r);
	bool known = false;

	if (!r->op->args.enabled && r->progress == CHANGE_NEW)
		change_need_all_nodes(r, c, "a private network can be disabled only");
	for (uint32_t id = infra_next_node(c->table, 0); id && !r->error[0]; id = infra_next_node(c->table, id))
		if (*infra_link(c->table, id, link, LINK_ADAPTER)) {
			infra_set_link(goal, id, link, LINK_STATE, r->op->args.enabled ? "enabled" : "disabled");
			known = true;
		}
	if (!known)
		change_refuse(r, SCHA_ERR_INVAL, "no node has an adapter on private network %zu", link + 1);
	if (!r->error[0] && !r->op->args.enabled)
		need_a_link(r, c, goal);
}

#include "cmd/install/difference.h"

#include "base/infrastructure.h"
#include "cmd/install/networks.h"
#include "core/cmm/timers.h"

static void compare(const char *what, const char *asked, const char *present, struct strlist *ret)
{
	if (!streq(asked, present))
		strlist_take(ret, xasprintf("%s is %s, not %s", what, *present ? present : "none",
					    *asked ? asked : "none"));
}

static void compare_node_lists(const struct strlist *asked, const json_t *present, struct strlist *ret)
{
	for (size_t i = 0; i < asked->n; i++)
		if (!infra_find_node(present, asked->v[i]))
			strlist_take(ret, xasprintf("the cluster has no node %s (clnode add adds one)",
						    asked->v[i]));
	for (unsigned id = infra_next_node(present, 0); id; id = infra_next_node(present, id))
		if (!strlist_has(asked, infra_node(present, id, NODE_NAME)))
			strlist_take(ret, xasprintf("the cluster also has node %s",
						    infra_node(present, id, NODE_NAME)));
}

void difference_of_site(const char *node, const char *site, const json_t *present, struct strlist *ret)
{
	_cleanup_free_ char *what = xasprintf("the site of %s", node);

	compare(what, site, infra_node(present, infra_find_node(present, node), NODE_SITE), ret);
}

static void compare_node(const json_t *asked, unsigned id, const json_t *present, struct strlist *ret)
{
	const char *name = infra_node(asked, id, NODE_NAME);
	unsigned present_id = infra_find_node(present, name);
	_cleanup_free_ char *votes = xasprintf("the vote of %s", name);

	if (!present_id)
		return;
	if (present_id != id)
		strlist_take(ret, xasprintf("the id of %s is %u, not %u", name, present_id, id));
	compare(votes, infra_node(asked, id, NODE_VOTES), infra_node(present, present_id, NODE_VOTES), ret);
	if (*infra_node(asked, id, NODE_SITE))
		difference_of_site(name, infra_node(asked, id, NODE_SITE), present, ret);
	for (size_t k = 0; k < LINKS_MAX; k++) {
		_cleanup_free_ char *link = xasprintf("link %zu of %s", k, name);
		_cleanup_free_ char *adapter = xasprintf("the adapter of %s", link);
		const char *address = infra_link(asked, id, k, LINK_ADDRESS);
		const char *present_address = infra_link(present, present_id, k, LINK_ADDRESS);

		compare(link, address, present_address, ret);
		if (streq(address, present_address))
			compare(adapter, infra_link(asked, id, k, LINK_ADAPTER),
				infra_link(present, present_id, k, LINK_ADAPTER), ret);
	}
}

void difference_of_tables(const json_t *asked, const json_t *present, bool with_id, struct strlist *ret)
{
	static const struct {
		enum infra_cluster_field field;
		const char *what;
	} fields[] = {
		{ CLUSTER_NAME, "the name of the cluster" },
		{ CLUSTER_ID, "cluster_id" },
		{ CLUSTER_QUARANTINE_DEATHS, "quarantine_deaths" },
	};
	_cleanup_(strlist_done) struct strlist names = { 0 };
	uint32_t takeover_ms = infra_cluster_number(asked, CLUSTER_TAKEOVER_MS);

	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		if (with_id || fields[i].field != CLUSTER_ID)
			compare(fields[i].what, infra_cluster(asked, fields[i].field),
				infra_cluster(present, fields[i].field), ret);
	/* A default is no wish: the cluster may have been created with other defaults. */
	if (takeover_ms != TAKEOVER_TIME_DEFAULT_MS ||
	    infra_cluster_number(present, CLUSTER_TAKEOVER_MS) != TAKEOVER_TIME_WARY_MS)
		compare("takeover_time_ms", infra_cluster(asked, CLUSTER_TAKEOVER_MS),
			infra_cluster(present, CLUSTER_TAKEOVER_MS), ret);
	if (infra_cluster_number(asked, CLUSTER_HEARTBEAT_MS) != cmm_default_heartbeat_ms(takeover_ms))
		compare("heartbeat_timeout_ms", infra_cluster(asked, CLUSTER_HEARTBEAT_MS),
			infra_cluster(present, CLUSTER_HEARTBEAT_MS), ret);
	for (unsigned id = infra_next_node(asked, 0); id; id = infra_next_node(asked, id)) {
		strlist_add(&names, infra_node(asked, id, NODE_NAME));
		compare_node(asked, id, present, ret);
	}
	compare_node_lists(&names, present, ret);
}

void difference_of_names(const char *name, const struct strlist *nodes, const struct strlist *networks,
			 const json_t *present, struct strlist *ret)
{
	unsigned id = infra_next_node(present, 0);

	if (name)
		compare("the name of the cluster", name, infra_cluster(present, CLUSTER_NAME), ret);
	compare_node_lists(nodes, present, ret);
	for (size_t k = 0; networks->n && k < LINKS_MAX; k++) {
		const char *address = infra_private_address(present, id, k);

		if (k < networks->n ? !network_has(networks->v[k], address) : *address)
			strlist_take(ret, xasprintf("link %zu of %s is %s, not %s%s", k,
						    infra_node(present, id, NODE_NAME),
						    *address ? address : "none", k < networks->n ? "in " : "",
						    k < networks->n ? networks->v[k] : "none"));
	}
}

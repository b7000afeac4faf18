#include "node/clusterd/engine/netview.h"

#include <stdio.h>

#include "base/shapes/cluster.h"
#include "base/shapes/journal.h"

struct netview {
	const struct net_report *report[CMM_NODE_ID_MAX + 1];   /* NULL: none */
	nodeset reported;                                       /* the nodes that have a report */
	enum impairment_kind impairments[CMM_NODE_ID_MAX + 1];
	/* The state that the journal has last recorded for a node: {"2":[true,false],...,"eth0":true}.  Links by peer (null: not yet up), and
	 * adapters by name.  An adapter name is never a number. */
	json_t *told[CMM_NODE_ID_MAX + 1];
};

struct netview *netview_new(void)
{
	return xcalloc(1, sizeof(struct netview));
}

struct netview *netview_free(struct netview *view)
{
	for (size_t id = 0; view && id <= CMM_NODE_ID_MAX; id++) {
		shape_free(view->report[id]);
		json_decref(view->told[id]);
	}
	free(view);
	return NULL;
}

/* ---- infrastructure ---- */

static const char *or_none(const char *text) { return *text ? text : NULL; }

const char *net_node_name(const json_t *table, uint32_t id)
{
	return or_none(infra_node(table, id, NODE_NAME));
}

const char *net_link_adapter(const json_t *table, uint32_t id, size_t link)
{
	return link < NET_LINKS_MAX ? or_none(infra_link(table, id, link, LINK_ADAPTER)) : NULL;
}

const char *net_link_address(const json_t *table, uint32_t id, size_t link)
{
	return link < NET_LINKS_MAX ? or_none(infra_link(table, id, link, LINK_ADDRESS)) : NULL;
}

/* ---- reports ---- */

static const char *id_key(char buf[static 12], uint32_t id)
{
	(void)snprintf(buf, 12, "%u", id);
	return buf;
}

static enum impairment_kind worst_impairment(const struct net_report *report)
{
	enum impairment_kind worst = IMPAIRMENT_NONE;

	FOR_EACH_READ(impairment, found, report->impairments) {
		enum impairment_kind kind = impairment_kind_of(found->kind);

		worst = kind && (!worst || kind < worst) ? kind : worst;
	}
	return worst;
}

const enum impairment_kind *netview_impairments(const struct netview *view) { return view->impairments; }

void netview_set(struct netview *view, uint32_t node, const json_t *report)
{
	_cleanup_json_ json_t *copy = report ? json_deep_copy(report) : NULL;
	char key[12];

	shape_free(view->report[node]);
	view->report[node] = copy ? net_report_read(copy) : NULL;
	view->reported = copy ? view->reported | node_bit(node) : view->reported & ~node_bit(node);
	view->impairments[node] = worst_impairment(netview_get(view, node));
	if (report)
		return;
	json_decref(view->told[node]);
	view->told[node] = NULL;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (view->told[id])
			json_object_del(view->told[id], id_key(key, node));
}

const struct net_report *netview_get(const struct netview *view, uint32_t node)
{
	return view->report[node] ?: &no_net_report;
}

static bool link_up(const struct net_report *report, uint32_t to, size_t link)
{
	char key[12];

	return json_is_true(json_array_get(ju_arr(report->links, id_key(key, to)), link));
}

/* The nodes with a public adapter; with one that works. */
static nodeset with_adapter(const struct netview *view, bool up)
{
	nodeset with = 0;

	FOR_EACH_NODE(id, view->reported)
		FOR_ALL(adapter, netview_get(view, id)->adapters)
			with |= adapter->up || !up ? node_bit(id) : 0;
	return with;
}

nodeset netview_without_network(const struct netview *view) { return with_adapter(view, false) & ~with_adapter(view, true); }

nodeset netview_cut_off(const struct netview *view) { return with_adapter(view, true) ? netview_without_network(view) : 0; }

void netview_addresses(const struct netview *view, uint32_t self, struct strlist *ret)
{
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		FOR_ALL(adapter, netview_get(view, id)->adapters)
			if (id != self && *adapter->address)
				strlist_add(ret, adapter->address);
}

/* ---- news ---- */

/* Report only changes of a link, not its first state. */
static bool changes(json_t *before, bool up)
{
	return json_is_boolean(before) && json_is_true(before) != up;
}

static void link_news(struct netview *view, uint32_t node, uint32_t to, const struct net_report *report, const json_t *table, json_t *paths)
{
	char key[12];
	json_t *before = ju_arr(view->told[node], id_key(key, to)), *told = json_array();

	for (size_t link = 0; link < NET_LINKS_MAX; link++) {
		bool up = link_up(report, to, link);
		json_t *old = json_array_get(before, link);
		const char *adapter = changes(old, up) ? net_link_adapter(table, node, link) : NULL;

		if (adapter && infra_link_enabled(table, link))
			ju_push(paths, journal_path_json(&(struct journal_path) { .to = to, .adapter = adapter, .up = up }));
		ju_push(told, up || json_is_boolean(old) ? json_boolean(up) : json_null());
	}
	ju_set_new(view->told[node], key, told);
}

static void adapter_news(struct netview *view, uint32_t node, const struct net_report *report, json_t *adapters)
{
	for (size_t i = 0; i < report->adapters.n && i < NET_ADAPTERS_MAX; i++) {
		const struct net_adapter *a = report->adapters.v[i];

		if (changes(json_object_get(view->told[node], a->name), a->up))
			ju_push(adapters, journal_adapter_json(&(struct journal_adapter) { .name = a->name, .up = a->up }));
		ju_set_bool(view->told[node], a->name, a->up);
	}
}

json_t *netview_news(struct netview *view, uint32_t node, nodeset peers, const json_t *json, const json_t *table)
{
	_cleanup_shape_ const struct net_report *report = net_report_read(json);
	json_t *paths = json_array(), *adapters = json_array(), *news = NULL;

	if (!view->told[node])
		view->told[node] = json_object();
	for (uint32_t to = nodeset_next(peers, 0); to; to = nodeset_next(peers, to))
		if (to != node)
			link_news(view, node, to, report, table, paths);
	adapter_news(view, node, report, adapters);
	if (json_array_size(paths) || json_array_size(adapters))
		news = ju_pack("{ss,sI,sO,sO}", "e", "net", "node", (json_int_t)node, "paths", paths, "adapters", adapters);
	json_decref(paths);
	json_decref(adapters);
	return news;
}

/* ---- listings ---- */

/* NULL: the node has not reported its links yet. */
static const struct net_report *link_report(const struct netview *view, uint32_t node)
{
	return json_object_size(netview_get(view, node)->links) ? view->report[node] : NULL;
}

static bool path_online(const struct netview *view, uint32_t a, uint32_t b, size_t link)
{
	const struct net_report *of_a = link_report(view, a), *of_b = link_report(view, b);

	return (of_a || of_b) && (!of_a || link_up(of_a, b, link)) && (!of_b || link_up(of_b, a, link));
}

/* waiting: not all nodes have an enabled adapter on this private network. */
static const char *path_status(const struct netview *view, unsigned used, uint32_t outsider, uint32_t a, uint32_t b, size_t link)
{
	if (!(used >> link & 1))
		return "Path waiting";
	if (outsider && a != outsider && b != outsider && !link_report(view, a) && !link_report(view, b))
		return "Path unknown";
	return path_online(view, a, b, link) ? "Path online" : "Path faulted";
}

static int64_t mtu_of(const struct net_report *report, size_t link)
{
	return link < report->measured.mtu.n ? report->measured.mtu.v[link] : 0;
}

static int64_t round_trip_us(const struct net_report *report, uint32_t to, size_t link)
{
	char key[12];

	return json_integer_value(json_array_get(ju_arr(report->measured.rtt_us, id_key(key, to)), link));
}

/* Sets the lower one of the values that the two ends know; 0: unknown. */
static void set_measurement(json_t *path, const char *key, int64_t a, int64_t b)
{
	if (a || b)
		ju_set_int(path, key, a && b ? MIN(a, b) : a + b);
}

static void add_paths(const struct netview *view, const json_t *table, unsigned used, uint32_t outsider, uint32_t a, uint32_t b, json_t *paths)
{
	const struct net_report *of_a = netview_get(view, a), *of_b = netview_get(view, b);

	for (size_t link = 0; link < NET_LINKS_MAX; link++) {
		const char *adapter_a = net_link_adapter(table, a, link), *adapter_b = net_link_adapter(table, b, link);

		if (!adapter_a || !adapter_b)
			continue;
		_cleanup_free_ char *end_a = xasprintf("%s:%s", net_node_name(table, a), adapter_a);
		_cleanup_free_ char *end_b = xasprintf("%s:%s", net_node_name(table, b), adapter_b);
		json_t *path = ju_pack("{ss,ss,si,ss}", "a", end_a, "b", end_b, "link", (int)link + 1, "status",
				       path_status(view, used, outsider, a, b, link));

		if (infra_link_is_public(table, link))
			ju_set_bool(path, "public", true);
		set_measurement(path, "mtu", mtu_of(of_a, link), mtu_of(of_b, link));
		if (path_online(view, a, b, link))
			set_measurement(path, "rtt_us", round_trip_us(of_a, b, link), round_trip_us(of_b, a, link));
		ju_push(paths, path);
	}
}

static nodeset configured(const json_t *table)
{
	nodeset set = 0;

	for (uint32_t id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		set |= node_bit(id);
	return set;
}

json_t *netview_paths(const struct netview *view, const json_t *table, uint32_t outsider)
{
	json_t *paths = json_array();
	nodeset nodes = configured(table);
	unsigned used = infra_enabled_links(table);

	for (uint32_t a = nodeset_next(nodes, 0); a; a = nodeset_next(nodes, a))
		for (uint32_t b = nodeset_next(nodes, a); b; b = nodeset_next(nodes, b))
			add_paths(view, table, used, outsider, a, b, paths);
	return paths;
}

json_t *netview_delays(const struct netview *view, const json_t *table)
{
	json_t *all = json_array();

	FOR_EACH_NODE(id, configured(table)) {
		json_t *delays = json_copy(netview_get(view, id)->measured.delays);

		if (!delays)
			continue;
		ju_set_str(delays, "node", net_node_name(table, id));
		ju_push(all, delays);
	}
	return all;
}

/* The group nafo0 is shown by its later name, sc_ipmp0. */
json_t *netview_ipmp(const struct netview *view, const json_t *table)
{
	json_t *groups = json_array();
	nodeset nodes = configured(table);

	FOR_EACH_NODE(id, nodes)
		for (size_t i = 0; i < netview_get(view, id)->adapters.n && i < NET_ADAPTERS_MAX; i++) {
			const struct net_adapter *a = view->report[id]->adapters.v[i];
			_cleanup_free_ char *number = xasprintf("%zu", i);
			_cleanup_free_ char *group = xasprintf("sc_ipmp%s", strncmp(a->group, "nafo", 4) == 0 ? a->group + 4 : number);

			ju_push(groups, ju_pack("{ss,ss,ss,ss,ss,sb,ss,ss,sI,ss}", "node", net_node_name(table, id), "group", group, "status",
						a->up || streq(a->status, "OK") ? "Online" : "Offline", "adapter", a->name, "adapter_status",
						a->up ? "Online" : "Offline", "active", a->active || !a->has.active, "nafo", a->group, "nafo_status",
						a->status, "moved", (json_int_t)a->moved, "address", a->address));
		}
	return groups;
}

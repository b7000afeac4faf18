/* The services whose packets the cluster distributes: resources with Scalable=TRUE, and the shared addresses that they use. */
#include <errno.h>

#include "core/rgm/index.h"
#include "core/rgm/reach.h"

static bool is_true(const struct rgm_rs *rs, const char *property)
{
	const char *value = rs_prop(rs, property);

	return value && strieq(value, "TRUE");
}

/* The weight of a node in Load_balancing_weights, "3@node1,0@2".  A node that is not in the list has the weight 1. */
static json_int_t weight_on(const struct rgm_rs *rs, uint32_t node)
{
	const char *text = rs_prop(rs, "Load_balancing_weights");
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, text ? text : "", ",");
	for (size_t i = 0; i < list.n; i++) {
		const char *at = strchr(list.v[i], '@');

		if (at && rgm_node_id(rs->rg->rgm, at + 1) == node)
			return strtoll(list.v[i], NULL, 10);
	}
	return 1;
}

static nodeset nodes_in(const struct rgm_rs *rs, unsigned states)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, rgm_up_nodes(rs->rg->rgm))
		if (IN(rs->all.on[id].state) & states)
			nodes |= node_bit(id);
	return nodes;
}

/* ---- checks of a change: docs/networks.md, "Services on several nodes" ---- */

static bool uses_address(const struct rgm_rs *rs, const char *name /* NULL: any */)
{
	json_t *names = rgm_network_resources(rs->rg->rgm, rs), *v;
	bool uses = false;
	size_t i;

	json_array_foreach(names, i, v) {
		const struct rgm_rs *address = rs_find(rs->rg->rgm, json_string_value(v));

		uses |= address && address->rt->is_shared_address && (!name || streq(address->name, name));
	}
	json_decref(names);
	return uses;
}

static int check_weights(const struct rgm_rs *rs, struct err *err)
{
	const char *text = rs_prop(rs, "Load_balancing_weights");
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, text ? text : "", ",");
	for (size_t i = 0; i < list.n; i++) {
		const char *at = strchr(list.v[i], '@');

		if (at && !nodeset_has(rg_nodelist(rs->rg), rgm_node_id(rs->rg->rgm, at + 1)))
			return err_set(err, -EINVAL, "resource %s: Load_balancing_weights: node %s is not in the Nodelist of resource group %s",
				       rs->name, at + 1, rs->rg->name);
	}
	return 0;
}

/* "80/tcp" and "80/tcp6" are the same port. */
static bool is_same_port(const char *a, const char *b)
{
	size_t n = strcspn(a, "/") + strlen("/tcp");

	return strncasecmp(a, b, n) == 0 && streq(a + n + (a[n] == '6'), b + n + (b[n] == '6'));
}

/* The first port that both resources want; NULL: none. */
static const char *common_port(const struct strlist *ports, const struct rgm_rs *other)
{
	const char *text = rs_prop(other, "Port_list");
	_cleanup_(strlist_done) struct strlist others = { 0 };

	strlist_split(&others, text ? text : "", ",");
	for (size_t i = 0; i < ports->n; i++)
		for (size_t k = 0; k < others.n; k++)
			if (is_same_port(ports->v[i], others.v[k]))
				return ports->v[i];
	return NULL;
}

/* Does the resource also get the packets for ports that are in no Port_list? */
static bool takes_all_ports(const struct rgm_rs *rs)
{
	const char *policy = rs_prop(rs, "Load_balancing_policy");

	return (policy && strieq(policy, "LB_STICKY_WILD")) || is_true(rs, "Generic_affinity");
}

static int check_rivals(const struct rgm_rs *rs, const struct rgm_rg *rg, const struct strlist *ports, struct err *err)
{
	json_t *names = rgm_network_resources(rs->rg->rgm, rs), *v;
	int r = 0;
	size_t a;

	json_array_foreach(names, a, v)
		for (size_t i = 0; i < rg->rs_count && r == 0; i++) {
			const struct rgm_rs *other = rg->rs[i];
			const char *port = streq(other->name, rs->name) || !is_true(other, "Scalable") || !uses_address(other, json_string_value(v))
						   ? NULL : common_port(ports, other);

			if (port)
				r = err_set(err, -EINVAL, "resource %s: port %s of the shared address %s belongs to resource %s already",
					    rs->name, port, json_string_value(v), other->name);
			else if (!streq(other->name, rs->name) && is_true(other, "Scalable") && takes_all_ports(rs) && takes_all_ports(other) &&
				 uses_address(other, json_string_value(v)))
				r = err_set(err, -EINVAL, "resource %s: all other ports of the shared address %s belong to resource %s already "
					    "(LB_STICKY_WILD or Generic_affinity); give it an address of its own", rs->name, json_string_value(v),
					    other->name);
		}
	json_decref(names);
	return r;
}

int scalable_check(const struct rgm_rs *rs, struct err *err)
{
	const struct rgm *rgm = rs->rg->rgm;
	const char *text = rs_prop(rs, "Port_list");
	_cleanup_(strlist_done) struct strlist ports = { 0 };
	int r;

	if (!is_true(rs, "Scalable"))
		return 0;
	if (!uses_address(rs, NULL))
		return err_set(err, -EINVAL, "resource %s: Scalable is TRUE, so Network_resources_used must name a shared address; without one, "
			       "set Scalable to FALSE: the resource still runs on several nodes", rs->name);
	strlist_split(&ports, text ? text : "", ",");
	if (!ports.n)
		return err_set(err, -EINVAL, "resource %s: Scalable is TRUE, so Port_list must name its ports, such as 80/tcp", rs->name);
	r = check_weights(rs, err);
	if (r == 0)
		r = check_rivals(rs, rs->rg, &ports, err);
	for (size_t g = 0; g < rgm->rg_count && r == 0; g++)
		if (!streq(rgm->rgs[g]->name, rs->rg->name))
			r = check_rivals(rs, rgm->rgs[g], &ports, err);
	return r;
}

/* A resource that names no address has those of its group. */
static bool listens_on(const struct rgm_rs *rs, const struct rgm_rs *address)
{
	_cleanup_json_ json_t *names = rgm_network_resources(rs->rg->rgm, rs);

	return json_array_size(names) ? uses_address(rs, address->name) : streq(rs->rg->name, address->rg->name);
}

/* The shared address on which a scalable service takes a port of `plain`, which is not scalable; NULL: none. */
static const char *contested_address(const struct rgm_rs *service, const struct rgm_rs *plain, char **ret_port)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };
	_cleanup_json_ json_t *names = NULL;
	const char *port;
	json_t *name;
	size_t i;

	if (!service || !plain || !is_true(service, "Scalable") || is_true(plain, "Scalable"))
		return NULL;
	strlist_split(&ports, rs_prop(service, "Port_list") ?: "", ",");
	port = common_port(&ports, plain);
	names = port ? rgm_network_resources(service->rg->rgm, service) : NULL;
	json_array_foreach(names, i, name) {
		const struct rgm_rs *address = rs_find(service->rg->rgm, json_string_value(name));

		if (address && address->rt->is_shared_address && listens_on(plain, address)) {
			if (ret_port)
				*ret_port = xstrdup(port);
			return address->name;
		}
	}
	return NULL;
}

static const struct rgm_rs *before_change(const struct rgm_rg *old, const struct rgm_rg *rg, const struct rgm_rs *rs)
{
	return rs->rg != rg ? rs : old ? rg_rs_find(old, rs->name) : NULL;
}

/* A pair of `service` and `plain` that is already stored is accepted, so that it blocks no other change. */
static int check_pair(const struct rgm_rg *old, const struct rgm_rg *rg, const struct rgm_rs *service, const struct rgm_rs *plain, struct err *err)
{
	_cleanup_free_ char *port = NULL;
	const char *address = contested_address(service, plain, &port);

	if (!address || contested_address(before_change(old, rg, service), before_change(old, rg, plain), NULL))
		return 0;
	return err_set(err, -EINVAL, "the scalable resource %s would get the clients of resource %s on port %s of the shared address %s; give one of "
		       "them another port, or another address in Network_resources_used", service->name, plain->name, port, address);
}

int scalable_check_ports(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err)
{
	const struct rgm *rgm = rg->rgm;

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		const char *ports = rs_prop(rs, "Port_list");
		bool scalable = is_true(rs, "Scalable");

		for (size_t g = 0; ports && *ports && g < rgm->rg_count; g++)
			for (size_t k = 0; (scalable || rgm->rgs[g]->balances) && k < rgm->rgs[g]->rs_count; k++) {
				const struct rgm_rs *other = rgm->rgs[g]->rs[k];

				if (check_pair(old, rg, scalable ? rs : other, scalable ? other : rs, err) < 0)
					return -EINVAL;
			}
	}
	return 0;
}

/* ---- the services as they are now ---- */

/* What the agent of each shared address has looked up, such as "host name www is 10.0.0.5". */
static json_t *addresses(const struct rgm *rgm, const struct rgm_rs *rs)
{
	json_t *names = rgm_network_resources(rgm, rs), *list = json_array(), *name;
	size_t i;

	json_array_foreach(names, i, name) {
		const struct rgm_rs *address = rs_find(rgm, json_string_value(name));

		if (address && address->rt->is_shared_address && address->all.found)
			ju_push(list, ju_string(address->all.found));
	}
	json_decref(names);
	return list;
}

static bool addresses_are_online(const struct rgm *rgm, const struct rgm_rs *rs)
{
	_cleanup_json_ json_t *names = rgm_network_resources(rgm, rs);
	json_t *name;
	size_t i;

	json_array_foreach(names, i, name) {
		const struct rgm_rs *address = rs_find(rgm, json_string_value(name));

		if (address && address->rt->is_shared_address && !nodes_in(address, RS_MASK_SERVING))
			return false;
	}
	return true;
}

/* An instance may publish the value "serves": "no", or "last" to get clients only while no other instance takes them. */
static nodeset willing(const struct rgm_rs *rs, nodeset nodes)
{
	nodeset first = 0, last = 0;

	FOR_EACH_NODE(id, nodes) {
		const char *serves = ju_str(rs->all.on[id].values, "serves", "");

		if (!streq(serves, "no"))
			*(streq(serves, "last") ? &last : &first) |= node_bit(id);
	}
	return first ?: last;
}

static json_t *service(const struct rgm *rgm, const struct rgm_rs *rs)
{
	/* A node without public network cannot answer the clients.  Its connections may go on when the network is back. */
	nodeset open = willing(rs, nodes_in(rs, RS_MASK_SERVING) & ~rgm_cut_off(rgm));
	const char *ports = rs_prop(rs, "Port_list"), *policy = rs_prop(rs, "Load_balancing_policy"), *timeout = rs_prop(rs, "Affinity_timeout"),
		   *threshold = rs_prop(rs, "Conn_threshold");
	json_t *weights = json_object();
	uint32_t probed = reach_probed_node(rs);
	bool probes = probed != rgm->self && nodeset_has(open, probed) && addresses_are_online(rgm, rs);

	FOR_EACH_NODE(id, open) {
		char key[12];

		(void)snprintf(key, sizeof key, "%u", id);
		ju_set_int(weights, key, weight_on(rs, id));
	}
	return ju_pack("{ss,sb,so,ss,ss,so,sI,sI,sI,sb,sb,sb,sb,si}", "name", rs->name, "here", rs->rg->here.directive != DIRECTIVE_NONE,
		       "addresses", addresses(rgm, rs), "ports", ports ? ports : "", "policy", policy ? policy : "", "weights", weights,
		       "members", (json_int_t)(rg_nodelist(rs->rg) & rgm_up_nodes(rgm)),
		       "affinity_timeout", (json_int_t)(timeout ? strtoll(timeout, NULL, 10) : 0),
		       "conn_threshold", (json_int_t)(threshold ? strtoll(threshold, NULL, 10) : 0),
		       "weak", is_true(rs, "Weak_affinity"), "udp", is_true(rs, "UDP_affinity"), "generic", is_true(rs, "Generic_affinity"),
		       "round_robin", is_true(rs, "Round_robin"), "probe", probes ? (int)probed : 0);
}

bool rg_find_balanced(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (is_true(rg->rs[i], "Scalable"))
			return rg_is_scalable(rg);
	return false;
}

json_t *rgm_scalable(const struct rgm *rgm)
{
	json_t *services = json_array();

	FOR_EACH_SPECIAL(rg, rgm)
		for (size_t i = 0; rg->balances && i < rg->rs_count; i++)
			if (is_true(rg->rs[i], "Scalable"))
				ju_push(services, service(rgm, rg->rs[i]));
	return services;
}

json_t *rgm_address_groups(const struct rgm *rgm)
{
	json_t *all = json_object(), *name;
	size_t k;

	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; rgm->rgs[g]->balances && i < rgm->rgs[g]->rs_count; i++) {
			const struct rgm_rs *rs = rgm->rgs[g]->rs[i];
			_cleanup_json_ json_t *names = is_true(rs, "Scalable") ? rgm_network_resources(rgm, rs) : NULL;

			json_array_foreach(names, k, name) {
				const struct rgm_rs *address = rs_find(rgm, json_string_value(name));

				if (address && address->rt->is_shared_address)
					ju_set_str(all, rs->rg->name, address->rg->name);
			}
		}
	return all;
}

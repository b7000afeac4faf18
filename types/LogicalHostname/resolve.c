/* Resolves host names to addresses and interfaces. */
#include <errno.h>
#include <netdb.h>
#include <stdio.h>

#include "LogicalHostname/lh.h"
#include "api/lib/ask.h"

static void freeaddrinfop(struct addrinfo **list)
{
	if (*list)
		freeaddrinfo(*list);
}

/* The interface of this node in NetIfList, for example from "eth0@node1", "eth0@1" or "sc_ipmp0@node1": the active one of its group.  NULL: any
 * interface of the subnet. */
static char *adapter_of_node(const struct method *m)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	char id[32];

	method_list(m, "NetIfList", &list);
	if (list.n == 0 || ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, NULL) != SCHA_ERR_NOERR)
		return NULL;
	snprintf(id, sizeof id, "%d", (int)cluster->self_id);
	for (size_t i = 0; i < list.n; i++) {
		char *at = strchr(list.v[i], '@');

		if (at && (streq(at + 1, id) || streq(at + 1, cluster->self))) {
			_cleanup_free_ char *name = xstrndup(list.v[i], (size_t)(at - list.v[i]));
			_cleanup_shape_ const struct public_networks_reply *networks = lh_networks();

			return xstrdup(lh_active_adapter(networks, name));
		}
	}
	return NULL;
}

static bool is_node(const struct get_cluster_reply *cluster, const char *name)
{
	_cleanup_free_ char *machine = xstrndup(name, strcspn(name, ":"));
	int id = 0;

	(void)number_parse(machine, 1, INT32_MAX, &id);
	FOR_ALL(node, cluster->nodes)
		if (streq(node->name, machine) || (id && node->id == id))
			return true;
	return false;
}

int lh_check_netiflist(const struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	_cleanup_free_ char *own = adapter_of_node(m);

	method_list(m, "NetIfList", &list);
	if (list.n == 0 || ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, NULL) != SCHA_ERR_NOERR)
		return 0;
	for (size_t i = 0; i < list.n; i++) {
		const char *at = strchr(list.v[i], '@');
		bool remnant = m->create ? own != NULL : text_has_word(method_old(m, "NetIfList"), ",", list.v[i]);

		if (!remnant && (!at || !is_node(cluster, at + 1)))
			return err_set(err, -EINVAL, "NetIfList: %s names no node of the cluster; write ADAPTER@NODE, see clnode list", list.v[i]);
	}
	return 0;
}

static bool has_ip(const struct lh_addresses *list, const struct net_ip *ip)
{
	for (size_t i = 0; i < list->n; i++)
		if (net_ip_equal(&list->v[i].ip, ip))
			return true;
	return false;
}

static int compare_texts(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* "10.0.0.5 and fd00::5": all addresses, even those without an interface here.  So the text is the same on all nodes. */
static char *addresses_text(const struct addrinfo *list)
{
	_cleanup_(strlist_done) struct strlist texts = { 0 };

	for (const struct addrinfo *ai = list; ai; ai = ai->ai_next) {
		char text[NET_IP_TEXT];
		struct net_ip ip;

		if (ai->ai_family != AF_INET && ai->ai_family != AF_INET6)
			continue;
		net_ip_from_sockaddr(ai->ai_addr, &ip);
		if (!strlist_has(&texts, net_ip_text(&ip, text)))
			strlist_add(&texts, text);
	}
	if (texts.n > 1)
		qsort(texts.v, texts.n, sizeof *texts.v, compare_texts);
	return strlist_join(&texts, " and ");
}

/* All addresses of the name that have an interface.  If both IPv4 and IPv6 are in use, the name is reachable by both. */
static int resolve_name(const char *name, bool may_use_known, const char *adapter, bool routed, const struct net *net, struct lh_addresses *ret,
			struct buf *found, struct err *err)
{
	_cleanup_free_ char *all = NULL;
	_cleanup_(freeaddrinfop) struct addrinfo *list = NULL;
	struct err why = { 0 };
	bool usable = false;
	int r;

	r = lh_look_up(name, may_use_known, &list);
	if (r != 0)
		return err_set(err, -ENOENT, "host name %s has no address: %s", name, gai_strerror(r));
	all = addresses_text(list);
	buf_printf(found, "%shost name %s is %s", found->len ? ", " : "", name, all);
	for (const struct addrinfo *ai = list; ai; ai = ai->ai_next) {
		const struct net_if *on;
		struct net_ip ip;
		unsigned prefix;

		if (ai->ai_family != AF_INET && ai->ai_family != AF_INET6)
			continue;
		net_ip_from_sockaddr(ai->ai_addr, &ip);
		r = lh_choose(net, &ip, adapter, routed, &on, &prefix, &why);
		if (r < 0 && ret->lacking_count < LH_ADDRESSES_MAX)
			ret->lacking[ret->lacking_count++] = ip;
		if (r < 0)
			continue;
		usable = true;
		if (has_ip(ret, &ip))
			continue;
		if (ret->n == LH_ADDRESSES_MAX)
			return err_set(err, -E2BIG, "there are more than %d addresses", LH_ADDRESSES_MAX);
		ret->prefix[ret->n] = prefix;
		ret->v[ret->n++] = (struct announce_target) { .ip = ip, .on = *on };
	}
	if (!usable)
		return err_set(err, -ENODEV, "host name %s: %s", name, why.code ? why.text : "no usable address");
	return 0;
}

int lh_resolve(const struct method *m, const struct net *net, struct lh_addresses *ret, char **ret_found, struct err *err)
{
	_cleanup_(buf_done) struct buf found = { 0 };
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *adapter = NULL;
	bool may_use_known;

	ret->n = ret->lacking_count = 0;
	method_list(m, "HostnameList", &names);
	if (names.n == 0)
		return err_set(err, -EINVAL, "HostnameList is empty");
	adapter = adapter_of_node(m);
	if (adapter && !net_if_named(net, adapter))
		return err_set(err, -ENODEV, "NetIfList: there is no interface %s on this node", adapter);
	if (!method_bool(m, "CheckNameService", true))
		lh_use_hosts_file_only();
	/* New names need the name service, and `cluster check` is there to find out that it fails. */
	may_use_known = !m->create && !method_given(m, "HostnameList") && !method_is_check(m) && lh_names_are_known(&names);
	for (size_t i = 0; i < names.n; i++) {
		int r = resolve_name(names.v[i], may_use_known, adapter, method_bool(m, "Routed", false), net, ret, &found, err);

		if (r < 0)
			return r;
	}
	*ret_found = found.s;
	found = (struct buf) { 0 };
	return 0;
}

/* The address that the name and `addresses` have in common.  NULL: none, or the name has no address here. */
static const struct net_ip *shared_ip(const char *name, const struct lh_addresses *wanted)
{
	struct addrinfo hints = { .ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM };
	_cleanup_(freeaddrinfop) struct addrinfo *list = NULL;

	if (getaddrinfo(name, NULL, &hints, &list) != 0)
		return NULL;
	for (const struct addrinfo *ai = list; ai; ai = ai->ai_next) {
		struct net_ip ip;

		if (ai->ai_family != AF_INET && ai->ai_family != AF_INET6)
			continue;
		net_ip_from_sockaddr(ai->ai_addr, &ip);
		for (size_t i = 0; i < wanted->n; i++)
			if (net_ip_equal(&wanted->v[i].ip, &ip))
				return &wanted->v[i].ip;
	}
	return NULL;
}

static int check_host(const struct method *m, const struct address_host *other, const struct lh_addresses *wanted, struct err *err)
{
	const struct net_ip *ip = streq(other->resource, m->rs) ? NULL : shared_ip(other->host, wanted);
	char text[NET_IP_TEXT];

	return ip ? err_set(err, -EADDRINUSE, "%s (host name %s) already belongs to resource %s of group %s", net_ip_text(ip, text), other->host,
			    other->resource, other->group) : 0;
}

int lh_check_unique(const struct method *m, const struct lh_addresses *wanted, struct err *err)
{
	_cleanup_shape_ const struct config_reply *config = NULL;
	json_t *addresses = json_array();
	char text[NET_IP_TEXT];
	int r = 0;

	for (size_t i = 0; i < wanted->n; i++)
		ju_push(addresses, ju_string(net_ip_text(&wanted->v[i].ip, text)));
	if (ASK_READ("Config", ju_pack("{so}", "addresses", addresses), config_reply, &config, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "cannot compare with other resources");
	FOR_ALL(host, config->hosts)
		r = r ?: check_host(m, host, wanted, err);
	return r;
}

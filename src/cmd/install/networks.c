#include "cmd/install/networks.h"

#include <arpa/inet.h>
#include <errno.h>

#include "base/infrastructure.h"

#define PROPOSED_MAX 2

static bool parse(const char *text, uint32_t *ret_base, uint32_t *ret_mask)
{
	const char *slash = strchr(text, '/');
	_cleanup_free_ char *address = xstrndup(text, strcspn(text, "/"));
	struct in_addr raw;
	int bits = 0;

	if (!slash || inet_pton(AF_INET, address, &raw) != 1 || number_parse(slash + 1, 1, 32, &bits) < 0 ||
	    !bits)
		return false;
	*ret_mask = UINT32_MAX << (32 - bits);
	*ret_base = ntohl(raw.s_addr) & *ret_mask;
	return true;
}

static char *subnet_parse(const char *text)
{
	uint32_t base, mask;

	if (!parse(text, &base, &mask))
		return NULL;
	return xasprintf("%u.%u.%u.%u/%d", base >> 24, base >> 16 & 255, base >> 8 & 255, base & 255,
			 __builtin_popcount(mask));
}

char *network_parse(const char *text)
{
	_cleanup_(strlist_done) struct strlist subnets = { 0 };
	_cleanup_free_ char *copy = xstrdup(text);

	for (char *rest = copy; rest;) {
		char *subnet = subnet_parse(strsep(&rest, "+"));

		if (!subnet)
			return NULL;
		strlist_take(&subnets, subnet);
	}
	return strlist_join(&subnets, "+");
}

bool network_has(const char *network, const char *address)
{
	_cleanup_(strlist_done) struct strlist subnets = { 0 };
	struct in_addr raw;
	uint32_t base, mask;

	strlist_split(&subnets, network, "+");
	FOR_ALL(subnet, subnets)
		if (parse(subnet, &base, &mask) && inet_pton(AF_INET, address, &raw) == 1 &&
		    (ntohl(raw.s_addr) & mask) == base)
			return true;
	return false;
}

const struct machine_address *network_address(const struct machine_address_list *addresses,
					      const char *network)
{
	FOR_ALL(own, *addresses)
		if (network_has(network, own->address))
			return own;
	return &no_machine_address;
}

int network_check(const struct networked *machines, const char *network, struct err *err)
{
	for (const struct networked *m = machines; m->name; m++) {
		const char *address = network_address(&m->addresses, network)->address;

		if (!*address)
			return err_set(err, -EADDRNOTAVAIL,
				       "%s has no address in %s: give it one, on an adapter that is up",
				       m->name, network);
		for (const struct networked *other = machines; other < m; other++)
			if (streq(network_address(&other->addresses, network)->address, address))
				return err_set(err, -EADDRINUSE,
					       "%s and %s both have the address %s: change one of them",
					       other->name, m->name, address);
	}
	return 0;
}

bool network_is_public(const struct networked *machines, const char *network)
{
	for (const struct networked *m = machines; m->name; m++)
		if (network_address(&m->addresses, network)->public)
			return true;
	return false;
}

static int fail_with_list(const struct networked *machines, struct err *err)
{
	_cleanup_(buf_done) struct buf list = { 0 };

	for (const struct networked *m = machines; m->name; m++) {
		buf_printf(&list, "%s%s has%s", list.len ? "; " : "", m->name, m->addresses.n ? "" : " none");
		FOR_ALL(own, m->addresses)
			buf_printf(&list, " %s", own->network);
	}
	return err_set(err, -ENETUNREACH,
		       "the machines share no IPv4 network: connect them to one, or name the subnets of a "
		       "routed one "
		       "with --networks A+B, or use a description (-i) for IPv6 (%s)",
		       list.s);
}

/* A bridge for containers has the same address on all machines, so network_check() leaves it out. */
static void add_usable(const struct networked *machines, const char *network, bool public,
		       struct strlist *ret)
{
	if (ret->n < (public ? 1 : PROPOSED_MAX) && !strlist_has(ret, network) &&
	    network_check(machines, network, NULL) == 0 && network_is_public(machines, network) == public)
		strlist_add(ret, network);
}

static void add_shared(const struct networked *machines, bool public, struct strlist *ret)
{
	FOR_ALL(own, machines->addresses)
		add_usable(machines, own->network, public, ret);
}

/* Adds one network that joins the machines' subnets on `adapter`.  NULL stands for the public adapter. */
static void add_routed(const struct networked *machines, const char *adapter, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist subnets = { 0 };
	_cleanup_free_ char *network = NULL;

	for (const struct networked *m = machines; m->name; m++)
		FOR_ALL(own, m->addresses)
			if (adapter ? streq(own->adapter, adapter) : own->public) {
				if (!strlist_has(&subnets, own->network))
					strlist_add(&subnets, own->network);
				break;
			}
	network = strlist_join(&subnets, "+");
	add_usable(machines, network, !adapter, ret);
}

int networks_propose(const struct networked *machines, struct strlist *ret, struct err *err)
{
	add_shared(machines, false, ret);
	add_shared(machines, true, ret);
	if (ret->n)
		return 0;
	FOR_ALL(own, machines->addresses)
		add_routed(machines, own->adapter, ret);
	add_routed(machines, NULL, ret);
	return ret->n ? 0 : fail_with_list(machines, err);
}

char *networks_find_public(const struct networked *machines, const struct strlist *chosen)
{
	_cleanup_(strlist_done) struct strlist found = { 0 };

	if (chosen->n != 1 || !machines[1].name || network_is_public(machines, chosen->v[0]))
		return NULL;
	add_shared(machines, true, &found);
	if (!found.n)
		add_routed(machines, NULL, &found);
	/* A second address on the same adapter is no second cable. */
	for (const struct networked *m = machines; found.n && m->name; m++)
		if (streq(network_address(&m->addresses, found.v[0])->adapter,
			  network_address(&m->addresses, chosen->v[0])->adapter))
			return NULL;
	return found.n ? xstrdup(found.v[0]) : NULL;
}

/* ---- the network of the private host names ---- */

const char *private_network_clash(const char *private_net, const struct strlist *used)
{
	_cleanup_free_ char *text = xasprintf("%s/16", private_net);
	uint32_t own, own_mask, base, mask;

	if (!parse(text, &own, &own_mask))
		return NULL;
	FOR_ALL(network, *used)
		if (parse(network, &base, &mask) && !((base ^ own) & mask & own_mask))
			return network;
	return NULL;
}

/* From the top, because people number their networks from the bottom.  Docker takes those after the default.
 */
char *private_network_choose(const struct strlist *used)
{
	static const struct {
		int first, highest, lowest;
	} ranges[] = { { 172, 16, 16 }, { 10, 254, 0 }, { 172, 30, 17 }, { 192, 168, 168 } };

	for (size_t i = 0; i < ARRAY_SIZE(ranges); i++)
		for (int second = ranges[i].highest; second >= ranges[i].lowest; second--) {
			_cleanup_free_ char *network = xasprintf("%d.%d.0.0", ranges[i].first, second);

			if (!private_network_clash(network, used))
				return TAKE_PTR(network);
		}
	return NULL;
}

void networks_of_links(const json_t *table, struct strlist *ret)
{
	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		for (size_t k = 0; k < LINKS_MAX; k++)
			if (strchr(infra_link(table, id, k, LINK_ADDRESS), '.'))
				strlist_take(ret, xasprintf("%s/32", infra_link(table, id, k, LINK_ADDRESS)));
}

#include "cmd/install/networks.h"

#include <arpa/inet.h>
#include <errno.h>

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

char *network_parse(const char *text)
{
	uint32_t base, mask;

	if (!parse(text, &base, &mask))
		return NULL;
	return xasprintf("%u.%u.%u.%u/%d", base >> 24, base >> 16 & 255, base >> 8 & 255, base & 255,
			 __builtin_popcount(mask));
}

bool network_has(const char *network, const char *address)
{
	struct in_addr raw;
	uint32_t base, mask;

	return parse(network, &base, &mask) && inet_pton(AF_INET, address, &raw) == 1 &&
	       (ntohl(raw.s_addr) & mask) == base;
}

static const json_t *network_address(const json_t *addresses, const char *network)
{
	const json_t *address;
	size_t i;

	json_array_foreach(addresses, i, address)
		if (network_has(network, ju_str(address, "address", "")))
			return address;
	return NULL;
}

json_t *network_link(const json_t *addresses, const char *network)
{
	const json_t *own = network_address(addresses, network);

	return ju_pack("{ss, ss}", "adapter", ju_str(own, "adapter", ""), "address",
		       ju_str(own, "address", ""));
}

int network_check(const json_t *machines, const char *network, struct err *err)
{
	_cleanup_json_ json_t *owners = json_object();
	const char *name;
	json_t *addresses;

	json_object_foreach((json_t *)machines, name, addresses) {
		const char *address = ju_str(network_address(addresses, network), "address", NULL);

		if (!address)
			return err_set(err, -EADDRNOTAVAIL,
				       "%s has no address in %s: give it one, on an adapter that is up", name,
				       network);
		if (json_object_get(owners, address))
			return err_set(err, -EADDRINUSE,
				       "%s and %s both have the address %s: change one of them",
				       ju_str(owners, address, ""), name, address);
		ju_set_str(owners, address, name);
	}
	return 0;
}

bool network_is_public(const json_t *machines, const char *network)
{
	const char *name;
	json_t *addresses;

	json_object_foreach((json_t *)machines, name, addresses)
		if (ju_bool(network_address(addresses, network), "public", false))
			return true;
	return false;
}

static int fail_with_list(const json_t *machines, struct err *err)
{
	_cleanup_(buf_done) struct buf list = { 0 };
	json_t *addresses, *address;
	const char *name;
	size_t i;

	json_object_foreach((json_t *)machines, name, addresses) {
		buf_printf(&list, "%s%s has%s", list.len ? "; " : "", name,
			   json_array_size(addresses) ? "" : " none");
		json_array_foreach(addresses, i, address)
			buf_printf(&list, " %s", ju_str(address, "network", ""));
	}
	return err_set(err, -ENETUNREACH,
		       "the machines share no IPv4 network: connect them to one, or name a routed network "
		       "with --networks, or use a description (-i) for IPv6 (%s)",
		       list.s);
}

/* A bridge for containers has the same address on all machines, so network_check() leaves it out. */
static void add_shared(const json_t *machines, bool public, size_t most, struct strlist *ret)
{
	const json_t *addresses = json_object_iter_value(json_object_iter((json_t *)machines)), *address;
	size_t i;

	json_array_foreach(addresses, i, address) {
		const char *network = ju_str(address, "network", "");

		if (ret->n < most && !strlist_has(ret, network) &&
		    network_check(machines, network, NULL) == 0 &&
		    network_is_public(machines, network) == public)
			strlist_add(ret, network);
	}
}

int networks_propose(const json_t *machines, struct strlist *ret, struct err *err)
{
	add_shared(machines, false, PROPOSED_MAX, ret);
	add_shared(machines, true, 1, ret);
	return ret->n ? 0 : fail_with_list(machines, err);
}

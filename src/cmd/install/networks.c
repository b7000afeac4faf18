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
		       "the machines share no IPv4 network: connect them to one, or name a routed network "
		       "with --networks, or use a description (-i) for IPv6 (%s)",
		       list.s);
}

/* A bridge for containers has the same address on all machines, so network_check() leaves it out. */
static void add_shared(const struct networked *machines, bool public, size_t most, struct strlist *ret)
{
	FOR_ALL(own, machines->addresses)
		if (ret->n < most && !strlist_has(ret, own->network) &&
		    network_check(machines, own->network, NULL) == 0 &&
		    network_is_public(machines, own->network) == public)
			strlist_add(ret, own->network);
}

int networks_propose(const struct networked *machines, struct strlist *ret, struct err *err)
{
	add_shared(machines, false, PROPOSED_MAX, ret);
	add_shared(machines, true, 1, ret);
	return ret->n ? 0 : fail_with_list(machines, err);
}

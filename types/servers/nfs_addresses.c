/* At which addresses an NFS-Ganesha answers besides those of its resource.
 *
 * Clients may use each address that stays with the server: those of the node, of its group, and of groups
 * with a positive affinity to or from it.  Any other group may get an NFS server while this one runs, and
 * its clients must never reach this one. */
#include <errno.h>
#include <ifaddrs.h>

#include "api/dsdl/handle.h"
#include "api/lib/ask.h"
#include "api/lib/hosts.h"
#include "compat/known/neighbours.h"
#include "servers/server.h"

static void add_address(struct strlist *list, const struct sockaddr *address)
{
	struct sockaddr_in6 copy = { 0 };
	char text[NI_MAXHOST];

	if (!address || (address->sa_family != AF_INET && address->sa_family != AF_INET6))
		return;
	memcpy(&copy, address, address->sa_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof copy);
	copy.sin6_scope_id = 0;
	if (getnameinfo((struct sockaddr *)&copy, sizeof copy, text, sizeof text, NULL, 0, NI_NUMERICHOST) ==
	    0)
		strlist_add(list, text);
}

/* The cluster knows each name that has been up.  Only for one that may come up later must it be looked up. */
static void add_resource(struct strlist *list, const struct resource_config *rs, bool looks_up)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM,
					.ai_flags = looks_up ? 0 : AI_NUMERICHOST };
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	strlist_split(&hosts,
		      neighbour_property(&NEIGHBOUR_OF(rs), ocf_address_property(rs->type) ?: "HostnameList"),
		      ",");
	FOR_ALL(host, hosts) {
		struct addrinfo *found;

		if (hosts_look_up(host, NULL, &hints, &found) != 0)
			continue;
		for (const struct addrinfo *one = found; one; one = one->ai_next)
			add_address(list, one->ai_addr);
		freeaddrinfo(found);
	}
}

static bool follows(const struct group_config *group, const char *leader)
{
	_cleanup_(strlist_done) struct strlist affinities = { 0 };

	strlist_split(&affinities, ju_str(group->properties, "RG_affinities", ""), ",");
	FOR_ALL(affinity, affinities)
		if (streq(affinity + strspn(affinity, "+"), leader))
			return true;
	return false;
}

static bool stays_with(const struct group_config *group, const struct group_config *own)
{
	if (group == own)
		return true;
	FOR_ALL(rs, group->resources)
		if (neighbour_has_type(&NEIGHBOUR_OF(rs), "SUNW.nfs"))
			return false;
	return follows(group, own->name) || follows(own, group->name);
}

int nfs_further_addresses(struct agent *a, const char **ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist here = { 0 }, further = { 0 }, foreign = { 0 };
	_cleanup_shape_ const struct config_reply *config = NULL;
	_cleanup_free_ char *text = NULL;
	const struct group_config *own;
	struct ifaddrs *assigned;

	/* Before the configuration, so that it names each floating address that is here. */
	if (getifaddrs(&assigned) < 0)
		return err_set(err, -errno, "cannot list the addresses of the node: %s", strerror(errno));
	for (const struct ifaddrs *one = assigned; one; one = one->ifa_next)
		add_address(&here, one->ifa_addr);
	freeifaddrs(assigned);
	if (ASK_READ("Config", NULL, config_reply, &config, err) != SCHA_ERR_NOERR)
		return -EIO;
	own = FIND(config->groups, name, scds_get_resource_group_name(a->h));
	FOR_ALL(group, config->groups) {
		bool stays = own && stays_with(group, own);

		FOR_ALL(rs, group->resources)
			add_resource(stays ? &further : &foreign, rs, stays);
	}
	FOR_ALL(address, here)
		if (!strlist_has(&foreign, address))
			strlist_add(&further, address);
	text = strlist_join(&further, ",");
	*ret = agent_text(a, "%s", text);
	return 0;
}

#include "api/lib/hosts.h"

#include "api/lib/ask.h"

#define ANSWER_MS 1000

int hosts_known(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **ret)
{
	_cleanup_shape_ const struct known_addresses_reply *known = NULL;
	_cleanup_json_ json_t *reply = NULL;
	struct addrinfo numeric = *hints, *list = NULL, **end = &list;

	numeric.ai_flags |= AI_NUMERICHOST;
	if (getaddrinfo(name, service, &numeric, ret) == 0)
		return 0;
	(void)ask_cluster(ASK_CLUSTER("KnownAddresses"), ju_pack("{so}", "host", ju_string(name)), ANSWER_MS,
			  &reply, NULL);
	known = known_addresses_reply_read(reply);
	FOR_ALL(address, known->addresses)
		if (getaddrinfo(address, service, &numeric, end) == 0)
			while (*end)
				end = &(*end)->ai_next;
	if (!list)
		return EAI_NONAME;
	*ret = list;
	return 0;
}

int hosts_look_up(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **ret)
{
	return hosts_known(name, service, hints, ret) == 0 ? 0 : getaddrinfo(name, service, hints, ret);
}

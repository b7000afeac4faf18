#include <errno.h>
#include <fcntl.h>
#include <sched.h>

#include "LogicalHostname/lh.h"
#include "base/paths.h"
#include "api/lib/ask.h"

#define NAFO "nafo"
#define IPMP "sc_ipmp"                  /* the same groups, by the name of later versions */

int lh_enter_container(const struct method *m, struct err *err)
{
	_cleanup_free_ char *path = m->zone ? xasprintf("%s/%s/net", path_state(PATH_CONTAINERS_RUN), m->zone) : NULL;
	_cleanup_close_ int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;

	if (path && (fd < 0 || setns(fd, CLONE_NEWNET) < 0))
		return err_set(err, -errno, "cannot enter the network of container %s: %s", m->zone, strerror(errno));
	return 0;
}

const struct public_networks_reply *lh_networks(void)
{
	_cleanup_json_ json_t *reply = NULL;

	(void)ask_cluster(ASK_CLUSTER("PublicNetworks"), NULL, ASK_TIMEOUT_MS, &reply, NULL);
	return public_networks_reply_read(reply);
}

static const struct public_adapter *find(const struct public_networks_reply *networks, const char *name)
{
	_cleanup_free_ char *nafo = strncmp(name, IPMP, strlen(IPMP)) == 0 ? xasprintf(NAFO "%s", name + strlen(IPMP)) : xstrdup(name);

	FOR_ALL(v, (networks ?: &no_public_networks_reply)->adapters)
		if (streq(v->name, name) || streq(v->group, nafo))
			return v;
	return NULL;
}

const char *lh_active_adapter(const struct public_networks_reply *networks, const char *name)
{
	const struct public_adapter *found = find(networks, name);

	FOR_ALL(v, networks->adapters)
		if (found && streq(v->group, found->group) && v->active)
			return v->name;
	return name;
}

const char *lh_network_down(const struct public_networks_reply *networks, const char *interface)
{
	const struct public_adapter *v = find(networks, interface);

	return v && streq(v->status, "DOWN") ? v->group : NULL;
}

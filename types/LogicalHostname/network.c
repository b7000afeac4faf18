#include <errno.h>
#include <fcntl.h>
#include <sched.h>

#include "LogicalHostname/lh.h"
#include "base/json.h"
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

json_t *lh_networks(void)
{
	json_t *reply = NULL;
	struct err err;

	(void)ask_cluster(ASK_CLUSTER("PublicNetworks"), NULL, ASK_TIMEOUT_MS, &reply, &err);
	return reply;
}

static const json_t *find(const json_t *networks, const char *name)
{
	_cleanup_free_ char *nafo = strncmp(name, IPMP, strlen(IPMP)) == 0 ? xasprintf(NAFO "%s", name + strlen(IPMP)) : xstrdup(name);
	const json_t *v;
	size_t i;

	json_array_foreach(ju_arr(networks, "adapters"), i, v)
		if (streq(ju_str(v, "name", ""), name) || streq(ju_str(v, "group", ""), nafo))
			return v;
	return NULL;
}

const char *lh_active_adapter(const json_t *networks, const char *name)
{
	const json_t *found = find(networks, name), *v;
	size_t i;

	json_array_foreach(ju_arr(found ? networks : NULL, "adapters"), i, v)
		if (streq(ju_str(v, "group", ""), ju_str(found, "group", "")) && ju_bool(v, "active", false))
			return ju_str(v, "name", name);
	return name;
}

const char *lh_network_down(const json_t *networks, const char *interface)
{
	const json_t *v = find(networks, interface);

	return v && streq(ju_str(v, "status", ""), "DOWN") ? ju_str(v, "group", "") : NULL;
}

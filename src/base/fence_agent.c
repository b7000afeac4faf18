#include "base/fence_agent.h"

#include "base/buf.h"
#include "base/infrastructure.h"

#define TIMEOUT_S 60u

static const char *first_agent(const json_t *table, unsigned node, unsigned level)
{
	return ju_strf(table, "", "cluster.nodes.%u.fence.%u.agent", node, level);
}

/* "option" is the old name of "action".  A name with a dot belongs to a further device. */
static bool is_for_the_agent(const char *name)
{
	return !streq(name, "agent") && !streq(name, "timeout") && !streq(name, "action") && !streq(name, "option") && !strchr(name, '.');
}

bool fence_device_read(const json_t *table, unsigned node, unsigned level, unsigned number, struct fence_device *ret)
{
	const char *name, *action;
	unsigned long seconds;
	json_t *v;
	void *tmp;

	*ret = (struct fence_device) { 0 };
	if (!*first_agent(table, node, level))
		return false;
	if (number == 1)
		text_printf(ret->name, sizeof ret->name, "fence.%u", level);
	else
		text_printf(ret->name, sizeof ret->name, "fence.%u.%u", level, number);
	ret->params = infra_below_node(table, node, ret->name);
	text_printf(ret->agent, sizeof ret->agent, "%s", ju_str(ret->params, "agent", ""));
	seconds = strtoul(ju_str(ret->params, "timeout", "0"), NULL, 10);
	ret->timeout_s = seconds ? (unsigned)seconds : TIMEOUT_S;
	action = ju_str(ret->params, "action", "");
	ret->reboots = strieq(action, "reboot") || (!strieq(action, "off") && streq(infra_cluster(table, CLUSTER_FENCING_ACTION), "reboot"));
	json_object_foreach_safe(ret->params, tmp, name, v)
		if (!is_for_the_agent(name))
			json_object_del(ret->params, name);
	if (!ret->agent[0])
		fence_device_done(ret);
	return ret->agent[0];
}

void fence_device_done(struct fence_device *device)
{
	json_decref(device->params);
	device->params = NULL;
}

/* One digit from `least` to `most`, and a dot.  0: the text begins otherwise. */
static unsigned leading_number(const char *text, unsigned least, unsigned most)
{
	unsigned n = (unsigned)(text[0] - '0');

	return n >= least && n <= most && text[1] == '.' ? n : 0;
}

const char *fence_key_parse(const char *key, unsigned *ret_level, unsigned *ret_number)
{
	const char *name = key + strlen("fence.");

	*ret_level = strncmp(key, "fence.", 6) == 0 ? leading_number(name, 1, FENCE_LEVELS_MAX) : 0;
	if (!*ret_level)
		return NULL;
	name += 2;
	*ret_number = MAX(leading_number(name, 2, FENCE_DEVICES_MAX), 1u);
	name += *ret_number > 1 ? 2 : 0;
	return *name && !strpbrk(name, ".= \t\r\n") ? name : NULL;
}

bool fence_has_agent(const json_t *table, unsigned node)
{
	for (unsigned level = 1; level <= FENCE_LEVELS_MAX; level++)
		if (*first_agent(table, node, level))
			return true;
	return false;
}

bool fence_agent_name_ok(const char *name)
{
	return strncmp(name, "fence_", 6) == 0 && strlen(name) < 60 &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") == strlen(name);
}

bool fence_agent_is_heuristic(const char *agent) { return text_after(agent, "fence_heuristics_"); }

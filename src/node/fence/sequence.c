#include "node/fence/sequence.h"

#include <errno.h>

#include "base/infrastructure.h"

struct level {
	struct agent agent[FENCE_DEVICES_MAX];
	size_t count;
	const char *node;
};

static void level_read(const json_t *table, unsigned node, unsigned number, struct level *ret)
{
	*ret = (struct level){ .node = infra_node(table, node, NODE_NAME) };
	for (unsigned i = 1; i <= FENCE_DEVICES_MAX; i++)
		ret->count += fence_device_read(table, node, number, i, &ret->agent[ret->count].device);
}

static void level_done(struct level *level)
{
	for (size_t i = 0; i < level->count; i++)
		agent_close(&level->agent[i]);
}

static int open_agent(struct agent *a, const char *node, struct err *err)
{
	int r = agent_describe(a, err);

	return r < 0 ? r : agent_prepare(a, node, err);
}

static void add_failure(struct buf *text, const struct agent *a, const struct err *err)
{
	buf_printf(text, "%s%s (%s): %s", text->len ? "; " : "", a->device.agent, a->device.name, err->text);
}

/* Some devices cannot report their state.  For them the exit code of "off" must be enough. */
static int switch_off(const struct agent *a, struct err *err)
{
	int r = agent_do(a, "off", err);

	if (r < 0)
		return r;
	r = agent_status(a, err);
	if (r < 0)
		return err_prefix(err, r, "it is not known whether the node is off");
	return r == POWER_ON ? err_set(err, -EIO, "the agent says that the node is still on") : 0;
}

static bool has_only_heuristics(const struct level *l)
{
	for (size_t i = 0; i < l->count; i++)
		if (!fence_agent_is_heuristic(l->agent[i].device.agent))
			return false;
	return true;
}

/* A node with two power supplies would survive if they were rebooted one after the other.  So all are
 * switched off first.  The node is fenced then, even if it cannot be switched on again. */
static bool fence_by(struct level *l, struct buf *failures)
{
	bool reboots = l->agent[0].device.reboots, at_once;
	struct err err = { 0 };

	if (has_only_heuristics(l)) {
		(void)err_set(&err, -EINVAL,
			      "a heuristic alone fences nothing; add a real device to its level");
		add_failure(failures, &l->agent[0], &err);
		return false;
	}
	for (size_t i = 0; i < l->count; i++)
		if (open_agent(&l->agent[i], l->node, &err) < 0) {
			add_failure(failures, &l->agent[i], &err);
			return false;
		}
	at_once = reboots && l->count == 1 && agent_can(&l->agent[0], "reboot");
	for (size_t i = 0; i < l->count; i++)
		if ((at_once ? agent_do(&l->agent[i], "reboot", &err) : switch_off(&l->agent[i], &err)) < 0) {
			add_failure(failures, &l->agent[i], &err);
			return false;
		}
	for (size_t i = 0; i < l->count && reboots && !at_once; i++)
		if (agent_can(&l->agent[i], "on") && !l->agent[i].metadata.unfences)
			(void)agent_do(&l->agent[i], "on", NULL);
	return true;
}

bool sequence_fence(const json_t *table, unsigned node, struct buf *text)
{
	for (unsigned number = 1; number <= FENCE_LEVELS_MAX; number++) {
		_cleanup_(level_done) struct level level = { 0 };

		level_read(table, node, number, &level);
		if (!level.count || !fence_by(&level, text))
			continue;
		buf_done(text);
		for (size_t i = 0; i < level.count; i++)
			buf_printf(text, "%s%s", i ? " and " : "", level.agent[i].device.agent);
		return true;
	}
	if (!text->len)
		buf_puts(text, "no fence agent is configured");
	return false;
}

/* An agent that does not describe itself is left out: a broken power switch must not keep its node out of the
 * cluster. */
bool sequence_unfence(const json_t *table, unsigned node, struct buf *text)
{
	for (unsigned number = 1; number <= FENCE_LEVELS_MAX; number++) {
		_cleanup_(level_done) struct level level = { 0 };

		level_read(table, node, number, &level);
		for (size_t i = 0; i < level.count; i++) {
			struct agent *a = &level.agent[i];
			struct err err = { 0 };

			if (agent_describe(a, NULL) == 0 && a->metadata.unfences &&
			    (agent_prepare(a, level.node, &err) < 0 || agent_do(a, "on", &err) < 0))
				add_failure(text, a, &err);
		}
	}
	return !text->len;
}

int sequence_ask(struct agent *a, const char *node, struct err *err)
{
	int r = open_agent(a, node, err);

	r = r < 0 ? r : agent_check(a, err);
	r = r < 0 ? r : agent_status(a, err);
	if (r == POWER_UNKNOWN && agent_can(a, "monitor") && agent_do(a, "monitor", err) < 0)
		return -EIO;
	return r;
}

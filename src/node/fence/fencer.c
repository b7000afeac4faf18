/* fencer: carries out one order of clusterd, and ends.  README.md has its input and output. */
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>

#include "base/infrastructure.h"
#include "base/shapes/effects.h"
#include "node/fence/process.h"
#include "node/fence/sequence.h"

static void on_cancel(int number)
{
	process_abort(); // NOLINT(bugprone-signal-handler): it only calls kill()
	_exit(128 + number);
}

static json_t *ask_device(struct agent *a, const char *node)
{
	static const char *const names[] = {
		[POWER_ON] = "on", [POWER_OFF] = "off", [POWER_UNKNOWN] = "unknown"
	};
	struct err err = { 0 };
	int r = sequence_ask(a, node, &err);

	return fence_power_json(&(struct fence_power){ .name = a->device.name,
						       .agent = a->device.agent,
						       .power = names[r < 0 ? POWER_UNKNOWN : r],
						       .unknown = agent_unknown_parameter(a),
						       .error = r < 0 ? err.text : NULL });
}

static json_t *ask_devices(const json_t *table, unsigned node)
{
	json_t *devices = json_array();

	for (unsigned level = 1; level <= FENCE_LEVELS_MAX; level++)
		for (unsigned number = 1; number <= FENCE_DEVICES_MAX; number++) {
			_cleanup_(agent_close) struct agent agent = { 0 };

			if (fence_device_read(table, node, level, number, &agent.device))
				ju_push(devices, ask_device(&agent, infra_node(table, node, NODE_NAME)));
		}
	return ju_pack("{so}", "devices", devices);
}

static json_t *carry_out(const char *op, const json_t *table, unsigned node)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	bool done;

	if (streq(op, "status"))
		return ask_devices(table, node);
	done = streq(op, "fence") ? sequence_fence(table, node, &text) : sequence_unfence(table, node, &text);
	return ju_pack("{ss}", done ? "by" : "error", text.s ? text.s : "");
}

int main(int argc, char **argv)
{
	_cleanup_json_ json_t *input = argc == 1 ? json_loadfd(STDIN_FILENO, 0, NULL) : NULL, *answer = NULL;
	_cleanup_shape_ const struct fence_order *order = fence_order_read(input);

	(void)argv;
	if (!streq(order->op, "fence") && !streq(order->op, "unfence") && !streq(order->op, "status")) {
		(void)fputs("fencer is started by clusterd; to try a fence agent, use clnode fence-test\n",
			    stderr);
		return 2;
	}
	(void)signal(SIGTERM, on_cancel);
	(void)prctl(PR_SET_PDEATHSIG, SIGTERM);
	answer = carry_out(order->op, order->table, (unsigned)order->node);
	return json_dumpfd(answer, STDOUT_FILENO, JSON_COMPACT) < 0;
}

#include "cmd/cluster/fence_test.h"

#include <stdio.h>
#include <unistd.h>

#include "base/fence_agent.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/secret.h"
#include "cmd/install/machine.h"

#define TIMED_OUT 124           /* exit code of timeout(1) */

/* Returns the exit code of the agent; ret_output: its output. */
static int run_agent(const char *path, const struct fence_level *level, const char *action, const json_t *params, char **ret_output)
{
	_cleanup_free_ char *seconds = xasprintf("%u", level->timeout_s), *input = fence_agent_input(action, params);
	const char *argv[] = { "timeout", "-k", "5", seconds, path, NULL };

	return machine_run_with(argv, input, ret_output);
}

static int agent_failed(const struct cmdline *line, const char *what, const struct fence_level *level, int r, char *output)
{
	_cleanup_free_ char *late = xasprintf("no answer within %u s", level->timeout_s);
	_cleanup_free_ char *said = plain_text(fence_agent_reason(output, output ? strlen(output) : 0));      /* terminals show it */

	return command_failed(line, EXIT_REFUSED, what, r == TIMED_OUT ? late : said);
}

/* The steps of fencing (src/clusterd/fence.c), except that the node is not switched off. */
static int ask_agent(const struct cmdline *line, const char *node, const struct fence_level *level)
{
	_cleanup_free_ char *what = xasprintf("ask %s for the state of node %s", level->agent, node);
	_cleanup_free_ char *path = fence_agent_path(path_state(FENCE_OWN_AGENTS), level->agent), *metadata = NULL, *output = NULL;
	struct err err = { 0 };
	json_t *params;
	int r;

	if (!fence_agent_name_ok(level->agent))
		return command_failed(line, EXIT_REFUSED, what, "the name of a fence agent begins with fence_");
	if (access(path, X_OK) < 0)
		return command_failed(line, EXIT_REFUSED, what, "there is no such program in /usr/sbin or " FENCE_OWN_AGENTS
				      ": install the package fence-agents");
	params = secret_fill(level->params, &err);
	r = err.code ? 0 : run_agent(path, level, "metadata", params, &metadata);
	if (r == 0 && fence_agent_has_status(metadata))
		r = run_agent(path, level, "status", params, &output);
	json_decref(params);
	if (err.code)
		return command_failed(line, EXIT_REFUSED, what, err.text);
	if (!output && r != 0)
		return agent_failed(line, what, level, r, metadata);
	if (output && r != FENCE_STATUS_IS_ON && r != FENCE_STATUS_IS_OFF)
		return agent_failed(line, what, level, r, output);
	if (output)
		(void)printf("%s says that node %s is %s.\n", level->agent, node, r == FENCE_STATUS_IS_ON ? "on" : "off");
	else
		(void)printf("%s is installed, but it cannot report the power state of node %s.\n", level->agent, node);
	return EXIT_OK;
}

int fence_test(const struct cmdline *line, const struct view *view, const char *node)
{
	unsigned id = (unsigned)ju_int(view_find(view_nodes(view), node), "id", 0), found = 0;
	_cleanup_free_ char *what = xasprintf("test the fence agents of node %s", node);
	struct fence_level level;
	int first = EXIT_OK;

	for (unsigned i = 1; i <= FENCE_LEVELS_MAX; i++) {
		int r;

		if (!fence_level_read(view->table, id, i, &level))
			continue;
		r = ask_agent(line, node, &level);
		fence_level_done(&level);
		first = first ? first : r;
		found++;
	}
	return found ? first : command_failed(line, EXIT_NO_OBJECT, what, "it has no fence agent: set one with clnode set -p fence.1.agent=...");
}

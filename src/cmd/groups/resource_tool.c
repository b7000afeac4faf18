#include "cmd/groups/resource_tool.h"

#include "base/json.h"
#include "base/plain.h"
#include "cmd/common/props.h"

#define ANSWER_MS   10000 /* for the answer, after the time of the tool is over */
#define LINES_MOST  1000
#define LINES_USUAL 50

int resource_tool_run(const struct cmdline *given, const struct tool_call *call,
		      const struct request_reply **ret)
{
	json_t *request =
		ju_pack("{ss,ss,ss,ss*,so,si,ss*}", "op", "resource_tool", "rs", call->resource, "tool",
			call->tool, "tool_input", call->input, "nodes", strings_json(call->nodes), "seconds",
			client_time_left(given) / 1000 + 1, "message", cmdline_get(given, OPT_MESSAGE));
	struct cmdline line = *given;

	line.deadline_ms += ANSWER_MS;
	return CLIENT_READ(&line, call->what, "Request",
			   ju_pack("{so,ss}", "request", request, "cmd", line.text), request_reply, ret);
}

char *tool_result_text(const struct tool_result *result)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_free_ char *joined = NULL;

	strlist_split(&lines, result ? result->output : "the node has left the cluster", "\n");
	joined = strlist_join(&lines, "; ");
	return plain_text(joined);
}

int log_lines_wanted(const struct cmdline *line, int *ret)
{
	*ret = LINES_USUAL;
	if (cmdline_has(line, 'l') && number_parse(cmdline_get(line, 'l'), 1, LINES_MOST, ret) < 0)
		return command_usage(line, "--lines takes a number from 1 to %d, not \"%s\"", LINES_MOST,
				     cmdline_get(line, 'l'));
	return EXIT_OK;
}

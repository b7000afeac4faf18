/* Runs a tool of the database on one of its nodes; cluster database log. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/databases/database.h"

#define ANSWER_MS   10000 /* for the answer, after the time of the tool is over */
#define LINES_MOST  1000
#define LINES_USUAL 50

int database_run_tool(const struct cmdline *given, const char *tool, const char *node, const char *input,
		      bool *ret_ok, char **ret_output)
{
	_cleanup_free_ char *what = xasprintf("run \"%s\" for database %s", tool, given->operands.v[0]);
	_cleanup_shape_ const struct request_reply *reply = NULL;
	json_t *request =
		ju_pack("{ss,ss,ss,ss*,s[s],si,ss*}", "op", "resource_tool", "rs", given->operands.v[0],
			"tool", tool, "tool_input", input, "nodes", node, "seconds",
			client_time_left(given) / 1000 + 1, "message", cmdline_get(given, OPT_MESSAGE));
	const struct tool_result *result;
	struct cmdline line = *given;
	int r;

	line.deadline_ms += ANSWER_MS;
	r = CLIENT_READ(&line, what, "Request", ju_pack("{so,ss}", "request", request, "cmd", line.text),
			request_reply, &reply);
	if (r != EXIT_OK)
		return r;
	result = FIND(reply->tool_output, node, node);
	*ret_ok = result && result->ok;
	*ret_output = xstrdup(result ? result->output : "the node is not a member of the cluster now");
	return EXIT_OK;
}

static const char *last_lines(const char *text, int count)
{
	const char *at = text + strlen(text);

	for (at -= at > text; at > text; at--)
		if (at[-1] == '\n' && --count == 0)
			break;
	return at;
}

int cluster_database_log(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_free_ char *output = NULL, *what = NULL;
	const char *node = NULL;
	int lines = LINES_USUAL, r;
	struct database db;
	bool ok = false;

	if (cmdline_has(line, 'l') && number_parse(cmdline_get(line, 'l'), 1, LINES_MOST, &lines) < 0)
		return command_usage(line, "--lines takes a number from 1 to %d, not \"%s\"", LINES_MOST,
				     cmdline_get(line, 'l'));
	r = database_read(line, "read the log of", &objects, &db);
	if (r == EXIT_OK && cmdline_has(line, 'n'))
		r = database_named_node(line, "read the log of", &objects, &db, &node);
	else if (r == EXIT_OK && !(node = db.primary))
		return command_failed(line, EXIT_STATE, "read the log of the primary",
				      "there is none now; name a node with -n");
	r = r ?: database_run_tool(line, "log", node, NULL, &ok, &output);
	if (r != EXIT_OK)
		return r;
	what = xasprintf("read the log of the server on %s", node);
	if (!ok)
		return command_failed(line, EXIT_STATE, what, output);
	(void)fputs(last_lines(output, lines), stdout);
	return EXIT_OK;
}

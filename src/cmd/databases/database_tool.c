/* Runs a tool of the database on one of its nodes; cluster database log. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/databases/database.h"
#include "cmd/groups/resource_tool.h"

int database_run_tool(const struct cmdline *line, const char *tool, const char *node, const char *input,
		      bool *ret_ok, char **ret_output)
{
	_cleanup_free_ char *what = xasprintf("run \"%s\" for database %s", tool, line->operands.v[0]);
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_shape_ const struct request_reply *reply = NULL;
	const struct tool_result *result;
	int r;

	strlist_add(&nodes, node);
	r = resource_tool_run(line, &(struct tool_call){ line->operands.v[0], tool, input, &nodes, what },
			      &reply);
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
	int lines, r;
	struct database_view db;
	bool ok = false;

	r = log_lines_wanted(line, &lines) ?: database_read(line, "read the log of", &objects, &db);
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

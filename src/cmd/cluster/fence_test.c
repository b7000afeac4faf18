#include "cmd/cluster/fence_test.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <unistd.h>

#include "base/fence_agent.h"
#include "base/file.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/secret.h"
#include "base/secret_store.h"
#include "ccr/ccr.h"
#include "cmd/install/machine.h"

#define TIMED_OUT 124           /* exit code of timeout(1) */
#define TABLE_MAX ((size_t)16 << 20)
#define FETCH_MS  10000         /* time that a member gets to fetch a new password */
#define ASK_AGAIN_MS 50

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

/* ---- passwords ---- */

/* clusterd hides a password that an old table contains.  Root finds it in the file of that table. */
static int reveal(const struct cmdline *line, const char *what, unsigned id, unsigned number, struct fence_level *level)
{
	_cleanup_free_ char *dumped = ju_dump(level->params), *text = NULL;
	_cleanup_json_ json_t *table = NULL;
	struct fence_level stored;
	struct err err = { 0 };
	uint64_t generation;
	size_t len;

	if (!strstr(dumped, "\"" SECRET_HIDDEN "\""))
		return EXIT_OK;
	if (file_read(path_state(PATH_CCR "/infrastructure"), TABLE_MAX, &text, &len, &err) < 0 ||
	    ccr_parse(text, len, &generation, &table, &err) < 0)
		return command_failed(line, err.code == -EACCES ? EXIT_PERMISSION : EXIT_IO, what, err.text);
	if (!fence_level_read(table, id, number, &stored))
		return command_failed(line, EXIT_STATE, what, "its settings have just changed; try again");
	fence_level_done(level);
	*level = stored;
	return EXIT_OK;
}

static int ask_for_password(const struct view *view, const json_t *node, const char *path, struct err *err)
{
	_cleanup_free_ char *secret = NULL;
	int r = err_set(err, -EHOSTUNREACH, "it has no address on the interconnect");

	if (streq(ju_str(node, "name", ""), ju_str(view->status, "self", "")))
		return secret_store_read(path, &secret, err) == -ENOENT ? -ENODATA : secret ? 0 : err->code;
	for (size_t link = 0; link < LINKS_MAX && r < 0 && r != -ENODATA; link++) {
		const char *address = infra_link(view->table, (unsigned)ju_int(node, "id", 0), link, LINK_ADDRESS);

		r = *address ? secret_store_ask(address, path, &secret, err) : r;
	}
	return r;
}

/* Each member may have to fence the node, so each needs the password.  A member fetches a new one at once. */
static int check_password(const struct cmdline *line, const struct view *view, const json_t *other, const char *path, const char *what)
{
	const char *name = ju_str(other, "name", "");
	_cleanup_free_ char *why = NULL;
	struct err err = { 0 };
	int r = -ENODATA;

	if (!ju_bool(other, "member", false)) {
		(void)printf("Node %s is not a member now.  It fetches the password from the other nodes when it joins.\n", name);
		return EXIT_OK;
	}
	for (int waited_ms = 0; r == -ENODATA && waited_ms < FETCH_MS; waited_ms += ASK_AGAIN_MS) {
		(void)poll(NULL, 0, waited_ms ? ASK_AGAIN_MS : 0);
		r = ask_for_password(view, other, path, &err);
	}
	if (r == 0)
		return EXIT_OK;
	why = xasprintf("node %s may lack the password (%s): %s, or copy %s to that node", name, err.text,
			r == -EPROTONOSUPPORT ? "upgrade that node" : "set the password again", path);
	return command_failed(line, EXIT_REFUSED, what, why);
}

static int check_passwords(const struct cmdline *line, const struct view *view, const struct fence_level *level, const char *what)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	int r = EXIT_OK;
	json_t *other;
	size_t i;

	secret_store_paths(level->params, &paths);
	if (paths.n && geteuid() != 0)
		return command_failed(line, EXIT_PERMISSION, what, "only root can read the password; run clnode fence-test as root");
	for (size_t k = 0; k < paths.n; k++)
		json_array_foreach(view_nodes(view), i, other)
			r = r == EXIT_OK ? check_password(line, view, other, paths.v[k], what) : r;
	return r;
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
		r = reveal(line, what, id, i, &level);
		r = r == EXIT_OK ? check_passwords(line, view, &level, what) : r;
		r = r == EXIT_OK ? ask_agent(line, node, &level) : r;
		fence_level_done(&level);
		first = first ? first : r;
		found++;
	}
	return found ? first : command_failed(line, EXIT_NO_OBJECT, what, "it has no fence agent: set one with clnode set -p fence.1.agent=...");
}

#include "cmd/nodes/fence_test.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <unistd.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/secret.h"
#include "base/secret_store.h"
#include "core/ccr/ccr.h"
#include "node/fence/sequence.h"

#define TABLE_MAX ((size_t)16 << 20)
#define FETCH_MS  10000         /* time that a member gets to fetch a new password */
#define ASK_AGAIN_MS 50

static void warn_of_unknown(const struct cmdline *line, const struct agent *agent, const char *name)
{
	command_note(line, "%s has no parameter %s, and may ignore it; \"%s -o metadata\" lists them", agent->device.agent, name, agent->path);
}

static int ask_agent(const struct cmdline *line, const char *node, bool is_member, struct agent *agent)
{
	_cleanup_free_ char *what = xasprintf("ask %s for the state of node %s", agent->device.agent, node);
	struct err err = { 0 };
	int r = sequence_ask(agent, node, &err);

	if (agent_unknown_parameter(agent))
		warn_of_unknown(line, agent, agent_unknown_parameter(agent));
	if (r < 0)
		return command_failed(line, EXIT_REFUSED, what, err.text);
	if (r == POWER_UNKNOWN)
		(void)printf("%s is installed, but it cannot report the power state of node %s.\n", agent->device.agent, node);
	else
		(void)printf("%s says that node %s is %s.\n", agent->device.agent, node, r == POWER_ON ? "on" : "off");
	if (r == POWER_OFF && is_member)
		command_note(line, "But node %s runs, so the device may control another machine; check its plug or port", node);
	return EXIT_OK;
}

/* ---- passwords ---- */

/* clusterd hides a password that an old table contains.  Root finds it in the file of that table. */
static int reveal(const struct cmdline *line, const char *what, unsigned id, unsigned level, unsigned number, struct fence_device *device)
{
	_cleanup_free_ char *dumped = ju_dump(device->params), *text = NULL;
	_cleanup_json_ json_t *table = NULL;
	struct fence_device stored;
	struct err err = { 0 };
	uint64_t generation;
	size_t len;

	if (!strstr(dumped, "\"" SECRET_HIDDEN "\""))
		return EXIT_OK;
	if (file_read(path_state(PATH_CCR "/infrastructure"), TABLE_MAX, &text, &len, &err) < 0 ||
	    ccr_parse(text, len, &generation, &table, &err) < 0)
		return command_failed(line, err.code == -EACCES ? EXIT_PERMISSION : EXIT_IO, what, err.text);
	if (!fence_device_read(table, id, level, number, &stored))
		return command_failed(line, EXIT_STATE, what, "its settings have just changed; try again");
	fence_device_done(device);
	*device = stored;
	return EXIT_OK;
}

static int ask_for_password(const struct view *view, const struct node_status *node, const char *path, struct err *err)
{
	_cleanup_free_ char *secret = NULL;
	int r = err_set(err, -EHOSTUNREACH, "it has no address on the interconnect");

	if (streq(node->name, view->status->self))
		return secret_store_read(path, &secret, err) == -ENOENT ? -ENODATA : secret ? 0 : err->code;
	for (size_t link = 0; link < LINKS_MAX && r < 0 && r != -ENODATA; link++) {
		const char *address = infra_link(view->table, (unsigned)node->id, link, LINK_ADDRESS);

		r = *address ? secret_store_ask(address, path, &secret, err) : r;
	}
	return r;
}

/* Each member may have to fence the node, so each needs the password.  A member fetches a new one at once. */
static int check_password(const struct cmdline *line, const struct view *view, const struct node_status *other, const char *path, const char *what)
{
	const char *name = other->name;
	_cleanup_free_ char *why = NULL;
	struct err err = { 0 };
	int r = -ENODATA;

	if (!other->member) {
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

static int check_passwords(const struct cmdline *line, const struct view *view, const struct fence_device *device, const char *what)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	int r = EXIT_OK;

	secret_store_paths(device->params, &paths);
	if (paths.n && geteuid() != 0)
		return command_failed(line, EXIT_PERMISSION, what, "only root can read the password; run clnode fence-test as root");
	for (size_t k = 0; k < paths.n; k++)
		FOR_ALL(other, view->status->nodes)
			r = r == EXIT_OK ? check_password(line, view, other, paths.v[k], what) : r;
	return r;
}

int fence_test(const struct cmdline *line, const struct view *view, const char *node)
{
	const struct node_status *status = node_find(&view->status->nodes, node) ?: &no_node_status;
	unsigned id = (unsigned)status->id, found = 0;
	_cleanup_free_ char *what = xasprintf("test the fence agents of node %s", node);
	int first = EXIT_OK;

	for (unsigned level = 1; level <= FENCE_LEVELS_MAX; level++)
		for (unsigned number = 1; number <= FENCE_DEVICES_MAX; number++) {
			_cleanup_(agent_close) struct agent agent = { 0 };
			int r;

			if (!fence_device_read(view->table, id, level, number, &agent.device))
				continue;
			r = reveal(line, what, id, level, number, &agent.device);
			r = r == EXIT_OK ? check_passwords(line, view, &agent.device, what) : r;
			r = r == EXIT_OK ? ask_agent(line, node, status->member, &agent) : r;
			first = first ? first : r;
			found++;
		}
	return found ? first : command_failed(line, EXIT_NO_OBJECT, what, "it has no fence agent: set one with clnode set -p fence.1.agent=...");
}

/* ---- new settings ---- */

/* Only root can read the password, and other nodes have their own files.  The status shows it when one is wrong. */
static int check_device(const struct cmdline *line, struct agent *agent, const json_t *props)
{
	bool described = agent_describe(agent, NULL) == 0;      /* if not, the test after the change says why */
	const char *name;
	json_t *v;

	json_object_foreach(agent->device.params, name, v) {
		_cleanup_free_ char *secret = NULL;
		struct err err = { 0 };

		if (!ju_strf(props, NULL, "%s.%s", agent->device.name, name) && !ju_strf(props, NULL, "%s.agent", agent->device.name))
			continue;
		if (described && !agent_takes(agent, name))
			warn_of_unknown(line, agent, name);
		else if (geteuid() == 0 && agent_needs_secret(agent, name, json_string_value(v)))
			(void)secret_file_read(json_string_value(v), &secret, &err);
		if (err.code)
			return command_failed(line, EXIT_PROPERTY, "set properties", err.text);
		if (secret && secret_doubt(secret))
			command_note(line, "%s: line 1 %s; the whole line is the password", json_string_value(v), secret_doubt(secret));
	}
	return EXIT_OK;
}

static bool sets_device(const json_t *props, unsigned level, unsigned number)
{
	unsigned its_level, its_number;
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)props, key, v)
		if (*json_string_value(v) && fence_key_parse(key, &its_level, &its_number) && its_level == level && its_number == number)
			return true;
	return false;
}

int fence_test_settings(const struct cmdline *line, const struct view *view, const char *node, const json_t *props)
{
	unsigned id = (unsigned)(node_find(&view->status->nodes, node) ?: &no_node_status)->id;
	_cleanup_json_ json_t *table = json_deep_copy(view->table);
	int r = EXIT_OK;
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)props, key, v)
		infra_set_node_at(table, id, key, json_string_value(v));
	for (unsigned level = 1; level <= FENCE_LEVELS_MAX; level++)
		for (unsigned number = 1; number <= FENCE_DEVICES_MAX && r == EXIT_OK; number++) {
			_cleanup_(agent_close) struct agent agent = { 0 };

			if (sets_device(props, level, number) && fence_device_read(table, id, level, number, &agent.device))
				r = check_device(line, &agent, props);
		}
	return r;
}

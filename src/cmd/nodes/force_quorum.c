/* cluster force-quorum: the reachable nodes go on without a majority.  The rules of the cmm stay as they are:
 * this command stops the software of its node, and takes the votes of the absent nodes out of its table.
 *
 * It also raises the epoch of the node far above all that the absent nodes can reach by themselves.  So its
 * tables are the newest, and a cluster that those nodes have formed panics when it meets this one. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/nodeset.h"
#include "base/paths.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/config/ccradm.h"
#include "cmd/install/machine.h"
#include "cmd/nodes/emergency.h"
#include "node/clusterd/disk/epoch_file.h"

#define WHAT	     "force the quorum"
#define FORM_MS	     60000
#define ASK_AGAIN_MS 100

static struct node_status_list absent_nodes(const struct view *view)
{
	struct node_status_list absent = { 0 };

	FOR_ALL(node, view->status->nodes)
		if (!node->reachable && !streq(node->name, view->status->self))
			LIST_ADD(absent, node);
	return absent;
}

static int check_state(const struct cmdline *line, const struct view *view,
		       const struct node_status_list *absent)
{
	const struct quorum_status *quorum = &view->status->quorum;

	if (view->status->parked)
		return command_failed(line, EXIT_STATE, WHAT,
				      "this node is parked, and waits for the others; try again when "
				      "heartbeat_timeout is over");
	if (view->status->ready)
		return command_failed(
			line, EXIT_STATE, WHAT,
			"the cluster has its quorum; remove a node that is gone with clnode remove -F");
	if (view->status->key.differs.n)
		return command_failed(line, EXIT_STATE, WHAT,
				      "other nodes run, but with another key; give all nodes the same one "
				      "with clnode copy-key");
	if (!absent->n || quorum->present >= quorum->needed)
		return command_failed(line, EXIT_STATE, WHAT,
				      "no votes are missing; cluster status says what this node waits for");
	return EXIT_OK;
}

static bool is_confirmed(const struct cmdline *line, const char *names)
{
	(void)printf("The cluster will go on without %s, and with the configuration of this node.\n"
		     "They must be off. If they run and only cannot be reached, services run twice and "
		     "destroy shared data.\n"
		     "Changes that they have made without this node are lost.\n",
		     names);
	return cmdline_has(line, 'y') || cluster_ask_to_continue();
}

/* The daemons must not inherit the signals that this command blocks. */
static int node_service(const struct cmdline *line, const char *verb)
{
	static const char script[] = PREFIX_SC "/node-service";
	_cleanup_free_ char *why = xasprintf("%s %s has failed; its message is above", script, verb);

	(void)fflush(stdout);
	if (machine_run((const char *const[]){ "env", "--default-signal", script, verb, NULL }, NULL) != 0)
		return command_failed(line, EXIT_REFUSED, WHAT, why);
	return EXIT_OK;
}

/* *ret_before: the epoch until now. */
static int raise_epoch(const struct node_status_list *absent, uint64_t *ret_before, struct err *err)
{
	struct epoch_record record;
	int r = epoch_file_open(err);

	if (r < 0)
		return r;
	record = epoch_file_record();
	if (record.amnesia || r != EPOCH_FILE_GOOD)
		return err_set(err, -EBADMSG,
			       "this node has lost a part of the configuration; use another one, or see "
			       "DAMAGED FILES "
			       "in clusterd(1m)");
	*ret_before = record.epoch;
	record.epoch = record.seen = record.synced = record.epoch + FORCED_EPOCH_STEP;
	FOR_ALL(node, *absent)
		record.clean |= node_bit((uint32_t)node->id);
	r = epoch_file_write(&record);
	return r < 0 ? err_set(err, r, "cannot write " PATH_EPOCH ": %s", strerror(-r)) : 0;
}

/* The quorum devices may be gone, too.  They stay enabled, because one may be a fenced disk. */
static json_t *new_votes(const struct view *view, const struct node_status_list *absent, uint64_t epoch)
{
	_cleanup_free_ char *text = xasprintf("%" PRIu64, epoch);
	json_t *changes = json_object();

	FOR_ALL(node, view->status->nodes)
		infra_set_node(changes, (unsigned)node->id, NODE_VOTES,
			       FIND(*absent, name, node->name) ? "0" : "1");
	for (unsigned id = 0; (id = infra_next_device(view->table, id));)
		infra_set_device(changes, id, DEVICE_VOTES, "0");
	infra_set_cluster(changes, CLUSTER_FORCED_EPOCH, text);
	return changes;
}

/* The epoch comes first: without the new votes it forms no cluster. */
static int change_files(const struct cmdline *line, const struct view *view,
			const struct node_status_list *absent)
{
	_cleanup_json_ json_t *changes = NULL;
	struct err err = { 0 };
	uint64_t epoch = 0;

	if (raise_epoch(absent, &epoch, &err) < 0)
		return command_failed(line, EXIT_IO, WHAT, err.text);
	changes = new_votes(view, absent, epoch);
	return ccradm_override(line, "infrastructure", changes);
}

static int wait_for_cluster(const struct cmdline *line)
{
	for (int waited_ms = 0; waited_ms < FORM_MS; waited_ms += ASK_AGAIN_MS) {
		_cleanup_shape_ const struct status_reply *status = NULL;
		_cleanup_json_ json_t *reply = NULL;

		(void)ask_cluster(ASK_CLUSTER("Status"), NULL, ASK_TIMEOUT_MS, &reply, NULL);
		status = status_reply_read(reply);
		if (status->ready)
			return EXIT_OK;
		(void)poll(NULL, 0, ASK_AGAIN_MS);
	}
	return command_failed(
		line, EXIT_STATE, WHAT,
		"the votes are changed, but no cluster has formed yet; cluster status says why");
}

static int force(const struct cmdline *line, const struct view *view)
{
	_cleanup_list_ struct node_status_list absent = absent_nodes(view);
	_cleanup_free_ char *names = NAMES_JOINED(absent, ", ");
	int started, r = check_state(line, view, &absent);

	if (r != EXIT_OK)
		return r;
	if (!is_confirmed(line, names))
		return command_failed(line, EXIT_REFUSED, WHAT, "it was not confirmed; nothing was changed");
	client_finish_steps();
	r = node_service(line, "stop");
	r = r == EXIT_OK ? change_files(line, view, &absent) : r;
	started = node_service(line, "start");
	r = r == EXIT_OK ? started : r;
	r = r == EXIT_OK ? wait_for_cluster(line) : r;
	if (r == EXIT_OK)
		(void)printf("The cluster runs. Remove the absent nodes with clnode remove -F; or start them "
			     "one at a "
			     "time, and run clquorum reset.\n");
	return r;
}

int cluster_force_quorum(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	int r;

	if (geteuid() != 0 || getenv(ENV_NO_FILES))
		return command_failed(line, EXIT_PERMISSION, WHAT,
				      "only root can do that, in a shell on the node");
	r = view_read(line, true, &view);
	return r == EXIT_OK ? force(line, &view) : r;
}

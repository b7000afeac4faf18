/* scadmin: a node joins or leaves the cluster; logical hosts are switched. */
#include <errno.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/program.h"
#include "core/ccr/ccr.h"
#include "cmd/cmd.h"
#include "cmd/hads/actions.h"
#include "cmd/hads/hads_client.h"

static int run_script(const struct cmdline *line, const char *what, const char *script, const char *argument)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", PREFIX_SC, script), *failed = xasprintf("%s failed; its message is above", path);
	struct err err = { 0 };
	int status, r = program_run((const char *const[]) { path, argument, NULL }, NULL, &status, &err);

	return r == 0 && status == 0 ? EXIT_OK : command_failed(line, EXIT_REFUSED, what, r < 0 ? err.text : failed);
}

static int need_root(const struct cmdline *line, const char *what)
{
	return geteuid() == 0 ? EXIT_OK : command_failed(line, EXIT_PERMISSION, what, "only root can start or stop the cluster software of a node");
}

/* The argument CLUSTER: is it the cluster of this node?  Read from the disk, because the node may be down. */
static int check_cluster(const struct cmdline *line, const char *what, const char *name)
{
	_cleanup_free_ char *text = NULL, *why = NULL;
	json_t *table = NULL;
	struct err err;
	uint64_t gen;
	size_t len;
	int r = EXIT_OK;

	if (!name || file_read(path_state(PATH_CCR "/infrastructure"), CCR_TABLE_BYTES_MAX, &text, &len, NULL) < 0 ||
	    ccr_parse(text, len, &gen, &table, &err) < 0)
		return EXIT_OK;
	if (!streq(infra_cluster(table, CLUSTER_NAME), name)) {
		why = xasprintf("this node is in the cluster \"%s\", not in \"%s\"; scadmin always acts on the node where you run it",
				infra_cluster(table, CLUSTER_NAME), name);
		r = command_failed(line, EXIT_NO_OBJECT, what, why);
	}
	json_decref(table);
	return r;
}

/* Waits until this node is a member.  The deadline of the command line applies. */
static int wait_until_member(const struct cmdline *line)
{
	const struct timespec pause = { .tv_nsec = 100 * 1000 * 1000 };
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_free_ char *why = NULL;
	bool missing;

	while (client_time_left(line) > 0) {
		shape_free(TAKE_PTR(status));
		if (client_probe(line, "org.parhelion.Cluster.Status", NULL, &missing) == EXIT_OK &&
		    CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, &status) != EXIT_OK)
			return EXIT_NO_DAEMON;
		if (status && status->ready)
			return EXIT_OK;
		(void)nanosleep(&pause, NULL);
	}
	why = xasprintf("it runs, but is not a member of the cluster yet: %s", status ? status->waiting_for : "clusterd does not answer");
	return command_failed(line, EXIT_DEADLINE, "start this node", why);
}

static int start_node(const struct cmdline *line, const char *cluster)
{
	int r = need_root(line, "start this node");

	if (r == EXIT_OK)
		r = check_cluster(line, "start this node", cluster);
	if (r == EXIT_OK)
		r = run_script(line, "start this node", "node-service", "start");
	return r == EXIT_OK ? wait_until_member(line) : r;
}

static int start_this(const struct cmdline *line) { return start_node(line, line->operands.n > 1 ? line->operands.v[1] : NULL); }

/* Would the other nodes have a majority without this one? */
static int check_others(const struct cmdline *line)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_shape_ const struct split_reply *split = NULL;
	_cleanup_free_ char *why = NULL, *names = NULL;
	_cleanup_(strlist_done) struct strlist others = { 0 };
	bool missing;
	int r = EXIT_OK;

	if (client_probe(line, "org.parhelion.Cluster.Status", NULL, &missing) == EXIT_OK)
		r = CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, &status);
	if (!status || !status->ready)
		return r;
	FOR_ALL(node, status->nodes)
		if (node->member && !streq(node->name, status->self))
			strlist_add(&others, node->name);
	if (others.n)
		r = CLIENT_READ(line, "ask for the votes of the others", "Split", split_params_json(&(struct split_params) { .side = others }),
				split_reply, &split);
	if (!split || !streq(split->fate, "ends"))
		return r;
	names = strlist_join(&others, ", ");
	why = xasprintf("without it, %s would have %lld of %lld votes and stop, too; start the nodes that are down, or stop the whole "
			"cluster with cluster shutdown", names, (long long)(split->node_votes + split->reachable_votes), (long long)split->needed);
	return command_failed(line, EXIT_STATE, "stop this node", why);
}

/* The node moves its logical hosts to other nodes first.  It stays out of the cluster, also after a reboot, until startnode. */
static int stop_node(const struct cmdline *line)
{
	int r = need_root(line, "stop this node");

	if (r == EXIT_OK)
		r = check_cluster(line, "stop this node", line->operands.n > 1 ? line->operands.v[1] : NULL);
	if (r == EXIT_OK)
		r = check_others(line);
	return r == EXIT_OK ? run_script(line, "stop this node", "node-service", "stop") : r;
}

static int start_cluster(const struct cmdline *line)
{
	const char *node = line->operands.v[1];
	_cleanup_free_ char *why = xasprintf("this node is %s, not %s; run the command there", path_hostname(), node);

	return streq(node, path_hostname()) ? start_node(line, line->operands.v[2]) : command_failed(line, EXIT_INVALID, "start the cluster", why);
}

/* scadmin switch CLUSTER [-m | -r] ... */
static int switch_hosts(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };
	size_t first = cmdline_has(line, 'm') ? 2 : 3;

	if (check_cluster(line, "switch logical hosts", line->operands.v[1]) != EXIT_OK)
		return EXIT_NO_OBJECT;
	if (cmdline_has(line, 'r'))
		return hads_reconfigure(line);
	for (size_t i = first; i < line->operands.n; i++)
		strlist_add(&hosts, line->operands.v[i]);
	if (!hosts.n)
		return command_usage(line, "no logical host is named");
	return cmdline_has(line, 'm') ? hads_maintain(line, &hosts) : hads_switch(line, line->operands.v[2], &hosts);
}

static int by_quorum(const struct cmdline *line)
{
	return command_failed(line, EXIT_STATE, "decide about a partition", "quorum decides by itself which nodes continue; see clquorum status");
}

static int by_fencing(const struct cmdline *line)
{
	return command_failed(line, EXIT_STATE, "reserve or release disks", "the cluster reserves its shared disks by itself; see cldevice status");
}

static const struct {
	const char *word;
	size_t min, max;        /* operands, with the word */
	const char *usage;
	int (*run)(const struct cmdline *line);
} words[] = {
	{ "startcluster", 3, 3, "startcluster LOCALNODE CLUSTER", start_cluster },
	{ "startnode", 1, 2, "startnode [CLUSTER]", start_this },
	{ "stopnode", 1, 2, "stopnode [CLUSTER]", stop_node },
	{ "switch", 2, OPERANDS_MANY, "switch CLUSTER {DESTINATION_HOST LOGICAL_HOST ... | -m LOGICAL_HOST ... | -r}", switch_hosts },
	{ "abortpartition", 3, 3, "abortpartition NODE CLUSTER", by_quorum },
	{ "continuepartition", 3, 3, "continuepartition NODE CLUSTER", by_quorum },
	{ "reldisks", 1, OPERANDS_MANY, "reldisks", by_fencing },
	{ "resdisks", 1, OPERANDS_MANY, "resdisks", by_fencing },
	{ "reserve", 1, OPERANDS_MANY, "reserve", by_fencing },
};

static int run_word(const struct cmdline *line)
{
	struct buf b = { 0 };
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		if (!streq(words[i].word, line->operands.v[0]))
			continue;
		if (line->operands.n < words[i].min || line->operands.n > words[i].max)
			return command_usage(line, "the form is: scadmin %s", words[i].usage);
		if ((cmdline_has(line, 'm') || cmdline_has(line, 'r')) && !streq(words[i].word, "switch"))
			return command_usage(line, "-m and -r go only with switch");
		return words[i].run(line);
	}
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		buf_printf(&b, "%s%s", i ? ", " : "", words[i].word);
	r = command_usage(line, "there is no operation \"%s\"; the operations are %s", line->operands.v[0], b.s);
	buf_done(&b);
	return r;
}

static int on_all_nodes(const struct cmdline *line)
{
	return command_failed(line, EXIT_REFUSED, "start or stop all nodes",
			      "run scadmin startnode on each node; cluster shutdown stops all nodes and switches them off");
}

static const struct option_info options[] = {
	{ 'm', NULL, NULL, "with switch: maintenance mode" },
	{ 'r', NULL, NULL, "with switch: reconfigure" },
	{ 'a', NULL, NULL, "all nodes" },
};
static const struct form forms[] = {
	{ "", "mr", NULL, PRIVILEGE_CHANGE, "startcluster, startnode, stopnode, switch", run_word, .operands = { "operation", 1, OPERANDS_MANY } },
	{ "a", "",  NULL, PRIVILEGE_CHANGE, "start or stop all nodes", on_all_nodes, .operands = { "operation", 1, OPERANDS_MANY } },
};
const struct command_info scadmin_command = {
	"scadmin", "let a node join or leave the cluster", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .hads = true,
};

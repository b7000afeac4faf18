/* clinfo, scinstall: tell other software whether this machine is in a cluster, and which release runs. */
#include <stdio.h>

#include "base/shapes/cluster.h"
#include "cmd/common/options.h"
#include "cmd/common/release.h"
#include "cmd/install/commands.h"
#include "api/lib/ask.h"

#define NODE_NUMBER_MAX 64

/* ---- clinfo ---- */

static int run_clinfo(const struct cmdline *line)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	_cleanup_json_ json_t *reply = NULL;

	if (ask_cluster(ASK_CLUSTER("GetCluster"), NULL, ASK_TIMEOUT_MS, &reply, NULL) != SCHA_ERR_NOERR)
		return command_failed(line, EXIT_REFUSED, "read the state of the cluster",
				      "the cluster software does not run on this machine");
	cluster = get_cluster_reply_read(reply);
	if (cmdline_has(line, 'n'))
		(void)printf("%d\n", (int)cluster->self_id);
	if (cmdline_has(line, 'h'))
		(void)printf("%d\n", NODE_NUMBER_MAX);
	return EXIT_OK;
}

static const struct option_info clinfo_options[] = {
	{ 'n', NULL, NULL, "print the number of this node" },
	{ 'h', NULL, NULL, "print the highest possible node number" },
};
static const struct form clinfo_forms[] = {
	{ "", "nh", .help = "exit with 0 if the cluster software runs on this machine, else with 1", .run = run_clinfo },
};
const struct command_info clinfo_command = {
	"clinfo", "is this machine a node of a running cluster?", clinfo_options, ARRAY_SIZE(clinfo_options), clinfo_forms,
	ARRAY_SIZE(clinfo_forms), .local = true
};

/* ---- scinstall ---- */

static int print_release(const struct cmdline *line)
{
	if (cmdline_has(line, 'v'))
		(void)printf("%s\nparhelion: %s\n", SC_RELEASE_TEXT, PARHELION_VERSION);
	else
		(void)printf("%s\n", SC_RELEASE);
	return EXIT_OK;
}

static const struct option_info scinstall_options[] = {
	{ 'p', NULL, NULL, "print the release of the cluster software" },
	{ 'v', NULL, NULL, "with the versions of its packages" },
};
static const struct form scinstall_forms[] = {
	{ "p", "v", .help = "print the release", .run = print_release },
	{ "", "", .help = "create a cluster in a dialogue; on a node: add a machine", .run = scinstall_dialogue },
};
const struct command_info scinstall_command = {
	"scinstall", "create a cluster in a dialogue, or print the release", scinstall_options, ARRAY_SIZE(scinstall_options), scinstall_forms,
	ARRAY_SIZE(scinstall_forms), .local = true
};

/* cluster set, rename and shutdown; scshutdown is the old name of the last one. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/cmd.h"
#include "cmd/common/props.h"
#include "cmd/install/probe.h"

#define GRACE_DEFAULT_S 60
#define GRACE_MAX_S     86400

/* ---- set, rename ---- */

/* Runs a script, because it collects the output of other programs. */
int cluster_report(const struct cmdline *line)
{
	_cleanup_free_ char *dflt = xasprintf("cluster-report-%lld.tar.gz", (long long)time(NULL));
	const char *argv[] = { PREFIX_LIB "/sc/report", line->operands.n ? line->operands.v[0] : dflt, NULL };

	(void)fflush(stdout);
	execv(argv[0], (char *const *)argv);
	return command_failed(line, EXIT_IO, "write a report", strerror(errno));
}

static const char *const properties[] = {
	"installmode", "takeover_time", "global_fencing", "fencing_policy", "quarantine_deaths", "quarantine_minutes",
	"loghost_timeout", "transition_timeout", "min_probe_timeout", "private_netaddr", "fencing_action", "fencing_startup_delay",
	"heartbeat_timeout", "restrict_output", "calm_ring", "max_patience", "machines_pause",
	"accept_unencrypted_drbd", "accept_unfenced_data", NULL,
};

/* installmode has its own request.  *ret_mode NULL: it was not given. */
static int take_installmode(const struct cmdline *line, json_t *props, json_t **ret_mode)
{
	const char *mode = ju_str(props, "installmode", NULL);

	*ret_mode = NULL;
	if (!mode)
		return EXIT_OK;
	if (!streq(mode, "enabled") && !streq(mode, "disabled")) {
		_cleanup_free_ char *why = xasprintf("its value is enabled or disabled, not \"%s\"", mode);

		return command_failed(line, EXIT_PROPERTY, "set installmode", why);
	}
	*ret_mode = ju_pack("{ss, sb}", "op", "installmode", "enabled", streq(mode, "enabled"));
	json_object_del(props, "installmode");
	return EXIT_OK;
}

/* private_net may be NULL. */
static void warn_of_overlap(const struct cmdline *line, const char *private_net)
{
	_cleanup_free_ char *clash = private_net ? probe_private_clash(private_net, NULL) : NULL;

	if (clash)
		command_note(line, "Warning: %s/16 overlaps %s, a network of this node; choose a free one", private_net, clash);
}

int cluster_set(const struct cmdline *line)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	json_t *props = json_object(), *mode = NULL;
	int r = props_read(line, 'p', properties, props);

	if (r == EXIT_OK)
		r = take_installmode(line, props, &mode);
	if (mode)
		requests_add(&requests, json_incref(mode), "set installmode");
	if (json_object_size(props))
		requests_add(&requests, ju_pack("{ss, sO}", "op", "cluster_set", "props", props), "set properties of the cluster");
	if (r == EXIT_OK)
		r = requests_run_in_turn(line, "cluster", &requests);
	if (r == EXIT_OK)
		warn_of_overlap(line, ju_str(props, "private_netaddr", NULL));
	json_decref(mode);
	json_decref(props);
	return r;
}

/* The size of the private network is fixed: it has room for 64 nodes and 8 links. */
int cluster_set_netprops(const struct cmdline *line)
{
	static const char *const known[] = { "private_netaddr", "private_netmask", "max_nodes", "max_privatenets", "num_zoneclusters", NULL };
	json_t *props = json_object();
	const char *name;
	json_t *v;
	int r = props_read(line, 'p', known, props);

	json_object_foreach(props, name, v)
		if (r == EXIT_OK && !streq(name, "private_netaddr")) {
			_cleanup_free_ char *what = xasprintf("set %s", name);

			r = command_failed(line, EXIT_PROPERTY, what, "the size of the private network is fixed, with room for 64 nodes; "
					   "only private_netaddr can be changed");
		}
	if (r == EXIT_OK)
		r = request_run(line, ju_pack("{ss, sO}", "op", "cluster_set", "props", props), "change the private network");
	if (r == EXIT_OK)
		warn_of_overlap(line, ju_str(props, "private_netaddr", NULL));
	json_decref(props);
	return r;
}

int cluster_restore_netprops(const struct cmdline *line)
{
	const char *usual = infra_cluster(NULL, CLUSTER_PRIVATE_NET);
	int r = request_run(line, ju_pack("{ss, s{ss}}", "op", "cluster_set", "props", "private_netaddr", usual), "restore the private network");

	if (r == EXIT_OK)
		warn_of_overlap(line, usual);
	return r;
}

int cluster_rename(const struct cmdline *line)
{
	const char *name = cmdline_get(line, 'c');

	return request_run(line, ju_pack("{ss, s{ss}}", "op", "cluster_set", "props", "name", name),
			   "change the name of the cluster to %s", name);
}

/* ---- shutdown ---- */

bool cluster_ask_to_continue(void)
{
	char answer[16] = "";

	(void)printf("Do you want to continue? (yes or no) ");
	(void)fflush(stdout);
	if (!fgets(answer, sizeof answer, stdin))
		(void)printf("\n");
	answer[strcspn(answer, "\n")] = '\0';
	return strieq(answer, "yes") || strieq(answer, "y");
}

/* True with -y, or if the user answers yes. */
static bool confirmed(const struct cmdline *line)
{
	if (cmdline_has(line, 'y'))
		return true;
	(void)printf("All services of the cluster will stop, and every node will go down.\n");
	return cluster_ask_to_continue();
}

/* Notifies the users of all nodes.  During the grace period an interrupt cancels the shutdown. */
static int give_notice(const struct cmdline *line, int grace_s, const char *message)
{
	_cleanup_free_ char *text = xasprintf("The cluster will be shut down in %d seconds%s%s", grace_s, message && *message ? ": " : "",
					      message ? message : "");
	int r = request_run(line, ju_pack("{ss, ss}", "op", "cluster_notice", "text", text), "shut down the cluster");

	if (r == EXIT_OK)
		(void)poll(NULL, 0, grace_s * 1000);
	return r;
}

static int shut_down(const struct cmdline *line, const char *message)
{
	struct cmdline patient = *line;         /* a copy, so that the grace period does not count against the deadline */
	const char *grace_text = cmdline_get(line, 'g');
	int grace_s = GRACE_DEFAULT_S, r = EXIT_OK;

	if (grace_text && number_parse(grace_text, 0, GRACE_MAX_S, &grace_s) < 0)
		return command_usage(line, "-g takes a number of seconds from 0 to %d, not \"%s\"", GRACE_MAX_S, grace_text);
	if (!confirmed(line))
		return command_failed(line, EXIT_REFUSED, "shut down the cluster", "not confirmed; nothing was changed");
	patient.deadline_ms += (uint64_t)grace_s * 1000;
	patient.deadline_s += grace_s;
	if (grace_s || (message && *message))
		r = give_notice(&patient, grace_s, message);
	return r ? r : request_run(&patient, ju_pack("{ss}", "op", "cluster_shutdown"), "shut down the cluster");
}

int cluster_shutdown(const struct cmdline *line)
{
	return shut_down(line, cmdline_get(line, 'm'));
}

static int run_scshutdown(const struct cmdline *line)
{
	_cleanup_free_ char *message = strlist_join(&line->operands, " ");

	return shut_down(line, message);
}

static const struct option_info options[] = {
	{ 'y', NULL, NULL,      "do not ask" },
	{ 'g', NULL, "seconds", "seconds until the services stop (default 60)" },
};
static const struct form forms[] = {
	{ "", "yg", NULL, PRIVILEGE_CHANGE, "stop all services and shut down all nodes", run_scshutdown,
	  .operands = { "message", 0, OPERANDS_MANY } },
};
const struct command_info scshutdown_command = {
	"scshutdown", "shut down the cluster", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms),
};

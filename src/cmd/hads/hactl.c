/* hactl: requests of fault monitors: a logical host should leave this node, or come to it. */
#include <errno.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/program.h"
#include "cmd/cmd.h"
#include "cmd/hads/actions.h"
#include "cmd/hads/hads_client.h"

/* Exit codes that only this command has. */
#define EXIT_STALE_KEY (EXIT_NUMBER + 3)
#define EXIT_UNKNOWN   (EXIT_NUMBER + 5)

static const char *const severities[] = { "minor", "moderate", "severe" };

static int severity_given(const struct cmdline *line)
{
	const char *given = cmdline_has(line, 'L') ? cmdline_get(line, 'L') : "moderate";

	for (size_t i = 0; i < ARRAY_SIZE(severities); i++)
		if (streq(given, severities[i]))
			return (int)i;
	return command_usage(line, "the severity is minor, moderate or severe, not \"%s\"", given) ? -EINVAL : 0;
}

/* A reconfiguration since the key was read may have cured the fault. */
static int check_key(const struct cmdline *line, const char *what, int64_t now)
{
	const char *text = cmdline_get(line, 'k');
	char *end;
	long long key;

	if (!text)
		return EXIT_OK;
	key = strtoll(text, &end, 10);
	if (!*text || *end)
		return command_usage(line, "\"%s\" is no cluster key; hactl -f cluster_key prints it", text);
	if (key >= now)
		return EXIT_OK;
	(void)command_failed(line, EXIT_STATE, what, "the cluster has changed since this key was read; read it again and check the service again");
	return EXIT_STALE_KEY;
}

/* ---- giving up ---- */

static int give_up(const struct cmdline *line, const struct hads *hads, const struct logical_host *host, const char *service, bool severe)
{
	const struct resource_config *rs = hads_resource(hads, service, host->name);
	const char *tag = cmdline_has(line, 'n') ? "CHECK_GIVEOVER" : "GIVEOVER";
	_cleanup_free_ char *what = xasprintf("give up logical host %s", host->name);

	if (!rs) {
		_cleanup_free_ char *why = xasprintf("service %s does not use it", service);

		(void)command_failed(line, EXIT_NO_OBJECT, what, why);
		return EXIT_UNKNOWN;
	}
	if (!host->master || !streq(host->master, hads->self))
		return command_failed(line, EXIT_STATE, what, "this node does not master it");
	/* A severe fault overrides the rule that a logical host does not return to a node that it left a short time ago. */
	for (size_t i = 0; severe && !cmdline_has(line, 'n') && i < host->nodes.n; i++)
		if (!streq(host->nodes.v[i], hads->self) && (FIND(hads->status->nodes, name, host->nodes.v[i]) ?: &no_node_status)->member)
			return request_run(line, ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", host->name, "nodes", host->nodes.v[i]),
					   "give up logical host %s", host->name);
	return request_run(line, ju_pack("{ss,ss,ss,ss}", "op", "control", "tag", tag, "rg", host->name, "rs", rs->name),
			   "give up logical host %s", host->name);
}

/* ---- taking over ---- */

static bool has_public_network(const struct hads *hads)
{
	bool any = false;

	FOR_ALL(adapter, hads->status->ipmp)
		if (streq(adapter->node, hads->self)) {
			any = true;
			if (streq(adapter->adapter_status, "Online"))
				return true;
		}
	return !any;
}

/* fm_check of a service on this node, under its time limit. */
static bool service_is_well(const struct hads *hads, const struct data_service *service)
{
	const char *path = ju_str(service->type->methods, "Monitor_check", NULL), *basedir = service->type->basedir;
	_cleanup_(strlist_done) struct strlist here = { 0 }, elsewhere = { 0 };

	for (size_t i = 0; i < service->hosts.n; i++) {
		const struct logical_host *host = hads_host(hads, service->hosts.v[i]);

		strlist_add(host->master && streq(host->master, hads->self) ? &here : &elsewhere, host->name);
	}
	if (!path || !here.n)
		return true;
	_cleanup_free_ char *full = *path == '/' ? xstrdup(path) : xasprintf("%s/%s", basedir, path), *mastered = strlist_join(&here, ","),
			    *others = strlist_join(&elsewhere, ",");
	const char *seconds = hads_property(hads_resource(hads, service->name, here.v[0]), "Monitor_check_timeout");
	const char *const argv[] = { PREFIX_BIN "/hatimerun", "-t", seconds, full, mastered, others, seconds, NULL };

	return program_do(argv, NULL, NULL) == 0;
}

static int64_t seconds_since_move(const struct hads *hads, const struct logical_host *host)
{
	const struct group_status *group = FIND(hads->status->groups, name, host->name);

	return group ? realtime_ms() / 1000 - group->moved_at / 1000 : INT64_MAX;
}

/* Without these checks a sick node would take logical hosts from a healthy one. */
static char *why_not_take(const struct hads *hads, const struct logical_host *host, bool severe)
{
	const char *interval = ju_str(host->group->properties, "Pingpong_interval", "0");

	if (!strlist_has(&host->nodes, hads->self))
		return xstrdup("this node is not one of its potential masters");
	if (host->maintenance)
		return xstrdup("it is in maintenance mode");
	if (!has_public_network(hads))
		return xstrdup("this node has no public network");
	for (size_t i = 0; i < hads->service_count; i++)
		if (hads->services[i].on && !service_is_well(hads, &hads->services[i]))
			return xasprintf("service %s on this node does not pass its own check (fm_check)", hads->services[i].name);
	if (!severe && seconds_since_move(hads, host) < strtoll(interval, NULL, 10))
		return xasprintf("it moved less than %s s ago (Pingpong_interval)", interval);
	return NULL;
}

static int take_over(const struct cmdline *line, const struct hads *hads, const struct logical_host *host, bool severe)
{
	_cleanup_free_ char *what = xasprintf("take over logical host %s", host->name), *why = NULL;

	if (host->master && streq(host->master, hads->self))
		return EXIT_OK;
	why = why_not_take(hads, host, severe);
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	return cmdline_has(line, 'n') ? EXIT_OK :
		request_run(line, ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", host->name, "nodes", hads->self), "take over logical host %s",
			    host->name);
}

/* ---- the requests ---- */

static int unknown(const struct cmdline *line, const char *what, const char *fmt, const char *name)
{
	_cleanup_free_ char *why = xasprintf("%s \"%s\"", fmt, name);

	(void)command_failed(line, EXIT_NO_OBJECT, what, why);
	return EXIT_UNKNOWN;
}

static int move_one(const struct cmdline *line, const struct hads *hads, const struct logical_host *host, bool severe)
{
	int r = check_key(line, "move a logical host", host->moved);

	if (r != EXIT_OK)
		return r;
	return cmdline_has(line, 't') ? take_over(line, hads, host, severe) : give_up(line, hads, host, cmdline_get(line, 's'), severe);
}

static int move(const struct cmdline *impatient)
{
	const struct cmdline line = hads_patient(impatient);
	const char *what = "move a logical host", *host = cmdline_get(&line, 'l'), *node = cmdline_get(&line, 'p');
	int severity = severity_given(&line), r;
	struct hads hads;

	if (severity < 0)
		return EXIT_USAGE;
	r = hads_fetch(&line, what, &hads);
	if (r == EXIT_OK && !hads_service(&hads, cmdline_get(&line, 's')))
		r = unknown(&line, what, "there is no service", cmdline_get(&line, 's'));
	if (r == EXIT_OK && host && !hads_host(&hads, host))
		r = unknown(&line, what, "there is no logical host", host);
	if (r == EXIT_OK && node && !strlist_has(&hads.nodes, node))
		r = unknown(&line, what, "there is no physical host", node);
	for (size_t i = 0; i < hads.host_count && r == EXIT_OK; i++) {
		const struct logical_host *one = &hads.hosts[i];

		if (host ? streq(one->name, host) : one->master && streq(one->master, node))
			r = move_one(&line, &hads, one, severity == 2);
	}
	hads_done(&hads);
	return r;
}

static int reconfigure(const struct cmdline *line)
{
	struct hads hads;
	int r = hads_fetch(line, "reconfigure the cluster", &hads);

	if (r == EXIT_OK && !hads_service(&hads, cmdline_get(line, 's')))
		r = unknown(line, "reconfigure the cluster", "there is no service", cmdline_get(line, 's'));
	if (r == EXIT_OK)
		r = check_key(line, "reconfigure the cluster", hads.key);
	hads_done(&hads);
	return r != EXIT_OK || cmdline_has(line, 'n') ? r : hads_reconfigure(line);
}

static int print_field(const struct cmdline *line)
{
	const char *field = cmdline_get(line, 'f');
	struct hads hads;
	int r;

	if (streq(field, "min_probe_timeout_secs")) {
		(void)printf("%d\n", hads_seconds(line, CLUSTER_MIN_PROBE_TIMEOUT, MIN_PROBE_TIMEOUT_S));
		return EXIT_OK;
	}
	if (!streq(field, "cluster_key"))
		return command_usage(line, "there is no field \"%s\"; the fields are cluster_key and min_probe_timeout_secs", field);
	r = hads_fetch(line, "read the cluster key", &hads);
	if (r == EXIT_OK)
		(void)printf("%lld\n", (long long)hads.key);
	hads_done(&hads);
	return r;
}

static const struct option_info options[] = {
	{ 't', NULL, NULL,          "take over: move to this node" },
	{ 'g', NULL, NULL,          "give up: move away from this node" },
	{ 'r', NULL, NULL,          "reconfigure" },
	{ 'n', NULL, NULL,          "only check whether the request would be accepted" },
	{ 's', NULL, "service",     "the service that asks" },
	{ 'l', NULL, "logicalhost", "a logical host" },
	{ 'p', NULL, "physicalhost", "all logical hosts that this physical host masters" },
	{ 'L', NULL, "severity",    "minor, moderate or severe; severe: also if the logical host moved a short time ago" },
	{ 'k', NULL, "cluster_key", "refuse if the cluster has changed since this key was read" },
	{ 'f', NULL, "fieldname",   "cluster_key or min_probe_timeout_secs" },
};
static const struct form forms[] = {
	{ "tsl", "nLk", NULL, PRIVILEGE_CHANGE, "take over a logical host", move },
	{ "gsl", "nLk", NULL, PRIVILEGE_CHANGE, "give up a logical host", move },
	{ "tsp", "nLk", NULL, PRIVILEGE_CHANGE, "take over all logical hosts of a physical host", move },
	{ "gsp", "nLk", NULL, PRIVILEGE_CHANGE, "give up all logical hosts of a physical host", move },
	{ "rs",  "nk",  NULL, PRIVILEGE_CHANGE, "call the methods of all services again", reconfigure },
	{ "f",   "",    NULL, PRIVILEGE_NONE,   "print a value that fault monitors need", print_field },
};
const struct command_info hactl_command = {
	"hactl", "requests of fault monitors", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .hads = true,
};

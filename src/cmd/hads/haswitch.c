/* haswitch: moves logical hosts, with their disks, addresses and services. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/cmd.h"
#include "cmd/disks/device_groups.h"
#include "cmd/hads/actions.h"
#include "cmd/hads/disk_sets.h"

static json_t *automatic(const char *host, const char *value)
{
	return ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", host, "props", "Auto_start_on_new_cluster", value);
}

static json_t *move_of(const struct requests *moves, const char *host)
{
	for (size_t i = 0; moves && i < moves->n; i++)
		if (streq(ju_str(moves->v[i].body, "rg", ""), host))
			return ju_pack("[O]", moves->v[i].body);
	return NULL;
}

/* Maintenance mode: after a restart of the cluster, the logical host does not start by itself.  moves: follow; may be NULL. */
static int set_maintenance(const struct cmdline *line, const struct strlist *hosts, bool on, const struct requests *moves)
{
	_cleanup_(requests_done) struct requests requests = { 0 };

	for (size_t i = 0; i < hosts->n; i++)
		requests_add(&requests, with_sequel(automatic(hosts->v[i], on ? "FALSE" : "TRUE"), hosts->v[i], move_of(moves, hosts->v[i])),
			     "%s the maintenance mode of logical host %s", on ? "begin" : "end", hosts->v[i]);
	return requests_run(line, &requests);
}

static void select_maintained(const struct hads *hads, const struct strlist *hosts, bool maintained, struct strlist *ret)
{
	for (size_t i = 0; i < hosts->n; i++)
		if (hads_host(hads, hosts->v[i])->maintenance == maintained)
			strlist_add(ret, hosts->v[i]);
}

/* First the mode changes, then the logical hosts move.  If they do not move, the mode changes back. */
static int change_all(const struct cmdline *line, const struct strlist *changed, bool maintain, struct requests *moves)
{
	int r = set_maintenance(line, changed, maintain, moves);

	if (r != EXIT_OK)
		return r;
	r = requests_run(line, moves);
	if (r != EXIT_OK && !exit_is_hopeless(r))
		(void)set_maintenance(line, changed, !maintain, NULL);
	return r;
}

static int check_hosts(const struct cmdline *line, const struct hads *hads, const struct strlist *hosts)
{
	for (size_t i = 0; i < hosts->n; i++)
		if (!hads_need_host(line, hads, "switch logical hosts", hosts->v[i]))
			return EXIT_NO_OBJECT;
	return EXIT_OK;
}

/* node NULL: into maintenance mode. */
static int move_hosts(const struct cmdline *impatient, const char *node, const struct strlist *hosts)
{
	const struct cmdline line = hads_patient(impatient);
	_cleanup_(requests_done) struct requests moves = { 0 };
	_cleanup_(strlist_done) struct strlist changing = { 0 }, released = { 0 };
	struct hads hads;
	int r = hads_fetch(&line, node ? "switch logical hosts" : "put logical hosts into maintenance mode", &hads);

	if (r == EXIT_OK)
		r = check_hosts(&line, &hads, hosts);
	if (r == EXIT_OK)
		select_maintained(&hads, hosts, node != NULL, &changing);
	for (size_t i = 0; i < hosts->n && r == EXIT_OK && !node; i++)
		disk_sets_of(hads_host(&hads, hosts->v[i]), &released);
	hads_done(&hads);
	if (r != EXIT_OK)
		return r;
	for (size_t i = 0; i < hosts->n; i++) {
		const char *host = hosts->v[i];

		if (node)
			requests_add(&moves, with_sequel(with_force(&line, ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", host, "nodes", node)),
							 host, NULL), "switch logical host %s to %s", host, node);
		else
			requests_add(&moves, with_sequel(ju_pack("{ss,ss}", "op", "group_offline", "rg", host), host, NULL),
				     "take logical host %s offline", host);
	}
	r = change_all(&line, &changing, !node, &moves);
	for (size_t i = 0; i < released.n && r == EXIT_OK; i++)
		r = device_group_do(&line, DG_OFFLINE, released.v[i], NULL);
	hads_tell_messages(&line, hosts);
	return r;
}

int hads_switch(const struct cmdline *line, const char *node, const struct strlist *hosts) { return move_hosts(line, node, hosts); }
int hads_maintain(const struct cmdline *line, const struct strlist *hosts) { return move_hosts(line, NULL, hosts); }

int hads_reconfigure(const struct cmdline *impatient)
{
	const struct cmdline line = hads_patient(impatient);

	return request_run(&line, ju_pack("{ss}", "op", "reconfigure"), "reconfigure the cluster");
}

static int switch_hosts(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	for (size_t i = 1; i < line->operands.n; i++)
		strlist_add(&hosts, line->operands.v[i]);
	return hads_switch(line, line->operands.v[0], &hosts);
}

static int maintain(const struct cmdline *line) { return hads_maintain(line, &line->operands); }

static const struct option_info options[] = {
	{ 'm', NULL, NULL, "maintenance mode" },
	{ 'r', NULL, NULL, "reconfigure" },
	FORCE_SWITCH,
};
static const struct form forms[] = {
	{ "", "8", NULL, PRIVILEGE_CHANGE, "move logical hosts to a physical host", switch_hosts,
	  .operands = { "destination_host logicalhost", 2, OPERANDS_MANY } },
	{ "m", "", NULL, PRIVILEGE_CHANGE, "take logical hosts offline until they are switched to a physical host again", maintain,
	  .operands = { "logicalhost", 1, OPERANDS_MANY } },
	{ "r", "", NULL, PRIVILEGE_CHANGE, "call the methods of all services again; no logical host moves", hads_reconfigure },
};
const struct command_info haswitch_command = {
	"haswitch", "switch logical hosts to another physical host", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .hads = true,
};

/* hastat: the state of the cluster in the words of the 2.x API.  The titles and their order are documented. */
#include <stdio.h>
#include <time.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/plain.h"
#include "cmd/timeline/timeline_story.h"
#include "cmd/cmd.h"
#include "cmd/common/print.h"
#include "cmd/hads/hads_client.h"

#define MESSAGES_DEFAULT 10

static void title(const char *text)
{
	(void)printf("\n%s\n", text);
	for (size_t i = strlen(text); i; i--)
		(void)putchar('-');
	(void)printf("\n\n");
}

static void print_or_none(const struct strlist *list)
{
	for (size_t i = 0; i < list->n; i++)
		(void)printf("%s%s", i ? " " : "", list->v[i]);
	(void)printf("%s\n", list->n ? "" : "None");
}

static void print_nodes(const struct hads *hads)
{
	_cleanup_free_ char *configured = xasprintf("LIST OF NODES CONFIGURED IN %s CLUSTER", hads->cluster);

	title(configured);
	print_or_none(&hads->nodes);
	title("CURRENT MEMBERS OF THE CLUSTER");
	FOR_ALL(node, hads->status->nodes)
		if (node->member)
			(void)printf("%s is a cluster member\n", node->name);
	title("CONFIGURATION STATE OF THE CLUSTER");
	FOR_ALL(node, hads->status->nodes)
		if (node->member)
			(void)printf("Configuration State on %s: %s\n", node->name, streq(node->state, "UP") ? "Stable" : "Reconfiguring");
}

/* An incarnation is the wall clock at the start of clusterd, in ms. */
static void print_uptime(const struct hads *hads)
{
	title("UPTIME OF NODES IN THE CLUSTER");
	FOR_ALL(node, hads->status->nodes) {
		int64_t up = realtime_ms() / 1000 - node->incarnation / 1000;

		if (node->member)
			(void)printf("uptime of %s: up %lld day(s), %02lld:%02lld\n", node->name, (long long)(up / 86400),
				     (long long)(up / 3600 % 24), (long long)(up / 60 % 60));
	}
}

static void print_hosts(const struct hads *hads)
{
	_cleanup_(strlist_done) struct strlist maintained = { 0 };

	title("LOGICAL HOSTS MASTERED BY THE CLUSTER MEMBERS");
	for (size_t n = 0; n < hads->nodes.n; n++) {
		_cleanup_(strlist_done) struct strlist mastered = { 0 }, backup = { 0 };
		const char *node = hads->nodes.v[n];

		for (size_t i = 0; i < hads->host_count; i++) {
			const struct logical_host *host = &hads->hosts[i];

			if (host->master && streq(host->master, node))
				strlist_add(&mastered, host->name);
			else if (strlist_has(&host->nodes, node))
				strlist_add(&backup, host->name);
		}
		(void)printf("Logical Hosts Mastered on %s:\n        ", node);
		print_or_none(&mastered);
		(void)printf("Logical Hosts for which %s is Backup Node:\n        ", node);
		print_or_none(&backup);
		(void)printf("\n");
	}
	title("LOGICAL HOSTS IN MAINTENANCE STATE");
	for (size_t i = 0; i < hads->host_count; i++)
		if (hads->hosts[i].maintenance)
			strlist_add(&maintained, hads->hosts[i].name);
	print_or_none(&maintained);
}

static void print_nets(const struct hads *hads)
{
	title("STATUS OF PRIVATE NETS IN THE CLUSTER");
	FOR_ALL(v, hads->status->paths)
		(void)printf("Interconnect %s - %s: %s\n", v->a, v->b,
			     streq(v->status, "Path online") ? "UP" : streq(v->status, "Path unknown") ? "UNKNOWN" : "DOWN");
	title("STATUS OF PUBLIC NETS IN THE CLUSTER");
	FOR_ALL(v, hads->status->ipmp)
		(void)printf("Status of Public Network on %s: %s %s\n", v->node, v->adapter,
			     streq(v->adapter_status, "Online") ? "OK" : "DOWN");
}

static void print_services(const struct hads *hads)
{
	title("STATUS OF SERVICES RUNNING ON LOGICAL HOSTS IN THE CLUSTER");
	for (size_t s = 0; s < hads->service_count; s++)
		for (size_t i = 0; i < hads->services[s].hosts.n; i++) {
			const struct logical_host *host = hads_host(hads, hads->services[s].hosts.v[i]);
			const struct resource_status *rs = hads_resource_status(hads, hads->services[s].name, host->name);
			const struct resource_on_node *on = host->master ? FIND(rs->nodes, node, host->master) : NULL;
			const char *state = on ? on->state : "OFFLINE", *message = on ? on->message : "";

			(void)printf("Status of service %s on logical host %s: %s%s%s\n", hads->services[s].name, host->name,
				     rs->enabled ? state : "OFF", *message ? " - " : "", message);
		}
	if (!hads->service_count)
		(void)printf("None\n");
}

/* The bad news in the journal of this node, newest last. */
static int print_messages(const struct cmdline *line, const struct hads *hads)
{
	_cleanup_shape_ const struct journal_reply *journal = NULL;
	_cleanup_shape_ const struct timeline *story = NULL;
	_cleanup_list_ struct timeline_fact_list bad = { 0 };
	_cleanup_json_ json_t *json = NULL;
	int wanted = MESSAGES_DEFAULT, r;

	if (cmdline_has(line, 'm') && number_parse(cmdline_get(line, 'm'), 0, 100000, &wanted) < 0)
		return command_usage(line, "-m takes a number of lines, not \"%s\"", cmdline_get(line, 'm'));
	title("RECENT ERROR MESSAGES FROM THE CLUSTER");
	r = CLIENT_READ(line, "read the messages", "Journal", ju_pack("{sI}", "since_ms", (json_int_t)0), journal_reply, &journal);
	if (r != EXIT_OK)
		return r;
	json = timeline_story(journal->entries, hads->status, NULL);
	story = timeline_read(json);
	FOR_ALL(incident, story->incidents)
		FOR_ALL(fact, incident->facts)
			if (streq(fact->tone, "bad"))
				LIST_ADD(bad, fact);
	for (size_t i = bad.n > (size_t)wanted ? bad.n - (size_t)wanted : 0; i < bad.n; i++) {
		_cleanup_free_ char *text = plain_text(bad.v[i]->text);

		print_time(bad.v[i]->at, true);
		(void)printf("  %s\n", text);
	}
	if (!bad.n)
		(void)printf("None\n");
	return EXIT_OK;
}

static int show(const struct cmdline *line)
{
	struct hads hads;
	int r = hads_fetch(line, "read the state of the cluster", &hads);

	if (r == EXIT_OK) {
		(void)printf("HIGH AVAILABILITY CONFIGURATION AND STATUS\n------------------------------------------\n");
		print_nodes(&hads);
		print_uptime(&hads);
		print_hosts(&hads);
		print_nets(&hads);
		print_services(&hads);
		r = print_messages(line, &hads);
	}
	hads_done(&hads);
	return r;
}

/* -i: again and again, until the user ends it. */
static int repeat(const struct cmdline *line)
{
	struct timespec pause = { 0 };
	int seconds, r;

	if (number_parse(cmdline_get(line, 'i'), 1, 86400, &seconds) < 0)
		return command_usage(line, "-i takes seconds, not \"%s\"", cmdline_get(line, 'i'));
	do {
		r = show(line);
		(void)fflush(stdout);
		pause.tv_sec = seconds;
	} while (r == EXIT_OK && nanosleep(&pause, NULL) == 0);
	return r;
}

static const struct option_info options[] = {
	{ 'm', NULL, "lines",   "number of recent messages (default: 10)" },
	{ 'i', NULL, "seconds", "print again after this time, until you press Ctrl-C" },
};
static const struct form forms[] = {
	{ "", "m", NULL, PRIVILEGE_NONE, "print the state of the cluster", show },
	{ "i", "m", NULL, PRIVILEGE_NONE, "print the state again and again", repeat },
};
const struct command_info hastat_command = {
	"hastat", "state of logical hosts and services", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .hads = true,
};

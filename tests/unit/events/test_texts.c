/* What a change of a healthy cluster gives: events, problems and metrics. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "observe/events/changes.h"
#include "observe/events/metrics.h"
#include "observe/events/problems.h"
#include "observe/events/status.h"

#define NODE(n)          "{'name':'" n "','state':'UP','member':true,'reachable':true,'votes':1}"
#define PATH(a, b, link) "{'a':'" a ":p" link "','b':'" b ":p" link "','link':" link ",'status':'Path online'}"
#define LINK(link)       PATH("n1", "n2", link) "," PATH("n1", "n3", link) "," PATH("n2", "n3", link)
#define ON_N1            "'nodes':[{'node':'n1','state':'ONLINE','status':'OK'},{'node':'n2','state':'OFFLINE','status':'OFFLINE'}]"
static const char healthy[] =
	"{'ready':true,'self':'n3','president':'n3','nodes':[" NODE("n1") "," NODE("n2") "," NODE("n3") "],'paths':[" LINK("1") "," LINK("2") "],"
	"'quorum':{'present':3,'needed':2,'possible':3,'devices':[{'name':'q','status':'Online','enabled':true}]},"
	"'ipmp':[{'node':'n1','adapter':'eth0','adapter_status':'Online'}],'disks':[{'name':'d1','paths':[{'node':'n2','status':'Ok'}]}],"
	"'groups':[{'name':'web','managed':true," ON_N1 ",'resources':[{'name':'app'," ON_N1 "}]}],'explain':{'web':{" ON_N1 "}}}";

#define WEB     "groups.0."
#define APP     WEB "resources.0.nodes.0."
#define OFFLINE WEB "nodes.0.state=OFFLINE|"
#define DOWN(i) "nodes." i ".member=false|nodes." i ".state=DOWN|"
#define N1_LOST "nodes.0.member=false|nodes.0.state=LOST|"
#define ROUTINE APP "status=DEGRADED|" APP "values={\"elected_by\":\"role\",\"routine\":\"yes\"}"
#define CUT(i)  "paths." i ".status=Path faulted|"

/* edits: PATH=VALUE|...  says: a part of the problems.  metric: a part of the metrics. */
static const struct row { const char *edits, *events, *problems, *says, *metric; } rows[] = {
	{ "paths.0.rtt_us=250", "", "", "", "parhelion_link_round_trip_seconds{a=\"n1:p1\",b=\"n2:p1\",link=\"1\"} 0.00025\n" },
	{ APP "values={\"elected_by\":\"role\",\"peer\":\"absent\"}", "", "", "",
	  "parhelion_database_peer_streams{database=\"app\",node=\"n1\"} 0\n" },
	{ DOWN("1") CUT("0") CUT("2") "quorum.present=2|nodes.0.needed_for_quorum=true",
	  "warning: n2 is down|info: 2 of 3 votes are present, 2 are needed", "risk: n2 is down",
	  "no other node can take web. If another node fails", "parhelion_node_up{node=\"n2\"} 0\n" },
	{ N1_LOST, "info: n1 is lost, and may still run services", "motion: n1 does not answer", "may still run web",
	  "parhelion_group_primaries{group=\"web\"} 0\n" },
	{ N1_LOST "nodes.0.overdue=true", "error: n1 cannot be fenced, so no other node takes its services", "down: n1 cannot be fenced",
	  "clnode confirm-off n1",
	  "ha_cluster_pacemaker_nodes{node=\"n1\",status=\"unclean\",type=\"member\"} 1\n" },
	{ DOWN("0") DOWN("1") OFFLINE "nodes.0.fenced=by ipmi",
	  "warning: n1 is down|warning: n1 was fenced by ipmi|warning: n2 is down|info: web is offline on n1", "down: web is down|risk: n2 is down",
	  "n1 is down, and no other node can take the group. It was fenced by ipmi.", "parhelion_problems{level=\"down\"} 1\n" },
	{ OFFLINE WEB "why=given up|"
	  WEB "reason={\"code\":\"start_failed\",\"resource\":\"app\",\"node\":\"n2\",\"detail\":\"bad port: 0\",\"offline\":\"given_up\"}",
	  "info: web is offline on n1|error: web is down", "down: web is down", "\"output\":\"bad port: 0\"", "_wanted{group=\"web\"} 1\n" },
	{ OFFLINE WEB "suspended=true|" WEB "why=n1 died|" WEB "reason={\"code\":\"node_died\",\"node\":\"n1\",\"offline\":\"suspended\"}",
	  "info: web is offline on n1|error: web is down",
	  "down: web is down", "[\"clresourcegroup\",\"resume\",\"web\"]", "managed=\"false\"" },
	{ OFFLINE WEB "admin_offline=true", "info: web is offline on n1|info: web was switched off", "", "", "_wanted{group=\"web\"} 0\n" },
	{ OFFLINE WEB "nodes.1.state=PENDING_ONLINE", "info: web is offline on n1|info: web is starting on n2", "motion: web is starting on n2",
	  "No action", "parhelion_group_state{group=\"web\",node=\"n2\",state=\"PENDING_ONLINE\"} 1\n" },
	{ WEB "nodes.0.state=PENDING_OFFLINE|" APP "state=STOPPING", "info: resource app is stopping on n1|info: web is stopping on n1",
	  "motion: web is stopping on n1", "It waits for the stop of app.", "" },
	{ WEB "nodes.0.state=ERROR_STOP_FAILED|" APP "state=STOP_FAILED", "info: resource app failed to stop on n1|error: web failed to stop on n1",
	  "down: web failed to stop on n1", "[\"clresource\",\"clear\",\"-n\",\"n1\",\"app\"]", "status=\"blocked\"} 1\n" },
	{ APP "status=DEGRADED|" APP "message=slow", "warning: resource app is degraded on n1", "risk: app of web is degraded", "slow", "DEGRADED" },
	{ ROUTINE, "info: resource app is degraded on n1", "motion: app of web is not ready yet on n1", "No action",
	  "parhelion_problem{group=\"web\",level=\"motion\",node=\"n1\"} 1\n" },
	{ "explain.web.nodes.1.no_takeover=node is on standby", "", "risk: No other node can take web",
	  "If n1 fails, it is down. Not n2: node is on standby.", "parhelion_group_spare_nodes{group=\"web\"} 0\n" },
	{ "explain.web.nodes.1.no_takeover=2 failed starts within Pingpong_interval|explain.web.nodes.1.no_takeover_code=failed_starts",
	  "", "risk: No other node can take web",
	  "[\"clresourcegroup\",\"switch\",\"-n\",\"n1\",\"web\"]", "parhelion_group_spare_nodes{group=\"web\"} 0\n" },
	{ APP "status=DEGRADED|" WEB "suspended=true", "warning: resource app is degraded on n1", "risk: app of web is degraded",
	  "[\"clresourcegroup\",\"resume\",\"web\"]", "DEGRADED" },
	{ "explain.web.switched_off={\"resources\":[\"a\",\"b\"],\"monitors\":[\"app\"]}", "",
	  "risk: a and b of web are disabled|risk: app of web is not monitored", "[\"clresource\",\"enable\",\"a\",\"b\"]", "{level=\"risk\"} 2\n" },
	{ CUT("3") CUT("5"), "warning: the link n1:p2 - n2:p2 has failed|warning: the link n2:p2 - n3:p2 has failed",
	  "risk: n2 has lost link 2 of the interconnect", "port of n2:p2", "\nha_cluster_corosync_ring_errors 1\n" },
	{ CUT("0"), "warning: the link n1:p1 - n2:p1 has failed", "risk: The link between n1:p1 and n2:p1 is broken", "If the last link fails",
	  "\nha_cluster_corosync_ring_errors 0\n" },
	{ "quorum.devices.0.status=Offline|quorum.devices.0.name=q\"\\", "warning: quorum device q\"\\ has failed",
	  "risk: Quorum device q\"\\ is offline", "may stop", "parhelion_quorum_device_up{device=\"q\\\"\\\\\"} 0\n" },
	{ "ipmp.0.adapter_status=Offline", "warning: public adapter eth0 of n1 has failed", "risk: Public adapter eth0 of n1 has failed",
	  "cannot reach n1", "parhelion_public_adapter_up{adapter=\"eth0\",node=\"n1\"} 0\n" },
	{ "disks.0.paths.0.status=Fail", "warning: disk d1 of n2 has failed", "risk: n2 cannot use disk d1", "cldevice status",
	  "parhelion_disk_path_up{disk=\"d1\",node=\"n2\"} 0\n" },
	{ APP "values={\"elected_by\":\"role\",\"archive\":\"unknown\"}", "", "", "", "_database_archive_ok{database=\"app\",node=\"n1\"} 0\n" },
	{ APP "values={\"elected_by\":\"role\",\"backup_at\":\"1900000001\"}", "", "", "",
	  "_backup_timestamp_seconds{database=\"app\",node=\"n1\"} 1900000001\n" },
	{ "nodes.0.fence_devices=[{\"name\":\"fence.1\",\"agent\":\"fence_heuristics_ping\"},{\"name\":\"fence.2\",\"agent\":\"fence_ilo\"}]", "",
	  "risk: Fence device fence_heuristics_ping (fence.1) of n1 fences nothing", "always fails", "" },
	{ APP "state=STARTING|" APP "until=77", "info: resource app is starting on n1", "motion: app of web does not serve on n1", "\"until\":77",
	  "parhelion_resource_serves{answer=\"no\",group=\"web\",node=\"n1\",resource=\"app\"} 1\n" },
	{ APP "status=UNKNOWN", "info: resource app has an unknown status on n1", "risk: It is not known whether app of web serves", "leaves it",
	  "answer=\"unknown\"" },
	{ WEB "resources.0.type=PARHELION.job:1|" WEB "resources.0.values={\"next\":\"1900000020000\",\"outcome\":\"\"}", "", "", "",
	  "parhelion_job_next_run_timestamp_seconds{name=\"app\"} 1900000020\n" },
	{ WEB "resources.0.type=PARHELION.job:1|" WEB "resources.0.values={\"began\":\"1900000020000\",\"outcome\":\"ok\"}", "", "", "",
	  "parhelion_job_last_run_timestamp_seconds{name=\"app\"} 1900000020\n" },
	{ "nodes.0.lost_bond_ports=[{\"bond\":\"bond0\",\"port\":\"eth1\"}]", "", "risk: Bond bond0 of n1 has lost its port eth1", "cable", "" },
	{ "nodes.0.clock_ms=-2500", "", "risk: The clock of n1 is 2.5 s behind that of n3", "chronyc", "_offset_seconds{node=\"n1\"} -2.5\n" },
};

static json_t *status_with(const char *edits)
{
	_cleanup_free_ char *text = xstrdup(healthy), *copy = xstrdup(edits);
	json_t *status;

	for (char *c = text; (c = strchr(c, '\''));)
		*c = '"';
	status = json_loads(text, 0, NULL);
	for (char *rest = copy, *value; (value = strsep(&rest, "|")) && *value;) {
		char *path = strsep(&value, "="), *key;
		json_t *at = status, *parsed = json_loads(value, JSON_DECODE_ANY, NULL);

		while ((key = strsep(&path, ".")) && path)
			at = json_is_array(at) ? json_array_get(at, strtoul(key, NULL, 10)) : json_object_get(at, key);
		ju_set_new(at, key, parsed ? parsed : ju_string(value));
	}
	return status;
}

static json_t *events_of(struct changes *changes, const char *edits, uint64_t now_ms)
{
	_cleanup_json_ json_t *status = status_with(edits), *of_group = NULL;
	json_t *events = changes_of_head(changes, status);

	of_group = changes_of_group(changes, shape_copy(&group_status_shape, json_array_get(ju_arr(status, "groups"), 0)), now_ms, true);
	json_array_extend(events, of_group);
	return events;
}

static void expect_list(const json_t *list, const char *grade, const char *words, const char *want)
{
	_cleanup_(buf_done) struct buf got = { 0 };
	const json_t *v;
	size_t i;

	json_array_foreach(list, i, v)
		buf_printf(&got, "%s%s: %s", i ? "|" : "", ju_str(v, grade, ""), ju_str(v, words, ""));
	assert_string_equal(got.len ? got.s : "", want);
}

static void expect_part(char *text /* taken */, const char *part)
{
	if (!strstr(text, part))
		fail_msg("%s is not in %s", part, text);
	free(text);
}

static void test_rows(void **unused)
{
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		struct changes *changes = changes_new();
		struct metrics *metrics = metrics_new();
		json_t *status = status_with(row->edits), *explain = ju_obj(status, "explain");
		_cleanup_shape_ const struct status_reply *read = status_reply_read(status);
		json_t *problems = problems_find(read, explain);
		_cleanup_json_ json_t *first = events_of(changes, "", 0), *events = events_of(changes, row->edits, 0);
		_cleanup_json_ json_t *state = ju_pack("{sb,so,sO,so}", "live", true, "status", status, "explain", explain, "problems", problems);
		_cleanup_shape_ const struct mirror_state *mirrored = mirror_state_read(state);

		expect_list(first, "severity", "text", "notice: n3 is a member of the cluster");
		expect_list(events, "severity", "text", row->events);
		expect_list(problems, "level", "title", row->problems);
		expect_part(ju_dump(problems), row->says);
		expect_part(metrics_text(metrics, mirrored), row->metric);
		metrics_free(metrics);
		changes_free(changes);
	}
}

static void test_many_groups_give_one_problem(void **unused)
{
	_cleanup_json_ json_t *status = status_with(WEB "suspended=true"), *problems = NULL;
	json_t *groups = ju_arr(status, "groups");

	while (json_array_size(groups) < 10)
		json_array_append(groups, json_array_get(groups, 0));
	_cleanup_shape_ const struct status_reply *read = status_reply_read(status);

	problems = problems_find(read, NULL);
	expect_list(problems, "level", "title", "risk: web, web, web and 7 more would not fail over");
}

static void test_an_imported_ticket_gets_a_warning(void **unused)
{
	_cleanup_json_ json_t *status = status_with(WEB "name=t-ticket-rg|" WEB "resources.0.name=t-ticket|"
						    WEB "resources.0.type=OCF.heartbeat.Dummy");
	_cleanup_shape_ const struct status_reply *read = status_reply_read(status);
	_cleanup_json_ json_t *problems = problems_find(read, NULL);

	expect_list(problems, "level", "title", "risk: Nothing keeps the ticket t-ticket-rg revoked");
}

static void test_a_problem_names_one_command(void **unused)
{
	static const char *const commands[] = { "clnode ", "clresource", "clquorum ", "cluster timeline" };
	static const char *const cases[] = {
		APP "state=MONITOR_FAILED", N1_LOST "nodes.0.overdue=true", N1_LOST "nodes.0.fencing=PENDING|fencing_required=true",
		DOWN("1") "nodes.1.fencing=PENDING", DOWN("1") "nodes.1.fencing=PENDING|nodes.1.quarantined=true",
		DOWN("1") "nodes.1.fencing=PENDING|nodes.1.forced_out=ABSENT",
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *status = status_with(cases[i]);
		_cleanup_shape_ const struct status_reply *read = status_reply_read(status);
		_cleanup_json_ json_t *problems = problems_find(read, ju_obj(status, "explain"));
		_cleanup_free_ char *text = ju_dump(problems);
		unsigned count = 0;

		for (size_t k = 0; k < ARRAY_SIZE(commands); k++)
			for (const char *at = text; (at = strstr(at, commands[k])); at++)
				count++;
		if (count != 1)
			fail_msg("%u commands in %s", count, text);
	}
}

/* n1 was last heard at 0.8 s.  The group is offline from 1 s to 2 s. */
static void test_gaps(void **unused)
{
	static const struct { const char *during, *after, *metric; } gaps[] = {
		{ DOWN("0") OFFLINE, DOWN("0") OFFLINE WEB "nodes.1.state=ONLINE", "_gap_seconds_sum{cause=\"node_failure\"} 1.2\n" },
		{ OFFLINE, OFFLINE WEB "nodes.1.state=ONLINE", "le=\"0.5\"} 0\nparhelion_failover_gap_seconds_bucket{cause=\"move\",le=\"1\"} 1\n" },
		{ APP "state=STARTING", "", "_gap_seconds_sum{cause=\"restart\"} 1\n" },
		{ OFFLINE WEB "reason={\"code\":\"start_failed\"}", OFFLINE WEB "nodes.1.state=ONLINE",
		  "_count{cause=\"resource_failure\"} 1\n" },
		{ OFFLINE, "", "_gap_seconds_count{cause=\"restart\"} 1\n" },
		{ OFFLINE WEB "admin_offline=true", "", "_gap_seconds_count{cause=\"restart\"} 0\n" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(gaps); i++) {
		struct changes *changes = changes_new();
		struct metrics *metrics = metrics_new();
		_cleanup_json_ json_t *events = NULL;

		json_decref(events_of(changes, "", 0));
		changes_node_fell_silent(changes, "n1", 800);
		json_decref(events_of(changes, gaps[i].during, 1000));
		events = events_of(changes, gaps[i].after, 2000);
		_cleanup_shape_ const struct event_list *read = event_list_read(events);

		FOR_ALL(event, *read)
			metrics_event(metrics, event);
		expect_part(metrics_text(metrics, &no_mirror_state), gaps[i].metric);
		metrics_free(metrics);
		changes_free(changes);
	}
}

/* The steps are a second apart, and a healthy cluster follows them. */
static void test_all_clear(void **unused)
{
	static const struct { const char *steps[4], *last_events; } cases[] = {
		{ { APP "status=DEGRADED" }, "notice: resource app works on n1" },
		{ { APP "status=FAULTED", APP "status=UNKNOWN" }, "notice: resource app works on n1" },
		{ { APP "status=FAULTED", APP "state=ONLINE_NOT_MONITORED" }, "notice: resource app is online on n1" },
		{ { ROUTINE }, "info: resource app works on n1" },
		{ { ROUTINE, APP "status=DEGRADED" }, "notice: resource app works on n1" },
		{ { APP "status=UNKNOWN" }, "info: resource app works on n1" },
		{ { APP "state=STOPPING", APP "state=OFFLINE", APP "state=STARTING" },
		  "info: resource app is online on n1|notice: web runs again on n1, after 3.00 s" },
		{ { APP "state=STOPPING" }, "info: resource app is online on n1" },
		{ { APP "state=STOPPING", APP "state=OFFLINE|" WEB "resources.0.disabled_on=[\"n1\"]", APP "state=STARTING" },
		  "info: resource app is online on n1" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct changes *changes = changes_new();
		_cleanup_json_ json_t *events = NULL;
		size_t k;

		json_decref(events_of(changes, "", 0));
		for (k = 0; cases[i].steps[k]; k++)
			json_decref(events_of(changes, cases[i].steps[k], k * 1000));
		events = events_of(changes, "", k * 1000);
		expect_list(events, "severity", "text", cases[i].last_events);
		changes_free(changes);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_imported_ticket_gets_a_warning),
		cmocka_unit_test(test_rows),
		cmocka_unit_test(test_many_groups_give_one_problem),
		cmocka_unit_test(test_gaps),
		cmocka_unit_test(test_a_problem_names_one_command),
		cmocka_unit_test(test_all_clear),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

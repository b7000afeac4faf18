/* cluster timeline: prints past events, one line each. */
#include "cmd/common/output.h"
#include "cmd/timeline/timeline_story.h"

#include <stdio.h>

#include "base/json.h"
#include "base/plain.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/print.h"
#include "cmd/timeline/since.h"

static const struct { const char *tone, *on; } colours[] = {
	{ "good", "\033[32m" }, { "bad", "\033[31m" }, { "dim", "\033[2m" },
};

static void print_length(const struct interruption *gap)
{
	(void)printf(" for %s%s%.3f s", gap->bound, *gap->bound ? " " : "", (double)gap->ms / 1000);
}

static void print_outage(const struct interruption *gap)
{
	(void)printf("  %s", gap->cause);
	print_length(gap);
	(void)printf(", from %s", gap->has.bound ? "some time after " : "");
	print_time(gap->at, true);
	(void)printf(" to ");
	print_time(gap->decided_at, true);
	(void)printf("\n");
}

static void print_interruption(const struct interruption *gap)
{
	_cleanup_free_ char *cause = plain_text(gap->cause);

	if (!*gap->group) {
		print_outage(gap);
		return;
	}
	if (!gap->has.to && !gap->recorded) {
		(void)printf("  %s stopped (%s); the journal has no later start\n", gap->group, cause);
		return;
	}
	(void)printf("  %s was interrupted", gap->group);
	print_length(gap);
	(void)printf("%s (%s)", gap->has.to ? "" : " so far", cause);
	FOR_ALL(phase, gap->phases)
		(void)printf("%s %s %.3f", phase == gap->phases.v[0] ? ":" : ",", phase->name, (double)phase->ms / 1000);
	(void)printf("\n");
}

static void print_incident(const struct incident *incident, bool colour)
{
	_cleanup_free_ char *title = plain_text(incident->title);

	(void)printf("%s", colour ? "\033[1m" : "");
	print_time(incident->at, true);
	(void)printf("  %s (%lld.%03lld s)%s\n", title, (long long)incident->ms / 1000,
		     (long long)incident->ms % 1000, colour ? "\033[0m" : "");
	FOR_ALL(gap, incident->interruptions)
		print_interruption(gap);
	FOR_ALL(fact, incident->facts) {
		_cleanup_free_ char *text = plain_text(fact->text);
		int64_t delta = fact->delta_ms;
		const char *on = "";

		for (size_t k = 0; colour && k < ARRAY_SIZE(colours); k++)
			if (streq(colours[k].tone, fact->tone))
				on = colours[k].on;
		(void)printf("  ");
		print_time(fact->at, false);
		(void)printf("  +%lld.%03lld  %s%s%s\n", (long long)(delta / 1000), (long long)(delta % 1000), on,
			     text, *on ? "\033[0m" : "");
	}
}

static void print_story(const json_t *story)
{
	_cleanup_shape_ const struct timeline *timeline = timeline_read(story);
	bool colour = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");

	if (colour)
		output_allow_controls();
	FOR_ALL(incident, timeline->incidents) {
		(void)printf("%s", incident == timeline->incidents.v[0] ? "" : "\n");
		print_incident(incident, colour);
	}
}

/* Each incident gets the interruptions that begin in it. */
static void add_interruptions(json_t *story, const struct status_reply *status)
{
	_cleanup_shape_ const struct timeline *timeline = timeline_read(story);
	_cleanup_shape_ const struct interruption_list *gaps = NULL;
	_cleanup_json_ json_t *facts = json_array(), *found = NULL;
	size_t next = 0;

	FOR_ALL(incident, timeline->incidents)
		FOR_ALL(fact, incident->facts)
			ju_push(facts, json_incref(fact->json));
	timeline_add_changes(facts, status);
	found = timeline_interruptions(facts);
	gaps = interruption_list_read(found);
	FOR_ALL(incident, timeline->incidents) {
		json_t *own = json_array();

		for (; next < gaps->n && gaps->v[next]->decided_at <= TIMELINE_END(incident); next++)
			ju_push(own, json_incref(gaps->v[next]->json));
		ju_set_new(incident->json, "interruptions", own);
	}
}

/* Drops the facts, the methods, and the good runs of jobs.  group: also all that is about other groups; NULL: none. */
static void shorten(json_t *story, const char *group)
{
	_cleanup_shape_ const struct timeline *timeline = timeline_read(story);
	json_t *kept = json_array();

	FOR_ALL(incident, timeline->incidents) {
		json_t *own = json_array();
		bool matters = false;

		FOR_ALL(fact, incident->facts)
			matters |= !fact->routine && (!group || streq(fact->group, group));
		FOR_ALL(gap, incident->interruptions)
			if (!group || !*gap->group || streq(gap->group, group)) {
				(void)json_object_del(gap->json, "methods");
				ju_push(own, json_incref(gap->json));
			}
		if (matters || json_array_size(own))
			ju_push(kept, json_incref(incident->json));
		ju_set_new(incident->json, "interruptions", own);
		(void)json_object_del(incident->json, "facts");
	}
	ju_set_new(story, "incidents", kept);
}

/* An interruption may begin before the first event of its incident.  If one begins at this time, returns a time of its incident. */
static int64_t into_incident(const struct timeline *timeline, int64_t at_ms)
{
	FOR_ALL(incident, timeline->incidents)
		FOR_ALL(gap, incident->interruptions)
			if (gap->at < incident->at && llabs(gap->at - at_ms) <= TIMELINE_SLACK_MS)
				return incident->at;
	return at_ms;
}

/* Keeps the incident at this time, and the others that its interruptions overlap.  Adds the states before them.  False: there is none.
 * The time may come from the journal of another node, so it need not be exact. */
static bool keep_incident(json_t *story, int64_t at_ms)
{
	_cleanup_shape_ const struct timeline *timeline = timeline_read(story);
	json_t *kept = json_array(), *before = json_object();
	int64_t from = into_incident(timeline, at_ms) - TIMELINE_GAP_MS / 2, until = from + TIMELINE_GAP_MS;

	FOR_ALL(incident, timeline->incidents)
		if (TIMELINE_END(incident) >= from && incident->at <= until) {
			FOR_ALL(gap, incident->interruptions) {
				from = gap->has.noticed_at ? MIN(from, gap->noticed_at) : from;
				until = MAX(until, TIMELINE_END(gap));
			}
			break;
		}
	FOR_ALL(incident, timeline->incidents)
		if (TIMELINE_END(incident) < from)
			FOR_ALL(fact, incident->facts)
				timeline_apply(before, fact->changes);
		else if (incident->at <= until)
			ju_push(kept, json_incref(incident->json));
	ju_set_new(story, "incidents", kept);
	ju_set_new(story, "before", before);
	return json_array_size(kept) > 0;
}

int cluster_timeline(const struct cmdline *line)
{
	const char *since = cmdline_get(line, '3'), *at = cmdline_get(line, '4');
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_shape_ const struct journal_reply *journal = NULL;
	_cleanup_shape_ const struct availability_reply *record = NULL;
	_cleanup_json_ json_t *story = NULL;
	bool is_short = cmdline_has(line, '5');
	int64_t since_ms = 0, at_ms = 0;
	int r;

	if (since && since_parse(since, &since_ms) < 0)
		return command_usage(line, "--since takes " SINCE_FORMS ", not \"%s\"", since);
	if (at && at[0] == '@' && at[1] && !at[1 + strspn(at + 1, "0123456789")] && strlen(at) < 16)
		at_ms = strtoll(at + 1, NULL, 10);
	else if (at && since_parse(at, &at_ms) < 0)
		return command_usage(line, "--at takes seconds, HH:MM:SS or @MILLISECONDS, not \"%s\"", at);
	r = CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, &status);
	client_accept_stale();          /* the journal has what this node has seen */
	if (r == EXIT_OK)
		r = CLIENT_READ(line, "read the journal", "Journal", ju_pack("{sI}", "since_ms", (json_int_t)since_ms), journal_reply, &journal);
	if (r == EXIT_OK && (at || is_short))
		r = CLIENT_READ(line, "read the record of availability", "Availability",
				availability_params_json(&(struct availability_params) { .since_ms = since_ms, .spans = true }),
				availability_reply, &record);
	if (r != EXIT_OK)
		return r;
	story = timeline_story(journal->entries, status, is_short ? NULL : cmdline_get(line, 'g'));
	if (at || is_short)
		add_interruptions(story, status);
	if (record)
		timeline_add_record(story, record);
	if (is_short)
		shorten(story, cmdline_get(line, 'g'));
	if (at && !keep_incident(story, at_ms))
		return command_failed(line, EXIT_NO_OBJECT, "show the incident",
				      "the journal of this node has none at that time; cluster timeline --short lists them");
	if (cmdline_has(line, OPT_JSON))
		print_json(story);
	else
		print_story(story);
	return EXIT_OK;
}

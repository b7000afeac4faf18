/* cluster timeline: prints past events, one line each. */
#include "cmd/timeline/timeline_story.h"

#include <errno.h>
#include <stdio.h>
#include <time.h>

#include "base/json.h"
#include "base/plain.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/print.h"

static const struct { const char *tone, *on; } colours[] = {
	{ "good", "\033[32m" }, { "bad", "\033[31m" }, { "dim", "\033[2m" },
};

static void print_length(const json_t *gap)
{
	const char *bound = ju_str(gap, "bound", "");

	(void)printf(" for %s%s%.3f s", bound, *bound ? " " : "", (double)ju_int(gap, "ms", 0) / 1000);
}

static void print_outage(const json_t *gap)
{
	(void)printf("  %s", ju_str(gap, "cause", ""));
	print_length(gap);
	(void)printf(", from %s", ju_str(gap, "bound", NULL) ? "some time after " : "");
	print_time(ju_int(gap, "at", 0), true);
	(void)printf(" to ");
	print_time(ju_int(gap, "decided_at", 0), true);
	(void)printf("\n");
}

static void print_interruption(const json_t *gap)
{
	_cleanup_free_ char *cause = plain_text(ju_str(gap, "cause", ""));
	json_t *phase;
	size_t i;

	if (!*ju_str(gap, "group", "")) {
		print_outage(gap);
		return;
	}
	if (!ju_str(gap, "to", NULL)) {
		(void)printf("  %s stopped (%s); the journal has no later start\n", ju_str(gap, "group", ""), cause);
		return;
	}
	(void)printf("  %s was interrupted", ju_str(gap, "group", ""));
	print_length(gap);
	(void)printf(" (%s)", cause);
	json_array_foreach(ju_arr(gap, "phases"), i, phase)
		(void)printf("%s %s %.3f", i ? "," : ":", ju_str(phase, "name", ""), (double)ju_int(phase, "ms", 0) / 1000);
	(void)printf("\n");
}

static void print_incident(const json_t *incident, bool colour)
{
	_cleanup_free_ char *title = plain_text(ju_str(incident, "title", ""));
	json_t *fact, *gap;
	size_t i;

	(void)printf("%s", colour ? "\033[1m" : "");
	print_time(ju_int(incident, "at", 0), true);
	(void)printf("  %s (%lld.%03lld s)%s\n", title, (long long)ju_int(incident, "ms", 0) / 1000,
		     (long long)ju_int(incident, "ms", 0) % 1000, colour ? "\033[0m" : "");
	json_array_foreach(ju_arr(incident, "interruptions"), i, gap)
		print_interruption(gap);
	json_array_foreach(ju_arr(incident, "facts"), i, fact) {
		_cleanup_free_ char *text = plain_text(ju_str(fact, "text", ""));
		int64_t delta = ju_int(fact, "delta_ms", 0);
		const char *on = "";

		for (size_t k = 0; colour && k < ARRAY_SIZE(colours); k++)
			if (streq(colours[k].tone, ju_str(fact, "tone", "")))
				on = colours[k].on;
		(void)printf("  ");
		print_time(ju_int(fact, "at", 0), false);
		(void)printf("  +%lld.%03lld  %s%s%s\n", (long long)(delta / 1000), (long long)(delta % 1000), on,
			     text, *on ? "\033[0m" : "");
	}
}

/* Parses seconds, or HH:MM:SS of the last 24 hours; -EINVAL: neither. */
static int parse_since(const char *text, int64_t *ret_ms)
{
	struct tm tm;
	int seconds, h, m, s, end = 0;
	time_t now = time(NULL), t;

	if (number_parse(text, 0, INT32_MAX, &seconds) == 0) {
		*ret_ms = ((int64_t)now - seconds) * 1000;
		return 0;
	}
	if (sscanf(text, "%2d:%2d:%2d%n", &h, &m, &s, &end) != 3 || text[end] || h < 0 || h > 23 || m < 0 || m > 59 || s < 0 ||
	    s > 60 || !localtime_r(&now, &tm))
		return -EINVAL;
	tm.tm_hour = h;
	tm.tm_min = m;
	tm.tm_sec = s;
	tm.tm_isdst = -1;
	t = mktime(&tm);
	if (t > now) {
		tm.tm_mday--;
		tm.tm_isdst = -1;
		t = mktime(&tm);
	}
	*ret_ms = (int64_t)t * 1000;
	return 0;
}

static int64_t end_of(const json_t *o) { return ju_int(o, "at", 0) + ju_int(o, "ms", 0); }

/* Each incident gets the interruptions that begin in it. */
static void add_interruptions(json_t *incidents, const json_t *status)
{
	_cleanup_json_ json_t *facts = json_array(), *gaps = NULL;
	json_t *incident, *gap;
	size_t i, next = 0;

	json_array_foreach(incidents, i, incident)
		(void)json_array_extend(facts, ju_arr(incident, "facts"));
	timeline_add_changes(facts, status);
	gaps = timeline_interruptions(facts);
	json_array_foreach(incidents, i, incident) {
		ju_set_new(incident, "interruptions", json_array());
		for (; (gap = json_array_get(gaps, next)) && ju_int(gap, "decided_at", 0) <= end_of(incident); next++)
			ju_push(ju_arr(incident, "interruptions"), json_incref(gap));
	}
}

static void shorten(json_t *incidents)
{
	json_t *incident, *gap;
	size_t i, k;

	json_array_foreach(incidents, i, incident) {
		(void)json_object_del(incident, "facts");
		json_array_foreach(ju_arr(incident, "interruptions"), k, gap)
			(void)json_object_del(gap, "methods");
	}
}

/* Keeps the incident at this time, and the others that its interruptions overlap.  Adds the states before them.  False: there is none.
 * The time may come from the journal of another node, so it need not be exact. */
static bool keep_incident(json_t *story, int64_t at_ms)
{
	json_t *kept = json_array(), *before = json_object(), *incident, *v;
	int64_t from = at_ms - TIMELINE_GAP_MS / 2, until = at_ms + TIMELINE_GAP_MS / 2;
	size_t i, k;

	json_array_foreach(ju_arr(story, "incidents"), i, incident)
		if (end_of(incident) >= from && ju_int(incident, "at", 0) <= until) {
			json_array_foreach(ju_arr(incident, "interruptions"), k, v) {
				from = MIN(from, ju_int(v, "noticed_at", from));
				until = MAX(until, end_of(v));
			}
			break;
		}
	json_array_foreach(ju_arr(story, "incidents"), i, incident)
		if (end_of(incident) < from)
			json_array_foreach(ju_arr(incident, "facts"), k, v)
				timeline_apply(before, v);
		else if (ju_int(incident, "at", 0) <= until)
			ju_push(kept, json_incref(incident));
	ju_set_new(story, "incidents", kept);
	ju_set_new(story, "before", before);
	return json_array_size(kept) > 0;
}

int cluster_timeline(const struct cmdline *line)
{
	const char *since = cmdline_get(line, '3'), *at = cmdline_get(line, '4');
	json_t *status = NULL, *journal = NULL, *story = NULL, *incident;
	bool colour = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");
	int64_t since_ms = 0, at_ms = 0;
	size_t i;
	int r;

	if (since && parse_since(since, &since_ms) < 0)
		return command_usage(line, "--since takes seconds or HH:MM:SS, not \"%s\"", since);
	if (at && at[0] == '@' && at[1] && !at[1 + strspn(at + 1, "0123456789")] && strlen(at) < 16)
		at_ms = strtoll(at + 1, NULL, 10);
	else if (at && parse_since(at, &at_ms) < 0)
		return command_usage(line, "--at takes seconds, HH:MM:SS or @MILLISECONDS, not \"%s\"", at);
	r = client_call(line, "read the state of the cluster", "org.parhelion.Cluster.Status", NULL, &status);
	if (r == EXIT_OK)
		r = client_call(line, "read the journal", "org.parhelion.Cluster.Journal",
				ju_pack("{sI}", "since_ms", (json_int_t)since_ms), &journal);
	if (r == EXIT_OK) {
		story = timeline_story(ju_arr(journal, "entries"), status, cmdline_get(line, 'g'));
		if (at || cmdline_has(line, '5'))
			add_interruptions(ju_arr(story, "incidents"), status);
		if (cmdline_has(line, '5'))
			shorten(ju_arr(story, "incidents"));
		if (at && !keep_incident(story, at_ms))
			r = command_failed(line, EXIT_NO_OBJECT, "show the incident",
					   "the journal of this node has none at that time; cluster timeline --short lists them");
		else if (cmdline_has(line, OPT_JSON))
			print_json(story);
		else
			json_array_foreach(ju_arr(story, "incidents"), i, incident) {
				(void)printf("%s", i ? "\n" : "");
				print_incident(incident, colour);
			}
	}
	json_decref(story);
	json_decref(journal);
	json_decref(status);
	return r;
}

/* cluster availability: how much of the time each service has served, and what has interrupted it. */
#include <inttypes.h>
#include <stdio.h>

#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/timeline/availability_figures.h"
#include "cmd/timeline/since.h"
#include "observe/availability/states.h"

#define LONGEST_SHOWN 5
#define NUMBER_WIDTH  12

struct text {
	char s[32];
};

static struct text time_text(int64_t ms)
{
	int64_t s = ms / 1000;
	struct text t;

	if (!ms)
		text_printf(t.s, sizeof t.s, "-");
	else if (s < 60)
		text_printf(t.s, sizeof t.s, "%.*f s", s < 10 ? 3 : 1, (double)ms / 1000);
	else if (s < 3600)
		text_printf(t.s, sizeof t.s, "%" PRId64 " min %" PRId64 " s", s / 60, s % 60);
	else if (s < 86400)
		text_printf(t.s, sizeof t.s, "%" PRId64 " h %" PRId64 " min", s / 3600, s / 60 % 60);
	else
		text_printf(t.s, sizeof t.s, "%" PRId64 " d %" PRId64 " h", s / 86400, s / 3600 % 24);
	return t;
}

/* Rounded down, so 100 % means no interruption. */
static struct text percent_text(const struct availability_figures *service)
{
	struct text t = { "unknown" };

	if (service->has.percent) {
		int64_t n = service->served_ms * 1000000 / (service->served_ms + service->lost_ms);

		text_printf(t.s, sizeof t.s, "%" PRId64 ".%04" PRId64 " %%", n / 10000, n % 10000);
	}
	return t;
}

static void print_services(const struct availability_report *report, int width)
{
	(void)printf("%-*s%*s%*s%*s%*s  Interruptions  Since\n", width, "Service", NUMBER_WIDTH, "Available",
		     NUMBER_WIDTH + 1, "Lost", NUMBER_WIDTH + 1, "Planned", NUMBER_WIDTH + 1, "Unknown");
	FOR_ALL(s, report->services) {
		(void)printf("%-*s%*s %*s %*s %*s  %13zu  ", width, s->name, NUMBER_WIDTH, percent_text(s).s,
			     NUMBER_WIDTH, time_text(s->lost_ms).s, NUMBER_WIDTH, time_text(s->planned_ms).s,
			     NUMBER_WIDTH, time_text(s->unknown_ms).s, s->interruptions.n);
		print_time(s->since, true);
		(void)printf("\n");
	}
}

static void print_causes(const struct availability_report *report, int width)
{
	const char *title = "\nTime lost, by cause\n";

	FOR_ALL(s, report->services)
		for (enum availability_state cause = CAUSE_FIRST; cause < STATE_COUNT; cause++) {
			int64_t ms = cause_ms(s->causes, cause);

			if (!ms)
				continue;
			(void)printf("%s%-*s%*s  %s\n", title, width, s->name, NUMBER_WIDTH, time_text(ms).s,
				     availability_states[cause].words);
			title = "";
		}
}

struct candidate {
	const char *service;
	const struct recorded_interruption *interruption;
};

static void print_interruption(const struct candidate *c, int width)
{
	const struct recorded_interruption *one = c->interruption;

	(void)printf("%-*s%*s  ", width, c->service, NUMBER_WIDTH, time_text(one->ms).s);
	print_time(one->at, true);
	(void)printf("  %s%s%s%s\n", availability_states[availability_state_find(one->cause)].words,
		     one->ongoing ? ", until now" : "", *one->detail ? ": " : "", one->detail);
}

static void print_longest(const struct availability_report *report, int width)
{
	struct candidate longest[LONGEST_SHOWN + 1];
	size_t n = 0;

	FOR_ALL(s, report->services)
		FOR_ALL(one, s->interruptions) {
			size_t i = n;

			for (; i && longest[i - 1].interruption->ms < one->ms; i--)
				longest[i] = longest[i - 1];
			longest[i] = (struct candidate){ s->name, one };
			n += n < LONGEST_SHOWN;
		}
	(void)printf("%s", n ? "\nLongest interruptions\n" : "");
	for (size_t i = 0; i < n; i++)
		print_interruption(&longest[i], width);
}

static void print_report(const json_t *json)
{
	_cleanup_shape_ const struct availability_report *report = availability_report_read(json);
	int width = (int)strlen("Service");

	if (!report->services.n) {
		(void)printf("No service has served yet.\n");
		return;
	}
	FOR_ALL(s, report->services)
		width = MAX(width, (int)strlen(s->name));
	print_services(report, width);
	print_causes(report, width);
	print_longest(report, width);
}

static int refuse_name(const struct cmdline *line, const char *name)
{
	_cleanup_free_ char *what = xasprintf("show the availability of %s", name);

	return command_failed(line, EXIT_NO_OBJECT, what,
			      "no service of that name has served yet; cluster availability lists all");
}

int cluster_availability(const struct cmdline *line)
{
	static const char what[] = "show the availability";
	const char *since = cmdline_get(line, '3') ?: "30d",
		   *name = line->operands.n ? line->operands.v[0] : NULL;
	_cleanup_shape_ const struct availability_reply *reply = NULL;
	_cleanup_json_ json_t *report = NULL;
	struct availability_params params = { .name = name, .spans = true };
	json_t *services;
	int r;

	if (since_parse(since, &params.since_ms) < 0)
		return command_usage(line, "--since takes " SINCE_FORMS ", not \"%s\"", since);
	r = CLIENT_READ(line, what, "Availability", availability_params_json(&params), availability_reply,
			&reply);
	if (r != EXIT_OK)
		return r;
	if (name && !reply->services.n)
		return refuse_name(line, name);
	report = availability_report_json(
		&(struct availability_report){ .since = params.since_ms, .until = reply->until });
	ju_set_new(report, "services", services = json_array());
	FOR_ALL(service, reply->services)
		ju_push(services, availability_figures(service, reply->until));
	if (cmdline_has(line, OPT_JSON))
		print_json(report);
	else
		print_report(report);
	return EXIT_OK;
}

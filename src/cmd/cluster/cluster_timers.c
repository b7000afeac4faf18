/* cluster timers: prints the timers, a drawing to scale of what happens after the death of a node, and the inequality that makes them safe. */
#include <inttypes.h>
#include <langinfo.h>
#include <locale.h>
#include <stdio.h>
#include <sys/ioctl.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/cluster/measured_delays.h"
#include "cmd/cluster/patience_table.h"
#include "cmd/common/print.h"
#include "core/cmm/timers.h"
#include "observe/events/status.h"

/* ---- the numbers ---- */

static const struct timer_row { const char *name; size_t offset; const char *meaning; } timer_rows[] = {
#define ROW(member, meaning) { #member, offsetof(struct cmm_timers, member), meaning }
	ROW(takeover_ms,  "the setting: time until services of a dead node may start elsewhere"),
	ROW(token_ms,     "corosync: silence of the ring until it is declared lost"),
	ROW(consensus_ms, "corosync: agreement on the new ring"),
	ROW(join_ms,      "corosync: repetition of join messages"),
	ROW(beat_ms,      "interval of the beats between nodes"),
	ROW(head_ms,      "delay of the side with fewer services in a race for a quorum device"),
	ROW(device_ms,    "time for one operation on a quorum device"),
	ROW(lease_ms,     "a member parks or panics when no majority has confirmed it for this time"),
	ROW(margin_ms,    "clock drift, and the time that a node needs for its panic"),
	ROW(slack_ms,     "reserve of the lease (see below); must be positive"),
	ROW(formation_ms, "time that a new cluster waits for absent nodes"),
	ROW(check_ms,     "interval of checks of quorum devices"),
#undef ROW
};

static uint32_t timer_value(const struct cmm_timers *t, const struct timer_row *row)
{
	return *(const uint32_t *)((const char *)t + row->offset);
}

static void print_numbers(const struct cmm_timers *t)
{
	for (size_t i = 0; i < ARRAY_SIZE(timer_rows); i++) {
		_cleanup_free_ char *name = xstrndup(timer_rows[i].name, strlen(timer_rows[i].name) - strlen("_ms"));

		(void)printf("%-12s%7u ms   %s\n", name, timer_value(t, &timer_rows[i]), timer_rows[i].meaning);
	}
}

/* ---- the time line: a row is one line of this table ---- */

#define SPANS_MAX 16

struct span { const char *name; uint32_t start, end; const char *why; };        /* ms since the last confirmed beat */

/* Without a quorum device the lease does not wait for the ring: both run in parallel. */
static size_t make_spans(const struct cmm_timers *t, bool with_device, struct span ret[SPANS_MAX])
{
	uint32_t death = (with_device ? BEATS_LOST_MIN : 0) * t->beat_ms, lost = death + t->token_ms, ring = lost + t->consensus_ms;
	uint32_t seen = ring + DETECTION_EXTRA_MS, race = seen + t->head_ms, won = race + t->device_ms;
	uint32_t beats = (2 + BEATS_LOST_MIN) * t->beat_ms + LEASE_ROUND_TRIP_MS;
	const struct span ring_rows[] = {
		{ "token",     death,       lost,                     "silence, until the ring is declared lost" },
		{ "consensus", lost,        ring,                     "the others agree on a new ring" },
		{ "detection", ring,        seen,                     "additional time of corosync, as measured" },
	}, device_rows[] = {
		{ "head",      seen,        race,                     "without a majority: the side with fewer services waits" },
		{ "device",    race,        won,                      "and takes the quorum device; leases are renewed" },
	}, lease_rows[] = {
		{ "beats",     0,           with_device ? death : beats, "number of beats that may be lost in a row" },
		{ "lease",     0,           t->lease_ms,              "a node that was only frozen is parked, or has panicked" },
		{ "margin",    t->lease_ms, t->lease_ms + t->margin_ms, "clock drift, and the time that a node needs for its panic" },
		{ "takeover",  t->takeover_ms, t->takeover_ms,        "its services may start elsewhere" },
	};
	size_t n = 0;

	memcpy(ret, ring_rows, sizeof ring_rows);
	n += ARRAY_SIZE(ring_rows);
	if (with_device) {
		memcpy(ret + n, device_rows, sizeof device_rows);
		n += ARRAY_SIZE(device_rows);
	}
	memcpy(ret + n, lease_rows, sizeof lease_rows);
	return n + ARRAY_SIZE(lease_rows);
}

/* ---- drawing ---- */

#define NAME_WIDTH    12
#define RANGE_WIDTH   20        /* "   9999 -  9999 ms  " */
#define BAR_MIN       20u
#define BAR_MAX       64u
#define COLUMNS_FILE  160u      /* width without a terminal */
#define AXIS_PARTS    4u

/* Characters of the drawing: plain ASCII, and for UTF-8 locales. */
struct pen { const char *bar, *moment, *axis, *tick, *first, *last; };
static const struct pen ascii_pen = { "#", "^", "-", "+", "+", "+" }, utf8_pen = { "█", "▲", "─", "┼", "├", "┤" };

static unsigned terminal_columns(void)
{
	struct winsize size = { 0 };

	if (!isatty(STDOUT_FILENO) || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) < 0 || !size.ws_col)
		return COLUMNS_FILE;
	return size.ws_col;
}

static const struct pen *choose_pen(void)
{
	(void)setlocale(LC_CTYPE, "");  /* fails for an unknown locale; then plain ASCII is used */
	return streq(nl_langinfo(CODESET), "UTF-8") ? &utf8_pen : &ascii_pen;
}

struct canvas { const struct pen *pen; unsigned width; uint32_t total_ms; bool with_why; };

static unsigned column(const struct canvas *c, uint32_t ms)
{
	return (unsigned)(((uint64_t)ms * c->width + c->total_ms / 2) / c->total_ms);
}

static void repeat(const char *text, unsigned n)
{
	while (n--)
		(void)fputs(text, stdout);
}

static void draw_axis(const struct canvas *c)
{
	unsigned at = 0;

	(void)printf("%*s", NAME_WIDTH, "");
	for (unsigned i = 0; i <= AXIS_PARTS; i++) {
		unsigned here = i * c->width / AXIS_PARTS;

		(void)printf("%*s", (int)(here - at), "");
		at = here + (unsigned)printf("%" PRIu32, c->total_ms / AXIS_PARTS * i + c->total_ms % AXIS_PARTS * i / AXIS_PARTS);
	}
	(void)printf(" ms\n%*s", NAME_WIDTH, "");
	for (unsigned i = 0; i <= c->width; i++)
		(void)fputs(i == 0 ? c->pen->first : i == c->width ? c->pen->last :
			    i * AXIS_PARTS % c->width < AXIS_PARTS ? c->pen->tick : c->pen->axis, stdout);
	(void)printf("\n");
}

static void draw_span(const struct canvas *c, const struct span *span)
{
	bool moment = span->start == span->end;
	unsigned from = column(c, span->start), to = moment ? from + 1 : MAX(column(c, span->end), from + 1);

	(void)printf("%-*s", NAME_WIDTH, span->name);
	repeat(" ", from);
	repeat(moment ? c->pen->moment : c->pen->bar, to - from);
	repeat(" ", c->width + 1 > to ? c->width + 1 - to : 0);
	if (moment)
		(void)printf("%16" PRIu32 " ms", span->end);
	else
		(void)printf("%7" PRIu32 " - %6" PRIu32 " ms", span->start, span->end);
	(void)printf("%s%s\n", c->with_why ? "  " : "", c->with_why ? span->why : "");
}

static void draw(const struct cmm_timers *t, const struct span *spans, size_t n)
{
	struct canvas c = { .pen = choose_pen(), .total_ms = t->takeover_ms };
	unsigned columns = terminal_columns(), fixed = NAME_WIDTH + RANGE_WIDTH + 2, why = 0;

	for (size_t i = 0; i < n; i++) {
		why = MAX(why, (unsigned)strlen(spans[i].why));
		c.total_ms = MAX(c.total_ms, spans[i].end);
	}
	c.with_why = columns >= fixed + BAR_MIN + why;
	fixed += c.with_why ? why : 0;
	c.width = columns > fixed + BAR_MIN ? MIN(columns - fixed, BAR_MAX) : BAR_MIN;
	c.width -= c.width % AXIS_PARTS;
	(void)printf("\nFrom the death of a node, or the last beat of it that was confirmed:\n\n");
	draw_axis(&c);
	for (size_t i = 0; i < n; i++)
		draw_span(&c, &spans[i]);
}

static void print_inequality(const struct cmm_timers *t, bool with_device)
{
	if (with_device)
		(void)printf("\n%u x beat %" PRIu32 " + token %" PRIu32 " + consensus %" PRIu32 " + detection %u + head start %" PRIu32
			     " + device %" PRIu32 "\n", BEATS_LOST_MIN, t->beat_ms, t->token_ms, t->consensus_ms, DETECTION_EXTRA_MS, t->head_ms,
			     t->device_ms);
	else
		(void)printf("\n%u x beat %" PRIu32 " + round trip %u\n", 2 + BEATS_LOST_MIN, t->beat_ms, LEASE_ROUND_TRIP_MS);
	(void)printf("  = %" PRIu32 " < lease %" PRIu32 "\nlease %" PRIu32 " + margin %" PRIu32 " = %" PRIu32 " <= takeover_time %" PRIu32 "\n",
		     t->lease_ms - t->slack_ms, t->lease_ms, t->lease_ms, t->margin_ms, t->lease_ms + t->margin_ms, t->takeover_ms);
}

/* 0: nodes do not park, or the numbers are not those of a cluster. */
static int64_t second_deadline_ms(const struct status_reply *status)
{
	return status_nodes_park(status) ? status->heartbeat_timeout_ms : 0;
}

static void print_timers_json(const struct cmm_timers *t, const struct span *spans, size_t n, const struct status_reply *status)
{
	json_t *out = json_object(), *rows = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(timer_rows); i++)
		ju_set_int(out, timer_rows[i].name, timer_value(t, &timer_rows[i]));
	for (size_t i = 0; i < n; i++)
		ju_push(rows, ju_pack("{ss, sI, sI, ss}", "name", spans[i].name, "start_ms", (json_int_t)spans[i].start, "end_ms",
				      (json_int_t)spans[i].end, "why", spans[i].why));
	ju_set_new(out, "timeline", rows);
	if (second_deadline_ms(status))
		ju_set_int(out, "heartbeat_timeout_ms", second_deadline_ms(status));
	patience_table_add(status, out);
	measured_delays_add(status, t, out);
	print_json(out);
	json_decref(out);
}

/* The timers for --takeover-time and --device, else those of the cluster.  Returns EXIT_OK, or the exit code after an error message. */
static int read_takeover(const struct cmdline *line, uint32_t *ret, bool *ret_device, const struct status_reply **ret_status)
{
	const char *given = cmdline_get(line, '4');
	int value = 0, r;

	if (given && number_parse(given, 0, INT32_MAX, &value) < 0)
		return command_usage(line, "--takeover-time takes a number of milliseconds, not \"%s\"", given);
	if (given) {
		*ret = (uint32_t)value;
		*ret_device = cmdline_has(line, '5');
		*ret_status = status_reply_read(NULL);
		return EXIT_OK;
	}
	r = CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, ret_status);
	if (r != EXIT_OK)
		return r;
	*ret = (uint32_t)(*ret_status)->takeover_time_ms;
	*ret_device = cmdline_has(line, '5') || (*ret_status)->device_race;
	return EXIT_OK;
}

int cluster_timers(const struct cmdline *line)
{
	struct span spans[SPANS_MAX];
	struct cmm_timers t;
	struct err err = { 0 };
	uint32_t takeover_ms = 0;
	bool with_device = false;
	_cleanup_shape_ const struct status_reply *status = NULL;
	int r = read_takeover(line, &takeover_ms, &with_device, &status);

	if (r != EXIT_OK)
		return r;
	if (cmm_timers_derive(takeover_ms, with_device, &t, &err) < 0)
		return command_failed(line, EXIT_PROPERTY, "derive the timers", err.text);
	size_t n = make_spans(&t, with_device, spans);

	if (cmdline_has(line, OPT_JSON)) {
		print_timers_json(&t, spans, n, status);
		return EXIT_OK;
	}
	print_numbers(&t);
	draw(&t, spans, n);
	print_inequality(&t, with_device);
	if (status->fencing_required)
		(void)printf("\nAll groups wait until the node is fenced, because fencing_policy is required.\n");
	else if (second_deadline_ms(status))
		(void)printf("\nGroups with unfenced data wait until the node is fenced, or for heartbeat_timeout: %" PRId64 " ms.\n",
			     second_deadline_ms(status));
	patience_table_print(status);
	measured_delays_print(status, &t);
	return EXIT_OK;
}

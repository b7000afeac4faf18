/* lease-model: runs a list of searches with known results, or one search given by options.  README.md explains both. */
#include "model.h"

#include <getopt.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/macros.h"

enum { EXIT_UNEXPECTED = 1, EXIT_USAGE = 2 };

#define MILLION     1000000ull
#define STATES_MAX  4000u               /* millions; states are numbered by 32 bits */
#define STATES      80u                 /* millions, unless --states says otherwise; about 4 GB */

/* ---- the list ---- */

#define WITHOUT(r) (1u << RULE_##r)

struct listed { const char *name; struct model model; };

static const struct listed traps[] = {
	{ "a confirmation from an earlier life",
	  { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1, .without = WITHOUT(LIFE) } },
	{ "stop before `stored`, resume with the next epoch",
	  { .nodes = 3, .ticks = 3, .rings = 2, .without = WITHOUT(IN_FORCE) } },
	{ "stop before `stored`, for good",
	  { .nodes = 3, .ticks = 3, .rings = 3, .available = true, .without = WITHOUT(IN_FORCE) | WITHOUT(RESUME) } },
	{ "dead before all have said `stopped`",
	  { .nodes = 3, .ticks = 2, .rings = 1, .without = WITHOUT(STOPPED) } },
	{ "a shorter takeover_time",
	  { .nodes = 3, .ticks = 2, .rings = 1, .shorter = true, .without = WITHOUT(TIME_LEFT) } },
	{ "a node that missed an epoch comes back",
	  { .nodes = 3, .ticks = 2, .rings = 2, .without = WITHOUT(MISSED) } },
	{ "a node takes over an epoch that it was no member of",
	  { .nodes = 3, .ticks = 2, .rings = 2, .without = WITHOUT(TAKE_OVER) } },
	{ "a joining node forgets its epoch",
	  { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1, .without = WITHOUT(JOINED) } },
	{ "a voter forgets its promises",
	  { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1, .without = WITHOUT(START) } },
	{ "two changes of votes",
	  { .nodes = 3, .ticks = 2, .rings = 1, .votes = 2, .without = WITHOUT(VOTES) } },
	{ "two changes of votes, one node lost",
	  { .nodes = 3, .ticks = 2, .rings = 1, .votes = 2, .without = WITHOUT(VOTES_OUTSIDE) } },
	{ "a new key",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 3, .reboots = 1, .without = WITHOUT(KEY) | WITHOUT(KEY_OUTSIDE) } },
	{ "a new key, one node lost",
	  { .nodes = 3, .devices = 1, .ticks = 2, .rings = 1, .one_lost = true, .without = WITHOUT(KEY_OUTSIDE) } },
	{ "a key comes back during a race",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 1, .races = 1, .without = WITHOUT(KEY_SINCE) } },
	{ "a key comes back while a node takes the device without the log",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 1, .alone = 1, .without = WITHOUT(OWN_SINCE) } },
	{ "a pause outlasts the lease",
	  { .nodes = 3, .ticks = 2, .rings = 1, .pauses = 1, .without = WITHOUT(PAUSE) } },
	{ "a parked node uses new votes",
	  { .nodes = 3, .ticks = 2, .parks = true, .rings = 1, .votes = 2, .without = WITHOUT(PARKED_COUNT) } },
	{ "data are taken over from a parked node",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 1, .without = WITHOUT(GRACE) } },
	{ "a voter forgets the grace",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 2, .reboots = 1, .without = WITHOUT(GRACE_START) } },
	{ "a node undoes for as long as it takes",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 1, .rejoins = 1, .without = WITHOUT(UNDO_DEADLINE) } },
	{ "a node joins again while it still undoes",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 1, .rejoins = 1, .without = WITHOUT(UNDO_FIRST) } },
	{ "only a minority stores an epoch",
	  { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1, .stalls = 1, .without = WITHOUT(WRITERS) } },
};

static const struct listed long_traps[] = {
	{ "two changes of votes while a lost node holds data",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 2, .votes = 2, .without = WITHOUT(GRACE_OUTSIDE) } },
};

static const struct listed shorts[] = {
	{ "3 nodes, 3 rings",                         { .nodes = 3, .ticks = 2, .rings = 3 } },
	{ "3 nodes, 2 rings, a reboot",               { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1 } },
	{ "3 nodes, 2 rings, two reboots",            { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 2 } },
	{ "3 nodes, 2 rings, a pause",                { .nodes = 3, .ticks = 2, .rings = 2, .pauses = 1 } },
	{ "3 nodes, 1 ring, late confirmations",      { .nodes = 3, .ticks = 2, .rings = 1, .late = true } },
	{ "3 nodes, 1 ring, a shorter takeover_time", { .nodes = 3, .ticks = 2, .rings = 1, .shorter = true } },
	{ "3 nodes, 1 ring, two changes of votes",    { .nodes = 3, .ticks = 2, .rings = 1, .votes = 2 } },
	{ "2 nodes, a device, 3 rings, a reboot",     { .nodes = 2, .devices = 1, .ticks = 2, .rings = 3, .reboots = 1 } },
	{ "2 nodes, a device, 2 rings, 2 races, a reboot",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 2, .races = 2, .reboots = 1 } },
	{ "2 nodes, a device, 2 rings, 2 takes without the log",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 2, .alone = 2 } },
	{ "3 nodes, a device, 1 ring, a take without the log",
	  { .nodes = 3, .devices = 1, .ticks = 2, .rings = 1, .alone = 1 } },
	{ "3 nodes, a device, 1 ring, a new key, a node lost",
	  { .nodes = 3, .devices = 1, .ticks = 2, .rings = 1, .one_lost = true } },
	{ "3 nodes, 2 devices, 1 ring",               { .nodes = 3, .devices = 2, .ticks = 2, .rings = 1 } },
	{ "3 nodes, 2 rings, a stalled disk, a reboot", { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1, .stalls = 1 } },
	{ "2 nodes, a device, 3 rings, a stalled disk, a reboot",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 3, .reboots = 1, .stalls = 1 } },
	{ "4 nodes, 1 ring",                          { .nodes = 4, .ticks = 2, .rings = 1 } },
	{ "3 nodes that park, 2 rings, a reboot",     { .nodes = 3, .ticks = 2, .parks = true, .rings = 2, .reboots = 1 } },
	{ "3 nodes that park, 1 ring, two changes of votes", { .nodes = 3, .ticks = 2, .parks = true, .rings = 1, .votes = 2 } },
	{ "3 nodes with data, 2 rings",               { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 2 } },
	{ "3 nodes with data, 1 ring, two rejoins",   { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 1, .rejoins = 2 } },
	{ "2 nodes that park, a device, 2 rings, a take without the log",
	  { .nodes = 2, .devices = 1, .ticks = 2, .parks = true, .rings = 2, .alone = 1 } },
	{ "3 nodes stay available, 5 rings, a death", { .nodes = 3, .ticks = 3, .rings = 5, .deaths = 1, .available = true } },
	{ "one of 3 nodes is dead, and a ring breaks while an epoch comes into force",
	  { .nodes = 3, .ticks = 3, .rings = 3, .deaths = 1, .available = true, .enough = true } },
	{ "half of 4 nodes missed an epoch",
	  { .nodes = 4, .ticks = 3, .rings = 3, .available = true, .enough = true } },
	{ "enough of 3 nodes go on, 3 rings",         { .nodes = 3, .ticks = 3, .rings = 3, .available = true, .enough = true } },
};

static const struct listed longs[] = {
	{ "3 nodes, 3 rings, a reboot",                 { .nodes = 3, .ticks = 2, .rings = 3, .reboots = 1 } },
	{ "3 nodes, 2 rings, a reboot, a pause",        { .nodes = 3, .ticks = 2, .rings = 2, .reboots = 1, .pauses = 1 } },
	{ "3 nodes, 1 ring, two changes of votes, a reboot",
	  { .nodes = 3, .ticks = 2, .rings = 1, .votes = 2, .reboots = 1 } },
	{ "3 nodes, 2 rings, two changes of votes",     { .nodes = 3, .ticks = 2, .rings = 2, .votes = 2 } },
	{ "3 nodes, a device, 2 rings",                 { .nodes = 3, .devices = 1, .ticks = 2, .rings = 2 } },
	{ "3 nodes, a device, 1 ring, a race",          { .nodes = 3, .devices = 1, .ticks = 2, .rings = 1, .races = 1 } },
	{ "2 nodes, a device, 3 rings, 2 races, a reboot",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 3, .races = 2, .reboots = 1 } },
	{ "2 nodes, a device, 3 rings, a race, a take without the log, a reboot",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 3, .races = 1, .alone = 1, .reboots = 1 } },
	{ "3 nodes, a device, 1 ring, a race, a reboot",
	  { .nodes = 3, .devices = 1, .ticks = 2, .rings = 1, .races = 1, .reboots = 1 } },
	{ "3 nodes, a device, 1 ring, a change of votes", { .nodes = 3, .devices = 1, .ticks = 2, .rings = 1, .votes = 1 } },
	{ "3 nodes, 2 devices, 1 ring, a reboot",       { .nodes = 3, .devices = 2, .ticks = 2, .rings = 1, .reboots = 1 } },
	{ "4 nodes, 1 ring, a reboot",                  { .nodes = 4, .ticks = 2, .rings = 1, .reboots = 1 } },
	{ "4 nodes, a device, 1 ring",                  { .nodes = 4, .devices = 1, .ticks = 2, .rings = 1 } },
	{ "4 nodes stay available, 4 rings, a death",   { .nodes = 4, .ticks = 3, .rings = 4, .deaths = 1, .available = true } },
	{ "4 nodes, 2 rings",                           { .nodes = 4, .ticks = 2, .rings = 2 } },
	{ "3 nodes that park, 3 rings, a reboot",       { .nodes = 3, .ticks = 2, .parks = true, .rings = 3, .reboots = 1 } },
	{ "3 nodes that park, 2 rings, two changes of votes", { .nodes = 3, .ticks = 2, .parks = true, .rings = 2, .votes = 2 } },
	{ "3 nodes that park, a device, 2 rings",       { .nodes = 3, .devices = 1, .ticks = 2, .parks = true, .rings = 2 } },
	{ "3 nodes with data, 2 rings, a reboot, a pause",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 2, .reboots = 1, .pauses = 1 } },
	{ "3 nodes with data, 2 rings, two changes of votes",
	  { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 2, .votes = 2 } },
	{ "3 nodes with data, 2 rings, two rejoins",    { .nodes = 3, .ticks = 3, .parks = true, .grace = 1, .rings = 2, .rejoins = 2 } },
	{ "2 nodes with data, a device, 3 rings, a race, a rejoin",
	  { .nodes = 2, .devices = 1, .ticks = 3, .parks = true, .grace = 1, .rings = 3, .races = 1, .rejoins = 1 } },
	{ "2 nodes with data, a device, 3 rings, a race, a reboot",
	  { .nodes = 2, .devices = 1, .ticks = 3, .parks = true, .grace = 1, .rings = 3, .races = 1, .reboots = 1 } },
	{ "3 nodes, 3 rings, a reboot, a pause",        { .nodes = 3, .ticks = 2, .rings = 3, .reboots = 1, .pauses = 1 } },
	{ "3 nodes, 2 rings, a change of votes, a reboot",
	  { .nodes = 3, .ticks = 2, .rings = 2, .votes = 1, .reboots = 1 } },
	{ "3 nodes, a device, 2 rings, a change of votes", { .nodes = 3, .devices = 1, .ticks = 2, .rings = 2, .votes = 1 } },
	{ "2 nodes, 2 devices, 3 rings, a reboot",      { .nodes = 2, .devices = 2, .ticks = 2, .rings = 3, .reboots = 1 } },
	{ "3 nodes, 3 rings, a stalled disk, a reboot", { .nodes = 3, .ticks = 2, .rings = 3, .reboots = 1, .stalls = 1 } },
	{ "3 nodes, a device, 2 rings, a stalled disk", { .nodes = 3, .devices = 1, .ticks = 2, .rings = 2, .stalls = 1 } },
	{ "2 nodes, a device, 3 rings, 2 stalls, a race, a reboot",
	  { .nodes = 2, .devices = 1, .ticks = 2, .rings = 3, .races = 1, .reboots = 1, .stalls = 2 } },
	{ "3 nodes, 2 devices, 2 rings",                { .nodes = 3, .devices = 2, .ticks = 2, .rings = 2 } },
	{ "5 nodes, 1 ring",                            { .nodes = 5, .ticks = 2, .rings = 1 } },
};

static const struct group {
	const char *title;
	const struct listed *list;
	size_t count;
	bool is_long, must_fail;
} groups[] = {
	{ "Without one of the rules: a fault must be found", traps, ARRAY_SIZE(traps), .must_fail = true },
	{ "All rules: there must be no fault", shorts, ARRAY_SIZE(shorts) },
	{ "Without one of the rules, long searches", long_traps, ARRAY_SIZE(long_traps), .is_long = true, .must_fail = true },
	{ "All rules, long searches: there must be no fault", longs, ARRAY_SIZE(longs), .is_long = true },
};

static const char *const outcomes[OUTCOME_COUNT] = {
	[ALL_WELL] = "no fault", [FAULT] = "fault found", [NOT_EXHAUSTIVE] = "no fault, but NOT EXHAUSTIVE: the limit of states is reached",
};

static void print_result(const char *name, struct result r)
{
	printf("%10llu states %6.1f s %5llu MB  %s%s%s\n", (unsigned long long)r.states, r.seconds,
	       (unsigned long long)(r.bytes / MILLION), name ? name : "", name ? ": " : "", outcomes[r.outcome]);
	(void)fflush(stdout);
}

/* A search that is not exhaustive counts as "no fault found".  A trap must find a fault. */
static bool is_expected(const struct group *group, struct result r)
{
	return group->must_fail ? r.outcome == FAULT : r.outcome != FAULT && (group->is_long || r.outcome == ALL_WELL);
}

static int run_list(bool with_long, bool trace, uint64_t states_max)
{
	unsigned unexpected = 0;

	for (const struct group *group = groups; group < groups + ARRAY_SIZE(groups); group++) {
		if (group->is_long && !with_long)
			continue;
		printf("%s%s\n", group == groups ? "" : "\n", group->title);
		for (size_t i = 0; i < group->count; i++) {
			/* Always print the trace of an unexpected fault. */
			struct result r = search(&group->list[i].model, states_max, trace || !group->must_fail);

			print_result(group->list[i].name, r);
			if (is_expected(group, r))
				continue;
			printf("  UNEXPECTED\n");
			unexpected++;
		}
	}
	if (unexpected)
		printf("\n%u searches did not end as expected\n", unexpected);
	return unexpected ? EXIT_UNEXPECTED : 0;
}

/* ---- one search, by options ---- */

static const struct number {
	const char *name;
	size_t      offset;
	unsigned    lowest, highest;
	const char *help;
} numbers[] = {
	{ "nodes",     offsetof(struct model, nodes),     2, NODES_MAX,       "in the cluster" },
	{ "devices",   offsetof(struct model, devices),   0, DEVICES_MAX,     "quorum devices" },
	{ "ticks",     offsetof(struct model, ticks),     2, TICKS_MAX,       "lease + margin + grace; the margin is one tick" },
	{ "parks",     offsetof(struct model, parks),     0, 1,               "1: a node parks when its lease ends" },
	{ "grace",     offsetof(struct model, grace),     0, TICKS_MAX - 2,   "ticks from there to its end; 0: it stays for ever" },
	{ "rings",     offsetof(struct model, rings),     0, RINGS_MAX,       "new rings, of any nodes" },
	{ "reboots",   offsetof(struct model, reboots),   0, COUNT_MAX,       "nodes that reboot, as quickly as can be" },
	{ "rejoins",   offsetof(struct model, rejoins),   0, COUNT_MAX,       "nodes that undo and join again; with --grace" },
	{ "pauses",    offsetof(struct model, pauses),    0, COUNT_MAX,       "machines that stand still for any time" },
	{ "stalls",    offsetof(struct model, stalls),    0, COUNT_MAX,       "rings in which some nodes store nothing" },
	{ "races",     offsetof(struct model, races),     0, COUNT_MAX,       "for a device, while the ring is whole" },
	{ "alone",     offsetof(struct model, alone),     0, COUNT_MAX,       "takes of a device without the log, for one lease" },
	{ "votes",     offsetof(struct model, votes),     0, VOTES_STEPS_MAX, "nodes that lose their vote, one after the other" },
	{ "late",      offsetof(struct model, late),      0, 1,               "1: confirmations may be late by any time" },
	{ "shorter",   offsetof(struct model, shorter),   0, 1,               "1: takeover_time becomes shorter" },
	{ "one-lost",  offsetof(struct model, one_lost),  0, 1,               "1: begin when node 0 was lost a moment ago" },
	{ "available", offsetof(struct model, available), 0, 1,               "1: search for healthy nodes that end" },
	{ "enough",    offsetof(struct model, enough),    0, 1,               "1: and for so many that the others are no majority" },
	{ "deaths",    offsetof(struct model, deaths),    0, COUNT_MAX,       "nodes that die; with --available" },
};

static void print_help(void)
{
	printf("Usage: lease-model [--long] [--trace] [--states MILLIONS]\n"
	       "       lease-model --OPTION NUMBER ... [--without RULE] ... [--states MILLIONS]\n\n"
	       "Searches all that can happen in a small cluster for a fault of the lease protocol.\n"
	       "Without options of its own it runs the list of searches, with --long the long ones, too.\n\n");
	for (const struct number *n = numbers; n < numbers + ARRAY_SIZE(numbers); n++)
		printf("  --%-16s %u to %-2u  %s\n", n->name, n->lowest, n->highest, n->help);
	printf("\nRules, and what happens without them:\n");
	for (size_t r = 0; r < RULE_COUNT; r++)
		printf("  --without %-16s %s\n", rule_names[r].name, rule_names[r].without);
}

static bool parse_number(const char *option, const char *text, unsigned lowest, unsigned highest, unsigned *ret)
{
	char *end;
	unsigned long value = strtoul(text, &end, 10);

	if (*text < '0' || *text > '9' || *end || value < lowest || value > highest) {
		(void)fprintf(stderr, "lease-model: --%s %s: must be a number from %u to %u\n", option, text, lowest, highest);
		return false;
	}
	*ret = (unsigned)value;
	return true;
}

static bool parse_rule(const char *name, uint32_t *without)
{
	for (size_t r = 0; r < RULE_COUNT; r++)
		if (streq(rule_names[r].name, name)) {
			*without |= 1u << r;
			return true;
		}
	(void)fprintf(stderr, "lease-model: --without %s: there is no such rule; --help lists them\n", name);
	return false;
}

/* Refuses combinations of options that have no effect. */
static const char *find_conflict(const struct model *m)
{
	if (m->rejoins && !m->grace)
		return "--rejoins needs --grace";
	if (m->votes >= m->nodes)
		return "--votes: one node must keep its vote";
	if ((m->deaths || m->enough) && !m->available)
		return "--deaths and --enough need --available 1";
	if (m->grace && (!m->parks || m->ticks < m->grace + 2))
		return "--grace needs --parks 1, and two more --ticks";
	if (m->parks && m->available)
		return "--parks and --available exclude each other: a node that parks does not end by its lease";
	if (m->late && m->available)
		return "--late and --available exclude each other: no datagram is lost or late where availability is searched";
	return NULL;
}

enum { OPTION_HELP = ARRAY_SIZE(numbers), OPTION_LONG, OPTION_TRACE, OPTION_STATES, OPTION_WITHOUT, OPTION_COUNT };

int main(int argc, char **argv)
{
	struct option options[OPTION_COUNT + 1] = {
		[OPTION_HELP] = { "help", no_argument, NULL, OPTION_HELP }, [OPTION_LONG] = { "long", no_argument, NULL, OPTION_LONG },
		[OPTION_TRACE] = { "trace", no_argument, NULL, OPTION_TRACE },
		[OPTION_STATES] = { "states", required_argument, NULL, OPTION_STATES },
		[OPTION_WITHOUT] = { "without", required_argument, NULL, OPTION_WITHOUT },
	};
	struct model model = { .nodes = 3, .ticks = 2, .rings = 2 };
	bool with_long = false, trace = false, is_own = false;
	unsigned millions = STATES, value;
	const char *conflict;
	int option;

	for (int i = 0; i < (int)ARRAY_SIZE(numbers); i++)
		options[i] = (struct option) { numbers[i].name, required_argument, NULL, i };
	while ((option = getopt_long(argc, argv, "", options, NULL)) != -1) {
		bool good = true;

		switch (option) {
		case OPTION_HELP:    print_help(); return 0;
		case OPTION_LONG:    with_long = true; break;
		case OPTION_TRACE:   trace = true; break;
		case OPTION_STATES:  good = parse_number("states", optarg, 1, STATES_MAX, &millions); break;
		case OPTION_WITHOUT: good = is_own = parse_rule(optarg, &model.without); break;
		case '?':            return EXIT_USAGE;
		default:
			good = is_own = parse_number(numbers[option].name, optarg, numbers[option].lowest, numbers[option].highest, &value);
			if (good)
				((uint8_t *)&model)[numbers[option].offset] = (uint8_t)value;
		}
		if (!good)
			return EXIT_USAGE;
	}
	conflict = optind < argc ? "only options are taken; --help lists them" :
		   is_own && (with_long || trace) ? "--long and --trace are for the list of searches" : find_conflict(&model);
	if (conflict) {
		(void)fprintf(stderr, "lease-model: %s\n", conflict);
		return EXIT_USAGE;
	}
	if (is_own) {
		struct result r = search(&model, millions * MILLION, true);

		print_result(NULL, r);
		return r.outcome == ALL_WELL ? 0 : EXIT_UNEXPECTED;
	}
	return run_list(with_long, trace, millions * MILLION);
}

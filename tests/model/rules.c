/* The rules that can be switched off, the table of steps, and the first state of a search. */
#include "steps.h"

#include <stdio.h>

#include "base/macros.h"

const struct rule_name rule_names[RULE_COUNT] = {
	[RULE_LIFE]          = { "1",               "a confirmation for an earlier life of a node counts for this one" },
	[RULE_IN_FORCE]      = { "3",               "a node stops confirming the others when it stores an epoch, not when that is in force" },
	[RULE_RESUME]        = { "3-resume",        "with \"3\": what it stopped to confirm, it never confirms again" },
	[RULE_STOPPED]       = { "4",               "a node is dead without all members having said `stopped`" },
	[RULE_TIME_LEFT]     = { "4-time-left",     "`stopped` tells the age of a promise; the reader subtracts it from its own takeover_time" },
	[RULE_MISSED]        = { "5",               "a ready node that missed an epoch goes on" },
	[RULE_TAKE_OVER]     = { "5-take-over",     "a node takes over an epoch that it was no member of" },
	[RULE_JOINED]        = { "5-joined",        "the disk of a node that is not ready yet does not know which epoch it was a member of" },
	[RULE_START]         = { "6",               "a node that has booted knows of no promise" },
	[RULE_VOTES]         = { "7-votes",         "new votes count at once, though the lease does not hold by them" },
	[RULE_VOTES_OUTSIDE] = { "7-votes-outside", "the next change of votes does not wait for promises to nodes outside the epoch" },
	[RULE_KEY]           = { "7-key",           "a new key counts at once, though the lease does not hold with it" },
	[RULE_KEY_OUTSIDE]   = { "7-key-outside",   "a new key does not wait for promises to nodes outside the epoch" },
	[RULE_KEY_SINCE]     = { "7-key-since",     "who wins a device while the ring is whole forgets keys that were put on meanwhile" },
	[RULE_OWN_SINCE]     = { "7-own-since",     "who takes a device without the log forgets keys that were put on meanwhile" },
	[RULE_PAUSE]         = { "11",              "after a pause a node acts before anybody has confirmed it" },
	[RULE_PARKED_COUNT]  = { "12-count",        "a parked node uses new votes" },
	[RULE_GRACE]         = { "13",              "the data of a node are taken over at the end of its lease" },
	[RULE_GRACE_START]   = { "13-start",        "a node that has booted knows of no grace" },
	[RULE_GRACE_OUTSIDE] = { "13-outside",      "changes of votes and new keys wait for the leases of other nodes, but not for their grace" },
	[RULE_UNDO_DEADLINE] = { "14-deadline",     "a node that undoes what it holds has no second deadline" },
	[RULE_UNDO_FIRST]    = { "14-first",        "it joins again before it has undone all" },
	[RULE_WRITERS]       = { "15",              "the members that store an epoch need not be a majority" },
};

/* ---- the table ---- */

/* Arguments with which a transition is tried: none; one node; two nodes; a set of nodes; one or two nodes and a device. */
enum about { NOTHING, NODE, PAIR, RING, KEY, KEY_PAIR, ABOUT_COUNT };

static const struct transition {
	const char *text;               /* $a, $b: nodes, or a set of nodes; $d: device */
	enum about  about;
	happens    *happens;
} transitions[] = {
	{ "time passes",                                             NOTHING,  time_passes },
	{ "$a confirms a beat of $b",                                PAIR,     beat_confirmed },
	{ "$a confirms a beat of $b; the answer is on its way",      PAIR,     beat_confirmed_late },
	{ "$a confirms an old beat of $b; the answer is on its way", PAIR,     old_beat_confirmed },
	{ "$a reads a confirmation of $b",                           PAIR,     late_confirmation_read },
	{ "$a reads what $b confirmed in an earlier life of $a",     PAIR,     earlier_life_confirmed },
	{ "$a dies",                                                 NODE,     dies },
	{ "$a reboots",                                              NODE,     reboots },
	{ "$a pauses",                                               NODE,     pauses },
	{ "$a goes on after its pause",                              NODE,     goes_on },
	{ "$a ends its incarnation, and begins to undo",             NODE,     begins_undo },
	{ "$a has undone what it held",                              NODE,     ends_undo },
	{ "a ring forms:$a; behind:$b",                              RING,     ring_forms },
	{ "$a proposes an epoch",                                    NODE,     epoch_proposed },
	{ "$a has stored the epoch, and says so",                    NODE,     epoch_stored },
	{ "$a reads the last `stored`: the epoch is in force here",  NODE,     last_stored_read },
	{ "$a reads the last `stopped`",                             NODE,     last_stopped_read },
	{ "$a becomes ready",                                        NODE,     becomes_ready },
	{ "$a counts by the next votes",                             NODE,     votes_change },
	{ "$a takes on the shorter takeover_time",                   NODE,     takeover_time_shorter },
	{ "$a asks for $d",                                          KEY,      device_asked },
	{ "the request of $a for $d is carried out",                 KEY,      device_taken },
	{ "$a takes $d for itself and $b, without the log",          KEY_PAIR, taken_alone },
	{ "$a hears that it has taken $d",                           KEY,      take_heard },
	{ "$a and $b want $d for themselves",                        KEY_PAIR, race_begins },
	{ "all read that $a has won $d",                             KEY,      race_won_read },
	{ "$a puts its key on $d, and says so",                      KEY,      key_put },
	{ "$a counts the key of $b on $d",                           KEY_PAIR, key_counted },
	{ "$a may use its key on $d",                                KEY,      key_usable },
};

void each_step(const struct model *m, const struct state *s, bool (*found)(void *arg, const struct state *next, struct step step),
	       void *arg)
{
	const struct { unsigned a, b, devices; } limits[ABOUT_COUNT] = {
		[NOTHING] = { 1, 1, 1 }, [NODE] = { m->nodes, 1, 1 }, [PAIR] = { m->nodes, m->nodes, 1 },
		[RING] = { 1u << m->nodes, m->stalls ? 1u << m->nodes : 1, 1 },
		[KEY] = { m->nodes, 1, m->devices }, [KEY_PAIR] = { m->nodes, m->nodes, m->devices },
	};
	struct state next = *s;

	for (uint8_t t = 0; t < ARRAY_SIZE(transitions); t++)
		for (uint8_t a = transitions[t].about == RING; a < limits[transitions[t].about].a; a++)
			for (uint8_t b = 0; b < limits[transitions[t].about].b; b++)
				for (uint8_t d = 0; d < limits[transitions[t].about].devices; d++) {
					if (!transitions[t].happens(m, &next, a, b, d))
						continue;
					for (unsigned i = 0; i < m->nodes; i++)
						renew_lease(m, &next, i);
					if (!found(arg, &next, (struct step) { t, a, b, d }))
						return;
					next = *s;
				}
}

void print_step(const struct model *m, struct step step)
{
	const struct transition *t = &transitions[step.transition];

	printf("  ");
	for (const char *c = t->text; *c; c++) {
		if (*c != '$') {
			putchar(*c);
			continue;
		}
		c++;
		if (*c == 'd')
			printf("device %u", step.device);
		else if (t->about != RING)
			printf("node %u", *c == 'a' ? step.a : step.b);
		for (unsigned i = 0; t->about == RING && i < m->nodes; i++)
			if (has(*c == 'a' ? step.a : step.b, i))
				printf(" node %u", i);
	}
	putchar('\n');
}

/* ---- the first state: all nodes are members and have just confirmed each other ---- */

/* Node 0 was lost a moment ago.  Only node 1 had given it a promise just before.  Node 1 has taken the devices, and the others have no keys on
 * them yet. */
static void lose_node_0(const struct model *m, struct state *s)
{
	set rest = all_nodes(m) & ~only(0);

	s->excluded = only(0);
	for (unsigned i = 1; i < m->nodes; i++) {
		struct node *n = &s->node[i];

		n->view = n->epoch = n->seen = n->on_disk = 2;
		n->ring = n->members = n->seen_with = n->on_disk_with = n->confirms = rest;
		n->wait[0] = m->ticks;
		n->confirmed[0] = 0;
		if (i > 1)
			n->promised[0] = s->node[0].confirmed[i] = 0;
		s->node[0].promised[i] = 0;
	}
	for (unsigned d = 0; d < m->devices; d++) {
		s->on_device[d] = only(1);
		s->node[0].key[d].keyed = only(0) | only(1);
		for (unsigned i = 1; i < m->nodes; i++) {
			struct key *key = &s->node[i].key[d];

			key->keyed = only(1);
			key->usable = i == 1;
			key->said = i == 1 ? KEY_DONE : KEY_SILENT;
		}
	}
}

struct state first_state(const struct model *m)
{
	struct state s = { 0 };
	set all = all_nodes(m);

	for (unsigned i = 0; i < m->nodes; i++) {
		struct node *n = &s.node[i];

		n->up = n->ready = n->in_force = n->stored = n->proposed = n->settled = true;
		n->view = n->epoch = n->since = n->seen = n->on_disk = 1;
		n->ring = n->members = n->seen_with = n->on_disk_with = n->confirms = all;
		for (unsigned j = 0; j < m->nodes; j++)
			n->promised[j] = n->confirmed[j] = j == i ? 0 : m->ticks;
		for (unsigned d = 0; d < m->devices; d++)
			n->key[d] = (struct key) { .held = true, .keyed = all, .usable = true, .said = KEY_DONE };
	}
	for (unsigned d = 0; d < m->devices; d++)
		s.on_device[d] = all;
	if (m->one_lost)
		lose_node_0(m, &s);
	for (unsigned i = 0; i < m->nodes; i++)
		renew_lease(m, &s, i);
	return s;
}

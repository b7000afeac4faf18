/* A node that crashes repeatedly disturbs the other nodes each time it joins.  So this module counts its returns.  A return is a start
 * after a crash in which the node joins other nodes that kept running without it.  After too many returns within some minutes, the node does not join
 * after its next crash, but waits for an administrator.  A power cut of the whole site does not count: no node kept running, so none is
 * disturbed, and every node is needed to form the cluster.  The others have kept running if one of them has been a member since an epoch that is on
 * this node's disk.  The list is on that disk, too, and a command on the node ends the quarantine, because the cluster cannot reach a node that is
 * no member.  Simulated clusters switch it off.  Pure: the caller reads and writes the file. */
#pragma once
#include <jansson.h>

#include "base/infrastructure.h"

#define QUARANTINE_DEATHS_DEFAULT  5
#define QUARANTINE_MINUTES_DEFAULT 10

struct quarantine_rule { unsigned deaths, minutes; };           /* deaths 0: never quarantine */
enum quarantine_kind { START_IN_ORDER, START_AFTER_DEATH, START_RETURNED, START_KIND_COUNT };   /* the file has these numbers: never reorder */
struct quarantine_start { int64_t wall_ms; enum quarantine_kind kind; };
struct quarantine {
	bool on;                        /* this node is quarantined; time does not end it, only quarantine_lift() */
	unsigned count;
	struct quarantine_start start[QUARANTINE_DEATHS_MAX + 1];       /* oldest first */
};

/* From the infrastructure table; NULL: the defaults. */
struct quarantine_rule quarantine_rule_of(const json_t *table);
/* text NULL: clusterd stopped cleanly, or never ran.  False: it has invalid lines, which are left out. */
bool  quarantine_read(struct quarantine *q, const char *text);
char *quarantine_text(const struct quarantine *q);              /* caller frees */
/* Adds a start of clusterd.  Returns q->on. */
bool  quarantine_started(struct quarantine *q, struct quarantine_rule rule, int64_t wall_ms);
/* This node joins a cluster that kept running without it.  True: the node had crashed before, so this start counts now, and the file must be
 * written again. */
bool  quarantine_returned(struct quarantine *q);
/* An administrator lifts the quarantine.  This start then counts as one after an orderly stop. */
void  quarantine_lift(struct quarantine *q, int64_t wall_ms);
/* Number of returns that the rule counts at that time. */
unsigned quarantine_deaths(const struct quarantine *q, struct quarantine_rule rule, int64_t wall_ms);

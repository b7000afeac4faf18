/* Turns the journal of a node into a list of events, sorted by time.  Pure. */
#pragma once
#include "base/shapes/cluster.h"
#include "base/shapes/journal.h"

#define TIMELINE_GAP_MS 2000    /* a longer time without an event ends an incident */
#define TIMELINE_SLACK_MS 500   /* the journal and the record of availability may differ so much about one moment */
#define TIMELINE_END(o) ((o)->at + (o)->ms)

/* A struct timeline; the caller decrefs.  entries: of the reply of Journal.  status: for the names.  group: only incidents that affect this group,
 * without the events of other groups; NULL: all incidents. */
json_t *timeline_story(const json_t *entries, const struct status_reply *status, const char *group);

/* Adds "changes" and "after_gap" to an array of facts: those of all incidents, in order. */
void timeline_add_changes(json_t *facts, const struct status_reply *status);
/* Copies the changes of a fact (NULL: none) into states, which has the same form. */
void timeline_apply(json_t *states, const json_t *changes);
/* Whether the node is this machine, or one of its containers. */
bool timeline_is_on(const char *node, const char *machine);

/* An array of struct interruption; the caller decrefs.  facts: with their changes. */
json_t *timeline_interruptions(const json_t *facts);
/* Adds the interruptions that only the record has, and the times before faults were found.  story: its incidents have interruptions. */
void timeline_add_record(json_t *story, const struct availability_reply *record);

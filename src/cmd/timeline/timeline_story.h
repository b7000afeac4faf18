/* Turns the journal of a node into a list of events, sorted by time.  Pure. */
#pragma once
#include <jansson.h>
#include <stdbool.h>

#define TIMELINE_GAP_MS 2000    /* a longer time without an event ends an incident */

/* {"incidents":[{"at":ms,"ms":length,"title":str,"facts":[{"at","delta_ms","kind","group","node","tone","text"}]}]}
 * entries: the reply of Journal.  status: the reply of Status, for the names.  group: only incidents that affect this group, without
 * the events of other groups; NULL: all incidents.  tone: plain, good, bad, dim.  Depending on its kind, a fact also has the parts of its text:
 * state, resource, method, ms, ok, do, why ... */
json_t *timeline_story(const json_t *entries, const json_t *status, const char *group);

/* Adds "changes" to the facts that change a state: {NODE: {"node" | "group G" | "resource R" | "path ADAPTER PEER": state}}.  The state ""
 * removes what was known.  "after_gap" marks a fact before which events are missing.  facts: those of all incidents, in order. */
void timeline_add_changes(json_t *facts, const json_t *status);
/* Copies the changes of the fact into states, which has the same form. */
void timeline_apply(json_t *states, const json_t *fact);
/* Whether the node is this machine, or one of its containers. */
bool timeline_is_on(const char *node, const char *machine);

/* [{"group","cause","from","to","at","ms","decided_at","phases":[{"name","at","ms"}],"methods":[fact]}]; the caller decrefs.  "to" is missing if
 * the journal has no end.  The phases add up to ms: detection, lease, stop, failed, wait, start.  facts: with their changes.
 * "bound" is "at least" or "at most" if the beginning is not known.  The group "" is the whole cluster: it has no phases and no "from", and "to" is
 * its first new member. */
json_t *timeline_interruptions(const json_t *facts);

/* Turns the differences between two states into events with a sentence each; docs/api/README.md lists their kinds.  Pure.
 * Each changes_of_...() returns a new array of events without "n" and "at".  Arguments may be kept by reference, and must not change afterwards. */
#pragma once
#include <jansson.h>
#include <stdint.h>

struct changes;                         /* the last state */
struct changes *changes_new(void);
struct changes *changes_free(struct changes *changes);

/* head: the reply of Status without "groups".  A node that was not a member reports only that it has joined. */
json_t *changes_of_head(struct changes *changes, json_t *head);
/* group: as in Status; taken.  now_ms: monotonic.  report false: only remembers the group. */
struct group_status;
json_t *changes_of_group(struct changes *changes, const struct group_status *group, uint64_t now_ms, bool report);
void changes_forget_group(struct changes *changes, const char *name);
/* Notes the last beat of a node (heard_ms, monotonic).  If the node is declared dead, its groups count as interrupted since then. */
void changes_node_fell_silent(struct changes *changes, const char *node, uint64_t heard_ms);

json_t *changes_of_formation(void);
json_t *changes_of_pause(const char *node, int64_t ms);
json_t *changes_of_methods(const char *node, const json_t *report);     /* report: struct rgm_report as JSON */
json_t *changes_of_commit(const json_t *commit);                        /* an entry of History */

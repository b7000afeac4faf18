/* Tells write_watcher (src/node/writes) which resources to watch, and has their groups bound to this node
 * when it finds their data. */
#pragma once
#include <stdint.h>

struct node;

/* Call it after each event. */
void writers_look(struct node *node);
/* The Stop method of the resource has ended.  False: the cluster must not learn that yet, because the
 * resource may have written data that it does not know of.  methods_go_on() is called when that may have
 * changed. *ticket: 0 at the first call. */
bool writers_are_settled(struct node *node, const char *resource, int64_t *ticket);

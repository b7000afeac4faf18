/* Follows the key files of this node, and finishes a rotation that has begun.  README.md has the rules. */
#pragma once
#include "base/cluster_keys.h"

struct node;
struct key_watch;

/* keys: as they were read at the start.  Never freed. */
struct key_watch *key_watch_new(struct node *node, const struct cluster_keys *keys);
void key_watch_status(const struct key_watch *watch, json_t *status); /* adds the member "key" */

/* Tells a program that runs for long when it must ask clusterd about its resources again. */
#pragma once
#include <jansson.h>
#include <stdint.h>

/* All zeros to begin with. */
struct group_watch {
	struct vl_conn *conn; /* NULL: clusterd tells nothing */
	json_t *groups;
	int64_t retry_ms;
};

/* False: since the last call neither the configuration nor the state of the groups has changed.  Ask after
 * this call, not before it.  Always true while clusterd tells nothing.  other may be NULL. */
bool group_watch_changed(struct group_watch *watch, const char *group, const char *other);
/* For poll(2): readable after a change.  -1: clusterd tells nothing, so the caller must ask in turns. */
int group_watch_fd(const struct group_watch *watch);
void group_watch_done(struct group_watch *watch);

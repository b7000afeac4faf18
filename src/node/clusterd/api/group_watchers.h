/* The method WatchGroups.  Unlike Watch it sends no state and no beats, so a client costs nothing while its
 * groups stay as they are.  Private to src/node/clusterd. */
#pragma once
#include "base/varlink.h"
#include "node/clusterd/api/tracker.h"

struct group_watchers {
	const struct tracker *tracker;
	struct group_watcher *first;
};

void group_watchers_call(struct group_watchers *all, struct vl_call *call, const json_t *params);
void group_watchers_look(const struct group_watchers *all); /* after tracker_look() */

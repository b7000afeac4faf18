#include "node/clusterd/api/group_watchers.h"

#include "base/shapes/cluster.h"

#define GROUPS_MAX 8 /* of one call; each is looked up after each event */

struct group_watcher {
	struct group_watcher *next;
	struct group_watchers *all;
	struct vl_call *call;
	const struct watch_groups_params *params;
	uint64_t fingerprint;
	bool is_due; /* a reply is; one stands for any number of changes */
};

static uint64_t fingerprint_of(const struct group_watcher *watcher)
{
	return tracker_fingerprint(watcher->all->tracker, &watcher->params->groups);
}

static bool next_reply(void *ctx, struct buf *out)
{
	struct group_watcher *watcher = ctx;

	if (!watcher->is_due)
		return false;
	watcher->is_due = false;
	buf_puts(out, "{}");
	return true;
}

static void watcher_gone(void *ctx)
{
	struct group_watcher *watcher = ctx, **at = &watcher->all->first;

	while (*at != watcher)
		at = &(*at)->next;
	*at = watcher->next;
	shape_free(watcher->params);
	free(watcher);
}

void group_watchers_call(struct group_watchers *all, struct vl_call *call, const json_t *json)
{
	static const struct vl_list replies = { next_reply, watcher_gone };
	_cleanup_shape_ const struct watch_groups_params *params = watch_groups_params_read(json);
	struct group_watcher *watcher;

	if (!vl_call_more(call)) {
		vl_error_text(call, "org.varlink.service.ExpectedMore",
			      "WatchGroups has many replies: call it with \"more\"");
		return;
	}
	if (!params->groups.n || params->groups.n > GROUPS_MAX || strlist_has(&params->groups, "")) {
		_cleanup_free_ char *text = xasprintf("give a list of 1 to %d names of groups", GROUPS_MAX);

		vl_error(call, "org.varlink.service.InvalidParameter",
			 ju_pack("{ss,ss}", "parameter", "groups", "message", text));
		return;
	}
	watcher = xcalloc(1, sizeof *watcher);
	*watcher = (struct group_watcher){ all->first, all, call, TAKE_PTR(params), .is_due = true };
	watcher->fingerprint = fingerprint_of(watcher);
	all->first = watcher;
	vl_reply_stream(call, &replies, watcher);
}

void group_watchers_look(const struct group_watchers *all)
{
	for (struct group_watcher *watcher = all->first; watcher; watcher = watcher->next) {
		uint64_t fingerprint = fingerprint_of(watcher);

		if (fingerprint == watcher->fingerprint)
			continue;
		watcher->fingerprint = fingerprint;
		watcher->is_due = true;
		vl_stream_wake(watcher->call);
	}
}

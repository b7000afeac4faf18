#include "api/lib/group_watch.h"

#include <errno.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/varlink.h"

#define CONNECT_MS 1000
#define RETRY_MS   10000

static void disconnect(struct group_watch *watch)
{
	vl_conn_close(TAKE_PTR(watch->conn));
	watch->retry_ms = monotonic_ms() + RETRY_MS;
}

/* The first reply comes when clusterd has begun to watch, so no change gets lost before it. */
static void subscribe(struct group_watch *watch)
{
	_cleanup_free_ char *path = ask_path(PATH_CLUSTERD_SOCK);

	vl_conn_close(TAKE_PTR(watch->conn));
	if (vl_conn_open(path, CONNECT_MS, &watch->conn, NULL) < 0 ||
	    vl_conn_send(watch->conn, ASK_CLUSTER("WatchGroups"), ju_pack("{sO}", "groups", watch->groups),
			 true, NULL) < 0)
		disconnect(watch);
}

bool group_watch_changed(struct group_watch *watch, const char *group, const char *other)
{
	_cleanup_json_ json_t *groups = ju_pack("[s,s]", group, other && *other ? other : group);
	bool changed = false;
	int r;

	if (!json_equal(groups, watch->groups) || (!watch->conn && monotonic_ms() >= watch->retry_ms)) {
		json_decref(watch->groups);
		watch->groups = TAKE_PTR(groups);
		subscribe(watch);
		return true;
	}
	if (!watch->conn)
		return true;
	while ((r = vl_conn_recv(watch->conn, 0, NULL, NULL, NULL, NULL)) == 0)
		changed = true;
	if (r != -ETIMEDOUT)
		disconnect(watch);
	return changed || !watch->conn;
}

int group_watch_fd(const struct group_watch *watch)
{
	return watch->conn ? vl_conn_fd(watch->conn) : -1;
}

void group_watch_done(struct group_watch *watch)
{
	vl_conn_close(TAKE_PTR(watch->conn));
	json_decref(TAKE_PTR(watch->groups));
}

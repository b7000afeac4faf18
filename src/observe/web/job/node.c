/* What only this node knows: why it last gave up, and how full its file systems are. */
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "observe/events/last_panic.h"
#include "observe/web/job/job.h"

static void add_last_entry(json_t *to, const char *name, const char *path)
{
	time_t at = 0;
	_cleanup_free_ char *tail = log_tail(path), *reason = last_reason(tail, &at);

	if (reason)
		ju_set_new(to, name, ju_pack("{sI,ss}", "at", (json_int_t)at * 1000, "reason", reason));
}

struct answer job_node(const struct job *job)
{
	json_t *body = json_object();

	add_last_entry(body, "panic", PATH_PANIC_LOG);
	add_last_entry(body, "rejoin", PATH_REJOIN_LOG);
	return answer_ok(body);
}

/* NULL: nothing is mounted there. */
static json_t *space_of(const char *path)
{
	struct statvfs fs;
	struct statx st;
	json_int_t block;

	if (statx(AT_FDCWD, path, AT_STATX_DONT_SYNC, 0, &st) < 0 ||
	    !(st.stx_attributes & STATX_ATTR_MOUNT_ROOT) || statvfs(path, &fs) < 0)
		return NULL;
	block = (json_int_t)fs.f_frsize;
	return ju_pack("{sI,sI}", "used", (json_int_t)(fs.f_blocks - fs.f_bfree) * block, "available",
		       (json_int_t)fs.f_bavail * block);
}

struct answer job_space(const struct job *job)
{
	struct answer answer = job_call("org.parhelion.Cluster.Status", json_object());
	_cleanup_shape_ const struct status_reply *status = NULL;
	json_t *body;

	if (answer.status != 200)
		return answer;
	status = status_reply_read(answer.body);
	body = json_object();
	FOR_ALL(path, status->declared_paths) {
		json_t *space = space_of(path);

		if (space)
			ju_set_new(body, path, space);
	}
	json_decref(answer.body);
	return answer_ok(body);
}

/* The last output of an application on this node.  It may contain secrets, so only root can read it, and this job stays root.  It needs the role
 * admin, which can run any program as root by a resource anyway.  Paths are made only of names that clusterd has returned. */
#include <fcntl.h>

#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "base/shapes/pmf.h"
#include "base/type_name.h"
#include "base/varlink.h"
#include "observe/web/job/job.h"

#define TAIL_BYTES   8192       /* of each file */
#define PMFD_WAIT_MS 5000

static const char *const log_files[] = { "start_stop_log.txt", SERVER_FILE };

static void add_lines(json_t *lines, const char *text)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, text, "\r\n");
	for (size_t i = 0; i < list.n; i++)
		if (*list.v[i])
			ju_push(lines, ju_string(list.v[i]));
}

static void add_tail(json_t *lines, const char *path)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	off_t from = fd < 0 ? 0 : MAX(lseek(fd, 0, SEEK_END) - TAIL_BYTES, (off_t)0);
	char text[TAIL_BYTES + 1] = "";

	if (fd >= 0 && pread(fd, text, TAIL_BYTES, from) > 0)
		add_lines(lines, from ? text + strcspn(text, "\n") : text);
}

/* pmfd begins each line with its time.  Its own copy of the output is short, and a second late. */
static bool add_kept_output(json_t *lines, const char *group, const char *resource)
{
	_cleanup_free_ char *path = xasprintf(PATH_RESOURCE_LOGS "/%s/%s/" OUTPUT_FILE, group, resource);
	_cleanup_json_ json_t *stamped = json_array();

	add_tail(stamped, path);
	for (size_t i = 0; i < json_array_size(stamped); i++) {
		const char *line = json_string_value(json_array_get(stamped, i));

		add_lines(lines, text_after(line + strspn(line, "0123456789-T:."), "Z ") ?: line);
	}
	return json_array_size(stamped);
}

static void add_journal(json_t *lines, const char *unit)
{
	_cleanup_json_ json_t *said = job_run((const char *const[]){ "journalctl", "--quiet", "--no-hostname", "--lines=100", "--unit", unit, NULL });
	const char *text = ju_str(said, ju_int(said, "exit", 0) ? "stderr" : "stdout", "");
	const char *tail = text + strlen(text) - MIN(strlen(text), (size_t)TAIL_BYTES);

	add_lines(lines, tail > text ? strchr(tail, '\n') ?: tail : tail);
}

static void add_ended_output(json_t *lines, const char *prefix)
{
	_cleanup_json_ json_t *reply = NULL;
	int r = vl_call_sync(PATH_PMFD_SOCK, "org.parhelion.Pmf.LastOutput", ju_pack("{ss}", "prefix", prefix), PMFD_WAIT_MS, &reply, NULL, NULL);
	_cleanup_shape_ const struct pmf_last_output_reply *ended = pmf_last_output_reply_read(r == 0 ? reply : NULL);

	FOR_ALL(said, ended->said)
		add_lines(lines, said);
}

static void add_running_output(json_t *lines, const char *prefix)
{
	_cleanup_json_ json_t *reply = NULL;
	int r = vl_call_sync(PATH_PMFD_SOCK, "org.parhelion.Pmf.Status", ju_pack("{ss,si}", "prefix", prefix, "owner", 0),
			     PMFD_WAIT_MS, &reply, NULL, NULL);
	_cleanup_shape_ const struct pmf_status_reply *status = pmf_status_reply_read(r == 0 ? reply : NULL);

	FOR_ALL(tag, status->tags)
		add_lines(lines, tag->said);
}

/* The other nodes on which the resource is not offline. */
static json_t *other_nodes(const struct get_resource_reply *resource)
{
	json_t *nodes = json_array();

	FOR_ALL(on, resource->nodes)
		if (!streq(on->state, "OFFLINE") && !streq(on->node, resource->self))
			ju_push(nodes, ju_string(on->node));
	return nodes;
}

struct answer job_output(const struct job *job)
{
	struct answer found = job_call("org.parhelion.Cluster.GetResource", json_incref(job->variables));

	if (found.status != 200)
		return found;

	_cleanup_json_ json_t *json = found.body;
	_cleanup_shape_ const struct get_resource_reply *resource = get_resource_reply_read(json);
	const char *group = resource->group, *name = resource->name, *unit = type_name_after(resource->type, VENDOR_SYSTEMD);
	json_t *lines = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(log_files); i++) {
		_cleanup_free_ char *path = xasprintf(PATH_RESOURCE_LOGS "/%s/%s/%s", group, name, log_files[i]);

		add_tail(lines, path);
	}
	if (!add_kept_output(lines, group, name)) {
		_cleanup_free_ char *prefix = xasprintf("%s,%s,", group, name);

		add_ended_output(lines, prefix);
		add_running_output(lines, prefix);
	}
	if (unit)
		add_journal(lines, unit);
	return answer_ok(ju_pack("{ss,so,so}", "node", resource->self, "lines", lines, "elsewhere", other_nodes(resource)));
}

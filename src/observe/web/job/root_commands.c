/* Commands that only root can run.  These jobs stay root, so they read no body, and the words of each command
 * are fixed.  They need the role admin, which can run any program as root by a resource anyway. */
#include "base/shapes/cluster.h"
#include "observe/web/job/job.h"

struct answer job_fence_test(const struct job *job)
{
	const char *node = ju_str(job->variables, "node", "");

	return answer_ok(job_run((const char *const[]){ "clnode", "fence-test", "--", node, NULL }));
}

struct answer job_grow(const struct job *job)
{
	struct answer found = job_call("org.parhelion.Cluster.GetResource", json_incref(job->variables));

	if (found.status != 200)
		return found;

	_cleanup_json_ json_t *json = found.body;
	_cleanup_shape_ const struct get_resource_reply *resource = get_resource_reply_read(json);
	const struct property *path = FIND(resource->properties, name, "MountPoint");

	if (!path)
		return answer_error(409, "The resource %s is not a cluster file system.", resource->name);
	return answer_ok(job_run((const char *const[]){ "cluster", "grow", "--", path->value, NULL }));
}

#include "operations/cluster/busy.h"

#include "base/type_name.h"
#include "core/ops/job_record.h"
#include "databases/core/report.h"

static void add_work(const struct resource_status *resource, const struct resource_on_node *on, json_t *work)
{
	if (text_after(resource->type, JOB_TYPE) &&
	    streq(ju_str(resource->values, "outcome", ""), JOB_RUNNING))
		ju_set_strf(work, ju_str(resource->values, "began", ""), "job %s", resource->name);
	else if (on->values && report_read(on->values).backup_task == TASK_BACKUP)
		ju_set_strf(work, "", "the backup of %s", resource->name);
}

json_t *node_busy_with(const struct status_reply *status, const char *node)
{
	json_t *work = json_object();

	FOR_ALL(group, status->groups)
		FOR_ALL(resource, group->resources)
			FOR_ALL(on, resource->nodes)
				if (resource_runs_on(on) &&
				    streq(status_machine(status, on->node)->name, node))
					add_work(resource, on, work);
	return work;
}

/* The table SERVICE_TABLE.  It is no configuration, so no export has it.
 *
 *     job.RESOURCE    a JobRecord, as JSON
 *     files.GROUP     the id of the bundle of its last sync (src/node/files)
 *     bound.RESOURCE  where it keeps data on one node (core/rgm/bindings.h)
 *     floor.RESOURCE  a position that its primary has acknowledged (core/rgm/record.h)
 *     guard.ID        what ends that node when it hangs (core/rgm/guards.h)
 *
 * A table that is only read may be NULL. */
#pragma once
#include "base/shapes/daemons.h"
#include "core/ccr/ccr.h"

#define FILES_KEY "files."
#define JOB_KEY	  "job."

/* "": the group has had no sync. */
static inline const char *synced_bundle(const json_t *table, const char *group)
{
	return ju_strf(table, "", FILES_KEY "%s", group);
}

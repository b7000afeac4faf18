/* Device groups as the disk sets of a logical host.  The logical host runs where they are. */
#pragma once
#include "cmd/common/client.h"
#include "cmd/hads/hads_client.h"

/* disks: as Disk_groups has them; paths are skipped.  The results are exit codes. */

/* Does each exist, and can it be on all these nodes? */
int disk_sets_check(const struct cmdline *line, const struct hads *hads, const char *disks,
		    const struct strlist *nodes);
/* Gives them the default master and the automatic switchback of a new logical host, in the open batch.
 * Appends the requests that then move them there. */
int disk_sets_adopt(const struct cmdline *line, const struct hads *hads, const char *disks,
		    const struct strlist *nodes, bool switchback, struct requests *moves);
/* Appends the names of those of a logical host. */
void disk_sets_of(const struct logical_host *host, struct strlist *names);
/* The block device that is to have the administrative file system; the caller frees it. */
int disk_set_volume(const struct cmdline *line, const struct hads *hads, const struct logical_host *host,
		    const char *name, char **ret);

/* Which files of a group must be the same on all its nodes, by its properties.  src/node/files reads them. */
#pragma once
#include "core/rgm/model.h"

#define FILES_CHECK	    "files" /* the name of the check, and of the tool that serves it */
#define FILES_EXIT_FOR_GOOD 2	    /* of service_files: a repetition would change nothing */

/* Each node needs its own. */
#define FILES_OF_NODE                                                                               \
	"/boot", "/dev", "/etc/cluster", "/etc/corosync", "/etc/hostname", "/proc", "/run", "/sys", \
		"/var/cluster"

/* How the subjects of that check begin that are no paths.  The status chooses its advice by them. */
#define FILES_IMAGE  "the image "
#define FILES_EDITED "changed "
#define FILES_MISSED "missed the last sync"

bool rg_has_files(const struct rgm_rg *rg);
bool rg_shares_files(const struct rgm_rg *rg); /* they become the common version without a sync */
/* The resource that stands for the group in findings: the service of that name, or else the last one. */
const struct rgm_rs *rg_service(const struct rgm_rg *rg);
/* Checks a value of Compared_files. */
int compared_files_check(const char *paths, struct err *err);

/* A GroupFiles; NULL: no such group.  Caller decrefs. */
json_t *rgm_group_files(const struct rgm *rgm, const char *group);
/* Appends the groups that have files, and this machine in their Nodelist. */
void rgm_groups_with_files(const struct rgm *rgm, struct strlist *ret);
bool rgm_may_run_here(const struct rgm *rgm, const char *group);

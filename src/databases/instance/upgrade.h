/* What a major upgrade needs from a database.  core/major_upgrade.h has its phases, README.md the design.
 *
 *     DATA_DIR.upgrade/data    the spare data: those of the other version.  They swap places with DATA_DIR
 *     DATA_DIR.upgrade/work    scratch files */
#pragma once
#include "databases/core/major_upgrade.h"
#include "databases/instance/database.h"

struct upgrader {
	struct copy_facts (*look)(const struct instance *in, const char *dir);
	pid_t (*begin_job)(struct instance *in, enum upgrade_job job, uint32_t primary, struct err *err);
	int (*run_tool)(struct instance *in, struct err *err); /* the tool "upgrade" */
};

/* ---- upgrade.c ---- */

struct major_upgrade upgrade_read(const struct instance *in);
/* 1: Validate has nothing else to check. */
int upgrade_validate(const struct instance *in, struct err *err);
int upgrade_check_data(const struct instance *in, struct err *err); /* upgrade_check_copy() */
bool upgrade_keeps_old_copy(const struct instance *in, const struct major_upgrade *upgrade);

char *spare_path(const struct instance *in, const char *name); /* "data", "work" or ""; caller frees */
int spare_make_dirs(const struct instance *in, struct err *err);
void spare_remove_dirs(const struct instance *in); /* those that are empty */
int spare_swap(const struct instance *in, struct err *err);
int spare_check_swap(const struct instance *in, struct err *err); /* after spare_make_dirs() */

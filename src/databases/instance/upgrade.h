/* What a major upgrade needs from a database.  core/major_upgrade.h has its phases, README.md the design.
 *
 *     DATA_DIR.upgrade/data    the spare data: those of the other version.  They swap places with DATA_DIR
 *     DATA_DIR.upgrade/work    scratch files */
#pragma once
#include "databases/core/major_upgrade.h"
#include "databases/instance/database.h"

/* A data directory, whether it is in use or spare. */
struct copy_facts {
	int64_t version;   /* 0: there are no data */
	char identity[64]; /* "": no server could start with it */
	int64_t checkpoint;
	bool shut_down; /* cleanly, as a primary */
	bool disabled;	/* by a conversion, whose result shares its files */
};

enum upgrade_job {
	UPGRADE_CONVERT, /* makes spare data of the new version from the data of the stopped primary */
	UPGRADE_ENABLE,	 /* makes the data usable again, after a conversion that was not used */
	UPGRADE_SEED,	/* makes spare data from the tables of this replica and the catalogs of the primary */
	UPGRADE_VACATE, /* makes spare data that have only this node's own files, and so need a copy */
	UPGRADE_DROP,	/* deletes the spare data */
};

struct upgrader {
	struct copy_facts (*look)(const struct instance *in, const char *dir);
	pid_t (*begin_job)(struct instance *in, enum upgrade_job job, uint32_t primary, struct err *err);
	int (*run_tool)(struct instance *in, struct err *err); /* the tool "upgrade" */
};

/* ---- upgrade.c ---- */

struct major_upgrade upgrade_read(const struct instance *in);
/* 1: Validate has nothing else to check. */
int upgrade_validate(const struct instance *in, struct err *err);
/* Fails if an upgrade forbids to answer in an election with these data, or to start a server. */
int upgrade_check_data(const struct instance *in, struct err *err);
bool upgrade_keeps_old_copy(const struct instance *in, const struct major_upgrade *upgrade);

char *spare_path(const struct instance *in, const char *name); /* "data", "work" or ""; caller frees */
int spare_make_dirs(const struct instance *in, struct err *err);
void spare_remove_dirs(const struct instance *in); /* those that are empty */
int spare_swap(const struct instance *in, struct err *err);
int spare_check_swap(const struct instance *in, struct err *err); /* after spare_make_dirs() */

/* A replicated database, as the replies of Config and Status show it.  Pure.  All results are borrowed from
 * these replies; a missing object is an empty record. */
#pragma once
#include "databases/core/report.h"
#include "observe/events/status.h"

#define PRIMARY_TYPE "PARHELION.primary"

struct database_view {
	const struct config_reply *cluster_config;
	const struct status_reply *cluster;
	const struct resource_config *config, *role_config; /* of the instances, of the role */
	const struct resource_status *instances, *role;
	const char *primary; /* node, also that of a standby leader; NULL: there is none */
};

/* False: there is no database of this name.  *ret is set in any case. */
bool database_view_find(const struct config_reply *config, const struct status_reply *status,
			const char *name, struct database_view *ret);

const char *stored_property(const struct resource_config *resource, const char *property);
const char *database_value(const struct database_view *db, const char *property);
const struct group_config *database_group_config(const struct database_view *db, const char *group);
const struct group_status *database_group(const struct database_view *db, const char *group);
const char *database_readers_group(const struct database_view *db);	       /* "": none */
const struct resource_config *database_pooler(const struct database_view *db); /* or an empty record */
bool database_follows(const struct database_view *db);
const char *database_durability(const struct database_view *db); /* the one in force; never AUTO */
bool database_always_waits(const struct database_view *db);	 /* commits, for a replica */
struct major_upgrade database_upgrade(const struct database_view *db);

/* ---- its nodes; NULL is no node ---- */

struct instance_report database_report(const struct database_view *db, const char *node);
bool database_has_member(const struct database_view *db, const char *node);
bool database_is_primary(const struct database_view *db, const char *node);
bool database_is_in_record(const struct database_view *db, const char *node);
bool instance_is_up(const struct database_view *db, const char *node); /* or it starts or stops */
bool instance_is_online(const struct database_view *db, const char *node);
bool instance_is_in_service(const struct database_view *db, const char *node,
			    const struct instance_report *report);
bool instance_can_take_over(const struct database_view *db, const char *node);
size_t database_other_replicas(const struct database_view *db, const char *node); /* that can take over */
/* One that is ready, whose node can take over, with the least lag; NULL: there is no replica.  told: the
 * reply of Explain for the group of the role. */
const char *database_best_replica(const struct database_view *db, const struct explain_reply *told);
/* UPGRADE_STEP_NONE: the instance is down, or has not seen the present phase. */
enum upgrade_step instance_upgrade_step(const struct database_view *db, const char *node);

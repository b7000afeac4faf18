/* The steps of the migration, and what they share.  Private to src/core/migration. */
#pragma once
#include "base/json.h"
#include "core/migration/migration.h"

#define INFRASTRUCTURE "infrastructure"

/* A setting whose missing key has meant `old`. */
struct old_default {
	const char *old;
	const char *value; /* what takes its place; NULL: the key stays out, and so gets today's default */
};
/* Leaves a value that the user has set. */
void migration_replace_default(const struct migration *m, const char *table, const char *key,
			       struct old_default setting);

/* infrastructure.c */
void step_move_disks(const struct migration *m);
void step_cluster_defaults(const struct migration *m);
/* types.c */
struct rt *migration_type(const json_t *table); /* NULL: the table has no valid type; call rt_free() */
void step_refresh_types(const struct migration *m);
void step_complete_types(const struct migration *m);
/* groups.c */
void step_keep_events_off(const struct migration *m);
void step_database_defaults(const struct migration *m);
void step_complete_services(const struct migration *m);

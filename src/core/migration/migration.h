/* Brings the tables that any release has stored to the forms and defaults of this one.  Pure: tables in,
 * tables out, so every node and every command gets the same result.  See README.md.
 *
 * A set of tables is a JSON object {name: content}. */
#pragma once
#include <jansson.h>
#include <stdint.h>

struct ccr;

struct migration {
	json_t *tables;	   /* they are changed in place */
	uint32_t from, to; /* levels */
	/* {name: {path, rtr}}: the types that this software ships; NULL: the tables have them already. */
	const json_t *shipped;
	/* Only for an export: */
	const json_t *present; /* the tables of the cluster; they win over a new default */
	bool has_defaults;     /* it lists defaults, too, so an old default counts as no choice */
};

/* Runs the steps between the two levels.  It cannot fail. */
void migrate(const struct migration *m);
/* The tables of the repository that differ at the level of this software.  Caller decrefs. */
json_t *migration_changes(const struct ccr *ccr, const json_t *shipped);

/* The part of the migration that the membership needs, and so each node runs on its own copy: moves the disks
 * out of the quorum devices.  Returns the table of disks; NULL: there were none.  Caller decrefs. */
json_t *migration_take_disks(json_t *infrastructure);

/* Is it the key of a property that only earlier releases have?  Readers of files skip it. */
bool migration_drops(const char *key);
bool migration_drops_property(const char *of_group);
void migration_drop_keys(json_t *table);

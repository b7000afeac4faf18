/* A whole configuration as an object {TABLE: data}, and the groups, resources and types in it. */
#pragma once
#include "base/buf.h"
#include "base/json.h"
#include "cmd/common/options.h"
#include "core/dev/disktable.h"
#include "core/rgm/rgm.h"
#include "core/rgm/rt.h"

#define INFRASTRUCTURE	 "infrastructure"
#define GROUP_TABLE	 "rgm_rg_"
#define TYPE_TABLE	 "rgm_rt_"
#define SUSPEND_PROPERTY "Suspend_automatic_recovery"

/* The tables of the cluster, and {TABLE: generation}; caller decrefs both.  Returns the exit code. */
#define tables_read(line, ret_tables, ret_generations) \
	tables_read_again(line, NULL, NULL, ret_tables, ret_generations)
/* The same; it shares those that are still as known. */
int tables_read_again(const struct cmdline *line, const json_t *known, const json_t *known_generations,
		      json_t **ret_tables, json_t **ret_generations);

/* Removes the keys that begin with the prefix; from: copies those of another table instead. */
void keys_replace(json_t *data, const json_t *from, const char *prefix_fmt, ...) _printf_(3, 4);

/* ---- types ---- */

/* name: as in a resource, such as "SUNW.gds" or "SUNW.gds:6".  NULL: unknown or damaged.  Caller frees. */
struct rt *tables_type(const json_t *tables, const char *name);
/* The table of a type that Parhelion ships has the text of some release.  Gives it the text that the cluster
 * has (present), else that of the installed file.  Other types stay as they are. */
void type_take_shipped(const char *table, json_t *data, const json_t *present);
void type_set_system(json_t *data, bool system);
/* Do the two tables declare the same type, apart from RT_system? */
bool type_is_same(const json_t *a, const json_t *b);

/* ---- groups ---- */

#define DEVICE_GROUP_TYPE "DCS.devicegroup"
bool group_has_type(const json_t *group, const char *type);
/* The value of a property in this table, or its default. */
const char *group_setting(const json_t *group, const char *property);
const char *resource_setting(const json_t *group, const char *rs, const struct rt_param *param);
char *resource_key(const char *rs, const struct rt_param *param); /* caller frees */

/* ---- nodes and containers ---- */

unsigned node_id_of(const json_t *infrastructure, const char *name); /* 0: unknown */
char *node_name_of(const json_t *infrastructure, unsigned id);	     /* "": unknown; caller frees */

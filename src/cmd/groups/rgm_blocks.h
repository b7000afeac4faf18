/* Blocks of the listings of clresourcetype, clresourcegroup and clresource.  Titles, labels and columns are documented and read by scripts. */
#pragma once
#include "cmd/common/objects.h"

void block_types(const struct type_config_list *types, bool verbose);
/* props: only these properties; empty: those of the level of detail. */
void block_groups(const struct group_config_list *groups, const struct strlist *props, bool verbose);
void block_resources(const struct objects *objects, const struct resource_config_list *resources, const struct strlist *props, bool verbose);

/* Of list -v. */
void table_types(const struct type_config_list *types);
void table_groups(const struct objects *objects, const struct group_config_list *groups);
void table_resources(const struct resource_config_list *resources);
/* For list-props: {name: text}, or only the names.  title: heading of the texts. */
void table_props(const json_t *props, const char *title, bool verbose);

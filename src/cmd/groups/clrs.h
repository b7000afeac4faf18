/* The parts of clresource, clreslogicalhostname and clressharedaddress: tables (clrs.c), listings (clrs_list.c), changes (clrs_change.c).  The three
 * families differ in the resources they show. */
#pragma once
#include "cmd/common/objects.h"

/* The resource type of the family; NULL: all types. */
const char *family_type(const struct cmdline *line);
/* The resources that the operands name; for _cleanup_list_.  Prints an error for each missing one. */
struct resource_config_list resources_picked(const struct cmdline *line, const struct objects *objects, int *ret_code);

int clrs_list(const struct cmdline *line);
int clrs_list_props(const struct cmdline *line);
int clrs_show(const struct cmdline *line);
int clrs_status(const struct cmdline *line);

int clrs_create(const struct cmdline *line);
int clrs_create_address(const struct cmdline *line);
int clrs_delete(const struct cmdline *line);
int clrs_delete_forced(const struct cmdline *line);
int clrs_set(const struct cmdline *line);
int clrs_enable(const struct cmdline *line);
int clrs_disable(const struct cmdline *line);
int clrs_monitor(const struct cmdline *line);
int clrs_unmonitor(const struct cmdline *line);
int clrs_clear(const struct cmdline *line);
int clrs_accept_loss(const struct cmdline *line);

/* Registration files (RTR) of resource types: finds them, and registers types. */
#pragma once
#include <jansson.h>

#include "base/err.h"
#include "cmd/common/options.h"

/* Registers a type from the file, or (file NULL) from the file with its name in the directories of types.  nodes: "n1,n2"; "": all.  Returns the exit
 * code, after an error message if it failed. */
int rtr_register(const struct cmdline *line, const char *type, const char *file, const char *nodes);
/* The same, unless the type is registered.  For types that Sun Cluster registers at installation. */
int rtr_register_once(const struct cmdline *line, const char *type);
/* The table that a registration of the type would create.  The caller frees *ret_table, its name, and decrefs *ret_data, its content. */
int rtr_table(const char *type, char **ret_table, json_t **ret_data, struct err *err);
/* The names of all registration files, sorted by directory. */
void rtr_names(struct strlist *ret);
/* The text of an RTR file as the cluster stores it; caller frees. */
int rtr_file_read(const char *path, char **ret_text, struct err *err);
/* Sun Cluster has this type from the start, so scripts do not register it. */
bool rtr_is_preregistered(const char *type);

/* name=value and comma-separated lists of the command line, as JSON. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

/* Parses NAME=VALUE, NAME+=VALUE and NAME-=VALUE; no other function does.  Returns the value, which points into text, *ret_name (caller frees) and
 * *ret_how: '=', '+' or '-'.  NULL after an error message: the text has another form, or props has the name already. */
const char *pair_read(const struct cmdline *line, char letter, const char *text, const json_t *props, char **ret_name, char *ret_how);
/* Reads all -letter NAME=VALUE[,NAME=VALUE...] into an object.  known: NULL-terminated list of names; NULL: any name.  Returns EXIT_OK, or the exit
 * code after an error message: EXIT_USAGE, EXIT_PROPERTY for an unknown name. */
int props_read(const struct cmdline *line, char letter, const char *const *known, json_t *ret);
/* Links of a node: "10.0.0.3" or "eth1=10.0.0.3", separated by commas.  NULL after an error message. */
json_t *links_json(const struct cmdline *line, char letter);
/* In a list of names, such as Nodelist, drops the blanks beside commas.  The arrays of an agent may need theirs.  Caller frees. */
char *prop_value_clean(const char *name, const char *value);

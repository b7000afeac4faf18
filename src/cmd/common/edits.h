/* Reads NAME=VALUE, NAME+=VALUE and NAME-=VALUE of the command line, and computes the new values. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

/* Returns the present value of a property, and whether it is a list; NULL: there is no such property. */
typedef const char *edit_current_fn(const void *object, const char *name, bool *ret_list);

/* Reads all -letter options into an object {name: new value}.  current NULL: the object is being created, so += and -= are refused.  Returns EXIT_OK,
 * or the exit code after an error message. */
int edits_read(const struct cmdline *line, char letter, edit_current_fn *current, const void *object, json_t *ret);
edit_current_fn group_value, resource_value;    /* object: a struct group_config, a struct resource_config */
/* The list without these items, or with them; caller frees. */
char *list_without(const char *list, const struct strlist *items);
char *list_with(const char *list, const struct strlist *items);

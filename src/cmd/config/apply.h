/* cluster apply: commits the tables of a file. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

int cluster_apply(const struct cmdline *line);
int cluster_import(const struct cmdline *line);         /* import.c */

/* The same for an array of {"table","base","data"|null}.  base: the generation that data was made from.  why: reason for the history when the user
 * gives none. */
int apply_tables(const struct cmdline *line, json_t *wanted /* taken */, const char *why);
/* The same for tables that only add to the configuration.  If one is refused, those before it are undone. */
int apply_tables_or_nothing(const struct cmdline *line, json_t *wanted /* taken */);
/* The same for {TABLE: data}, whatever the generations are.  It prints only failures. */
int apply_tables_silently(const struct cmdline *line, const json_t *tables, bool only_check);

/* cluster apply: commits the tables of a file. */
#pragma once
#include "cmd/config/change.h"

int cluster_apply(const struct cmdline *line);
int cluster_import(const struct cmdline *line);         /* import.c */

/* The same for these tables.  why: reason for the history when the user gives none. */
int apply_tables(const struct cmdline *line, const struct wanted_tables *wanted, const char *why);
/* The same for tables that only add to the configuration.  If one is refused, those before it are undone. */
int apply_tables_or_nothing(const struct cmdline *line, const struct wanted_tables *wanted);
/* The same for {TABLE: data}, whatever the generations are.  It prints only failures. */
int apply_tables_silently(const struct cmdline *line, const json_t *tables, bool only_check);

/* cluster apply: commits the tables of a file. */
#pragma once
#include "cmd/config/change.h"
#include "cmd/config/submit.h"

int cluster_apply(const struct cmdline *line);
int cluster_import(const struct cmdline *line);         /* import.c */

struct application {
	json_t *tables, *bases;         /* {TABLE: data, or null}; {TABLE: the generation that the data was made from} */
	json_t *present, *generations;  /* the same of the cluster, for these tables at least */
	const char *why;                /* reason for the history when the user gives none; NULL: none */
	bool is_export;                 /* the user has given the bases, in a file */
};
int apply_tables(const struct cmdline *line, const struct application *a);

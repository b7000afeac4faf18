/* Repairs of the tables of a node on which clusterd does not run. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

/* Sets the keys of `changes` in a table, as "ccradm recover -o" would.  Returns the exit code. */
int ccradm_override(const struct cmdline *line, const char *table, const json_t *changes);

bool ccradm_clusterd_runs(void);
/* *ret: the data of each table, in the order of their names; caller decrefs, also after a failure.  Returns
 * the exit code. */
int ccradm_read_all_here(const struct cmdline *line, json_t **ret);
/* Replaces the data of a table, with a new generation.  Returns the exit code. */
int ccradm_write_here(const struct cmdline *line, const char *table, json_t *data);

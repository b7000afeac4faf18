/* Repairs of the tables of a node on which clusterd does not run. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

/* Sets the keys of `changes` in a table, as "ccradm recover -o" would.  Returns the exit code. */
int ccradm_override(const struct cmdline *line, const char *table, const json_t *changes);

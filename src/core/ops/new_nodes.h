/* The list of machines that may be added as nodes (scconf -T).  Without a list, any may; "." stands for
 * none. */
#pragma once
#include "base/err.h"
#include "base/json.h"

bool new_nodes_allow(const json_t *table, const char *name);
/* Adds a name to the list, or removes it.  The name "" removes the whole list. */
int new_nodes_change(json_t *table, const char *name, bool add, struct err *err);

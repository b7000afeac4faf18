/* The part of "cluster timers" about pauses and patience. */
#pragma once
#include "base/shapes/cluster.h"

void patience_table_add(const struct status_reply *status, json_t *out);
void patience_table_print(const struct status_reply *status);

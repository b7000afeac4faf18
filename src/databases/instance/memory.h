/* Rule 6: a node that has lost data must know it.  struct memory is in core/facts.h. */
#pragma once
#include "databases/instance/database.h"

void memory_load(struct instance *in);
int memory_save(struct instance *in, const struct memory *memory, struct err *err);
int memory_set_state(struct instance *in, int state, struct err *err);

/* Rule 6: a node that has lost data must know it.  struct memory is in database.h. */
#pragma once
#include "databases/instance/database.h"

void memory_load(struct instance *in);
int memory_save(struct instance *in, const struct memory *memory, struct err *err);
int memory_set_state(struct instance *in, int state, struct err *err);

enum standing {
	STANDING_EMPTY,
	STANDING_UNKNOWN, /* data that this resource has never had */
	STANDING_BROKEN,
	STANDING_BEHIND,
	STANDING_COMPLETE,
};
/* Compares the data with the memory, and brings that up to date.  Unless they are complete, err says why. */
int memory_judge(struct instance *in, struct err *err);

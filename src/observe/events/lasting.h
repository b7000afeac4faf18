/* Makes events of the problems that last, because many problems begin without a failure.  Pure. */
#pragma once
#include "base/shapes/events.h"

struct lasting {
	struct lasting_problem *v;
	size_t n;
};

/* Returns a new array of events of the kind "problem", without "n" and "at".  now_ms: monotonic. */
json_t *lasting_look(struct lasting *lasting, const struct mirror_state *state, uint64_t now_ms);
void lasting_done(struct lasting *lasting);

/* The lag of a replica as a time.  It needs no clock of another node.  Pure. */
#pragma once
#include "base/macros.h"

struct lag_clock {
	struct lag_mark {
		uint64_t received;
		int64_t at_ms;
	} marks[32]; /* the log that is not applied, oldest first */
	size_t count;
	uint64_t applied;
	int64_t moved_ms; /* when it last applied something, or had nothing to apply */
};

void lag_clock_note(struct lag_clock *clock, uint64_t received, uint64_t applied, int64_t now_ms);
/* How long ago the oldest log arrived that is not applied.  A long lag may come out longer than it is. */
int64_t lag_clock_ms(const struct lag_clock *clock, int64_t now_ms);
/* How long the replica has applied nothing, although it had log to apply. */
int64_t lag_clock_stalled_ms(const struct lag_clock *clock, int64_t now_ms);

/* The properties Promotion and Handover of a replicated database: "ID:TIMELINE:TERM".  They tie the terms of
 * its elections to timelines: that term has that timeline, and each later term has one more. */
#pragma once
#include "base/macros.h"

#include <stdint.h>

struct anchor {
	int64_t id; /* 0: there is none */
	int64_t timeline, term;
};

struct anchor anchor_parse(const char *text);
char *anchor_format(struct anchor anchor); /* caller frees */

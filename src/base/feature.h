/* What each level of the cluster brings.  Code asks for a feature, and only features.inc knows its level.
 * Pure.  docs/formats.md lists the rows. */
#pragma once
#include <stdint.h>

struct err;

enum feature {
	FEATURE_NONE, /* every level has it */
#define FEATURE(name, ...) FEATURE_##name,
#include "base/features.inc"
#undef FEATURE
	FEATURE_COUNT
};

bool level_has(int64_t level, enum feature feature);
bool level_has_all(int64_t level);
/* -EPROTO: the level lacks the feature; err has the cure.  what: the subject of that sentence; NULL: the text
 * of the feature. */
int level_require(int64_t level, enum feature feature, const char *what, struct err *err);

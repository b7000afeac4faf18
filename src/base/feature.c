#include "base/feature.h"

#include <errno.h>

#include "base/err.h"

static const struct {
	uint32_t level;
	const char *text;
} rows[FEATURE_COUNT] = {
#define FEATURE(name, level, text, details) [FEATURE_##name] = { level, text },
#include "base/features.inc"
#undef FEATURE
};

bool level_has(int64_t level, enum feature feature)
{
	return level >= rows[feature].level;
}

bool level_has_all(int64_t level)
{
	return level_has(level, FEATURE_COUNT - 1);
}

int level_require(int64_t level, enum feature feature, const char *what, struct err *err)
{
	if (level_has(level, feature))
		return 0;
	return err_set(err, -EPROTO,
		       "%s needs level %u, and the cluster is at level %lld; upgrade all nodes, then run "
		       "scversions -c",
		       what ?: rows[feature].text, rows[feature].level, (long long)level);
}

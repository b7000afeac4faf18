#include "core/health/policy.h"

#include "core/health/fm_action.h"

const struct health_policy policy_of_sun = { .moves_at = FM_IMMEDIATE };

/* What the policies with a judge share.  They differ in how often they probe. */
#define JUDGED                                                                                            \
	.moves_at = FM_COMPLETE / 2, .judges = true, .patience_ms = 3000, .patience_with_data_ms = 10000, \
	.excuse_lasts_ms = 10000, .excuse_limit_ms = 300000, .longest_pause_ms = 3600000,                 \
	.request_share = 100

const struct health_policy policy_of_evidence = {
	JUDGED,
	.least_interval_ms = 1000,
	.longest_interval_ms = 10000,
	.command_share = 1000,
};

/* A move costs little, so it is worth finding a fault early. */
const struct health_policy policy_of_standbys = {
	JUDGED,
	.least_interval_ms = 500,
	.longest_interval_ms = 2000,
	.has_standbys = true,
	.command_share = 100,
};

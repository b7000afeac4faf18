/* The policies of a fault monitor, as data.  Pure. */
#pragma once
#include <stdint.h>

struct health_policy {
	int moves_at; /* the result of one probe, as in fm_action.h, that skips the restarts */
	bool judges;  /* by health.h; else each result goes to fm_action.h.  The rest is only for health.h */

	int64_t patience_ms, patience_with_data_ms; /* the least that an ill service gets */
	int64_t excuse_lasts_ms;		    /* after it was last seen */
	int64_t excuse_limit_ms;		    /* without a good probe; an excuse can be wrong */
	int64_t longest_pause_ms;		    /* between cures that do not help */
	int64_t least_interval_ms, longest_interval_ms;
	bool has_standbys;		  /* the clients can leave without a cure */
	int request_share, command_share; /* probes take one part in so many of the time */
};

extern const struct health_policy policy_of_sun, policy_of_evidence, policy_of_standbys;

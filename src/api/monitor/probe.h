/* The result of one probe. */
#pragma once
#include "core/health/health.h"

#define PROBE_BLIND_TEXT "The probe cannot run; cluster check says why."

struct probe_result {
	enum probe_outcome outcome;
	int weight;	 /* as for scds_fm_action() */
	int detail;	 /* belongs to the type */
	int64_t next_ms; /* the pause before the next one; 0: Thorough_probe_interval */
	char cause[512]; /* for people */
};

/* The socket of a process that runs probes.  It gets a time limit in ms as an int64_t, and answers with a
 * struct probe_result. */
#define PROBER_FD 3

/* The shell of core/health in a fault monitor: collects the evidence, and carries out the verdict. */
#pragma once
#include "api/monitor/monitor.h"
#include "api/monitor/witness.h"

struct judge {
	const struct monitored *service;
	struct health_state health;
	struct health_config config;
	struct witness witness;
	char error[sizeof((struct probe_result *)0)->cause]; /* of the last probe */
	char awaited[256];
	bool has_passed;   /* the last probe */
	bool only_doubts;  /* the report has left the status as it is */
	bool has_reported; /* the status is that of the judge */
	struct health_verdict reported;
	int64_t reported_ms;
	int64_t answered_ms; /* the last look at which it was busy, and clients got answers */
};

void judge_init(struct judge *judge, const struct monitored *service);
/* Forgets what the probes have shown. */
void judge_begin_anew(struct judge *judge);
/* True: the judge sees no trouble, so the status is up to the type. */
bool judge_take_result(struct judge *judge, const struct probe_result *result);
void judge_look(struct judge *judge);
void judge_done(struct judge *judge);

/* A simulated server with the real judge of its health.  It needs no cluster, so tests/unit uses it, too. */
#pragma once
#include "core/health/health.h"

#define PATIENT_STEP_MS 50

enum condition {
	IS_WELL,
	FAILS_ONCE,
	IS_OVERLOADED, /* a request takes up to 20 s, and the workers sleep */
	SHEDS,	       /* 40 % of the requests */
	AWAITS_BACKEND,
	LACKS_NEEDED,
	POLLS_LONG, /* it reads at once, and answers after minutes */
	RECEIVES,   /* it reads under load, and never answers */
	SPINS,
	IS_DEADLOCKED,
	IS_STOPPED,
	IS_BROKEN,
	CONDITION_COUNT
};

struct patient {
	struct health_config config;
	struct health_state health;
	enum condition condition;
	int64_t since_ms; /* of the condition */
	uint64_t dice;
	int64_t probe_limit_ms, probe_needs_ms; /* 0: none runs */
	bool looked_closely, disk_stalls;
	struct health_verdict verdict; /* the last one */
	const struct patient *other;   /* with a hot standby: the other instance */
	bool has_clients;
};

/* As "cluster service add" configures it. */
struct patient patient_new(enum probe_kind kind, int64_t start_ms, uint64_t seed);
void patient_start(struct patient *p, int64_t now_ms, unsigned cures);
void patient_fall(struct patient *p, int64_t now_ms, enum condition condition);
/* True: the judge demands a cure. */
bool patient_step(struct patient *p, int64_t now_ms);

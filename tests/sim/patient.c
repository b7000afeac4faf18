#include "patient.h"

#include "base/macros.h"

#define LIMIT_MS 42000

static int64_t roll(struct patient *p, int64_t sides)
{
	p->dice = p->dice * 6364136223846793005ULL + 1442695040888963407ULL;
	return (int64_t)((p->dice >> 33) % (uint64_t)sides);
}

struct patient patient_new(enum probe_kind kind, int64_t start_ms, uint64_t seed)
{
	return (struct patient){ { &policy_of_evidence, kind, LIMIT_MS, policy_of_evidence.excuse_limit_ms,
				   start_ms, kind == PROBE_CONNECT ? 60000 : 0, 30000 },
				 .dice = seed };
}

void patient_start(struct patient *p, int64_t now_ms, unsigned cures)
{
	health_init(&p->health, now_ms, cures);
	p->probe_limit_ms = 0;
	p->verdict = (struct health_verdict){ 0 };
}

void patient_fall(struct patient *p, int64_t now_ms, enum condition condition)
{
	p->condition = condition;
	p->since_ms = now_ms;
}

static bool is_mute(const struct patient *p)
{
	return p->condition == AWAITS_BACKEND || p->condition == SPINS || p->condition == IS_DEADLOCKED ||
	       p->condition == IS_STOPPED;
}

static bool fails(struct patient *p)
{
	if (p->condition != FAILS_ONCE)
		return p->condition == IS_BROKEN || p->condition == LACKS_NEEDED ||
		       (p->condition == SHEDS && roll(p, 100) < 40);
	p->condition = IS_WELL;
	return true;
}

static bool end_probe(struct patient *p, int64_t now_ms)
{
	int64_t ms = now_ms - p->health.probe.began_ms;
	enum probe_outcome outcome = PROBE_SILENT;

	if (p->config.kind == PROBE_CONNECT)
		outcome = PROBE_PASSED;
	else if (!is_mute(p) && (p->condition != IS_OVERLOADED || ms >= p->probe_needs_ms))
		outcome = fails(p) ? PROBE_FAILED : PROBE_PASSED;
	else if (ms < p->probe_limit_ms)
		return false;
	health_probe_ended(&p->health, &p->config, now_ms, outcome);
	p->probe_limit_ms = 0;
	return outcome == PROBE_PASSED;
}

static struct health_evidence observe(struct patient *p, int64_t now_ms)
{
	enum condition c = p->condition;
	bool suspects = health_suspects(&p->health, &p->config, now_ms);
	struct health_evidence e = { .has_answered = c != RECEIVES, .work = WORK_NONE };

	e.unread = is_mute(p) || c == IS_OVERLOADED || c == RECEIVES
			   ? 1 + (uint32_t)((now_ms - p->since_ms) / 200)
			   : 0;
	e.unanswered_ms = c == POLLS_LONG || c == RECEIVES ? now_ms - p->since_ms + 1 : 0;
	e.is_close = suspects || e.unread;
	e.is_first = e.is_close && !(suspects && p->looked_closely);
	p->looked_closely = e.is_close;
	if (!e.is_close)
		return e;
	e.work = c == IS_STOPPED ? WORK_STOPPED : c == SPINS && !e.is_first ? WORK_FULL : WORK_NONE;
	e.answers = !e.is_first && !is_mute(p) && c != POLLS_LONG && c != RECEIVES &&
		    (c != IS_OVERLOADED || (now_ms / 500) % 3 == 0);
	e.reads = e.answers || (c == RECEIVES && !e.is_first);
	e.awaits_server = c == AWAITS_BACKEND && now_ms >= p->since_ms + 500;
	e.disk_stalls = p->disk_stalls && suspects;
	e.has_clients = p->has_clients;
	e.other_ill_ms = p->other && p->other->health.finding ? p->other->health.trouble_ms + 1 : 0;
	e.has_well_instance = p->other && !e.other_ill_ms;
	e.needed_is_away = c == LACKS_NEEDED && suspects;
	return e;
}

bool patient_step(struct patient *p, int64_t now_ms)
{
	bool has_passed;

	if (now_ms >= health_probe_due(&p->health, &p->config)) {
		p->probe_limit_ms = health_probe_limit_ms(&p->health, &p->config);
		p->probe_needs_ms = 2000 + roll(p, 18000);
		health_probe_began(&p->health, now_ms);
	}
	has_passed =
		p->probe_limit_ms && end_probe(p, now_ms) && !health_suspects(&p->health, &p->config, now_ms);
	if (has_passed || now_ms >= health_look_due(&p->health, &p->config, now_ms)) {
		const struct health_evidence e = observe(p, now_ms);

		p->verdict = health_judge(&p->health, &p->config, now_ms, &e);
		if (p->verdict.action == HEALTH_CURE) {
			health_cure_tried(&p->health, now_ms);
			return true;
		}
	}
	return false;
}

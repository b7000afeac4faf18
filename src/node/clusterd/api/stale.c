#include "node/clusterd/api/stale.h"

enum reason_kind stale_reason(const struct stale_facts *facts)
{
	if (!facts->ready)
		return facts->waiting_for ? REASON_OUTSIDE : REASON_HAS_LEFT;
	if (facts->parked)
		return REASON_PARKED;
	if (facts->unagreed_ms >= STALE_RING_MS)
		return facts->quorate ? REASON_NO_RING : REASON_NO_QUORUM;
	return facts->ring_fails ? REASON_NO_RING : REASON_NONE;
}

json_t *stale_describe(const struct stale_facts *facts)
{
	enum reason_kind kind = stale_reason(facts);

	return kind ? reason_wait(kind, FIELDS(.detail = facts->waiting_for)) : NULL;
}

enum reason_kind stale_refusal(const struct stale_facts *facts, const char *op)
{
	static const char *const of_agents[] = { "control", "status", "record_write" };
	static const char *const about_absent_nodes[] = { "node_confirm_off", "node_maintain",
							  "node_remove" };

	if (!facts->ready || IS_ONE_OF(op, of_agents))
		return REASON_NONE;
	if (facts->parked)
		return REASON_PARKED;
	if (!IS_ONE_OF(op, about_absent_nodes))
		return REASON_NONE;
	return facts->unagreed_ms && !facts->quorate ? REASON_NO_QUORUM : stale_reason(facts);
}

bool stale_is_hiccup(const struct stale_facts *facts, const char *op)
{
	return stale_refusal(facts, op) == REASON_PARKED && facts->parked_ms < STALE_HICCUP_MS;
}

/* The leases of several nodes over a network without loss, for tests that run cmm objects step by step.  Times are in ms. */
#pragma once
#include "core/cmm/cmm.h"

enum { WIRE_NODES = 8 };
typedef bool (*wire_hears_fn)(uint32_t id, uint32_t other);     /* do beats of "other" reach "id"? */

void wire_boot(uint32_t id, uint64_t now_ms);
/* update: from cmm or from an engine. */
#define wire_tell(id, now_ms, cmm, update) \
	wire_tell_news(id, now_ms, cmm, (update)->tell_setting, (update)->tell_members, (update)->tell_count, (update)->acts)
void wire_tell_news(uint32_t id, uint64_t now_ms, const struct cmm *cmm, bool setting, bool members, bool count, bool acts);
const struct cmm_lease *wire_shown(uint32_t id, wire_hears_fn hears);   /* valid until the next call */
/* Sends the due beat, or returns the next report of failfastd in ret_report. */
enum wire_work { WIRE_NOTHING, WIRE_SENT, WIRE_REPORT };
enum wire_work wire_work(uint32_t id, uint64_t now_ms, wire_hears_fn hears, struct lease_report *ret_report);
uint64_t wire_due(uint32_t id);                 /* time of the next beat; UINT64_MAX: none */
uint64_t lease_until(uint32_t id);              /* 0: no lease */
bool     lease_acts(uint32_t id);

#include "unit_wire.h"

#define NS(ms) ((ms) * 1000000ull)

static struct lease leases[WIRE_NODES + 1];

void wire_boot(uint32_t id, uint64_t now_ms) { lease_init(&leases[id], NS(now_ms)); }

void wire_tell_news(uint32_t id, uint64_t now_ms, const struct cmm *cmm, bool tell_setting, bool tell_members, bool tell_count, bool acts)
{
	struct lease_setting setting = cmm_lease_setting(cmm);
	struct lease_members members = cmm_lease_members(cmm);

	if (tell_setting)
		lease_set(&leases[id], NS(now_ms), &setting);
	if (tell_members)
		lease_stop_others(&leases[id], &members);
	if (tell_count)
		lease_recount(&leases[id], NS(now_ms), cmm_lease_count(cmm));
	lease_set_load(&leases[id], LEASE_LOAD_NONE);
	lease_act(&leases[id], acts);
}

const struct cmm_lease *wire_shown(uint32_t id, wire_hears_fn hears)
{
	static struct cmm_lease shown;

	shown = (struct cmm_lease) { .until_ms = lease_until(id), .parks = lease_parks(&leases[id]),
				     .sent_ms = lease_sent_ns(&leases[id]) / 1000000 };
	for (uint32_t other = 1; other <= WIRE_NODES; other++)
		shown.heard_ms[other] = other != id && hears(id, other) ? lease_heard_ns(&leases[id], other) / 1000000 : 0;
	return &shown;
}

enum wire_work wire_work(uint32_t id, uint64_t now_ms, wire_hears_fn hears, struct lease_report *ret_report)
{
	struct lease *lease = &leases[id];

	if (lease_parks(lease))
		(void)lease_judge(lease, NS(now_ms), (char[LEASE_REASON_MAX]) { 0 });
	if (lease_beat_due(lease, NS(now_ms))) {
		lease_begin_beat(lease, NS(now_ms));
		for (uint32_t other = 1; other <= WIRE_NODES; other++) {
			struct lease_beat beat = lease_beat_to(lease, other);

			if (other != id && hears(other, id))
				(void)lease_receive(&leases[other], NS(now_ms), &beat);
		}
		return WIRE_SENT;
	}
	if (!lease_has_news(lease))
		return WIRE_NOTHING;
	*ret_report = lease_report(lease, NS(now_ms));
	return WIRE_REPORT;
}

uint64_t wire_due(uint32_t id)
{
	return leases[id].setting.incarnation ? (leases[id].beat_due_ns + 999999) / 1000000 : UINT64_MAX;
}

uint64_t lease_until(uint32_t id) { return lease_until_ns(&leases[id]) / 1000000; }
bool     lease_acts(uint32_t id)  { return leases[id].acts; }

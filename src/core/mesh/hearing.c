#include "core/mesh/hearing.h"

#include <nettle/memops.h>

#include "base/digest.h"
#include "base/macros.h"

#define MAGIC	      0x50484801u
#define HEAD_BYTES    4
#define REPORT_BYTES  16
#define HAS_LEASE     1
#define HAS_VOTE      2
#define MISSES_BEATS  4
#define BEHIND_MAX    256 /* beats; a fresh report is never so old */
#define PERIOD_MIN_MS 100u
/* The time on the wire is unknown.  Each hop adds this age instead, so a circling report expires. */
#define HOP_MS 10

uint32_t hearing_period_ms(uint32_t beat_ms)
{
	return beat_ms ? (PERIOD_MIN_MS + beat_ms - 1) / beat_ms * beat_ms : PERIOD_MIN_MS;
}

static void keep(struct hearing *hearing, uint32_t id, int64_t made_ns, const struct hearing_report *report)
{
	hearing->report[id] = *report;
	hearing->made_ns[id] = made_ns;
	hearing->present |= node_bit(id);
}

void hearing_set_own(struct hearing *hearing, uint64_t now_ns, uint32_t self,
		     const struct hearing_report *report)
{
	keep(hearing, self, (int64_t)now_ns, report);
}

static int64_t age_ms(const struct hearing *hearing, uint64_t now_ns, uint32_t id)
{
	return ((int64_t)now_ns - hearing->made_ns[id]) / NS_PER_MS;
}

nodeset hearing_fresh(const struct hearing *hearing, uint64_t now_ns, uint32_t beat_ms)
{
	nodeset fresh = 0;

	FOR_EACH_NODE(id, hearing->present)
		if (age_ms(hearing, now_ns, id) < (int64_t)HEARING_LIFE_PERIODS * hearing_period_ms(beat_ms))
			fresh |= node_bit(id);
	return fresh;
}

bool hearing_is_ahead(const struct hearing_report *report, uint64_t beat)
{
	uint16_t ahead = (uint16_t)(report->beat - beat);

	return ahead > HEARING_LATE_BEATS && ahead < UINT16_MAX - BEHIND_MAX;
}

/* ---- the datagram ---- */

static void put(uint8_t *at, size_t bytes, uint64_t value)
{
	for (size_t i = bytes; i-- > 0; value >>= 8)
		at[i] = (uint8_t)value;
}

static uint64_t get(const uint8_t *at, size_t bytes)
{
	uint64_t value = 0;

	for (size_t i = 0; i < bytes; i++)
		value = value << 8 | at[i];
	return value;
}

static void sign(struct lease_key *key, const uint8_t *data, size_t bytes, uint8_t ret[SHA256_DIGEST_SIZE])
{
	hmac_sha256_update(&key->mac, bytes, data);
	hmac_sha256_finish(&key->mac, SHA256_DIGEST_SIZE, ret);
}

size_t hearing_encode(const struct hearing *hearing, struct lease_key *key, uint64_t now_ns, nodeset nodes,
		      uint8_t ret[HEARING_BYTES_MAX])
{
	size_t bytes = HEAD_BYTES;

	put(ret, HEAD_BYTES, MAGIC);
	FOR_EACH_NODE(id, nodes) {
		const struct hearing_report *report = &hearing->report[id];
		uint8_t *at = ret + bytes;

		at[0] = (uint8_t)id;
		at[1] = (uint8_t)((report->has_lease ? HAS_LEASE : 0) | (report->has_vote ? HAS_VOTE : 0) |
				  (report->misses_beats ? MISSES_BEATS : 0));
		put(at + 2, 2, (uint64_t)MIN(age_ms(hearing, now_ns, id), (int64_t)UINT16_MAX));
		put(at + 4, 2, report->watchdog_s);
		put(at + 6, 2, report->beat);
		put(at + 8, 8, report->hears);
		bytes += REPORT_BYTES;
	}
	sign(key, ret, bytes, ret + bytes);
	return bytes + SHA256_DIGEST_SIZE;
}

static void receive_report(struct hearing *hearing, uint64_t now_ns, const uint8_t at[REPORT_BYTES])
{
	int64_t made_ns = (int64_t)now_ns - ((int64_t)get(at + 2, 2) + HOP_MS) * NS_PER_MS;
	const struct hearing_report report = {
		.has_lease = at[1] & HAS_LEASE,
		.has_vote = at[1] & HAS_VOTE,
		.misses_beats = at[1] & MISSES_BEATS,
		.watchdog_s = (uint16_t)get(at + 4, 2),
		.beat = (uint16_t)get(at + 6, 2),
		.hears = get(at + 8, 8),
	};
	uint32_t id = at[0];

	if (id < 1 || id > NODE_ID_MAX)
		return;
	if (!nodeset_has(hearing->present, id) || made_ns > hearing->made_ns[id])
		keep(hearing, id, made_ns, &report);
}

bool hearing_receive(struct hearing *hearing, struct lease_key *key, uint64_t now_ns, const uint8_t *data,
		     size_t bytes)
{
	uint8_t mac[SHA256_DIGEST_SIZE];
	size_t end;

	if (bytes < HEAD_BYTES + sizeof mac || bytes > HEARING_BYTES_MAX || get(data, HEAD_BYTES) != MAGIC)
		return false;
	end = bytes - sizeof mac;
	sign(key, data, end, mac);
	if ((end - HEAD_BYTES) % REPORT_BYTES || !memeql_sec(mac, data + end, sizeof mac))
		return false;
	for (size_t at = HEAD_BYTES; at < end; at += REPORT_BYTES)
		receive_report(hearing, now_ns, data + at);
	return true;
}

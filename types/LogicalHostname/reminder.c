/* A neighbour may miss the announcements of Start and keep its old entry for hours, and another machine may
 * take an address at any time.  So the monitor asks for its addresses and announces them again, for ever.
 * It keeps no packet socket open: with many monitors, each frame of the network would go to all of them. */
#include "LogicalHostname/lh.h"
#include "base/log.h"
#include "base/service_clock.h"

#define FIRST_PAUSE_MS	 5000  /* doubles up to Cheap_probe_interval */
#define CLAIMED_PAUSE_MS 10000 /* RFC 5227: defend an address no more often */
#define ANSWER_MS	 100

struct claim {
	char address[NET_IP_TEXT], by[sizeof "00:00:00:00:00:00"]; /* "": there is none */
};

void lh_reminder_init(struct lh_reminder *r, struct method *m)
{
	bool loaded = method_load(m, NULL) == 0;

	r->longest_pause_ms = MAX(method_int(m, "Cheap_probe_interval", 60), (int64_t)1) * 1000;
	r->longest_pause_ms = MIN(r->longest_pause_ms, (int64_t)INT32_MAX);
	r->pause_ms = MIN((int64_t)FIRST_PAUSE_MS, r->longest_pause_ms);
	r->due_ms = service_clock_ms() + r->pause_ms;
	r->claimed = loaded && json_object_get(m->resource->values, "claimed_by");
}

static bool note_claim(const struct announce_target *target, const uint8_t mac[6], void *ctx)
{
	struct claim *claim = ctx;

	(void)net_ip_text(&target->ip, claim->address);
	text_printf(claim->by, sizeof claim->by, "%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1], mac[2],
		    mac[3], mac[4], mac[5]);
	return false;
}

/* The announcement comes last, because the answer of the other machine may have misled the neighbours. */
static int ask_and_announce(const struct lh_record *record, struct claim *ret, struct err *err)
{
	_cleanup_(announce_freep) struct announce *announce = NULL;
	_cleanup_(net_freep) struct net *net = NULL;
	struct announce_target targets[LH_ADDRESSES_MAX];
	int r = net_new(&net, err);
	size_t n = 0;

	for (size_t i = 0; r == 0 && i < record->n; i++) {
		const struct net_assigned *a = net_find(net, &record->v[i]);
		const struct net_if *on = a ? net_if_find(net, a->ifindex) : NULL;

		if (on)
			targets[n++] = (struct announce_target){ .ip = a->ip, .on = *on };
	}
	r = r ?: announce_new(targets, n, &announce, err);
	if (r < 0)
		return r;
	announce_excuse(announce, note_claim, ret);
	(void)announce_probe(announce, ANSWER_MS, NULL); /* ret has the result */
	announce_send(announce);
	return 0;
}

/* The other values of the resource stay. */
static void publish(const struct method *m, const struct claim *claim)
{
	_cleanup_json_ json_t *values = json_deep_copy(m->resource->values) ?: json_object();
	_cleanup_free_ char *text =
		*claim->by ? xasprintf("Another machine (%s) claims %s.", claim->by, claim->address)
			   : xstrdup("No other machine claims the address any more.");

	json_object_del(values, "claimed");
	json_object_del(values, "claimed_by");
	if (*claim->by) {
		ju_set_str(values, "claimed", claim->address);
		ju_set_str(values, "claimed_by", claim->by);
	}
	method_publish(m, *claim->by ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK, text, NULL, values);
}

bool lh_remind(struct lh_reminder *r, struct method *m, const struct lh_record *record)
{
	bool was_claimed = r->claimed;
	struct claim claim = { 0 };
	struct err err = { 0 };

	if (service_clock_ms() < r->due_ms)
		return false;
	if (ask_and_announce(record, &claim, &err) < 0) {
		log_warn("cannot announce the addresses: %s", err.text);
	} else if ((*claim.by || was_claimed) && method_load(m, NULL) == 0) {
		r->claimed = *claim.by;
		publish(m, &claim);
	}
	r->pause_ms = MIN(r->claimed ? CLAIMED_PAUSE_MS : 2 * r->pause_ms, r->longest_pause_ms);
	r->due_ms = service_clock_ms() + r->pause_ms;
	return was_claimed && !r->claimed;
}

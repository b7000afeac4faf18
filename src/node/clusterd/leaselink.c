#include "node/clusterd/leaselink.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/cluster_keys.h"
#include "base/digest.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/log.h"
#include "node/clusterd/network/announcer.h"
#include "node/failfastd/failfast.h"

#define KEY_LABEL    "parhelion lease 1"        /* for a separate key, so that a packet of corosync is never valid as a beat */
#define WATCH_MS     500u                       /* this process tells failfastd that it is alive, and checks the lease, at least this often */
#define HANG_MS      5000u                      /* failfastd panics this node if clusterd has not reported for this time */
#define STRANGER_MS  10000u                     /* after its last beat; longer than the longest pause between two beats */
#define ANSWER_MS    12u                        /* failfastd waits 10 ms for the other nodes after the lease has expired */
#define END_MS       24u                        /* failfastd then takes up to 20 ms to log the reason and to panic the node */
#define OVER_LOOK_MS 10u                        /* pause between two looks at a lease that is over, on a node that parks */
#define PARK_MS      500u                       /* failfastd hangs if it has not parked the node after this time */

struct leaselink {
	int fd;
	const struct failfast_shown *shown;     /* NULL: no failfastd */
	struct cmm_lease lease;
	bool acts;
	enum lease_load load;                   /* last one sent to failfastd */
	unsigned idle_ms;                       /* for this time the lease is over, and failfastd has done nothing */
	uint64_t idle_sent_ns;                  /* its last beat at the last look */
	uint64_t alive_ms;                      /* when failfastd was last told that this process is alive */
	uint64_t openings;                      /* of the gate, at the last look */
	uint32_t beat_ms;
	struct announcer *announcer;
	char why_unparkable[LEASE_REASON_MAX];
	nodeset nodes, strangers;
	char *addresses;                        /* last ones sent to failfastd */
	uv_poll_t poll;
	uv_timer_t watch;
	uv_timer_t answer;                      /* without failfastd: makes the reports that failfastd would send */
	struct lease_report report;
	leaselink_report_fn on_report;
	leaselink_over_fn over;
	leaselink_long_fn long_packets;
	uint64_t generation;            /* of the table with the addresses */
	nodeset loses_long[FAILFAST_LINKS_MAX]; /* last ones reported */
	void *ctx;
};

/* ---- reading ---- */

/* Converts from CLOCK_MONOTONIC_RAW, in ns. */
static uint64_t to_monotonic_ms(uint64_t raw_ns, uint64_t raw_ms, uint64_t now_ms)
{
	uint64_t ms = raw_ns / 1000000;

	return !ms ? 0 : ms >= raw_ms ? now_ms + (ms - raw_ms) : now_ms > raw_ms - ms ? now_ms - (raw_ms - ms) : 1;
}

static void read_shown(struct leaselink *l)
{
	uint64_t raw_ms = clock_ms(CLOCK_MONOTONIC_RAW), now_ms = clock_ms(CLOCK_MONOTONIC);

	l->lease.parks = atomic_load(&l->shown->parks) && l->load != LEASE_LOAD_UNPARKABLE;
	l->lease.until_ms = to_monotonic_ms(atomic_load(&l->shown->until_ns), raw_ms, now_ms);
	l->lease.sent_ms = to_monotonic_ms(atomic_load(&l->shown->sent_ns), raw_ms, now_ms);
	l->lease.watchdog_lead_ms = l->shown->watchdog_lead_ms;
	l->lease.relayed = atomic_load(&l->shown->hearing.relayed);
	l->lease.ended = atomic_load(&l->shown->ended);
	FOR_EACH_NODE(id, l->nodes) {
		uint64_t back_ns = atomic_load(&l->shown->back_ns[id]);

		l->lease.heard_ms[id] = to_monotonic_ms(atomic_load(&l->shown->heard_ns[id]), raw_ms, now_ms);
		l->lease.pause[id] = (struct cmm_pause) { back_ns, to_monotonic_ms(back_ns, raw_ms, now_ms), atomic_load(&l->shown->pause_ms[id]) };
	}
}

/* The lease of this node expired over_ms ago, and failfastd should panic the node.  This function does it if failfastd fails to: after
 * ANSWER_MS if failfastd has not begun, after END_MS if it has. */
static void check_end(struct leaselink *l, unsigned over_ms)
{
	bool ends = atomic_load(&l->shown->ends);

	if (over_ms >= END_MS && ends)
		l->over(l->ctx, l->shown->why);
	if (over_ms >= ANSWER_MS && !ends)
		l->over(l->ctx, "Failfast: Aborting because the lease of this node is over and \"failfastd\" has not ended it.");
}

const struct cmm_lease *leaselink_show(struct leaselink *l)
{
	if (!l->shown) {
		l->lease.until_ms = clock_ms(CLOCK_MONOTONIC) + 3600000;
		return &l->lease;
	}
	read_shown(l);
	for (unsigned i = 0; l->acts && !l->lease.parks && l->lease.until_ms <= clock_ms(CLOCK_MONOTONIC); i++) {
		check_end(l, i);
		(void)poll(NULL, 0, 1);
		read_shown(l);
	}
	return &l->lease;
}

const char *leaselink_why_unparkable(struct leaselink *l)
{
	if (!l->shown)
		return "failfastd does not run";
	memcpy(l->why_unparkable, l->shown->why_unparkable, sizeof l->why_unparkable - 1);
	return *l->why_unparkable ? l->why_unparkable : NULL;
}

/* ---- telling ---- */

static void told(struct leaselink *l, int r)
{
	if (r == -EAGAIN)
		l->over(l->ctx, "Failfast: Aborting because \"failfastd\" hangs: it does not read its messages.");
	else if (r < 0)
		l->over(l->ctx, "Failfast: Aborting because \"failfastd\" died.");
}

static void read_address(const char *text, struct failfast_node *node, size_t link)
{
	if (inet_pton(AF_INET, text, node->link[link].address) == 1)
		node->link[link].family = AF_INET;
	else if (inet_pton(AF_INET6, text, node->link[link].address) == 1)
		node->link[link].family = AF_INET6;
}

/* Sends the addresses of all nodes to failfastd, if they have changed. */
static void tell_addresses(struct leaselink *l, uint32_t self, const json_t *table)
{
	struct buf all = { 0 };

	for (unsigned pass = 0; pass < 2; pass++) {
		FOR_EACH_NODE(id, l->nodes | node_bit(self)) {
			struct failfast_node node = { .id = id };

			for (size_t k = 0; k < FAILFAST_LINKS_MAX; k++) {
				const char *text = infra_link_complete(table, k) ? infra_link(table, id, k, LINK_ADDRESS) : "";

				read_address(text, &node, k);
				if (pass == 0)
					buf_printf(&all, "%u %s\n", id, text);
			}
			if (pass == 1)
				told(l, failfast_tell_node(l->fd, &node));
		}
		if (l->addresses && all.s && streq(all.s, l->addresses))
			break;
	}
	free(l->addresses);
	l->addresses = buf_take(&all);
}

static void on_watch(uv_timer_t *timer);

static void on_answer(uv_timer_t *timer)
{
	struct leaselink *l = timer->data;

	l->on_report(l->ctx, &l->report);
}

/* Without failfastd every change takes effect at once. */
static void answer_self(struct leaselink *l, const struct cmm *cmm, const struct engine_update *u)
{
	if (u->tell_members)
		l->report.epoch = cmm_lease_members(cmm).epoch;
	if (u->tell_count)
		l->report.counted = cmm_lease_count(cmm)->number;
	if ((u->tell_members || u->tell_count) && l->report.epoch)
		uv_timer_start(&l->answer, on_answer, 0, 0);
}

void leaselink_take(struct leaselink *l, const struct cmm *cmm, const json_t *table, uint64_t generation, const struct engine_update *u)
{
	if (!l->shown) {
		answer_self(l, cmm, u);
		return;
	}
	if (u->load != l->load)
		told(l, failfast_tell_load(l->fd, u->load));
	l->load = u->load;
	if (u->tell_setting) {
		struct lease_setting setting = cmm_lease_setting(cmm);

		l->nodes = setting.nodes;
		l->beat_ms = setting.beat_ms;
		told(l, failfast_tell_setting(l->fd, &setting));
	}
	/* A private network may have come or gone, although the nodes are the same. */
	if (u->tell_setting || generation != l->generation)
		tell_addresses(l, cmm_lease_setting(cmm).self, table);
	l->generation = generation;
	if (u->tell_members) {
		struct lease_members members = cmm_lease_members(cmm);

		told(l, failfast_tell_members(l->fd, &members));
	}
	if (u->tell_count)
		told(l, failfast_tell_count(l->fd, cmm_lease_count(cmm)));
	if (u->acts != l->acts) {
		told(l, failfast_tell_acts(l->fd, u->acts));
		if (uv_is_active((uv_handle_t *)&l->watch))     /* not after leaselink_stop() */
			uv_timer_start(&l->watch, on_watch, 0, 0);
	}
	l->acts = u->acts;
}

/* ---- events ---- */

static void look_at_paths(struct leaselink *l)
{
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++) {
		nodeset now = atomic_load(&l->shown->loses_long[i]), changed = now ^ l->loses_long[i];

		FOR_EACH_NODE(id, changed)
			l->long_packets(l->ctx, i, id, nodeset_has(now, id));
		l->loses_long[i] = now;
	}
}

static void look_for_strangers(struct leaselink *l)
{
	uint64_t raw_ms = clock_ms(CLOCK_MONOTONIC_RAW);
	nodeset now = 0;

	FOR_EACH_NODE(id, l->acts ? ~l->nodes : 0) {
		uint64_t heard_ms = atomic_load(&l->shown->stranger_ns[id]) / 1000000;

		now |= heard_ms && heard_ms + STRANGER_MS > raw_ms ? node_bit(id) : 0;
	}
	FOR_EACH_NODE(id, now & ~l->strangers)
		log_tagged("Cluster.CMM", LOG_ERR, "Node %u was removed, but runs the cluster software; it may be part of a second cluster", id);
	l->strangers = now;
}

bool leaselink_holds_data(const struct leaselink *l) { return l->load != LEASE_LOAD_NONE; }
nodeset leaselink_strangers(const struct leaselink *l) { return l->strangers; }
const struct failfast_shown *leaselink_shown(const struct leaselink *l) { return l->shown; }
void leaselink_set_outside(struct leaselink *l, nodeset outside) { l->lease.outside = outside; }

static void look_at_gate(struct leaselink *l)
{
	uint64_t openings = atomic_load(&l->shown->openings);

	if (openings != l->openings && l->acts)
		announcer_start(l->announcer);
	l->openings = openings;
}

/* The lease of a node that parks is over.  failfastd must park the node, and then go on with its beats.  This counts looks, not the clock, so
 * that a pause of the machine does not look like a hanging failfastd. */
static void check_parked(struct leaselink *l)
{
	uint64_t sent_ns = atomic_load(&l->shown->sent_ns);
	bool parked = atomic_load(&l->shown->parked);

	l->idle_ms = parked && sent_ns != l->idle_sent_ns ? 0 : l->idle_ms + OVER_LOOK_MS;
	l->idle_sent_ns = sent_ns;
	if (l->idle_ms <= PARK_MS + (parked ? l->beat_ms : 0))
		return;
	l->over(l->ctx, atomic_load(&l->shown->ends) ? l->shown->why
			: parked ? "Failfast: Aborting because this node is parked and \"failfastd\" hangs."
				 : "Failfast: Aborting because the lease of this node is over and \"failfastd\" has not ended it.");
}

/* Runs again at the latest when the lease expires: if failfastd hangs, this process must panic the node then. */
static void on_watch(uv_timer_t *timer)
{
	struct leaselink *l = timer->data;
	uint64_t now_ms = clock_ms(CLOCK_MONOTONIC), until_ms;

	if (!l->alive_ms || now_ms >= l->alive_ms + WATCH_MS / 4) {
		told(l, failfast_alive(l->fd, (now_ms + HANG_MS) * 1000000));
		l->alive_ms = now_ms;
	}
	until_ms = leaselink_show(l)->until_ms;
	look_at_paths(l);
	look_for_strangers(l);
	look_at_gate(l);
	if (l->acts && until_ms <= now_ms) {
		check_parked(l);
		uv_timer_start(&l->watch, on_watch, OVER_LOOK_MS, 0);
		return;
	}
	l->idle_ms = 0;
	uv_timer_start(&l->watch, on_watch, l->acts ? MIN(until_ms - now_ms, WATCH_MS) : WATCH_MS, 0);
}

static void on_readable(uv_poll_t *handle, int status, int events)
{
	struct leaselink *l = handle->data;
	struct lease_report report;
	int r = 0;

	(void)status;
	(void)events;
	while (uv_is_active((uv_handle_t *)handle) && (r = failfast_read_report(l->fd, &report)) > 0)   /* a report may lead to leaselink_stop() */
		l->on_report(l->ctx, &report);
	told(l, r);
}

/* ---- life ---- */

static void derive_key(const struct pmf_key *cluster_key, uint8_t ret[LEASE_KEY_BYTES])
{
	struct hmac_sha256_ctx mac;

	hmac_sha256_set_key(&mac, cluster_key->len, cluster_key->bytes);
	hmac_sha256_update(&mac, strlen(KEY_LABEL), (const uint8_t *)KEY_LABEL);
	hmac_sha256_finish(&mac, LEASE_KEY_BYTES, ret);
}

void leaselink_tell_keys(struct leaselink *l, const struct cluster_keys *keys, uint64_t number)
{
	struct failfast_keys message = { .number = number };

	derive_key(&keys->own, message.own);
	derive_key(keys->other.len ? &keys->other : &keys->own, message.other);
	told(l, failfast_tell_keys(l->fd, &message));
	explicit_bzero(&message, sizeof message);
}

int leaselink_new(uv_loop_t *loop, int fd, const struct pmf_key *cluster_key, leaselink_report_fn report, leaselink_over_fn over,
		  leaselink_long_fn long_packets, void *ctx, struct leaselink **ret, struct err *err)
{
	struct leaselink *l = xcalloc(1, sizeof *l);
	uint8_t key[LEASE_KEY_BYTES];
	int r;

	*l = (struct leaselink) { .fd = fd, .on_report = report, .over = over, .long_packets = long_packets, .ctx = ctx };
	l->load = LEASE_LOAD_UNPARKABLE;
	l->poll.data = l->watch.data = l->answer.data = l;
	uv_timer_init(loop, &l->answer);
	*ret = l;
	if (fd < 0)
		return 0;
	derive_key(cluster_key, key);
	r = failfast_show(fd, &l->shown, err);
	if (r < 0)
		return r;
	told(l, failfast_tell_key(fd, key));
	explicit_bzero(key, sizeof key);
	l->announcer = announcer_new(loop);
	uv_poll_init(loop, &l->poll, fd);
	uv_poll_start(&l->poll, UV_READABLE, on_readable);
	uv_timer_init(loop, &l->watch);
	uv_timer_start(&l->watch, on_watch, 0, 0);
	return 0;
}

void leaselink_stop(struct leaselink *l)
{
	if (!l->shown)
		return;
	l->acts = false;
	uv_poll_stop(&l->poll);
	uv_timer_stop(&l->watch);
}

#include "observe/events/mirror.h"

#include <errno.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "observe/events/feed.h"
#include "observe/events/replica.h"

#define RETRY_MS    500
#define SILENCE_MS  (3 * FEED_BEAT_MS)  /* without a reply, clusterd counts as hung */
#define GATHER_MS   20                  /* changes within this time give one state */
#define STATE_SHARE 5                   /* in a large cluster states come less often, so that they take at most 1/5 of the time */

struct mirror {
	struct mirror_config config;
	struct vl_client *client;       /* NULL: not connected */
	struct replica *replica;
	const struct mirror_state *state;
	uv_timer_t connection, gather;  /* connection: the next try, or the limit of silence */
	uint64_t next_state_ms;         /* the earliest time for on_state */
	bool     begun;                 /* a state has arrived before */
	unsigned open_handles;
};

static void tell_state(uv_timer_t *timer)
{
	struct mirror *m = timer->data;
	uint64_t began_ns = uv_hrtime();
	_cleanup_shape_ const struct mirror_state *before = m->state;

	m->state = replica_state(m->replica);
	if (m->config.on_state && (m->client || !json_equal(before->json, m->state->json)))
		m->config.on_state(m->config.ctx, m->state);
	m->next_state_ms = uv_now(timer->loop) + (uv_hrtime() - began_ns) * STATE_SHARE / 1000000;
}

static void state_changed(struct mirror *m)
{
	uint64_t now_ms = uv_now(m->config.loop);

	if (!uv_is_active((uv_handle_t *)&m->gather))
		uv_timer_start(&m->gather, tell_state, MAX(m->next_state_ms, now_ms + GATHER_MS) - now_ms, 0);
}

static void on_connect(uv_timer_t *timer);

static void disconnect(struct mirror *m, const char *why)
{
	replica_invalidate(m->replica, why);
	vl_client_free(TAKE_PTR(m->client));
	uv_timer_start(&m->connection, on_connect, RETRY_MS, 0);
	state_changed(m);
}

static void on_hung(uv_timer_t *timer) { disconnect(timer->data, "clusterd does not answer"); }

/* This process may have been stopped itself.  Then replies wait in the socket, so the loop gets time to read them. */
static void on_silence(uv_timer_t *timer) { uv_timer_start(timer, on_hung, RETRY_MS, 0); }

static void on_reply(void *ctx, const char *error, json_t *json, bool continues)
{
	struct mirror *m = ctx;
	const struct mirror_config *c = &m->config;
	_cleanup_shape_ const struct watch_reply *reply = watch_reply_read(json);

	if (!continues) {
		disconnect(m, ju_str(json, "message", error && !streq(error, "org.parhelion.Disconnected") ? error : "clusterd has stopped"));
		return;
	}
	uv_timer_start(&m->connection, on_silence, SILENCE_MS, 0);
	if (replica_apply(m->replica, reply, realtime_ms()))
		state_changed(m);
	if (reply->has.begin)
		uv_timer_stop(&m->gather);
	if (reply->complete) {        /* the state comes before the events that follow it */
		if (m->begun && c->on_reset)
			c->on_reset(c->ctx);
		m->begun = true;
		uv_timer_stop(&m->gather);
		tell_state(&m->gather);
	}
	if (reply->has.event && c->on_event)
		c->on_event(c->ctx, &reply->event);
	if (reply->has.receipt && c->on_receipt)
		c->on_receipt(c->ctx, &reply->receipt);
}

static void on_connect(uv_timer_t *timer)
{
	struct mirror *m = timer->data;
	struct err err = { 0 };
	int r = vl_client_new(timer->loop, path_state(PATH_CLUSTERD_SOCK), &m->client, &err);

	if (r < 0) {
		disconnect(m, r == -ENOENT || r == -ECONNREFUSED ? "clusterd is not running" : err.text);
		return;
	}
	vl_client_call(m->client, "org.parhelion.Cluster.Watch", NULL, true, on_reply, m);
	uv_timer_start(timer, on_silence, SILENCE_MS, 0);
}

const struct mirror_state *mirror_state(const struct mirror *m) { return m->state; }

struct mirror *mirror_new(const struct mirror_config *config)
{
	struct mirror *m = xcalloc(1, sizeof *m);

	*m = (struct mirror) { .config = *config, .replica = replica_new(), .connection.data = m, .gather.data = m, .open_handles = 2 };
	m->state = replica_state(m->replica);
	uv_timer_init(config->loop, &m->connection);
	uv_timer_init(config->loop, &m->gather);
	on_connect(&m->connection);
	return m;
}

static void on_closed(uv_handle_t *handle)
{
	struct mirror *m = handle->data;

	if (--m->open_handles == 0)
		free(m);
}

struct mirror *mirror_free(struct mirror *m)
{
	if (!m)
		return NULL;
	vl_client_free(m->client);
	replica_free(m->replica);
	shape_free(m->state);
	uv_close((uv_handle_t *)&m->connection, on_closed);
	uv_close((uv_handle_t *)&m->gather, on_closed);
	return NULL;
}

/* Clients that wait for the death or the end of a tag, or watch it. */
#include "base/json.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/tag.h"

struct waiter {
	struct waiter *next;
	struct tag *tag; /* NULL after the answer */
	struct vl_call *call;
	enum waiter_type type;
	struct pmf_limit limit;
};

static void waiter_release(uv_handle_t *handle)
{
	free(handle->data);
}

static void waiter_unlink(struct waiter *w)
{
	for (struct waiter **p = &w->tag->waiters; *p; p = &(*p)->next)
		if (*p == w) {
			*p = w->next;
			break;
		}
	w->tag = NULL;
	uv_close((uv_handle_t *)&w->limit, waiter_release);
}

static void waiter_caller_gone(struct vl_call *call, void *ctx)
{
	waiter_unlink(ctx);
}

static void waiter_expired(uv_timer_t *timer)
{
	struct waiter *w = timer->data;

	vl_reply(w->call, ju_pack("{s:b}", "expired", 1));
	waiter_unlink(w);
}

void waiter_add(struct tag *tag, struct vl_call *call, enum waiter_type type, int64_t wait_ms)
{
	struct waiter *w = xcalloc(1, sizeof *w);
	int r;

	w->tag = tag;
	w->call = call;
	w->type = type;
	w->next = tag->waiters;
	tag->waiters = w;
	w->limit.timer.data = w;
	r = uv_timer_init(tag->pmf->loop, &w->limit.timer);
	assert(r == 0);
	if (wait_ms > 0)
		pmf_limit_start(&w->limit, waiter_expired, (uint64_t)wait_ms);
	vl_call_on_close(call, waiter_caller_gone, w);
}

json_t *tag_event_json(const struct tag *tag, const char *event, int status)
{
	return ju_pack("{s:s, s:s, s:i, s:i}", "event", event, "tag", tag->name, "pid", (int)tag->pid,
		       "status", status);
}

void waiters_publish(struct tag *tag, const char *event, int status)
{
	for (struct waiter *w = tag->waiters; w; w = w->next)
		if (w->type == WAIT_WATCH)
			vl_reply_continues(w->call, tag_event_json(tag, event, status));
}

void waiters_wake(struct tag *tag, enum waiter_type type)
{
	for (struct waiter *w = tag->waiters, *next; w; w = next) {
		next = w->next;
		if (w->type != type)
			continue;
		vl_reply(w->call, type == WAIT_WATCH ? tag_event_json(tag, "gone", 0)
						     : ju_pack("{s:b}", "expired", 0));
		waiter_unlink(w);
	}
}

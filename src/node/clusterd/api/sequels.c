#include "node/clusterd/api/sequels.h"

#include <errno.h>
#include <unistd.h>

#include "base/log.h"
#include "base/portable.h"
#include "node/clusterd/api/api.h"

#define EARLY_MS 1000 /* the deadline of the sender has begun before its request arrived */

struct sequel {
	struct sequel *next; /* in the list of a request, or of the node */
	struct node *node;
	pid_t sender;
	int pidfd; /* -1: the sender has ended */
	uv_poll_t ended;
	uv_timer_t now; /* in the place of `ended`, without a pidfd */
	char *key, *by;
	struct sequel_steps steps;
	bool undoes; /* a failure does not stop it, because an undo also names objects that were never made */
	uint64_t expires_ms; /* 0: never */
};

static void sequel_free(uv_handle_t *handle)
{
	struct sequel *s = handle->data;

	closep(&s->pidfd);
	json_decref(s->steps.requests);
	json_decref(s->steps.undo);
	free(s->key);
	free(s->by);
	free(s);
}

static void sequel_close(struct sequel *s)
{
	uv_close(s->pidfd < 0 ? (uv_handle_t *)&s->now : (uv_handle_t *)&s->ended, sequel_free);
}

static void unlist(struct sequel *s)
{
	struct sequel **at = &s->node->sequels;

	while (*at != s)
		at = &(*at)->next;
	*at = TAKE_PTR(s->next);
}

static void send_next(struct sequel *s)
{
	_cleanup_json_ json_t *request = json_incref(json_array_get(s->steps.requests, 0));
	struct node *node = s->node;

	unlist(s);
	if (s->expires_ms && uv_now(node->loop) >= s->expires_ms) {
		sequel_close(s);
		return;
	}
	s->expires_ms = 0;
	s->steps.has_begun = true;
	json_array_remove(s->steps.requests, 0);
	log_notice("a command of %s has ended before its last request, so this node %s %s", s->by,
		   s->undoes ? "takes back" : "goes on with", s->key);
	api_submit(node, (struct client){ .sequels = s }, request, s->by);
}

static void on_sender_ended(uv_poll_t *poll, int status, int events)
{
	uv_poll_stop(poll);
	send_next(poll->data);
}

static void on_now(uv_timer_t *timer)
{
	send_next(timer->data);
}

void sequel_add(struct sequel **list, struct node *node, pid_t sender, const char *key,
		struct sequel_steps steps, const char *by, int64_t wait_ms)
{
	bool is_empty = !json_array_size(steps.requests) && !json_array_size(steps.undo);
	int pidfd = is_empty ? -1 : pidfd_open(sender, 0);
	struct sequel *s;

	if (is_empty || (pidfd < 0 && errno != ESRCH)) {
		json_decref(steps.requests);
		json_decref(steps.undo);
		return;
	}
	s = xcalloc(1, sizeof *s);
	*s = (struct sequel){ *list,	     node, sender, pidfd, .key = xstrdup(key), .by = xstrdup(by),
			      .steps = steps };
	if (pidfd < 0)
		(void)uv_timer_init(node->loop, &s->now);
	else
		(void)uv_poll_init(node->loop, &s->ended, pidfd);
	s->expires_ms =
		wait_ms > 0 ? uv_now(node->loop) + (uint64_t)(wait_ms - MIN(wait_ms / 4, (int64_t)EARLY_MS))
			    : 0;
	s->ended.data = s->now.data = s;
	*list = s;
}

void sequels_settle(struct sequel *list, bool has_succeeded)
{
	for (struct sequel *s; (s = list);) {
		list = s->next;
		if (!has_succeeded && !s->undoes) {
			json_decref(s->steps.requests);
			s->steps.requests = s->steps.has_begun ? TAKE_PTR(s->steps.undo) : NULL;
			s->undoes = true;
		}
		if (!json_array_size(s->steps.requests)) {
			sequel_close(s);
			continue;
		}
		s->next = s->node->sequels;
		s->node->sequels = s;
		if (s->pidfd < 0)
			(void)uv_timer_start(&s->now, on_now, 0, 0);
		else
			(void)uv_poll_start(&s->ended, UV_READABLE, on_sender_ended);
	}
}

bool sequel_cancel(struct node *node, pid_t sender, const char *key)
{
	for (struct sequel *s = node->sequels; s; s = s->next)
		if (s->sender == sender && streq(s->key, key)) {
			unlist(s);
			sequel_close(s);
			return true;
		}
	return false;
}

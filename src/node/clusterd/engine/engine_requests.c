/* Requests of the clients on this node, on their way to the president and back. */
#include "node/clusterd/engine/engine.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/shapes/daemons.h"
#include "core/ops/ops.h"
#include "node/clusterd/engine/engine_state.h"
#include "scha_err.h"

#define PENDING_MAX 1024 /* open requests of this node's clients; further ones are refused */
/* A request is given to at most this many presidents: it may be the reason why they crash. */
#define PRESIDENTS_MAX 2
#define GIVEN_UP                                                                                           \
	"two presidents of the cluster failed while they worked on this request, so it is not given to a " \
	"third one; read their "                                                                           \
	"last log messages and check what is already done before you try again"

struct pending {
	struct pending *next;
	char id[64];
	int64_t client;
	json_t *request;
	char *by;
	unsigned presidents; /* that have got it */
};

static void drop(struct pending **at)
{
	struct pending *p = *at;

	*at = p->next;
	json_decref(p->request);
	free(p->by);
	free(p);
}

void engine_forget_requests(struct engine *e)
{
	while (e->pending)
		drop(&e->pending);
}

static void answer(int64_t client, int64_t code, const char *text, struct engine_update *u)
{
	core_push(&u->answer, client_answer_json(&(struct client_answer){
				      .client = client, .code = code, .text = text }));
}

void engine_answer_client(struct engine *e, const struct core_answer *given, struct engine_update *u)
{
	struct pending **at = &e->pending;

	while (*at && !streq((*at)->id, given->id))
		at = &(*at)->next;
	if (!*at)
		return;
	core_push(&u->answer, client_answer_json(&(struct client_answer){
				      .client = (*at)->client,
				      .code = given->code,
				      .text = given->text,
				      .tool_output = given->tool_output,
				      .results = given->results,
				      .outcome = given->has.outcome ? given->outcome : NULL }));
	drop(at);
}

/* Only the first president may withdraw a request.  A later one does not know what has been done for it. */
static void ask_president(struct engine *e, struct pending *p)
{
	json_t *m = ops_request_message(p->request, p->id, p->by, cmm_membership(e->cmm)->president);

	if (p->presidents++)
		(void)json_object_del(m, "wait_ms");
	else if (json_object_get(m, "wait_ms"))
		ju_set_int(m, "sent", e->context.clock_ms);
	rgm_request_sent(e->rgm, m);
	engine_say_in_order(e, m);
}

void engine_resend_requests(struct engine *e, struct engine_update *u)
{
	uint32_t president = cmm_membership(e->cmm)->president;

	if (!engine_is_ready(e) || president == e->last_president || !president)
		return;
	e->last_president = president;
	for (struct pending *p = e->pending, *next; p; p = next) {
		next = p->next;
		if (p->presidents >= PRESIDENTS_MAX)
			engine_answer_client(
				e,
				&(struct core_answer){ .id = p->id, .code = SCHA_ERR_FAIL, .text = GIVEN_UP },
				u);
		else
			ask_president(e, p);
	}
}

void engine_request(struct engine *e, struct engine_time now, int64_t client, const json_t *request,
		    const char *by, struct engine_update *u)
{
	_cleanup_shape_ const struct client_request *asked = client_request_read(request);
	struct pending **tail = &e->pending, *p;
	struct err err = { 0 };
	size_t count = 0;

	for (; *tail; tail = &(*tail)->next)
		count++;
	engine_begin_event(e, now, u);
	if (!engine_is_ready(e) || count >= PENDING_MAX) {
		_cleanup_free_ char *waiting = cmm_waiting_for(e->cmm);
		_cleanup_free_ char *text =
			waiting	    ? xasprintf("this node is not a member of the cluster: %s", waiting)
			: e->leaves ? xstrdup("the cluster is being shut down")
				    : xstrdup("too many requests at once; try again");

		answer(client, SCHA_ERR_RECONF, text, u);
		return;
	}
	/* A president of the last release could not say why. */
	if (ops_need_level(asked->op, cmm_level(e->cmm), &err) < 0) {
		answer(client, SCHA_ERR_STATE, err.text, u);
		return;
	}
	p = *tail = xcalloc(1, sizeof *p);
	*p = (struct pending){ .client = client,
			       .request = json_incref((json_t *)request),
			       .by = xstrdup(by) };
	(void)snprintf(p->id, sizeof p->id, "%u-%" PRIu64 "-%" PRIu64, e->self, e->config.incarnation,
		       ++e->request_counter);
	ask_president(e, p);
	engine_finish_event(e, now, u);
}

/* Returns the place of the request; it is empty if that has ended. */
static struct pending **withdraw(struct engine *e, int64_t client)
{
	struct pending **at = &e->pending;

	while (*at && (*at)->client != client)
		at = &(*at)->next;
	if (*at && (*at)->presidents == 1)
		engine_say_in_order(e, ops_withdraw_message((*at)->id));
	return at;
}

void engine_withdraw(struct engine *e, struct engine_time now, int64_t client, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	(void)withdraw(e, client);
	engine_finish_event(e, now, u);
}

void engine_client_gone(struct engine *e, struct engine_time now, int64_t client, struct engine_update *u)
{
	struct pending **at;

	engine_begin_event(e, now, u);
	at = withdraw(e, client);
	if (*at)
		drop(at);
	engine_finish_event(e, now, u);
}

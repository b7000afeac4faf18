/* Requests of the clients on this node, on their way to the president and back. */
#include "node/clusterd/engine.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "core/ops/ops.h"
#include "node/clusterd/engine_state.h"
#include "scha_err.h"

#define PENDING_MAX 1024 /* open requests of this node's clients; further ones are refused */
/* A request is given to at most this many presidents: it may be the reason why they crash. */
#define PRESIDENTS_MAX 2
#define GIVEN_UP                                                                                           \
	"two presidents of the cluster failed while they worked on this request, so it is not given to a " \
	"third one; read their "                                                                           \
	"last log messages and check what is already done before you try again"

void engine_answer_client(struct engine *e, const char *id, int64_t code, const char *text,
			  struct engine_update *u)
{
	const json_t *p = json_object_get(e->pending, id);

	if (!p)
		return;
	core_push(&u->answer, ju_pack("{sI,sI,ss}", "client", (json_int_t)ju_int(p, "client", 0), "code",
				      (json_int_t)code, "text", text));
	json_object_del(e->pending, id);
}

static void ask_president(struct engine *e, const char *id, const json_t *request, const char *by)
{
	engine_say_in_order(e, ops_request_message(request, id, by, cmm_membership(e->cmm)->president));
}

void engine_resend_requests(struct engine *e, struct engine_update *u)
{
	uint32_t president = cmm_membership(e->cmm)->president;
	const char *id;
	json_t *p;
	void *tmp;

	if (!engine_is_ready(e) || president == e->last_president || !president)
		return;
	e->last_president = president;
	json_object_foreach_safe(e->pending, tmp, id, p) {
		int64_t presidents = ju_int(p, "presidents", 0);

		if (presidents >= PRESIDENTS_MAX) {
			engine_answer_client(e, id, SCHA_ERR_FAIL, GIVEN_UP, u);
			continue;
		}
		ju_set_int(p, "presidents", presidents + 1);
		ask_president(e, id, ju_obj(p, "request"), ju_str(p, "by", ""));
	}
}

void engine_request(struct engine *e, struct engine_time now, int64_t client, const json_t *request,
		    const char *by, struct engine_update *u)
{
	struct err err = { 0 };
	char id[64];

	engine_begin_event(e, now, u);
	if (!engine_is_ready(e) || json_object_size(e->pending) >= PENDING_MAX) {
		_cleanup_free_ char *waiting = cmm_waiting_for(e->cmm);
		_cleanup_free_ char *text =
			waiting	    ? xasprintf("this node is not a member of the cluster: %s", waiting)
			: e->leaves ? xstrdup("the cluster is being shut down")
				    : xstrdup("too many requests at once; try again");

		core_push(&u->answer, ju_pack("{sI,si,ss}", "client", (json_int_t)client, "code",
					      SCHA_ERR_RECONF, "text", text));
		return;
	}
	if (ops_need_level(ju_str(request, "op", ""), cmm_level(e->cmm), &err) <
	    0) { /* an older president could not say why */
		core_push(&u->answer, ju_pack("{sI,si,ss}", "client", (json_int_t)client, "code",
					      SCHA_ERR_STATE, "text", err.text));
		return;
	}
	(void)snprintf(id, sizeof id, "%u-%" PRIu64 "-%" PRIu64, e->self, e->config.incarnation,
		       ++e->request_counter);
	ju_set_new(e->pending, id,
		   ju_pack("{sI,sO,ss,si}", "client", (json_int_t)client, "request", (json_t *)request, "by",
			   by, "presidents", 1));
	ask_president(e, id, request, by);
	engine_finish_event(e, now, u);
}

void engine_client_gone(struct engine *e, int64_t client)
{
	const char *id;
	json_t *p;
	void *tmp;

	json_object_foreach_safe(e->pending, tmp, id, p)
		if (ju_int(p, "client", 0) == client)
			json_object_del(e->pending, id);
}

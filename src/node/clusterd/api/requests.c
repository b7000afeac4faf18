/* The method Request.  A request goes into the log, and is answered when it is done. */
#include <errno.h>

#include "base/log.h"
#include "base/plain.h"
#include "base/secret.h"
#include "base/shapes/cluster.h"
#include "base/type_name.h"
#include "core/ops/ops.h"
#include "node/clusterd/api/api.h"
#include "node/clusterd/api/own_values.h"
#include "node/clusterd/api/sequels.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "scha_err.h"

#define MESSAGE_MAX 2000 /* bytes */
#define SEQUEL_MAX  64
#define CONTINUES   "continues" /* a note in the parameters: they have taken the place of a sequel */
#define ANSWER_MS   1000	/* a request is withdrawn so early that its client still learns of it */

static struct client *client_take(struct node *node, int64_t token, const struct vl_call *call)
{
	for (struct client **at = &node->clients; *at; at = &(*at)->next) {
		struct client *c = *at;

		if (call ? c->call != call : c->token != token)
			continue;
		*at = c->next;
		return c;
	}
	return NULL;
}

/* A request with a sequel still needs its answer. */
static void on_gone(struct vl_call *call, void *ctx)
{
	struct node *node = ctx;
	struct client *c = client_take(node, 0, call);
	struct engine_update u;

	if (!c)
		return;
	c->call = NULL;
	if (c->sequels || c->continues) {
		c->next = node->clients;
		node->clients = c;
		if (c->continues)
			return;
		engine_withdraw(node->engine, node_time(node), c->token, &u);
	} else {
		engine_client_gone(node->engine, node_time(node), c->token, &u);
		free(c);
	}
	node_take(node, &u);
}

static bool has_succeeded(const struct client_answer *answer)
{
	FOR_EACH_READ(part_result, part, answer->results)
		if (part->code)
			return false;
	return answer->code == SCHA_ERR_NOERR;
}

void api_answer(struct node *node, const struct client_answer *answer)
{
	_cleanup_free_ struct client *c = client_take(node, answer->client, NULL);

	if (!c)
		return;
	sequels_settle(c->sequels, has_succeeded(answer));
	if (!c->call)
		return;
	if (answer->code == SCHA_ERR_NOERR && (answer->tool_output || answer->results))
		vl_reply(c->call, ju_pack("{sO*,sO*}", "tool_output", answer->tool_output, "results",
					  answer->results));
	else if (answer->results || answer->has.outcome)
		vl_error(c->call, API_REFUSED,
			 ju_pack("{sI,ss,sO*,ss*}", "code", (json_int_t)answer->code, "message", answer->text,
				 "results", answer->results, "outcome",
				 answer->has.outcome ? answer->outcome : NULL));
	else if (answer->code == SCHA_ERR_NOERR)
		vl_reply(c->call, *answer->text ? request_reply_json(
							  &(struct request_reply){ .warning = answer->text })
						: NULL);
	else if (answer->code == OPS_WITHDRAWN)
		vl_error(c->call, "org.parhelion.Cluster.Withdrawn",
			 withdrawn_error_json(&(struct withdrawn_error){ .code = SCHA_ERR_TIMEOUT,
									 .message = answer->text }));
	else
		api_refuse(c->call, answer->code, answer->text);
}

/* Works on this node only, without the cluster, because a quarantined node is not a member. */
static void unquarantine(struct node *node, struct vl_call *call, const char *name)
{
	int r;

	if (rgm_node_id(engine_rgm(node->engine), name) != node->self) {
		_cleanup_free_ char *text = xasprintf(
			"a quarantined node is outside the cluster: run this command on %s itself", name);

		api_refuse(call, SCHA_ERR_NODE, text);
		return;
	}
	if (!node->starts.on) {
		api_refuse(call, SCHA_ERR_STATE, "this node is not quarantined");
		return;
	}
	r = quarantine_file_lift(node);
	if (r < 0) {
		_cleanup_free_ char *text =
			xasprintf("the disk of this node cannot be written: %s", strerror(-r));

		api_refuse(call, SCHA_ERR_FAIL, text);
		return;
	}
	log_notice("not quarantined any more; joining the cluster");
	node_join(node);
	vl_reply(call, NULL);
}

/* Does the request change the configuration of the cluster itself?  Then its secrets must not get into the
 * log. */
static bool is_about_cluster(const struct client_request *request)
{
	return ops_changes_cluster(request->op) || streq(request->table, "infrastructure");
}

/* The types of types/databases, also without their vendor.  In Sun Cluster their Connect_string is
 * USER/PASSWORD. */
static bool takes_password_file(const char *type)
{
	static const char *const types[] = { "oracle", "oracle_server", "sybase" };
	const char *base = type_name_after(type, "SUNW") ?: type;
	_cleanup_free_ char *name = xstrndup(base, strcspn(base, ":"));

	return IS_ONE_OF(name, types);
}

/* The type of an OCF agent has no property for a password.  But a request is in the journal before the RGM
 * refuses it. */
static int refuse_ocf_secrets(struct node *node, const struct client_request *request, struct err *err)
{
	json_t *const kinds[] = { request->props, request->ext, request->any }, *value;
	const char *name;

	FOR_EACH_READ(client_request, step, ju_arr(request->json, "steps"))
		if (refuse_ocf_secrets(node, step, err) < 0)
			return -EPERM;
	if (secret_refuse(ju_obj(request->tables, "infrastructure"), err) < 0)
		return -EPERM;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		json_object_foreach(kinds[i], name, value) {
			bool is_login =
				strieq(name, "Connect_string") && strchr(json_string_value(value) ?: "", '/');

			if (!is_login && !secret_is_ocf_parameter(name))
				continue;
			_cleanup_json_ json_t *json =
				rgm_resource_json(engine_rgm(node->engine), request->rs, NULL, 0);
			_cleanup_shape_ const struct get_resource_reply *rs = get_resource_reply_read(json);
			_cleanup_free_ char *type =
				type_name_canonical(request->has.type ? request->type : rs->type);

			if (is_login && takes_password_file(type))
				return err_set(err, -EPERM,
					       "all roles can read Connect_string, so give only the user "
					       "there, and write the password into Password_file");
			if (!is_login && type_name_after(type, VENDOR_OCF))
				return err_set(err, -EPERM, SECRET_ADVICE, name, name);
		}
	}
	return 0;
}

static int refuse_secrets(struct node *node, const struct client_request *request, struct err *err)
{
	return is_about_cluster(request) ? secret_refuse(request->json, err)
					 : refuse_ocf_secrets(node, request, err);
}

/* The history shows these texts on the terminals of other users.  text NULL: sets nothing. */
static void set_plain_text(json_t *request, const char *key, const char *text)
{
	_cleanup_free_ char *plain = text ? plain_text(text) : NULL;

	if (plain)
		ju_set_str(request, key, plain);
}

/* A request that waits for the end of a hiccup. */
struct paused {
	uv_timer_t timer;
	struct node *node;
	struct vl_call *call;
	json_t *params;
	char *user;
};

static void submit_request(struct node *node, struct vl_call *call, json_t *json, const char *user);

static void on_paused_gone(struct vl_call *call, void *ctx)
{
	((struct paused *)ctx)->call = NULL;
}

static void on_pause_over(uv_handle_t *timer)
{
	struct paused *p = timer->data;

	if (p->call) {
		vl_call_on_close(p->call, NULL, NULL);
		submit_request(p->node, p->call, p->params, p->user);
	}
	json_decref(p->params);
	free(p->user);
	free(p);
}

static void on_pause_timer(uv_timer_t *timer)
{
	uv_close((uv_handle_t *)timer, on_pause_over);
}

/* True: the request is submitted again later. */
static bool pause_request(struct node *node, struct vl_call *call, json_t *params, const char *op,
			  const char *user)
{
	_cleanup_free_ char *waiting = NULL;
	struct stale_facts facts = watch_stale_facts(node, &waiting);
	struct paused *p;

	if (!stale_is_hiccup(&facts, op))
		return false;
	p = xcalloc(1, sizeof *p);
	*p = (struct paused){ .node = node,
			      .call = call,
			      .params = json_incref(params),
			      .user = xstrdup(user),
			      .timer.data = p };
	vl_call_on_close(call, on_paused_gone, p);
	uv_timer_init(node->loop, &p->timer);
	uv_timer_start(&p->timer, on_pause_timer, STALE_HICCUP_MS / 10, 0);
	return true;
}

void api_submit(struct node *node, struct client client, const json_t *request, const char *by)
{
	struct client *c = xcalloc(1, sizeof *c);
	struct engine_update u;

	*c = client;
	c->token = ++node->client_counter;
	c->next = node->clients;
	node->clients = c;
	if (c->call && !vl_call_oneway(c->call))
		vl_call_on_close(c->call, on_gone, node);
	engine_request(node->engine, node_time(node), c->token, request, by, &u);
	node_take(node, &u);
}

/* Adds what the history and the president need to know of the caller. */
static json_t *for_engine(struct node *node, const struct rgm *rgm, const struct request_params *params,
			  const struct client_request *request)
{
	json_t *copy = json_copy(request->json);

	set_plain_text(copy, "cmd", params->has.cmd ? params->cmd : request->has.cmd ? request->cmd : NULL);
	set_plain_text(copy, "message", request->has.message ? request->message : NULL);
	ju_set_int(copy, "run", params->run);
	set_plain_text(copy, "method_of", methods_group_of(node, params->method));
	if (rgm_self(rgm) != node->self)
		ju_set_int(copy, "as", rgm_self(rgm));
	return copy;
}

static json_t *all_for_engine(struct node *node, const struct rgm *rgm, const struct request_params *params,
			      const json_t *requests)
{
	json_t *all = json_array();

	FOR_EACH_READ(client_request, next, requests)
		ju_push(all, for_engine(node, rgm, params, next));
	return all;
}

static struct client client_of(struct node *node, const struct rgm *rgm, struct vl_call *call,
			       const struct request_params *params, const char *by)
{
	struct client client = { .call = call, .continues = ju_bool(params->json, CONTINUES, false) };

	FOR_ALL(sequel, params->sequels) {
		struct sequel_steps steps = { all_for_engine(node, rgm, params, sequel->requests),
					      all_for_engine(node, rgm, params, sequel->undo),
					      client.continues };

		sequel_add(&client.sequels, node, vl_call_peer(call)->pid, sequel->key, steps, by,
			   params->wait_ms);
	}
	return client;
}

static void submit_request(struct node *node, struct vl_call *call, json_t *json, const char *user)
{
	_cleanup_shape_ const struct request_params *params = request_params_read(json);
	_cleanup_shape_ const struct client_request *request = client_request_read(params->request);
	bool of_agent = streq(request->op, "control") || streq(request->op, "status");
	const struct rgm *rgm = api_rgm_of_call(node, call, params->zone, of_agent ? request->rs : NULL);
	_cleanup_json_ json_t *copy = NULL;
	_cleanup_free_ char *by = NULL, *waiting = NULL;
	struct err err = { 0 };

	if (!rgm)
		return;
	if (refuse_secrets(node, request, &err) < 0) {
		api_refuse(call, SCHA_ERR_PROP, err.text);
		return;
	}
	if (streq(request->op, "node_unquarantine")) {
		unquarantine(node, call, request->node);
		return;
	}
	waiting = quarantine_file_waiting_for(node);
	if (waiting) {
		api_refuse(call, SCHA_ERR_RECONF, waiting);
		return;
	}
	if (pause_request(node, call, json, request->op, user) ||
	    api_refuse_if_stale(call, node, request->op))
		return;
	copy = for_engine(node, rgm, params, request);
	if (params->wait_ms > 0)
		ju_set_int(copy, "wait_ms", params->wait_ms - MIN(params->wait_ms / 4, (int64_t)ANSWER_MS));
	by = xasprintf("%s@%s", user, rgm_node_name(rgm, rgm_self(rgm)));
	api_submit(node, client_of(node, rgm, call, params, by), copy, by);
}

/* A request that waits until its fence passwords are in the store for secrets. */
struct storing {
	struct node *node;
	struct vl_call *call;
	json_t *params;
	char *user;
};

static void on_storing_gone(struct vl_call *call, void *ctx)
{
	(void)call;
	((struct storing *)ctx)->call = NULL;
}

static void on_stored(void *ctx, json_t *request, const char *error)
{
	struct storing *s = ctx;

	if (s->call)
		vl_call_on_close(s->call, NULL, NULL);
	if (s->call && !request)
		api_refuse(s->call, SCHA_ERR_PROP, error);
	if (s->call && request) {
		json_object_set(s->params, "request", request);
		submit_request(s->node, s->call, s->params, s->user);
	}
	json_decref(s->params);
	free(s->user);
	free(s);
}

static void handle_request(struct node *node, struct vl_call *call, const struct request_params *params,
			   const char *user)
{
	_cleanup_shape_ const struct client_request *request = client_request_read(params->request);
	struct storing *s;

	if (!secrets_are_in(request)) {
		submit_request(node, call, params->json, user);
		return;
	}
	s = xcalloc(1, sizeof *s);
	*s = (struct storing){
		.node = node, .call = call, .params = api_without_secrets(params->json), .user = xstrdup(user)
	};
	if (!params->has.cmd) {
		_cleanup_shape_ const struct request_params *hidden = request_params_read(s->params);
		_cleanup_shape_ const struct client_request *shown = client_request_read(hidden->request);

		ju_set_str(s->params, "cmd", shown->cmd);
	}
	vl_call_on_close(call, on_storing_gone, s);
	secrets_take_out(node->loop, ccr_table(engine_ccr(node->engine), "infrastructure"), request->json,
			 on_stored, s);
}

/* A request that waits until the name of its user is looked up.  The history of the configuration records
 * that name. */
struct nameless {
	struct node *node;
	struct vl_call *call;
	const struct request_params *params;
	struct name_question *question;
};

static void nameless_free(struct nameless *n)
{
	shape_free(n->params);
	free(n);
}

static void on_nameless_gone(struct vl_call *call, void *ctx)
{
	struct nameless *n = ctx;

	(void)call;
	names_forget(n->question);
	nameless_free(n);
}

static void on_name(void *ctx, const char *name)
{
	struct nameless *n = ctx;

	vl_call_on_close(n->call, NULL, NULL);
	handle_request(n->node, n->call, n->params, name);
	nameless_free(n);
}

/* The table of requests (src/core/ops/table.c) has the right that each request needs. */
static bool may_ask(const struct node *node, struct vl_call *call, const json_t *json)
{
	_cleanup_shape_ const struct client_request *request = client_request_read(json);
	enum op_right right;
	struct err err = { 0 };

	if (ops_check(json, &right, &err) < 0)
		api_refuse(call, SCHA_ERR_INVAL, err.text);
	else if (strlen(request->message) > MESSAGE_MAX)
		api_refuse(call, SCHA_ERR_INVAL,
			   "the message for the history is too long: use 2000 bytes at most");
	else if (right == OP_CONFIGURES && vl_call_peer(call)->role < VL_ADMIN)
		vl_error_text(call, "org.varlink.service.PermissionDenied",
			      "this needs root or a member of the group cluster-admin");
	else if (vl_call_peer(call)->role < VL_ADMIN &&
		 request_replaces_own_values(engine_rgm(node->engine), json))
		vl_error_text(call, "org.varlink.service.PermissionDenied",
			      "the cluster acts on the values of this resource, so setting them needs root "
			      "or a member of the group cluster-admin");
	else
		return true;
	return false;
}

/* A sequel gets no help with secrets, so it may have none. */
static bool may_ask_next(struct node *node, struct vl_call *call, const json_t *requests)
{
	struct err err = { 0 };

	FOR_EACH_READ(client_request, next, requests) {
		if (!may_ask(node, call, next->json))
			return false;
		if (json_array_size(requests) > SEQUEL_MAX || secrets_are_in(next) ||
		    refuse_secrets(node, next, &err) < 0) {
			api_refuse(call, SCHA_ERR_INVAL, "a sequel has 64 requests at most, and no secret");
			return false;
		}
	}
	return true;
}

void api_request(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct request_params *params = request_params_read(json);
	struct node *node = ctx;
	uid_t uid = vl_call_peer(call)->uid;
	bool continues = false;
	struct nameless *n;

	FOR_ALL(sequel, params->sequels)
		continues |= sequel_cancel(node, vl_call_peer(call)->pid, sequel->key);
	ju_set_bool(params->json, CONTINUES, continues);
	if (!may_ask(node, call, params->request))
		return;
	FOR_ALL(sequel, params->sequels)
		if (!may_ask_next(node, call, sequel->requests) || !may_ask_next(node, call, sequel->undo))
			return;
	if (uid == 0) {
		_cleanup_free_ char *person = plain_text(params->person),
				    *by = xasprintf("root (%.64s)", person);

		handle_request(node, call, params, *person ? by : "root");
		return;
	}
	n = xcalloc(1, sizeof *n);
	*n = (struct nameless){ .node = node, .call = call, .params = TAKE_PTR(params) };
	vl_call_on_close(call, on_nameless_gone, n);
	n->question = names_ask_user(node->names, uid, on_name, n);
}

/* The socket of clusterd: docs/api/org.parhelion.Cluster.varlink.  Queries are answered at once from the state of the engine.
 * Requests that change something go into the log, and are answered when they are done. */
#include "base/type_name.h"
#include "node/clusterd/node.h"
#include "node/clusterd/api/output_filter.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/engine/status.h"

#include <errno.h>
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/secret.h"
#include "base/shapes/cluster.h"
#include "core/ccr/history.h"
#include "cluster_varlink.h"
#include "core/ops/ops.h"
#include "scha_err.h"

#define REFUSED   "org.parhelion.Cluster.Refused"
#define NOT_FOUND "org.parhelion.Cluster.NotFound"
#define MESSAGE_MAX 2000        /* bytes */

struct client { struct client *next; int64_t token; struct vl_call *call; };

/* sc_zonesd runs as root, so it says with the parameter "without_role" whether its own caller has no role. */
bool api_hides_output(const struct node *node, const struct vl_call *call, const json_t *params)
{
	return streq(infra_cluster(ccr_table(engine_ccr(node->engine), "infrastructure"), CLUSTER_RESTRICT_OUTPUT), "enabled") &&
	       (ju_bool(params, "without_role", false) || !vl_call_has_role(call));
}

/* Returns the reply without the output that the caller may not see.  Takes over `reply`. */
static json_t *for_caller(const struct node *node, const struct vl_call *call, const json_t *params, json_t *reply)
{
	return api_hides_output(node, call, params) ? output_filter(reply) : reply;
}

/* Adds "stale" to a reply about the state, unless that is current.  Returns the reply, which may be NULL. */
static json_t *mark_stale(struct node *node, json_t *reply)
{
	_cleanup_free_ char *waiting = NULL;
	struct stale_facts facts = watch_stale_facts(node, &waiting);

	if (reply && stale_reason(&facts))
		ju_set_new(reply, "stale", stale_describe(&facts));
	return reply;
}

/* ---- long lists, one item at a time ---- */

struct array_reader { json_t *items; size_t at; };

/* An old infrastructure table may hold secrets. */
static json_t *without_secrets(const json_t *o)
{
	json_t *copy = json_deep_copy(o);

	secret_hide(copy);
	return copy;
}

static char *item_text(const json_t *item)
{
	_cleanup_shape_ const struct table_entry *about = table_entry_read(item);
	_cleanup_json_ json_t *copy = streq(about->table, "infrastructure") ? without_secrets(item) : NULL;

	return ju_dump(copy ? copy : item);
}

static bool next_item(void *ctx, struct buf *out)
{
	struct array_reader *r = ctx;
	_cleanup_free_ char *text = r->at < json_array_size(r->items) ? item_text(json_array_get(r->items, r->at++)) : NULL;

	if (text)
		buf_puts(out, text);
	return text != NULL;
}

static void array_read(void *ctx)
{
	struct array_reader *r = ctx;

	json_decref(r->items);
	free(r);
}

/* Takes over head and items.  The items must not change while the client reads them.  Tables and history entries never change: a commit
 * replaces them by new objects. */
static void reply_array(struct vl_call *call, json_t *head, const char *key, json_t *items)
{
	static const struct vl_list list = { next_item, array_read };
	struct array_reader *r = xcalloc(1, sizeof *r);

	r->items = items;
	vl_reply_list(call, head, key, &list, r);
}

/* Groups may be created and deleted while the client reads the list, so it holds names, not pointers. */
struct groups_reader {
	struct node   *node;
	json_t      *(*of)(const struct rgm *rgm, const char *name);
	struct strlist names;
	size_t         at;
};

static bool next_group(void *ctx, struct buf *out)
{
	struct groups_reader *r = ctx;
	json_t *group = r->at < r->names.n ? r->of(engine_rgm(r->node->engine), r->names.v[r->at]) : NULL;
	_cleanup_free_ char *text = group ? ju_dump(group) : NULL;

	json_decref(group);
	if (text)
		buf_puts(out, text);
	return ++r->at < r->names.n;
}

static void groups_read(void *ctx)
{
	struct groups_reader *r = ctx;

	strlist_done(&r->names);
	free(r);
}

/* head is taken. */
static void reply_groups(struct node *node, struct vl_call *call, json_t *head,
			 json_t *(*of)(const struct rgm *rgm, const char *name))
{
	static const struct vl_list list = { next_group, groups_read };
	struct groups_reader *r = xcalloc(1, sizeof *r);

	r->node = node;
	r->of = of;
	rgm_group_names(engine_rgm(node->engine), &r->names);
	vl_reply_list(call, head, "groups", &list, r);
}

json_t *api_status_head(struct node *node)
{
	json_t *status = engine_status_head(node->engine);
	_cleanup_free_ char *waiting = quarantine_file_waiting_for(node);
	struct engine_time now = node_now();
	const json_t *nodes = ju_arr(status, "nodes");

	FOR_EACH_READ(node_status, n, nodes) {
		if (n->held_until)              /* convert from the cluster clock to the wall clock */
			ju_set_int(n->json, "held_until", n->held_until - engine_clock(node->engine, now) + now.wall_ms);
		meshlink_add_status(node->mesh, n);
		if (waiting && n->id == node->self)
			ju_set_bool(n->json, "quarantined", true);
	}
	mark_stale(node, status);
	ju_set_bool(status, "parked", reason_kind(ju_str(ju_obj(status, "stale"), "code", "")) == REASON_PARKED);
	delay_watch_status(node->delays, status);
	if (leaselink_strangers(node->lease))
		ju_set_new(status, "strangers", nodeset_to_json(leaselink_strangers(node->lease)));
	if (waiting)
		ju_set_str(status, "waiting_for", waiting);
	if (leaselink_why_unparkable(node->lease))
		ju_set_str(status, "cannot_park", leaselink_why_unparkable(node->lease));
	return status;
}

static json_t *group_status_without_output(const struct rgm *rgm, const char *name) { return output_filter(rgm_group_status(rgm, name)); }

static void method_status(struct vl_call *call, json_t *params, void *ctx)
{
	reply_groups(ctx, call, for_caller(ctx, call, params, api_status_head(ctx)),
		     api_hides_output(ctx, call, params) ? group_status_without_output : rgm_group_status);
}

static void method_config(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;

	(void)params;
	reply_groups(node, call, rgm_config_head(engine_rgm(node->engine)), rgm_group_config);
}

static void found(struct vl_call *call, json_t *object, int code, const char *kind, const char *name)
{
	_cleanup_free_ char *text = object ? NULL : xasprintf("%s %s does not exist", kind, name);

	if (object)
		vl_reply(call, object);
	else
		vl_error(call, NOT_FOUND, not_found_error_json(&(struct not_found_error) { .code = code, .message = text }));
}

static void refuse_call(struct vl_call *call, int64_t code, const char *text)
{
	vl_error(call, REFUSED, refused_error_json(&(struct refused_error) { .code = code, .message = text }));
}

/* The rgm of this machine, or of the container that the call is for.  NULL: the call has been answered with an error. */
static const struct rgm *rgm_of_call(const struct node *node, struct vl_call *call, const char *zone, const char *resource)
{
	const struct rgm *rgm = rgm_for_caller(engine_rgm(node->engine), zone, resource);

	if (!rgm)
		refuse_call(call, SCHA_ERR_NODE, "no container of this name has joined the cluster on this machine");
	return rgm;
}

static void method_get_resource(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_resource_params *params = get_resource_params_read(json);
	struct node *node = ctx;
	const char *name = params->resource, *group = params->has.group ? params->group : NULL;
	const struct rgm *rgm = rgm_of_call(node, call, params->zone, name);
	json_t *resource = rgm ? rgm_resource_json(rgm, name, group, engine_clock(node->engine, node_now())) : NULL;

	if (rgm)
		found(call, for_caller(node, call, json, mark_stale(node, resource)), SCHA_ERR_RSRC, "resource", name);
}

static void method_get_group(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_group_params *params = get_group_params_read(json);
	const struct rgm *rgm = rgm_of_call(ctx, call, params->zone, NULL);
	json_t *group = rgm ? rgm_group_json(rgm, params->group) : NULL;

	if (group && params->params)
		ju_set_new(group, "params", rgm_group_params());
	if (rgm)
		found(call, mark_stale(ctx, group), SCHA_ERR_RG, "resource group", params->group);
}

static void method_get_type(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_type_params *params = get_type_params_read(json);
	struct node *node = ctx;
	json_t *type = (params->brief ? rgm_type_brief : rgm_type_json)(engine_rgm(node->engine), params->type);

	if (type && params->params)
		ju_set_new(type, "params", rgm_type_params(engine_rgm(node->engine), params->type));
	found(call, type, SCHA_ERR_RT, "resource type", params->type);
}

static void method_get_cluster(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_cluster_params *params = get_cluster_params_read(json);
	struct node *node = ctx;
	const struct rgm *rgm = rgm_of_call(node, call, params->zone, NULL);
	json_t *o;

	if (!rgm)
		return;
	o = rgm_cluster_json(rgm);
	ju_set_int(o, "seq", (int64_t)ccr_last_commit(engine_ccr(node->engine)));
	vl_reply(call, mark_stale(node, o));
}

static void method_explain(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct explain_params *params = explain_params_read(json);
	struct node *node = ctx;
	json_t *reply = mark_stale(node, for_caller(node, call, json, rgm_explain(engine_rgm(node->engine), params->group)));

	/* What the group waits for is not known.  The rgm says that by itself on a node that is not a member. */
	if (ju_obj(reply, "stale") && engine_is_ready(node->engine))
		ju_set_new(reply, "waits", ju_pack("[O]", ju_obj(reply, "stale")));
	found(call, reply, SCHA_ERR_RG, "resource group", params->group);
}

/* op: of a request; NULL: the call needs a current state.  True: the call has been answered with an error. */
static bool refuse_if_stale(struct vl_call *call, struct node *node, const char *op)
{
	_cleanup_free_ char *waiting = NULL, *what = NULL, *text = NULL;
	struct stale_facts facts = watch_stale_facts(node, &waiting);
	enum reason_kind kind = op ? stale_refusal(&facts, op) : stale_reason(&facts);

	if (!kind)
		return false;
	what = reason_sentence(kind, FIELDS(.detail = waiting));
	text = xasprintf("%s; %s", what, reason_rows[kind].step);
	refuse_call(call, SCHA_ERR_RECONF, text);
	return true;
}

/* Only a member knows the state of the groups. */
static bool is_member(struct vl_call *call, const struct node *node)
{
	if (engine_is_ready(node->engine))
		return true;
	refuse_call(call, SCHA_ERR_RECONF, "this node is not a member of the cluster now, so it does not know the state of the groups");
	return false;
}

static void method_snapshot(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	json_t *snapshot, *tables;

	if (!is_member(call, node) || refuse_if_stale(call, node, NULL))
		return;
	snapshot = status_snapshot(engine_cmm(node->engine), engine_ccr(node->engine), engine_rgm(node->engine), node->self,
				   engine_clock(node->engine, node_now()));
	tables = json_incref(json_object_get(snapshot, "tables"));
	json_object_del(snapshot, "tables");
	reply_array(call, for_caller(node, call, params, snapshot), "tables", tables);
}

/* -EINVAL: a name is unknown, and the call has been answered with an error. */
static int read_nodes(struct vl_call *call, const struct node *node, struct strlist names, nodeset *ret)
{
	*ret = 0;
	FOR_ALL(name, names) {
		uint32_t id = rgm_node_id(engine_rgm(node->engine), name);
		_cleanup_free_ char *text = id ? NULL : xasprintf("node %s is not in the configuration", name);

		if (!id) {
			refuse_call(call, SCHA_ERR_NODE, text);
			return -EINVAL;
		}
		*ret |= node_bit(id);
	}
	return 0;
}

static void method_split(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct split_params *params = split_params_read(json);
	struct node *node = ctx;
	nodeset side, others;

	if (is_member(call, node) && read_nodes(call, node, params->side, &side) == 0 && read_nodes(call, node, params->others, &others) == 0)
		vl_reply(call, status_split(engine_cmm(node->engine), side, others & ~side));
}

static void method_check_disks(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct check_disks_params *params = check_disks_params_read(json);
	struct node *node = ctx;
	nodeset nodes = ~(nodeset)0;

	if (is_member(call, node) && (!params->has.nodes || read_nodes(call, node, params->nodes, &nodes) == 0))
		vl_reply(call, status_disk_notes(engine_ccr(node->engine), engine_inventory(node->engine), nodes));
}

/* Any node can read the repository at any time.  All members have the same tables.  The tables of other nodes may be old. */
static void add_table_name(const char *table, const json_t *data, void *ctx)
{
	struct { json_t *list; const struct ccr *ccr; } *c = ctx;

	(void)data;
	ju_push(c->list, ju_pack("{ss,sI}", "table", table, "generation", (json_int_t)ccr_table_gen(c->ccr, table)));
}

static void method_list_tables(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	struct { json_t *list; const struct ccr *ccr; } c = { json_array(), engine_ccr(node->engine) };

	(void)params;
	ccr_each(c.ccr, add_table_name, &c);
	vl_reply(call, ju_pack("{so,sI}", "tables", c.list, "last_commit", (json_int_t)ccr_last_commit(c.ccr)));
}

static void method_get_table(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_table_params *params = get_table_params_read(json);
	struct node *node = ctx;
	const char *name = params->table;
	const json_t *data = ccr_table(engine_ccr(node->engine), name);
	json_t *o = data ? ju_pack("{ss,sI,so}", "table", name, "generation",
				   (json_int_t)ccr_table_gen(engine_ccr(node->engine), name), "data",
				   streq(name, "infrastructure") ? without_secrets(data) : json_incref((json_t *)(uintptr_t)data)) : NULL;

	found(call, o, SCHA_ERR_INVAL, "table", name);
}

/* Newest first. */
static void method_history(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct history_params *params = history_params_read(json);
	struct node *node = ctx;
	const json_t *entries = ccr_history(engine_ccr(node->engine));
	int64_t limit = params->has.limit ? params->limit : CCR_HISTORY_ENTRIES;
	json_t *found = json_array();

	for (size_t i = json_array_size(entries); i > 0 && (int64_t)json_array_size(found) < limit; i--) {
		_cleanup_shape_ const struct history_entry *e = history_entry_read(json_array_get(entries, i - 1));

		if (e->n > params->after && (!params->has.table || streq(params->table, e->table)))
			json_array_append(found, e->json);
	}
	reply_array(call, ju_pack("{sI}", "last_commit", (json_int_t)ccr_last_commit(engine_ccr(node->engine))), "entries", found);
}

/* An old journal may hold fence passwords. */
static bool next_event(void *ctx, struct buf *out)
{
	_cleanup_(buf_done) struct buf line = { 0 };
	bool more = journal_next(ctx, &line);
	_cleanup_json_ json_t *event = line.s && strstr(line.s, "fence.") ? json_loadb(line.s, line.len, 0, NULL) : NULL;
	_cleanup_free_ char *hidden = NULL;

	secret_hide(event);
	hidden = event ? ju_dump(event) : NULL;
	if (line.s)
		buf_puts(out, hidden ? hidden : line.s);
	return more;
}

static bool next_event_without_output(void *ctx, struct buf *out)
{
	size_t from = out->len;
	bool more = next_event(ctx, out);

	output_filter_text(out, from);
	return more;
}

static void journal_is_read(void *ctx) { journal_read_done(ctx); }

static void method_journal(struct vl_call *call, json_t *json, void *ctx)
{
	static const struct vl_list list = { next_event, journal_is_read }, filtered = { next_event_without_output, journal_is_read };
	_cleanup_shape_ const struct journal_params *params = journal_params_read(json);
	struct node *node = ctx;

	vl_reply_list(call, NULL, "entries", api_hides_output(node, call, json) ? &filtered : &list, journal_read(node->journal, params->since_ms));
}

/* ---- events ---- */

static void method_watch(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;

	watch_call(node->watch, call, params);
}

static void method_confirm_alert(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct confirm_alert_params *params = confirm_alert_params_read(json);
	struct node *node = ctx;
	struct engine_update u;

	if (!*params->program || !*params->key || strlen(params->program) > NAME_MAX || strlen(params->key) > NAME_MAX) {
		refuse_call(call, SCHA_ERR_INVAL, "a receipt needs a program and a key of 1 to 255 bytes each");
		return;
	}
	engine_receipt(node->engine, node_time(node), params->program, params->key, &u);
	node_take(node, &u);
	vl_reply(call, NULL);
}

/* ---- requests ---- */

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

static void on_gone(struct vl_call *call, void *ctx)
{
	struct node *node = ctx;
	struct client *c = client_take(node, 0, call);

	if (!c)
		return;
	engine_client_gone(node->engine, c->token);
	free(c);
}

void api_answer(struct node *node, const struct client_answer *answer)
{
	struct client *c = client_take(node, answer->client, NULL);

	if (!c)
		return;
	if (answer->code == SCHA_ERR_NOERR && answer->tool_output)
		vl_reply(c->call, ju_pack("{sO}", "tool_output", answer->tool_output));
	else if (answer->code == SCHA_ERR_NOERR)
		vl_reply(c->call, *answer->text ? request_reply_json(&(struct request_reply) { .warning = answer->text }) : NULL);
	else
		refuse_call(c->call, answer->code, answer->text);
	free(c);
}

/* Works on this node only, without the cluster, because a quarantined node is not a member. */
static void unquarantine(struct node *node, struct vl_call *call, const char *name)
{
	int r;

	if (rgm_node_id(engine_rgm(node->engine), name) != node->self) {
		_cleanup_free_ char *text = xasprintf("a quarantined node is outside the cluster: run this command on %s itself",
						      name);

		refuse_call(call, SCHA_ERR_NODE, text);
		return;
	}
	if (!node->starts.on) {
		refuse_call(call, SCHA_ERR_STATE, "this node is not quarantined");
		return;
	}
	r = quarantine_file_lift(node);
	if (r < 0) {
		_cleanup_free_ char *text = xasprintf("the disk of this node cannot be written: %s", strerror(-r));

		refuse_call(call, SCHA_ERR_FAIL, text);
		return;
	}
	log_notice("not quarantined any more; joining the cluster");
	node_join(node);
	vl_reply(call, NULL);
}

/* Does the request change the configuration of the cluster itself?  Then its secrets must not get into the log. */
static bool is_about_cluster(const struct client_request *request)
{
	return ops_changes_cluster(request->op) || streq(request->table, "infrastructure");
}

/* The type of an OCF agent has no property for a password.  But a request is in the journal before the RGM refuses it. */
static int refuse_ocf_secrets(struct node *node, const struct client_request *request, struct err *err)
{
	json_t *const kinds[] = { request->props, request->ext, request->any }, *value;
	const char *name;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		json_object_foreach(kinds[i], name, value) {
			if (!secret_is_ocf_parameter(name))
				continue;
			_cleanup_json_ json_t *json = rgm_resource_json(engine_rgm(node->engine), request->rs, NULL, 0);
			_cleanup_shape_ const struct get_resource_reply *rs = get_resource_reply_read(json);
			_cleanup_free_ char *type = type_name_canonical(request->has.type ? request->type : rs->type);

			if (type_name_after(type, VENDOR_OCF))
				return err_set(err, -EPERM, SECRET_ADVICE, name, name);
		}
	}
	return 0;
}

/* The history shows these texts on the terminals of other users.  text NULL: sets nothing. */
static void set_plain_text(json_t *request, const char *key, const char *text)
{
	_cleanup_free_ char *plain = text ? plain_text(text) : NULL;

	if (plain)
		ju_set_str(request, key, plain);
}

/* A request that waits for the end of a hiccup. */
struct paused { uv_timer_t timer; struct node *node; struct vl_call *call; json_t *params; char *user; };

static void submit_request(struct node *node, struct vl_call *call, json_t *json, const char *user);

static void on_paused_gone(struct vl_call *call, void *ctx) { ((struct paused *)ctx)->call = NULL; }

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

static void on_pause_timer(uv_timer_t *timer) { uv_close((uv_handle_t *)timer, on_pause_over); }

/* True: the request is submitted again later. */
static bool pause_request(struct node *node, struct vl_call *call, json_t *params, const char *op, const char *user)
{
	_cleanup_free_ char *waiting = NULL;
	struct stale_facts facts = watch_stale_facts(node, &waiting);
	struct paused *p;

	if (!stale_is_hiccup(&facts, op))
		return false;
	p = xcalloc(1, sizeof *p);
	*p = (struct paused) { .node = node, .call = call, .params = json_incref(params), .user = xstrdup(user), .timer.data = p };
	vl_call_on_close(call, on_paused_gone, p);
	uv_timer_init(node->loop, &p->timer);
	uv_timer_start(&p->timer, on_pause_timer, STALE_HICCUP_MS / 10, 0);
	return true;
}

static void submit_request(struct node *node, struct vl_call *call, json_t *json, const char *user)
{
	_cleanup_shape_ const struct request_params *params = request_params_read(json);
	_cleanup_shape_ const struct client_request *request = client_request_read(params->request);
	bool of_agent = streq(request->op, "control") || streq(request->op, "status");
	const struct rgm *rgm = rgm_of_call(node, call, params->zone, of_agent ? request->rs : NULL);
	json_t *copy;
	_cleanup_free_ char *by = NULL, *waiting = NULL;
	struct err err = { 0 };
	struct client *c;
	struct engine_update u;

	if (!rgm)
		return;
	if ((is_about_cluster(request) ? secret_refuse(request->json, &err) : refuse_ocf_secrets(node, request, &err)) < 0) {
		refuse_call(call, SCHA_ERR_PROP, err.text);
		return;
	}
	if (streq(request->op, "node_unquarantine")) {
		unquarantine(node, call, request->node);
		return;
	}
	waiting = quarantine_file_waiting_for(node);
	if (waiting) {
		refuse_call(call, SCHA_ERR_RECONF, waiting);
		return;
	}
	if (pause_request(node, call, json, request->op, user) || refuse_if_stale(call, node, request->op))
		return;
	c = xcalloc(1, sizeof *c);
	c->token = ++node->client_counter;
	c->call = call;
	c->next = node->clients;
	node->clients = c;
	vl_call_on_close(call, on_gone, node);
	copy = json_deep_copy(request->json);
	set_plain_text(copy, "cmd", params->has.cmd ? params->cmd : request->has.cmd ? request->cmd : NULL);
	set_plain_text(copy, "message", request->has.message ? request->message : NULL);
	ju_set_int(copy, "run", params->run);
	if (rgm_self(rgm) != node->self)
		ju_set_int(copy, "as", rgm_self(rgm));
	by = xasprintf("%s@%s", user, rgm_node_name(rgm, rgm_self(rgm)));
	engine_request(node->engine, node_time(node), c->token, copy, by, &u);
	json_decref(copy);
	node_take(node, &u);
}

/* A request that waits until its fence passwords are in the store for secrets. */
struct storing { struct node *node; struct vl_call *call; json_t *params; char *user; };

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
		refuse_call(s->call, SCHA_ERR_PROP, error);
	if (s->call && request) {
		json_object_set(s->params, "request", request);
		submit_request(s->node, s->call, s->params, s->user);
	}
	json_decref(s->params);
	free(s->user);
	free(s);
}

static void handle_request(struct node *node, struct vl_call *call, const struct request_params *params, const char *user)
{
	_cleanup_shape_ const struct client_request *request = client_request_read(params->request);
	struct storing *s;

	if (!secrets_are_in(request)) {
		submit_request(node, call, params->json, user);
		return;
	}
	s = xcalloc(1, sizeof *s);
	*s = (struct storing) { .node = node, .call = call, .params = without_secrets(params->json), .user = xstrdup(user) };
	if (!params->has.cmd) {
		_cleanup_shape_ const struct request_params *hidden = request_params_read(s->params);
		_cleanup_shape_ const struct client_request *shown = client_request_read(hidden->request);

		ju_set_str(s->params, "cmd", shown->cmd);
	}
	vl_call_on_close(call, on_storing_gone, s);
	secrets_take_out(node->loop, ccr_table(engine_ccr(node->engine), "infrastructure"), request->json, on_stored, s);
}

/* A request that waits until the name of its user is looked up.  The history of the configuration records that name. */
struct nameless { struct node *node; struct vl_call *call; const struct request_params *params; struct name_question *question; };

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
static bool may_ask(struct vl_call *call, const json_t *json)
{
	_cleanup_shape_ const struct client_request *request = client_request_read(json);
	enum op_right right;
	struct err err = { 0 };

	if (ops_check(json, &right, &err) < 0)
		refuse_call(call, SCHA_ERR_INVAL, err.text);
	else if (strlen(request->message) > MESSAGE_MAX)
		refuse_call(call, SCHA_ERR_INVAL, "the message for the history is too long: use 2000 bytes at most");
	else if (right == OP_CONFIGURES && vl_call_peer(call)->role < VL_ADMIN)
		vl_error_text(call, "org.varlink.service.PermissionDenied", "this needs root or a member of the group cluster-admin");
	else
		return true;
	return false;
}

static void method_request(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct request_params *params = request_params_read(json);
	struct node *node = ctx;
	uid_t uid = vl_call_peer(call)->uid;
	struct nameless *n;

	if (!may_ask(call, params->request))
		return;

	if (uid == 0) {
		_cleanup_free_ char *person = plain_text(params->person), *by = xasprintf("root (%.64s)", person);

		handle_request(node, call, params, *person ? by : "root");
		return;
	}
	n = xcalloc(1, sizeof *n);
	*n = (struct nameless) { .node = node, .call = call, .params = TAKE_PTR(params) };
	vl_call_on_close(call, on_nameless_gone, n);
	n->question = names_ask_user(node->names, uid, on_name, n);
}

/* ---- public networks ---- */

static json_t *networks(const struct node *node)
{
	return ju_pack("{so}", "adapters", node->net ? publicnet_state(netstate_public(node->net)) : json_array());
}

static void on_watcher_gone(struct vl_call *call, void *ctx)
{
	struct node *node = ctx;
	struct client **at = &node->watchers, *gone;

	while ((*at)->call != call)
		at = &(*at)->next;
	gone = *at;
	*at = gone->next;
	free(gone);
}

static void method_public_networks(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	struct client *watcher;

	(void)params;
	if (!vl_call_more(call)) {
		vl_reply(call, networks(node));
		return;
	}
	watcher = xcalloc(1, sizeof *watcher);
	*watcher = (struct client) { .next = node->watchers, .call = call };
	node->watchers = watcher;
	vl_call_on_close(call, on_watcher_gone, node);
	vl_reply_continues(call, networks(node));
}

static void method_change_networks(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct change_networks_params *params = change_networks_params_read(json);
	struct node *node = ctx;
	struct err err = { 0 };

	if (!node->net)
		(void)err_set(&err, -EINVAL, "the networks of this node are not monitored, see its log");
	else
		publicnet_reload(netstate_public(node->net));
	if (node->net && *params->group)
		(void)publicnet_switch(netstate_public(node->net), params->group, params->adapter, &err);
	if (err.code)
		refuse_call(call, SCHA_ERR_INVAL, err.text);
	else
		vl_reply(call, NULL);
}

void api_networks_changed(struct node *node)
{
	for (struct client *watcher = node->watchers; watcher; watcher = watcher->next)
		vl_reply_continues(watcher->call, networks(node));
}

int api_start(struct node *node, struct err *err)
{
	static const struct vl_method methods[] = {
		{ "org.parhelion.Cluster.Status",      VL_READ,  method_status },
		{ "org.parhelion.Cluster.Config",      VL_READ,  method_config },
		{ "org.parhelion.Cluster.GetResource", VL_READ,  method_get_resource },
		{ "org.parhelion.Cluster.GetGroup",    VL_READ,  method_get_group },
		{ "org.parhelion.Cluster.GetType",     VL_READ,  method_get_type },
		{ "org.parhelion.Cluster.GetCluster",  VL_READ,  method_get_cluster },
		{ "org.parhelion.Cluster.Explain",     VL_READ,  method_explain },
		{ "org.parhelion.Cluster.Snapshot",    VL_READ,  method_snapshot },
		{ "org.parhelion.Cluster.Split",       VL_READ,  method_split },
		{ "org.parhelion.Cluster.CheckDisks",  VL_READ,  method_check_disks },
		{ "org.parhelion.Cluster.ListTables",  VL_READ,  method_list_tables },
		{ "org.parhelion.Cluster.GetTable",    VL_READ,  method_get_table },
		{ "org.parhelion.Cluster.History",     VL_READ,  method_history },
		{ "org.parhelion.Cluster.Journal",     VL_READ,  method_journal },
		{ "org.parhelion.Cluster.Watch",       VL_READ,  method_watch },
		{ "org.parhelion.Cluster.ConfirmAlert", VL_ADMIN, method_confirm_alert },
		{ "org.parhelion.Cluster.PublicNetworks", VL_READ, method_public_networks },
		{ "org.parhelion.Cluster.ChangeNetworks", VL_ADMIN, method_change_networks },
		{ "org.parhelion.Cluster.Request",     VL_OPERATE, method_request },
	};
	const struct vl_server_config config = {
		.path = path_state(PATH_CLUSTERD_SOCK), .mode = 0666, .product = "Parhelion clusterd",
		.interface = "org.parhelion.Cluster", .description = cluster_varlink, .methods = methods,
		.method_count = ARRAY_SIZE(methods), .ctx = node, .names = node->names,
	};

	return vl_server_new(node->loop, &config, &node->server, err);
}

/* The socket of clusterd: docs/api/org.parhelion.Cluster.varlink.  Queries are answered at once from the state of the engine. */
#include "core/ops/operation_table.h"
#include "core/rgm/files.h"
#include "node/clusterd/api/api.h"
#include "node/clusterd/api/availability.h"
#include "node/clusterd/api/output_filter.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/engine/status.h"
#include "node/clusterd/ring/key_watch.h"

#include <errno.h>
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/secret.h"
#include "base/shapes/cluster.h"
#include "core/ccr/history.h"
#include "node/clusterd/api/private_values.h"
#include "network/gate/cgroup_owner.h"
#include "core/rgm/model.h"
#include "base/scan.h"
#include "cluster_varlink.h"
#include "scha_err.h"

#define NOT_FOUND   "org.parhelion.Cluster.NotFound"
#define PARENTS_MAX 16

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

/* Reads /proc/PID/status, because /proc/PID/stat waits for a process that is in execve().  0: the process is gone. */
static pid_t parent_of(pid_t pid)
{
	FOR_LINES(line, "/proc/%d/status", pid)
		if (text_after(line, "PPid:"))
			return (pid_t)strtol(text_after(line, "PPid:"), NULL, 10);
	return 0;
}

/* The group of which the caller is a process; NULL: none.  su and sudo move their child to another cgroup, so the parents count, too. */
static const char *group_of_caller(const struct node *node, const struct vl_call *call)
{
	pid_t pid = vl_call_peer(call)->pid;

	for (int depth = 0; depth < PARENTS_MAX && pid > 1; depth++, pid = parent_of(pid)) {
		_cleanup_free_ char *resource = cgroup_owner_of_process(pid);
		const struct rgm_rs *rs = resource ? rs_find(engine_rgm(node->engine), resource) : NULL;

		if (rs)
			return rs->rg->name;
	}
	return NULL;
}

/* True: the call needs a role, and has been answered with an error. */
static bool refuse_without_role(const struct node *node, struct vl_call *call, const json_t *params)
{
	if (!api_hides_output(node, call, params))
		return false;
	api_refuse(call, SCHA_ERR_ACCESS, "the configuration may contain passwords, so this needs root or a member of the group cluster-read");
	return true;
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

json_t *api_without_secrets(const json_t *o)
{
	json_t *copy = json_deep_copy(o);

	secret_hide(copy);
	return copy;
}

static char *item_text(const json_t *item)
{
	_cleanup_shape_ const struct table_entry *about = table_entry_read(item);
	_cleanup_json_ json_t *copy = streq(about->table, "infrastructure") ? api_without_secrets(item) : NULL;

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

/* A Validate method passes "REQUEST RESOURCE" as the parameter "draft".  Returns the resource; "": the call has no such parameter. */
static const char *validated(const json_t *params)
{
	return (strchr(ju_str(params, "draft", ""), ' ') ?: " ") + 1;
}

static const struct rgm *draft_of(const struct rgm *rgm, const json_t *params)
{
	_cleanup_free_ char *id = *validated(params) ? xstrndup(ju_str(params, "draft", ""), strcspn(ju_str(params, "draft", ""), " ")) : NULL;

	return id ? rgm_draft(rgm, id) : rgm;
}

/* Groups may be created and deleted while the client reads the list, so it holds names, not pointers. */
struct groups_reader {
	struct node   *node;
	json_t        *params;
	json_t      *(*of)(const struct rgm *rgm, const char *name);
	struct strlist names;
	size_t         at;
	char          *own;             /* only this group has its private values; NULL: all have */
};

static bool next_group(void *ctx, struct buf *out)
{
	struct groups_reader *r = ctx;
	json_t *group = r->at < r->names.n ? r->of(draft_of(engine_rgm(r->node->engine), r->params), r->names.v[r->at]) : NULL;
	_cleanup_free_ char *text = group ? ju_dump(r->own && !streq(r->own, r->names.v[r->at]) ? group_without_private(group) : group) : NULL;

	json_decref(group);
	if (text)
		buf_puts(out, text);
	return ++r->at < r->names.n;
}

static void groups_read(void *ctx)
{
	struct groups_reader *r = ctx;

	strlist_done(&r->names);
	json_decref(r->params);
	free(r->own);
	free(r);
}

/* head is taken. */
static void reply_groups(struct node *node, struct vl_call *call, json_t *params, json_t *head,
			 json_t *(*of)(const struct rgm *rgm, const char *name))
{
	static const struct vl_list list = { next_group, groups_read };
	struct groups_reader *r = xcalloc(1, sizeof *r);

	r->node = node;
	r->of = of;
	r->params = json_incref(params);
	if (of == rgm_group_config && api_hides_output(node, call, params))
		r->own = xstrdup(group_of_caller(node, call) ?: "");
	rgm_group_names(draft_of(engine_rgm(node->engine), params), &r->names);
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
	if (devices_share_interconnect(node->devices, ccr_table(engine_ccr(node->engine), "infrastructure")))
		ju_set_bool(status, "shares_interconnect", true);
	if (node->keys)
		key_watch_status(node->keys, status);
	if (waiting)
		ju_set_str(status, "waiting_for", waiting);
	if (leaselink_why_unparkable(node->lease))
		ju_set_str(status, "cannot_park", leaselink_why_unparkable(node->lease));
	return status;
}

static json_t *group_status_without_output(const struct rgm *rgm, const char *name) { return output_filter(rgm_group_status(rgm, name)); }

static void method_status(struct vl_call *call, json_t *params, void *ctx)
{
	reply_groups(ctx, call, NULL, for_caller(ctx, call, params, api_status_head(ctx)),
		     api_hides_output(ctx, call, params) ? group_status_without_output : rgm_group_status);
}

static void method_config(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	const struct rgm *rgm = draft_of(engine_rgm(node->engine), params);
	json_t *reply = ju_arr(params, "addresses") ? rgm_address_config(rgm, ju_arr(params, "addresses")) : NULL;
	const json_t *groups = reply && api_hides_output(node, call, params) ? json_object_get(reply, "groups") : NULL;

	for (size_t i = 0; i < json_array_size(groups); i++)
		(void)group_without_private(json_array_get(groups, i));
	if (reply)
		vl_reply(call, reply);
	else
		reply_groups(node, call, params, mark_stale(node, rgm_config_head(rgm)), rgm_group_config);
}

static void method_known_addresses(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct known_addresses_params *params = known_addresses_params_read(json);
	const struct node *node = ctx;

	vl_reply(call, rgm_known_addresses(engine_rgm(node->engine), params->host));
}

static void found(struct vl_call *call, json_t *object, int code, const char *kind, const char *name)
{
	_cleanup_free_ char *text = object ? NULL : xasprintf("%s %s does not exist", kind, name);

	if (object)
		vl_reply(call, object);
	else
		vl_error(call, NOT_FOUND, not_found_error_json(&(struct not_found_error) { .code = code, .message = text }));
}

void api_refuse(struct vl_call *call, int64_t code, const char *text)
{
	vl_error(call, API_REFUSED, refused_error_json(&(struct refused_error) { .code = code, .message = text }));
}

const struct rgm *api_rgm_of_call(const struct node *node, struct vl_call *call, const char *zone, const char *resource)
{
	const struct rgm *rgm = rgm_for_caller(engine_rgm(node->engine), zone, resource);

	if (!rgm)
		api_refuse(call, SCHA_ERR_NODE, "no container of this name has joined the cluster on this machine");
	return rgm;
}

int64_t api_lease_left_ms(struct node *node)
{
	struct engine_time now;

	if (!engine_is_ready(node->engine))
		return 0;
	now = node_time(node);
	return (int64_t)(MAX(now.lease->until_ms, now.mono_ms) - now.mono_ms);
}

/* Programs already wait before the node of a server is declared lost. */
static bool is_storage_awaited(struct node *node)
{
	nodeset servers = engine_is_ready(node->engine) ? rgm_file_server_nodes(engine_rgm(node->engine)) & ~node_bit(node->self) : 0;
	struct engine_time now = servers ? node_time(node) : node_now();

	FOR_EACH_NODE(id, servers)
		if (storage_server_is_silent(now.lease->heard_ms[id], cmm_timers(engine_cmm(node->engine))->beat_ms, now.mono_ms))
			return true;
	return storage_wait_goes_on(&node->storage_wait, now.mono_ms);
}

static void method_get_resource(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_resource_params *params = get_resource_params_read(json);
	struct node *node = ctx;
	const char *name = params->resource, *group = params->has.group ? params->group : NULL;
	const struct rgm *rgm = api_rgm_of_call(node, call, params->zone, name);
	const struct rgm *shown = rgm && !streq(name, validated(json)) ? draft_of(rgm, json) : rgm;
	json_t *resource = rgm ? rgm_resource_json(shown, name, group, engine_clock(node->engine, node_now())) : NULL;

	if (resource && params->lease)
		ju_set_int(resource, "lease_left_ms", api_lease_left_ms(node));
	group = ju_str(resource, "group", "");
	if (resource && is_storage_awaited(node) && rgm_may_use_global_storage(rgm, group))
		ju_set_bool(resource, "awaits_storage", true);
	if (resource && api_hides_output(node, call, json) && !streq(group_of_caller(node, call) ?: "", group))
		(void)resource_without_private(resource);
	if (rgm)
		found(call, for_caller(node, call, json, mark_stale(node, resource)), SCHA_ERR_RSRC, "resource", name);
}

static void method_get_group(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_group_params *params = get_group_params_read(json);
	const struct rgm *rgm = api_rgm_of_call(ctx, call, params->zone, NULL);
	json_t *group = rgm ? rgm_before_validate(rgm, validated(json), rgm_group_json(draft_of(rgm, json), params->group)) : NULL;

	if (group && params->params)
		ju_set_new(group, "params", rgm_group_params());
	if (group && params->files && !api_hides_output(ctx, call, json))
		(void)json_object_set_new(group, "files", rgm_group_files(rgm, params->group));        /* fails for NULL */
	if (rgm)
		found(call, mark_stale(ctx, group), SCHA_ERR_RG, "resource group", params->group);
}

static void method_get_type(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_type_params *params = get_type_params_read(json);
	struct node *node = ctx;
	const struct rgm *rgm = draft_of(engine_rgm(node->engine), json);
	json_t *type = (params->brief ? rgm_type_brief : rgm_type_json)(rgm, params->type);

	if (type && params->params)
		ju_set_new(type, "params", rgm_type_params(rgm, params->type));
	found(call, rgm_before_validate(engine_rgm(node->engine), validated(json), type), SCHA_ERR_RT, "resource type", params->type);
}

static void method_get_cluster(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_cluster_params *params = get_cluster_params_read(json);
	struct node *node = ctx;
	const struct rgm *rgm = api_rgm_of_call(node, call, params->zone, NULL);
	json_t *o;

	if (!rgm)
		return;
	o = rgm_cluster_json(draft_of(rgm, json));
	ju_set_int(o, "seq", (int64_t)ccr_last_commit(engine_ccr(node->engine)));
	ju_set_int(o, "epoch", (int64_t)cmm_membership(engine_cmm(node->engine))->epoch);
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

bool api_refuse_if_stale(struct vl_call *call, struct node *node, const char *op)
{
	_cleanup_free_ char *waiting = NULL, *what = NULL, *text = NULL;
	struct stale_facts facts = watch_stale_facts(node, &waiting);
	enum reason_kind kind = op ? stale_refusal(&facts, op) : stale_reason(&facts);

	if (!kind)
		return false;
	what = reason_sentence(kind, FIELDS(.detail = waiting));
	text = xasprintf("%s; %s", what, reason_rows[kind].step);
	api_refuse(call, SCHA_ERR_RECONF, text);
	return true;
}

/* Only a member knows the state of the groups. */
static bool is_member(struct vl_call *call, const struct node *node)
{
	if (engine_is_ready(node->engine))
		return true;
	api_refuse(call, SCHA_ERR_RECONF, "this node is not a member of the cluster now, so it does not know the state of the groups");
	return false;
}

static void method_snapshot(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	json_t *snapshot, *tables;

	if (!is_member(call, node) || api_refuse_if_stale(call, node, NULL))
		return;
	snapshot = status_snapshot(engine_cmm(node->engine), engine_ccr(node->engine), engine_rgm(node->engine), node->self,
				   engine_clock(node->engine, node_now()));
	tables = json_incref(json_object_get(snapshot, "tables"));
	json_object_del(snapshot, "tables");
	for (size_t i = 0; api_hides_output(node, call, params) && i < json_array_size(tables); i++)
		(void)table_without_private(engine_rgm(node->engine), json_array_get(tables, i));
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
			api_refuse(call, SCHA_ERR_NODE, text);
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
		vl_reply(call, engine_split(node->engine, side, others & ~side, &params->lost));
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
	if (!ccr_is_state(table))
		ju_push(c->list, ju_pack("{ss,sI}", "table", table, "generation", (json_int_t)ccr_table_gen(c->ccr, table)));
}

static void method_list_tables(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	struct { json_t *list; const struct ccr *ccr; } c = { json_array(), engine_ccr(node->engine) };

	(void)params;
	ccr_each(c.ccr, add_table_name, &c);
	vl_reply(call, mark_stale(node, ju_pack("{so,sI}", "tables", c.list, "last_commit", (json_int_t)ccr_last_commit(c.ccr))));
}

static void method_get_table(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct get_table_params *params = get_table_params_read(json);
	struct node *node = ctx;
	const char *name = params->table;
	const json_t *data = ccr_table(engine_ccr(node->engine), name);
	json_t *o = data ? ju_pack("{ss,sI,so}", "table", name, "generation",
				   (json_int_t)ccr_table_gen(engine_ccr(node->engine), name), "data",
				   streq(name, "infrastructure") ? api_without_secrets(data) : json_incref((json_t *)(uintptr_t)data)) : NULL;

	if (o && table_is_private(name) && refuse_without_role(node, call, json)) {
		json_decref(o);
		return;
	}
	if (o && streq(name, OPERATION_TABLE) && vl_call_peer(call)->role < VL_ADMIN)
		ju_set_new(o, "data", operation_table_excerpt(data, vl_call_has_role(call)));
	if (o && params->has.key)
		ju_set_new(o, "data", ju_pack("{sO*}", params->key, json_object_get(ju_obj(o, "data"), params->key)));
	found(call, o, SCHA_ERR_INVAL, "table", name);
}

/* Newest first. */
static void method_history(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct history_params *params = history_params_read(json);
	struct node *node = ctx;
	const json_t *entries = ccr_history(engine_ccr(node->engine));
	int64_t limit = params->has.limit ? params->limit : CCR_HISTORY_ENTRIES;
	json_t *found;

	if (refuse_without_role(node, call, json))
		return;
	found = json_array();
	for (size_t i = json_array_size(entries); i > 0 && limit > 0; i--) {
		_cleanup_json_ json_t *tables = history_by_table(json_array_get(entries, i - 1));
		size_t before = json_array_size(found);

		FOR_EACH_READ(history_entry, e, tables)
			if (e->n > params->after && (!params->has.table || streq(params->table, e->table)))
				json_array_append(found, e->json);
		limit -= json_array_size(found) > before;
	}
	reply_array(call, mark_stale(node, ju_pack("{sI}", "last_commit", (json_int_t)ccr_last_commit(engine_ccr(node->engine)))), "entries", found);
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

static void method_watch_groups(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;

	watch_call_for_groups(node->watch, call, params);
}

static void method_confirm_alert(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct confirm_alert_params *params = confirm_alert_params_read(json);
	struct node *node = ctx;
	struct engine_update u;

	if (!*params->program || !*params->key || strlen(params->program) > NAME_MAX || strlen(params->key) > NAME_MAX) {
		api_refuse(call, SCHA_ERR_INVAL, "a receipt needs a program and a key of 1 to 255 bytes each");
		return;
	}
	engine_receipt(node->engine, node_time(node), params->program, params->key, &u);
	node_take(node, &u);
	vl_reply(call, NULL);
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
		{ "org.parhelion.Cluster.KnownAddresses", VL_READ, method_known_addresses },
		{ "org.parhelion.Cluster.Explain",     VL_READ,  method_explain },
		{ "org.parhelion.Cluster.Snapshot",    VL_READ,  method_snapshot },
		{ "org.parhelion.Cluster.Split",       VL_READ,  method_split },
		{ "org.parhelion.Cluster.CheckDisks",  VL_READ,  method_check_disks },
		{ "org.parhelion.Cluster.ListTables",  VL_READ,  method_list_tables },
		{ "org.parhelion.Cluster.GetTable",    VL_READ,  method_get_table },
		{ "org.parhelion.Cluster.History",     VL_READ,  method_history },
		{ "org.parhelion.Cluster.Journal",     VL_READ,  method_journal },
		{ "org.parhelion.Cluster.Availability", VL_READ, availability_call },
		{ "org.parhelion.Cluster.Watch",       VL_READ,  method_watch },
		{ "org.parhelion.Cluster.WatchGroups", VL_READ,  method_watch_groups },
		{ "org.parhelion.Cluster.ConfirmAlert", VL_ADMIN, method_confirm_alert },
		{ "org.parhelion.Cluster.PublicNetworks", VL_READ, api_public_networks },
		{ "org.parhelion.Cluster.ChangeNetworks", VL_ADMIN, api_change_networks },
		{ "org.parhelion.Cluster.Request",     VL_OPERATE, api_request },
	};
	const struct vl_server_config config = {
		.path = path_state(PATH_CLUSTERD_SOCK), .mode = 0666, .product = "Parhelion clusterd",
		.interface = "org.parhelion.Cluster", .description = cluster_varlink, .methods = methods,
		.method_count = ARRAY_SIZE(methods), .ctx = node, .names = node->names,
	};

	return vl_server_new(node->loop, &config, &node->server, err);
}

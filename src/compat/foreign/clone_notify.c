#include "compat/foreign/clone_notify.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>

#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/portable.h"
#include "base/varlink.h"
#include "compat/foreign/clone_attributes.h"

#define META	      OCF_RESKEY "CRM_meta_notify_"
#define LOOK_FIRST_MS 5 /* between two looks at the acknowledgements; it grows */
#define LOOK_LAST_MS  100
#define EVENT_IDS     0x1000000

struct clone_event {
	char id[7], when[5], action[8];
};

static bool event_of(const struct resource_instance *on, struct clone_event *ret)
{
	return sscanf(ju_str(on->values, CLONE_EVENT, ""), "%6s %4s %7s", ret->id, ret->when, ret->action) ==
	       3;
}

static bool has_acked(const struct resource_instance *on, const char *id)
{
	return text_has_word(ju_str(on->values, CLONE_ACKS, ""), " ", id);
}

static bool notifies(const struct ocf_resource *rs)
{
	return method_bool(rs->m, OCF_NOTIFY, false);
}

static int64_t notify_timeout_ms(const struct ocf_resource *rs)
{
	return method_int(rs->m, OCF_NOTIFY_TIMEOUT, 20) * 1000;
}

/* ---- the lists of instances ---- */

enum list { START, STOP, PROMOTE, DEMOTE, ACTIVE, INACTIVE, PROMOTED, UNPROMOTED, ALL };

static const struct {
	const char *name;
	enum list list;
} lists[] = {
	{ "start", START },	      { "stop", STOP },
	{ "promote", PROMOTE },	      { "demote", DEMOTE },
	{ "active", ACTIVE },	      { "inactive", INACTIVE },
	{ "promoted", PROMOTED },     { "master", PROMOTED },
	{ "slave", UNPROMOTED },      { "all", ALL },
	{ "unpromoted", UNPROMOTED }, { "available", ALL },
};

/* action: what this instance does, or NULL.  Agents expect the state before it, also afterwards. */
static bool is_listed(size_t row, const struct resource_instance *on, const char *action)
{
	bool active = action ? !streq(action, "start") : clone_is_active(on);
	bool promoted = action ? streq(action, "demote") : clone_role(on) == ROLE_PROMOTED;

	switch (lists[row].list) {
	case ACTIVE:
		return active;
	case INACTIVE:
		return !active;
	case PROMOTED:
		return promoted;
	case UNPROMOTED:
		return active && !promoted;
	case ALL:
		return true;
	default:
		return action && streq(action, lists[row].name);
	}
}

/* For an empty list Pacemaker passes a blank, and agents compare with that. */
static void set_list(struct ocf_agent *agent, const char *list, const char *kind, const struct strlist *items)
{
	_cleanup_free_ char *name = xasprintf(META "%s_%s", list, kind), *text = strlist_join(items, " ");

	ocf_agent_set(agent, name, *text ? text : " ");
}

static int set_lists(struct ocf_resource *rs, const struct get_resource_reply *clone, const char *node,
		     const char *action, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;

	if (ASK_READ("GetCluster", json_object(), get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "cannot read the nodes of the cluster");
	for (size_t row = 0; row < ARRAY_SIZE(lists); row++) {
		_cleanup_(strlist_done) struct strlist unames = { 0 }, instances = { 0 };

		FOR_ALL(on, clone->nodes) {
			int64_t id = (FIND(cluster->nodes, name, on->node) ?: &no_node_config)->id;

			if (!is_listed(row, on, streq(on->node, node) ? action : NULL))
				continue;
			strlist_add(&unames, on->node);
			strlist_take(&instances, xasprintf("%s:%" PRId64, clone->name, id - 1));
		}
		if (lists[row].list != INACTIVE)
			set_list(&rs->agent, lists[row].name, "uname", &unames);
		if (lists[row].list != ALL)
			set_list(&rs->agent, lists[row].name, "resource", &instances);
	}
	return 0;
}

int clone_describe(struct ocf_resource *rs, const char *action, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;

	if (!notifies(rs))
		return 0;
	return clone_read(rs->m->rs, &clone, err) ?: set_lists(rs, clone, clone->self, action, err);
}

/* ---- the node that acts ---- */

static const char *find_unnotified(const struct get_resource_reply *clone, const char *id)
{
	FOR_ALL(on, clone->nodes)
		if (clone_is_active(on) && !has_acked(on, id))
			return on->node;
	return NULL;
}

static int wait_for_acks(const char *rs, const char *id, int64_t end, struct err *err)
{
	for (int pause_ms = LOOK_FIRST_MS;; pause_ms = MIN(pause_ms + LOOK_FIRST_MS, LOOK_LAST_MS)) {
		_cleanup_shape_ const struct get_resource_reply *clone = NULL;
		const char *node;

		if (clone_read(rs, &clone, err) < 0)
			return -EIO;
		node = find_unnotified(clone, id);
		if (!node)
			return 0;
		if (clock_ms() >= end)
			return err_set(err, -ETIMEDOUT, "the instance on %s has not answered in time", node);
		(void)poll(NULL, 0, pause_ms);
	}
}

void clone_announce(const struct ocf_resource *rs, const char *when, const char *action, int64_t end)
{
	_cleanup_free_ char *id = NULL, *event = NULL;
	int64_t wait_ms = (end - clock_ms()) / 3;
	struct err err = { 0 };

	if (!notifies(rs))
		return;
	id = xasprintf("%06" PRIx64, random_u64() % EVENT_IDS);
	event = xasprintf("%s %s %s", id, when, action);
	if (clone_publish(rs->m->rs, ju_pack("{ss}", CLONE_EVENT, event), NULL, NULL, &err) < 0 ||
	    wait_for_acks(rs->m->rs, id, clock_ms() + MIN(wait_ms, notify_timeout_ms(rs)), &err) < 0)
		log_warn("Going on without the notification %s-%s: %s", when, action, err.text);
}

/* Drops the ids of events that are gone.  id: one to add; NULL: all. */
static void set_acks(struct clone_edit *edit, const char *id)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };
	_cleanup_free_ char *text = NULL;
	struct clone_event event;

	FOR_ALL(on, edit->clone->nodes)
		if (event_of(on, &event) &&
		    (!id || streq(id, event.id) || has_acked(clone_here(edit->clone), event.id)))
			strlist_add(&ids, event.id);
	text = strlist_join(&ids, " ");
	ju_set_str(edit->values, CLONE_ACKS, text);
}

void clone_skip_events(struct clone_edit *edit)
{
	set_acks(edit, NULL);
}

/* ---- the listener ---- */

static char *listener_tag(const struct ocf_resource *rs)
{
	return pmf_tag_of(rs->m->rg, rs->m->rs, 0, "listener");
}

int clone_start_listener(const struct ocf_resource *rs, struct err *err)
{
	const struct method *m = rs->m;
	_cleanup_free_ char *name = listener_tag(rs), *program = xasprintf("%s/ocf_listen", m->bin_dir);
	_cleanup_json_ json_t *tag = ju_pack("{ss,si,s[sssssss]}", "tag", name, "retries", -1, "argv",
					     program, "-R", m->rs, "-T", m->rt, "-G", m->rg);

	return pmf_start_tag(tag, err);
}

int clone_stop_listener(const struct ocf_resource *rs, int64_t end, struct err *err)
{
	_cleanup_free_ char *tag = listener_tag(rs);

	return pmf_stop(tag, SIGKILL, ocf_left_ms(end), err);
}

/* The properties are read anew each time, because the timeout may have changed. */
static int run_notify(struct scds *s, const char *node, const char *when, const char *action, struct err *err)
{
	_cleanup_close_ int lock = clone_lock(s->m.rs, OCF_ACTION_LOCK, INT64_MAX);
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	struct ocf_result result;
	int r = ocf_resource_init(&rs, s, err);

	r = r ?: method_load(&s->m, err);
	if (r < 0 || !notifies(&rs))
		return r;
	if (lock < 0)
		return err_set(err, lock, "cannot lock the actions of the agent: %s", strerror(-lock));
	r = set_lists(&rs, s->m.resource, node, action, err);
	if (r < 0)
		return r;
	ocf_agent_set(&rs.agent, META "type", when);
	ocf_agent_set(&rs.agent, META "operation", action);
	result = ocf_agent_run(
		&rs.agent,
		&(struct ocf_call){ .action = "notify", .timeout_ms = notify_timeout_ms(&rs), .log = true });
	if (result.code != OCF_SUCCESS)
		log_warn("The notification %s-%s has failed: %s", when, action, result.text);
	return 0;
}

/* id: of an event that is done; NULL: none.  A disk that refuses the attributes must not hold up the others.
 */
static int catch_up(const char *rs, const char *id, struct err *err)
{
	_cleanup_(clone_edit_done) struct clone_edit edit;
	struct err disk = { 0 };
	int r = clone_edit_begin(&edit, rs, err);

	if (r < 0)
		return r;
	if (attributes_adopt(&edit, &disk) < 0 && id)
		log_warn("%s", disk.text);
	if (clone_promoted(edit.clone))
		ju_set_str(edit.values, CLONE_FOLLOWED, "yes");
	if (id)
		set_acks(&edit, id);
	return clone_edit_commit(&edit, err);
}

/* An instance that vanishes with its node has announced nothing.  active: the nodes at the last look. */
static int notify_losses(struct scds *s, const struct get_resource_reply *clone, struct strlist *active,
			 struct err *err)
{
	int r = 0;

	FOR_ALL(on, clone->nodes)
		if (r == 0 && clone_role(on) == ROLE_NONE && strlist_has(active, on->node))
			r = run_notify(s, on->node, "post", "stop", err);
	strlist_done(active);
	*active = (struct strlist){ 0 };
	FOR_ALL(on, clone->nodes)
		if (clone_is_active(on))
			strlist_add(active, on->node);
	return r;
}

/* Of events that have piled up, a promotion is the one that must have the last word. */
static const struct resource_instance *next_announcer(const struct get_resource_reply *clone,
						      struct clone_event *ret)
{
	for (int promotions = 0; promotions <= 1; promotions++)
		FOR_ALL(on, clone->nodes)
			if (event_of(on, ret) && streq(ret->action, "promote") == promotions &&
			    !has_acked(clone_here(clone), ret->id))
				return on;
	return NULL;
}

static int handle_events(struct scds *s, struct strlist *active, struct err *err)
{
	int r = catch_up(s->m.rs, NULL, err);

	while (r == 0) {
		_cleanup_shape_ const struct get_resource_reply *clone = NULL;
		const struct resource_instance *from;
		struct clone_event event;

		r = clone_read(s->m.rs, &clone, err);
		if (r < 0 || !clone_is_active(clone_here(clone)))
			break;
		r = notify_losses(s, clone, active, err);
		from = next_announcer(clone, &event);
		if (r < 0 || !from)
			break;
		r = run_notify(s, from->node, event.when, event.action, err);
		r = r ?: catch_up(s->m.rs, event.id, err);
	}
	return r;
}

int clone_listen(struct scds *s, struct err *err)
{
	_cleanup_free_ char *path = ask_path(PATH_CLUSTERD_SOCK);
	_cleanup_(strlist_done) struct strlist active = { 0 };
	struct vl_conn *watch = NULL;
	int r = vl_conn_open(path, ASK_TIMEOUT_MS, &watch, err);

	r = r ?: vl_conn_send(watch, ASK_CLUSTER("Watch"), json_object(), true, err);
	while (r == 0) {
		_cleanup_json_ json_t *change = NULL;
		_cleanup_free_ char *error = NULL;
		bool continues;

		r = vl_conn_recv(watch, -1, &change, &error, &continues, err);
		if (r == 0 && streq(ju_str(change, "name", ""), s->m.rg))
			r = handle_events(s, &active, err);
	}
	vl_conn_close(watch);
	return r;
}

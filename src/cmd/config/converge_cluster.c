/* The nodes, and the settings in the infrastructure table.  Nodes are matched by name, because a cluster that
 * was built anew may have other ids.  What identifies a cluster, and its votes, never come from a file. */
#include "base/infrastructure.h"
#include "base/secret.h"
#include "base/secret_store.h"
#include "cmd/common/client.h"
#include "cmd/config/change.h"
#include "cmd/config/converge.h"
#include "core/ccr/history.h"

/* ---- nodes: only an administrator can add machines and cables ---- */

static void compare_links(struct converge *c, unsigned was, unsigned is)
{
	const char *name = infra_node(file_cluster(c), was, NODE_NAME);
	_cleanup_free_ char *what = xasprintf("change the interconnect of node %s", name);

	for (size_t link = 0; link < LINKS_MAX; link++) {
		const char *a = infra_link(file_cluster(c), was, link, LINK_ADDRESS);
		const char *b = infra_link(present_cluster(c), is, link, LINK_ADDRESS);

		/* A file of an older cluster lacks the link that cluster create adds by itself. */
		if (!streq(a, b) && (*a || !infra_link_is_public(present_cluster(c), link)))
			converge_refuse(
				c, EXIT_STATE, what,
				"its address on network %zu is %s, and the file says %s; use clinterconnect, "
				"or cluster restore, which leaves the interconnect as it is",
				link + 1, *b ? b : "not set", *a ? a : "none");
	}
}

void converge_nodes(struct converge *c)
{
	const json_t *file = file_cluster(c), *now = present_cluster(c);

	for (unsigned id = infra_next_node(file, 0); id; id = infra_next_node(file, id)) {
		const char *name = infra_node(file, id, NODE_NAME);
		_cleanup_free_ char *what = xasprintf("configure node %s", name);

		if (!infra_find_node(now, name))
			converge_refuse(c, EXIT_NO_OBJECT, what,
					"it is not a node of this cluster; add it with clnode add");
		else if (c->exact)
			compare_links(c, id, infra_find_node(now, name));
	}
	for (unsigned id = infra_next_node(now, 0); file && c->exact && id; id = infra_next_node(now, id)) {
		const char *name = infra_node(now, id, NODE_NAME);
		_cleanup_free_ char *what = xasprintf("remove node %s", name);

		if (!infra_find_node(file, name))
			converge_refuse(c, EXIT_STATE, what,
					"the file does not have it; use clnode remove, or export the "
					"configuration again");
	}
}

/* ---- settings that are only keys of the table ---- */

static bool is_cluster_setting(const char *key)
{
	static const char *const others[] = {
		"cluster_id",	  "level",	   "forced_epoch",	    "installmode",
		"global_fencing", "takeover_time", "takeover_time_highest", "heartbeat_timeout_highest"
	};
	const char *name = text_after(key, "cluster.properties.");

	return name && !IS_ONE_OF(name, others);
}

/* key: below the node. */
static bool is_node_setting(const char *key)
{
	return text_after(key, "fence.") || text_after(key, "loadlimits.") ||
	       (text_after(key, "properties.") && !text_after(key, "properties.quorum_") &&
		!streq(key, "properties.added_by"));
}

static bool is_stored(const char *path, const char *password)
{
	_cleanup_free_ char *stored = NULL;

	return secret_store_read(path, &stored, NULL) == 0 && stored && streq(stored, password);
}

/* An export has no passwords, so those that the cluster has stay.  wanted, now: keys of the same level. */
static void keep_passwords(const struct converge *c, json_t *wanted, const json_t *now)
{
	const char *key;
	json_t *v;
	void *tmp;

	json_object_foreach_safe(wanted, tmp, key, v) {
		_cleanup_free_ char *file_key = xasprintf("%s_file", key);
		const char *value = json_string_value(v), *path = ju_str(now, file_key, NULL);
		bool hidden = secret_is_name(key) && streq(value, SECRET_HIDDEN);

		if (secret_store_has_path(value) && secret_store_has_path(ju_str(now, key, NULL))) {
			json_object_set(wanted, key, json_object_get(now, key));
		} else if (hidden ? !json_object_get(now, key)
				  : secret_is_name(key) && path && is_stored(path, value)) {
			if (path)
				ju_set_str(wanted, file_key, path);
			json_object_del(wanted, key);
		}
	}
	json_object_foreach(c->file->version == 1 ? (json_t *)now : NULL, key, v) {
		const char *dot = strrchr(key, '.');
		bool has_agent = !text_after(key, "fence.") ||
				 ju_strf(wanted, NULL, "%.*s.agent", (int)(dot ? dot - key : 0), key);
		bool lacked = c->file->is_old_text
				      ? export_lacked(key)
				      : secret_is_name(key) || secret_store_has_path(json_string_value(v));

		if (lacked && has_agent && !json_object_get(wanted, key))
			json_object_set(wanted, key, v);
	}
}

static json_t *selected(json_t *keys /* taken */, bool (*is_setting)(const char *key))
{
	const char *key;
	json_t *v;
	void *tmp;

	json_object_foreach_safe(keys, tmp, key, v)
		if (!is_setting(key))
			json_object_del(keys, key);
	return keys;
}

static void put_settings(const struct converge *c, json_t *goal, const char *prefix, json_t *wanted,
			 const json_t *now)
{
	const char *key;
	json_t *v;

	keep_passwords(c, wanted, now);
	json_object_foreach((json_t *)now, key, v) {
		_cleanup_free_ char *full = xasprintf("%s%s", prefix, key);

		json_object_del(goal, full);
	}
	json_object_foreach(wanted, key, v)
		ju_set_strf(goal, json_string_value(v), "%s%s", prefix, key);
}

/* The standby of a roll never comes from a file, and no file ends it. */
static void keep_standby(const struct converge *c, unsigned id, json_t *wanted)
{
	const json_t *now = present_cluster(c);
	const char *standby = infra_node(now, id, NODE_STANDBY), *by = infra_node(now, id, NODE_STANDBY_BY);

	if (json_object_del(wanted, "properties.standby_by") == 0)
		json_object_del(wanted, "properties.standby");
	if (*standby && *by)
		ju_set_str(wanted, "properties.standby_by", by);
	if (*standby && !streq(standby, ju_str(wanted, "properties.standby", "")) &&
	    (*by || converge_keeps(c, infra_node(now, id, NODE_NAME), "on standby", "clnode unstandby")))
		ju_set_str(wanted, "properties.standby", standby);
}

static void put_node(const struct converge *c, json_t *goal, unsigned was, unsigned is)
{
	_cleanup_json_ json_t *wanted = selected(infra_below_node(file_cluster(c), was, ""), is_node_setting);
	_cleanup_json_ json_t *now = selected(infra_below_node(present_cluster(c), is, ""), is_node_setting);
	_cleanup_free_ char *prefix = xasprintf("cluster.nodes.%u.", is),
			    *old = xasprintf("clusternode%u-priv", was);
	_cleanup_free_ char *dflt = xasprintf("clusternode%u-priv", is);

	if (streq(ju_str(wanted, "properties.private_hostname", old), old))
		ju_set_str(wanted, "properties.private_hostname", dflt);
	keep_standby(c, is, wanted);
	put_settings(c, goal, prefix, wanted, now);
}

/* That is possible only when the disks are fenced, so it comes last. */
static bool begins_to_require_fencing(const struct converge *c)
{
	return streq(infra_cluster(file_cluster(c), CLUSTER_FENCING_POLICY), "required") &&
	       !streq(infra_cluster(present_cluster(c), CLUSTER_FENCING_POLICY), "required");
}

/* heartbeat_timeout must fit takeover_time, so set_deadlines() sets both. */
static bool sets_heartbeat_later(const struct converge *c)
{
	return *infra_cluster(file_cluster(c), CLUSTER_HEARTBEAT_MS);
}

static json_t *settings_goal(const struct converge *c)
{
	const json_t *file = file_cluster(c), *now = present_cluster(c);
	_cleanup_json_ json_t *wanted = selected(json_deep_copy(file), is_cluster_setting);
	_cleanup_json_ json_t *present = selected(json_deep_copy(now), is_cluster_setting);
	json_t *goal = json_deep_copy(now);

	put_settings(c, goal, "", wanted, present);
	if (sets_heartbeat_later(c))
		infra_set_cluster(goal, CLUSTER_HEARTBEAT_MS, infra_cluster(now, CLUSTER_HEARTBEAT_MS));
	if (begins_to_require_fencing(c))
		infra_set_cluster(goal, CLUSTER_FENCING_POLICY,
				  infra_cluster_property(now, "fencing_policy", ""));
	for (unsigned id = infra_next_node(file, 0); id; id = infra_next_node(file, id))
		if (infra_find_node(now, infra_node(file, id, NODE_NAME)))
			put_node(c, goal, id, infra_find_node(now, infra_node(file, id, NODE_NAME)));
	return goal;
}

static const char set_properties[] = "set the properties of the cluster and its nodes";

json_t *converge_new_passwords(const struct converge *c)
{
	bool sets = file_cluster(c) && !strlist_has(&c->failures, set_properties);
	_cleanup_json_ json_t *goal = sets ? settings_goal(c) : NULL;
	const char *key;
	json_t *v;

	json_object_foreach(goal, key, v)
		if (secret_is_of_fence(key) && !streq(json_string_value(v), SECRET_HIDDEN) &&
		    !json_equal(v, json_object_get(present_cluster(c), key)))
			return change_request(INFRASTRUCTURE, ju_int(c->generations, INFRASTRUCTURE, 0), goal,
					      false);
	return NULL;
}

static void change_table_of_cluster(struct converge *c)
{
	const char *what = set_properties;
	_cleanup_json_ json_t *goal = settings_goal(c), *set = history_difference(present_cluster(c), goal);
	int64_t base = ju_int(c->generations, INFRASTRUCTURE, 0);
	int r;

	if (!json_object_size(set) || strlist_has(&c->failures, what))
		return;
	if (c->planning)
		json_object_set(c->changes, INFRASTRUCTURE, set);
	r = request_run(c->line, change_request(INFRASTRUCTURE, base, goal, c->planning), "%s", what);
	c->changes_cluster = true;
	c->took_steps |= !c->planning;
	if (r != EXIT_OK)
		converge_failed(c, r, what);
}

/* ---- settings that have requests of their own ---- */

static void set_property(struct converge *c, const char *name, enum infra_cluster_field field)
{
	const char *wanted = infra_cluster(file_cluster(c), field),
		   *is = infra_cluster(present_cluster(c), field);

	if (*wanted && !streq(wanted, is))
		converge_step(c, ju_pack("{ss,s{ss}}", "op", "cluster_set", "props", name, wanted),
			      "change %s of the cluster from %s to %s", name, is, wanted);
}

/* Both deadlines go into one request, because a new takeover_time alone may change heartbeat_timeout. */
static void set_deadlines(struct converge *c)
{
	const char *takeover = infra_cluster(file_cluster(c), CLUSTER_TAKEOVER_MS),
		   *heartbeat = infra_cluster(file_cluster(c), CLUSTER_HEARTBEAT_MS);
	const char *present = infra_cluster(present_cluster(c), CLUSTER_TAKEOVER_MS);

	if (!sets_heartbeat_later(c))
		set_property(c, "takeover_time", CLUSTER_TAKEOVER_MS);
	else if (!*takeover || streq(takeover, present))
		set_property(c, "heartbeat_timeout", CLUSTER_HEARTBEAT_MS);
	else
		converge_step(c,
			      ju_pack("{ss,s{ss,ss}}", "op", "cluster_set", "props", "takeover_time",
				      takeover, "heartbeat_timeout", heartbeat),
			      "change takeover_time of the cluster from %s to %s, with heartbeat_timeout %s",
			      present, takeover, heartbeat);
}

/* Enables before it disables, so that one network is always in use. */
static void switch_links(struct converge *c, bool enabled)
{
	for (size_t link = 0; link < LINKS_MAX; link++)
		if (infra_link_complete(file_cluster(c), link) &&
		    infra_link_complete(present_cluster(c), link) &&
		    infra_link_enabled(file_cluster(c), link) == enabled &&
		    infra_link_enabled(present_cluster(c), link) != enabled)
			converge_step(c,
				      ju_pack("{ss,si,sb}", "op", "link_set", "link", (int)link + 1,
					      "enabled", enabled),
				      "%s network %zu of the interconnect", enabled ? "enable" : "disable",
				      link + 1);
}

/* The containers that `has` has and `lacks` lacks. */
static void change_containers(struct converge *c, const json_t *has, const json_t *lacks, bool add)
{
	for (unsigned id = 1; id <= NODE_ID_MAX; id++) {
		_cleanup_free_ char *name = node_name_of(has, id);

		if (!infra_container_node(has, id) || node_id_of(lacks, name))
			continue;
		c->devices_change = true;
		converge_step(
			c, ju_pack("{ss,ss}", "op", add ? "container_add" : "container_remove", "name", name),
			"%s container %s", add ? "add" : "remove", name);
	}
}

void converge_settings(struct converge *c)
{
	if (!file_cluster(c))
		return;
	change_table_of_cluster(c);
	if (ju_str(file_cluster(c), "cluster.name", NULL))
		set_property(c, "name", CLUSTER_NAME);
	set_deadlines(c);
	set_property(c, "global_fencing", CLUSTER_GLOBAL_FENCING);
	if (c->exact) {
		switch_links(c, true);
		switch_links(c, false);
	}
	change_containers(c, file_cluster(c), present_cluster(c), true);
}

void converge_policy(struct converge *c)
{
	if (begins_to_require_fencing(c))
		set_property(c, "fencing_policy", CLUSTER_FENCING_POLICY);
}

void converge_remove_containers(struct converge *c)
{
	if (c->exact && file_cluster(c))
		change_containers(c, present_cluster(c), file_cluster(c), false);
}

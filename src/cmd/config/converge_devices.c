/* Disks and quorum devices.  A disk that the nodes have found is known by its identity, not by its name: a
 * cluster that was built anew may number its disks in another order, and groups refer to the names. */
#include "base/infrastructure.h"
#include "base/secret.h"
#include "cmd/config/converge.h"

static const json_t *file_disks(const struct converge *c)
{
	return ju_obj(c->file->tables, DISKTABLE);
}

static const json_t *present_disks(const struct converge *c)
{
	return ju_obj(c->now, DISKTABLE);
}

/* A step that changes the tables which the next comparison needs.  name: the device, before the tables
 * change. */
static bool step(struct converge *c, json_t *request, const char *verb, const char *name)
{
	bool done = converge_step(c, request, "%s %s", verb, name);

	c->devices_change = true;
	if (!c->planning)
		converge_refresh(c);
	return done;
}

static bool named_step(struct converge *c, const char *op, const char *verb, const char *name)
{
	return step(c, ju_pack("{ss,ss}", "op", op, "name", name), verb, name);
}

static json_t *add_request(const struct converge *c, const char *op, const char *name, const char *type,
			   json_t *props /* taken */, json_t *nodes /* taken */)
{
	return ju_pack("{ss,ss,ss,so,so,sb}", "op", op, "name", name, "type", type, "props", props, "nodes",
		       nodes, "force", cmdline_has(c->line, OPT_FORCE));
}

/* The names of those nodes of a table that the cluster has, in the order of its ids; caller decrefs. */
static json_t *node_names(const struct converge *c, const json_t *table, nodeset set)
{
	const json_t *now = present_cluster(c);
	json_t *names = json_array();

	for (unsigned id = infra_next_node(now, 0); id; id = infra_next_node(now, id))
		if (nodeset_has(set, infra_find_node(table, infra_node(now, id, NODE_NAME))))
			ju_push(names, ju_string(infra_node(now, id, NODE_NAME)));
	return names;
}

/* ---- quorum devices ---- */

static nodeset ports_of(const json_t *table, unsigned id)
{
	nodeset set = 0;

	for (unsigned node = infra_next_node(table, 0); node; node = infra_next_node(table, node))
		set |= infra_has_port(table, id, node) ? node_bit(node) : 0;
	return set;
}

/* The properties that were given when the device was added; caller decrefs. */
static json_t *device_properties(const json_t *table, unsigned id)
{
	json_t *props = infra_below_device(table, id, "properties");

	keys_replace(props, NULL, "path_");
	json_object_del(props, "votecount");
	json_object_del(props, "type");
	json_object_del(props, "added_by");
	return props;
}

/* Text of version 1 lacks the file with the secret. */
static bool same_properties(const struct converge *c, json_t *wanted /* taken */, json_t *now /* taken */)
{
	const char *key;
	json_t *v;
	bool same;

	json_object_foreach(c->file->is_old_text ? now : NULL, key, v)
		if (export_lacked(key) && !json_object_get(wanted, key))
			json_object_set(wanted, key, v);
	json_object_del(wanted, "site");
	json_object_del(now, "site");
	secret_hide(wanted);
	secret_hide(now);
	same = json_equal(wanted, now);
	json_decref(wanted);
	json_decref(now);
	return same;
}

static bool is_same_device(const struct converge *c, unsigned was, unsigned is)
{
	const json_t *file = file_cluster(c), *now = present_cluster(c);
	_cleanup_json_ json_t *a = node_names(c, file, ports_of(file, was)),
			      *b = node_names(c, now, ports_of(now, is));

	return streq(infra_device(file, was, DEVICE_TYPE), infra_device(now, is, DEVICE_TYPE)) &&
	       json_equal(a, b) &&
	       same_properties(c, device_properties(file, was), device_properties(now, is));
}

static bool has_missing_disk(struct converge *c, const char *name)
{
	_cleanup_free_ char *finding = xasprintf("find disk %s", name),
			    *what = xasprintf("add quorum device %s", name);

	if (!strlist_has(&c->failures, finding))
		return false;
	converge_refuse(c, EXIT_NO_OBJECT, what, "its disk is missing");
	return true;
}

static void put_device(struct converge *c, unsigned id)
{
	const json_t *file = file_cluster(c);
	const char *name = infra_device(file, id, DEVICE_NAME), *state = infra_device(file, id, DEVICE_STATE);
	const char *site = infra_device(file, id, DEVICE_SITE);
	unsigned is = infra_find_device(present_cluster(c), name);

	if (is && !is_same_device(c, id, is)) {
		if (!named_step(c, "quorum_remove", "remove quorum device", name))
			return;
		is = 0;
	}
	if (!is && (has_missing_disk(c, name) ||
		    !step(c,
			  add_request(c, "quorum_add", name, infra_device(file, id, DEVICE_TYPE),
				      device_properties(file, id), node_names(c, file, ports_of(file, id))),
			  "add quorum device", name)))
		return;
	if (is && !streq(site, infra_device(present_cluster(c), is, DEVICE_SITE)))
		step(c, ju_pack("{ss,ss,s{ss}}", "op", "quorum_set", "name", name, "props", "site", site),
		     "set the site of quorum device", name);
	if (streq(state, is ? infra_device(present_cluster(c), is, DEVICE_STATE) : "enabled"))
		return;
	if (!streq(state, "enabled"))
		named_step(c, "quorum_disable", "disable quorum device", name);
	else if (!converge_keeps(c, name, "in maintenance", "clquorum enable"))
		named_step(c, "quorum_enable", "enable quorum device", name);
}

static void set_install_mode(struct converge *c, bool enabled)
{
	const char *wanted = infra_cluster(file_cluster(c), CLUSTER_INSTALL_MODE);

	if (streq(wanted, "enabled") == enabled &&
	    !streq(wanted, infra_cluster(present_cluster(c), CLUSTER_INSTALL_MODE)))
		converge_step(c, ju_pack("{ss,sb}", "op", "installmode", "enabled", enabled),
			      "%s the install mode", enabled ? "enable" : "disable");
}

/* Adds before it removes: two nodes must keep one device. */
void converge_quorum(struct converge *c)
{
	const json_t *file = file_cluster(c);
	size_t failures = c->failures.n;

	if (!file)
		return;
	if (c->exact)
		set_install_mode(c, true);
	for (unsigned id = infra_next_device(file, 0); id; id = infra_next_device(file, id))
		put_device(c, id);
	_cleanup_json_ json_t *now = json_incref((json_t *)present_cluster(c));

	for (unsigned id = infra_next_device(now, 0); c->exact && id; id = infra_next_device(now, id))
		if (!infra_find_device(file, infra_device(now, id, DEVICE_NAME)))
			named_step(c, "quorum_remove", "remove quorum device",
				   infra_device(now, id, DEVICE_NAME));
	if (failures == c->failures.n)
		set_install_mode(c, false);
}

/* ---- disks ---- */

static bool was_added_by_hand(const json_t *disks, unsigned id)
{
	return *disktable_get(disks, id, DISK_NODES);
}

/* Disks of different nodes can have one identity, so they must also share a node; without identity, a path.
 */
static bool is_same_disk(const struct converge *c, unsigned was, unsigned is)
{
	const json_t *file = file_disks(c), *now = present_disks(c);
	const char *identity = disktable_get(file, was, DISK_IDENTITY);
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	if (was_added_by_hand(file, was))
		return was_added_by_hand(now, is) &&
		       same_properties(c, disktable_places(file, was), disktable_places(now, is));
	if (!streq(identity, disktable_get(now, is, DISK_IDENTITY)))
		return false;
	disktable_path_nodes(file, was, &nodes);
	for (size_t i = 0; i < nodes.n; i++) {
		const char *path = disktable_path(now, is, nodes.v[i]);

		if (*path && (*identity || (streq(path, disktable_path(file, was, nodes.v[i])) &&
					    streq(disktable_get(file, was, DISK_SIZE),
						  disktable_get(now, is, DISK_SIZE)))))
			return true;
	}
	return false;
}

/* The id that the cluster has for a disk of the file; 0: none. */
static unsigned find_disk(const struct converge *c, unsigned was)
{
	const json_t *now = present_disks(c);
	unsigned named = disktable_find(now, disktable_get(file_disks(c), was, DISK_NAME));

	if (named && is_same_disk(c, was, named))
		return named;
	for (unsigned id = disktable_next(now, 0); id; id = disktable_next(now, id))
		if (is_same_disk(c, was, id))
			return id;
	return 0;
}

static bool rename_disk(struct converge *c, unsigned id, const char *name)
{
	const char *old = disktable_get(present_disks(c), id, DISK_NAME);
	_cleanup_free_ char *names = xasprintf("%s to %s", old, name);

	return step(c, ju_pack("{ss,ss,ss}", "op", "disk_rename", "name", old, "other", name), "rename disk",
		    names);
}

/* Another disk must not keep the name, even if the right one is missing: groups would use the wrong disk. */
static bool free_name(struct converge *c, const char *name)
{
	unsigned holder = disktable_find(present_disks(c), name);

	for (unsigned n = 1; holder; n++) {
		_cleanup_free_ char *other = xasprintf("d%u", n);

		if (!disktable_find(present_disks(c), other) && !disktable_find(file_disks(c), other) &&
		    !infra_find_device(present_cluster(c), other) &&
		    !infra_find_device(file_cluster(c), other))
			return rename_disk(c, holder, other);
	}
	return true;
}

static void add_disk(struct converge *c, unsigned id)
{
	const json_t *file = file_disks(c);
	json_t *props = disktable_places(file, id);
	const char *name = disktable_get(file, id, DISK_NAME);
	json_t *nodes = node_names(c, present_cluster(c), disktable_nodes(file, present_cluster(c), id));

	ju_set_str(props, "default_fencing", disktable_get(file, id, DISK_FENCING));
	step(c, add_request(c, "disk_add", name, disktable_get(file, id, DISK_TYPE), props, nodes),
	     "add disk", name);
}

static void set_disk(struct converge *c, unsigned was, unsigned is)
{
	const json_t *file = file_disks(c);
	const char *name = disktable_get(file, was, DISK_NAME),
		   *fencing = disktable_get(file, was, DISK_FENCING);

	if (!streq(fencing, disktable_get(present_disks(c), is, DISK_FENCING)))
		step(c,
		     ju_pack("{ss,ss,s{ss}}", "op", "disk_set", "name", name, "props", "default_fencing",
			     fencing),
		     "set default_fencing of disk", name);
	FOR_EACH_NODE(id, disktable_nodes(present_disks(c), present_cluster(c), is)) {
		_cleanup_free_ char *node = xstrdup(infra_node(present_cluster(c), id, NODE_NAME));
		_cleanup_free_ char *path = xasprintf("%s:%s", node, name);
		bool monitored = disktable_is_monitored(file, was, node);

		if (monitored != disktable_is_monitored(present_disks(c), is, node))
			step(c,
			     ju_pack("{ss,ss,s[s],sb}", "op", "disk_monitor", "name", name, "nodes", node,
				     "enabled", monitored),
			     monitored ? "monitor the path" : "stop monitoring the path", path);
	}
}

static void put_disk(struct converge *c, unsigned id)
{
	const json_t *file = file_disks(c);
	const char *name = disktable_get(file, id, DISK_NAME),
		   *identity = disktable_get(file, id, DISK_IDENTITY);
	_cleanup_free_ char *what = xasprintf("find disk %s", name);
	unsigned is = find_disk(c, id);

	if (is != disktable_find(present_disks(c), name) &&
	    (!free_name(c, name) || (is && !rename_disk(c, is, name))))
		return;
	if (is)
		set_disk(c, id, is);
	else if (was_added_by_hand(file, id))
		add_disk(c, id);
	else if (c->planning)
		strlist_add(&c->steps, what);
	else
		converge_refuse(c, EXIT_NO_OBJECT, what, "no node has a disk with %s%s; attach it",
				*identity ? "the identity " : "its path and size", identity);
}

void converge_disks(struct converge *c)
{
	const json_t *file = file_disks(c);
	bool lacks = false;

	for (unsigned id = disktable_next(file, 0); id; id = disktable_next(file, id))
		if (was_added_by_hand(file, id))
			put_disk(c, id);
		else
			lacks |= !find_disk(c, id);
	if (lacks)
		step(c, ju_pack("{ss}", "op", "disk_populate"), "scan the disks of", "all nodes");
	for (unsigned id = disktable_next(file, 0); id; id = disktable_next(file, id))
		if (!was_added_by_hand(file, id))
			put_disk(c, id);
}

void converge_remove_disks(struct converge *c)
{
	_cleanup_json_ json_t *now = json_incref((json_t *)present_disks(c));
	const json_t *file = file_disks(c);
	_cleanup_(strlist_done) struct strlist kept = { 0 };

	if (!c->exact || (!file && !file_cluster(c)))
		return;
	for (unsigned id = disktable_next(file, 0); id; id = disktable_next(file, id))
		strlist_add(&kept, disktable_get(now, find_disk(c, id), DISK_NAME));
	for (unsigned id = disktable_next(now, 0); id; id = disktable_next(now, id))
		if (!strlist_has(&kept, disktable_get(now, id, DISK_NAME)))
			named_step(c, "disk_remove", "remove disk", disktable_get(now, id, DISK_NAME));
}

/* ---- after an interrupted request ---- */

static bool was_set(const json_t *keys, unsigned device, const char *field)
{
	_cleanup_free_ char *key = xasprintf("cluster.quorum_devices.%u.%s", device, field);

	return json_object_get(keys, key);
}

/* Only the request that adds a device prepares it, so the stages have to add it anew. */
void converge_leftovers(struct converge *c, const json_t *earlier)
{
	_cleanup_json_ json_t *now = json_incref((json_t *)present_cluster(c)),
			      *disks = json_incref((json_t *)present_disks(c));
	const json_t *keys = json_object_get(earlier, INFRASTRUCTURE);

	for (unsigned id = infra_next_device(now, 0); id; id = infra_next_device(now, id)) {
		const char *name = infra_device(now, id, DEVICE_NAME);
		bool enabled = streq(infra_device(now, id, DEVICE_STATE), "enabled");

		if (!enabled && was_set(keys, id, "name"))
			named_step(c, "quorum_remove", "remove quorum device", name);
		else if (enabled && (was_set(keys, id, "state") || was_set(keys, id, "properties.votecount")))
			named_step(c, "quorum_enable", "enable quorum device", name);
	}
	if (json_object_get(keys, "cluster.properties.installmode") &&
	    !streq(infra_cluster(now, CLUSTER_INSTALL_MODE), "enabled"))
		step(c, ju_pack("{ss,sb}", "op", "installmode", "enabled", false), "disable",
		     "the install mode");
	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id))
		if (json_object_get(earlier, DISKTABLE) &&
		    streq(disktable_get(disks, id, DISK_STATE), "disabled"))
			named_step(c, "disk_remove", "remove disk", disktable_get(disks, id, DISK_NAME));
}

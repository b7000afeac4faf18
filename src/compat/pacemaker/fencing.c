/* In Pacemaker a fence device is a resource that names its nodes.  Here each node has levels, each with an agent and its options. */
#include "base/fence_agent.h"
#include "base/infrastructure.h"
#include "base/secret.h"
#include "compat/pacemaker/translation.h"

static const struct { const char *agent, *why; } unusable[] = {
	{ "fence_scsi",     "the cluster fences shared disks by itself; see cldevice(1m)" },
	{ "fence_mpath",    "the cluster fences shared disks by itself; see cldevice(1m)" },
};

struct device {                         /* with the same index as in t->devices */
	const char *id, *argument;      /* id NULL: it is not imported; argument: the option for the name of the node */
	json_t *options, *hosts;
	bool used;
};

/* Adds "node name in the file" -> "its name for the device" for a list "a b" or a map "a:1;b:2,3". */
static void read_hosts(json_t *hosts, const char *text, const char *separators)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };

	strlist_split(&items, text, separators);
	for (size_t i = 0; i < items.n; i++) {
		size_t n = strcspn(items.v[i], ":=");

		ju_set_strf(hosts, items.v[i][n] ? items.v[i] + n + 1 : items.v[i], "%.*s", (int)n, items.v[i]);
	}
}

static void read_option(struct translation *t, const xmlNode *device, xmlNode *pair, json_t *options)
{
	const char *name = cib_peek(pair, "name", ""), *value = cib_peek(pair, "value", "");
	_cleanup_free_ char *valid = name_make_valid(name), *path = NULL;

	/* The cluster uses these names itself.  They stay for the report. */
	if (strncmp(name, "pcmk_", 5) == 0 || streq(name, "agent") || streq(name, "timeout") || streq(name, "action") || !streq(name, valid))
		return;
	cib_take_all(pair);
	if (secret_is_name(name))
		ju_set_strf(options, path = parameter_secret_file(t, device, pair), "%s_file", name);
	else if (secret_is_ocf_parameter(name) || parameter_hides_secret(value) || strchr(value, '\n'))
		cib_lose(&t->cib, pair, "the value has several lines or seems to contain a secret");
	else if (!json_object_get(options, name))
		ju_set_str(options, name, value);
}

static const char *check_agent(const char *agent)
{
	for (size_t i = 0; i < ARRAY_SIZE(unusable); i++)
		if (streq(agent, unusable[i].agent))
			return unusable[i].why;
	return fence_agent_name_ok(agent) ? NULL : "only agents with the interface of the package fence-agents (fence_*) are supported";
}

/* With these agents a node ends itself, through the daemon sbd and a watchdog. */
static bool is_sbd(const struct translation *t, xmlNode *e)
{
	static const char *const agents[] = { "external/sbd", "fence_sbd", "fence_watchdog" };

	return cib_is(e, "primitive") && IS_ONE_OF(cib_peek(primitive_agent(t, e), "type", ""), agents);
}

#define NEVER_STARTED "fence devices are not started; each member asks them for their status once a day"

/* A pair that the device inherits is left to the other resources. */
static void note_restarts(struct translation *t, const xmlNode *device, xmlNode *pair)
{
	if (!pair || pair->parent->parent != device)
		return;
	cib_note(&t->cib, pair, NEVER_STARTED);
	cib_take_all(pair);
}

static void read_device(struct translation *t, xmlNode *e, int timeout_s, struct device *ret)
{
	_cleanup_(elements_done) struct elements params = { 0 }, meta = { 0 };
	const char *agent = cib_take(primitive_agent(t, e), "type", ""), *why = check_agent(agent);

	(void)cib_take(primitive_agent(t, e), "class", NULL);
	resource_collect_meta(t, e, &meta);
	if (!t->fencing || strieq(pairs_text(&meta, "target-role", ""), "Stopped")) {
		cib_note(&t->cib, e, "not imported, because %s", t->fencing ? "the device is stopped" : "fencing is disabled");
		cib_take_all(e);
		return;
	}
	if (is_sbd(t, e)) {
		cib_note(&t->cib, e, "sbd is not needed: a node that loses its lease stops itself.  Give each node a watchdog (failfastd(1m)); "
			 "a disk of sbd can become a quorum device (clquorum(1m))");
		cib_take_all(e);
		return;
	}
	if (!primitive_pairs(t, e, "instance_attributes", &params))
		why = "its parameters depend on a rule or a reference";
	if (why) {
		cib_lose(&t->cib, e, "%s", why);
		return;
	}
	json_t *options = ju_pack("{ss}", "agent", agent), *hosts = json_object();

	read_hosts(hosts, pairs_text(&params, "pcmk_host_list", ""), " \t,;");
	read_hosts(hosts, pairs_text(&params, "pcmk_host_map", ""), " \t;");
	if (streq(cib_peek(pairs_find(&params, "pcmk_host_check"), "value", ""), "static-list"))
		pairs_take(&params, "pcmk_host_check");
	timeout_s = pairs_seconds(&params, "pcmk_off_timeout", pairs_seconds(&params, "pcmk_reboot_timeout", timeout_s));
	_cleanup_free_ char *timeout = xasprintf("%d", timeout_s);

	if (timeout_s)
		ju_set_str(options, "timeout", timeout);
	for (size_t i = 0; i < params.n; i++)
		read_option(t, e, params.v[i], options);
	CIB_EACH(op, cib_child(e, "operations"), "op") {
		cib_note(&t->cib, op, NEVER_STARTED);
		cib_take_all(op);
	}
	note_restarts(t, e, pairs_find(&meta, "migration-threshold"));
	note_restarts(t, e, pairs_find(&meta, "failure-timeout"));
	*ret = (struct device) { .id = cib_peek(e, "id", ""), .options = options, .hosts = hosts,
				 .argument = pairs_text(&params, "pcmk_host_argument", pairs_find(&params, "plug") ? "plug" : "port") };
}

/* The last imported one with this id; NULL: none. */
static struct device *find_device(const struct translation *t, struct device *devices, const char *id)
{
	for (size_t i = t->device_count; i-- > 0;)
		if (devices[i].id && streq(devices[i].id, id))
			return &devices[i];
	return NULL;
}

static void add_level(struct translation *t, const struct cib_node *node, unsigned level, struct device *device, xmlNode *source)
{
	_cleanup_json_ json_t *options = json_deep_copy(device->options);
	const char *argument = device->argument, *name;
	json_t *value;

	device->used = true;
	if (t->input->infrastructure && fence_has_agent(t->input->infrastructure, node->id)) {
		cib_lose(&t->cib, source, "node %s keeps the fence settings that it has already", node->name);
		return;
	}
	if (level > FENCE_LEVELS_MAX) {
		cib_lose(&t->cib, source, "node %s cannot have more than %u fence levels", node->name, FENCE_LEVELS_MAX);
		return;
	}
	if (!streq(argument, "none") && !json_object_get(options, argument))
		ju_set_str(options, argument, ju_str(device->hosts, node->uname, node->uname));
	json_object_foreach(options, name, value) {
		_cleanup_free_ char *key = xasprintf("fence.%u.%s", level, name);

		infra_set_node_at(t->infrastructure, node->id, key, json_string_value(value));
	}
}

/* False: the topology says nothing about this node. */
static bool add_topology(struct translation *t, const struct cib_node *node, struct device *devices)
{
	unsigned level = 0;
	bool found = false;

	for (long index = 1; index <= (long)FENCE_LEVELS_MAX; index++)
		CIB_EACH(e, cib_child(t->cib.configuration, "fencing-topology"), "fencing-level") {
			struct device *device = find_device(t, devices, cib_peek(e, "devices", ""));

			/* A level for a pattern or an attribute stays for the report.  It may need two devices, so none may be used alone. */
			found |= !cib_peek(e, "target", NULL);
			if (!strieq(cib_peek(e, "target", ""), node->uname) || strtol(cib_peek(e, "index", ""), NULL, 10) != index)
				continue;
			found = true;
			cib_take_all(e);
			if (device)
				add_level(t, node, ++level, device, e);
			else if (is_sbd(t, cib_find(&t->cib, cib_peek(e, "devices", ""))))
				cib_note(&t->cib, e, "not needed, because its device is sbd");
			else
				cib_lose(&t->cib, e, "a fence level must have exactly one device, and that device must be imported");
		}
	return found;
}

void translate_fencing(struct translation *t)
{
	_cleanup_free_ struct device *devices = xcalloc(t->device_count, sizeof *devices);
	int timeout_s = pairs_seconds(&t->options, pairs_choose(&t->options, "fencing-timeout", "stonith-timeout"), 0);

	for (size_t i = 0; i < t->device_count; i++)
		read_device(t, t->devices[i], timeout_s, &devices[i]);
	for (size_t n = 0; n < t->node_count; n++) {
		unsigned level = 0;

		if (add_topology(t, &t->nodes[n], devices))
			continue;
		for (size_t i = 0; i < t->device_count; i++) {
			struct device *device = find_device(t, devices, cib_peek(t->devices[i], "id", ""));

			if (device && json_object_get(device->hosts, t->nodes[n].uname))
				add_level(t, &t->nodes[n], ++level, device, t->devices[i]);
		}
	}
	for (size_t i = 0; i < t->device_count; i++) {
		const struct device *device = find_device(t, devices, cib_peek(t->devices[i], "id", ""));

		if (device && !device->used)
			cib_lose(&t->cib, t->devices[i], "no node uses it; name its nodes in pcmk_host_list, pcmk_host_map or a fencing level");
		else if (device && !streq(infra_cluster(t->infrastructure, CLUSTER_FENCING_POLICY), "required"))
			cib_note(&t->cib, t->devices[i], "a takeover waits for the device only after \"cluster set -p fencing_policy=required\"");
		json_decref(devices[i].options);
		json_decref(devices[i].hosts);
	}
}

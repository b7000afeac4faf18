/* In Pacemaker a fence device is a resource that names its nodes.  Here each node has levels, each with an agent and its options. */
#include <regex.h>

#include "base/fence_agent.h"
#include "base/infrastructure.h"
#include "base/secret.h"
#include "compat/pacemaker/translation.h"

#define NEVER_STARTED "fence devices are not started; each member asks them for their status once a day"
#define ONLY_HEURISTIC "a heuristic alone fences nothing; put it into one level with a real device, or remove it"
#define SHARED_DISKS  "fence_scsi fence_mpath"
/* These know many machines by name.  Any other agent without a list of hosts might switch off the wrong one. */
#define BY_NAME       "fence_xvm fence_virt fence_virsh fence_vbox fence_pve fence_rhevm fence_vmware_rest fence_vmware_soap fence_gce " \
		      "fence_aws fence_azure_arm fence_openstack fence_kubevirt fence_dummy"

/* The parameters of external/ipmi, and those of fence_ipmilan. */
static const struct { const char *old, *name; } ipmi_options[] = {
	{ "ipaddr", "ip" }, { "userid", "username" }, { "passwd", "password" }, { "priv", "privlvl" }, { "ipmitool", "ipmitool_path" },
};

struct device {                         /* with the same index as in t->devices */
	const char *id, *argument;      /* id NULL: it is not imported; argument: the option for the name of the node */
	json_t *options, *hosts;
	bool any_host, used, is_heuristic;
};

/* Adds "node name in the file" -> "its name for the device" for a list "a b" or a map "a:1;b:2,3".  A backslash protects the next character. */
static void read_hosts(json_t *hosts, const char *text, const char *separators)
{
	while (*(text += strspn(text, separators))) {
		_cleanup_(buf_done) struct buf node = { 0 }, port = { 0 };

		for (struct buf *part = &node; *text && !strchr(separators, *text); text++)
			if (part == &node && strchr(":=", *text))
				part = &port;
			else
				buf_add(part, text += *text == '\\' && text[1], 1);
		if (node.len)
			ju_set_str(hosts, node.s, port.len ? port.s : node.s);
	}
}

static void read_option(struct translation *t, const xmlNode *device, xmlNode *pair, const char *name, json_t *options)
{
	const char *value = cib_peek(pair, "value", "");
	_cleanup_free_ char *valid = name_make_valid(name), *path = NULL;

	/* The cluster uses these names itself.  They stay for the report. */
	if (strncmp(name, "pcmk_", 5) == 0 || streq(name, "agent") || streq(name, "timeout") || streq(name, "action") || !streq(name, valid))
		return;
	cib_take_all(pair);
	if (secret_is_name(name))
		ju_set_strf(options, path = parameter_secret_file(t, device, pair), "%s_file", name);
	else if (secret_is_ocf_parameter(name) || parameter_hides_secret(value) || strchr(value, '\n'))
		cib_lose(&t->cib, pair, "the value has several lines or seems to contain a secret; remove it, and set it later by \"clnode set\"");
	else if (!json_object_get(options, name))
		ju_set_str(options, name, value);
}

static const char *check_agent(const char *agent)
{
	if (text_has_word(SHARED_DISKS, " ", agent))
		return "the cluster fences shared disks by itself, as cldevice(1m) says; remove the device";
	return fence_agent_name_ok(agent) ? NULL : "this agent is not supported; use the one of the package fence-agents (fence_*) for your device";
}

/* Why the cluster does without a device with this agent; NULL: it does not. */
static const char *why_not_needed(const struct translation *t, xmlNode *e)
{
	const char *agent = cib_is(e, "primitive") ? cib_peek(primitive_agent(t, e), "type", "") : "";

	if (text_has_word("external/sbd fence_sbd fence_watchdog", " ", agent))
		return "sbd is not needed: a node that loses its lease stops itself.  Give each node a watchdog (failfastd(1m)); "
		       "a disk of sbd can become a quorum device (clquorum(1m))";
	if (text_has_word("ssh external/ssh suicide", " ", agent))
		return "not needed: this agent asks a node to end itself, and a node that loses its lease does that unasked";
	if (text_has_word("null dummy", " ", agent))
		return "not imported, because this agent for tests fences nothing";
	return NULL;
}

/* The options that are not for the agent.  Returns the timeout. */
static int read_fencer_options(struct translation *t, const struct elements *params, json_t *options, int timeout_s)
{
	static const char *const retries[] = { "pcmk_reboot_retries", "pcmk_off_retries" };
	static const char *const probes[] = { "pcmk_monitor_timeout", "pcmk_monitor_retries", "pcmk_status_timeout", "pcmk_list_timeout" };
	const char *action = cib_peek(pairs_find(params, "action"), "value", "");

	for (size_t i = 0; i < ARRAY_SIZE(retries); i++)
		pairs_note(&t->cib, params, retries[i], "a fence agent is repeated until it works");
	for (size_t i = 0; i < ARRAY_SIZE(probes); i++)
		pairs_note(&t->cib, params, probes[i], NEVER_STARTED);
	pairs_note(&t->cib, params, "priority", "devices are tried in the order of the file, unless there are fencing levels");
	if (streq(action, "off") || streq(action, "reboot"))
		ju_set_str(options, "action", pairs_text(params, "action", ""));
	timeout_s = pairs_seconds(params, "stonith-timeout", timeout_s);
	return pairs_seconds(params, "pcmk_off_timeout", pairs_seconds(params, "pcmk_reboot_timeout", timeout_s));
}

/* Other parameters stay for the report. */
static void read_ipmi_options(struct translation *t, xmlNode *e, const struct elements *params, struct device *device)
{
	read_hosts(device->hosts, pairs_text(params, "hostname", ""), " ");
	for (size_t i = 0; i < ARRAY_SIZE(ipmi_options); i++)
		if (pairs_find(params, ipmi_options[i].old))
			read_option(t, e, pairs_find(params, ipmi_options[i].old), ipmi_options[i].name, device->options);
	if (streq(pairs_text(params, "interface", ""), "lanplus"))
		ju_set_str(device->options, "lanplus", "1");
	if (streq(cib_peek(pairs_find(params, "passwd_method"), "value", ""), "param"))
		pairs_take(params, "passwd_method");
	device->argument = "none";
	cib_note(&t->cib, e, "external/ipmi becomes fence_ipmilan");
}

static void read_device(struct translation *t, xmlNode *e, int timeout_s, struct device *ret)
{
	_cleanup_(elements_done) struct elements params = { 0 }, meta = { 0 };
	bool ipmi = streq(cib_peek(primitive_agent(t, e), "type", ""), "external/ipmi");
	const char *agent = ipmi ? "fence_ipmilan" : cib_peek(primitive_agent(t, e), "type", ""), *why = check_agent(agent);
	const char *idle = why_not_needed(t, e);

	primitive_take_agent(t, e);
	resource_collect_meta(t, e, &meta);
	if (strieq(pairs_text(&meta, "target-role", ""), "Stopped"))
		idle = "not imported, because the device is stopped";
	if (!t->fencing || idle) {
		cib_note(&t->cib, e, "%s", t->fencing ? idle : "not imported, because fencing is disabled");
		cib_take_all(e);
		return;
	}
	if (!primitive_pairs(t, e, "instance_attributes", &params))
		why = "its parameters depend on a rule or a reference; write a device for each node";
	if (why) {
		cib_lose(&t->cib, e, "%s", why);
		return;
	}
	*ret = (struct device) { .id = cib_peek(e, "id", ""), .options = ju_pack("{ss}", "agent", agent), .hosts = json_object(),
				 .argument = pairs_text(&params, "pcmk_host_argument", pairs_find(&params, "plug") ? "plug" : "port") };
	ret->is_heuristic = fence_agent_is_heuristic(agent);
	read_hosts(ret->hosts, pairs_text(&params, "pcmk_host_list", ""), " \t,;");
	read_hosts(ret->hosts, pairs_text(&params, "pcmk_host_map", ""), " \t;");
	bool by_list = streq(pairs_text(&params, "pcmk_host_check", json_object_size(ret->hosts) ? "static-list" : ""), "static-list");

	ret->any_host = !by_list && text_has_word(BY_NAME, " ", agent) && !streq(ret->argument, "none") && !pairs_find(&params, "port") &&
			!pairs_find(&params, "plug") && !pairs_find(&params, "domain");
	timeout_s = read_fencer_options(t, &params, ret->options, timeout_s);
	_cleanup_free_ char *timeout = xasprintf("%d", timeout_s);

	if (timeout_s)
		ju_set_str(ret->options, "timeout", timeout);
	if (ipmi)
		read_ipmi_options(t, e, &params, ret);
	for (size_t i = 0; !ipmi && i < params.n; i++)
		if (!text_has_word("priority stonith-timeout", " ", cib_peek(params.v[i], "name", "")))
			read_option(t, e, params.v[i], cib_peek(params.v[i], "name", ""), ret->options);
	CIB_EACH(op, cib_child(e, "operations"), "op") {
		cib_note(&t->cib, op, NEVER_STARTED);
		cib_take_all(op);
	}
}

/* The last imported one with this id; NULL: none. */
static struct device *find_device(const struct translation *t, struct device *devices, const char *id)
{
	for (size_t i = t->device_count; i-- > 0;)
		if (devices[i].id && streq(devices[i].id, id))
			return &devices[i];
	return NULL;
}

/* number: of the device in its level, from 1. */
static void add_device(struct translation *t, const struct cib_node *node, unsigned level, size_t number, struct device *device, xmlNode *source)
{
	_cleanup_json_ json_t *options = json_deep_copy(device->options);
	const char *argument = device->argument, *name;
	json_t *value;

	device->used = true;
	if (t->input->infrastructure && fence_has_agent(t->input->infrastructure, node->id)) {
		cib_lose(&t->cib, source, "node %s keeps the fence settings that it has already; remove either those or this", node->name);
		return;
	}
	if (level > FENCE_LEVELS_MAX) {
		cib_lose(&t->cib, source, "node %s cannot have more than %u fence levels; remove some", node->name, FENCE_LEVELS_MAX);
		return;
	}
	if (!streq(argument, "none") && !json_object_get(options, argument))
		ju_set_str(options, argument, ju_str_nocase(device->hosts, node->uname) ?: node->uname);
	json_object_foreach(options, name, value) {
		_cleanup_free_ char *key = number == 1 ? xasprintf("fence.%u.%s", level, name) : xasprintf("fence.%u.%zu.%s", level, number, name);

		infra_set_node_at(t->infrastructure, node->id, key, json_string_value(value));
	}
}

/* 1 or 0; -1: the level has no valid target. */
static int is_target(const struct translation *t, const xmlNode *level, const struct cib_node *node)
{
	const char *attribute = cib_peek(level, "target-attribute", NULL), *value;
	regex_t pattern;
	bool matches;

	if (cib_peek(level, "target", NULL))
		return strieq(cib_peek(level, "target", ""), node->uname);
	if (attribute) {
		value = node_attribute(t, node, attribute);
		return value && streq(value, cib_peek(level, "target-value", ""));
	}
	if (!cib_peek(level, "target-pattern", NULL) || regcomp(&pattern, cib_peek(level, "target-pattern", ""), REG_EXTENDED | REG_NOSUB) != 0)
		return -1;
	matches = regexec(&pattern, node->uname, 0, NULL, 0) == 0;
	regfree(&pattern);
	return matches;
}

/* A level succeeds only if all its devices do, so it is imported whole or not at all. */
static void add_level(struct translation *t, const struct cib_node *node, unsigned *level, struct device *devices, xmlNode *e)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };
	size_t imported = 0, idle = 0, heuristics = 0, number = 0;

	strlist_split(&ids, cib_peek(e, "devices", ""), ",");
	FOR_ALL(id, ids) {
		imported += find_device(t, devices, id) != NULL;
		heuristics += find_device(t, devices, id) && find_device(t, devices, id)->is_heuristic;
		idle += !t->fencing || why_not_needed(t, cib_find(&t->cib, id));
	}
	cib_take_all(e);
	if (!ids.n || (imported ?: idle) < ids.n || imported > FENCE_DEVICES_MAX) {
		cib_lose(&t->cib, e, "a fence level needs 1 to %u devices, all of them imported; mend or remove the others", FENCE_DEVICES_MAX);
		return;
	}
	if (heuristics == ids.n) {
		cib_lose(&t->cib, e, ONLY_HEURISTIC);
		return;
	}
	if (!imported)
		cib_note(&t->cib, e, "not needed, because its devices are not");
	*level += imported > 0;
	FOR_ALL(id, ids)
		if (find_device(t, devices, id))
			add_device(t, node, *level, ++number, find_device(t, devices, id), e);
}

/* False: the topology says nothing about this node. */
static bool add_topology(struct translation *t, const struct cib_node *node, struct device *devices)
{
	unsigned level = 0;
	bool found = false;

	for (long index = 1; index <= (long)FENCE_LEVELS_MAX; index++)
		CIB_EACH(e, cib_child(t->cib.configuration, "fencing-topology"), "fencing-level") {
			int target = is_target(t, e, node);

			/* A level without a valid target stays for the report.  It may need two devices, so none may be used alone. */
			found |= target != 0;
			if (target == 1 && strtol(cib_peek(e, "index", ""), NULL, 10) == index)
				add_level(t, node, &level, devices, e);
		}
	return found;
}

static void report_device(struct translation *t, xmlNode *e, const struct device *device)
{
	if (!device->used && device->is_heuristic)
		cib_lose(&t->cib, e, ONLY_HEURISTIC);
	else if (!device->used && !json_object_size(device->hosts) && !device->any_host)
		cib_lose(&t->cib, e, "no node uses it; name its nodes in pcmk_host_list, pcmk_host_map or a fencing level");
	else if (!device->used)
		cib_note(&t->cib, e, "not imported, because Pacemaker would fence no node of the file with it");
	else if (!streq(infra_cluster(t->infrastructure, CLUSTER_FENCING_POLICY), "required"))
		cib_note(&t->cib, e, "a takeover waits for the device only after \"cluster set -p fencing_policy=required\"");
	if (device->used && device->any_host)
		cib_note(&t->cib, e,
			 "has no list of hosts, so it must know the nodes by their names in the file; check that by \"clnode fence-test +\"");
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

			if (device && !device->is_heuristic && (device->any_host || ju_str_nocase(device->hosts, t->nodes[n].uname)))
				add_device(t, &t->nodes[n], ++level, 1, device, t->devices[i]);
		}
	}
	for (size_t i = 0; i < t->device_count; i++) {
		const struct device *device = find_device(t, devices, cib_peek(t->devices[i], "id", ""));

		if (device)
			report_device(t, t->devices[i], device);
	}
	for (size_t i = 0; i < t->device_count; i++) {
		json_decref(devices[i].options);
		json_decref(devices[i].hosts);
	}
}

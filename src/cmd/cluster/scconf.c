/* scconf: configures the cluster, its nodes and its quorum.  An option holds suboptions (-q node=n1,maintstate).  The table of operations says which
 * suboptions belong together and which request they lead to.  All options are checked first, then carried out in the given order until one fails. */
#include "cmd/cluster/scconf.h"

#include <errno.h>

#include "base/json.h"
#include "cmd/network/cable.h"
#include "cmd/disks/device_groups.h"
#include "cmd/common/client.h"
#include "cmd/cmd.h"
#include "cmd/common/props.h"
#include "cmd/nodes/quorum_disk.h"
#include "cmd/nodes/quorum_type.h"

#define STEPS_MAX 256           /* of one command line */
#define ANY       "*"           /* any suboption is allowed */

/* ---- suboptions ---- */

struct suboptions { struct strlist keys, values; };     /* same length; the value of a bare word is "" */

static void suboptions_done(struct suboptions *sub)
{
	strlist_done(&sub->keys);
	strlist_done(&sub->values);
}

static void suboptions_read(const char *text, struct suboptions *ret)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };

	strlist_split(&parts, text, ",");
	for (size_t i = 0; i < parts.n; i++) {
		const char *equals = strchr(parts.v[i], '=');
		size_t n = equals ? (size_t)(equals - parts.v[i]) : strlen(parts.v[i]);

		strlist_take(&ret->keys, xstrndup(parts.v[i], n));
		strlist_add(&ret->values, equals ? equals + 1 : "");
	}
}

/* NULL: not given. */
static const char *sub_get(const struct suboptions *sub, const char *key)
{
	for (size_t i = 0; i < sub->keys.n; i++)
		if (streq(sub->keys.v[i], key))
			return sub->values.v[i];
	return NULL;
}

static json_t *sub_all(const struct suboptions *sub, const char *key)
{
	json_t *ret = json_array();

	for (size_t i = 0; i < sub->keys.n; i++)
		if (streq(sub->keys.v[i], key))
			ju_push(ret, ju_string(sub->values.v[i]));
	return ret;
}

/* ---- what is asked of the cluster ---- */

/* The request of an operation, and its description. */
struct asked { json_t *body; char *what; };             /* body: a request, or an array of requests */
typedef int (*ask_fn)(const struct suboptions *sub, struct asked *ret, struct err *err);

static void asked_done(struct asked *asked)
{
	json_decref(asked->body);
	free(asked->what);
}

/* {op, member: name} */
static int ask_named(const char *op, const char *member, const char *name, const char *what, struct asked *ret)
{
	*ret = (struct asked) { ju_pack("{ss, ss}", "op", op, member, name), xasprintf("%s %s", what, name) };
	return 0;
}

static int add_node(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	const char *id = sub_get(sub, "id");
	int number;

	if (id && number_parse(id, 1, 64, &number) < 0)
		return err_set(err, -EINVAL, "id takes a number from 1 to 64, not \"%s\"", id);
	*ret = (struct asked) { ju_pack("{ss, ss, so}", "op", "node_add", "name", sub_get(sub, "node"), "links", sub_all(sub, "link")),
				xasprintf("add node %s", sub_get(sub, "node")) };
	if (id)
		ju_set_int(ret->body, "node_id", number);
	return 0;
}

static int remove_node(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	(void)err;
	return ask_named("node_remove", "node", sub_get(sub, "node"), "remove node", ret);
}

static int rename_cluster(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	const char *name = sub_get(sub, "cluster");

	(void)err;
	*ret = (struct asked) { ju_pack("{ss, s{ss}}", "op", "cluster_set", "props", "name", name),
				xasprintf("change the name of the cluster to %s", name) };
	return 0;
}

static int private_hostname(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	const char *node = sub_get(sub, "node"), *name = sub_get(sub, "privatehostname");

	(void)err;
	*ret = (struct asked) { ju_pack("{ss, ss, s{ss}}", "op", "node_set", "node", node, "props", "privatehostname", name ? name : ""),
				xasprintf("set the private host name of node %s", node) };
	return 0;
}

static int node_shares(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	const char *node = sub_get(sub, "node");

	(void)err;
	*ret = (struct asked) { ju_pack("{ss, ss, s{ss*, ss*}}", "op", "node_set", "node", node, "props", "globalzoneshares",
					sub_get(sub, "globalzoneshares"), "defaultpsetmin", sub_get(sub, "defaultpsetmin")),
				xasprintf("set the shares of node %s", node) };
	return 0;
}

static int ask_new_nodes(const struct suboptions *sub, bool add, struct asked *ret)
{
	*ret = (struct asked) { json_array(), xstrdup("change the list of new nodes") };
	for (size_t i = 0; i < sub->keys.n; i++)
		ju_push(ret->body, ju_pack("{ss, ss*, sb}", "op", "new_nodes", "name", streq(sub->keys.v[i], "node") ? sub->values.v[i] : NULL,
					   "enabled", add));
	return 0;
}

static int allow_new_nodes(const struct suboptions *sub, struct asked *ret, struct err *err) { return ask_new_nodes(sub, true, ret); }
static int deny_new_nodes(const struct suboptions *sub, struct asked *ret, struct err *err)  { return ask_new_nodes(sub, false, ret); }

/* sys is in force always, so there is nothing to ask. */
static int authentication(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	const char *type = sub_get(sub, "authtype");

	if (streq(type, "des"))
		return err_set(err, -ENOTSUP, "authtype=des is not built yet; a new node proves that it has the key of the cluster");
	if (!streq(type, "sys") && !streq(type, "unix"))
		return err_set(err, -EINVAL, "authtype takes sys or des, not \"%s\"", type);
	*ret = (struct asked) { json_array(), xstrdup("") };
	return 0;
}

/* ---- quorum ---- */

/* "globaldev" or "name", whichever is given. */
static char *device_name(const struct suboptions *sub)
{
	return quorum_device_name(sub_get(sub, "globaldev") ? sub_get(sub, "globaldev") : sub_get(sub, "name"));
}

static const char *const about_device[] = { "globaldev", "name", "type", "node" };

static int add_device(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	const char *given = sub_get(sub, "globaldev") ? sub_get(sub, "globaldev") : sub_get(sub, "name");
	_cleanup_free_ char *name = device_name(sub);
	json_t *props, *nodes;
	const char *type;
	int r = quorum_type_read(sub_get(sub, "type") ? sub_get(sub, "type") : "shared_disk", &type, err);

	if (r < 0)
		return r;
	props = json_object();
	nodes = sub_all(sub, "node");
	for (size_t i = 0; i < sub->keys.n; i++) {
		bool known = false;

		for (size_t k = 0; k < ARRAY_SIZE(about_device); k++)
			known |= streq(sub->keys.v[i], about_device[k]);
		if (!known)
			ju_set_str(props, sub->keys.v[i], sub->values.v[i]);
	}
	quorum_device_props(given, type, props);
	*ret = (struct asked) { ju_pack("{ss, ss, ss, so}", "op", "quorum_add", "name", name, "type", type, "props", props),
				xasprintf("add quorum device %s", name) };
	if (json_array_size(nodes))
		json_object_set(ret->body, "nodes", nodes);
	json_decref(nodes);
	return 0;
}

static int choose_device(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	(void)err;
	ret->body = ju_pack("{sb,sb}", "autoconfig", true, "noop", sub_get(sub, "noop") != NULL);
	return 0;
}

static int remove_device(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	_cleanup_free_ char *name = device_name(sub);

	(void)err;
	return ask_named("quorum_remove", "name", name, "remove quorum device", ret);
}

static int maintain_device(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	_cleanup_free_ char *name = device_name(sub);

	(void)err;
	return ask_named("quorum_disable", "name", name, "put into maintenance quorum device", ret);
}

static int reset_device(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	_cleanup_free_ char *name = device_name(sub);

	(void)err;
	return ask_named("quorum_enable", "name", name, "reset quorum device", ret);
}

static int maintain_node(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	(void)err;
	return ask_named("node_maintain", "node", sub_get(sub, "node"), "put into maintenance node", ret);
}

static int reset_node(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	(void)err;
	return ask_named("node_reset", "node", sub_get(sub, "node"), "reset the votes of node", ret);
}

static int reset_all(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	(void)sub;
	(void)err;
	*ret = (struct asked) { ju_pack("{ss}", "op", "quorum_reset"), xstrdup("reset the quorum configuration") };
	return 0;
}

static int heartbeat_timeout(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	(void)err;
	*ret = (struct asked) { ju_pack("{ss, s{ss}}", "op", "cluster_set", "props", "heartbeat_timeout", sub_get(sub, "heartbeat_timeout")),
				xstrdup("change heartbeat_timeout") };
	return 0;
}

static int install_mode(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	bool on = sub_get(sub, "installmode") != NULL;

	(void)err;
	*ret = (struct asked) { ju_pack("{ss, sb}", "op", "installmode", "enabled", on),
				xasprintf("%s install mode", on ? "enter" : "leave") };
	return 0;
}

/* ---- device groups ---- */

#define DG_MAY "preferenced failback numsecondaries globaldev"

/* "a:b" -> "a,b" */
static void set_list(json_t *change, const char *property, const char *text)
{
	_cleanup_free_ char *list = xstrdup(text);

	for (char *c = strchr(list, ':'); c; c = strchr(c, ':'))
		*c = ',';
	ju_set_str(change, property, list);
}

static int set_flag(const struct suboptions *sub, const char *key, const char *property, json_t *change, struct err *err)
{
	const char *value = sub_get(sub, key);
	bool on = value && (streq(value, "enabled") || streq(value, "true"));

	if (value && !on && !streq(value, "disabled") && !streq(value, "false"))
		return err_set(err, -EINVAL, "%s takes enabled or disabled, not \"%s\"", key, value);
	if (value)
		ju_set_str(change, property, on ? "TRUE" : "FALSE");
	return 0;
}

static int ask_device_group(const char *verb, const struct suboptions *sub, struct asked *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist devices = { 0 };
	json_t *change = ju_pack("{ss,ss}", "do", verb, "name", sub_get(sub, "name"));
	int r = set_flag(sub, "failback", "Failback", change, err);

	if (r == 0)
		r = set_flag(sub, "preferenced", "Preferenced", change, err);
	if (sub_get(sub, "type"))
		ju_set_str(change, "Kind", sub_get(sub, "type"));
	if (sub_get(sub, "nodelist"))
		set_list(change, "Nodelist", sub_get(sub, "nodelist"));
	if (sub_get(sub, "numsecondaries"))
		ju_set_str(change, "Numsecondaries", sub_get(sub, "numsecondaries"));
	for (size_t i = 0; i < sub->keys.n; i++)
		if (streq(sub->keys.v[i], "globaldev"))
			strlist_add(&devices, sub->values.v[i]);
	if (devices.n) {
		_cleanup_free_ char *names = strlist_join(&devices, ",");

		ju_set_str(change, "Devices", names);
	}
	*ret = (struct asked) { ju_pack("{so}", "device_group", change), xstrdup("") };
	if (r < 0)
		asked_done(ret);
	return r;
}

static int create_device_group(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	return ask_device_group("create", sub, ret, err);
}

static int set_device_group(const struct suboptions *sub, struct asked *ret, struct err *err) { return ask_device_group("set", sub, ret, err); }

/* With a node list only these nodes are removed, with global devices only these disks. */
static int remove_from_device_group(const struct suboptions *sub, struct asked *ret, struct err *err)
{
	bool whole = !sub_get(sub, "nodelist") && !sub_get(sub, "globaldev");

	return ask_device_group(whole ? "delete" : "reduce", sub, ret, err);
}

/* ---- the operations ---- */

#define NO_TRANSPORT "adapters and switches are in the configuration when a cable connects them: scconf -a -m endpoint=NODE:ADAPTER,endpoint=switch2"

static const struct operation {
	char action, letter;
	const char *need, *may; /* suboptions: those of need are required, those of may are allowed */
	ask_fn ask;             /* NULL: refused, with */
	const char *later;
	enum cable_change cable;        /* or: a change of the interconnect */
} operations[] = {
	{ 'a', 'h', "node", "id link", add_node },
	{ 'r', 'h', "node", "", remove_node },
	{ 'c', 'C', "cluster", "", rename_cluster },
	{ 'a', 'P', "node", "privatehostname", private_hostname },
	{ 'c', 'P', "node", "privatehostname", private_hostname },
	{ 'r', 'P', "node", "", private_hostname },
	{ 'c', 'w', "heartbeat_timeout", "", heartbeat_timeout },
	{ 'c', 'w', "", ANY, NULL, "heartbeat_quantum follows from the takeover time; set that with cluster set -p takeover_time=MILLISECONDS" },
	{ 'a', 'q', "globaldev", "node path type", add_device },
	{ 'a', 'q', "name type", ANY, add_device },
	{ 'a', 'q', "autoconfig", "noop", choose_device },
	{ 'c', 'q', "autoconfig", "noop", choose_device },
	{ 'c', 'q', "node maintstate", "", maintain_node },
	{ 'c', 'q', "node reset", "", reset_node },
	{ 'c', 'q', "globaldev maintstate", "", maintain_device },
	{ 'c', 'q', "globaldev reset", "", reset_device },
	{ 'c', 'q', "name maintstate", "", maintain_device },
	{ 'c', 'q', "name reset", "", reset_device },
	{ 'c', 'q', "reset", "", reset_all },
	{ 'c', 'q', "installmode", "", install_mode },
	{ 'c', 'q', "installmodeoff", "", install_mode },
	{ 'r', 'q', "globaldev", "", remove_device },
	{ 'r', 'q', "name", "", remove_device },
	{ 'a', 'A', "", ANY, NULL, NO_TRANSPORT }, { 'c', 'A', "", ANY, NULL, NO_TRANSPORT }, { 'r', 'A', "", ANY, NULL, NO_TRANSPORT },
	{ 'a', 'B', "", ANY, NULL, NO_TRANSPORT }, { 'c', 'B', "", ANY, NULL, NO_TRANSPORT }, { 'r', 'B', "", ANY, NULL, NO_TRANSPORT },
	{ 'a', 'm', "endpoint", "", .cable = CABLE_ADD }, { 'r', 'm', "endpoint", "", .cable = CABLE_REMOVE },
	{ 'c', 'm', "endpoint state", "", .cable = CABLE_ENABLE },
	{ 'a', 'D', "type name nodelist", DG_MAY, create_device_group }, { 'c', 'D', "name", "nodelist " DG_MAY, set_device_group },
	{ 'r', 'D', "name", "nodelist globaldev", remove_from_device_group }, { 'c', 'D', "name sync", "", NULL, "there is nothing to synchronise" },
	{ 'a', 'T', "node", "", allow_new_nodes }, { 'r', 'T', "node", "", deny_new_nodes }, { 'r', 'T', "all", "", deny_new_nodes },
	{ 'c', 'T', "authtype", "", authentication },
	{ 'c', 'S', "node globalzoneshares", "defaultpsetmin", node_shares }, { 'c', 'S', "node defaultpsetmin", "", node_shares },
};

static bool needs_met(const struct operation *operation, const struct suboptions *sub)
{
	_cleanup_(strlist_done) struct strlist need = { 0 };

	strlist_split(&need, operation->need, " ");
	for (size_t i = 0; i < need.n; i++)
		if (!strlist_has(&sub->keys, need.v[i]))
			return false;
	return true;
}

static bool no_stranger(const struct operation *operation, const struct suboptions *sub)
{
	for (size_t i = 0; !streq(operation->may, ANY) && i < sub->keys.n; i++)
		if (!text_has_word(operation->need, " ", sub->keys.v[i]) && !text_has_word(operation->may, " ", sub->keys.v[i]))
			return false;
	return true;
}

/* "globaldev[,node][,path]" */
static void add_usage(struct buf *b, const struct operation *operation)
{
	for (const char *s = operation->need; *s; s++)
		buf_add(b, *s == ' ' ? "," : s, 1);
	if (!streq(operation->may, ANY) && *operation->may)
		buf_puts(b, "[,");
	for (const char *s = streq(operation->may, ANY) ? "" : operation->may; *s; s++)
		buf_puts(b, *s == ' ' ? "][," : (char[]){ *s, '\0' });
	buf_puts(b, streq(operation->may, ANY) ? "[,...]" : *operation->may ? "]" : "");
}

static int no_operation(const struct cmdline *line, char action, char letter, const char *text)
{
	struct buf b = { 0 };
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(operations); i++)
		if (operations[i].action == action && operations[i].letter == letter) {
			buf_puts(&b, b.len ? " | " : "");
			add_usage(&b, &operations[i]);
		}
	r = command_usage(line, "-%c -%c takes %s, not \"%s\"", action, letter, b.s, text);
	buf_done(&b);
	return r;
}

static int read_cable(const struct cmdline *line, const struct suboptions *sub, enum cable_change change, const char *what, struct asked *ret)
{
	const char *state = sub_get(sub, "state");
	_cleanup_(strlist_done) struct strlist ends = { 0 };
	struct view view = { 0 };
	struct err err = { 0 };
	int r;

	if (state && !streq(state, "enabled") && !streq(state, "disabled"))
		return command_usage(line, "state takes enabled or disabled, not \"%s\"", state);
	r = view_read(line, true, &view);
	if (r != EXIT_OK)
		return r;
	for (size_t i = 0; i < sub->keys.n; i++)
		if (streq(sub->keys.v[i], "endpoint"))
			strlist_add(&ends, sub->values.v[i]);
	if (cable_requests(&view, state && streq(state, "disabled") ? CABLE_DISABLE : change, &ends, &ret->body, &err) < 0)
		r = command_failed(line, EXIT_REFUSED, what, err.text);
	else
		ret->what = xstrdup(what);
	view_done(&view);
	return r;
}

/* EXIT_OK and *ret (body NULL: help only), or the exit code after an error message. */
static int read_step(const struct cmdline *line, char action, char letter, const char *text, struct asked *ret)
{
	_cleanup_(suboptions_done) struct suboptions sub = { 0 };
	const struct operation *found = NULL;
	struct err err = { 0 };

	suboptions_read(text, &sub);
	for (size_t i = 0; !found && i < ARRAY_SIZE(operations); i++)
		if (operations[i].action == action && operations[i].letter == letter && needs_met(&operations[i], &sub) &&
		    no_stranger(&operations[i], &sub))
			found = &operations[i];
	for (size_t i = 0; i < sub.keys.n; i++)
		if (!*sub.keys.v[i] ||
		    (found && found->ask && text_has_word("node globaldev name type cluster", " ", sub.keys.v[i]) && !*sub.values.v[i]))
			found = NULL;
	if (!found)
		return no_operation(line, action, letter, text);
	_cleanup_free_ char *what = xasprintf("do -%c -%c %s", action, letter, text);

	if (found->cable)
		return read_cable(line, &sub, found->cable, what, ret);
	if (!found->ask)
		return command_failed(line, EXIT_REFUSED, what, found->later);
	return found->ask(&sub, ret, &err) < 0 ? command_failed(line, EXIT_REFUSED, what, err.text) : EXIT_OK;
}

/* The options in the order of the command line, without -a, -c, -r and -v. */
static int read_steps(const struct cmdline *line, char action, struct asked *steps, size_t *n)
{
	size_t seen[128] = { 0 };
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < line->order.len; i++) {
		unsigned char letter = (unsigned char)line->order.s[i];
		size_t k = seen[letter]++;

		if (k >= line->values[letter].n || letter == OPT_DEADLINE)
			continue;
		if (*n == STEPS_MAX)
			return command_usage(line, "More than %d options at once", STEPS_MAX);
		r = read_step(line, action, (char)letter, line->values[letter].v[k], &steps[*n]);
		if (r == EXIT_OK)
			(*n)++;
	}
	return r;
}

static int run_step(const struct cmdline *line, const struct asked *step)
{
	int r = EXIT_OK;
	json_t *v;
	size_t i;

	if (json_object_get(step->body, "device_group"))
		return device_group_change(line, ju_obj(step->body, "device_group"));
	if (json_object_get(step->body, "autoconfig"))
		return quorum_disk_autoconfig(line, json_is_true(json_object_get(step->body, "noop")));
	if (streq(ju_str(step->body, "op", ""), "quorum_add"))
		return quorum_device_add(line, json_incref(step->body), step->what);
	if (json_is_object(step->body))
		return request_run(line, json_incref(step->body), "%s", step->what);
	json_array_foreach(step->body, i, v)
		r = r ? r : request_run(line, json_incref(v), "%s", step->what);
	return r;
}

static int run_steps(const struct cmdline *line, char action)
{
	_cleanup_free_ struct asked *steps = xcalloc(STEPS_MAX, sizeof *steps);
	size_t n = 0;
	int r = read_steps(line, action, steps, &n);

	for (size_t i = 0; r == EXIT_OK && i < n; i++)
		r = run_step(line, &steps[i]);
	for (size_t i = 0; i < n; i++)
		asked_done(&steps[i]);
	return r;
}

static int run_add(const struct cmdline *line)    { return run_steps(line, 'a'); }
static int run_change(const struct cmdline *line) { return run_steps(line, 'c'); }
static int run_remove(const struct cmdline *line) { return run_steps(line, 'r'); }

/* ---- the table ---- */

static const struct option_info options[] = {
	{ 'a', NULL, NULL,         "add" },
	{ 'c', NULL, NULL,         "change" },
	{ 'r', NULL, NULL,         "remove" },
	{ 'p', NULL, NULL,         "print the configuration" },
	{ 'v', NULL, NULL,         "print more details; with -p: name the object on each line", true },
	{ 'H', NULL, NULL,         "print this" },
	{ 'C', NULL, "cluster=newname", "the name of the cluster", true },
	{ 'h', NULL, "node=name[,id=n][,link=address...]", "a node", true },
	{ 'P', NULL, "node=name[,privatehostname=name]", "the private host name of a node", true },
	{ 'q', NULL, "quorumoptions", "quorum: globaldev=, name=,type=, node=, maintstate, reset, installmode, installmodeoff", true },
	{ 'w', NULL, "heartbeat_timeout=ms,heartbeat_quantum=ms", "heartbeats (the quantum follows from takeover_time)", true },
	{ 'A', NULL, "adapteroptions", "transport adapters (use -m)", true },
	{ 'B', NULL, "junctionoptions", "transport junctions (use -m)", true },
	{ 'm', NULL, "cableoptions", "cables of the interconnect: endpoint=node:adapter,endpoint=switch2[,state=enabled|disabled]", true },
	{ 'D', NULL, "devicegroupoptions", "device groups: type=lvm,name=dg,nodelist=n1:n2,failback=enabled", true },
	{ 'T', NULL, "authoptions", "the machines that may be added as nodes: node=name, node=. (none), all, authtype=sys", true },
	{ 'S', NULL, "shareoptions", "shares of a node: node=name[,globalzoneshares=n][,defaultpsetmin=n]", true },
	{ OPT_JSON, "json", NULL,  "print as JSON" },
};

static const struct form forms[] = {
	{ "p", "v2",           NULL,         PRIVILEGE_NONE,   "print the configuration", scconf_print },
	{ "a", "hPqABmDTv",    "hPqABmDT",   PRIVILEGE_CHANGE, "add to the configuration", run_add },
	{ "c", "CPqwABmDTSv",  "CPqwABmDTS", PRIVILEGE_CHANGE, "change the configuration", run_change },
	{ "r", "hPqABmDTv",    "hPqABmDT",   PRIVILEGE_CHANGE, "remove from the configuration", run_remove },
	{ "H", "acrpv",        NULL,         PRIVILEGE_NONE,   "print this", command_help },
};

const struct command_info scconf_command = {
	"scconf", "configure the cluster, its nodes and its quorum", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms),
};

#include "api/lib/method.h"

#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <scha.h>

#include "base/dependency.h"
#include "base/log.h"
#include "api/lib/ask.h"
#include "api/lib/optag.h"
#include "compat/known/neighbours.h"

static const char *const dependency_props[] = {
	"Resource_dependencies", "Resource_dependencies_weak", "Resource_dependencies_restart",
	"Resource_dependencies_offline_restart",
};

static void set_given(json_t *object, const char *text, json_t *also)
{
	size_t n = strcspn(text, "=");
	_cleanup_free_ char *name = xstrndup(text, n);

	/* Keep the case of the node name in braces. */
	for (char *p = name; *p && *p != '{'; p++)
		*p = (char)tolower((unsigned char)*p);
	if (text[n] != '=')
		return;
	ju_set_new(object, name, ju_string(text + n + 1));
	if (also)
		ju_set_bool(also, name, true);
}

static int parse_arguments(struct method *m, int argc, char **argv, struct err *err)
{
	int c;

	opterr = 0;
	optind = 0;                             /* reset getopt(), which may have been used before */
	while ((c = getopt(argc, argv, "R:T:G:Z:r:x:g:X:cu")) != -1)
		switch (c) {
		case 'R':
			m->rs = optarg;
			break;
		case 'T':
			m->rt = optarg;
			break;
		case 'G':
			m->rg = optarg;
			break;
		case 'Z':
			m->zone = optarg;
			break;
		case 'r':
			set_given(m->given, optarg, NULL);
			break;
		case 'x':
		case 'X':
			set_given(m->given, optarg, m->given_extension);
			break;
		case 'g':
			set_given(m->given_group, optarg, NULL);
			break;
		case 'c':
			m->create = true;
			break;
		case 'u':
			m->update = true;
			break;
		default:
			return err_set(err, -EINVAL, "unknown option -%c", optopt);
		}
	if (!m->rs || !m->rt || !m->rg)
		return err_set(err, -EINVAL, "usage: %s [-c | -u] -R resource -T type -G group ...", m->name);
	return 0;
}

/* The directory of this program.  Other methods are in the same directory, and the process monitor needs a full path. */
static char *own_dir(void)
{
	char path[4096];
	ssize_t n = readlink("/proc/self/exe", path, sizeof path - 1);

	if (n <= 0)
		return xstrdup(".");
	path[n] = '\0';
	*strrchr(path, '/') = '\0';
	return xstrdup(path);
}

int method_init(struct method *m, int argc, char **argv, struct err *err)
{
	const char *slash = strrchr(argv[0], '/');
	int r;

	*m = (struct method) { .name = slash ? slash + 1 : argv[0], .resource = get_resource_reply_read(NULL) };
	m->bin_dir = own_dir();
	m->given = json_object();
	m->given_extension = json_object();
	m->given_group = json_object();
	r = parse_arguments(m, argc, argv, err);
	if (r < 0)
		return r;
	m->log_tag = xasprintf("SC[%s,%s,%s,%s]", m->rt, m->rg, m->rs, m->name);
	log_open(m->log_tag);
	return 0;
}

void method_done(struct method *m)
{
	free(m->bin_dir);
	free(m->log_tag);
	shape_free(m->resource);
	json_decref(m->given);
	json_decref(m->given_extension);
	json_decref(m->given_group);
}

static scha_err_t get_resource(const char *rs, const char *rg, const struct get_resource_reply **ret, struct err *err)
{
	return ASK_READ("GetResource", ju_pack("{ss,ss*}", "resource", rs, "group", rg), get_resource_reply, ret, err);
}

int method_load(struct method *m, struct err *err)
{
	const struct get_resource_reply *reply = NULL;

	if (m->create)
		return 0;
	if (get_resource(m->rs, m->rg, &reply, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "resource %s", m->rs);
	shape_free(m->resource);
	m->resource = reply;
	return 0;
}

bool method_awaits_storage(const struct method *m)
{
	_cleanup_shape_ const struct get_resource_reply *now = NULL;

	return get_resource(m->rs, m->rg, &now, NULL) == SCHA_ERR_NOERR && now->awaits_storage;
}

static const char *property_value(const struct get_resource_reply *resource, const char *name)
{
	const struct property *prop = optag_property(resource, name);

	return prop->has.value ? prop->value : NULL;
}

bool method_given(const struct method *m, const char *name)
{
	return ju_str_nocase(m->given, name) != NULL;
}

bool method_has_chosen(const struct method *m, const char *name)
{
	_cleanup_shape_ const struct get_type_reply *type = NULL;
	const char *dflt = ju_str(m->resource->probe_defaults, name, "");

	if (m->create && ASK_READ("GetType", ju_pack("{ss,sb,sb}", "type", m->rt, "params", true, "brief", true), get_type_reply, &type,
				  NULL) == SCHA_ERR_NOERR)
		dflt = (FIND(type->params, name, name) ?: &no_type_param)->value;
	return !streq(method_str(m, name, ""), dflt);
}

bool method_is_check(const struct method *m) { return m->update && !json_object_size(m->given) && !json_object_size(m->given_group); }

const char *method_prop(const struct method *m, const char *name)
{
	const char *value = ju_str_nocase(m->given, name);

	return value ? value : property_value(m->resource, name);
}

const char *method_str(const struct method *m, const char *name, const char *dflt)
{
	const char *value = method_prop(m, name);

	return value ? value : dflt;
}

int64_t method_int(const struct method *m, const char *name, int64_t dflt)
{
	const char *value = method_prop(m, name);
	char *end;
	long long n;

	if (!value || !*value)
		return dflt;
	n = strtoll(value, &end, 10);           /* the RGM has checked type and range */
	return *end ? dflt : n;
}

bool method_bool(const struct method *m, const char *name, bool dflt)
{
	const char *value = method_prop(m, name);

	return value && *value ? strieq(value, "TRUE") : dflt;
}

void method_list(const struct method *m, const char *name, struct strlist *ret)
{
	strlist_split(ret, method_str(m, name, ""), ",");
}

/* An empty record if this node is not in the Nodelist. */
static const struct resource_instance *on_this_node(const struct get_resource_reply *resource)
{
	return FIND(resource->nodes, node, resource->self) ?: &no_resource_instance;
}

int64_t method_restarts(const struct method *m)
{
	return on_this_node(m->resource)->num_resource_restarts + on_this_node(m->resource)->forgiven_restarts;
}

int64_t method_group_restarts(const struct method *m) { return on_this_node(m->resource)->num_rg_restarts; }

bool method_is_online(const struct method *m) { return state_is_online(on_this_node(m->resource)->state); }

const char *method_old(const struct method *m, const char *name) { return optag_property(m->resource, name)->value; }

static void network_done(struct network *network)
{
	free(network->resource);
	strlist_done(&network->hosts);
}

void networks_done(struct networks *networks)
{
	for (size_t i = 0; i < networks->n; i++)
		network_done(&networks->v[i]);
	free(networks->v);
	*networks = (struct networks) { 0 };
}

const char *ocf_address_property(const char *type)
{
	static const struct { const char *type, *property; } agents[] = {
		{ "OCF.heartbeat.IPaddr", "ip" }, { "OCF.heartbeat.IPaddr2", "ip" }, { "OCF.heartbeat.IPv6addr", "ipv6addr" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(agents); i++)
		if (streq(type, agents[i].type))
			return agents[i].property;
	return NULL;
}

/* Adds the resource if it is an address resource, that is, if it has a HostnameList.  Skips one that cannot be read: it may have been removed. */
static void add_network(const char *rs, bool also_ocf, struct networks *ret)
{
	_cleanup_shape_ const struct get_resource_reply *resource = NULL;
	const struct resource_instance *here;
	struct network *network;
	const char *names;

	if (get_resource(rs, NULL, &resource, NULL) != SCHA_ERR_NOERR)
		return;
	names = property_value(resource, (also_ocf ? ocf_address_property(resource->type) : NULL) ?: "HostnameList");
	if (!names)
		return;
	ret->v = xrealloc(ret->v, (ret->n + 1) * sizeof ret->v[0]);
	network = &ret->v[ret->n++];
	here = on_this_node(resource);
	*network = (struct network) { .resource = xstrdup(rs), .enabled = here->enabled || !here->has.enabled };
	strlist_split(&network->hosts, names, ",");
}

void method_dependencies(const struct method *m, const char *prop, struct strlist *ret)
{
	dependency_names_on(method_str(m, prop, ""), m->resource->self, (unsigned)m->resource->self_id, ret);
}

/* The address of an OCF agent counts only if the resource depends on it, because nothing else starts it first. */
static void add_networks_of(const struct method *m, const char *prop, bool also_ocf, struct networks *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 }, needed = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(dependency_props) && also_ocf; i++)
		method_dependencies(m, dependency_props[i], &needed);
	method_dependencies(m, prop, &names);
	for (size_t i = 0; i < names.n; i++)
		add_network(names.v[i], strlist_has(&needed, names.v[i]), ret);
}

scha_err_t group_networks(const char *rg, const char *but, struct networks *ret, struct err *err)
{
	_cleanup_shape_ const struct get_group_reply *group = NULL;
	scha_err_t e = ASK_READ("GetGroup", ju_pack("{ss}", "group", rg), get_group_reply, &group, err);

	if (e != SCHA_ERR_NOERR)
		return e;
	FOR_ALL(name, group->resources)
		if (!but || !streq(name, but))
			add_network(name, false, ret);
	FOR_ALL(name, group->front_addresses)
		add_network(name, false, ret);
	return SCHA_ERR_NOERR;
}

/* Removes disabled address resources: their addresses are not up, so no service can use them. */
static void keep_enabled(struct networks *networks)
{
	size_t n = 0;

	for (size_t i = 0; i < networks->n; i++)
		if (networks->v[i].enabled)
			networks->v[n++] = networks->v[i];
		else
			network_done(&networks->v[i]);
	networks->n = n;
}

scha_err_t method_networks(const struct method *m, struct networks *ret, struct err *err)
{
	scha_err_t e;

	add_networks_of(m, "Network_resources_used", true, ret);
	for (size_t i = 0; i < ARRAY_SIZE(dependency_props) && ret->n == 0; i++)
		add_networks_of(m, dependency_props[i], false, ret);
	if (ret->n > 0)
		return SCHA_ERR_NOERR;
	e = group_networks(m->rg, m->rs, ret, err);
	if (!m->create && !m->update)           /* not in Validate: the group may not be complete yet */
		keep_enabled(ret);
	ret->implied = ret->n > 0;
	for (size_t i = 0; i < ARRAY_SIZE(dependency_props) && ret->n == 0; i++)
		add_networks_of(m, dependency_props[i], true, ret);
	return e;
}

int method_hostnames(const struct method *m, struct strlist *ret, struct err *err)
{
	_cleanup_(networks_done) struct networks networks = { 0 };

	if (method_networks(m, &networks, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "group %s", m->rg);
	for (size_t i = 0; i < networks.n; i++)
		for (size_t k = 0; k < networks.v[i].hosts.n; k++)
			strlist_add(ret, networks.v[i].hosts.v[k]);
	return 0;
}

void method_status(const struct method *m, scha_rsstatus_t status, const char *text)
{
	scha_err_t e = scha_resource_setstatus(m->rs, m->rg, status, text);

	if (e != SCHA_ERR_NOERR)
		log_warn("the status of resource %s was not set: %s", m->rs, scha_strerror(e));
}

void method_publish(const struct method *m, scha_rsstatus_t status, const char *text, const char *found, json_t *values)
{
	json_t *request = ju_pack("{ss,ss,ss,ss,ss,ss*,sO*}", "op", "status", "rg", m->rg, "rs", m->rs, "status", scha_rsstatus_names[status],
				  "msg", text, "found", found, "values", values);
	scha_err_t e = ask_cluster(ASK_CLUSTER("Request"), ju_pack("{so}", "request", request), ASK_TIMEOUT_MS, NULL, NULL);

	if (e == SCHA_ERR_INVAL && values)      /* they are too long */
		method_publish(m, status, text, found, NULL);
	else if (e != SCHA_ERR_NOERR)
		log_warn("the status of resource %s was not set: %s", m->rs, scha_strerror(e));
}

int method_main(int argc, char **argv, const struct method_row *rows, size_t n)
{
	_cleanup_(method_done) struct method m;
	struct err err = { 0 };
	int r = method_init(&m, argc, argv, &err);

	if (r == 0)
		r = err_set(&err, -ENOSYS, "there is no method %s", m.name);
	for (size_t i = 0; r == -ENOSYS && i < n; i++)
		if (streq(m.name, rows[i].name)) {
			r = rows[i].fn(&m, &err);
			break;
		}
	if (r < 0)
		log_err("%s", err.text);
	return r < 0 ? 1 : 0;
}

void method_warn_of_neighbours(const struct method *m)
{
	const struct neighbour self = { m->rs, m->rg, m->rt, method_str(m, "Port_list", ""), .given = m->given };
	_cleanup_shape_ const struct config_reply *config = NULL;
	_cleanup_free_ char *conflict = NULL;

	if (!m->create || (!*self.ports && !neighbour_is_exclusive(&self)))
		return;                         /* with hundreds of new resources, each would read all the others */
	if (ASK_READ("Config", NULL, config_reply, &config, NULL) == SCHA_ERR_NOERR)
		conflict = neighbour_conflict(config, &self);
	if (conflict)
		(void)printf("caution: %s\n", conflict);
}

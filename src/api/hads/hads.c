#include "api/hads/hads.h"

#include "base/json.h"

const struct hads_method hads_methods[] = {
	{ "start",     "Prenet_start",  90 }, { "start_net", "Start",        90 }, { "stop_net",  "Stop",         90 },
	{ "stop",      "Postnet_stop",  90 }, { "abort_net", "Abort_net",    90 }, { "abort",     "Abort",        90 },
	{ "fm_init",   "Init",          90 }, { "fm_start",  "Monitor_start", 90 }, { "fm_stop",  "Monitor_stop", 90 },
	{ "fm_check",  "Monitor_check", 60 },
};
const size_t hads_method_count = ARRAY_SIZE(hads_methods);

const struct hads_method *hads_method_find(const char *name)
{
	for (size_t i = 0; i < hads_method_count; i++)
		if (strieq(hads_methods[i].name, name))
			return &hads_methods[i];
	return NULL;
}

char *hads_vfstab(const char *host) { return xasprintf("%s/vfstab.%s", HADS_VFSTAB_DIR, host); }

static const json_t *find(const json_t *list, const char *name)
{
	const json_t *v;
	size_t i;

	json_array_foreach((json_t *)list, i, v)
		if (streq(ju_str(v, "name", ""), name))
			return v;
	return NULL;
}

const char *hads_property(const json_t *resource, const char *name) { return ju_str(find(ju_arr(resource, "properties"), name), "value", ""); }

/* ---- logical hosts ---- */

static bool is_logical_host(const json_t *group)
{
	const json_t *rs;
	size_t i;

	json_array_foreach(ju_arr(group, "resources"), i, rs)
		if (streq(ju_str(rs, "type", ""), HADS_LOGHOST))
			return true;
	return false;
}

static void add_names(const json_t *group, struct strlist *names)
{
	const json_t *rs;
	size_t i;

	json_array_foreach(ju_arr(group, "resources"), i, rs)
		if (strncmp(ju_str(rs, "type", ""), "SUNW.LogicalHostname", 20) == 0)
			strlist_split(names, hads_property(rs, "HostnameList"), ",");
}

/* While a logical host moves, its old master counts until the new one is online. */
static const char *master_of(const json_t *status)
{
	static const char *const online[] = { "ONLINE", "ONLINE_FAULTED", "PENDING_ONLINE_BLOCKED", "PENDING_OFFLINE", "ERROR_STOP_FAILED" };
	const json_t *node;
	size_t i;

	json_array_foreach(ju_arr(status, "nodes"), i, node)
		for (size_t k = 0; k < ARRAY_SIZE(online); k++)
			if (streq(ju_str(node, "state", ""), online[k]))
				return ju_str(node, "node", "");
	return NULL;
}

static void read_host(struct hads *hads, const json_t *group)
{
	const json_t *props = ju_obj(group, "properties"), *status = find(ju_arr(hads->status, "groups"), ju_str(group, "name", ""));
	struct logical_host *host;

	hads->hosts = xrealloc(hads->hosts, (hads->host_count + 1) * sizeof *hads->hosts);
	host = &hads->hosts[hads->host_count++];
	*host = (struct logical_host) { .name = ju_str(group, "name", ""), .prefix = ju_str(props, "Pathprefix", ""), .master = master_of(status),
					.moved = ju_int(status, "moved", 0), .group = group };
	host->maintenance = !host->master && strieq(ju_str(props, "Auto_start_on_new_cluster", "TRUE"), "FALSE");
	strlist_split(&host->nodes, ju_str(props, "Nodelist", ""), ",");
	add_names(group, &host->names);
}

/* ---- services ---- */

const json_t *hads_resource(const struct hads *hads, const char *service, const char *host)
{
	_cleanup_free_ char *type = xasprintf("%s.%s", HADS_VENDOR, service);
	const json_t *rs;
	size_t i;

	json_array_foreach(ju_arr(find(ju_arr(hads->config, "groups"), host), "resources"), i, rs)
		if (streq(ju_str(rs, "type", ""), type))
			return rs;
	return NULL;
}

const json_t *hads_resource_status(const struct hads *hads, const char *service, const char *host)
{
	const json_t *rs = hads_resource(hads, service, host);

	return rs ? find(ju_arr(find(ju_arr(hads->status, "groups"), host), "resources"), ju_str(rs, "name", "")) : NULL;
}

static void read_service(struct hads *hads, const json_t *type)
{
	struct data_service *service;
	size_t on = 0;

	hads->services = xrealloc(hads->services, (hads->service_count + 1) * sizeof *hads->services);
	service = &hads->services[hads->service_count++];
	*service = (struct data_service) { .name = ju_str(type, "name", "") + strlen(HADS_VENDOR "."), .type = type };
	for (size_t i = 0; i < hads->host_count; i++) {
		const json_t *rs = hads_resource(hads, service->name, hads->hosts[i].name);

		if (!rs)
			continue;
		strlist_add(&service->hosts, hads->hosts[i].name);
		on += ju_bool(rs, "enabled", false);
	}
	service->on = on && on == service->hosts.n;
	service->partly = on && on < service->hosts.n;
}

/* ---- the whole ---- */

void hads_read(json_t *config, json_t *status, struct hads *ret)
{
	const json_t *v;
	size_t i;

	*ret = (struct hads) { .config = config, .status = status, .cluster = ju_str(status, "cluster", ""), .self = ju_str(status, "self", ""),
			       .member = ju_bool(status, "ready", false), .key = ju_int(status, "moves", 0) };
	json_array_foreach(ju_arr(status, "nodes"), i, v)
		strlist_add(&ret->nodes, ju_str(v, "name", ""));
	json_array_foreach(ju_arr(config, "groups"), i, v)
		if (is_logical_host(v))
			read_host(ret, v);
	json_array_foreach(ju_arr(config, "types"), i, v)
		if (strncmp(ju_str(v, "name", ""), HADS_VENDOR ".", strlen(HADS_VENDOR ".")) == 0 &&
		    streq(ju_str(ju_obj(v, "properties"), "Calling_convention", ""), "LOGICAL_HOSTS"))
			read_service(ret, v);
}

void hads_done(struct hads *hads)
{
	for (size_t i = 0; i < hads->host_count; i++) {
		strlist_done(&hads->hosts[i].nodes);
		strlist_done(&hads->hosts[i].names);
	}
	for (size_t i = 0; i < hads->service_count; i++)
		strlist_done(&hads->services[i].hosts);
	free(hads->hosts);
	free(hads->services);
	strlist_done(&hads->nodes);
	json_decref(hads->config);
	json_decref(hads->status);
	*hads = (struct hads) { 0 };
}

const struct logical_host *hads_host(const struct hads *hads, const char *name)
{
	for (size_t i = 0; i < hads->host_count; i++)
		if (streq(hads->hosts[i].name, name))
			return &hads->hosts[i];
	return NULL;
}

const struct data_service *hads_service(const struct hads *hads, const char *name)
{
	for (size_t i = 0; i < hads->service_count; i++)
		if (streq(hads->services[i].name, name))
			return &hads->services[i];
	return NULL;
}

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

const char *hads_property(const struct resource_config *resource, const char *name)
{
	return (FIND(resource->properties, name, name) ?: &no_property)->value;
}

/* ---- logical hosts ---- */

static void add_names(const struct group_config *group, struct strlist *names)
{
	FOR_ALL(rs, group->resources)
		if (strncmp(rs->type, "SUNW.LogicalHostname", 20) == 0)
			strlist_split(names, hads_property(rs, "HostnameList"), ",");
}

/* This node masters a logical host while the arguments of its methods say so.  Another node does from the end of the start to the end of the stop.
 * A node that could not give it up remains its master. */
static const char *master_of(const struct status_reply *cluster, const struct group_status *status)
{
	static const char *const online[] = { "ONLINE", "ONLINE_FAULTED", "PENDING_ONLINE_BLOCKED", "PENDING_OFFLINE" };

	if (strlist_has(&cluster->mastered, status->name))
		return cluster->self;
	FOR_ALL(node, status->nodes) {
		bool known = cluster->has.mastered && streq(node->node, cluster->self);

		if (streq(node->state, "ERROR_STOP_FAILED") || (!known && IS_ONE_OF(node->state, online)))
			return node->node;
	}
	return NULL;
}

static void read_host(struct hads *hads, const struct group_config *group)
{
	const struct group_status *status = FIND(hads->status->groups, name, group->name) ?: &no_group_status;
	const json_t *props = group->properties;
	struct logical_host *host;

	hads->hosts = xrealloc(hads->hosts, (hads->host_count + 1) * sizeof *hads->hosts);
	host = &hads->hosts[hads->host_count++];
	*host = (struct logical_host) { .name = group->name, .prefix = ju_str(props, "Pathprefix", ""), .master = master_of(hads->status, status),
					.moved = status->moved, .group = group };
	host->maintenance = !host->master && strieq(ju_str(props, "Auto_start_on_new_cluster", "TRUE"), "FALSE");
	strlist_split(&host->nodes, ju_str(props, "Nodelist", ""), ",");
	add_names(group, &host->names);
}

/* ---- services ---- */

const struct resource_config *hads_resource(const struct hads *hads, const char *service, const char *host)
{
	_cleanup_free_ char *type = xasprintf("%s.%s", HADS_VENDOR, service);
	const struct group_config *group = FIND(hads->config->groups, name, host);

	return group ? FIND(group->resources, type, type) : NULL;
}

const struct resource_status *hads_resource_status(const struct hads *hads, const char *service, const char *host)
{
	const struct resource_config *rs = hads_resource(hads, service, host);
	const struct group_status *group = FIND(hads->status->groups, name, host);

	return (rs && group ? FIND(group->resources, name, rs->name) : NULL) ?: &no_resource_status;
}

static void read_service(struct hads *hads, const struct type_config *type)
{
	struct data_service *service;
	size_t on = 0;

	hads->services = xrealloc(hads->services, (hads->service_count + 1) * sizeof *hads->services);
	service = &hads->services[hads->service_count++];
	*service = (struct data_service) { .name = type->name + strlen(HADS_VENDOR "."), .type = type };
	for (size_t i = 0; i < hads->host_count; i++) {
		const struct resource_config *rs = hads_resource(hads, service->name, hads->hosts[i].name);

		if (!rs)
			continue;
		strlist_add(&service->hosts, hads->hosts[i].name);
		on += rs->enabled;
	}
	service->on = on && on == service->hosts.n;
	service->partly = on && on < service->hosts.n;
}

/* ---- the whole ---- */

void hads_read(json_t *config_json, json_t *status_json, struct hads *ret)
{
	const struct config_reply *config = config_reply_read(config_json);
	const struct status_reply *status = status_reply_read(status_json);

	json_decref(config_json);
	json_decref(status_json);
	*ret = (struct hads) { .config = config, .status = status, .cluster = status->cluster, .self = status->self,
			       .member = status->ready, .key = status->moves };
	FOR_ALL(v, status->nodes)
		strlist_add(&ret->nodes, v->name);
	FOR_ALL(v, config->groups)
		if (FIND(v->resources, type, HADS_LOGHOST))
			read_host(ret, v);
	FOR_ALL(v, config->types)
		if (strncmp(v->name, HADS_VENDOR ".", strlen(HADS_VENDOR ".")) == 0 &&
		    streq(ju_str(v->properties, "Calling_convention", ""), "LOGICAL_HOSTS"))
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
	shape_free(hads->config);
	shape_free(hads->status);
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

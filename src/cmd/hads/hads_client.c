#include "cmd/hads/hads_client.h"

#include "base/json.h"

#define INTERFACE "org.parhelion.Cluster."

int hads_fetch(const struct cmdline *line, const char *what, struct hads *ret)
{
	_cleanup_json_ json_t *config = NULL, *status = NULL;
	_cleanup_free_ char *why = NULL;
	int r = client_call(line, what, INTERFACE "Config", NULL, &config);

	*ret = (struct hads) { 0 };
	if (r == EXIT_OK)
		r = client_call(line, what, INTERFACE "Status", NULL, &status);
	if (r != EXIT_OK)
		return r;
	hads_read(TAKE_PTR(config), TAKE_PTR(status), ret);
	if (ret->member)
		return EXIT_OK;
	why = xasprintf("this node is not a member of the cluster: %s", ret->status->waiting_for);
	hads_done(ret);
	return command_failed(line, EXIT_NOT_MEMBER, what, why);
}

int hads_seconds(const struct cmdline *line, enum infra_cluster_field field, int dflt)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	int n = dflt;

	if (CLIENT_READ(line, "read the configuration of the cluster", "GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply,
			&table) == EXIT_OK)
		(void)number_parse(infra_cluster(table->data, field), 1, INT32_MAX, &n);
	return n;
}

struct cmdline hads_patient(const struct cmdline *line)
{
	struct cmdline patient = *line;

	if (!cmdline_has(line, OPT_DEADLINE)) {
		patient.deadline_s = hads_seconds(line, CLUSTER_TRANSITION_TIMEOUT, TRANSITION_TIMEOUT_S);
		patient.deadline_ms += (uint64_t)patient.deadline_s * 1000 - (uint64_t)line->deadline_s * 1000;
	}
	return patient;
}

const struct logical_host *hads_need_host(const struct cmdline *line, const struct hads *hads, const char *what, const char *name)
{
	const struct logical_host *host = hads_host(hads, name);
	_cleanup_free_ char *why = xasprintf("there is no logical host \"%s\"; haget -f all_logical_hosts lists them", name);

	if (!host)
		(void)command_failed(line, EXIT_NO_OBJECT, what, why);
	return host;
}

const struct data_service *hads_need_service(const struct cmdline *line, const struct hads *hads, const char *what, const char *name)
{
	const struct data_service *service = hads_service(hads, name);
	_cleanup_free_ char *why = xasprintf("service \"%s\" is not registered; hareg lists the services", name);

	if (!service)
		(void)command_failed(line, EXIT_NO_OBJECT, what, why);
	return service;
}

static void tell_resource(const struct cmdline *line, const struct data_service *service, const struct logical_host *host,
			  const struct resource_status *rs)
{
	bool is_supplied = streq(service->type->basedir, HADS_SUPPLIED_DIR);

	FOR_ALL(node, rs->nodes)
		if (*node->message && !(is_supplied && streq(node->status, "OK")))
			command_note(line, "Service %s, logical host %s, on %s: %s.", service->name, host->name, node->node, node->message);
}

void hads_tell_messages(const struct cmdline *line, const struct strlist *hosts)
{
	struct hads hads;

	if (cmdline_has(line, OPT_DRY_RUN) || hads_fetch(line, "read the state of the services", &hads) != EXIT_OK)
		return;
	for (size_t i = 0; i < hads.service_count; i++)
		for (size_t k = 0; k < hads.host_count; k++)
			if (strlist_has(hosts, hads.hosts[k].name))
				tell_resource(line, &hads.services[i], &hads.hosts[k],
					      hads_resource_status(&hads, hads.services[i].name, hads.hosts[k].name));
	hads_done(&hads);
}

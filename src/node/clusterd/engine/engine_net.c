/* The network reports that the nodes of a view send to each other. */
#include "node/clusterd/engine/engine.h"

#include "base/shapes/journal.h"
#include "node/clusterd/engine/engine_state.h"

#define WALL_SLACK_MS 300

void engine_compare_clocks(struct engine *e, int64_t ahead_ms, struct engine_update *u)
{
	if (llabs(ahead_ms - e->wall_ahead_ms) < WALL_SLACK_MS)
		return;
	e->wall_ahead_ms = ahead_ms;
	engine_send_net(e, u);
}

void engine_send_net(struct engine *e, struct engine_update *u)
{
	const struct net_report *own = netview_get(e->net, e->self);
	_cleanup_json_ json_t *adapters = own->has.adapters ? LIST_JSON(own->adapters) : NULL;
	const char *fault = own->has.dispatch_fault ? own->dispatch_fault : NULL;
	const char *lacks = own->has.network_fault ? own->network_fault : NULL;
	const char *file = own->has.file_fault ? own->file_fault : NULL;
	const char *alerts = own->has.alerts_digest ? own->alerts_digest : NULL;

	if (own->json && cmm_view(e->cmm))
		core_push(&u->send,
			  message_write(&engine_messages[ENGINE_NET],
					&(struct engine_net){ .links = own->links,
							      .adapters = adapters,
							      .measured = own->measured.json,
							      .clock = e->wall_ahead_ms,
							      .fence = e->fence_answers,
							      .dispatch_fault = fault,
							      .network_fault = lacks,
							      .file_fault = file,
							      .connections = own->connections,
							      .low_space = own->low_space,
							      .impairments = own->impairments,
							      .cpu_faults = own->cpu_faults,
							      .lost_bond_ports = own->lost_bond_ports,
							      .manager_certificate = own->manager_certificate,
							      .alerts_digest = alerts,
							      .failing = e->failing }));
}

static void note_net(struct engine *e, const json_t *json, struct engine_update *u)
{
	_cleanup_shape_ const struct journal_entry *news = journal_entry_read(json);
	const char *self = rgm_node_name(e->rgm, e->self);

	FOR_ALL(path, news->paths) {
		_cleanup_free_ char *text =
			xasprintf("Path %s:%s to %s is %s", self, path->adapter,
				  rgm_node_name(e->rgm, (uint32_t)path->to), path->up ? "online" : "faulted");

		engine_note(u, "Cluster.Transport", path->up ? "notice" : "warning", text);
	}
	FOR_ALL(adapter, news->adapters) {
		_cleanup_free_ char *text = xasprintf("Public adapter %s %s", adapter->name,
						      adapter->up ? "is online" : "has no link");

		engine_note(u, "Cluster.PNM", adapter->up ? "notice" : "warning", text);
	}
}

static void retry_groups(struct engine *e, uint32_t node, const json_t *json)
{
	_cleanup_shape_ const struct journal_entry *news = journal_entry_read(json);

	FOR_ALL(adapter, news->adapters)
		if (adapter->up)
			rgm_network_returned(e->rgm, node, e->context.clock_ms);
}

void engine_on_net(struct engine *e, struct engine_time now, const struct message *message,
		   struct engine_update *u)
{
	uint32_t from = message->from;
	json_t *news;

	if (!nodeset_has(cmm_view(e->cmm), from))
		return;
	cmm_set_failing_devices(e->cmm, from, ((const struct engine_net *)message_body(message))->failing);
	if (from != e->self) /* our own copy is newer than the one that comes back from the log */
		netview_set(e->net, from, message->json);
	news = netview_news(e->net, from, cmm_view(e->cmm), message->json,
			    ccr_table(e->ccr, "infrastructure"));
	if (!news)
		return;
	if (from == e->self)
		note_net(e, news, u);
	retry_groups(e, from, news);
	engine_journal(u, now, news);
}

void engine_public_addresses(const struct engine *e, struct strlist *ret)
{
	netview_addresses(e->net, e->self, ret);
}

void engine_net(struct engine *e, struct engine_time now, const json_t *report, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	netview_set(e->net, e->self, report);
	engine_send_net(e, u);
	engine_finish_event(e, now, u);
}

void engine_reach(struct engine *e, struct engine_time now, json_t *message, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	if (engine_is_ready(e) && cmm_in_force(e->cmm))
		engine_say_in_order(e, message);
	else
		json_decref(message);
	engine_finish_event(e, now, u);
}

#include "databases/core/view.h"

#include "base/serving.h"

static uint32_t id_of(char *const names[], const char *name)
{
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (names[id] && streq(names[id], name))
			return id;
	return 0;
}

static nodeset bit_of(uint32_t id)
{
	return id ? node_bit(id) : 0;
}

/* Some properties belong to one engine only. */
static const char *text(const struct get_resource_reply *resource, const char *name)
{
	return (FIND(resource->properties, name, name) ?: &no_property)->value;
}

static uint64_t number(const struct get_resource_reply *resource, const char *name)
{
	return strtoull(text(resource, name), NULL, 10);
}

static void read_properties(struct instances_view *view, const struct get_resource_reply *rs,
			    char *const names[])
{
	const char *wait_for = text(rs, "Wait_for");

	view->generation = rs->seq;
	text_printf(view->durability_property, sizeof view->durability_property, "%s",
		    text(rs, "Durability"));
	view->wait_for = strieq(wait_for, "OWN_SITE")	       ? WAIT_FOR_OWN_SITE
			 : strieq(wait_for, "ENOUGH_REPLICAS") ? WAIT_FOR_ENOUGH_REPLICAS
							       : WAIT_FOR_ONE_REPLICA;
	view->replica_timeout_ms = (int64_t)number(rs, "Replica_timeout") * 1000;
	view->max_loss = number(rs, "Max_loss") << 20;
	view->max_reader_lag = number(rs, "Max_reader_lag") << 20;
	view->tls_is_auto = tls_is_auto(text(rs, "Replication_tls"));
	view->keeps = (strieq(text(rs, "Empty_unlogged"), "FALSE") ? STAYS_UNLOGGED : 0) |
		      (strieq(text(rs, "Drop_slots"), "FALSE") ? STAYS_SLOTS : 0);
	view->has_first = *text(rs, "First_node");
	view->first = id_of(names, text(rs, "First_node"));
	view->adopts = strieq(text(rs, "Adopt"), "TRUE");
	view->follows = strieq(text(rs, "Follows"), "TRUE");
	view->has_peer = *text(rs, "Peer");
	view->yields = !strieq(text(rs, "Yield_to_peer"), "FALSE");
	view->encrypts = !strieq(text(rs, "Peer_encryption"), "FALSE");
	view->handover = anchor_parse(text(rs, "Handover"));
	view->promotion = anchor_parse(text(rs, "Promotion"));
	(void)upgrade_parse(text(rs, "Upgrade"), &view->upgrade, NULL); /* Validate has checked it */
	view->upgrade_node = id_of(names, view->upgrade.node);
	view->upgrade_kept = id_of(names, view->upgrade.kept);
}

void instances_view_read(struct instances_view *view, const struct get_resource_reply *instances,
			 char *const names[])
{
	read_properties(view, instances, names);
	FOR_EACH_NODE(id, view->nodes)
		view->reports[id] = (struct instance_report){ 0 };
	view->nodes = view->online = view->offline = view->impaired = 0;
	FOR_ALL(on, instances->nodes) {
		uint32_t id = id_of(names, on->node);

		if (!id)
			continue;
		view->nodes |= node_bit(id);
		view->online |= state_is_online(on->state) ? node_bit(id) : 0;
		view->offline |= streq(on->state, "OFFLINE") ? node_bit(id) : 0;
		view->impaired |= on->has.impairment ? node_bit(id) : 0;
		view->reports[id] = report_read(on->values);
	}
}

static struct record_view read_record(const struct election_record *record, char *const names[])
{
	struct record_view view = { .serial = record->serial,
				    .term = record->term,
				    .holder = id_of(names, record->holder),
				    .forced = record->forced != 0,
				    .began_with_loss = record->term && record->forced == record->term,
				    .end_term = record->end_term,
				    .end = { (uint64_t)record->end_major, (uint64_t)record->end_minor },
				    .major = (uint64_t)record->major,
				    .minor = (uint64_t)record->minor };

	FOR_ALL(name, record->members) {
		view.set.members |= bit_of(id_of(names, name));
		view.has_strangers |= !id_of(names, name);
	}
	view.set.acks = MIN((int)record->acks, __builtin_popcountll(view.set.members));
	return view;
}

void role_view_read(struct role_view *view, const struct get_resource_reply *role, char *const names[])
{
	*view = (struct role_view){ .term = role->election.term,
				    .is_open = role->election.open,
				    .primary = id_of(names, role->election.primary),
				    .record = read_record(&role->election.record, names) };
	FOR_ALL(on, role->nodes) {
		nodeset node = bit_of(id_of(names, on->node));

		view->nodes |= node;
		view->enabled |= on->enabled ? node : 0;
		view->online |= state_is_online(on->state) ? node : 0;
	}
	FOR_ALL(answer, role->election.answers) {
		uint32_t id = id_of(names, answer->node);

		if (!streq(answer->answer, "given"))
			continue;
		view->answers[id] = (struct answered){ (uint64_t)answer->major, (uint64_t)answer->minor };
		view->with_data |= answer->major ? bit_of(id) : 0;
	}
}

void view_settle_durability(struct instances_view *view, const struct role_view *role)
{
	const char *value =
		durability_in_force(view->durability_property, (size_t)__builtin_popcountll(role->nodes));

	view->durability = strieq(value, "ALWAYS")  ? DURABILITY_ALWAYS
			   : strieq(value, "ASYNC") ? DURABILITY_ASYNC
						    : DURABILITY_WHILE_POSSIBLE;
}

#include "databases/core/keeper.h"

json_t *keeper_record_request(const struct keeper_setup *setup, const struct keeper_action *action)
{
	json_t *nodes = json_array();

	FOR_EACH_NODE(id, action->set.members)
		ju_push(nodes, ju_string(setup->names[id] ?: "?"));
	return ju_pack("{ss,ss,sI,sI,so,si}", "op", "record_write", "rs", setup->role, "term",
		       (json_int_t)action->term, "base", (json_int_t)action->base, "nodes", nodes, "acks",
		       action->set.acks);
}

json_t *keeper_status_request(const struct keeper_setup *setup, const char *group,
			      const struct keeper_action *action)
{
	return ju_pack("{ss,ss,ss,ss,ss,so}", "op", "status", "rg", group, "rs", setup->name, "status",
		       action->level, "msg", action->text, "values", report_write(action->report));
}

json_t *keeper_handover_request(const struct keeper_setup *setup, const struct keeper_action *action)
{
	_cleanup_free_ char *promotion = anchor_format(action->promotion);

	return ju_pack("{ss,ss,ss,s{ss,ss,ss,ss}}", "op", "resource_change", "rs", setup->name, "message",
		       "the peer has handed over", "ext", "Promotion", promotion, "Follows", "FALSE",
		       "Handover", "", "Ticket", "0");
}

json_t *keeper_tls_request(const struct keeper_setup *setup)
{
	return ju_pack("{ss,ss,ss,s{ss}}", "op", "resource_change", "rs", setup->name, "message",
		       "all servers offer TLS", "ext", "Replication_tls", "REQUIRED");
}

json_t *keeper_floor_request(const struct keeper_setup *setup, const struct keeper_action *action)
{
	return ju_pack("{ss,ss,sI,sI,sI}", "op", "record_floor", "rs", setup->role, "term",
		       (json_int_t)action->term, "major", (json_int_t)action->from.major, "minor",
		       (json_int_t)action->from.minor);
}

json_t *keeper_peer_request(const struct keeper_setup *setup, const struct keeper_action *action)
{
	return ju_pack("{ss,ss,ss,s{ss}}", "op", "resource_change", "rs", setup->name, "message",
		       "another cluster follows the database", "ext", "Peer", action->text);
}

/* The change of a service with a hot standby reaches the clients last.  Pure. */
#include "operations/services/steps.h"

static const struct group_status *front(const struct runner *r)
{
	return FIND(r->scene->status->groups, name, facts(r)->front) ?: &no_group_status;
}

const char *clients_node(const struct runner *r)
{
	FOR_ALL(on, front(r)->nodes)
		if (!streq(on->state, "OFFLINE") && status_machine(r->scene->status, on->node)->member)
			return on->node;
	return "";
}

bool standbys_await_clients(const struct runner *r)
{
	FOR_ALL(on, service_resource(r)->nodes)
		if (*facts(r)->front && !*clients_node(r) && instance_is_well(r, on))
			return true;
	return false;
}

bool instance_is_on_trial(const struct runner *r, const char *node)
{
	const struct change_facts *f = facts(r);

	if (!*f->front)
		return true;
	return !text_has_word(f->waiting, ",", node) && !text_has_word(f->ill_standbys, ",", node);
}

static const char *append(struct runner *r, const char *list, const char *more)
{
	return runner_text(r, "%s%s%s", list, *list && *more ? "," : "", more);
}

/* If no standby is well, the first one has to prove the change all the same. */
const char *nodes_in_turn(struct runner *r)
{
	const char *all = service_nodes(r), *well = "", *ill = "", *last = "";

	FOR_ALL(on, service_resource(r)->nodes) {
		bool has_clients = streq(on->node, clients_node(r));
		const char **list = has_clients ? &last : instance_is_well(r, on) ? &well : &ill;

		if (text_has_word(all, ",", on->node))
			*list = append(r, *list, on->node);
	}
	facts(r)->ill_standbys = *well || !(facts(r)->restarts || facts(r)->has.sync) ? ill
				 : strchr(ill, ',')				      ? strchr(ill, ',') + 1
										      : "";
	return append(r, append(r, well, ill), last);
}

enum step_result standbys_start_missing(struct runner *r)
{
	_cleanup_json_ json_t *nodes = json_array(), *request = NULL;
	bool lacks_one = false;

	FOR_ALL(on, service_group(r)->nodes) {
		const struct node_status *machine = status_machine(r->scene->status, on->node);
		bool is_missing = streq(on->state, "OFFLINE");

		if (machine->member && !(is_missing && (*machine->standby || machine->leaving))) {
			ju_push(nodes, ju_string(on->node));
			lacks_one |= is_missing;
		}
	}
	request = ju_pack("{ss,ss,sO}", "op", "group_switch", "rg", facts(r)->group, "nodes", nodes);
	if (!lacks_one || !*clients_node(r) || !service_should_run(r))
		return STEP_DONE;
	return runner_only_warn(r, runner_request_within(r, json_incref(request), facts(r)->limit_ms));
}

enum step_result move_clients_from(struct runner *r, const char *node)
{
	if (!streq(node, clients_node(r)))
		return STEP_DONE;
	FOR_ALL(on, service_resource(r)->nodes) {
		const struct node_status *machine = status_machine(r->scene->status, on->node);

		if (!streq(on->node, node) && streq(on->status, "OK") && resource_runs_on(on) &&
		    machine->member && !*machine->standby)
			return runner_only_warn(
				r, runner_request(r,
						  ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg",
							  facts(r)->front, "nodes", on->node),
						  NULL));
	}
	return STEP_DONE;
}

bool instance_is_untouched(const struct runner *r, const char *node)
{
	return streq(node, clients_node(r)) && front(r)->moved_at < r->stored->began &&
	       (!facts(r)->has.waiting || text_has_word(facts(r)->waiting, ",", node));
}

#include "health_check/facts.h"

#include <poll.h>
#include <signal.h>
#include <sys/socket.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "databases/instance/health.h"

/* Empty if clusterd does not answer.  The caller calls shape_free(). */
static const struct get_resource_reply *read_resource(const char *name)
{
	_cleanup_json_ json_t *reply = NULL;

	(void)ask_cluster(ASK_CLUSTER("GetResource"), ju_pack("{ss,sb}", "resource", name, "lease", true),
			  ASK_TIMEOUT_MS, &reply, NULL);
	return get_resource_reply_read(reply);
}

static const struct resource_instance *on_this_node(const struct get_resource_reply *resource)
{
	return FIND(resource->nodes, node, resource->self) ?: &no_resource_instance;
}

static const char *property(const struct get_resource_reply *resource, const char *name)
{
	return (FIND(resource->properties, name, name) ?: &no_property)->value;
}

static bool is_leaving(const struct get_resource_reply *resource)
{
	_cleanup_json_ json_t *reply = NULL;
	_cleanup_shape_ const struct get_group_reply *group = NULL;

	(void)ask_cluster(ASK_CLUSTER("GetGroup"), ju_pack("{ss}", "group", resource->group), ASK_TIMEOUT_MS,
			  &reply, NULL);
	group = get_group_reply_read(reply);
	return streq((FIND(group->nodes, node, resource->self) ?: &no_group_on_node)->state,
		     "PENDING_OFFLINE");
}

/* The report of the keeper is newer than the values that it has published. */
static void add_database(const struct get_resource_reply *instances, struct facts *facts)
{
	const char *role_name = property(instances, "Role");
	_cleanup_shape_ const struct get_resource_reply *role = read_resource(role_name);
	const struct keeper_report keeper = keeper_report_read(role_name);
	const struct probe_report probe = probe_report_read(role_name);
	const struct instance_report report = report_read(on_this_node(instances)->values);
	bool has_server = state_is_online(on_this_node(instances)->state) && keeper.server &&
			  !keeper.is_closed && kill(keeper.server, 0) == 0;
	bool holds_role = has_server && keeper.primary && state_is_online(on_this_node(role)->state);

	facts->is_primary = holds_role && !keeper.leads;
	facts->leads = holds_role && keeper.leads;
	facts->is_leaving = holds_role && is_leaving(role);
	facts->runs = has_server && !probe_ailment(&probe, &keeper, monotonic_ms());
	if (!facts->runs || keeper.primary)
		return;
	facts->is_replica = report.role == INSTANCE_REPLICA && report.ready != SAID_NO;
	facts->serves_readers = report.serves == READERS_YES;
	facts->is_in_quorum = strlist_has(&role->election.record.members, role->self) &&
			      !strieq(property(instances, "Durability"), "ASYNC");
	/* The commits of a peer wait for no node of this cluster. */
	facts->is_synchronous = facts->is_in_quorum &&
				role->election.record.acks >= (int64_t)role->election.record.members.n &&
				!strieq(property(instances, "Follows"), "TRUE");
	facts->lag_bytes = report.lag_bytes.n;
}

/* The clock is read before the question, so until_ms is never after the true end of the lease. */
static void find_facts(const char *name, struct facts *facts)
{
	int64_t now_ms = (int64_t)clock_ms(CLOCK_BOOTTIME);
	_cleanup_shape_ const struct get_resource_reply *resource = read_resource(name);
	const struct resource_instance *here = on_this_node(resource);

	memset(facts, 0, sizeof *facts); /* also the padding */
	facts->at_ms = now_ms;
	facts->until_ms = now_ms + resource->lease_left_ms;
	facts->is_member = resource->lease_left_ms > 0;
	if (!facts->is_member)
		return;
	if (FIND(resource->properties, name, "Role") && FIND(resource->properties, name, "Durability")) {
		add_database(resource, facts);
		return;
	}
	facts->runs = facts->is_primary = serving_of(here->state, here->status) != SERVING_NO;
	facts->is_leaving = facts->runs && is_leaving(resource);
}

void facts_serve(const struct method *m, int channel)
{
	struct facts facts = { 0 };
	char question;

	while (recv(channel, &question, sizeof question, 0) > 0) {
		int64_t early_ms = facts.at_ms + FACTS_REUSE_MS - (int64_t)clock_ms(CLOCK_BOOTTIME);

		if (early_ms > 0)
			(void)poll(NULL, 0, (int)early_ms);
		find_facts(method_str(m, "Resource", ""), &facts);
		if (send(channel, &facts, sizeof facts, MSG_NOSIGNAL) < 0)
			return;
	}
}

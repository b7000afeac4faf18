#include "node/clusterd/network/waker.h"

#include "base/infrastructure.h"
#include "base/paths.h"
#include "network/gate/page.h"
#include "network/net/private.h"
#include "node/clusterd/jobs/child.h"
#include "node/clusterd/node.h"

struct waker {
	struct child *child;
	bool awaits_session;
	/* the values in the last message to waked */
	nodeset alive;
	uint64_t table_gen;
	json_t *services;
};

/* The private address outlives the loss of a link, and firewalls accept it already.  It needs IPv4. */
static json_t *addresses_of(const json_t *table, uint32_t id)
{
	_cleanup_json_ json_t *links = json_array();
	struct in_addr network = { 0 };
	char text[NET_IP_TEXT];

	for (size_t link = 0; link < LINKS_MAX; link++) {
		const char *address = infra_private_address(table, id, link);

		if (strchr(address, ':')) {
			ju_push(links, ju_string(address));
		} else if (*address &&
			   inet_pton(AF_INET, infra_cluster(table, CLUSTER_PRIVATE_NET), &network) == 1) {
			struct in_addr host = { htonl(private_host(ntohl(network.s_addr), id)) };

			return ju_pack("[s]", inet_ntop(AF_INET, &host, text, sizeof text));
		}
	}
	return TAKE_PTR(links);
}

static bool has_containers(const json_t *table, uint32_t node)
{
	for (unsigned id = 1; id <= NODE_ID_MAX; id++)
		if (infra_container_node(table, id) == node)
			return true;
	return false;
}

static json_t *configuration(const struct node *node, const struct waker *w)
{
	const json_t *table = ccr_table(engine_ccr(node->engine), "infrastructure");
	json_t *peers = json_array();

	FOR_EACH_NODE(id, w->alive & ~node_bit(node->self))
		ju_push(peers, ju_pack("{si,so}", "id", (int)id, "addresses", addresses_of(table, id)));
	return ju_pack("{si,sI,so,sO,so,sb}", "self", (int)node->self, "incarnation",
		       (json_int_t)node->incarnation, "peers", peers, "services", w->services, "addresses",
		       addresses_of(table, node->self), "has_containers", has_containers(table, node->self));
}

static void on_session(void *ctx, const json_t *request, const json_t *json)
{
	_cleanup_shape_ const struct device_result *result = device_result_read(json);
	struct node *node = ctx;
	struct engine_update u;

	if (!json_is_null(request)) /* a release; if it has failed, the hold ends at its deadline */
		return;
	node->waker->awaits_session = false;
	if (node->off || !streq(result->result, "ok"))
		return;
	engine_sessions_last(node->engine, node_time(node), &u);
	node_take(node, &u);
}

static void await_session(struct waker *w)
{
	if (w->awaits_session || !child_is_needed(w->child))
		return;
	w->awaits_session = true;
	child_request(w->child, json_null(), ju_pack("{ss}", "op", "await_session"));
}

void waker_look(struct node *node)
{
	const struct cmm_membership *membership = cmm_membership(engine_cmm(node->engine));
	struct waker now = { .alive = membership->members | membership->lost,
			     .table_gen = ccr_table_gen(engine_ccr(node->engine), "infrastructure"),
			     .services = scaler_services(node->scaler) };
	struct waker *w = node->waker;

	if (!nodeset_has(membership->members, node->self) || (!w && !gate_is_allowed()))
		return;
	if (!w) {
		w = node->waker = xcalloc(1, sizeof *w);
		w->child = child_new(node->loop, PREFIX_SC "/waked", on_session, node);
	}
	await_session(w);
	if (now.alive == w->alive && now.table_gen == w->table_gen && json_equal(now.services, w->services))
		return;
	now.child = w->child;
	now.awaits_session = w->awaits_session;
	json_incref(now.services);
	json_decref(w->services);
	*w = now;
	child_configure(w->child, configuration(node, w));
}

void waker_release(struct node *node, const json_t *release)
{
	if (node->waker)
		child_request(node->waker->child, release,
			      ju_pack("{ss,sO}", "op", "release", "release", release));
}

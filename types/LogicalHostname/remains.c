/* Finds out whether a MAC address that answered belongs to a dead node.  Asks for the public address of each dead node on the same
 * segment: a kernel that still answers for the logical host also answers for the address of its own node.  A node with several adapters on the
 * segment answers from each of them. */
#include <netdb.h>

#include "LogicalHostname/lh.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/varlink.h"

#define ASK_TIMEOUT_MS 1000

struct heard { const uint8_t *wanted; bool same; };

static bool compare_mac(const struct announce_target *target, const uint8_t mac[6], void *ctx)
{
	struct heard *heard = ctx;

	(void)target;
	heard->same |= memcmp(mac, heard->wanted, 6) == 0;
	return true;
}

static bool answers_from(const struct net *net, const char *node, const struct announce_target *like, const uint8_t mac[6])
{
	struct addrinfo hints = { .ai_family = AF_INET, .ai_socktype = SOCK_STREAM }, *list = NULL;
	bool same = false;

	if (getaddrinfo(node, NULL, &hints, &list) != 0)
		return false;
	for (const struct addrinfo *ai = list; ai && !same; ai = ai->ai_next) {
		_cleanup_(announce_freep) struct announce *a = NULL;
		struct announce_target target = { .on = like->on };
		struct heard heard = { .wanted = mac };

		net_ip_from_sockaddr(ai->ai_addr, &target.ip);
		if (net_find(net, &target.ip) || announce_new(&target, 1, &a, NULL) < 0)
			continue;
		announce_excuse(a, compare_mac, &heard);
		(void)announce_probe(a, ANNOUNCE_PROBE_WAIT_MS, NULL);
		same = heard.same;
	}
	freeaddrinfo(list);
	return same;
}

bool lh_is_remains_of_dead_node(const struct announce_target *target, const uint8_t mac[6], void *ctx)
{
	_cleanup_json_ json_t *reply = NULL;
	int r = vl_call_sync(path_state(PATH_CLUSTERD_SOCK), "org.parhelion.Cluster.GetCluster", NULL, ASK_TIMEOUT_MS, &reply, NULL, NULL);
	_cleanup_shape_ const struct get_cluster_reply *cluster = get_cluster_reply_read(r < 0 ? NULL : reply);

	FOR_ALL(node, cluster->nodes)
		if (streq(node->state, "DOWN") && answers_from(ctx, node->name, target, mac)) {
			log_warn("node %s is dead, but its kernel still answers for the address; taking the address over", node->name);
			return true;
		}
	return false;
}

/* Connects the watch of src/node/footprint to the engine and to the methods. */
#include <arpa/inet.h>

#include "base/infrastructure.h"
#include "base/log.h"
#include "network/gate/page.h"
#include "node/clusterd/node.h"
#include "node/footprint/blame.h"

uint32_t footprints_private_network(void *node)
{
	const json_t *table = ccr_table(engine_ccr(((struct node *)node)->engine), "infrastructure");

	return ntohl(inet_addr(infra_cluster(table, CLUSTER_PRIVATE_NET)));
}

void footprints_tell(struct node *node)
{
	_cleanup_json_ json_t *footprints = blame_footprints(footprint_blame(node->footprint));
	struct engine_update u;

	if (!engine_is_ready(node->engine) || json_equal(footprints, node->footprints))
		return;
	json_decref(node->footprints);
	node->footprints = json_incref(footprints);
	engine_footprints(node->engine, node_time(node), footprints, &u);
	node_take(node, &u);
}

void footprints_log_strays(const struct node *node)
{
	FOR_EACH_READ(kernel_thing, thing, json_object_get(node->footprints, BLAME_STRAY))
		if (*thing->point)
			log_warn("%s on %s is mounted for writing, and no start method has mounted it",
				 thing->source, thing->point);
		else
			log_warn("this node has the %s, and no start method has added it", thing->key);
}

static void on_looked(void *node)
{
	footprints_tell(node);
	methods_go_on(node);
}

/* With PARHELION_ROOT the kernel is that of a host on which tests run. */
void footprints_begin(struct node *node)
{
	const struct footprint_config config = { .loop = node->loop,
						 .private_network = footprints_private_network,
						 .looked = on_looked,
						 .ctx = node };
	struct err err = { 0 };

	if (gate_is_allowed() && footprint_watch_new(&config, &node->footprint, &err) < 0)
		log_err("%s; what services do to the kernel cannot be watched", err.text);
}

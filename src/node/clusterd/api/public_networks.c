/* The methods PublicNetworks and ChangeNetworks. */
#include <errno.h>

#include "base/shapes/cluster.h"
#include "node/clusterd/api/api.h"
#include "scha_err.h"

static json_t *networks(const struct node *node)
{
	return ju_pack("{so}", "adapters",
		       node->net ? publicnet_state(netstate_public(node->net)) : json_array());
}

static void on_watcher_gone(struct vl_call *call, void *ctx)
{
	struct node *node = ctx;
	struct client **at = &node->watchers, *gone;

	while ((*at)->call != call)
		at = &(*at)->next;
	gone = *at;
	*at = gone->next;
	free(gone);
}

void api_public_networks(struct vl_call *call, json_t *params, void *ctx)
{
	struct node *node = ctx;
	struct client *watcher;

	(void)params;
	if (!vl_call_more(call)) {
		vl_reply(call, networks(node));
		return;
	}
	watcher = xcalloc(1, sizeof *watcher);
	*watcher = (struct client){ .next = node->watchers, .call = call };
	node->watchers = watcher;
	vl_call_on_close(call, on_watcher_gone, node);
	vl_reply_continues(call, networks(node));
}

void api_change_networks(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct change_networks_params *params = change_networks_params_read(json);
	struct node *node = ctx;
	struct err err = { 0 };

	if (!node->net)
		(void)err_set(&err, -EINVAL, "the networks of this node are not monitored, see its log");
	else
		publicnet_reload(netstate_public(node->net));
	if (node->net && *params->group)
		(void)publicnet_switch(netstate_public(node->net), params->group, params->adapter, &err);
	if (err.code)
		api_refuse(call, SCHA_ERR_INVAL, err.text);
	else
		vl_reply(call, NULL);
}

void api_networks_changed(struct node *node)
{
	for (struct client *watcher = node->watchers; watcher; watcher = watcher->next)
		vl_reply_continues(watcher->call, networks(node));
}

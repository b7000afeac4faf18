#include "node/clusterd/network/cfs_links.h"

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"

/* Node ids may have gaps, so this counts. */
static size_t turn_of(const json_t *table, struct cfs_route route)
{
	size_t turn = route.filesystem;

	for (uint32_t id = infra_next_node(table, 0); id && id < route.self; id = infra_next_node(table, id))
		turn += id != route.server;
	return turn;
}

json_t *cfs_links_addresses(const json_t *table, const json_t *links, struct cfs_route route,
			    size_t *ret_working)
{
	const char *good[LINKS_MAX], *others[LINKS_MAX];
	size_t good_count = 0, other_count = 0, turn = turn_of(table, route);
	json_t *list = json_array();
	char key[12];

	text_printf(key, sizeof key, "%u", route.server);
	for (size_t link = 0; link < LINKS_MAX; link++) {
		const char *address = infra_private_address(table, route.server, link);
		bool is_down = json_is_false(json_array_get(json_object_get(links, key), link));

		if (*address && !is_down && infra_link_used(table, link))
			good[good_count++] = address;
		else if (*address)
			others[other_count++] = address;
	}
	for (size_t i = 0; i < good_count; i++)
		ju_push(list, ju_string(good[(turn + i) % good_count]));
	for (size_t i = 0; i < other_count; i++)
		ju_push(list, ju_string(others[i]));
	*ret_working = good_count;
	return list;
}

json_t *cfs_links_public_address(const json_t *table, const json_t *links, uint32_t server)
{
	char key[12];

	text_printf(key, sizeof key, "%u", server);
	if (!infra_link_is_public(table, PUBLIC_LINK) || !infra_link_enabled(table, PUBLIC_LINK) ||
	    !json_is_true(json_array_get(json_object_get(links, key), PUBLIC_LINK)))
		return NULL;
	return ju_pack("[s]", infra_link(table, server, PUBLIC_LINK, LINK_ADDRESS));
}

#include "cmd/network/cable.h"

#include <errno.h>
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/json.h"

/* One end of a cable.  link: from 1; 0: not known. */
struct end { const char *node; char *adapter, *address; size_t link; bool is_public; };

static void end_done(struct end *end)
{
	free(end->adapter);
	free(end->address);
}

/* "switch3" or "switch3@2"; the port does not matter.  0: it is not a switch. */
static size_t switch_number(const char *text)
{
	_cleanup_free_ char *name = xstrndup(text, strcspn(text, "@"));
	int number;

	return strncmp(name, "switch", 6) == 0 && number_parse(name + 6, 1, LINKS_MAX, &number) == 0 ? (size_t)number : 0;
}

static size_t link_of(const json_t *table, const char *node, const char *adapter)
{
	unsigned id = infra_find_node(table, node);

	for (size_t link = 0; id && link < LINKS_MAX; link++)
		if (streq(infra_link(table, id, link, LINK_ADAPTER), adapter))
			return link + 1;
	return 0;
}

static int read_end(const struct view *view, const char *text, struct end *ret, struct err *err)
{
	const char *colon = strchr(text, ':'), *equals = strchr(text, '=');
	_cleanup_free_ char *name = xstrndup(text, colon ? (size_t)(colon - text) : 0);
	unsigned id = infra_find_node(view->table, name);
	size_t len = colon ? strcspn(colon + 1, "@=") : 0;

	*ret = streq(text, "public") ? (struct end) { .link = PUBLIC_LINK + 1, .is_public = true } : (struct end) { .link = switch_number(text) };
	if (ret->link)
		return 0;
	if (!colon || !len)
		return err_set(err, -EINVAL, "\"%s\" is not an end of a cable: use NODE:ADAPTER, or switch1 to switch%d", text, LINKS_MAX);
	if (!id)
		return err_set(err, -ENOENT, "there is no node %s", name);
	ret->node = infra_node(view->table, id, NODE_NAME);
	ret->adapter = xstrndup(colon + 1, len);
	ret->address = equals ? xstrdup(equals + 1) : NULL;
	ret->link = link_of(view->table, ret->node, ret->adapter);
	return 0;
}

/* ---- adding ---- */

/* An adapter that is not on the interconnect yet counts as a public one, and its node reports the address. */
static char *reported_address(const struct view *view, const struct end *end)
{
	const char *address = (view_public_adapter(view, end->node, end->adapter) ?: &no_adapter_status)->address;

	return *address ? xstrdup(address) : NULL;
}

static size_t free_link(const json_t *table)
{
	for (size_t link = 0; link < LINKS_MAX; link++) {
		unsigned id = infra_next_node(table, 0);

		while (id && !*infra_link(table, id, link, LINK_ADAPTER))
			id = infra_next_node(table, id);
		if (!id)
			return link + 1;
	}
	return 0;
}

static int add_end(const struct view *view, struct end *end, size_t link, bool enabled, json_t *requests, struct err *err)
{
	_cleanup_free_ char *reported = end->node ? reported_address(view, end) : NULL;

	if (!end->node || (end->link == link && !end->address))
		return 0;               /* a switch, or an adapter that is on this network already */
	if (end->link)
		return err_set(err, -EEXIST, "adapter %s of node %s is on private network %zu already; to change it, remove it first", end->adapter,
			       end->node, end->link);
	if (end->address && reported && !streq(end->address, reported))
		return err_set(err, -EINVAL, "adapter %s of node %s has the address %s, not %s", end->adapter, end->node, reported, end->address);
	if (reported && !end->is_public && !view_has_other_public(view, end->node, end->adapter))
		return err_set(err, -EBUSY, "clients reach node %s over %s, its only public adapter; for heartbeats alone, add %s:%s,public",
			       end->node, end->adapter, end->node, end->adapter);
	if (!end->address)
		end->address = TAKE_PTR(reported);
	if (!end->address)
		return err_set(err, -EINVAL, "node %s reports no address of adapter %s: give it one first, or name it: %s:%s=ADDRESS",
			       end->node, end->adapter, end->node, end->adapter);
	ju_push(requests, ju_pack("{ss,ss,ss,ss,so*,sb}", "op", end->is_public ? "link_add_public" : "link_add", "node", end->node, "name",
				  end->adapter, "address", end->address, "link", end->is_public ? NULL : json_integer((json_int_t)link), "enabled",
				  enabled));
	return 0;
}

static int add(const struct view *view, struct end ends[2], size_t n, bool enabled, json_t *requests, struct err *err)
{
	size_t link = 0;
	int r = 0;

	if (n < 2)
		return err_set(err, -EINVAL, "a new cable has two ends, such as %s:%s,switch2", ends[0].node ? ends[0].node : "node1",
			       ends[0].adapter ? ends[0].adapter : "eth2");
	if (ends[0].node && ends[1].node && streq(ends[0].node, ends[1].node))
		return err_set(err, -EINVAL, "both ends of the cable are on node %s", ends[0].node);
	for (size_t i = 0; i < n; i++)
		link = ends[i].link && (!ends[i].node || !link) ? ends[i].link : link;
	if (!link)
		link = free_link(view->table);
	if (!link)
		return err_set(err, -ENOSPC, "there are %d private networks already", LINKS_MAX);
	ends[0].is_public = ends[1].is_public = ends[0].is_public || ends[1].is_public || infra_link_is_public(view->table, link - 1);
	for (size_t i = 0; i < n && r == 0; i++)
		r = add_end(view, &ends[i], link, enabled, requests, err);
	return r;
}

/* ---- removing ---- */

/* end: "node1:eth2". */
static size_t link_of_end(const json_t *table, const char *end)
{
	_cleanup_free_ char *node = xstrndup(end, strcspn(end, ":"));

	return link_of(table, node, strchr(end, ':') + 1);
}

/* Do the ends of a path have another path that works, on another link?  Nodes are separated from adapters by a colon. */
static bool has_other_path(const struct view *view, const struct path_status *path, size_t link)
{
	size_t na = strcspn(path->a, ":") + 1, nb = strcspn(path->b, ":") + 1;

	FOR_ALL(other, view->status->paths)
		if (strncmp(other->a, path->a, na) == 0 && strncmp(other->b, path->b, nb) == 0 && streq(other->status, "Path online") &&
		    !other->public && link_of_end(view->table, other->a) != link)
			return true;
	return false;
}

/* Nodes must keep contact without this link. */
static int check_contact(const struct view *view, size_t link, struct err *err)
{
	FOR_ALL(path, view->status->paths)
		if (streq(path->status, "Path online") && link_of_end(view->table, path->a) == link && !has_other_path(view, path, link))
			return err_set(err, -EBUSY, "%s - %s is the last path that works between these nodes", path->a, path->b);
	return 0;
}

static int change_link(const struct view *view, enum cable_change change, const struct end *end, json_t *requests, struct err *err)
{
	int r = 0;

	if (!end->link)
		return err_set(err, -EINVAL, "adapter %s of node %s is not on the interconnect", end->adapter, end->node);
	if (change == CABLE_REMOVE && !end->node)
		return err_set(err, -EINVAL, "name the adapters to remove, such as node1:eth2; switch%zu is gone when no adapter is on it",
			       end->link);
	if (change != CABLE_ENABLE && infra_link_enabled(view->table, end->link - 1))
		r = check_contact(view, end->link, err);
	if (r < 0)
		return r;
	if (change == CABLE_REMOVE)
		ju_push(requests, ju_pack("{ss,ss,ss}", "op", "link_remove", "node", end->node, "name", end->adapter));
	else
		ju_push(requests, ju_pack("{ss,sI,sb}", "op", "link_set", "link", (json_int_t)end->link, "enabled", change == CABLE_ENABLE));
	return 0;
}

int cable_requests(const struct view *view, enum cable_change change, const struct strlist *texts, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *requests = json_array();
	struct end ends[2] = { 0 };
	int r = texts->n < 1 || texts->n > 2 ? err_set(err, -EINVAL, "a cable has two ends") : 0;

	for (size_t i = 0; i < texts->n && r == 0; i++)
		r = read_end(view, texts->v[i], &ends[i], err);
	if (r == 0 && (change == CABLE_ADD || change == CABLE_ADD_DISABLED))
		r = add(view, ends, texts->n, change == CABLE_ADD, requests, err);
	else if (r == 0 && texts->n == 2 && ends[0].link != ends[1].link)
		r = err_set(err, -EINVAL, "%s and %s are not on the same private network; name one at a time", texts->v[0], texts->v[1]);
	/* Both ends of a cable are on the same link. */
	else if (r == 0)
		r = change_link(view, change, ends[0].node || texts->n < 2 ? &ends[0] : &ends[1], requests, err);
	end_done(&ends[0]);
	end_done(&ends[1]);
	if (r == 0)
		*ret = TAKE_PTR(requests);
	return r;
}

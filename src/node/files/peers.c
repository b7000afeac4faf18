#include "node/files/peers.h"

#include <errno.h>

#include "api/lib/ask.h"
#include "core/rgm/files.h"

constexpr int DIGEST_TIMEOUT_S = 5; /* a start may wait for the answer */

int peers_order(const struct group_tree *t, const struct strlist *nodes, const char *order, int seconds,
		const struct request_reply **ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist others = { 0 };

	if (!t->group->resources.n)
		return err_set(err, -ENOENT, "resource group %s has no resource", t->group->name);
	FOR_ALL(on, t->group->nodes)
		if (!streq(on->node, t->group->self) && !strchr(on->node, ':') /* a container */)
			strlist_add(&others, on->node);
	return ASK_READ("Request",
			ju_pack("{s{ss,ss,ss,ss,so,si}}", "request", "op", "resource_tool", "rs",
				t->group->resources.v[0], "tool", FILES_CHECK, "tool_input", order, "nodes",
				strings_json(nodes ?: &others), "seconds", seconds),
			request_reply, ret, err)
		       ? -EIO
		       : 0;
}

/* {SUBJECT: VALUE} of the order "digest".  Caller decrefs. */
static json_t *digests_of(const struct tool_result *result)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	json_t *digests = json_object();

	strlist_split(&lines, result->ok ? result->output : "", "\n");
	FOR_ALL(line, lines) {
		_cleanup_json_ json_t *json = json_loads(line, 0, NULL);
		_cleanup_shape_ const struct observation *seen = observation_read(json);

		ju_set_str(digests, seen->subject, seen->value);
	}
	return digests;
}

static bool has_all_roots(const json_t *digests, const json_t *of)
{
	const char *subject;
	json_t *value;

	json_object_foreach((json_t *)of, subject, value)
		if (*subject == '/' && !json_equal(value, json_object_get(digests, subject)))
			return false;
	return true;
}

bool peers_are_equal(const struct group_tree *t)
{
	_cleanup_shape_ const struct request_reply *reply = NULL;

	if (peers_order(t, NULL, "digest", DIGEST_TIMEOUT_S, &reply, NULL) < 0)
		return false;
	FOR_ALL(result, reply->tool_output) {
		_cleanup_json_ json_t *digests = digests_of(result);

		if (!has_all_roots(digests, t->digests) || !has_all_roots(t->digests, digests))
			return false;
	}
	return reply->tool_output.n;
}

void peers_equal_roots(const struct group_tree *t, struct strlist *ret)
{
	_cleanup_shape_ const struct request_reply *reply = NULL;
	const char *root;
	json_t *value;

	if (peers_order(t, NULL, "digest", DIGEST_TIMEOUT_S, &reply, NULL) < 0)
		return;
	FOR_ALL(result, reply->tool_output) {
		_cleanup_json_ json_t *digests = digests_of(result);

		json_object_foreach(json_object_get(digests, FILES_MISSED) ? NULL : t->digests, root, value)
			if (*root == '/' && json_equal(value, json_object_get(digests, root))) {
				strlist_add(ret, root);
				strlist_take(ret, realpath(root, NULL) ?: xstrdup(root));
			}
	}
}

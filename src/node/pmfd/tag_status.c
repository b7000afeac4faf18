/* Listings of tags. */
#include "base/clock.h"
#include "base/scan.h"
#include "base/secret.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/tag.h"

json_t *tag_pids(const struct tag *tag)
{
	pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = descendants_list(tag->super_pid, pids, TREE_PIDS_MAX);
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++) {
		struct process_stat st;

		if (scan_process(pids[i], &st) && st.state != 'Z')
			ju_push(list, json_integer(pids[i]));
	}
	free(pids);
	return list;
}

json_t *tag_json(const struct tag *tag, uid_t caller)
{
	bool may_see = caller == 0 || caller == tag->owner; /* the others might find a password */
	_cleanup_free_ char *said = xstrdup(may_see ? tag->said : "");

	return ju_pack(
		"{s:s, s:o, s:i, s:i, s:s?, s:i, s:o, s:I, s:i, s:o, s:s, s:o}", "tag", tag->name, "argv",
		may_see || !tag->of ? strings_json(&tag->argv)
				    : ju_pack("[ss]", tag->argv.v[0], SECRET_HIDDEN),
		"retries", tag->retry.retries, "period", tag->retry.period_min, "action", tag->action,
		"level", tag->level, "env", may_see ? strings_json(&tag->shown_env) : json_array(), "owner",
		(json_int_t)tag->owner, "failures", (int)retry_count(&tag->retry, clock_ms(CLOCK_MONOTONIC)),
		"pids", tag_pids(tag), "state", tag->stopping ? "stopping" : tag_state_names[tag->state],
		"said", ju_text(said, strlen(said)));
}

/* Tags may end while the client reads the list, so the list holds names, not pointers. */
struct tag_key {
	uid_t owner;
	char *name;
};
struct status_reader {
	struct pmf *pmf;
	struct tag_key *keys;
	size_t n, at;
	uid_t caller;
	json_t *dead;
};

static bool next_tag(void *ctx, struct buf *out)
{
	struct status_reader *r = ctx;
	const struct tag *tag =
		r->at < r->n ? tag_find(r->pmf, r->keys[r->at].name, (int64_t)r->keys[r->at].owner) : NULL;

	if (tag) {
		json_t *status = tag_json(tag, r->caller);
		_cleanup_free_ char *text = ju_dump(status);

		json_decref(status);
		buf_puts(out, text);
	} else if (r->at >= r->n && r->at - r->n < json_array_size(r->dead)) {
		_cleanup_free_ char *text = ju_dump(json_array_get(r->dead, r->at - r->n));

		buf_puts(out, text);
	}
	return ++r->at < r->n + json_array_size(r->dead);
}

static void status_read(void *ctx)
{
	struct status_reader *r = ctx;

	while (r->n)
		free(r->keys[--r->n].name);
	free(r->keys);
	json_decref(r->dead);
	free(r);
}

/* The dead tags whose names begin with prefix.  Only root gets them, because tags of methods belong to root.
 */
static json_t *dead_with_prefix(const struct pmf *pmf, const char *prefix, uid_t caller)
{
	json_t *found = json_array();

	FOR_EACH_READ(pmf_tag, dead, pmf->dead)
		if (caller == 0 && strncmp(dead->tag, prefix, strlen(prefix)) == 0)
			json_array_append(found, dead->json);
	return found;
}

void pmf_call_status(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_status_params *params = pmf_status_params_read(json);
	static const struct vl_list list = { next_tag, status_read };
	struct pmf *pmf = ctx;
	const char *prefix = params->prefix;
	int64_t owner = params->has.owner ? params->owner : ANY_OWNER;
	bool all = !params->has.tag;
	struct tag *one = all ? NULL : tag_of_call(pmf, call, json, false);
	struct status_reader *r;

	if (!all && !one)
		return; /* the error has released the call */
	r = xcalloc(1, sizeof *r);
	r->pmf = pmf;
	r->caller = vl_call_peer(call)->uid;
	r->dead = all && params->dead ? dead_with_prefix(pmf, prefix, r->caller) : NULL;
	r->keys = xcalloc(all ? pmf->tag_count + 1 : 1, sizeof *r->keys);
	for (struct tag *tag = all ? pmf->tags : one; tag; tag = all ? tag->next : NULL)
		if (!all || ((owner == ANY_OWNER || owner == (int64_t)tag->owner) &&
			     strncmp(tag->name, prefix, strlen(prefix)) == 0))
			r->keys[r->n++] = (struct tag_key){ .owner = tag->owner, .name = xstrdup(tag->name) };
	vl_reply_list(call, NULL, "tags", &list, r);
}

#define NOBODY ((uid_t)-1) /* owns no tag and sees no environment */

json_t *pmf_look(struct pmf *pmf, const char *name, int64_t owner)
{
	const struct tag *theirs = owner == ANY_OWNER ? tag_of_any_user(pmf, name) : NULL;
	json_t *tags = json_array();

	owner = theirs ? (int64_t)theirs->owner : owner;
	for (struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (*name ? streq(tag->name, name) && (int64_t)tag->owner == MAX(owner, (int64_t)0)
			  : owner == ANY_OWNER || owner == (int64_t)tag->owner)
			ju_push(tags, tag_json(tag, NOBODY));
	return tags;
}

void pmf_call_query(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_query_params *params = pmf_query_params_read(json);

	vl_reply(call, ju_pack("{s:b}", "present", tag_named(ctx, call, params) != NULL));
}

#include "node/files/share.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/paths.h"
#include "base/program.h"
#include "node/files/bundle.h"
#include "node/files/install.h"
#include "node/files/peers.h"
#include "node/files/receive.h"

constexpr int INSTALL_TIMEOUT_S = 20;

struct offer {
	struct group_tree t;
	struct file_bundle own;
	const struct file_bundle *last; /* the common version; may be NULL */
	struct strlist edits;		/* the paths that are not as in the common version */
	char *common;			/* the id of that version; "": there is none */
};

static void offer_done(struct offer *o)
{
	group_tree_done(&o->t);
	strlist_done(&o->own.unasked);
	strlist_done(&o->edits);
	shape_free(o->last);
	free(o->common);
}

static int offer_read(const char *group, struct offer *o, struct err *err)
{
	_cleanup_close_ int lock = store_lock(group, err);
	struct pmf_key key;
	int r = lock < 0 ? lock : pmf_key_read(&key, err) ?: group_tree_read(group, &key, NULL, &o->t, err);

	if (r != 0)
		return r;
	o->common = store_installed(group);
	o->last = bundle_read(group, o->common);
	o->own = bundle_of_tree(&o->t, false);
	FOR_ALL(on, o->t.group->nodes)
		strlist_add(&o->own.unasked, on->node);
	edited_paths(&o->own, o->last ?: &no_file_bundle, &o->edits);
	return 0;
}

/* ---- the evidence ---- */

/* For a path that is gone, its directory tells. */
static int64_t changed_ms(const char *given)
{
	_cleanup_free_ char *path = xstrdup(given);
	struct stat st = { 0 };

	while (*path && lstat(path, &st) < 0)
		*strrchr(path, '/') = '\0';
	return st.st_ctim.tv_sec * 1000 + st.st_ctim.tv_nsec / NS_PER_MS;
}

static bool is_unchanged_since(const struct offer *o, int64_t read_ms)
{
	FOR_ALL(path, o->edits)
		if (!path_is_in_any(path, &o->t.live) && changed_ms(path) > read_ms)
			return false;
	return true;
}

/* Files that the server refuses would leave no node on which it can start. */
static bool passes_validate(const struct offer *o)
{
	FOR_ALL(validator, o->t.group->files.validators) {
		_cleanup_(strlist_done) struct strlist argv = { 0 };
		int status;

		strlist_split(&argv, "timeout 8 env PATH=" PREFIX_BIN ":/usr/bin:/usr/sbin:/bin:/sbin", " ");
		FOR_ALL(word, validator->argv)
			strlist_add(&argv, word);
		strlist_add(&argv, "-u");
		if (program_run_on((const char *const *)argv.v, -1, -1, -1, &status, NULL) < 0 || status != 0)
			return false;
	}
	return true;
}

/* Puts the common version of all but the live paths into the offer.  False: no edit is left. */
static bool keep_live_edits(struct offer *o)
{
	bool has_any = false;

	FOR_ALL(path, o->edits)
		if (!path_is_in_any(path, &o->t.live) && !(o->last && path_is_in_any(path, &o->last->roots)))
			return false;
	FOR_ALL(path, o->edits) {
		_cleanup_shape_ const struct file_entry *is = tree_entry(o->t.tree, path), *was = NULL;

		if (path_is_in_any(path, &o->t.live)) {
			has_any = true;
			continue;
		}
		was = tree_entry(o->last->entries, path);
		if (was->json)
			(void)json_object_set(o->t.tree, path, was->json);
		else if (!streq(is->kind, KIND_DIRECTORY)) /* it may have a live file */
			(void)json_object_del(o->t.tree, path);
	}
	return has_any;
}

static bool has_evidence(struct offer *o, const char *when)
{
	const char *started = text_after(when, "started ");
	const struct group_on_node *here = FIND(o->t.group->nodes, node, o->t.group->self);
	bool serves = here && streq(here->state, "ONLINE");

	if (started)
		return serves && (is_unchanged_since(o, strtoll(started, NULL, 10)) || keep_live_edits(o));
	if (streq(when, "changed"))
		return peers_are_equal(&o->t) || (serves && keep_live_edits(o));
	return passes_validate(o) || keep_live_edits(o);
}

/* ---- the sync ---- */

static int request(json_t *request /* taken */, struct err *err)
{
	return ask_cluster(ASK_CLUSTER("Request"), ju_pack("{so}", "request", request), ASK_TIMEOUT_MS, NULL,
			   err)
		       ? -EIO
		       : 0;
}

/* An installation here would undo what has been removed since the files were read. */
static int announce(struct offer *o, struct err *err)
{
	const char *group = o->t.group->name;
	_cleanup_close_ int lock = store_lock(group, err);
	_cleanup_free_ char *id = NULL;
	int r = MIN(lock, 0) ?: need_chosen_roots(&o->t, err)
			?: keep_edits(group, &o->own, err) ?: bundle_pack(group, &o->own, &id, err);

	r = r
		    ?: request(ju_pack("{ss,ss,ss,ss}", "op", "files_synced", "rg", group, "name", id,
				       "other", o->common),
			       err);
	r = r ?: store_set_installed(group, id, err);
	if (r < 0)
		return r;
	free(o->common);
	o->common = TAKE_PTR(id);
	return 0;
}

/* The others would install it by themselves, but this node may be about to leave.  Their clusterd logs a
 * failure. */
static void await_peers(const struct offer *o)
{
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_free_ char *order = xasprintf("install %s", o->common);

	if (peers_order(&o->t, NULL, order, INSTALL_TIMEOUT_S, &reply, NULL) == 0)
		(void)printf("the files of this node are the common version now");
}

/* The common version stands for the files of this node if they are the same, or are not fit for use. */
static int check_nodes(const struct offer *o, bool is_common, const char *names, struct err *err)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_free_ char *id = NULL, *order = NULL, *path = NULL;
	int r = is_common ? 0 : bundle_pack(o->t.group->name, &o->own, &id, err);

	if (r < 0 || !*(id ?: o->common))
		return r;
	strlist_split(&nodes, names, " ");
	order = xasprintf("follow %s", id ?: o->common);
	r = peers_order(&o->t, &nodes, order, 2 * INSTALL_TIMEOUT_S, &reply, err);
	path = id ? store_path(o->t.group->name, id) : NULL;
	if (path)
		(void)unlink(path); /* else store_tidy() removes it */
	if (r < 0)
		return r;
	FOR_ALL(result, reply->tool_output)
		if (!result->ok)
			return err_set(err, -ECANCELED, "%s would serve other files than %s: %s",
				       result->node, o->t.group->self, result->output);
	if (o->t.group->files.differ) /* the switch would warn of a difference that has ended */
		(void)request(ju_pack("{ss,s[s]}", "op", "cluster_check", "names", o->t.group->name), NULL);
	return 0;
}

int share(const char *group, const char *when, struct err *err)
{
	_cleanup_(offer_done) struct offer o = { 0 };
	const char *nodes = text_after(when, "to ");
	struct err failure = { 0 };
	bool is_new;
	int r;

	(void)install_newest(group, &failure); /* or this node would undo that sync */
	r = offer_read(group, &o, err);
	if (r < 0 || !o.t.group->files.shared || !o.t.roots.n)
		return r;
	is_new = o.edits.n && !failure.code && has_evidence(&o, when);
	if (is_new && announce(&o, &failure) == 0 && !nodes)
		await_peers(&o);
	if (nodes)
		return check_nodes(&o, !failure.code && (!tree_has_large(o.t.tree) || (o.edits.n && !is_new)),
				   nodes, err);
	return failure.code ? err_set(err, failure.code, "%s", failure.text) : 0;
}

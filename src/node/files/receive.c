#include "node/files/receive.h"

#include <errno.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/paths.h"
#include "node/files/bundle.h"
#include "node/files/install.h"
#include "node/files/peers.h"

constexpr int64_t FRESH_MS = 10000; /* a bundle of this age is installed without a question to the others */

void comparison_done(struct comparison *c)
{
	shape_free(c->wanted);
	shape_free(c->last);
	json_decref(c->present);
}

int compare(const char *group, const char *id, struct comparison *c, struct strlist *ret_paths,
	    struct strlist *ret_staying, struct err *err)
{
	_cleanup_free_ char *installed = store_installed(group);
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	int r = bundle_fetch(group, id, &c->wanted, err) ?: comparison_read(c, err);

	c->last = bundle_read(group, installed);
	if (r < 0)
		return r;
	if (c->wanted->unasked.n && ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err))
		return -EIO;
	c->is_unasked = cluster && strlist_has(&c->wanted->unasked, cluster->self);
	changed_paths(c, ret_paths, ret_staying);
	return 0;
}

/* A slow order must not undo a later sync. */
static int check_is_newest(const char *group, const char *id, struct err *err)
{
	_cleanup_free_ char *newest = NULL;

	if (newest_bundle(group, &newest, err) < 0)
		return -EIO;
	return streq(newest, id) ? 0 : err_set(err, -ECANCELED, "a later sync has replaced this one");
}

/* Since the bundle was packed, a tool may have made a root equal on all nodes.  That is the newer version. */
static void leave_equal_roots(const char *group, struct strlist *paths)
{
	_cleanup_(group_tree_done) struct group_tree t = { 0 };
	_cleanup_(strlist_done) struct strlist equal = { 0 };
	struct strlist rest = { 0 };
	struct pmf_key key;

	if (pmf_key_read(&key, NULL) < 0 || group_tree_read(group, &key, NULL, &t, NULL) < 0)
		return;
	peers_equal_roots(&t, &equal);
	FOR_ALL(path, *paths)
		if (!path_is_in_any(path, &equal))
			strlist_add(&rest, path);
	strlist_done(paths);
	*paths = rest;
}

int install(const char *group, const char *id, struct err *err)
{
	_cleanup_close_ int lock = store_lock(group, err);
	_cleanup_free_ char *installed = store_installed(group), *kept = NULL;
	_cleanup_(comparison_done) struct comparison c = { 0 };
	_cleanup_(strlist_done) struct strlist paths = { 0 }, staying = { 0 };
	int r;

	if (lock < 0 || streq(installed, id))
		return MIN(lock, 0);
	r = check_is_newest(group, id, err) ?: compare(group, id, &c, &paths, &staying, err);
	r = r ?: bundle_keep(group, id, c.wanted->json, err);
	if (r == 0 && paths.n && (!c.last || realtime_ms() - c.wanted->at > FRESH_MS))
		leave_equal_roots(group, &paths);
	FOR_ALL(path, paths)
		if (r == 0 && is_later_edit(&c, path))
			r = err_set(
				err, -ECANCELED,
				"%s was edited on this node, so it keeps all its files; run cluster service "
				"sync --force on the node with the right ones",
				path);
	r = r ?: install_paths(group, &c, &paths, &kept, err) ?: store_set_installed(group, id, err);
	if (r == 0 && paths.n)
		(void)printf("%zu changed as on %s%s%s", paths.n, c.wanted->node,
			     kept ? "; the old versions are in " : "", kept ?: "");
	return r;
}

int install_newest(const char *group, struct err *err)
{
	_cleanup_free_ char *newest = NULL;
	int r = newest_bundle(group, &newest, err);

	return r < 0 || !*newest ? r : install(group, newest, err);
}

int follow(const char *group, const char *id, struct err *err)
{
	_cleanup_(comparison_done) struct comparison c = { 0 };
	_cleanup_(strlist_done) struct strlist paths = { 0 }, staying = { 0 }, large = { 0 };
	struct err failure = { 0 };
	int r;

	(void)install_newest(group, &failure);
	r = compare(group, id, &c, &paths, &staying, err);
	if (r < 0)
		return r;
	FOR_ALL(path, paths) {
		if (!is_older(&c, path))
			continue;
		if (failure.code && failure.code != -ECANCELED)
			return err_set(err, -ECANCELED, "it has an older %s: %s", path, failure.text);
		return err_set(err, -ECANCELED,
			       "it has an older %s, but also edits of its own; run cluster service sync "
			       "--force on the node with the right files",
			       path);
	}
	large_paths(&c, &large);
	FOR_ALL(path, large)
		if (is_older(&c, path))
			return err_set(err, -ECANCELED,
				       "it has an older %s, which is too large for a sync; copy it there",
				       path);
	return 0;
}

/* service_files GROUP "ORDER [ARGUMENT]", or service_files --look GROUP...  See README.md. */
#include <errno.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "core/ops/service_state.h"
#include "core/rgm/files.h"
#include "node/files/bundle.h"
#include "node/files/install.h"
#include "node/files/look.h"
#include "node/files/receive.h"
#include "node/files/share.h"

#define LISTED_BYTES 40000 /* a tool may print 64 KiB */

static void print(json_t *json /* taken */)
{
	_cleanup_free_ char *line = ju_dump(json);

	json_decref(json);
	(void)puts(line);
}

static void observe(const char *subject, const char *value)
{
	print(observation_json(
		&(struct observation){ .check = FILES_CHECK, .subject = subject, .value = value }));
}

/* The president words these as "NODE has SUBJECT, and NODE has not", which tells where to run the sync. */
static int observe_history(const struct group_tree *t, const char *installed, struct err *err)
{
	const struct file_bundle own = bundle_of_tree(t, false);
	_cleanup_free_ char *newest = NULL;
	_cleanup_shape_ const struct file_bundle *last = bundle_read(t->group->name, installed);
	_cleanup_(strlist_done) struct strlist roots = { 0 };
	int r = newest_bundle(t->group->name, &newest, err);

	if (r < 0 || !*newest)
		return r;
	if (!streq(installed, newest))
		observe(FILES_MISSED, "yes");
	else if (last)
		edited_roots(&own, last, &roots);
	FOR_ALL(root, roots) {
		_cleanup_free_ char *subject = xasprintf(FILES_EDITED "%s since the last sync", root);

		observe(subject, "yes");
	}
	return 0;
}

/* Prints an Observation for each root and image. */
static int digest(const char *group, const char *unused, struct err *err)
{
	_cleanup_(group_tree_done) struct group_tree t = { 0 };
	_cleanup_free_ char *installed =
		store_installed(group); /* first, or it could be newer than the files */
	struct pmf_key key;
	const char *subject;
	json_t *value;
	int r = pmf_key_read(&key, err) ?: group_tree_read(group, &key, NULL, &t, err);

	if (r != 0)
		return r;
	json_object_foreach(t.digests, subject, value)
		observe(subject, json_string_value(value));
	return observe_history(&t, installed, err);
}

/* Prints FileNotes. */
static int notes(const char *group, const char *unused, struct err *err)
{
	_cleanup_(group_tree_done) struct group_tree t = { 0 };
	_cleanup_(strlist_done) struct strlist list = { 0 };
	int r = group_tree_read(group, NULL, NULL, &t, err);

	if (r < 0)
		return r;
	group_tree_notes(&t, &list);
	print(file_notes_json(&(struct file_notes){ .notes = list, .matched = t.omissions.patterns }));
	return 0;
}

/* The files of a node that has missed the last sync would undo it. */
static int catch_up(const char *group, const struct file_bundle *own, struct err *err)
{
	_cleanup_free_ char *installed = store_installed(group), *newest = NULL;
	_cleanup_shape_ const struct file_bundle *missed = NULL, *last = NULL;
	int r = newest_bundle(group, &newest, err);

	if (r < 0 || !*newest || streq(newest, installed))
		return r;
	if (bundle_fetch(group, newest, &missed, NULL) < 0)
		return own->force
			       ? 0
			       : err_set(err, -ENOENT,
					 "this node has missed the last sync, and no member has its files; "
					 "start a node that has them, or add --force to undo that sync");
	last = bundle_read(group, installed);
	return merge_missed(&(struct comparison){ missed, last, own->entries }, own, err);
}

/* Prints the id. */
static int pack(const char *group, const char *how, struct err *err)
{
	_cleanup_(group_tree_done) struct group_tree t = { 0 };
	_cleanup_close_ int lock = store_lock(group, err);
	_cleanup_free_ char *id = NULL;
	struct file_bundle own;
	int r = lock < 0 ? lock : group_tree_read(group, NULL, NULL, &t, err);

	if (r < 0)
		return r;
	FOR_ALL(root, t.group->files.chosen)
		if (tree_is_large(t.tree, root))
			return too_large(root, err);
	if (need_chosen_roots(&t, err) < 0)
		return -ENOENT;
	if (!t.roots.n)
		return err_set(err, -ENOENT,
			       "the service has no files to compare on this node; name them with cluster "
			       "service set --files PATH");
	own = bundle_of_tree(&t, streq(how, "force"));
	r = keep_edits(group, &own, err) ?: catch_up(group, &own, err) ?: bundle_pack(group, &own, &id, err);
	if (r == 0)
		(void)printf("%s", id);
	return r;
}

static int drop(const char *group, const char *id, struct err *err)
{
	_cleanup_free_ char *path = store_path(group, id);

	return unlink(path) < 0 ? err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno)) : 0;
}

/* Prints FileChanges. */
static int plan(const char *group, const char *id, struct err *err)
{
	_cleanup_(comparison_done) struct comparison c = { 0 };
	_cleanup_(strlist_done) struct strlist paths = { 0 }, staying = { 0 }, large = { 0 };
	_cleanup_json_ json_t *list = json_array();
	size_t bytes = 0;
	int r = compare(group, id, &c, &paths, &staying, err);

	if (r < 0)
		return r;
	large_paths(&c, &large);
	FOR_ALL(path, large)
		if ((bytes += strlen(path) + 100) < LISTED_BYTES)
			ju_push(list, file_change_json(&(struct file_change){
					      .path = path,
					      .change = "differs, but is too large to be copied",
					      .is_large = true }));
	for (int edits = 1; edits >= 0; edits--)
		FOR_ALL(path, paths)
			if (needs_force(&c, path) == edits && (bytes += strlen(path) + 80) < LISTED_BYTES)
				ju_push(list, file_change_json(
						      &(struct file_change){ .path = path,
									     .change = change_text(&c, path),
									     .is_edit = edits }));
	FOR_ALL(path, staying)
		if ((bytes += strlen(path) + 100) < LISTED_BYTES)
			ju_push(list,
				file_change_json(&(struct file_change){
					.path = path,
					.change =
						json_object_get(c.present, path)
							? "stays as it is, because only that node has "
							  "changed it"
							: "stays away, because only that node has removed it",
					.stays = true }));
	print(ju_pack("{sO,sI}", "changes", list, "unlisted",
		      (json_int_t)(paths.n + staying.n + large.n - json_array_size(list))));
	return 0;
}

static int obey(const char *group, const char *text, struct err *err)
{
	static const struct {
		const char *word;
		int (*run)(const char *group, const char *argument, struct err *err);
		bool takes_id;
	} orders[] = { { "digest", digest },	   { "notes", notes },	   { "pack", pack },
		       { "drop", drop, true },	   { "plan", plan, true }, { "install", install, true },
		       { "follow", follow, true }, { "share", share } };

	for (size_t i = 0; i < ARRAY_SIZE(orders); i++) {
		const char *rest = text_after(text, orders[i].word);

		rest = rest && *rest == ' ' ? rest + 1 : rest;
		if (rest && (!orders[i].takes_id || bundle_id_is_valid(rest)))
			return orders[i].run(group, rest, err);
	}
	return err_set(err, -EINVAL, "there is no order \"%s\"", text);
}

int main(int argc, char **argv)
{
	struct err err = { 0 };
	int r;

	if (argc > 1 && streq(argv[1], "--look"))
		r = look_for_changes(argv + 2, &err);
	else if (argc == 3)
		r = obey(argv[1], argv[2], &err);
	else
		r = err_set(&err, -EINVAL, "usage: service_files GROUP ORDER");
	if (r < 0)
		(void)fprintf(stderr, "%s\n", err.text);
	return r == -ECANCELED ? FILES_EXIT_FOR_GOOD : r < 0;
}

#include "node/files/changes.h"

#include <errno.h>

#include "storage/mount/table.h"

int comparison_read(struct comparison *c, struct err *err)
{
	c->present = json_object();
	FOR_ALL(root, c->wanted->roots) {
		int r = tree_is_large(c->wanted->entries, root)
				? tree_add_large(c->present, root, &c->wanted->excluded, err)
				: tree_add(c->present, root, &c->wanted->excluded, NULL, err);

		if (r < 0)
			return r;
	}
	return 0;
}

/* Parents first. */
static void paths_of_both(const json_t *a, const json_t *b, struct strlist *ret)
{
	_cleanup_json_ json_t *both = json_copy((json_t *)a) ?: json_object();
	_cleanup_free_ const char **paths = NULL;

	json_object_update(both, (json_t *)b);
	paths = ju_keys(both);
	for (const char **path = paths; *path; path++)
		strlist_add(ret, *path);
}

static bool has(const json_t *tree, const char *path)
{
	return json_object_get(tree, path);
}

static bool has_directory(const json_t *tree, const char *path)
{
	_cleanup_shape_ const struct file_entry *entry = tree_entry(tree, path);

	return streq(entry->kind, KIND_DIRECTORY);
}

/* The nearest path above this one that the tree has; "": none.  Caller frees. */
static char *nearest_above(const json_t *tree, const char *path)
{
	char *above = xstrdup(path);

	do
		*strrchr(above, '/') = '\0';
	while (*above && !has(tree, above));
	return above;
}

/* Does the bundle say what this path should be?  bundle may be NULL. */
static bool covers(const struct file_bundle *bundle, const char *path)
{
	FOR_ALL(root, (bundle ?: &no_file_bundle)->roots) {
		_cleanup_free_ char *above = path_is_in(path, root) ? xstrdup(path) : NULL;

		while (above && path_is_in(above, root) && !tree_excludes(&bundle->excluded, above))
			*strrchr(above, '/') = '\0';
		if (above && !path_is_in(above, root))
			return true;
	}
	return false;
}

static bool is_large(const struct comparison *c, const char *path)
{
	return tree_is_large(c->present, path) || tree_is_large(c->wanted->entries, path);
}

/* The aspects that the bundle would change.  An entry without attributes says nothing about them. */
static unsigned wanted_aspects(const struct comparison *c, const char *path)
{
	_cleanup_shape_ const struct file_entry *wanted = tree_entry(c->wanted->entries, path);

	if (is_large(c, path))
		return 0;
	return tree_difference(c->present, c->wanted->entries, path) &
	       ~(wanted->attributes ? 0u : ASPECT_ATTRIBUTES);
}

/* Would the bundle undo something that this node has done to its file? */
static bool is_edited(const struct comparison *c, const char *path)
{
	return has(c->present, path) &&
	       (tree_difference(c->present, c->last->entries, path) & wanted_aspects(c, path));
}

static bool is_new(const struct comparison *c, const char *path)
{
	return tree_difference(c->wanted->entries, c->last->entries, path);
}

/* A new file needs its directory, and a file that replaces a directory leaves no room for what was in it. */
static bool is_in_the_way(const struct comparison *c, const char *path)
{
	const json_t *wanted = c->wanted->entries;
	_cleanup_free_ char *above = nearest_above(wanted, path);
	const char *other;
	json_t *entry;

	if (*above && !has_directory(wanted, above) && is_new(c, above))
		return true;
	if (has_directory(wanted, path) && !has_directory(c->present, path))
		json_object_foreach((json_t *)wanted, other, entry)
			if (path_is_in(other, path) && is_new(c, other))
				return true;
	return false;
}

/* No sync can spread the removal of a root, so a root comes back. */
static bool lacks_its_root(const struct comparison *c, const char *path)
{
	FOR_ALL(root, c->wanted->roots)
		if (path_is_in(path, root) && !has(c->present, root))
			return true;
	return false;
}

static bool is_changed_only_here(const struct comparison *c, const char *path)
{
	return covers(c->last, path) && !is_new(c, path) && !is_in_the_way(c, path) &&
	       !lacks_its_root(c, path);
}

void changed_paths(const struct comparison *c, struct strlist *ret, struct strlist *ret_staying)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };

	paths_of_both(c->present, c->wanted->entries, &paths);
	FOR_ALL(path, paths)
		if (wanted_aspects(c, path))
			strlist_add(!c->wanted->force && is_changed_only_here(c, path) ? ret_staying : ret,
				    path);
}

void large_paths(const struct comparison *c, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };

	paths_of_both(c->present, c->wanted->entries, &paths);
	FOR_ALL(path, paths)
		if (is_large(c, path) && tree_difference(c->present, c->wanted->entries, path) &&
		    !(ret->n && path_is_in(path, ret->v[ret->n - 1])))
			strlist_add(ret, path);
}

const char *change_text(const struct comparison *c, const char *path)
{
	_cleanup_shape_ const struct file_entry *is = tree_entry(c->present, path),
						*wanted = tree_entry(c->wanted->entries, path);
	unsigned aspects = wanted_aspects(c, path);

	if (!is->json || !wanted->json)
		return is->json ? "is removed" : "is added";
	if (!streq(is->kind, wanted->kind))
		return "is replaced by another kind of file";
	if (aspects & ASPECT_CONTENT)
		return streq(is->kind, KIND_LINK) ? "gets another target" : "gets another content";
	if (aspects & ASPECT_ATTRIBUTES)
		return "gets another ACL or other extended attributes";
	return aspects & ASPECT_MODE ? "gets another mode" : "gets another owner";
}

static int64_t mtime_of(const json_t *tree, const char *path)
{
	_cleanup_shape_ const struct file_entry *entry = tree_entry(tree, path);

	return entry->mtime;
}

/* When the source has last changed the path.  If it lacks the path, its directory tells. */
static int64_t source_mtime(const struct comparison *c, const char *path)
{
	_cleanup_free_ char *above = nearest_above(c->wanted->entries, path);

	return mtime_of(c->wanted->entries, has(c->wanted->entries, path) ? path : above);
}

bool needs_force(const struct comparison *c, const char *path)
{
	if (covers(c->last, path))
		return is_edited(c, path);
	return has(c->present, path) && !has_directory(c->present, path) &&
	       mtime_of(c->present, path) > source_mtime(c, path);
}

bool is_older(const struct comparison *c, const char *path)
{
	if (!has(c->present, path) || (covers(c->last, path) && !is_large(c, path) && !is_edited(c, path)))
		return true;
	return mtime_of(c->present, path) <= source_mtime(c, path);
}

/* Without a common version, only a person can tell an old file from one that the source has never had. */
static bool may_be_own(const struct comparison *c, const char *path)
{
	_cleanup_shape_ const struct file_entry *is = tree_entry(c->present, path);

	return needs_force(c, path) || (streq(is->kind, KIND_FILE) && !has(c->wanted->entries, path));
}

/* A new node has the files of its installation, which are younger than the bundle, but no edits. */
bool is_later_edit(const struct comparison *c, const char *path)
{
	bool is_younger = mtime_of(c->present, path) > c->wanted->at;

	if (covers(c->last, path))
		return is_edited(c, path) && (is_younger || !c->wanted->force);
	return (c->last && is_younger) || (c->is_unasked && may_be_own(c, path));
}

/* ---- a sync from a node that has missed one ---- */

static bool has_children(const json_t *tree, const char *path)
{
	const char *other;
	json_t *entry;

	json_object_foreach((json_t *)tree, other, entry)
		if (path_is_in(other, path) && !streq(other, path))
			return true;
	return false;
}

/* The tree stays a tree: each path keeps its directory. */
static void take_version(json_t *tree, const json_t *from, const char *path)
{
	_cleanup_free_ char *parent = xstrndup(path, (size_t)(strrchr(path, '/') - path));

	if (has_directory(tree, path) && !has_directory(from, path) && has_children(tree, path))
		return;
	if (!has(from, path))
		json_object_del(tree, path);
	else if (has(tree, path) || has_directory(tree, parent))
		json_object_set(tree, path, json_object_get(from, path));
}

int merge_missed(const struct comparison *c, const struct file_bundle *own, struct err *err)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 }, taken = { 0 };
	const json_t *missed = c->wanted->entries;

	paths_of_both(c->present, missed, &paths);
	FOR_ALL(path, paths) {
		bool has_common_version = covers(c->last, path);

		if (!wanted_aspects(c, path) || !covers(own, path) || !covers(c->wanted, path) ||
		    (has_common_version ? is_changed_only_here(c, path) : !has(missed, path)))
			continue;
		if (has_common_version ? !is_edited(c, path) : !has(c->present, path))
			strlist_add(&taken, path);
		else if (!own->force)
			return err_set(
				err, -ECANCELED,
				"this node has missed a sync from %s, and both have changed %s; make that "
				"file the same, or add --force on the node with the right one",
				c->wanted->node, path);
	}
	for (size_t i = taken.n; i-- > 0;) /* children go before their directory */
		if (!has_directory(missed, taken.v[i]))
			take_version(c->present, missed, taken.v[i]);
	FOR_ALL(path, taken) /* and come after it */
		take_version(c->present, missed, path);
	return 0;
}

void edited_paths(const struct file_bundle *own, const struct file_bundle *last, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };

	paths_of_both(own->entries, last->entries, &paths);
	FOR_ALL(path, paths)
		if (tree_difference(own->entries, last->entries, path) && covers(own, path) &&
		    !tree_is_large(own->entries, path) && !tree_is_large(last->entries, path))
			strlist_add(ret, path);
}

void edited_roots(const struct file_bundle *own, const struct file_bundle *last, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };

	edited_paths(own, last, &paths);
	FOR_ALL(path, paths)
		FOR_ALL(root, own->roots)
			if (covers(last, path) && path_is_in(path, root) && !strlist_has(ret, root))
				strlist_add(ret, root);
}

#include "node/files/changes.h"

#include "storage/mount/table.h"

int comparison_read(struct comparison *c, struct err *err)
{
	c->present = json_object();
	FOR_ALL(root, c->wanted->roots) {
		int r = tree_add(c->present, root, &c->wanted->excluded, err);

		if (r < 0)
			return r;
	}
	return 0;
}

void changed_paths(const struct comparison *c, struct strlist *ret)
{
	_cleanup_json_ json_t *both = json_copy(c->present);
	_cleanup_free_ const char **paths = NULL;

	json_object_update(both, c->wanted->entries);
	paths = ju_keys(both);
	for (const char **path = paths; *path; path++)
		if (!entries_are_equal(ju_obj(c->present, *path), ju_obj(c->wanted->entries, *path)))
			strlist_add(ret, *path);
}

const char *change_text(const struct comparison *c, const char *path)
{
	_cleanup_shape_ const struct file_entry *is = file_entry_read(ju_obj(c->present, path)),
						*wanted = file_entry_read(ju_obj(c->wanted->entries, path));

	if (!is->json || !wanted->json)
		return is->json ? "is removed" : "is added";
	if (!streq(is->kind, wanted->kind))
		return "is replaced by another kind of file";
	if (!streq(is->data, wanted->data))
		return streq(is->kind, KIND_LINK) ? "gets another target" : "gets another content";
	return is->mode != wanted->mode ? "gets another mode" : "gets another owner";
}

/* Has the last sync said what this path should be? */
static bool was_synced(const struct comparison *c, const char *path)
{
	FOR_ALL(root, (c->last ?: &no_file_bundle)->roots)
		if (path_is_in(path, root))
			return !tree_excludes(&c->last->excluded, path);
	return false;
}

static bool is_edited(const struct comparison *c, const char *path)
{
	return ju_obj(c->present, path) &&
	       !entries_are_equal(ju_obj(c->present, path), ju_obj(c->last->entries, path));
}

static int64_t mtime_of(const json_t *tree, const char *path)
{
	return ju_int(ju_obj(tree, path), "mtime", 0);
}

/* When the source has last changed the path.  If it lacks the path, its directory tells. */
static int64_t source_mtime(const struct comparison *c, const char *path)
{
	_cleanup_free_ char *above = xstrdup(path);

	while (*above && !ju_obj(c->wanted->entries, above))
		*strrchr(above, '/') = '\0';
	return mtime_of(c->wanted->entries, above);
}

bool needs_force(const struct comparison *c, const char *path)
{
	const json_t *is = ju_obj(c->present, path);

	if (was_synced(c, path))
		return is_edited(c, path);
	return is && !streq(ju_str(is, "kind", ""), KIND_DIRECTORY) &&
	       mtime_of(c->present, path) > source_mtime(c, path);
}

/* A new node has the files of its installation, which are younger than the bundle, but no edits. */
bool is_later_edit(const struct comparison *c, const char *path)
{
	bool is_younger = mtime_of(c->present, path) > c->wanted->at;

	if (was_synced(c, path))
		return is_edited(c, path) && (is_younger || !c->wanted->force);
	return c->last && is_younger;
}

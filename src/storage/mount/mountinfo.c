#include "storage/mount/mountinfo.h"

#include <errno.h>
#include <libmount.h>
#include <stdio.h>

#define DEPTH_MAX 1000          /* ends the search if the text has a circle */

static struct mount_entry entry_of(struct libmnt_fs *fs)
{
	return (struct mount_entry) { mnt_fs_get_id(fs), mnt_fs_get_parent_id(fs), mnt_fs_get_devno(fs), xstrdup(mnt_fs_get_root(fs) ?: ""),
				      xstrdup(mnt_fs_get_target(fs) ?: ""), xstrdup(mnt_fs_get_fstype(fs) ?: ""),
				      xstrdup(mnt_fs_get_source(fs) ?: ""), mnt_fs_get_option(fs, "ro", NULL, NULL) != 0 };
}

/* Closes the file. */
static int read_from(FILE *f, struct mountinfo *ret)
{
	int r = f ? 0 : -errno;
	struct libmnt_table *table = mnt_new_table();
	struct libmnt_iter *iter = mnt_new_iter(MNT_ITER_FORWARD);
	struct libmnt_fs *fs;

	if (r == 0)
		r = table && iter ? mnt_table_parse_stream(table, f, "/proc/self/mountinfo") : -ENOMEM;  /* it resolves this name */
	*ret = (struct mountinfo) { 0 };
	while (r == 0 && mnt_table_next_fs(table, iter, &fs) == 0) {
		ret->v = xrealloc(ret->v, (ret->n + 1) * sizeof *ret->v);
		ret->v[ret->n++] = entry_of(fs);
	}
	mnt_free_iter(iter);
	mnt_unref_table(table);
	if (f)
		(void)fclose(f);
	return r == 0 && !ret->n ? -EIO : r;    /* the process has ended */
}

int mountinfo_load(pid_t pid, struct mountinfo *ret)
{
	_cleanup_free_ char *path = pid ? xasprintf("/proc/%d/mountinfo", (int)pid) : xstrdup("/proc/self/mountinfo");

	return read_from(fopen(path, "re"), ret);
}

void mountinfo_parse(const char *text, struct mountinfo *ret) { (void)read_from(fmemopen((char *)text, strlen(text), "r"), ret); }

void mountinfo_done(struct mountinfo *info)
{
	for (size_t i = 0; i < info->n; i++) {
		free(info->v[i].root);
		free(info->v[i].point);
		free(info->v[i].type);
		free(info->v[i].source);
	}
	free(info->v);
	*info = (struct mountinfo) { 0 };
}

static const struct mount_entry *by_id(const struct mountinfo *info, int id)
{
	for (size_t i = 0; i < info->n; i++)
		if (info->v[i].id == id)
			return &info->v[i];
	return NULL;
}

static bool is_covered(const struct mountinfo *info, const struct mount_entry *entry)
{
	for (size_t i = 0; i < info->n; i++)
		if (info->v[i].parent == entry->id && &info->v[i] != entry && streq(info->v[i].point, entry->point))
			return true;
	return false;
}

const struct mount_entry *mountinfo_at(const struct mountinfo *info, const char *point)
{
	for (size_t i = info->n; i-- > 0;)
		if (streq(info->v[i].point, point) && !is_covered(info, &info->v[i]))
			return &info->v[i];
	return NULL;
}

bool mountinfo_is_below(const struct mountinfo *info, const struct mount_entry *entry, const struct mount_entry *other)
{
	for (int depth = 0; entry && depth < DEPTH_MAX; depth++) {
		if (entry->parent == other->id)
			return true;
		entry = entry->parent == entry->id ? NULL : by_id(info, entry->parent);
	}
	return false;
}

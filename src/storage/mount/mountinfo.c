#include "storage/mount/mountinfo.h"

#include <stdio.h>
#include <sys/sysmacros.h>

#include "base/buf.h"
#include "storage/mount/table.h"

#define DEPTH_MAX 1000          /* ends the search if the text has a circle */

static char *field(const char *text) { return mount_unescape(xstrdup(text)); }

/* 36 35 98:0 /root /point rw,noatime shared:1 - ext3 /dev/sda1 rw,errors=continue */
static bool parse_line(const char *text, struct mount_entry *ret)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	unsigned major_id, minor_id;
	size_t dash = 6;

	strlist_split(&words, text, " ");
	while (dash < words.n && !streq(words.v[dash], "-"))
		dash++;
	if (dash + 2 >= words.n || sscanf(words.v[2], "%u:%u", &major_id, &minor_id) != 2)
		return false;
	*ret = (struct mount_entry) { .id = (int)strtol(words.v[0], NULL, 10), .parent = (int)strtol(words.v[1], NULL, 10),
				      .device = makedev(major_id, minor_id), .root = field(words.v[3]), .point = field(words.v[4]),
				      .type = field(words.v[dash + 1]), .source = field(words.v[dash + 2]) };
	return true;
}

void mountinfo_parse(const char *text, struct mountinfo *ret)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	*ret = (struct mountinfo) { 0 };
	strlist_split(&lines, text, "\n");
	ret->v = xcalloc(lines.n + 1, sizeof *ret->v);
	for (size_t i = 0; i < lines.n; i++)
		ret->n += parse_line(lines.v[i], &ret->v[ret->n]);
}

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

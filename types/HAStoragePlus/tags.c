#include "HAStoragePlus/tags.h"

#include <blkid/blkid.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include "api/lib/ask.h"
#include "base/log.h"
#include "base/scan.h"
#include "storage/devd/scan.h"
#include "storage/mount/filesystem.h"

#define SYSFS	     "/sys/class/block"
#define READ_MS	     3000 /* as long as devd waits for a disk */
#define ANSWER_BYTES 128
#define VALUES_MAX   16 /* that a resource can publish */

/* ---- reading the disks ---- */

struct answer {
	bool has_tag;
	char member[ANSWER_BYTES]; /* btrfs has one UUID on all its disks, and another for each; else "" */
};

static bool has_holder(const char *name)
{
	FOR_NAMES(holder, SYSFS "/%s/holders", name)
		return true;
	return false;
}

/* Without the paths of a multipath device, the members of an array, and their partitions. */
static void list_devices(struct strlist *ret)
{
	FOR_NAMES(name, SYSFS) {
		_cleanup_free_ char *parent = xasprintf("%s/..", name), *path = xasprintf("/dev/%s", name);
		char size[32], partition[32];

		SCAN_LINE(size, sizeof size, SYSFS "/%s/size", name);
		SCAN_LINE(partition, sizeof partition, SYSFS "/%s/partition", name);
		for (char *c = strchr(path, '!'); c; c = strchr(c, '!'))
			*c = '/';
		if (*size && !streq(size, "0") && !has_holder(name) && !(*partition && has_holder(parent)))
			strlist_add(ret, path);
	}
}

static struct answer read_device(const char *path, const char *type, const char *value)
{
	_cleanup_free_ char *name = xasprintf("%s%s", text_after(type, "PART") ? "PART_ENTRY_" : "",
					      streq(type, "PARTLABEL") ? "NAME" : text_after(type, "PART") ?: type);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	blkid_probe probe = blkid_new_probe();
	struct answer answer = { 0 };
	const char *found;

	if (probe && fd >= 0 && blkid_probe_set_device(probe, fd, 0, 0) == 0) {
		(void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); /* another node may have written it */
		(void)blkid_probe_enable_partitions(probe, true);
		(void)blkid_probe_set_partitions_flags(probe, BLKID_PARTS_ENTRY_DETAILS);
		answer.has_tag = blkid_do_safeprobe(probe) == 0 &&
				 blkid_probe_lookup_value(probe, name, &found, NULL) == 0 &&
				 streq(found, value);
		if (blkid_probe_lookup_value(probe, "UUID_SUB", &found, NULL) == 0)
			text_printf(answer.member, sizeof answer.member, "%s", found);
	}
	blkid_free_probe(probe);
	return answer;
}

/* In a child, because a disk may hang.  Returns the number of answers before the first missing one. */
static size_t read_devices(char *const *paths, size_t n, const char *type, const char *value,
			   struct answer *ret)
{
	int ends[2];
	size_t got = 0;
	pid_t child = pipe2(ends, O_CLOEXEC) == 0 ? fork() : -1;

	if (child < 0)
		return 0;
	if (child == 0) {
		(void)close_range(0, (unsigned)ends[1] - 1, 0);
		for (size_t i = 0; i < n; i++) {
			struct answer answer = read_device(paths[i], type, value);

			(void)!write(ends[1], &answer, sizeof answer);
		}
		_exit(0);
	}
	close(ends[1]);
	while (got < n && poll(&(struct pollfd){ .fd = ends[0], .events = POLLIN }, 1, READ_MS) > 0 &&
	       read(ends[0], &ret[got], sizeof *ret) == sizeof *ret)
		got++;
	close(ends[0]);
	(void)kill(child, SIGKILL);
	(void)waitpid(child, NULL, got < n ? WNOHANG : 0);
	return got;
}

/* ---- one tag ---- */

struct found {
	char *path;
	char identity[IDENTITY_MAX]; /* of its disk; "": it has no strong one */
	unsigned partition;
	char member[ANSWER_BYTES];
};

static void found_done(struct found *found)
{
	free(found->path);
}

static void identify(const struct scan *disks, const char *path, struct found *ret)
{
	for (const struct scanned_disk *d = disks->v; d && d < disks->v + disks->n; d++)
		for (size_t i = 0; i <= d->part_count; i++)
			if (identity_is_strong(d->id) && streq(i ? d->part[i - 1].device : d->device, path)) {
				text_printf(ret->identity, sizeof ret->identity, "%s", d->id);
				ret->partition = i ? d->part[i - 1].number : 0;
			}
}

/* Two paths to one disk, or two disks of one btrfs. */
static bool belong_together(const struct found *a, const struct found *b)
{
	return (*a->identity && streq(a->identity, b->identity) && a->partition == b->partition) ||
	       (*a->member && *b->member && !streq(a->member, b->member));
}

static int refuse_twins(const struct mount_line *line, const struct found *a, const char *b_path,
			const struct found *b, struct err *err)
{
	return err_set(
		err, -ENOTUNIQ,
		"two disks of this node have %s, which %s needs: %s%s%s and %s%s%s; take the copy away "
		"from this node, or name the disk by its path in /dev/did/dsk",
		line->device, line->point, a->path, *a->identity ? " " : "", a->identity, b_path,
		*b->identity ? " " : "", b->identity);
}

static int choose(const struct mount_line *line, const struct strlist *paths, const struct answer *answers,
		  struct found *ret, struct err *err)
{
	_cleanup_(scan_done) struct scan disks = { 0 };
	_cleanup_free_ struct found *all = xcalloc(paths->n + 1, sizeof *all);
	size_t n = 0;

	scan_disks(&disks);
	for (size_t i = 0; i < paths->n; i++) {
		if (!answers[i].has_tag)
			continue;
		all[n].path = paths->v[i];
		identify(&disks, paths->v[i], &all[n]);
		memcpy(all[n].member, answers[i].member, sizeof all[n].member);
		for (size_t k = 0; k < n; k++)
			if (!belong_together(&all[k], &all[n]))
				return refuse_twins(line, &all[k], paths->v[i], &all[n], err);
		n++;
	}
	*ret = all[0];
	ret->path = n ? xstrdup(all[0].path) : NULL;
	if (n > 1 && *ret->member) /* any of them will do, so none stands for the file system */
		ret->identity[0] = '\0';
	return 0;
}

/* ret->path NULL: no disk that answers has the tag, or the line has none. */
static int find_disk(const struct mount_line *line, struct found *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	_cleanup_free_ char *type = NULL, *value = NULL;
	_cleanup_free_ struct answer *answers = NULL;

	if (!mount_device_is_tag(line->device) || blkid_parse_tag_string(line->device, &type, &value) != 0)
		return 0;
	list_devices(&paths);
	answers = xcalloc(paths.n + 1, sizeof *answers);
	for (size_t at = 0; at < paths.n; at++) {
		at += read_devices(paths.v + at, paths.n - at, type, value, answers + at);
		if (at < paths.n)
			log_warn("%s does not answer, so it is not known whether it has %s", paths.v[at],
				 line->device);
	}
	return choose(line, &paths, answers, ret, err);
}

int tags_check(const struct mount_line *line, struct err *err)
{
	_cleanup_(found_done) struct found found = { 0 };

	return find_disk(line, &found, err);
}

/* ---- the disk of the last start ---- */

/* The name of a published value is too short for a path. */
static char *value_name(const struct mount_line *line)
{
	return xasprintf("disk.%016" PRIx64, hash_text(hash_text(HASH_START, line->point), line->device));
}

/* Each node may have a disk of its own with the same label, so only a shared disk counts. */
static int check_last_disk(const struct mount_line *line, const struct found *now, const char *last,
			   struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	const struct disk_status *disk;

	if (!*last || streq(last, now->identity))
		return 0;
	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	disk = FIND(status->disks, identity, last);
	if (!disk || disk->nodes.n < 2)
		return 0;
	return err_set(
		err, -ENOTUNIQ,
		"%s is on %s here, but %s was last mounted from another disk, %s (%s); if the data has "
		"moved, name the new disk in the mount table by its path in /dev/did/dsk",
		line->device, now->path, line->point, disk->name, last);
}

int tags_mount(const struct method *m, const struct mount_line *line, const char *check, json_t *identities,
	       struct err *err)
{
	_cleanup_(found_done) struct found found = { 0 };
	_cleanup_free_ char *name = value_name(line);
	const char *last = ju_str(m->resource->values, name, "");
	struct mount_line direct = *line;
	int r = fs_is_mounted(line->point) ? 0 : find_disk(line, &found, err);

	if (r == 0 && found.path)
		r = check_last_disk(line, &found, last, err);
	if (r == 0 && !found.path && mount_device_is_tag(line->device) && !text_after(line->device, "ID=") &&
	    !fs_is_mounted(line->point))
		r = err_set(err, -ENOENT, "this node has no disk with %s, which %s needs", line->device,
			    line->point);
	if (r < 0)
		return r;
	direct.device = found.path ?: line->device;
	if (found.path && line->check && mount_device_is_tag(line->check))
		direct.check = found.path;
	if (*(found.path ? found.identity : last) && json_object_size(identities) < VALUES_MAX)
		ju_set_str(identities, name, found.path ? found.identity : last);
	return fs_mount(&direct, check, err);
}

void tags_publish(const struct method *m, json_t *identities)
{
	if (json_object_size(identities) && !json_equal(identities, m->resource->values))
		method_publish(m, SCHA_RSSTATUS_OK, "", NULL, identities);
}

#include "devicegroup/space.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>

#include "api/lib/ask.h"
#include "base/buf.h"
#include "base/program.h"
#include "devicegroup/blank.h"
#include "devicegroup/fstab.h"

#define META_MIB     16	   /* the least that blank_check() accepts */
#define BITMAP_RATIO 32768 /* DRBD needs a bit for each 4 KiB */
#define SPARE_PCT    5	   /* of the file system, for the node itself */

#define RUN(err, ...)	    program_do((const char *[]){ __VA_ARGS__, NULL }, NULL, err)
#define READ(ret, err, ...) program_do((const char *[]){ __VA_ARGS__, NULL }, ret, err)
#define REPORT		    "--noheadings", "--nosuffix", "--units", "m"

enum piece { META, DATA, PIECE_COUNT };

struct space {
	char *group;		 /* the volume group; NULL: files */
	char *name[PIECE_COUNT]; /* of the logical volumes */
	char *path[PIECE_COUNT];
	int64_t has_mib[PIECE_COUNT]; /* 0: it does not exist */
};

static void space_done(struct space *s)
{
	free(s->group);
	for (int i = 0; i < PIECE_COUNT; i++) {
		free(s->name[i]);
		free(s->path[i]);
	}
}

static int64_t piece_mib(int piece, int64_t size_mib)
{
	return piece == DATA ? size_mib : META_MIB + size_mib / BITMAP_RATIO;
}

static int64_t lacking_mib(const struct space *s, int64_t size_mib)
{
	return MAX(piece_mib(META, size_mib) - s->has_mib[META], (int64_t)0) +
	       MAX(size_mib - s->has_mib[DATA], (int64_t)0);
}

/* ---- what the node has ---- */

/* The words of a report of LVM; none without LVM. */
static int ask_lvm(const char *command, const char *columns, const char *select, struct strlist *ret,
		   struct err *err)
{
	_cleanup_free_ char *text = NULL;

	if (access("/sbin/lvm", X_OK) < 0)
		return 0;
	if (READ(&text, err, "/sbin/lvm", command, REPORT, "-o", columns, "-S", select) < 0)
		return -EIO;
	for (char *rest = text, *word; (word = strsep(&rest, " \n"));)
		if (*word)
			strlist_add(ret, word);
	return 0;
}

static void set_paths(const struct devices *d, struct space *s)
{
	for (int i = 0; i < PIECE_COUNT; i++) {
		free(s->path[i]);
		s->path[i] = s->group ? xasprintf("/dev/%s/%s", s->group, s->name[i])
				      : xasprintf(PATH_SPACE "/%s.%s", d->name, i == DATA ? "img" : "meta");
	}
}

static int space_find(const struct devices *d, struct space *s, struct err *err)
{
	struct stat st;

	for (int i = 0; i < PIECE_COUNT; i++) {
		_cleanup_(strlist_done) struct strlist found = { 0 };
		_cleanup_free_ char *select = NULL;

		s->name[i] = xasprintf("cluster-%s%s", d->name, i == DATA ? "" : ".meta");
		select = xasprintf("lv_name=%s", s->name[i]);
		if (ask_lvm("lvs", "vg_name,lv_size", select, &found, err) < 0)
			return -EIO;
		if (found.n > 2) {
			(void)err_set(err, -EEXIST, "%s and %s both have a volume %s; rename the wrong one",
				      found.v[0], found.v[2], s->name[i]);
			return -EEXIST;
		}
		if (found.n == 2) {
			s->group = s->group ?: xstrdup(found.v[0]);
			s->has_mib[i] = strtoll(found.v[1], NULL, 10);
		}
	}
	set_paths(d, s);
	for (int i = 0; i < PIECE_COUNT && !s->group; i++)
		s->has_mib[i] = stat(s->path[i], &st) == 0 ? st.st_size >> 20 : 0;
	return 0;
}

/* Is it on disks of this node alone, and no device group? */
static bool is_local(const char *group)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_(strlist_done) struct strlist volumes = { 0 }, disks = { 0 };
	_cleanup_free_ char *select = xasprintf("vg_name=%s", group);
	bool local = ASK_READ("Status", NULL, status_reply, &status, NULL) == SCHA_ERR_NOERR &&
		     ask_lvm("pvs", "pv_name", select, &volumes, NULL) == 0;

	if (!local)
		return false;
	FOR_ALL(other, status->device_groups)
		local &=
			!streq(other->name, group) && !streq(ju_str(other->properties, "Devices", ""), group);
	FOR_ALL(volume, volumes) {
		_cleanup_free_ char *below = NULL;

		local &= READ(&below, NULL, "lsblk", "-nsrpo", "NAME", volume) == 0;
		strlist_split(&disks, below ?: "", "\n");
	}
	FOR_ALL(disk, disks)
		local &= blank_check_unshared(disk, NULL) == 0;
	return local;
}

/* LVM rounds each of the two volumes up to whole extents. */
static int groups_with_room(int64_t mib, struct strlist *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	int r = ask_lvm("vgs", "vg_name,vg_free,vg_extent_size", "vg_missing_pv_count=0", &words, err);

	for (size_t i = 0; i + 2 < words.n; i += 3)
		if (strtoll(words.v[i + 1], NULL, 10) >= mib + strtoll(words.v[i + 2], NULL, 10))
			strlist_add(ret, words.v[i]);
	return r;
}

/* A file system that copies on write would need new blocks for each write, in spite of the preallocation. */
static int check_file_room(int64_t mib, struct err *err)
{
	struct statfs st;
	int64_t free_mib;

	if (statfs(PATH_SPACE, &st) < 0 && statfs("/var/lib", &st) < 0)
		return err_set(err, -errno, "cannot examine " PATH_SPACE ": %s", strerror(errno));
	if (st.f_type != EXT4_SUPER_MAGIC && st.f_type != XFS_SUPER_MAGIC)
		return err_set(err, -ENOTSUP,
			       "no volume group of this node has %" PRId64 " MiB free, and " PATH_SPACE
			       " is not on ext4 or XFS; mount one of them there, or use --disk",
			       mib);
	free_mib = ((int64_t)st.f_bavail - (int64_t)st.f_blocks / 100 * SPARE_PCT) * st.f_bsize / (1 << 20);
	if (free_mib < mib)
		return err_set(err, -ENOSPC,
			       "it needs %" PRId64 " MiB, but " PATH_SPACE " can spare only %" PRId64
			       "; free some space, or choose a smaller size",
			       mib, MAX(free_mib, (int64_t)0));
	return 0;
}

/* If nothing exists yet, this chooses the place. */
static int find_room(const struct devices *d, struct space *s, int64_t size_mib, struct err *err)
{
	_cleanup_(strlist_done) struct strlist groups = { 0 };
	int64_t mib = lacking_mib(s, size_mib);

	if (!mib)
		return 0;
	if (groups_with_room(mib, &groups, err) < 0)
		return -EIO;
	FOR_ALL(group, groups)
		if (!s->group && !s->has_mib[META] && !s->has_mib[DATA] && is_local(group))
			s->group = xstrdup(group);
	set_paths(d, s);
	if (s->group && !strlist_has(&groups, s->group))
		return err_set(err, -ENOSPC,
			       "volume group %s does not have %" PRId64 " MiB free; see vgextend", s->group,
			       mib);
	return s->group ? 0 : check_file_room(mib, err);
}

/* A node that was down at the deletion has kept its configuration, too.  One that has crashed during the
 * creation may have only the line in fstab. */
static int refuse_leftovers(const struct devices *d, const struct space *s, const struct pair *pair,
			    struct err *err)
{
	_cleanup_(buf_done) struct buf cure = { 0 };

	buf_puts(&cure, s->group ? "lvremove" : "rm");
	for (int i = PIECE_COUNT; i-- > 0;)
		if (s->has_mib[i])
			buf_printf(&cure, " %s", s->path[i]);
	if (access(pair->file, F_OK) == 0 || fstab_check_free(d->mount_point, NULL) == -EEXIST)
		buf_printf(&cure, "; rm -f /etc/drbd.d/%s.*; sed -i '\\,^%s/,d' /etc/fstab", d->name,
			   pair->directory);
	return err_set(err, -EEXIST,
		       "a volume is left from an earlier device group %s.  To destroy its data: %s", d->name,
		       cure.s);
}

int space_check_new(const struct devices *d, const struct pair *pair, struct err *err)
{
	_cleanup_(space_done) struct space s = { 0 };
	int r = space_find(d, &s, err);

	if (r == 0 && (s.has_mib[META] || s.has_mib[DATA]))
		return refuse_leftovers(d, &s, pair, err);
	return r ?: find_room(d, &s, d->size_mib, err);
}

/* After a growth that was cut short, the copy is larger than the property says.  DRBD takes all of it, so a
 * smaller Size would be too small for a copy that replaces it. */
int space_check_growth(const struct devices *d, int64_t size_mib, struct err *err)
{
	_cleanup_(space_done) struct space s = { 0 };
	int r = space_find(d, &s, err);
	int64_t has_mib = MAX(d->size_mib, s.has_mib[DATA]);

	if (r == 0 && size_mib < has_mib)
		return err_set(err, -EINVAL,
			       "it has %" PRId64 " MiB, and cannot shrink; give at least --size %" PRId64 "M",
			       has_mib, has_mib);
	return r ?: find_room(d, &s, size_mib, err);
}

/* ---- changes ---- */

static int allocate_file(const char *path, int64_t mib, struct err *err)
{
	_cleanup_close_ int fd =
		path_mkdirs(PATH_SPACE, 0700) < 0 ? -1 : open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd < 0 || fallocate(fd, 0, 0, mib << 20) < 0 || syncfs(fd) < 0)
		return err_set(err, -errno, "cannot allocate %s: %s", path, strerror(errno));
	return 0;
}

static int allocate(const struct space *s, int piece, int64_t size_mib, struct err *err)
{
	int64_t mib = piece_mib(piece, size_mib);
	_cleanup_free_ char *size = xasprintf("%" PRId64 "m", mib);

	if (s->has_mib[piece] >= mib)
		return 0;
	if (!s->group)
		return allocate_file(s->path[piece], mib, err);
	return s->has_mib[piece]
		       ? RUN(err, "lvextend", "-q", "-L", size, s->path[piece])
		       : RUN(err, "lvcreate", "-q", "-y", "-Wy", "-L", size, "-n", s->name[piece], s->group);
}

/* Old metadata would declare a new, empty disk up to date.  So they go first. */
static int create(const struct devices *d, struct space *s, struct err *err)
{
	_cleanup_free_ char *target = NULL;
	int r = find_room(d, s, d->size_mib, err) ?: allocate(s, META, d->size_mib, err);

	target = xasprintf("of=%s", s->path[META]);
	if (r == 0 && s->group)
		r = RUN(err, "lvchange", "-q", "-ay", s->path[META]);
	return r ?: RUN(err, "dd", "if=/dev/zero", target, "bs=1M", "count=16", "conv=notrunc,nocreat,fsync", "status=none")
	       ?: allocate(s, DATA, d->size_mib, err);
}

/* Direct I/O keeps the writes of DRBD out of the page cache, where they could wait for memory that only they
 * can free.  A discard would punch a hole, and a later write could then find the file system full. */
static int attach_file(const char *path, char **ret_device, struct err *err)
{
	_cleanup_free_ char *device = NULL, *limit = NULL;
	_cleanup_close_ int fd = -1;

	if (access("/dev/loop-control", F_OK) < 0 && RUN(err, "modprobe", "loop") < 0)
		return -EIO;
	if (READ(&device, err, "losetup", "--find", "--show", "--nooverlap", path) < 0 ||
	    RUN(err, "losetup", "--direct-io=on", device) < 0 ||
	    RUN(err, "losetup", "--set-capacity", device) < 0)
		return -EIO;
	limit = xasprintf("/sys/block/%s/queue/discard_max_bytes", basename(device));
	fd = open(limit, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, "0", 1) < 0)
		return err_set(err, -errno, "cannot write %s: %s", limit, strerror(errno));
	*ret_device = TAKE_PTR(device);
	return 0;
}

/* A loop device has another number after each boot. */
static int attach(const struct space *s, int piece, const char *link, struct err *err)
{
	_cleanup_free_ char *loop = NULL;

	(void)unlink(link); /* there is none at first */
	if (s->group ? RUN(err, "lvchange", "-q", "-ay", s->path[piece])
		     : attach_file(s->path[piece], &loop, err))
		return -EIO;
	if (symlink(loop ?: s->path[piece], link) < 0)
		return err_set(err, -errno, "cannot create %s: %s", link, strerror(errno));
	return 0;
}

int space_attach(const struct devices *d, const struct pair *pair, bool may_create, struct err *err)
{
	_cleanup_(space_done) struct space s = { 0 };
	int r = space_find(d, &s, err);

	if (r == 0 && (!s.has_mib[META] || !s.has_mib[DATA]))
		r = may_create ? create(d, &s, err)
			       : err_set(err, -ENOENT,
					 "this node has lost its copy; cldevicegroup(1m) explains how to "
					 "replace it");
	return r ?: attach(&s, META, pair->meta_link, err) ?: attach(&s, DATA, pair->disk_link, err);
}

int space_grow(const struct devices *d, int64_t size_mib, struct err *err)
{
	_cleanup_(space_done) struct space s = { 0 };
	int r = space_find(d, &s, err);

	if (r == 0 && (!s.has_mib[META] || !s.has_mib[DATA]))
		return err_set(err, -ENOENT, "this node has no copy of device group %s", d->name);
	for (int i = 0; i < PIECE_COUNT && r == 0; i++) {
		_cleanup_free_ char *loop = NULL;

		r = allocate(&s, i, size_mib, err) ?: s.group ? 0 : attach_file(s.path[i], &loop, err);
	}
	return r;
}

static int detach_file(const char *path, struct err *err)
{
	_cleanup_free_ char *loop = NULL;

	return READ(&loop, err, "losetup", "--noheadings", "--output", "NAME", "--associated", path)
		       ?: *loop ? RUN(err, "losetup", "--detach", loop)
				: 0;
}

int space_release(const struct devices *d, bool removes, struct err *err)
{
	_cleanup_(space_done) struct space s = { 0 };
	int r = space_find(d, &s, err);

	for (int i = 0; i < PIECE_COUNT && r == 0; i++) {
		if (s.has_mib[i] && !s.group)
			r = detach_file(s.path[i], err);
		if (r == 0 && s.has_mib[i] && (removes || i == META))
			r = s.group ? RUN(err, "lvremove", "-q", "-y", s.path[i]) : RUN(err, "rm", s.path[i]);
	}
	return r;
}

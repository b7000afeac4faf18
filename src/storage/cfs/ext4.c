#include "storage/cfs/ext4.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/log.h"
#include "base/program.h"

#define SUPERBLOCK_AT 1024
#define STATE_ERRORS  0x2
#define HAS_JOURNAL   0x4
#define FAST_COMMIT   0x400
#define FSCK_REPAIRED 3 /* exit codes up to this one mean that the file system is good */

struct superblock {
	uint32_t counts[6], log_block_kib, groups_and_times[7];
	uint16_t magic, state;
	uint32_t revision_and_more[8], compatible;
};
static_assert(offsetof(struct superblock, magic) == 0x38 && offsetof(struct superblock, compatible) == 0x5c,
	      "the layout of ext4");

/* Another node may have written it, so the cache of this one is dropped first. */
static bool read_superblock(const char *device, struct superblock *ret)
{
	_cleanup_close_ int fd = open(device, O_RDONLY | O_CLOEXEC);

	return fd >= 0 && posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) == 0 &&
	       pread(fd, ret, sizeof *ret, SUPERBLOCK_AT) == sizeof *ret &&
	       le16toh(ret->magic) == EXT4_SUPER_MAGIC;
}

int ext4_check_features(const char *device, struct err *err)
{
	struct superblock super;

	if (!read_superblock(device, &super))
		return 0;
	if (le32toh(super.log_block_kib) < 2) /* mkfs.ext4 chooses that for small disks */
		return err_set(err, -EINVAL,
			       "%s has blocks of %u bytes, but a cluster file system needs 4096: save its "
			       "files, then run mkfs.ext4 -b 4096",
			       device, 1024u << le32toh(super.log_block_kib));
	if (!(le32toh(super.compatible) & HAS_JOURNAL))
		return err_set(
			err, -EINVAL,
			"%s has no journal, so a crash would lose changes: run tune2fs -O has_journal on it",
			device);
	if (le32toh(super.compatible) & FAST_COMMIT)
		return err_set(err, -EINVAL,
			       "%s has the feature fast_commit, which writes changes out of order: run "
			       "tune2fs -O ^fast_commit on it",
			       device);
	return 0;
}

int ext4_repair(const char *device, struct err *err)
{
	struct superblock super;
	int status, r;

	if (!read_superblock(device, &super) || !(le16toh(super.state) & STATE_ERRORS))
		return 0;
	log_warn("%s has errors; e2fsck checks it", device);
	r = program_run_on((const char *[]){ "e2fsck", "-p", device, NULL }, -1, STDERR_FILENO, STDERR_FILENO,
			   &status, err);
	if (r == 0 && (!WIFEXITED(status) || WEXITSTATUS(status) > FSCK_REPAIRED))
		r = err_set(err, -EIO,
			    "e2fsck has found errors that it did not repair: run e2fsck %s by hand", device);
	return r;
}

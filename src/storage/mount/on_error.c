#include "storage/mount/on_error.h"

#include <endian.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <unistd.h>

#include "base/buf.h"
#include "storage/mount/check.h"

#define SUPERBLOCK_AT 1024
#define ERRORS_PANIC  3

struct superblock {
	char before_magic[0x38];
	uint16_t magic, state, errors;
	char before_options[0x200 - 0x3e];
	char mount_options[64]; /* of tune2fs -E mount_opts */
};
static_assert(offsetof(struct superblock, mount_options) == 0x200, "the layout of ext4");

static bool has_choice(const char *options)
{
	return text_after(options, "errors=") || strstr(options, ",errors=");
}

/* "continue" is the default of mkfs, so it counts as no choice.  Another node may have written the
 * superblock, so the cache of this one is dropped first. */
static bool superblock_has_choice(const char *path)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *options = NULL;
	struct superblock super;

	if (fd < 0 || posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) != 0 ||
	    pread(fd, &super, sizeof super, SUPERBLOCK_AT) != sizeof super ||
	    le16toh(super.magic) != EXT4_SUPER_MAGIC)
		return false;
	options = xstrndup(super.mount_options, strnlen(super.mount_options, sizeof super.mount_options));
	return le16toh(super.errors) == ERRORS_PANIC || has_choice(options);
}

static bool is_ext(const char *type, const char *path)
{
	static const char *const types[] = { "ext2", "ext3", "ext4" };
	_cleanup_free_ char *found = NULL;

	if ((streq(type, "auto") || strchr(type, ',')) && fs_type_on(path, &found) == 0)
		type = found;
	return IS_ONE_OF(type, types);
}

char *fs_options_on_error(const char *type, const char *path, const char *options)
{
	if (has_choice(options) || !is_ext(type, path) || superblock_has_choice(path))
		return xstrdup(options);
	return xasprintf("%s%serrors=remount-ro", options, *options ? "," : "");
}

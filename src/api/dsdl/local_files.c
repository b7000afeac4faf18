#include "api/dsdl/local_files.h"

#include <ctype.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <mntent.h>
#include <sys/stat.h>

#include "base/paths.h"

#define CONTAINER_STORE "/var/lib/containers/"
#define VOLUME		"/_data/" /* in that store, the files of a volume follow it */

constexpr size_t PLACE_MAX = 200; /* bytes */

/* 0: unknown.  A path that does not exist yet has the mount of its nearest parent. */
static uint64_t mount_of(const char *path)
{
	_cleanup_free_ char *parent = xstrdup(path);
	struct statx st;

	while (statx(AT_FDCWD, *parent ? parent : "/", AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, STATX_MNT_ID,
		     &st) < 0) {
		if (!strrchr(parent, '/'))
			return 0;
		*strrchr(parent, '/') = '\0';
	}
	return st.stx_mask & STATX_MNT_ID ? st.stx_mnt_id : 0;
}

static bool is_mounted_at_boot(const struct mntent *line)
{
	static const char *const types[] = { "auto", "btrfs", "ext2", "ext3", "ext4", "f2fs", "xfs", "zfs" };

	return IS_ONE_OF(line->mnt_type, types) && !hasmntopt(line, "noauto") && !hasmntopt(line, "global");
}

void local_file_systems(struct strlist *ret)
{
	FILE *table = setmntent("/etc/fstab", "re");

	strlist_add(ret, "/");
	strlist_add(ret, PATH_LOGS);
	for (const struct mntent *line; table && (line = getmntent(table));)
		if (is_mounted_at_boot(line))
			strlist_add(ret, line->mnt_dir);
	if (table)
		(void)endmntent(table);
}

bool path_is_local(const char *path)
{
	_cleanup_(strlist_done) struct strlist directories = { 0 };
	uint64_t mount = mount_of(path);

	local_file_systems(&directories);
	for (size_t i = 0; i < directories.n && mount; i++)
		if (mount == mount_of(directories.v[i]))
			return true;
	return false;
}

/* ---- what is no data ---- */

/* Below /var/lib: package managers, programs that a service may call, and what servers make anew. */
static bool is_state_of_system(const char *path)
{
	static const char *const names[] = { "alternatives", "apt",	  "dnf", "dpkg",	 "rpm",
					     "ucf",	     "logrotate", "sss", "sudo",	 "systemd",
					     "cni",	     "nginx",	  "nfs", "php/sessions", "postfix",
					     "unbound",	     "varnish" };
	const char *below = text_after(path, "/var/lib/");

	for (size_t i = 0; below && i < ARRAY_SIZE(names); i++)
		if (path_is_in(below, names[i]))
			return true;
	return false;
}

static bool is_of_system(const char *path)
{
	static const char *const places[] = {
		"/dev",
		"/proc",
		"/run",
		"/sys",
		"/tmp",
		"/var/cache",
		"/var/log",
		"/var/tmp",
		"/var/crash",
		"/etc/cluster",
		"/var/cluster",
		/* package managers */
		"/etc/alternatives",
		"/etc/ld.so.cache",
		"/usr/bin",
		"/usr/lib",
		"/usr/lib64",
		"/usr/sbin",
		/* programs that a service may call */
		"/var/spool/postfix/maildrop",
		"/var/spool/mqueue-client",
		/* what servers make anew: caches, locks, and the copies in a chroot */
		"/var/spool/postfix/etc",
		"/var/spool/postfix/lib",
		"/var/spool/postfix/pid",
		"/var/spool/postfix/usr",
		"/var/spool/squid",
	};

	for (size_t i = 0; i < ARRAY_SIZE(places); i++)
		if (path_is_in(path, places[i]))
			return true;
	return is_state_of_system(path) || (path_is_in(path, CONTAINER_STORE) && !strstr(path, VOLUME) &&
					    !text_ends_with(path, "/_data"));
}

/* LevelDB, Kafka and their kin keep data in files such as 000003.log. */
static bool is_numbered(const char *name)
{
	size_t digits = strspn(name, "0123456789");

	return digits >= strlen("00000") && streq(name + digits, ".log");
}

static bool has_scratch_name(const char *name)
{
	static const char *const patterns[] = {
		"*.log",       "*.log[.-]*",	 "*_log",      "*.pid",	 "pid",	    "*.lock",	 "*.lck",
		"lock",	       "*.pyc",		 "*.tmp",      "*.temp", "*.cache", "nohup.out", "core",
		"core.[0-9]*", "erl_crash.dump", ".*_history", ".rnd",	 "*.seed",
	};

	for (size_t i = 0; i < ARRAY_SIZE(patterns); i++)
		if (fnmatch(patterns[i], name, FNM_CASEFOLD) == 0)
			return true;
	return false;
}

static bool is_in_scratch_directory(const char *path)
{
	static const char *const names[] = { "/cache/", "/.cache/", "/__pycache__/", "/log/",
					     "/logs/",	"/tmp/",    "/temp/" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (strstr(path, names[i]))
			return true;
	return false;
}

bool path_is_scratch(const char *path)
{
	const char *name = *path == '/' ? strrchr(path, '/') + 1 : NULL;

	return !name || is_of_system(path) ||
	       (!is_numbered(name) && (has_scratch_name(name) || is_in_scratch_directory(path)));
}

/* ---- places ---- */

static uid_t owner_of(const char *path, size_t length)
{
	_cleanup_free_ char *directory = xstrndup(path, length);
	struct stat st;

	return stat(directory, &st) == 0 ? st.st_uid : 0;
}

/* The length of the parent of the first `length` characters; 0: the root. */
static size_t parent_of(const char *path, size_t length)
{
	while (length && path[--length] != '/')
		;
	return length;
}

/* A place is an item of lists with commas, and is shown to people.  So it ends before a name that would not
 * do. */
static char *place_of(const char *path, size_t length)
{
	size_t plain = 0;

	while (plain < MIN(length, PLACE_MAX) && path[plain] >= ' ' && path[plain] <= '~' &&
	       path[plain] != ',')
		plain++;
	return xstrndup(path, plain == length ? length : MAX(parent_of(path, plain + 1), (size_t)1));
}

/* The top of the tree that its user owns.  A directory of the whole system is no answer. */
char *data_directory_of(const char *file)
{
	const char *volume = text_after(file, CONTAINER_STORE) ? strstr(file, VOLUME) : NULL;
	const char *state = text_after(file, "/var/lib/private/") ?: text_after(file, "/var/lib/");
	size_t length = parent_of(file, strlen(file));
	uid_t owner = owner_of(file, length);

	if (volume)
		return place_of(file, (size_t)(volume - file) + strlen(VOLUME) - 1);
	if (state && !owner)
		return place_of(file, (size_t)(state - file) + strcspn(state, "/"));
	while (owner && owner_of(file, parent_of(file, length)) == owner)
		length = parent_of(file, length);
	return place_of(file, parent_of(file, length) ? length : strlen(file));
}

/* A host named "db" or "mail" has a name that any directory may have.  So it needs an @, as in Erlang. */
char *host_directory_of(const char *file, const char *host)
{
	_cleanup_free_ char *name = xstrndup(host, strcspn(host, "."));
	bool is_peculiar = strpbrk(name, "0123456789-");

	for (const char *at = file; *name && *at && (at = strstr(at + 1, name));) {
		const char *behind = at + strlen(name), *end = strchr(behind, '/');

		if (end && !isalnum((unsigned char)*behind) &&
		    (at[-1] == '@' || (is_peculiar && !isalnum((unsigned char)at[-1]))))
			return place_of(file, (size_t)(end - file));
	}
	return NULL;
}

#include "storage/cfs/solaris.h"

#include <errno.h>

#include "base/buf.h"

/* The first row that fits counts. */
static const struct word {
	const char *name;
	const char *meaning; /* "": it is always in force; NULL: refused */
	const char *fstype;  /* NULL: any */
	const char *why;
} words[] = {
	{ "log", "logging" }, /* of VxFS */
	{ "largefiles", "" },
	{ "intr", "" },
	{ "xattr", "" },
	{ "dfratime", "" }, /* both have no effect with noatime */
	{ "nodfratime", "" },
	{ "setuid", "suid" },
	{ "nosetuid", "nosuid" },
	{ "devices", "dev" },
	{ "nodevices", "nodev" },
	{ "onerror=panic", "errors=panic", "ext4" },
	{ "onerror=panic", "fatal_errors=panic", "btrfs" },
	{ "onerror=panic", .why = "after an error xfs stops, and the cluster mounts it again" },
	{ "onerror=lock", .why = "after an error the cluster mounts the file system again" },
	{ "onerror=umount", .why = "after an error the cluster mounts the file system again" },
	{ "nologging", .why = "a cluster file system needs its journal" },
	{ "nolargefiles", .why = "Linux always allows large files" },
	{ "nointr", .why = "a program that waits for the server can be killed" },
	{ "noxattr", .why = "the server needs extended attributes" },
};

static const struct word *find(const char *option, const char *fstype)
{
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (streq(words[i].name, option) && (!words[i].fstype || streq(words[i].fstype, fstype)))
			return &words[i];
	return NULL;
}

int solaris_options(const char *options, const char *fstype, char **ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist given = { 0 }, kept = { 0 };

	strlist_split(&given, options, ",");
	for (size_t i = 0; i < given.n; i++) {
		const char *option = given.v[i];
		const struct word *word = find(option, fstype);

		if (word && !word->meaning)
			return err_set(err, -EINVAL, "leave out the option %s: %s", option, word->why);
		if (!word || *word->meaning)
			strlist_add(&kept, word ? word->meaning : option);
	}
	*ret = strlist_join(&kept, ",");
	return 0;
}

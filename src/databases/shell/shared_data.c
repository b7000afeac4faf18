/* For Validate: each instance needs a data directory that no other node has. */
#include <errno.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "databases/instance/database.h"
#include "observe/events/undeclared.h"

static bool cut_last_part(char *path)
{
	char *slash = strrchr(path, '/');

	if (!slash || streq(path, "/"))
		return false;
	slash[slash == path] = '\0';
	return true;
}

/* The directory may not exist yet. */
static const struct mount_entry *mount_of(const struct mountinfo *mounts, const char *dir)
{
	_cleanup_free_ char *given = xstrdup(dir), *real = NULL;
	const struct mount_entry *entry = NULL;

	while (!(real = realpath(given, NULL)) && cut_last_part(given))
		;
	while (real && !(entry = mountinfo_at(mounts, real)) && cut_last_part(real))
		;
	return entry;
}

/* A file server or a shared disk may give each node a place of its own, so that is only a warning. */
int shared_data_check(const struct instance *in, struct err *err)
{
	_cleanup_(mountinfo_done) struct mountinfo mounts = { 0 };
	_cleanup_shape_ const struct status_reply *status = NULL;
	const struct mount_entry *mount =
		mountinfo_load(0, &mounts) < 0 ? NULL : mount_of(&mounts, in->data_dir);

	if (!mount || streq(method_old(in->m, "Data_dir"), in->data_dir))
		return 0;
	if (streq(mount->type, "fuse.cfs"))
		return err_set(
			err, -EINVAL,
			"%s is on the cluster file system %s, but each node needs its own copy; choose a "
			"directory on a local disk",
			in->data_dir, mount->point);
	if (ASK_READ("Status", NULL, status_reply, &status, NULL) == SCHA_ERR_NOERR &&
	    mount_is_shared(status, mount))
		(void)printf("caution: %s is on %s, which other machines can reach; no other node may use "
			     "the same "
			     "directory\n",
			     in->data_dir, mount->source);
	return 0;
}

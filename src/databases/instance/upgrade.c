/* The property Upgrade on a node, and the directory of the spare data. */
#include "databases/instance/upgrade.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "databases/instance/dirs.h"

struct major_upgrade upgrade_read(const struct instance *in)
{
	struct major_upgrade upgrade;

	(void)upgrade_parse(method_str(in->m, "Upgrade", ""), &upgrade, NULL); /* Validate has checked it */
	return upgrade;
}

/* Clients wait for the switch, so it does not repeat the checks of the command. */
int upgrade_validate(const struct instance *in, struct err *err)
{
	const char *old = method_old(in->m, "Upgrade"), *value = method_str(in->m, "Upgrade", "");
	struct major_upgrade before, after;
	int r = upgrade_parse(value, &after, err);

	if (r < 0 || in->m->create || streq(old, value))
		return r;
	(void)upgrade_parse(old, &before, NULL);
	r = upgrade_check_step(&before, &after, err);
	return r ?: json_object_size(in->m->given) == 1U + method_given(in->m, "Bin_dir");
}

int upgrade_check_data(const struct instance *in, struct err *err)
{
	const struct major_upgrade upgrade = upgrade_read(in);
	const struct copy_facts data = in->db->upgrader->look(in, in->data_dir);

	return upgrade_check_copy(&upgrade, data.version, data.disabled, err);
}

bool upgrade_keeps_old_copy(const struct instance *in, const struct major_upgrade *upgrade)
{
	return upgrade_may_go_back(upgrade) && instance_node(in, upgrade->kept) == in->self;
}

/* ---- the spare data ---- */

char *spare_path(const struct instance *in, const char *name)
{
	return xasprintf("%s.upgrade/%s", in->data_dir, name);
}

/* Root renames what is in it.  So it must not be a link that the user of the database has made. */
static int open_top(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s.upgrade", in->data_dir);
	_cleanup_close_ int parent = dir_open_parent(path, err), fd = -1;
	struct stat st;

	if (parent < 0)
		return parent;
	fd = openat(parent, dir_last_name(path), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || fstat(fd, &st) < 0)
		return err_set(err, -EIO, "cannot open %s: %s", path, strerror(errno));
	return st.st_uid ? err_set(err, -EEXIST, "the cluster has not made %s; move it away", path)
			 : TAKE_FD(fd);
}

static int make_dir(const struct instance *in, int top, const char *name, struct err *err)
{
	if ((mkdirat(top, name, 0700) < 0 && errno != EEXIST) ||
	    fchownat(top, name, in->uid, in->gid, AT_SYMLINK_NOFOLLOW) < 0)
		return err_set(err, -EIO, "cannot create %s.upgrade/%s: %s", in->data_dir, name,
			       strerror(errno));
	return 0;
}

static int sync_dirs(int top, struct err *err)
{
	_cleanup_close_ int above = openat(top, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fsync(top) < 0 || fsync(above) < 0)
		return err_set(err, -EIO, "cannot sync the directory of the data: %s", strerror(errno));
	return 0;
}

int spare_make_dirs(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s.upgrade", in->data_dir);
	_cleanup_close_ int top = dir_make(path, 0755, 0, 0, err) ?: open_top(in, err);

	if (top < 0)
		return top;
	(void)fchmod(top, 0755); /* whatever the umask is */
	return make_dir(in, top, "data", err) ?: make_dir(in, top, "work", err) ?: sync_dirs(top, err);
}

void spare_remove_dirs(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf("%s.upgrade", in->data_dir);
	_cleanup_close_ int top = open_top(in, NULL);

	if (top < 0)
		return;
	(void)unlinkat(top, "data", AT_REMOVEDIR);
	(void)unlinkat(top, "work", AT_REMOVEDIR);
	(void)dir_remove(path, NULL);
}

int spare_swap(const struct instance *in, struct err *err)
{
	_cleanup_close_ int top = open_top(in, err),
			    parent = top < 0 ? top : dir_open_parent(in->data_dir, err);

	if (parent < 0)
		return parent;
	if (renameat2(top, "data", parent, dir_last_name(in->data_dir), RENAME_EXCHANGE) < 0)
		return err_set(err, -EIO, "cannot swap %1$s and %1$s.upgrade/data: %2$s", in->data_dir,
			       strerror(errno));
	return sync_dirs(top, err);
}

int spare_check_swap(const struct instance *in, struct err *err)
{
	_cleanup_close_ int top = open_top(in, err);
	int r = top < 0 ? top : make_dir(in, top, "a", err) ?: make_dir(in, top, "b", err);

	if (r == 0 && renameat2(top, "a", top, "b", RENAME_EXCHANGE) < 0)
		r = err_set(err, -ENOTSUP,
			    "the file system of %s cannot swap two directories; move the data to one that "
			    "can, such as ext4 or XFS",
			    in->data_dir);
	(void)unlinkat(top, "a", AT_REMOVEDIR);
	(void)unlinkat(top, "b", AT_REMOVEDIR);
	return r;
}

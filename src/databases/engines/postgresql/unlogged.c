/* Unlogged tables.  A server that starts as a replica empties them, even after a clean shutdown.  It knows
 * them by their init forks.  So those are hidden while a cleanly stopped primary starts and is promoted. */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/pg.h"

#define INIT_FORK    "_init"
#define HIDDEN	     "pgsql_tmp."      /* backups leave out such files */
#define MARK	     HIDDEN "unlogged" /* in the data directory, while init forks may be hidden */
#define PAGE_BYTES   8192
#define GIST_PAGE_ID 0xFF81

void pg_list_databases(const struct instance *in, struct strlist *dirs)
{
	_cleanup_free_ char *ours = NULL;
	struct control control = { 0 };
	AS_USER(in);

	(void)control_read(in->data_dir, false, &control, NULL);
	ours = xasprintf("_%u", control.catalog_version);
	FOR_NAMES(database, "%s/base", in->data_dir)
		strlist_take(dirs, xasprintf("%s/base/%s", in->data_dir, database));
	FOR_NAMES(space, "%s/pg_tblspc", in->data_dir)
		FOR_NAMES(version, "%s/pg_tblspc/%s", in->data_dir, space) {
			_cleanup_free_ char *dir =
				xasprintf("%s/pg_tblspc/%s/%s", in->data_dir, space, version);

			if (text_ends_with(version, ours))
				FOR_NAMES(database, "%s", dir)
					strlist_take(dirs, xasprintf("%s/%s", dir, database));
		}
}

static bool is_init_fork(const char *name)
{
	return name && *name != '_' && streq(name + strspn(name, "0123456789"), INIT_FORK);
}

static bool is_gist(const char *path)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	uint16_t id = 0;

	return pread(fd, &id, sizeof id, PAGE_BYTES - sizeof id) == sizeof id && id == GIST_PAGE_ID;
}

/* The init fork of a table is empty, that of an index is not. */
static bool has_rows(const char *init_fork)
{
	_cleanup_free_ char *main_fork = xstrndup(init_fork, strlen(init_fork) - strlen(INIT_FORK));
	struct stat init, rows;

	return stat(init_fork, &init) == 0 && !init.st_size && stat(main_fork, &rows) == 0 && rows.st_size;
}

void unlogged_find(const struct instance *in, struct unlogged *ret)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };
	AS_USER(in);

	pg_list_databases(in, &dirs);
	FOR_ALL(dir, dirs)
		FOR_NAMES(name, "%s", dir) {
			char *path = is_init_fork(name) ? xasprintf("%s/%s", dir, name) : NULL;

			if (!path)
				continue;
			ret->has_gist |= is_gist(path);
			ret->has_rows = ret->has_rows || has_rows(path);
			strlist_take(&ret->init_forks, path);
			if (!strlist_has(&ret->databases, strrchr(dir, '/') + 1))
				strlist_add(&ret->databases, strrchr(dir, '/') + 1);
		}
}

void unlogged_done(struct unlogged *unlogged)
{
	strlist_done(&unlogged->init_forks);
	strlist_done(&unlogged->databases);
}

static bool is_shut_down(const struct instance *in)
{
	struct control control;
	AS_USER(in);

	return control_read(in->data_dir, false, &control, NULL) == 0 && control.state == CONTROL_SHUT_DOWN;
}

/* The pages of a GiST index carry a counter that each start as a replica sets back. */
static bool find_keepable(const struct instance *in, struct unlogged *ret)
{
	if (!is_shut_down(in))
		return false;
	unlogged_find(in, ret);
	return ret->init_forks.n && !ret->has_gist;
}

bool unlogged_can_be_kept(struct instance *in)
{
	_cleanup_(unlogged_done) struct unlogged unlogged = { 0 };

	(void)unlogged_reveal(in, NULL); /* after a start that has failed; the next one says why */
	return find_keepable(in, &unlogged);
}

int unlogged_hide(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *mark = xasprintf("%s/" MARK, in->data_dir);
	_cleanup_(unlogged_done) struct unlogged unlogged = { 0 };
	int r;
	AS_USER(in);

	if (!find_keepable(in, &unlogged))
		return 0;
	r = file_write(mark, "", 0, 0600, true, err);
	FOR_ALL(path, unlogged.init_forks) {
		const char *name = strrchr(path, '/') + 1;
		_cleanup_free_ char *hidden = xasprintf("%.*s" HIDDEN "%s", (int)(name - path), path, name);

		if (r == 0 && rename(path, hidden) < 0)
			r = err_set(err, -errno, "cannot rename %s: %s", path, strerror(errno));
	}
	return r;
}

static int reveal_in(const char *dir, struct err *err)
{
	_cleanup_close_ int fd = open(dir, O_RDONLY | O_CLOEXEC);
	bool changed = false;

	FOR_NAMES(name, "%s", dir) {
		if (!is_init_fork(text_after(name, HIDDEN)))
			continue;
		if (renameat(fd, name, fd, name + strlen(HIDDEN)) < 0)
			return err_set(err, -errno, "cannot rename %s/%s: %s", dir, name, strerror(errno));
		changed = true;
	}
	return changed && fsync(fd) < 0 ? err_set(err, -errno, "cannot sync %s: %s", dir, strerror(errno))
					: 0;
}

int unlogged_reveal(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *mark = xasprintf("%s/" MARK, in->data_dir);
	_cleanup_(strlist_done) struct strlist dirs = { 0 };
	int r = 0;
	AS_USER(in);

	if (access(mark, F_OK) < 0)
		return 0;
	pg_list_databases(in, &dirs);
	FOR_ALL(dir, dirs)
		r = r ?: reveal_in(dir, err);
	if (r == 0)
		(void)unlink(mark); /* if it stays, the next start finds nothing to do */
	return r;
}

int unlogged_check_adoption(const struct instance *in, struct err *err)
{
	_cleanup_(unlogged_done) struct unlogged unlogged = { 0 };
	bool clean = is_shut_down(in);

	if (!in->m->create || !method_bool(in->m, "Adopt", false) ||
	    method_bool(in->m, "Empty_unlogged", false) ||
	    instance_node(in, method_str(in->m, "First_node", "")) != in->self)
		return 0;
	unlogged_find(in, &unlogged);
	if (!unlogged.has_rows || (clean && !unlogged.has_gist))
		return 0;
	if (!clean)
		return err_set(
			err, -EINVAL,
			"the adoption would empty the unlogged tables, because their server runs or has "
			"crashed; stop it cleanly, or allow the loss with --empty-unlogged");
	return err_set(
		err, -EINVAL,
		"the adoption would empty all unlogged tables, because one has a GiST index; make that "
		"one logged (pg_class has them with relpersistence 'u'), or allow the loss with "
		"--empty-unlogged");
}

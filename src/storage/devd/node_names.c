#include "storage/devd/node_names.h"

#include <errno.h>
#include <sys/stat.h>

#include "base/disk_names.h"
#include "base/log.h"
#include "base/nodeset.h"
#include "base/scan.h"

#define TOP  "/global"
#define NAME TOP "/.devices"
#define TREE PATH_GLOBAL "/.nodes"

static bool is_mount_point(const char *path)
{
	FOR_LINES(line, "/proc/self/mounts")
		if (text_has_word(line, " ", path))
			return true;
	return false;
}

/* A file system on /global could make devd wait, and may be shared with other machines. */
static void link_tree(void)
{
	static bool tried;
	struct stat st;

	if (tried)
		return;
	tried = true;
	if (is_mount_point(TOP) || (lstat(TOP, &st) == 0 && !S_ISDIR(st.st_mode)))
		log_warn("there is no " NAME ", because " TOP " is not a directory of the root file system; "
			 "use " TREE);
	else if ((mkdir(TOP, 0755) < 0 && errno != EEXIST) || (symlink(TREE, NAME) < 0 && errno != EEXIST))
		log_warn("cannot make the link " NAME ": %s; use " TREE, strerror(errno));
}

static void link_own(int64_t self)
{
	_cleanup_free_ char *dir = xasprintf(TREE "/node@%d", (int)self);
	_cleanup_(links_done) struct links links = { 0 };

	links_add(&links, xstrdup("dev"), "/dev");
	links_make(dir, &links);
}

static void link_other(unsigned node, const struct strlist *disks, const struct links *global)
{
	_cleanup_free_ char *dsk = xasprintf(TREE "/node@%u/dev/did/dsk", node),
			    *rdsk = xasprintf(TREE "/node@%u/dev/did/rdsk", node);
	_cleanup_(links_done) struct links links = { 0 };

	for (size_t i = 0; disks->n && i < global->n; i++) {
		_cleanup_free_ char *disk = disk_name_whole(global->v[i].name);

		if (strlist_has(disks, disk))
			links_add(&links, xstrdup(global->v[i].name), global->v[i].target);
	}
	links_make(dsk, &links);
	links_make(rdsk, &links);
}

void node_names_apply(const struct devd_request *config, const struct links *global)
{
	if (!config->has.self)
		return;
	if (global->n) {
		link_own(config->self);
		link_tree();
	}
	for (unsigned node = 1; node <= NODE_ID_MAX; node++) {
		const struct node_disks *has = &no_node_disks;

		FOR_ALL(other, config->nodes)
			has = other->node == node ? other : has;
		if (node != config->self)
			link_other(node, &has->disks, global);
	}
}

#include "storage/devd/links.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/log.h"
#include "base/paths.h"

void links_add(struct links *links, char *name /* taken */, const char *target)
{
	links->v = xrealloc(links->v, (links->n + 1) * sizeof *links->v);
	links->v[links->n++] = (struct link){ name, xstrdup(target) };
}

void links_done(struct links *links)
{
	for (size_t i = 0; i < links->n; i++) {
		free(links->v[i].name);
		free(links->v[i].target);
	}
	free(links->v);
}

static void make_link(const char *dir, const struct link *link)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", dir, link->name),
			    *new = xasprintf("%s/.%s", dir, link->name);
	char now[256];
	ssize_t n = readlink(path, now, sizeof now - 1);

	now[n > 0 ? n : 0] = '\0';
	if (streq(now, link->target))
		return;
	(void)unlink(new);
	if (symlink(link->target, new) < 0 || rename(new, path) < 0)
		log_err("cannot make the link %s: %s", path, strerror(errno));
}

bool links_has(const struct links *links, const char *name)
{
	for (size_t i = 0; i < links->n; i++)
		if (streq(links->v[i].name, name))
			return true;
	return false;
}

void links_make(const char *dir, const struct links *links)
{
	const struct dirent *e;
	int r = links->n ? path_mkdirs(dir, 0755) : 0;
	DIR *d = r < 0 ? NULL : opendir(dir);

	if (!d && !links->n)
		return; /* there never was a link */

	if (!d) {
		log_err("cannot use %s: %s", dir, strerror(r < 0 ? -r : errno));
		return;
	}
	for (size_t i = 0; i < links->n; i++)
		make_link(dir, &links->v[i]);
	while ((e = readdir(d)))
		if (e->d_name[0] != '.' && !links_has(links, e->d_name))
			(void)unlinkat(dirfd(d), e->d_name, 0);
	(void)closedir(d);
}

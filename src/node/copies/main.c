/* old_copies: keeps an old copy from passing for the data.  See README.md. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>

#include "base/file.h"
#include "base/scan.h"
#include "node/copies/databases.h"
#include "node/copies/seal.h"

#define SEALED	  "/var/cluster/sealed"	   /* the points that were ever sealed, one a line */
#define DATABASES "/var/cluster/databases" /* lines "PRIMARY DIRECTORY" */
#define OPENED	  "/run/cluster-unsealed"  /* the points that --open has unsealed */

static bool has_failed;

static int report(int r, const struct err *err)
{
	if (r < 0)
		(void)fprintf(stderr, "%s\n", err->text);
	has_failed |= r < 0;
	return r;
}

static void read_list(const char *path, struct strlist *ret)
{
	FOR_LINES(line, "%s", path)
		if (*line)
			strlist_add(ret, line);
}

static void write_list(const char *path, const struct strlist *list)
{
	_cleanup_(strlist_done) struct strlist old = { 0 };
	_cleanup_free_ char *text = strlist_join(list, "\n"), *before = NULL;
	struct err err = { 0 };

	read_list(path, &old);
	before = strlist_join(&old, "\n");
	if (!streq(text, before))
		(void)report(file_write(path, text, strlen(text), 0600, true, &err), &err);
}

/* A point that is open for the package manager stays so. */
static void follow_cluster(char **words)
{
	_cleanup_(strlist_done) struct strlist sealed = { 0 }, opened = { 0 }, databases = { 0 };
	struct err err = { 0 };

	read_list(SEALED, &sealed);
	read_list(OPENED, &opened);
	for (; *words; words++)
		if (**words != '/')
			strlist_add(&databases, *words);
		else if (!strlist_has(&opened, *words) && report(seal(*words, &err), &err) > 0 &&
			 !strlist_has(&sealed, *words))
			strlist_add(&sealed, *words);
	write_list(SEALED, &sealed);
	write_list(DATABASES, &databases);
}

static void open_all(void)
{
	_cleanup_(strlist_done) struct strlist opened = { 0 };
	struct err err = { 0 };

	read_list(OPENED, &opened);
	FOR_LINES(point, SEALED)
		if (report(unseal(point, &err), &err) > 0)
			strlist_add(&opened, point);
	write_list(OPENED, &opened);
}

static void close_all(void)
{
	struct err err = { 0 };

	FOR_LINES(point, OPENED)
		(void)report(seal(point, &err), &err);
	(void)unlink(OPENED); /* there may be none */
}

static void leave(void)
{
	struct err err = { 0 };

	close_all();
	FOR_LINES(point, SEALED)
		if (is_sealed_point(point))
			(void)printf(
				"%s stays sealed, because its data are on another file system.  Mount that "
				"one there, on one node.\n",
				point);
	FOR_LINES(line, DATABASES) {
		char *blank = strchr(line, ' ');

		if (blank) {
			*blank = '\0';
			(void)report(database_lock(blank + 1, line, &err), &err);
		}
	}
}

int main(int argc, char **argv)
{
	_cleanup_close_ int lock = open("/run/cluster-copies.lock", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	const char *order = argc > 1 ? argv[1] : "";

	if (lock < 0 || flock(lock, LOCK_EX) < 0) {
		(void)fprintf(stderr, "old_copies: cannot get its lock: %s; run it as root\n",
			      strerror(errno));
		return 1;
	}
	if (streq(order, "--follow")) {
		follow_cluster(argv + 2);
	} else if (argc == 2 && streq(order, "--open")) {
		open_all();
	} else if (argc == 2 && streq(order, "--close")) {
		close_all();
	} else if (argc == 2 && streq(order, "--leave")) {
		leave();
	} else {
		(void)fputs("usage: old_copies --open | --close\n", stderr);
		return 2;
	}
	return has_failed;
}

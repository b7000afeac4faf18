#include "storage/cfs/points.h"

#include <errno.h>

#include "base/file.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/shapes/daemons.h"
#include "storage/mount/guard.h"

#define POINTS_VERSION	 1
#define POINTS_BYTES_MAX ((size_t)4 << 20)

/* The caller calls shape_free(). */
static const struct cfsd_points *read_points(void)
{
	_cleanup_free_ char *text = NULL;
	size_t len = 0;
	int r = file_read(path_state(PATH_MOUNT_POINTS), POINTS_BYTES_MAX, &text, &len, NULL);
	_cleanup_json_ json_t *json = r == 0 ? json_loadb(text, len, 0, NULL) : NULL;
	_cleanup_shape_ const struct cfsd_points *file = cfsd_points_read(json);

	if (file->version == POINTS_VERSION && file->has.points)
		return TAKE_PTR(file);
	if (r != -ENOENT)
		log_err("%s is damaged, and is written again; if a former mount point refuses writes, run "
			"chattr -R -i on it",
			path_state(PATH_MOUNT_POINTS));
	return cfsd_points_read(NULL);
}

static void write_points(const struct cfsd_points *file)
{
	_cleanup_free_ char *text = ju_dump(file->json);
	struct err err = { 0 };

	if (!file->points.n)
		(void)unlink(path_state(PATH_MOUNT_POINTS)); /* if it stays, the guards are ended once more */
	else if (file_write(path_state(PATH_MOUNT_POINTS), text, strlen(text), 0644, true, &err) < 0)
		log_err("%s", err.text);
}

static void guard(const char *point, bool on)
{
	struct err err = { 0 };

	if (*point && mount_point_guard(point, on, &err) < 0)
		log_warn("%s", err.text);
}

void points_configure(const struct strlist *wanted)
{
	static const struct cfsd_points *last;
	_cleanup_json_ json_t *json =
		cfsd_points_json(&(struct cfsd_points){ .version = POINTS_VERSION, .points = *wanted });
	_cleanup_shape_ const struct cfsd_points *before = NULL;

	if (last && json_equal(last->json, json))
		return;
	shape_free(last);
	last = cfsd_points_read(json);
	before = read_points();
	FOR_ALL(point, before->points)
		if (!strlist_has(wanted, point))
			guard(point, false);
	if ((before->points.n || wanted->n) && !json_equal(before->json, json))
		write_points(last); /* first: no guard may be missing in the file */
	FOR_ALL(point, *wanted)
		guard(point, true);
}

#include "storage/cfs/points.h"

#include <errno.h>

#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "storage/mount/guard.h"

#define POINTS_VERSION	 1
#define POINTS_BYTES_MAX ((size_t)4 << 20)

static bool has(const json_t *list, const json_t *point)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_equal(json_array_get(list, i), point))
			return true;
	return false;
}

/* Caller decrefs. */
static json_t *read_points(void)
{
	_cleanup_json_ json_t *file = NULL;
	_cleanup_free_ char *text = NULL;
	size_t len = 0;
	int r = file_read(path_state(PATH_MOUNT_POINTS), POINTS_BYTES_MAX, &text, &len, NULL);

	if (r == 0)
		file = json_loadb(text, len, 0, NULL);
	if (ju_int(file, "version", 0) == POINTS_VERSION && ju_arr(file, "points"))
		return json_incref(ju_arr(file, "points"));
	if (r != -ENOENT)
		log_err("%s is damaged, and is written again; if a former mount point refuses writes, run "
			"chattr -R -i on it",
			path_state(PATH_MOUNT_POINTS));
	return json_array();
}

static void write_points(json_t *points)
{
	_cleanup_json_ json_t *file = ju_pack("{si,sO}", "version", POINTS_VERSION, "points", points);
	_cleanup_free_ char *text = ju_dump(file);
	struct err err = { 0 };

	if (!json_array_size(points))
		(void)unlink(path_state(PATH_MOUNT_POINTS)); /* if it stays, the guards are ended once more */
	else if (file_write(path_state(PATH_MOUNT_POINTS), text, strlen(text), 0644, true, &err) < 0)
		log_err("%s", err.text);
}

static void guard(const json_t *point, bool on)
{
	struct err err = { 0 };

	if (json_is_string(point) && mount_point_guard(json_string_value(point), on, &err) < 0)
		log_warn("%s", err.text);
}

void points_configure(const json_t *wanted)
{
	static json_t *last;
	_cleanup_json_ json_t *before = NULL;
	json_t *point;
	size_t i;

	if (json_equal(last, wanted))
		return;
	json_decref(last);
	last = json_deep_copy(wanted);
	before = read_points();
	json_array_foreach(before, i, point)
		if (!has(last, point))
			guard(point, false);
	if (!json_equal(before, last))
		write_points(last); /* first: no guard may be missing in the file */
	json_array_foreach(last, i, point)
		guard(point, true);
}

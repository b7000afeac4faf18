/* cluster mount --all: the global lines of /etc/fstab and /etc/vfstab.  clusterd runs it after each boot, so
 * several nodes may work on the same lines at the same time. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/disk_names.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/secret.h"
#include "base/text.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/config/tables.h"
#include "cmd/groups/filesystem.h"
#include "cmd/groups/steps.h"
#include "storage/cfs/options.h"
#include "storage/mount/table.h"

#define TABLE_BYTES_MAX (16u << 20)
#define OTHER_WAIT_MS	60000
#define OTHER_LOOK_MS	100

static const char *const files[] = { "/etc/fstab", "/etc/vfstab" };

/* Caller frees. */
static char *type_of(const struct mount_line *entry)
{
	_cleanup_(strlist_done) struct strlist options = { 0 };
	const char *type = streq(entry->type, "cfs") ? NULL : entry->type;

	strlist_split(&options, entry->options ?: "", ",");
	FOR_ALL(option, options)
		type = text_after(option, "fstype=") ?: type;
	return type ? xstrdup(type) : NULL;
}

static int run_mount(const struct cmdline *line, const struct mount_line *entry)
{
	static const char *const for_the_boot[] = { "", "global", "defaults", "auto", "nofail", "_netdev" };
	_cleanup_(strlist_done) struct strlist given = { 0 }, options = { 0 };
	_cleanup_free_ char *type = type_of(entry);
	struct strlist words = { 0 };

	strlist_split(&given, entry->options ?: "", ",");
	FOR_ALL(option, given)
		if (!text_after(option, "fstype=") && !IS_ONE_OF(option, for_the_boot) &&
		    !text_after(option, "x-"))
			strlist_add(&options, option);
	step_words(&words, "cluster mount");
	if (type) {
		strlist_add(&words, "-t");
		strlist_add(&words, type);
	}
	if (options.n) {
		strlist_add(&words, "-o");
		strlist_take(&words, strlist_join(&options, ","));
	}
	strlist_add(&words, entry->device);
	strlist_add(&words, entry->point);
	return step_run(line, &words);
}

/* While there is only the group, another node is in the middle of "cluster mount".  The next line may need
 * the device group that it makes. */
static int wait_for_others(const struct cmdline *line, const char *path, bool *ret_exists)
{
	_cleanup_free_ char *name = filesystem_group_name(path);

	for (int waited_ms = 0;; waited_ms += OTHER_LOOK_MS) {
		_cleanup_(objects_done) struct objects now = { 0 };
		const struct group_config *group;
		int r = objects_read(line, &now);

		if (r != EXIT_OK)
			return r;
		*ret_exists = filesystem_find(&now, path, &group);
		group = FIND(now.config->groups, name, name);
		if (*ret_exists || !group || group->resources.n || waited_ms >= OTHER_WAIT_MS)
			return EXIT_OK;
		(void)poll(NULL, 0, OTHER_LOOK_MS);
	}
}

static int mount_entry(const struct cmdline *line, const struct mount_line *entry)
{
	bool exists = false;
	int r = wait_for_others(line, entry->point, &exists), code;

	if (r != EXIT_OK || exists)
		return r;
	code = run_mount(line, entry);
	if (code == 0)
		return EXIT_OK;
	if (wait_for_others(line, entry->point, &exists) != EXIT_OK || !exists)
		return EXIT_NUMBER + code;
	(void)printf("Another node has mounted %s meanwhile.\n", entry->point);
	return EXIT_OK;
}

/* The system reads /etc/fstab, too, before the node is a member. */
static int check_for_system(const struct mount_line *entry, struct err *err)
{
	if (!mount_line_has(entry, "nofail"))
		return err_set(err, -EINVAL, "add the option nofail, so that the boot does not wait for %s",
			       entry->point);
	if (entry->check)
		return err_set(err, -EINVAL,
			       "set its last column to 0, so that the boot does not run fsck on a disk that "
			       "another node uses");
	return 0;
}

/* 0: the line is not for the cluster, or not for the boot. */
static int read_line(const char *file, const char *text, struct mount_line *entry, struct err *err)
{
	int r = mount_line_read_global(text, entry, err);

	if (r <= 0 || !entry->at_boot)
		return MIN(r, 0);
	return (streq(file, "/etc/fstab") ? check_for_system(entry, err) : 0) ?: 1;
}

/* ---- all new lines as one change ---- */

static bool is_below(const char *path, const char *directory)
{
	const char *rest = text_after(path, directory);

	return rest && (!*rest || *rest == '/');
}

/* A line waits for an earlier one with a mount point above or below its own.  A file system without a server
 * needs a second request.  seen: the new mount points of the earlier lines. */
static bool fits_change(const struct mount_line *entry, const char *path, const struct strlist *seen)
{
	_cleanup_free_ char *type = type_of(entry);

	FOR_ALL(other, *seen)
		if (is_below(path, other) || is_below(other, path))
			return false;
	return cfs_check_type(type ?: "ext4", NULL) == 0 && cfs_needs_server(type ?: "ext4");
}

/* Opens the batch.  *ret_paths: the mount points that are in it. */
static int collect_lines(const struct cmdline *line, const struct objects *objects, struct strlist *ret_paths)
{
	_cleanup_(strlist_done) struct strlist seen = { 0 };
	int code = 0;

	steps_begin(line);
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		_cleanup_free_ char *text = NULL;

		if (file_read_text(path_state(files[i]), TABLE_BYTES_MAX, &text, NULL) < 0)
			continue; /* mount_file() reports it */
		FOR_TEXT_LINES(row, text)
		{
			_cleanup_(mount_line_done) struct mount_line entry = { 0 };
			_cleanup_free_ char *path = NULL;
			const struct group_config *group;

			if (read_line(files[i], row.text, &entry, NULL) <= 0)
				continue;
			path = filesystem_path(entry.point);
			if (filesystem_find(objects, path, &group))
				continue;
			if (fits_change(&entry, path, &seen)) {
				code = code ?: run_mount(line, &entry);
				strlist_add(ret_paths, path);
			}
			strlist_add(&seen, path);
		}
	}
	return code;
}

/* A dry run without output.  If it fails, the lines are mounted one by one, and each reports its fault. */
static bool can_mount_together(const struct cmdline *line, const struct objects *objects)
{
	_cleanup_(batch_done) struct batch batch = { .is_trial = true };
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	struct cmdline trial = *line;

	trial.batch = &batch;
	trial.quiet = true;
	trial.count[OPT_SHOW_ONLY] = 1;
	return collect_lines(&trial, objects, &paths) == 0 && paths.n > 1 &&
	       change_submit_batch(&trial) == EXIT_OK;
}

/* *ret_done: the mount points that it has mounted, or has made and removed again. */
static int mount_together(const struct cmdline *line, struct strlist *ret_done)
{
	_cleanup_(objects_done) struct objects before = { 0 };
	_cleanup_(strlist_done) struct strlist failed = { 0 };
	struct cmdline quiet = *line;
	int code, first = EXIT_OK;

	quiet.quiet = true;
	if (cmdline_has(line, OPT_SHOW_ONLY) || objects_read(&quiet, &before) != EXIT_OK ||
	    !can_mount_together(line, &before))
		return EXIT_OK;
	client_finish_steps();
	code = change_end(line, step_exit(collect_lines(line, &before, ret_done)));
	if (!line->batch->changed) { /* another node may have been faster */
		strlist_done(ret_done);
		return EXIT_OK;
	}
	FOR_ALL(table, line->batch->refused)
		strlist_add(&failed, text_after(table, GROUP_TABLE) ?: table);
	FOR_ALL(path, *ret_done) {
		_cleanup_free_ char *group = filesystem_group_name(path);
		int r = filesystem_finish(line, &before, path, strlist_has(&failed, group) ? code : EXIT_OK);

		first = first ?: r;
	}
	return first ?: code;
}

/* ---- the other lines ---- */

/* A line that fails does not stop the others.  fault gets the first error in the file, unless it has one. */
static int mount_file(const struct cmdline *line, const char *file, const struct strlist *done,
		      struct err *fault)
{
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	int first = EXIT_OK, r = file_read_text(path_state(file), TABLE_BYTES_MAX, &text, &err);

	if (r == -ENOENT)
		return EXIT_OK;
	if (r < 0 && !fault->code)
		*fault = err;
	if (r < 0)
		return command_failed(line, EXIT_IO, "read the mount table", err.text);
	FOR_TEXT_LINES(row, text)
	{
		_cleanup_free_ char *what = xasprintf("mount line %u of %s", row.number, file);
		_cleanup_(mount_line_done) struct mount_line entry = { 0 };
		_cleanup_free_ char *path = NULL;

		r = read_line(file, row.text, &entry, &err);
		path = r > 0 ? filesystem_path(entry.point) : NULL;
		if (r == 0 || (path && strlist_has(done, path)))
			continue;
		if (r < 0 && !fault->code)
			(void)err_set(fault, r, "%s: line %u: %s", file, row.number, err.text);
		r = r < 0 ? command_failed(line, EXIT_INVALID, what, err.text) : mount_entry(line, &entry);
		first = first ?: r;
	}
	return first;
}

/* If this fails, the caller is not root, or the machine is not a node. */
static void tell_clusterd(struct err *fault)
{
	const char *secret = secret_in_command(fault->text); /* the text may quote the options of a line */

	if (secret)
		fault->text[secret - fault->text] = '\0';
	if (fault->code)
		(void)file_replace(path_state(PATH_MOUNT_FAULT), fault->text, NULL);
	else
		(void)unlink(path_state(PATH_MOUNT_FAULT));
}

int cluster_mount_all(const struct cmdline *line)
{
	struct err fault = { 0 };
	_cleanup_(strlist_done) struct strlist done = { 0 };
	int first = mount_together(line, &done);

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		int r = mount_file(line, files[i], &done, &fault);

		first = first ?: r;
	}
	if (!cmdline_has(line, OPT_DRY_RUN))
		tell_clusterd(&fault);
	return first;
}

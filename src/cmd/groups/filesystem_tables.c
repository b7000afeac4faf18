/* cluster mount --all: the global lines of /etc/fstab and /etc/vfstab.  clusterd runs it after each boot, so
 * several nodes may work on the same lines at the same time. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/file.h"
#include "base/paths.h"
#include "base/secret.h"
#include "base/text.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/groups/filesystem.h"
#include "cmd/groups/steps.h"
#include "storage/mount/table.h"

#define TABLE_BYTES_MAX (16u << 20)
#define OTHER_WAIT_MS	60000
#define OTHER_LOOK_MS	100

static int run_mount(const struct cmdline *line, const struct mount_line *entry)
{
	static const char *const for_the_boot[] = { "", "global", "defaults", "auto", "nofail", "_netdev" };
	_cleanup_(strlist_done) struct strlist given = { 0 }, options = { 0 };
	const char *type = streq(entry->type, "cfs") ? NULL : entry->type;
	struct strlist words = { 0 };

	strlist_split(&given, entry->options ?: "", ",");
	FOR_ALL(option, given)
		if (text_after(option, "fstype="))
			type = text_after(option, "fstype=");
		else if (!IS_ONE_OF(option, for_the_boot) && !text_after(option, "x-"))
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

/* A line that fails does not stop the others.  fault gets the first error in the file, unless it has one. */
static int mount_file(const struct cmdline *line, const char *file, struct err *fault)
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

		r = mount_line_read_global(row.text, &entry, &err);
		if (r == 0 || (r > 0 && !entry.at_boot))
			continue;
		if (r > 0 && streq(file, "/etc/fstab"))
			r = check_for_system(&entry, &err);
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
	int first = mount_file(line, "/etc/fstab", &fault), second = mount_file(line, "/etc/vfstab", &fault);

	if (!cmdline_has(line, OPT_DRY_RUN))
		tell_clusterd(&fault);
	return first ?: second;
}

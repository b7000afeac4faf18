/* service_output: prints the last output of a resource on this node.  A line begins with its time in UTC, as
 * in ISO 8601, if that is known. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/paths.h"
#include "base/program.h"
#include "base/type_name.h"
#include "service/service.h"

#define ANSWER_BYTES 60000 /* a tool may print 64 KiB */

static void add_end_of(struct buf *text, const struct method *m, const char *name)
{
	_cleanup_free_ char *path =
		xasprintf("%s/%s/%s/%s", path_state(PATH_RESOURCE_LOGS), m->rg, m->rs, name);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	static char end[ANSWER_BYTES + 1];
	ssize_t n = fd < 0 ? 0
			   : pread(fd, end, sizeof end,
				   MAX(lseek(fd, 0, SEEK_END) - (off_t)sizeof end, (off_t)0));

	if (n > 0)
		buf_add(text, end, (size_t)n);
}

/* The newest lines come first, because the rest of a long output is dropped. */
static int add_journal(struct buf *text, const char *unit, struct err *err)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 }, argv = { 0 }, units = { 0 };
	_cleanup_free_ char *output = NULL, *parts = NULL;
	int r;

	/* A wrapper logs nothing itself. */
	if (program_do((const char *[]){ "systemctl", "show", "--value", "-pConsistsOf", "--", unit, NULL },
		       &parts, NULL) == 0)
		strlist_split(&units, parts, " \n");
	strlist_add(&units, unit);
	strlist_split(
		&argv,
		"journalctl --quiet --reverse --lines=1000 --utc --no-hostname --output=short-iso-precise",
		" ");
	for (size_t i = 0; i < units.n; i++)
		if (*units.v[i])
			strlist_take(&argv, xasprintf("--unit=%s", units.v[i]));
	r = program_do((const char *const *)argv.v, &output, err);
	if (r < 0)
		return r;
	strlist_split(&lines, output, "\n");
	for (size_t i = lines.n - (strlen(output) >= PROGRAM_OUTPUT_MAX - 1); i-- > 0;)
		buf_printf(text, "%s\n", lines.v[i]);
	return 0;
}

/* A NUL would end the text. */
static void replace_nul_bytes(struct buf *text)
{
	for (size_t i = 0; i < text->len; i++)
		if (!text->s[i])
			text->s[i] = '?';
}

int service_output(struct method *m, struct err *err)
{
	static const char *const files[] = { SERVER_FILE PREVIOUS_FILE, SERVER_FILE,
					     OUTPUT_FILE PREVIOUS_FILE, OUTPUT_FILE };
	const char *unit = type_name_after(m->rt, VENDOR_SYSTEMD), *from;
	_cleanup_(buf_done) struct buf text = { 0 };

	if (unit && add_journal(&text, unit, err) < 0)
		return -EIO;
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		add_end_of(&text, m, files[i]);
	replace_nul_bytes(&text);
	from = text.s ?: "";
	if (text.len > ANSWER_BYTES) {
		from += text.len - ANSWER_BYTES;
		from = strchr(from, '\n') && strchr(from, '\n')[1] ? strchr(from, '\n') + 1 : from;
	}
	return fputs(from, stdout) < 0 ? err_set(err, -EIO, "cannot print the output") : 0;
}

/* The output of the server goes to a file, because the cause of a failed start is seldom its last line.  Only root can read the file:
 * databases print statements. */
#include <errno.h>
#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

#include "base/paths.h"
#include "servers/server.h"

#define CURRENT      SERVER_FILE
#define PREVIOUS     SERVER_FILE PREVIOUS_FILE
#define OUTPUT_BYTES (16 << 20)         /* a longer file replaces the previous one */

static char *path_of(const struct agent *a, const char *name)
{
	return xasprintf("%s/%s/%s/%s", path_state(PATH_RESOURCE_LOGS), scds_get_resource_group_name(a->h), scds_get_resource_name(a->h), name);
}

int output_begin(struct agent *a, const char **ret_path, struct err *err)
{
	_cleanup_free_ char *dir = path_of(a, ""), *current = path_of(a, CURRENT), *previous = path_of(a, PREVIOUS);
	_cleanup_close_ int fd = -1;

	(void)path_mkdirs(dir, 0755);           /* open() reports the error */
	(void)rename(current, previous);        /* the first start has no file */
	fd = open(current, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return err_set(err, -errno, "cannot create %s: %s", current, strerror(errno));
	*ret_path = agent_text(a, "%s", current);
	return 0;
}

const char *output_reason(struct agent *a, bool *ret_marked)
{
	_cleanup_free_ char *path = path_of(a, CURRENT), *line = NULL, *reason = xstrdup("");
	const char *const *marks = a->server->error_marks;
	FILE *file = fopen(path, "re");
	bool marked = false;
	size_t size = 0;

	while (file && !marked && getline(&line, &size, file) > 0) {
		const char *from = line + strspn(line, " \t\n");

		/* PostgreSQL logs each probe that comes too early as FATAL. */
		if (!*from || strstr(line, "the database system is "))
			continue;
		for (size_t i = 0; i < ARRAY_SIZE(a->server->error_marks) && marks[i] && !marked; i++)
			if ((marked = strstr(line, marks[i])))
				from = strstr(line, marks[i]);
		free(reason);
		reason = xstrndup(from, strcspn(from, "\n"));
	}
	if (file)
		fclose(file);
	*ret_marked = marked;
	return agent_text(a, "%s", reason);
}

/* Copies and truncates, because the server keeps the file open. */
void output_limit(const struct agent *a)
{
	_cleanup_free_ char *current = path_of(a, CURRENT), *previous = path_of(a, PREVIOUS);
	_cleanup_close_ int from = open(current, O_RDWR | O_CLOEXEC), to = -1;
	struct stat st;
	off_t offset;

	if (from < 0 || fstat(from, &st) < 0 || st.st_size <= OUTPUT_BYTES)
		return;
	offset = st.st_size - OUTPUT_BYTES;
	to = open(previous, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (to < 0 || sendfile(to, from, &offset, OUTPUT_BYTES) < 0)
		scds_syslog(LOG_WARNING, "Cannot write %s: %s.", previous, strerror(errno));
	if (ftruncate(from, 0) < 0)
		scds_syslog(LOG_WARNING, "Cannot truncate %s: %s.", current, strerror(errno));
}

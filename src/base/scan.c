#include "base/scan.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>

ssize_t scan_text(char *text, size_t size, const char *fmt, ...)
{
	char path[PATH_MAX];

	TEXT_FORMAT(path, fmt);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = fd < 0 ? -1 : read(fd, text, size - 1);

	text[n < 0 ? 0 : n] = '\0';
	return n < 0 ? -errno : n;
}

struct scan_loop scan_open(int end, const char *fmt, ...)
{
	char path[PATH_MAX];

	TEXT_FORMAT(path, fmt);
	return (struct scan_loop){ end ? NULL : opendir(path), end ? fopen(path, "re") : NULL, .end = end };
}

char *scan_next(struct scan_loop *loop)
{
	ssize_t n = loop->file ? getdelim(&loop->text, &loop->size, loop->end, loop->file) : 0;

	loop->begun = true;
	for (struct dirent *entry; loop->dir && (entry = readdir(loop->dir));)
		if (entry->d_name[0] != '.')
			return entry->d_name;
	if (n > 0 && loop->text[n - 1] == loop->end)
		loop->text[n - 1] = '\0';
	return n > 0 ? loop->text : NULL;
}

void scan_close(struct scan_loop *loop)
{
	if (loop->dir)
		(void)closedir(loop->dir);
	if (loop->file)
		(void)fclose(loop->file);
	free(loop->text);
}

/* "PID (NAME) STATE PARENT ...": the name may contain any character. */
bool scan_process(pid_t id, struct process_stat *ret)
{
	char text[1024];
	const char *name = scan_text(text, sizeof text, "/proc/%d/stat", id) > 0 ? strchr(text, '(') : NULL;
	const char *end = name ? strrchr(name, ')') : NULL;

	if (!end)
		return false;
	(void)snprintf(ret->name, sizeof ret->name, "%.*s", (int)(end - name - 1), name + 1);
	return sscanf(end, ") %c %d %*s %*s %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %llu",
		      &ret->state, &ret->parent, &ret->terminal, &ret->start) == 4;
}

bool scan_hangs(pid_t id, unsigned silent_s)
{
	enum { STOPPED_S = 3, BUSY_S = 20 };
	struct process_stat process;

	if (silent_s < STOPPED_S || !scan_process(id, &process))
		return false;
	return process.state == 'T' || (silent_s >= BUSY_S && (process.state == 'S' || process.state == 'R'));
}

/* Linux 5.7 has renamed the function.  Other locks of that kind are held only for moments. */
bool scan_waits_for_thaw(pid_t id)
{
	char function[32];

	SCAN_LINE(function, sizeof function, "/proc/%d/wchan", (int)id);
	return streq(function, "percpu_rwsem_wait") || streq(function, "__sb_start_write");
}

void kill_children(void)
{
	int child;

	FOR_WORDS(word, "/proc/self/task/%d/children", getpid())
		/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): FOR_WORDS frees the word */
		if (number_parse(word, 1, INT_MAX, &child) == 0)
			(void)kill(child, SIGKILL);
}

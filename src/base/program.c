#include "base/program.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/buf.h"

extern char **environ;

/* Reads until the end, so that the program never waits for us. */
static char *read_all(int fd)
{
	struct buf b = { 0 };
	char part[4096];
	ssize_t n;

	while ((n = read(fd, part, sizeof part)) > 0 || (n < 0 && errno == EINTR))
		if (n > 0 && b.len < PROGRAM_OUTPUT_MAX)
			buf_add(&b, part, (size_t)n);
	while (b.len && b.s[b.len - 1] == '\n')
		b.s[--b.len] = '\0';
	return buf_take(&b);
}

/* errors: its standard error; -1: ours. */
static pid_t start(const char *const argv[], int errors, int *ret_output, struct err *err)
{
	posix_spawn_file_actions_t actions;
	int pipe_fds[2] = { -1, -1 }, r;
	pid_t pid;

	if (ret_output && pipe2(pipe_fds, O_CLOEXEC) < 0)
		return err_set(err, -errno, "cannot run %s: %s", argv[0], strerror(errno));
	posix_spawn_file_actions_init(&actions);
	if (ret_output)
		posix_spawn_file_actions_adddup2(&actions, pipe_fds[1], STDOUT_FILENO);
	if (errors >= 0)
		posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO);
	r = posix_spawnp(&pid, argv[0], &actions, NULL, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	closep(&pipe_fds[1]);
	if (r == 0 && ret_output)
		*ret_output = pipe_fds[0];
	else
		closep(&pipe_fds[0]);
	return r ? err_set(err, -r, "cannot run %s: %s", argv[0], strerror(r)) : pid;
}

pid_t program_start(const char *const argv[], int *ret_output, struct err *err) { return start(argv, -1, ret_output, err); }

static int wait_for(const char *name, pid_t pid, int *ret_status, struct err *err)
{
	while (waitpid(pid, ret_status, 0) < 0)
		if (errno != EINTR)
			return err_set(err, -errno, "cannot wait for %s: %s", name, strerror(errno));
	return 0;
}

static int give(posix_spawn_file_actions_t *actions, int fd, int as, int flags)
{
	return fd < 0 ? posix_spawn_file_actions_addopen(actions, as, "/dev/null", flags, 0) : posix_spawn_file_actions_adddup2(actions, fd, as);
}

int program_run_on(const char *const argv[], int in, int out, int errors, int *ret_status, struct err *err)
{
	posix_spawn_file_actions_t actions;
	pid_t pid = 0;
	int r;

	posix_spawn_file_actions_init(&actions);
	r = give(&actions, in, STDIN_FILENO, O_RDONLY) ?:
	    give(&actions, out, STDOUT_FILENO, O_WRONLY) ?:
	    give(&actions, errors, STDERR_FILENO, O_WRONLY) ?:
	    posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1) ?:    /* a PAM module may have left files open */
	    posix_spawnp(&pid, argv[0], &actions, NULL, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	return r ? err_set(err, -r, "cannot run %s: %s", argv[0], strerror(r)) : wait_for(argv[0], pid, ret_status, err);
}

static int run(const char *const argv[], int errors, char **ret_output, int *ret_status, struct err *err)
{
	_cleanup_free_ char *output = NULL;
	int fd = -1, r;
	pid_t pid = start(argv, errors, ret_output ? &fd : NULL, err);

	if (pid < 0)
		return pid;
	if (ret_output)
		output = read_all(fd);
	closep(&fd);
	r = wait_for(argv[0], pid, ret_status, err);
	if (r == 0 && ret_output)
		*ret_output = TAKE_PTR(output);
	return r;
}

int program_run(const char *const argv[], char **ret_output, int *ret_status, struct err *err) { return run(argv, -1, ret_output, ret_status, err); }

/* Adds what the program has said to err, in one line.  False: it does not fit. */
static bool quote(const char *said, struct err *err)
{
	size_t at = strlen(err->text), n;
	const char *gap = ": ";

	for (; *(said += strspn(said, " \t\r\n")); said += n, gap = " ") {
		n = strcspn(said, "\r\n");
		text_printf(err->text + at, sizeof err->text - at, "%s%.*s", gap, (int)n, said);
		at += strlen(gap) + n;
		if (at >= sizeof err->text)
			return false;
	}
	return true;
}

int program_do(const char *const argv[], char **ret_output, struct err *err)
{
	/* Not a pipe: the program may leave a daemon behind that keeps it open. */
	_cleanup_close_ int errors = err ? memfd_create("errors", MFD_CLOEXEC) : -1;
	_cleanup_free_ char *output = NULL, *said = NULL;
	int status, r = run(argv, errors, ret_output ? &output : NULL, &status, err);

	if (r < 0)
		return r;
	if (WIFSIGNALED(status))
		r = err_set(err, -EIO, "%s was ended by signal %d", argv[0], WTERMSIG(status));
	else if (status)
		r = err_set(err, -EIO, "%s failed with exit status %d", argv[0], WEXITSTATUS(status));
	else if (ret_output)
		*ret_output = TAKE_PTR(output);
	said = errors >= 0 && lseek(errors, 0, SEEK_SET) == 0 ? read_all(errors) : NULL;
	if (said && *said && (r == 0 || !quote(said, err)))
		(void)fprintf(stderr, "%s\n", said);
	return r;
}

char *program_version(const char *path)
{
	_cleanup_close_ int fd = -1;
	unsigned char block[65536];
	uint32_t sum = 2166136261u;     /* FNV-1a */
	struct stat st;
	ssize_t n;

	if (stat(path, &st) < 0 || !S_ISREG(st.st_mode) || !(st.st_mode & S_IXUSR) || (fd = open(path, O_RDONLY | O_CLOEXEC)) < 0)
		return NULL;
	while ((n = read(fd, block, sizeof block)) > 0)
		for (ssize_t i = 0; i < n; i++)
			sum = (sum ^ block[i]) * 16777619u;
	return n < 0 ? NULL : xasprintf("has %lld bytes (checksum %08x)", (long long)st.st_size, sum);
}

/* labnode: namespaces, mounts, the keeper and pid 1 of the simulated machines of clusterlab.
 *
 * clusterlab (Python) makes the decisions, and passes all paths, addresses and indices as arguments.  It starts this program with
 * argv[0] = "labnode: LAB NODE".  `clusterlab down` finds all processes of a lab by this name, so it does not depend on files. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/macros.h"
#include "labnode.h"

static const char *who = "labnode";

_printf_(1, 0) static void complain(const char *fmt, va_list ap)
{
	fprintf(stderr, "clusterlab: %s: ", who);
	vfprintf(stderr, fmt, ap);
}

void die_errno(const char *fmt, ...)
{
	int code = errno;
	va_list ap;

	va_start(ap, fmt);
	complain(fmt, ap);
	va_end(ap);
	fprintf(stderr, ": %s\n", strerror(code));
	_exit(1);
}

void die(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	complain(fmt, ap);
	va_end(ap);
	fputc('\n', stderr);
	_exit(1);
}

int cgroup_open(const char *dir)
{
	_cleanup_free_ char *path = NULL;
	int fd;

	if (streq(dir, "-"))
		return -1;
	if (asprintf(&path, "%s/cgroup.procs", dir) < 0)
		die_errno("path of a cgroup");
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		die_errno("%s", path);
	return fd;
}

void cgroup_join(int procs_fd)
{
	if (procs_fd >= 0 && write(procs_fd, "0", 1) != 1)
		die_errno("cannot enter the cgroup of the node");
}

void cgroup_kill(const char *dir)
{
	_cleanup_free_ char *path = NULL;

	if (asprintf(&path, "%s/cgroup.kill", dir) < 0)
		return;
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd >= 0)
		(void)!write(fd, "1", 1);
}

void stdio_to_null(void)
{
	int fd = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int i = 0; i <= STDERR_FILENO; i++)
		if (fd < 0 || dup2(fd, i) < 0)
			_exit(1);
}

pid_t parse_pid(const char *text)
{
	char *end;
	long pid = strtol(text, &end, 10);

	if (*text == '\0' || *end != '\0' || pid <= 1 || pid > INT_MAX)
		die("'%s' is not a process id", text);
	return (pid_t)pid;
}

long long now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static const struct verb {
	const char *name, *args;
	int min_args;
	int (*run)(int argc, char **argv);
} verbs[] = {
	{"boot", "NAME VALUE...", 0, verb_boot},
	{"switch", "KEEPER_CGROUP|- [DELAY_NS]", 1, verb_switch},
	{"exec", "PID CGROUP|- CMD...", 3, verb_exec},
	{"spawn", "PID CGROUP|- LOGFILE CMD...", 4, verb_spawn},
	{"net", "PID CMD...", 2, verb_net},
	{"signal", "PID SIGNUM", 2, verb_signal},
	{"disk", "KEEPER_CGROUP|- CGROUP|- LIFE_LINE DIRECTORY FILE LABEL", 6, verb_disk},
	{"uevent", "PID", 1, verb_uevent},
	{"crash", "SWITCH_PID PID IFINDEX...", 2, verb_crash},
};

int main(int argc, char **argv)
{
	static const char prefix[] = "labnode: ";

	if (argc > 0 && strncmp(argv[0], prefix, sizeof prefix - 1) == 0)
		who = argv[0] + sizeof prefix - 1;
	for (size_t i = 0; argc > 1 && i < ARRAY_SIZE(verbs); i++)
		if (streq(argv[1], verbs[i].name) && argc - 2 >= verbs[i].min_args)
			return verbs[i].run(argc - 1, argv + 1);
	fprintf(stderr, "usage: labnode VERB ..., called by clusterlab\n");
	for (size_t i = 0; i < ARRAY_SIZE(verbs); i++)
		fprintf(stderr, "  labnode %s %s\n", verbs[i].name, verbs[i].args);
	return 2;
}

/* A preloaded library that sees the changing requests of a command, and of the commands that it starts.  For
 * tests/cluster/test_killed_commands.py.
 *
 *   REQUEST_LOG=FILE   gets each request as a line
 *   KILL_AFTER=N       the process group is killed when the answer to request N has arrived, before it is
 * read SWALLOW=1          the requests succeed, but do not reach the cluster */
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static bool is_change(const char *text, size_t length)
{
	static const char *const harmless[] = { "\"check\":true", "\"op\":\"cluster_check\"",
						"\"op\":\"resource_tool\"" };

	if (!length || text[length - 1])
		return false;
	if (!strstr(text, "\"org.parhelion.Cluster.Request\""))
		return strstr(text, "\"org.parhelion.Cluster.ChangeNetworks\"");
	/* A task of the archiver.  With "seen" the request only asks for its progress. */
	if (strstr(text, "\\\"do\\\":\\\"backup\\\"") || strstr(text, "\\\"do\\\":\\\"take-over\\\""))
		return !strstr(text, "\\\"seen\\\":");
	for (size_t i = 0; i < sizeof harmless / sizeof *harmless; i++)
		if (strstr(text, harmless[i]))
			return false;
	return true;
}

/* Returns its number, from 1. */
static long log_request(const char *text)
{
	FILE *log = fopen(getenv("REQUEST_LOG"), "a+e");
	long lines = 0;

	if (!log || fprintf(log, "%s\n", text) < 0 || fseek(log, 0, SEEK_SET) < 0)
		abort();
	for (int c; (c = getc(log)) != EOF;)
		lines += c == '\n';
	(void)fclose(log);
	return lines;
}

static void send_all(int fd, const char *text, size_t length)
{
	while (length) {
		ssize_t n;

		(void)poll(&(struct pollfd){ .fd = fd, .events = POLLOUT }, 1, -1);
		n = write(fd, text, length);
		if (n <= 0)
			abort();
		text += n;
		length -= (size_t)n;
	}
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
ssize_t send(int fd, const void *text, size_t length, int flags)
{
	static const char question[] = "{\"method\":\"org.varlink.service.GetInfo\"}";
	long number;

	if (!is_change(text, length))
		return sendto(fd, text, length, flags, NULL, 0);
	number = log_request(text);
	if (getenv("SWALLOW"))
		send_all(fd, question, sizeof question);
	else
		send_all(fd, text, length);
	if (number == strtol(getenv("KILL_AFTER") ?: "0", NULL, 10)) {
		(void)poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, -1);
		(void)kill(0, SIGKILL);
	}
	return (ssize_t)length;
}

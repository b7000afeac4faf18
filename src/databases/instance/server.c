/* The process of the database server, a child of the keeper, and its log. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/denial.h"
#include "base/file.h"
#include "base/log.h"
#include "base/portable.h"
#include "base/scan.h"
#include "databases/instance/database.h"

#define LOG_MAX_BYTES  (16L << 20)
#define LOG_TAIL_BYTES 4096
#define STOP_LOOK_MS   10
#define DENIAL_MS      10000 /* an older denial by AppArmor does not explain a failure */

int server_start(struct instance *in, bool failed, struct err *err)
{
	pid_t pid = in->db->start(in, failed, err);

	in->server = MAX(pid, 0);
	return MIN(pid, 0);
}

/* The keeper inherits orphans.  One of them could still acknowledge a commit, or keep the next server from
 * starting. */
bool server_has_ended(struct instance *in, int wait_ms)
{
	_cleanup_close_ int fd = in->server && wait_ms ? pidfd_open(in->server, 0) : -1;

	if (!in->server)
		return true;
	if (wait_ms)
		(void)poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, wait_ms);
	if (waitpid(in->server, NULL, WNOHANG) == 0)
		return false;
	in->server = 0;
	in->certificate = (struct certificate_watch){ 0 };
	do
		kill_children();
	while (waitpid(-1, NULL, 0) > 0);
	in->db->ended(in);
	return true;
}

void server_stop(struct instance *in, int64_t end_ms)
{
	for (int64_t began_ms = monotonic_ms(); !server_has_ended(in, 0);) {
		if (monotonic_ms() < end_ms)
			in->db->stop(in, monotonic_ms() - began_ms);
		else
			(void)kill(in->server, SIGKILL);
		(void)server_has_ended(in, STOP_LOOK_MS);
	}
}

static const char *find_mark(const char *line, const char *const marks[], size_t n)
{
	const char *found = NULL;

	for (size_t i = 0; i < n && marks[i] && !found; i++)
		found = strstr(line, marks[i]);
	return found;
}

static char *last_in_log(const struct instance *in)
{
	_cleanup_close_ int fd = open(in->log_path, O_RDONLY | O_CLOEXEC);
	off_t size = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
	char tail[LOG_TAIL_BYTES + 1] = "", *rest = NULL;
	const char *last = "", *marked = NULL;
	_cleanup_free_ char *said = NULL;

	if (size <= 0 || pread(fd, tail, LOG_TAIL_BYTES, MAX(size - LOG_TAIL_BYTES, (off_t)0)) < 0)
		return xasprintf("see %s", in->log_path);
	for (char *line = strtok_r(tail, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		last = line;
		if (!find_mark(line, in->db->noise_marks, ARRAY_SIZE(in->db->noise_marks)))
			marked = find_mark(line, in->db->error_marks, ARRAY_SIZE(in->db->error_marks))
					 ?: marked;
	}
	said = xstrdup(marked ?: last);
	instance_hide_secrets(in, &said);
	return xasprintf("%.200s (%s)", said, in->log_path);
}

char *server_last_error(const struct instance *in)
{
	_cleanup_free_ char *logged = last_in_log(in), *denial = denial_since(realtime_ms() - DENIAL_MS);

	return denial ? xasprintf("%s. The log says: %s", denial, logged) : TAKE_PTR(logged);
}

/* The server keeps the file open, so it cannot be renamed. */
void server_limit_log(const struct instance *in)
{
	_cleanup_free_ char *old = xasprintf("%s.old", in->log_path);
	_cleanup_close_ int from = -1, to = -1;
	struct stat st;

	if (stat(in->log_path, &st) < 0 || st.st_size < LOG_MAX_BYTES)
		return;
	from = open(in->log_path, O_RDWR | O_CLOEXEC);
	to = open(old, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	while (copy_file_range(from, NULL, to, NULL, LOG_MAX_BYTES, 0) > 0)
		;
	if (ftruncate(from, 0) < 0)
		log_warn("cannot shorten %s: %s", in->log_path, strerror(errno));
}

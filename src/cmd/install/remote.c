#include "cmd/install/remote.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "base/lines.h"
#include "base/paths.h"
#include "cmd/install/machine.h"

#define LINE_BYTES_MAX (4u << 20)
#define CLOSE_MS       15000
#define SSH_FAILED     255 /* exit codes */
#define NOT_FOUND      127
#define UNKNOWN_OPTION 3

static int spawn(struct remote *remote, const char *host, int socket)
{
	/* We set time-outs only.  The login name and all keys come from the user's ssh configuration. */
	static const char command[] = PREFIX_BIN "/cluster create --serve";
	const char *const ssh[] = {
		"ssh", "-T", "-oConnectTimeout=10", "-oServerAliveInterval=5", "--", host, command, NULL
	};
	const char *const here[] = { "cluster", "create", "--serve", NULL };
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	sigset_t blocked;
	int r;

	/* Ctrl-C must not cut the connection: this program still has to undo its work. */
	(void)sigemptyset(&blocked);
	(void)sigaddset(&blocked, SIGINT);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigmask(&attributes, &blocked);
	posix_spawnattr_setflags(&attributes, host ? POSIX_SPAWN_SETSIGMASK : POSIX_SPAWN_SETSID);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, socket, STDIN_FILENO);
	posix_spawn_file_actions_adddup2(&actions, socket, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, remote->errors, STDERR_FILENO);
	r = posix_spawnp(&remote->pid, host ? "ssh" : "/proc/self/exe", &actions, &attributes,
			 (char *const *)(host ? ssh : here), environ);
	posix_spawn_file_actions_destroy(&actions);
	posix_spawnattr_destroy(&attributes);
	return -r;
}

/* Waits for the end of the process.  Returns its exit code, or -1.  ret_words: the last line of its errors.
 */
static int reap(struct remote *remote, char **ret_words)
{
	char text[1024] = "";
	int status = -1;
	off_t size;

	while (waitpid(remote->pid, &status, 0) < 0 && errno == EINTR)
		continue;
	size = lseek(remote->errors, 0, SEEK_END);
	if (ret_words) {
		if (pread(remote->errors, text, sizeof text - 1, MAX(size - (off_t)sizeof text + 1, 0)) < 0)
			text[0] = '\0';
		*ret_words = xstrdup(machine_last_line(text));
	}
	closep(&remote->socket);
	closep(&remote->errors);
	buf_done(&remote->input);
	*remote = (struct remote){ 0 };
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* Reads what has arrived.  -EPIPE: the other side has ended. */
static int read_more(struct remote *remote, struct patience patience)
{
	struct pollfd fds[] = { { remote->socket, POLLIN }, { patience.interrupt, POLLIN } };
	char part[4096];
	ssize_t n = poll(fds, ARRAY_SIZE(fds), patience.ms);

	if (n <= 0)
		return n < 0 ? 0 : -ETIMEDOUT;
	if (fds[1].revents)
		return -EINTR;
	n = read(remote->socket, part, sizeof part);
	if (n <= 0)
		return -EPIPE;
	buf_add(&remote->input, part, (size_t)n);
	return remote->input.len > LINE_BYTES_MAX ? -EMSGSIZE : 0;
}

/* Skips lines that are not a JSON object with this member: login scripts may print something. */
static int read_object(struct remote *remote, const char *member, struct patience patience, json_t **ret)
{
	struct buf *input = &remote->input;
	int r = 0;

	while (r == 0) {
		const char *end = input->len ? memchr(input->s, '\n', input->len) : NULL;
		size_t length = end ? (size_t)(end - input->s) + 1 : 0;
		_cleanup_json_ json_t *object = end ? json_loadb(input->s, length, 0, NULL) : NULL;

		if (!end) {
			r = read_more(remote, patience);
			continue;
		}
		input->len -= length;
		memmove(input->s, input->s + length, input->len);
		if (json_object_get(object, member)) {
			*ret = TAKE_PTR(object);
			break;
		}
	}
	return r;
}

static int fail_to_wait(int r, struct err *err)
{
	return err_set(err, r, "%s",
		       r == -EINTR	 ? "interrupted"
		       : r == -ETIMEDOUT ? "no answer in time (--deadline)"
					 : "the answer is too long");
}

static int fail_to_open(struct remote *remote, const char *host, struct err *err)
{
	_cleanup_free_ char *words = NULL;
	int code = reap(remote, &words);

	if (host && code == SSH_FAILED)
		return err_set(err, -EIO, "ssh cannot log in (%s): make \"ssh %s true\" work for this user",
			       words, host);
	if (code == NOT_FOUND)
		return err_set(err, -EIO, "Parhelion is not installed (%s): install its packages there",
			       words);
	if (code == UNKNOWN_OPTION)
		return err_set(err, -EIO,
			       "it has an older release of Parhelion: install release " PARHELION_VERSION
			       " there");
	return err_set(err, -EIO,
		       "cannot run " PREFIX_BIN
		       "/cluster as root (%s): log in as root, or allow it in sudo without a password",
		       words);
}

int remote_open(struct remote *remote, const char *host, struct patience patience, struct err *err)
{
	_cleanup_close_ int errors = memfd_create("errors", MFD_CLOEXEC);
	_cleanup_shape_ const struct serve_greeting *greeting = NULL;
	_cleanup_json_ json_t *json = NULL;
	int pair[2], r;

	if (errors < 0 || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(err, -errno, "cannot open a socket: %s", strerror(errno));
	*remote = (struct remote){ .socket = pair[0], .errors = errors };
	r = spawn(remote, host, pair[1]);
	closep(&pair[1]);
	if (r < 0) {
		closep(&pair[0]);
		*remote = (struct remote){ 0 };
		return err_set(err, r, "cannot run %s: %s%s", host ? "ssh" : "cluster", strerror(-r),
			       host ? "; install openssh-client" : "");
	}
	remote->errors = TAKE_FD(errors);
	r = read_object(remote, "parhelion", patience, &json);
	if (r == -EPIPE)
		return fail_to_open(remote, host, err);
	if (r < 0) {
		(void)kill(remote->pid, SIGTERM);
		(void)reap(remote, NULL);
		return fail_to_wait(r, err);
	}
	greeting = serve_greeting_read(json);
	if (!streq(greeting->parhelion, PARHELION_VERSION))
		return err_set(err, -EPROTO,
			       "it has release %s of Parhelion, and this machine has " PARHELION_VERSION
			       ": install the same release on all machines",
			       greeting->parhelion);
	return 0;
}

void remote_send(struct remote *remote, const json_t *request)
{
	_cleanup_free_ char *text = ju_dump(request), *line = xasprintf("%s\n", text);

	if (remote->pid)
		(void)lines_write(remote->socket, line);
}

int remote_receive(struct remote *remote, struct patience patience, const struct serve_reply **ret,
		   struct err *err)
{
	_cleanup_json_ json_t *json = NULL;
	_cleanup_free_ char *words = NULL;
	int r = remote->pid ? read_object(remote, "notes", patience, &json) : -EPIPE;

	if (r == 0)
		*ret = serve_reply_read(json);
	if (r != -EPIPE)
		return r < 0 ? fail_to_wait(r, err) : 0;
	if (remote->pid)
		(void)reap(remote, &words);
	return err_set(err, -EIO, "the connection was lost (%s)", words && *words ? words : "no message");
}

bool remote_close(struct remote *remote)
{
	int r;

	if (!remote->pid)
		return false;
	(void)shutdown(remote->socket, SHUT_WR);
	while ((r = read_more(remote, (struct patience){ CLOSE_MS, -1 })) == 0)
		continue;
	if (r != -EPIPE)
		(void)kill(remote->pid, SIGTERM);
	return reap(remote, NULL) == 0 && r == -EPIPE;
}

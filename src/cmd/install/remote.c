#include "cmd/install/remote.h"

#include <errno.h>
#include <poll.h>
#include <pwd.h>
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

/* The user who has run this command by sudo; NULL: there is none. */
static const struct passwd *sudo_user(void)
{
	const char *name = geteuid() == 0 ? getenv("SUDO_USER") : NULL;
	const struct passwd *user = name ? getpwnam(name) : NULL;

	return user && user->pw_uid != 0 ? user : NULL;
}

/* We set time-outs only.  The login name and all keys come from the user's ssh configuration. */
static void add_ssh(struct strlist *argv, const char *host, const struct passwd *user)
{
	if (user) {
		strlist_add(argv, "setpriv");
		strlist_take(argv, xasprintf("--reuid=%u", user->pw_uid));
		strlist_take(argv, xasprintf("--regid=%u", user->pw_gid));
		strlist_split(argv, "--init-groups ssh -oBatchMode=yes", " ");
	} else {
		strlist_add(argv, "ssh");
	}
	strlist_split(argv, "-T -oConnectTimeout=10 -oServerAliveInterval=5 --", " ");
	strlist_add(argv, host);
	strlist_add(argv, PREFIX_BIN "/cluster create --serve");
}

/* user: runs ssh; NULL: this process's own. */
static int spawn(struct remote *remote, const char *host, const struct passwd *user, int socket)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_free_ char **argv = NULL;
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	sigset_t blocked;
	int r;

	if (host)
		add_ssh(&words, host, user);
	else
		strlist_split(&words, "cluster create --serve", " ");
	argv = xcalloc(words.n + 1, sizeof *argv);
	for (size_t i = 0; i < words.n; i++)
		argv[i] = words.v[i];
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
	r = posix_spawnp(&remote->pid, host ? argv[0] : "/proc/self/exe", &actions, &attributes, argv,
			 environ);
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

static int open_as(struct remote *remote, const char *host, const struct passwd *user,
		   struct patience patience, struct err *err)
{
	_cleanup_close_ int errors = memfd_create("errors", MFD_CLOEXEC);
	_cleanup_shape_ const struct serve_greeting *greeting = NULL;
	_cleanup_json_ json_t *json = NULL;
	const char *protocol;
	int pair[2], r;

	if (errors < 0 || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(err, -errno, "cannot open a socket: %s", strerror(errno));
	*remote = (struct remote){ .socket = pair[0], .errors = errors };
	r = spawn(remote, host, user, pair[1]);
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
	protocol = greeting->has.release ? greeting->release : greeting->parhelion;
	text_printf(remote->release, sizeof remote->release, "%s",
		    greeting->has.version ? greeting->version : protocol);
	return streq(protocol, SERVE_PROTOCOL) ? 0 : remote_check_release(remote, err);
}

int remote_check_release(const struct remote *remote, struct err *err)
{
	if (!streq(remote->release, PARHELION_VERSION))
		return err_set(err, -EPROTO,
			       "it has release %s of Parhelion, and this machine has " PARHELION_VERSION
			       ": install the same release on all machines",
			       remote->release);
	return 0;
}

int remote_open(struct remote *remote, const char *host, struct patience patience, struct err *err)
{
	const struct passwd *user = host ? sudo_user() : NULL;
	struct err as_user = { 0 }, as_root = { 0 };
	int r;

	if (!user)
		return open_as(remote, host, NULL, patience, err);
	r = open_as(remote, host, user, patience, &as_user);
	if (r != -EIO)
		return r < 0 ? err_set(err, r, "%s", as_user.text) : 0;
	r = open_as(remote, host, NULL, patience, &as_root);
	if (r == -EIO)
		return err_set(err, r, "as %s: %s; as root it fails, too", user->pw_name, as_user.text);
	return r < 0 ? err_set(err, r, "%s", as_root.text) : 0;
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

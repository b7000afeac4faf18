#include "databases/instance/control.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "base/buf.h"
#include "base/clock.h"

#define RUN_DIR	    "/run/cluster/replicas"
#define MESSAGE_MAX 4096
#define LOOK_MS	    100

char *control_dir(const char *role)
{
	return xasprintf(RUN_DIR "/%s", role);
}

/* The name of a resource may be too long for the path of a socket. */
static struct sockaddr_un address_of(const char *role)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	text_printf(address.sun_path, sizeof address.sun_path, RUN_DIR "/%016" PRIx64 ".sock",
		    hash_text(HASH_START, role));
	return address;
}

static void send_json(int fd, json_t *message /* taken */)
{
	_cleanup_free_ char *text = ju_dump(message);

	(void)send(fd, text, strlen(text), MSG_NOSIGNAL); /* the other side notices a failure */
	json_decref(message);
}

static json_t *receive_json(int fd, int64_t timeout_ms)
{
	struct pollfd readable = { .fd = fd, .events = POLLIN };
	char text[MESSAGE_MAX];
	ssize_t n = poll(&readable, 1, (int)MIN(timeout_ms, (int64_t)INT32_MAX)) > 0
			    ? recv(fd, text, sizeof text, 0)
			    : 0;

	return n > 0 ? json_loadb(text, (size_t)n, 0, NULL) : NULL;
}

void control_unlink(const char *role)
{
	(void)unlink(address_of(role).sun_path);
}

/* False: the socket of the keeper has gone meanwhile. */
static bool await_answer(int fd, const struct sockaddr_un *address, int64_t end_ms)
{
	while (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, LOOK_MS) == 0 &&
	       monotonic_ms() < end_ms)
		if (access(address->sun_path, F_OK) < 0)
			return false;
	return true;
}

int control_ask(const char *role, const char *what, int64_t timeout_s, char **ret_text, struct err *err)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	const struct sockaddr_un address = address_of(role);
	_cleanup_json_ json_t *answer = NULL;

	if (connect(fd, (const struct sockaddr *)&address, sizeof address) < 0)
		return err_set(err, -ECONNREFUSED, "the instance of the database does not run on this node");
	send_json(fd, ju_pack("{ss,sI}", "do", what, "end_ms", (json_int_t)monotonic_ms() + timeout_s * 800));
	if (!await_answer(fd, &address, monotonic_ms() + timeout_s * 900))
		return err_set(err, -ECONNREFUSED, "the instance of the database on this node was killed");
	answer = receive_json(fd, 0);
	if (!answer)
		return err_set(err, -ETIMEDOUT, "the keeper of the database on this node has not answered");
	if (!ju_bool(answer, "ok", false))
		return err_set(err, -EIO, "%s", ju_str(answer, "text", ""));
	if (ret_text)
		*ret_text = xstrdup(ju_str(answer, "text", ""));
	return 0;
}

int control_lock(const char *role, bool wait, struct err *err)
{
	_cleanup_free_ char *dir = control_dir(role), *path = xasprintf("%s/lock", dir);
	_cleanup_close_ int fd = -1;

	(void)umask(022);
	(void)mkdir(RUN_DIR, 0755);
	(void)mkdir(dir, 0755);
	fd = open(path, O_RDONLY | O_CREAT, 0600);
	if (fd < 0 || flock(fd, LOCK_EX | (wait ? 0 : LOCK_NB)) < 0)
		return err_set(err, -errno, "cannot lock %s: %s", path, strerror(errno));
	return TAKE_FD(fd);
}

int control_listen(const char *role, struct err *err)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	const struct sockaddr_un address = address_of(role);

	(void)unlink(address.sun_path);
	if (bind(fd, (const struct sockaddr *)&address, sizeof address) < 0 ||
	    chmod(address.sun_path, 0600) < 0 || listen(fd, 16) < 0)
		return err_set(err, -errno, "cannot listen on %s: %s", address.sun_path, strerror(errno));
	return TAKE_FD(fd);
}

/* A request whose method has been killed meanwhile is dropped: a late promotion would come after its
 * demotion. */
bool control_accept(int listener, struct control_request *ret)
{
	_cleanup_close_ int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	_cleanup_json_ json_t *request = fd < 0 ? NULL : receive_json(fd, 1000);

	if (!request || poll(&(struct pollfd){ .fd = fd }, 1, 0) != 0)
		return false;
	text_printf(ret->what, sizeof ret->what, "%s", ju_str(request, "do", ""));
	ret->end_ms = ju_int(request, "end_ms", 0);
	ret->fd = TAKE_FD(fd);
	return true;
}

void control_answer(struct control_request *request, bool ok, const char *text)
{
	send_json(request->fd, ju_pack("{sb,ss}", "ok", ok, "text", text));
	close(TAKE_FD(request->fd));
}

#include "node/failfastd/failfast.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/err.h"
#include "base/paths.h"
#include "node/failfastd/protocol.h"

#define ANSWER_TIMEOUT_S 2
#define SEND_BYTES (64 << 10)   /* room for some 20 of the longer messages */

/* SA_RESTART does not apply to a socket with a timeout, so this file repeats calls after EINTR. */
static int message_send(int fd, const struct ff_message *message, int flags)
{
	return TEMP_FAILURE_RETRY(send(fd, message, sizeof *message, MSG_NOSIGNAL | flags)) < 0 ? -errno : 0;
}

/* Waits for the answer and skips reports that were sent before it. */
static int message_answer(int fd)
{
	union { struct ff_message answer; struct ff_lease_message report; } in = { 0 };
	struct ff_message answer;
	ssize_t n;

	do
		n = TEMP_FAILURE_RETRY(recv(fd, &in, sizeof in, 0));
	while (n == sizeof in.report);
	answer = in.answer;
	if (n < 0)
		return errno == EAGAIN ? -ETIMEDOUT : -errno;
	if (n == 0)
		return -EPERM;                  /* failfastd closes the connection of users that are not allowed */
	if (n != sizeof answer || answer.type != FF_ACK)
		return -EPROTO;
	return answer.result;
}

int failfast_register(const char *name, unsigned grace_s, struct err *err)
{
	struct ff_message message = { .type = FF_REGISTER, .grace_s = grace_s };
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct timeval limit = { .tv_sec = ANSWER_TIMEOUT_S };
	const char *path = path_state(PATH_FAILFAST_SOCK);
	_cleanup_close_ int fd = -1;
	int room = SEND_BYTES, r;

	if (!*name || strlen(name) > FAILFAST_NAME_MAX)
		return err_set(err, -EINVAL, "failfast name must have 1 to %d characters", FAILFAST_NAME_MAX);
	if (strlen(path) >= sizeof address.sun_path)
		return err_set(err, -ENAMETOOLONG, "socket path %s is too long", path);
	strcpy(address.sun_path, path);
	strcpy(message.text, name);
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return err_set(err, -errno, "cannot make a socket: %s", strerror(errno));
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);    /* if it fails, we may wait longer */
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &room, sizeof room);        /* if it fails, a hanging failfastd is noticed later */
	if (TEMP_FAILURE_RETRY(connect(fd, (struct sockaddr *)&address, sizeof address)) < 0)
		return err_set(err, -errno, "cannot reach failfastd at %s: %s", path, strerror(errno));
	r = message_send(fd, &message, 0);
	if (r == 0)
		r = message_answer(fd);
	if (r < 0)
		return err_set(err, r, "failfastd does not accept \"%s\": %s", name, strerror(-r));
	return TAKE_FD(fd);
}

int failfast_alive(int fd, uint64_t deadline_ns)
{
	return message_send(fd, &(struct ff_message) { .type = FF_ALIVE, .deadline_ns = deadline_ns }, MSG_DONTWAIT);
}

int failfast_goodbye(int fd)
{
	struct timeval limit = { .tv_sec = 1 };
	int r;

	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	r = message_send(fd, &(struct ff_message) { .type = FF_GOODBYE }, 0);
	if (r == 0)
		r = message_answer(fd);
	close(fd);
	return r;
}

int failfast_panic(int fd, const char *reason)
{
	struct ff_message message = { .type = FF_PANIC };

	(void)snprintf(message.text, sizeof message.text, "%s", reason);        /* a longer reason is cut */
	return message_send(fd, &message, MSG_DONTWAIT);
}

int failfast_give_freezer(int fd, int freezer_fd)
{
	union { struct cmsghdr header; char room[CMSG_SPACE(sizeof(int))]; } control = { 0 };
	struct ff_message message = { .type = FF_FREEZER };
	struct iovec data = { &message, sizeof message };
	struct msghdr out = { .msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control };

	control.header = (struct cmsghdr) { .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS, .cmsg_len = CMSG_LEN(sizeof(int)) };
	memcpy(CMSG_DATA(&control.header), &freezer_fd, sizeof freezer_fd);
	return TEMP_FAILURE_RETRY(sendmsg(fd, &out, MSG_NOSIGNAL)) < 0 ? -errno : message_answer(fd);
}

/* ---- the lease ---- */

static int lease_tell(int fd, enum ff_type type, const void *data, size_t bytes)
{
	struct ff_lease_message message = { .type = type };

	memcpy(message.key, data, bytes);
	return TEMP_FAILURE_RETRY(send(fd, &message, sizeof message, MSG_NOSIGNAL | MSG_DONTWAIT)) < 0 ? -errno : 0;
}

int failfast_tell_key(int fd, const uint8_t key[LEASE_KEY_BYTES])       { return lease_tell(fd, FF_KEY, key, LEASE_KEY_BYTES); }
int failfast_tell_keys(int fd, const struct failfast_keys *keys)        { return lease_tell(fd, FF_KEYS, keys, sizeof *keys); }
int failfast_tell_node(int fd, const struct failfast_node *node)        { return lease_tell(fd, FF_NODE, node, sizeof *node); }
int failfast_tell_setting(int fd, const struct lease_setting *setting)  { return lease_tell(fd, FF_SETTING, setting, sizeof *setting); }
int failfast_tell_members(int fd, const struct lease_members *members)  { return lease_tell(fd, FF_MEMBERS, members, sizeof *members); }
int failfast_tell_count(int fd, const struct lease_count *count)        { return lease_tell(fd, FF_COUNT, count, sizeof *count); }

int failfast_tell_acts(int fd, bool acts)
{
	uint64_t value = acts;

	return lease_tell(fd, FF_ACT, &value, sizeof value);
}

int failfast_tell_load(int fd, enum lease_load load)
{
	uint64_t value = load;

	return lease_tell(fd, FF_LOAD, &value, sizeof value);
}

static int ask(int fd, enum ff_type type)
{
	int r;

	(void)fcntl(fd, F_SETFL, 0);            /* the loop of the caller has made it non-blocking */
	r = message_send(fd, &(struct ff_message) { .type = type }, 0);
	return r < 0 ? r : message_answer(fd);
}

int failfast_begin_rejoin(int fd)       { return ask(fd, FF_REJOIN_BEGIN); }
int failfast_end_rejoin(int fd)         { return ask(fd, FF_REJOIN_END); }

int failfast_read_report(int fd, struct lease_report *ret)
{
	struct ff_lease_message message;
	ssize_t n = recv(fd, &message, sizeof message, MSG_DONTWAIT);

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (n != sizeof message || message.type != FF_REPORT)
		return -EPIPE;
	*ret = message.report;
	return 1;
}

int failfast_show(int fd, const struct failfast_shown **ret, struct err *err)
{
	union { struct cmsghdr header; char room[CMSG_SPACE(sizeof(int))]; } control = { 0 };
	struct ff_message answer = { 0 };
	struct iovec data = { &answer, sizeof answer };
	struct msghdr in = { .msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control };
	int r = message_send(fd, &(struct ff_message) { .type = FF_SHOW }, 0), memory;
	void *p;

	if (r == 0 && TEMP_FAILURE_RETRY(recvmsg(fd, &in, MSG_CMSG_CLOEXEC)) < 0)
		r = -errno;
	if (r == 0 && (answer.type != FF_ACK || !CMSG_FIRSTHDR(&in)))
		r = -EPROTO;
	if (r < 0)
		return err_set(err, r, "failfastd does not show the lease: %s", strerror(-r));
	memcpy(&memory, CMSG_DATA(CMSG_FIRSTHDR(&in)), sizeof memory);
	p = mmap(NULL, sizeof **ret, PROT_READ, MAP_SHARED, memory, 0);
	close(memory);
	if (p == MAP_FAILED)
		return err_set(err, -errno, "cannot map the shared memory of failfastd: %s", strerror(errno));
	*ret = p;
	return 0;
}

/* The client side of pmf_wire.h. */
#include "base/pmf_wire.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/tunnel.h"

/* Returns a connected socket with a time limit of silence_s for each call, or a negative errno. */
static int connect_to(const struct addrinfo *a, int silence_s)
{
	_cleanup_close_ int fd = socket(a->ai_family, a->ai_socktype | SOCK_CLOEXEC, 0);
	struct timeval limit = { .tv_sec = silence_s };

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) < 0)
		return -errno;
	if (connect(fd, a->ai_addr, a->ai_addrlen) < 0)
		return errno == EINPROGRESS ? -ETIMEDOUT : -errno;
	return TAKE_FD(fd);
}

static int connect_host(const char *host, int silence_s, struct err *err)
{
	struct addrinfo hints = { .ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM }, *list;
	_cleanup_free_ char *port = xasprintf("%d", PORT_PMFD);
	int fd = -ENOENT, r = getaddrinfo(host, port, &hints, &list);

	if (r != 0)
		return err_set(err, -ENOENT, "host name %s has no address: %s", host, gai_strerror(r));
	for (const struct addrinfo *a = list; a && fd < 0; a = a->ai_next)
		fd = connect_to(a, silence_s);
	freeaddrinfo(list);
	return fd < 0 ? err_set(err, fd, "cannot connect to %s, TCP port %d: %s", host, PORT_PMFD, strerror(-fd)) : fd;
}

/* Reads until the other side closes the connection. */
static int read_answer(int fd, struct buf *answer)
{
	char part[65536];
	ssize_t n;

	while ((n = recv(fd, part, sizeof part, 0)) > 0) {
		buf_add(answer, part, (size_t)n);
		if (answer->len > PMF_ANSWER_MAX)
			return -EMSGSIZE;
	}
	return n < 0 ? -errno : 0;
}

static int refused(const char *host, struct err *err)
{
	return err_set(err, -EACCES, "%s refuses to answer this node: its file %s is different", host, PMF_KEY_FILE);
}

static int take_answer(int fd, const char *host, const struct pmf_question *question, const struct pmf_key *key, json_t **ret,
		       struct err *err)
{
	_cleanup_(buf_done) struct buf answer = { 0 };
	const char *text;
	size_t len;
	int r = read_answer(fd, &answer);

	if (r < 0)
		return err_set(err, r, "no answer from %s: %s", host, strerror(-r));
	if (answer.len < PMF_PROOF_BYTES)
		return refused(host, err);
	text = answer.s + PMF_PROOF_BYTES;
	len = answer.len - PMF_PROOF_BYTES;
	if (!pmf_answer_is_genuine(question, key, text, len, (unsigned char *)answer.s))
		return err_set(err, -EACCES, "the answer does not come from a node of this cluster: %s has another key", host);
	*ret = json_loadb(text, len, 0, NULL);
	return *ret ? 0 : err_set(err, -EPROTO, "the answer of %s is not JSON", host);
}

int pmf_ask(const char *host, struct pmf_question *question, const struct pmf_key *key, int silence_s, json_t **ret, struct err *err)
{
	unsigned char challenge[PMF_PROOF_BYTES];
	_cleanup_(tunnel_end) pid_t tunnel = 0;
	_cleanup_close_ int fd = -1;

	if (getrandom(question->nonce, sizeof question->nonce, 0) != sizeof question->nonce)
		return err_set(err, -EIO, "cannot get random numbers from the kernel");
	fd = connect_host(host, silence_s, err);
	if (fd < 0)
		return fd;
	if (recv(fd, challenge, sizeof challenge, MSG_WAITALL) != sizeof challenge)
		return err_set(err, -ETIMEDOUT, "%s, TCP port %d, does not answer as a process monitor", host, PORT_PMFD);
	tunnel = tunnel_connect(&fd, key);
	if (tunnel == -EACCES)
		return refused(host, err);
	if (tunnel < 0)
		return err_set(err, tunnel, "%s cannot start TLS with %s: %s", TUNNEL_PROGRAM, host, strerror(-tunnel));
	pmf_question_sign(question, key, challenge);
	if (send(fd, question, sizeof *question, MSG_NOSIGNAL) != sizeof *question)
		return err_set(err, -EPIPE, "cannot ask %s: %s", host, strerror(errno));
	return take_answer(fd, host, question, key, ret, err);
}

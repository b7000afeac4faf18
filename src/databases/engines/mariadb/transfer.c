/* Connects two nodes for a copy, and then runs a program on that connection.  It runs as the user of the
 * database.
 *
 *     mariadb_transfer --tls HOST PORT KEY_FILE PROGRAM...    connects; the program writes to its output
 *     mariadb_transfer       ""   PORT KEY_FILE PROGRAM...    listens; the program reads its input
 *
 * Both prove by TLS (base/psk.h) that they have the key, and a child process encrypts the data. */
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/tls.h"

#define MEET_MS	    10000
#define RETRY_MS    20
#define ANSWER_S    2
#define STALL_MS    60000 /* the receiver may take no data for so long */
#define KEEPALIVE_S 3
#define KEEPALIVES  4
#define KEY_MAX	    256

struct meeting {
	struct pmf_key key;
	struct tls *tls; /* after its handshake */
};

static void set_option(int fd, int level, int name, int value)
{
	(void)setsockopt(fd, level, name, &value, sizeof value);
}

static void set_patience(int fd, int seconds)
{
	const struct timeval limit = { .tv_sec = seconds };

	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
}

static bool shake_hands(int fd, struct meeting *m, unsigned role)
{
	m->tls = tls_handshake(fd, &(struct psk_pair){ .own = psk_derive(&m->key, "copy") }, role);
	return m->tls;
}

static bool greet_receiver(int fd, struct meeting *m)
{
	return send(fd, psk_start_tls, PSK_START_BYTES, MSG_NOSIGNAL) == PSK_START_BYTES &&
	       shake_hands(fd, m, GNUTLS_CLIENT);
}

static bool greet_sender(int fd, struct meeting *m)
{
	char first[PSK_START_BYTES];

	return recv(fd, first, sizeof first, MSG_WAITALL) == sizeof first && psk_starts_tls(first) &&
	       shake_hands(fd, m, GNUTLS_SERVER);
}

/* These two return a connection to a node that has the key, or -1. */
static int try_connect(const char *host, const char *port, struct meeting *m)
{
	struct addrinfo *all = NULL;
	int found = -1;

	if (getaddrinfo(host, port, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &all) != 0)
		return -1;
	for (const struct addrinfo *a = all; a && found < 0; a = a->ai_next) {
		_cleanup_close_ int fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

		set_patience(fd, ANSWER_S);
		if (connect(fd, a->ai_addr, a->ai_addrlen) == 0 && greet_receiver(fd, m))
			found = TAKE_FD(fd);
	}
	freeaddrinfo(all);
	return found;
}

static int try_accept(int listener, struct meeting *m)
{
	_cleanup_close_ int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

	if (fd < 0)
		return -1;
	set_patience(fd, ANSWER_S);
	return greet_sender(fd, m) ? TAKE_FD(fd) : -1;
}

/* Clients of the database wait for the server to speak, so TCP_DEFER_ACCEPT keeps them out of the way. */
static int listen_on(int port)
{
	const struct sockaddr_in6 any6 = { .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port) };
	const struct sockaddr_in any4 = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port) };
	_cleanup_close_ int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	bool six = fd >= 0;

	if (six)
		set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 0);
	else
		fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
	set_option(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, MEET_MS / 1000);
	if (bind(fd, six ? (const struct sockaddr *)&any6 : (const struct sockaddr *)&any4,
		 six ? sizeof any6 : sizeof any4) < 0 ||
	    listen(fd, SOMAXCONN) < 0)
		return -errno;
	return TAKE_FD(fd);
}

static int meet(const char *host, const char *port, struct meeting *m, struct err *err)
{
	_cleanup_close_ int listener = *host ? -1 : listen_on((int)strtol(port, NULL, 10));

	if (!*host && listener < 0)
		return err_set(err, listener, "cannot wait for the copy on port %s: %s", port,
			       strerror(-listener));
	for (int64_t end_ms = monotonic_ms() + MEET_MS; monotonic_ms() < end_ms;) {
		int fd = *host ? try_connect(host, port, m) : try_accept(listener, m);

		if (fd >= 0)
			return fd;
		(void)poll(&(struct pollfd){ .fd = listener, .events = POLLIN }, 1, RETRY_MS);
	}
	if (*host)
		return err_set(err, -ETIMEDOUT, "%s takes no copy on port %s; see its firewall", host, port);
	return err_set(err, -ETIMEDOUT, "the primary has sent no copy; it must reach port %s of this node",
		       port);
}

static int read_key(const char *path, struct pmf_key *ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	int r = file_read(path, KEY_MAX, &text, &ret->len, err);

	if (r >= 0)
		memcpy(ret->bytes, text, ret->len);
	return MIN(r, 0);
}

/* Returns the socket for the program, or -1.  The child ends when the program closes that. */
static int fork_relay(struct tls *tls)
{
	int ends[2];
	pid_t pid = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0 ? -1 : fork();

	if (pid)
		return pid < 0 ? -1 : ends[0];
	close(ends[0]);
	tls_relay(tls, ends[1]);
	_exit(0);
}

static int run(struct meeting *m, const char *host, const char *port, char **program, struct err *err)
{
	int fd = meet(host, port, m, err);

	if (fd < 0)
		return fd;
	set_patience(fd, 0);
	set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_S);
	set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_S);
	set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, KEEPALIVES);
	if (*host)
		set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, STALL_MS);
	fd = fork_relay(m->tls);
	if (fd >= 0 && dup2(fd, *host ? STDOUT_FILENO : STDIN_FILENO) >= 0)
		execv(program[0], program);
	return err_set(err, -errno, "cannot run %s: %s", program[0], strerror(errno));
}

int main(int argc, char **argv)
{
	struct err err = { .text = "usage: mariadb_transfer {--tls HOST | ''} PORT KEY_FILE PROGRAM..." };
	bool sends = argc > 1 && streq(argv[1], "--tls");
	struct meeting m = { 0 };

	argc -= sends;
	argv += sends;
	if (argc > 4 && sends == (*argv[1] != '\0') && read_key(argv[3], &m.key, &err) == 0)
		(void)run(&m, argv[1], argv[2], argv + 4, &err);
	tls_free(m.tls);
	(void)fprintf(stderr, "error: %s\n", err.text);
	return 1;
}

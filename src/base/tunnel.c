#include "base/tunnel.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

int tunnel_prepare(const struct cluster_keys *keys, bool is_server, int *ret_for_process)
{
	const struct tunnel_order order = { psk_derive_pair(keys, "tunnel"), is_server };
	_cleanup_close_ int own = -1, other = -1;
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	own = ends[0];
	other = ends[1];
	if (send(own, &order, sizeof order, MSG_DONTWAIT) != sizeof order)
		return -ENOBUFS;
	*ret_for_process = TAKE_FD(other);
	return TAKE_FD(own);
}

static int copy_time_limit(int from, int to, int option)
{
	struct timeval limit;
	socklen_t size = sizeof limit;

	if (getsockopt(from, SOL_SOCKET, option, &limit, &size) < 0 ||
	    setsockopt(to, SOL_SOCKET, option, &limit, size) < 0)
		return -errno;
	return 0;
}

static pid_t spawn_tunnel(int connection, int plain)
{
	char program[] = TUNNEL_PROGRAM;
	posix_spawn_file_actions_t actions;
	pid_t pid = 0;
	int r = posix_spawn_file_actions_init(&actions);

	if (r)
		return -r;
	r = posix_spawn_file_actions_adddup2(&actions, connection, STDIN_FILENO);
	r = r ?: posix_spawn_file_actions_adddup2(&actions, plain, STDOUT_FILENO);
	r = r ?: posix_spawn(&pid, program, &actions, NULL, (char *[]){ program, NULL }, (char *[]){ NULL });
	posix_spawn_file_actions_destroy(&actions);
	return r ? -r : pid;
}

static pid_t begin_tunnel(int *fd, const struct cluster_keys *keys, bool is_server)
{
	_cleanup_close_ int other = -1;
	_cleanup_close_ int own = tunnel_prepare(keys, is_server, &other);
	int r = MIN(own, 0) ?: copy_time_limit(*fd, own, SO_RCVTIMEO) ?: copy_time_limit(*fd, own, SO_SNDTIMEO);
	pid_t pid = r ?: spawn_tunnel(*fd, other);

	if (pid > 0) {
		close(*fd);
		*fd = TAKE_FD(own);
	}
	return pid;
}

pid_t tunnel_connect(int *fd, const struct pmf_key *key)
{
	char ready;
	ssize_t n;
	pid_t pid;

	if (send(*fd, psk_start_tls, PSK_START_BYTES, MSG_NOSIGNAL) != PSK_START_BYTES)
		return -EPIPE;
	pid = begin_tunnel(fd, &(struct cluster_keys){ .own = *key }, false);
	if (pid < 0)
		return pid;
	n = recv(*fd, &ready, sizeof ready, 0);
	if (n > 0)
		return pid;
	tunnel_end(&pid);
	return n == 0 ? -EACCES : -ETIMEDOUT;
}

pid_t tunnel_accept(int *fd, const struct cluster_keys *keys)
{
	char first[PSK_START_BYTES];

	if (recv(*fd, first, sizeof first, MSG_WAITALL) != sizeof first || !psk_starts_tls(first))
		return -EPROTO;
	return begin_tunnel(fd, keys, true);
}

void tunnel_end(const pid_t *pid)
{
	if (*pid > 0 && kill(*pid, SIGKILL) == 0)
		(void)TEMP_FAILURE_RETRY(waitpid(*pid, NULL, 0)); /* its status tells nothing */
}

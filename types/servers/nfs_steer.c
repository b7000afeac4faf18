/* NFS-Ganesha listens on one address or on all.  This program runs it, and has the kernel give it the
 * connections to the ADDRESSES of its resource and to FURTHER ones.  No data passes through here, and the
 * server sees the address of the client.  Of several servers with one further address, the oldest gets it.
 *
 *     nfs_steer check ADDRESSES                                    can this node do it?
 *     nfs_steer run ADDRESSES FURTHER PORT LISTEN_PORT SERVER...   returns when the server ends
 *
 * The kernel removes its program when this process ends. */
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "base/portable.h"
#include "base/program.h"
#include "base/shape.h"
#include "network/net/ip.h"
#include "nfs_steer_program.h"

#define LOOK_AGAIN_MS 5
#define FDS_MAX	      4096 /* the server has a descriptor for each exported file system before it listens */

/* As in nfs_steer.bpf.c. */
struct endpoint {
	uint8_t address[16];
	uint32_t port;
};

static int attach(struct bpf_object **ret, struct err *err)
{
	struct bpf_object *object = bpf_object__open_mem(nfs_steer_program, sizeof nfs_steer_program, NULL);
	_cleanup_close_ int network = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);

	if (!object || bpf_object__load(object) < 0 ||
	    bpf_link_create(bpf_program__fd(bpf_object__find_program_by_name(object, "steer")), network,
			    BPF_SK_LOOKUP, NULL) < 0)
		return err_set(err, -errno, "cannot load an eBPF program of the type sk_lookup: %s",
			       strerror(errno));
	*ret = object;
	return 0;
}

static int add_endpoints(const struct bpf_object *object, const char *list, int port, uint8_t is_own,
			 struct err *err)
{
	_cleanup_(strlist_done) struct strlist addresses = { 0 };

	strlist_split(&addresses, list, ",");
	FOR_ALL(address, addresses) {
		struct endpoint to = { .address = { [10] = 0xff, 0xff }, .port = (uint32_t)port };
		struct net_ip ip;

		if (!net_ip_parse(address, &ip))
			return err_set(err, -EINVAL, "%s is not an IP address", address);
		memcpy(to.address + sizeof to.address - net_ip_size(&ip), ip.bytes, net_ip_size(&ip));
		if (bpf_map_update_elem(bpf_object__find_map_fd_by_name(object, "endpoints"), &to, &is_own,
					BPF_ANY) < 0)
			return err_set(err, -errno, "cannot add the address %s: %s", address,
				       strerror(errno));
	}
	return 0;
}

static bool listens_on(int fd, int port)
{
	struct sockaddr_in6 own = { 0 }; /* IPv4 has its port in the same place */
	socklen_t own_size = sizeof own, flag_size = sizeof(int);
	int listens = 0;

	return getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listens, &flag_size) == 0 && listens &&
	       getsockname(fd, (struct sockaddr *)&own, &own_size) == 0 && ntohs(own.sin6_port) == port;
}

/* Returns a copy of the socket.  -ESRCH: the process has ended. */
static int wait_for_listener(int process, int port)
{
	do {
		for (int number = 0; number < FDS_MAX; number++) {
			_cleanup_close_ int fd = pidfd_getfd(process, number, 0);

			if (fd < 0 && errno != EBADF)
				return -errno;
			if (fd >= 0 && listens_on(fd, port))
				return TAKE_FD(fd);
		}
	} while (poll(&(struct pollfd){ .fd = process, .events = POLLIN }, 1, LOOK_AGAIN_MS) <= 0);
	return -ESRCH;
}

/* If the server ends first, its own output has the reason. */
static int add_listener(const struct bpf_object *object, pid_t server, int port, struct err *err)
{
	_cleanup_close_ int process = pidfd_open(server, 0);
	_cleanup_close_ int fd = process < 0 ? -errno : wait_for_listener(process, port);
	int r = fd < 0 ? fd
		       : bpf_map_update_elem(bpf_object__find_map_fd_by_name(object, "listener"),
					     &(uint32_t){ 0 }, &(uint64_t){ (uint64_t)fd }, BPF_ANY);

	if (r < 0 && r != -ESRCH)
		return err_set(err, r, "cannot use the socket of the server: %s", strerror(-r));
	return 0;
}

static int run(char **argv, struct err *err)
{
	struct bpf_object *object = NULL;
	int port, listen_port, r;
	pid_t server;

	if (number_parse(argv[2], 1, UINT16_MAX, &port) < 0 ||
	    number_parse(argv[3], 1, UINT16_MAX, &listen_port) < 0)
		return err_set(err, -EINVAL, "a port must be a number from 1 to 65535");
	r = attach(&object, err);
	if (r == 0)
		r = add_endpoints(object, argv[1], port, false, err)
			    ?: add_endpoints(object, argv[0], port, true, err);
	server = r < 0 ? r : program_start((const char *const *)argv + 4, NULL, err);
	r = server < 0 ? server : add_listener(object, server, listen_port, err);
	if (r == 0)
		(void)waitpid(server, NULL, 0);
	return r;
}

/* A policy may forbid a step.  Port 0 gets no connections. */
static int check(const char *addresses, struct err *err)
{
	struct bpf_object *object = NULL;
	pid_t child = program_start((const char *const[]){ "sleep", "60", NULL }, NULL, err);
	int r = child < 0 ? child : attach(&object, err);

	if (r == 0)
		r = add_endpoints(object, addresses, 0, true, err);
	if (r == 0 && pidfd_getfd(pidfd_open(child, 0), STDERR_FILENO, 0) < 0)
		r = err_set(err, -errno, "cannot copy a descriptor of another process: %s", strerror(errno));
	if (child > 0 && kill(child, SIGKILL) == 0)
		(void)waitpid(child, NULL, 0);
	return r;
}

int main(int argc, char **argv)
{
	struct err err = { 0 };
	int r;

	libbpf_set_print(NULL);
	if (argc == 3 && streq(argv[1], "check"))
		r = check(argv[2], &err);
	else if (argc > 6 && streq(argv[1], "run"))
		r = run(argv + 2, &err);
	else
		r = err_set(&err, -EINVAL,
			    "usage: nfs_steer check ADDRESSES | run ADDRESSES FURTHER PORT LISTEN_PORT "
			    "SERVER...");
	if (r < 0)
		fprintf(stderr, "%s\n", err.text);
	return r < 0;
}

/* The distance between sites, for kernels without netem.  The router sends each packet to a tun device, and
 * gets it back after a fixed time. */
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "labnode.h"

enum {
	PACKET_MAX = 70000,    /* TCP segments pass before they are cut to the MTU */
	HELD_BYTES = 64 << 20, /* further packets are lost */
	PRIORITY = 60,	       /* above all of the nodes: a load must not add to the distance */
	SECOND_NS = 1000000000,
};

struct packet {
	struct packet *next;
	long long due_ns;
	size_t len;
	char data[];
};

int distance_open(void)
{
	struct ifreq request = { .ifr_name = "distance", .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR };
	int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0 ||
	    ioctl(fd, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6) < 0)
		die_errno("a round trip between sites needs /dev/net/tun");
	return fd;
}

static struct packet *receive(int tun, long long delay_ns, size_t room)
{
	static char data[PACKET_MAX];
	ssize_t len = read(tun, data, sizeof data);
	struct packet *p = len > 0 && (size_t)len <= room ? malloc(sizeof *p + (size_t)len) : NULL;

	if (!p)
		return NULL;
	*p = (struct packet){ .due_ns = now_ns() + delay_ns, .len = (size_t)len };
	memcpy(p->data, data, p->len);
	return p;
}

void distance_relay(int tun, long long delay_ns)
{
	struct packet *first = NULL, **last = &first;
	size_t held = 0;

	(void)sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){ .sched_priority = PRIORITY });
	for (;;) {
		long long wait_ns = first ? first->due_ns - now_ns() : SECOND_NS;
		const struct timespec wait = { .tv_sec = wait_ns / SECOND_NS,
					       .tv_nsec = wait_ns % SECOND_NS };
		struct packet *p = first;

		if (p && wait_ns <= 0) {
			(void)!write(tun, p->data, p->len);
			first = p->next;
			last = first ? last : &first;
			held -= p->len;
			free(p);
		} else if (ppoll(&(struct pollfd){ .fd = tun, .events = POLLIN }, 1, &wait, NULL) > 0 &&
			   (p = receive(tun, delay_ns, HELD_BYTES - held))) {
			*last = p;
			last = &p->next;
			held += p->len;
		}
	}
}

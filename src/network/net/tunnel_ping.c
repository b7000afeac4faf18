#include "network/net/tunnel_ping.h"

#include <linux/icmp.h>

#define ANSWERS_MAX 1000 /* in one round: the pings of other programs get answers, too */

static int open_socket(void)
{
	struct icmp_filter all_but_answers = { ~(1u << ICMP_ECHOREPLY) };
	int fd = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP);

	if (fd >= 0 && setsockopt(fd, SOL_RAW, ICMP_FILTER, &all_but_answers, sizeof all_but_answers) < 0)
		closep(&fd);
	return fd;
}

static void read_answers(struct tunnel_ping *ping, const struct private_net *net)
{
	struct sockaddr_in from = { 0 };
	socklen_t size = sizeof from;

	for (int n = 0;
	     n < ANSWERS_MAX && recvfrom(ping->fd, NULL, 0, 0, (struct sockaddr *)&from, &size) >= 0; n++)
		for (size_t i = 0; i < net->n; i++)
			if (net->peer[i].host == ntohl(from.sin_addr.s_addr))
				ping->unanswered[i] = 0;
}

static bool send_ping(int fd, uint32_t host)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_addr = { htonl(host) } };
	struct icmphdr echo = { .type = ICMP_ECHO };

	echo.checksum = net_checksum(&echo, sizeof echo);
	return sendto(fd, &echo, sizeof echo, 0, (struct sockaddr *)&to, sizeof to) > 0;
}

size_t tunnel_ping_round(struct tunnel_ping *ping, const struct private_net *net, unsigned routed)
{
	size_t worst = 0;

	if (routed && ping->fd < 0)
		ping->fd = open_socket();
	if (ping->fd >= 0)
		read_answers(ping, net);
	for (size_t i = 0; i < net->n; i++) {
		const struct private_peer *peer = &net->peer[i];
		bool is_expected = peer->link >= 0 && (routed >> peer->link & 1);

		ping->unanswered[i] =
			is_expected && send_ping(ping->fd, peer->host) ? ping->unanswered[i] + 1 : 0;
		if (ping->unanswered[i] > ping->unanswered[worst])
			worst = i;
	}
	return worst;
}

/* One IP address of either family. */
#pragma once
#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#define NET_IP_TEXT INET6_ADDRSTRLEN

struct net_ip {
	int     family;                 /* AF_INET, AF_INET6 */
	uint8_t bytes[16];
};

size_t net_ip_size(const struct net_ip *ip);            /* 4 or 16 bytes */
bool net_ip_equal(const struct net_ip *a, const struct net_ip *b);
bool net_ip_parse(const char *text, struct net_ip *ret);
const char *net_ip_text(const struct net_ip *ip, char ret[NET_IP_TEXT]);       /* returns ret */
void net_ip_from_sockaddr(const struct sockaddr *sa, struct net_ip *ret);       /* AF_INET or AF_INET6 */
struct net_ip net_ip_from_words(const uint32_t word[4]);        /* as kernel programs have it: IPv4 is ::ffff:a.b.c.d */
/* The Internet checksum (RFC 1071), ready for the packet.  size: even, and below 64 KB. */
uint16_t net_checksum(const void *data, size_t size);
/* Does this interface have the address now? */
bool net_ip_is_on(const struct net_ip *ip, const char *interface);

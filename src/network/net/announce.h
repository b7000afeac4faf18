/* Checks whether another machine uses an address, and announces to the neighbours that this node has it now.
 * IPv4: ARP (RFC 5227); IPv6: Neighbor Discovery (RFC 4861, 4862).  Uses packet sockets, because the address is not up yet. */
#pragma once
#include "network/net/addr.h"

/* Time to wait for an answer from another machine that uses the address.  It is short, because it is part of every failover.  Only machines on
 * the same network segment have to answer, which takes a few milliseconds even with a busy kernel. */
#define ANNOUNCE_PROBE_WAIT_MS 20

struct announce_target {
	struct net_ip ip;
	struct net_if on;               /* skipped if it is not Ethernet */
};

struct announce;                        /* the sockets */
int  announce_new(const struct announce_target *targets, size_t n, struct announce **ret, struct err *err);
struct announce *announce_free(struct announce *a);
static inline void announce_freep(struct announce **a) { announce_free(*a); }

/* Called for every answer to announce_probe().  True: ignore this answer, it is no conflict. */
typedef bool (*announce_excuse_fn)(const struct announce_target *target, const uint8_t mac[6], void *ctx);
void announce_excuse(struct announce *a, announce_excuse_fn fn, void *ctx);

/* Checks all targets at the same time.  -EADDRINUSE: another machine uses an address; err has the address and the MAC. */
int announce_probe(struct announce *a, int wait_ms, struct err *err);
/* Sends gratuitous ARP and unsolicited neighbor advertisements.  ARP is sent both as request and as reply, because some machines update their
 * cache only from one of them. */
void announce_send(struct announce *a);
/* Sends the announcements, and starts a process that repeats them for some seconds, because frames can be lost.  It stops announcing an address
 * that is removed.  The process also keeps the sockets, so that the exit of the caller does not wait for the kernel to close them.
 * If fork() fails, only the repetitions are missing.  Takes over a. */
void announce_repeatedly(struct announce *a);

/* ---- frames without Ethernet header; public only for the test ---- */
#define ANNOUNCE_ARP_SIZE 28
#define ANNOUNCE_ND_MAX   72
enum announce_arp { ANNOUNCE_ARP_PROBE, ANNOUNCE_ARP_REQUEST, ANNOUNCE_ARP_REPLY };
void   announce_arp_frame(enum announce_arp kind, const uint8_t mac[6], const uint8_t ip[4], uint8_t ret[ANNOUNCE_ARP_SIZE]);
size_t announce_nd_frame(bool probe, const uint8_t mac[6], const uint8_t ip[16], uint8_t ret[ANNOUNCE_ND_MAX]);
/* Does the frame show that another machine uses the address, or is about to use it?  *ret_mac: the MAC of that machine. */
bool announce_arp_claims(const uint8_t *frame, size_t len, const uint8_t own_mac[6], const uint8_t ip[4], uint8_t ret_mac[6]);
bool announce_nd_claims(const uint8_t *frame, size_t len, const uint8_t from_mac[6], const uint8_t own_mac[6],
			const uint8_t ip[16], uint8_t ret_mac[6]);
/* For a frame that claims an address: its sender only asks whether the address is free. */
bool announce_is_probe(int family, const uint8_t *frame);

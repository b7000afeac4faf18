/* A connection between cfsd and cfs_serve, on a libuv loop.
 *
 *     server   challenge          32 bytes, new for each connection
 *     node     struct link_hello  who it is; proves with HMAC-SHA256 that it has the key of the cluster, which is corosync's key
 *     server   struct link_hello  the same, for the nonce of the node; or the connection ends
 *     both     frames             struct link_frame, then `bytes` and `detail`
 *
 * The node starts TLS after the challenge (base/psk.h), and the hellos are inside it.  Their version says whether the frames
 * stay inside.  Messages arrive once and in order, also over several connections (stream.h).
 *
 * Striping: the node may add *lanes* to a link, which are connections to other addresses of the server.  Large messages take turns on the link
 * and its lanes, and the stream sorts them again.  A lane that ends may have lost messages, so it ends the whole link. */
#pragma once
#include <uv.h>

#include "base/cluster_keys.h"
#include "storage/cfs/stream.h"

#define LINK_BYTES_MAX  (1024u * 1024 + 4096)   /* data in one message */
#define LINK_DETAIL_MAX (160u * 1024)
#define LINK_LANES_MAX  8

struct link_hello {
	unsigned char proof[PMF_PROOF_BYTES];   /* for the challenge and the other fields */
	unsigned char nonce[PMF_PROOF_BYTES];   /* the challenge for the other side */
	char     name[64];                      /* of the file system */
	uint32_t version, node, epoch;
	uint32_t lanes;                         /* 1 from a node: this connection is a lane; from a server: it accepts lanes */
	uint64_t life;                          /* a new number each time cfsd mounts the file system anew */
	uint64_t received;                      /* the last message of the other side */
};

enum link_tls { LINK_TLS_HELLO, LINK_TLS_ALL };

/* What a connection needs to know; the owner keeps it over several connections. */
struct link_end {
	struct cluster_keys *keys;
	struct link_hello self;                 /* name, node, epoch, life */
	struct stream stream;
	enum link_tls tls;                      /* of a node, for its next connections; a server does as the node asks */
};

struct link;

struct link_events {
	/* The other side has proved the key.  Returns the end that belongs to it, with its stream; NULL: refused.  `self` of the server. */
	struct link_end *(*hello)(void *owner, const struct link_hello *other);
	/* From now on link_send() works.  What the other side has not received of the stream is sent by itself. */
	void (*ready)(void *owner, struct link *link, const struct link_hello *other);
	void (*message)(void *owner, const struct link_hello *other, const struct cfs_message *message);
	/* Called once.  The link must not be used any more.  why: a sentence for the log. */
	void (*closed)(void *owner, struct link *link, const char *why);
	/* Only a server: the link that a new lane belongs to; NULL: refused.  For the owner, the lane is `closed` in either case. */
	struct link *(*lane)(void *owner, const struct link_hello *other);
};

/* The server's side of an accepted connection. */
struct link *link_accept(uv_stream_t *listener, struct cluster_keys *keys, const struct link_events *events, void *owner);
/* The node's side. */
struct link *link_connect(uv_loop_t *loop, const struct sockaddr *address, struct link_end *end, const struct link_events *events, void *owner);
/* The node's side, after `ready`.  Does nothing while the lane with this number exists. */
void link_add_lane(struct link *link, size_t number, const struct sockaddr *address);
void link_close(struct link *link, const char *why);
/* Sends a message of the stream of its end.  One with `can_wait` may be held until the next one, at most for a second. */
void link_send(struct link *link, const struct stream_message *message);

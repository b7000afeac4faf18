/* The state of a server, of its connections and of their calls.  Private to this folder. */
#pragma once
#include "base/door.h"
#include "base/quota.h"
#include "base/shapes/daemons.h"
#include "base/varlink/link.h"

struct conn;

struct vl_call {
	struct conn *conn; /* NULL: the client has disconnected, and the call has no on_close */
	struct vl_peer peer;
	const struct varlink_call *request;
	void (*on_close)(struct vl_call *call, void *ctx);
	void *on_close_ctx;
};

struct conn {
	struct link link; /* must be first: a pointer to link is cast to its conn */
	struct vl_server *server;
	struct conn *prev, *next;
	struct vl_peer peer;
	struct vl_call *call;	    /* open, or NULL */
	const struct vl_list *list; /* list that is being sent as the answer; else NULL */
	void *list_ctx;
	bool streams;	 /* each item of the list is a reply, and the list has no end */
	bool list_begun; /* at least one item was written */
	struct quota_user *user;
	size_t held; /* unread bytes that are charged to the user */
	bool rests;  /* paused, because the user is over the quota */
};

struct entrance {
	struct vl_server *server;
	struct door door;
	uv_poll_t poll;
	struct quota_user *crowd; /* the time for accepting connections is charged to it */
	bool rests;		  /* paused, because accepting connections has taken too much time */
};

struct vl_server {
	struct vl_server_config config;
	uv_loop_t *loop;
	struct entrance entrances[VL_ENTRANCES];
	struct conn *conns;
	size_t conn_count;
	struct quota *quota;
	bool draining;		    /* accepts no more connections */
	uv_timer_t rest;	    /* wakes up resting connections */
	unsigned handles;	    /* open libuv handles */
	void (*drained)(void *ctx); /* called when the last client has gone; may be NULL */
	void *drained_ctx;
};

/* replies.c */
void call_free(struct vl_call *call);
void conn_end_list(struct conn *conn);
void conn_send_piece(struct conn *conn);
void conn_send_replies(struct conn *conn);

/* roles.c */
void roles_follow_groups(struct names *names);
/* Called for each request, because the groups may have changed or become known since the client has
 * connected. */
void conn_learn_role(struct conn *conn);

/* server.c */
void entrance_listen(struct entrance *e);

/* quotas.c */
void conn_set_held(struct conn *conn, size_t bytes);
/* True: the user has used up the share of time; a timer will call server_wake(). */
bool server_must_rest(struct vl_server *server, const struct quota_user *user);
/* An answer that has begun continues even if the user holds too much memory, because reading it frees memory.
 */
bool conn_must_rest(struct conn *conn);
void conn_spent(struct link *link, uint64_t began_ns);

/* dispatch.c */
void call_dispatch(struct vl_call *call, struct vl_server *server);

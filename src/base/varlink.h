/* The Varlink protocol (https://varlink.org): JSON objects, each ended by a NUL byte, over a Unix stream socket.
 * A server and an asynchronous client on a libuv loop, and a blocking client with a deadline for commands and libraries.
 * The server identifies callers only by SO_PEERCRED. */
#pragma once
#include <jansson.h>
#include <sys/types.h>
#include <uv.h>

#include "base/buf.h"
#include "base/err.h"
#include "base/names.h"

#define VL_MESSAGE_MAX (16u << 20)      /* a longer message ends the connection */
#define VL_REQUEST_MAX (64u << 10)      /* the same limit for requests of callers with the role VL_READ */
/* For the limits of connections, time and memory of each user see base/quota.h. */

/* Errors of the server itself; both end the connection. */
#define VL_TOO_MANY "org.parhelion.TooManyConnections"
#define VL_TOO_LONG "org.parhelion.RequestTooLong"

/* ---- server ---- */
enum vl_role { VL_READ, VL_OPERATE, VL_ADMIN, VL_ROLE_COUNT };

/* has_role: it is root, the manager, or in the group of a role.  That includes "cluster-read", which gives no more than VL_READ. */
struct vl_peer { uid_t uid; gid_t gid; pid_t pid; enum vl_role role; bool has_role; };

struct vl_server;
struct vl_call;                         /* one request that waits for its reply; owned by the server */

struct vl_method {
	const char  *name;              /* full: "org.parhelion.Pmf.Start"; NULL: any */
	enum vl_role role;              /* the lowest role that may call it; others get org.varlink.service.PermissionDenied */
	void       (*fn)(struct vl_call *call, json_t *params, void *ctx);      /* params borrowed, never NULL */
};

/* A server listens on two sockets.  Clients that run as root use the second one automatically. */
enum vl_entrance { VL_FOR_ALL, VL_FOR_ROOT, VL_ENTRANCES };
#define VL_ROOT_SUFFIX ".root"          /* added to the path for the second socket */

struct vl_server_config {
	const char *path;               /* an old socket file is removed; the parent directory is created with mode 0755 */
	mode_t      mode;               /* of the socket: 0666 if all users may read state */
	int         listen_fds[VL_ENTRANCES];   /* listening sockets to take over, e.g. from vl_server_leave() before exec; 0: none */
	const char *product;            /* for org.varlink.service.GetInfo, which the server answers itself */
	const char *interface;          /* name for GetInfo / GetInterfaceDescription */
	const char *description;        /* the interface definition, varlink syntax */
	const struct vl_method *methods;
	size_t      method_count;
	void       *ctx;
	struct names *names;            /* for the groups of the roles; NULL: only root has more than VL_READ */
};

/* Roles: uid 0 has VL_ADMIN, the group "cluster-admin" VL_ADMIN, the group "cluster-operate" VL_OPERATE, and all others VL_READ. */
int  vl_server_new(uv_loop_t *loop, const struct vl_server_config *config, struct vl_server **ret, struct err *err);
void vl_server_free(struct vl_server *server);          /* closes all connections and runs on_close of open calls; NULL is fine */
/* Hands the listening sockets over to another program.  The server accepts no more connections, and will not remove the socket files when it
 * is freed.  New clients wait until the other program accepts them.  The caller owns the descriptors.  Negative errno. */
int  vl_server_leave(struct vl_server *server, int ret_fds[VL_ENTRANCES]);
size_t vl_server_idle(const struct vl_server *server);  /* connections without an open call; a request may still be on its way */

/* Accepts no more clients, and calls fn once when the last one has disconnected, or at once if there is none.  Disconnects only the
 * readers of streams. */
void vl_server_drain(struct vl_server *server, void (*fn)(void *ctx), void *ctx);

/* The final reply; the call is invalid afterwards.  Takes over params, which may be NULL (empty). */
void vl_reply(struct vl_call *call, json_t *params);
/* One of several replies to a call with "more"; asserts that the call has it. */
void vl_reply_continues(struct vl_call *call, json_t *params);
/* error: "org.parhelion.Pmf.TagExists".  params (taken, may be NULL) should hold "message" for people. */
void vl_error(struct vl_call *call, const char *error, json_t *params);
void vl_error_text(struct vl_call *call, const char *error, const char *fmt, ...) _printf_(3, 4);
/* A long final reply: {..., key: [item, item, ...]}.  It is made and sent piece by piece, as fast as the client reads, so it does not block
 * the loop and needs little memory.  params (taken, may be NULL): the other members of the reply. */
struct vl_list {
	/* Appends the JSON text of the next item to out.  It may append nothing; then it is called again.  False: this was the last item.
	 * One call must not take more than about a millisecond. */
	bool (*next)(void *ctx, struct buf *out);
	void (*done)(void *ctx);        /* runs once, after the last item or when the client has gone */
};
void vl_reply_list(struct vl_call *call, json_t *params, const char *key, const struct vl_list *list, void *ctx);
/* Replies without end to a call with "more".  They are made only as fast as the client reads, and within the quota of its user.  list.next
 * appends the JSON text of the parameters of one reply.  False: it has appended nothing, and is called again after vl_stream_wake().
 * list.done runs when the client has gone; the call is invalid then. */
void vl_reply_stream(struct vl_call *call, const struct vl_list *list, void *ctx);
void vl_stream_wake(struct vl_call *call);
const struct vl_peer *vl_call_peer(const struct vl_call *call);
/* has_role of the peer.  A long call may have begun before the name service told the ids of the groups, so this looks again. */
bool vl_call_has_role(const struct vl_call *call);
const char *vl_call_method(const struct vl_call *call);         /* the name in the table of methods */
bool vl_call_more(const struct vl_call *call);
bool vl_call_oneway(const struct vl_call *call);
/* fn runs if the client disconnects before the final reply; the call is invalid after fn. */
void vl_call_on_close(struct vl_call *call, void (*fn)(struct vl_call *call, void *ctx), void *ctx);

/* ---- asynchronous client ---- */
struct vl_client;
/* error NULL: success.  params borrowed, never NULL.  error "org.parhelion.Disconnected": the server has closed the connection. */
typedef void (*vl_reply_fn)(void *ctx, const char *error, json_t *params, bool continues);

/* Connects at once (a Unix socket does not block); negative errno if no server listens. */
int  vl_client_new(uv_loop_t *loop, const char *path, struct vl_client **ret, struct err *err);
/* params taken, may be NULL.  Replies come in the order of the calls.  After a disconnect every open call gets its error
 * once, then on_disconnect (may be NULL) runs; freeing the client inside callbacks is allowed. */
void vl_client_call(struct vl_client *client, const char *method, json_t *params, bool more, vl_reply_fn fn, void *ctx);
void vl_client_on_disconnect(struct vl_client *client, void (*fn)(void *ctx), void *ctx);
void vl_client_free(struct vl_client *client);          /* open calls get no reply; NULL is fine */

/* ---- blocking client: commands and libraries; no libuv inside; thread-safe per connection object ---- */
struct vl_conn;
int  vl_conn_open(const char *path, int timeout_ms, struct vl_conn **ret, struct err *err);
void vl_conn_close(struct vl_conn *conn);
int  vl_conn_fd(const struct vl_conn *conn);            /* for poll(2); readable when a reply may be there */
/* Returns 0 even if the server has closed the connection: vl_conn_recv() reports the reason. */
int  vl_conn_send(struct vl_conn *conn, const char *method, json_t *params /* taken */, bool more, struct err *err);
/* -ETIMEDOUT: no reply within timeout_ms (-1: no limit).  -EREMOTEIO: the server returned an error: *ret_error is its name (caller frees),
 * *ret_params its parameters, err->text its "message".  The caller decrefs *ret_params, both of a reply and of an error.  On any other failure
 * it is untouched. */
int  vl_conn_recv(struct vl_conn *conn, int timeout_ms, json_t **ret_params, char **ret_error, bool *ret_continues,
		  struct err *err);
/* open + send + recv + close.  ret_params, ret_error may be NULL. */
int  vl_call_sync(const char *path, const char *method, json_t *params /* taken */, int timeout_ms, json_t **ret_params,
		  char **ret_error, struct err *err);

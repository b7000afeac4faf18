/* The asynchronous client. */
#include "base/varlink.h"

#include <errno.h>

#include "base/shapes/daemons.h"
#include "base/varlink/link.h"
#include "base/varlink_wire.h"

struct pending {
	struct pending *next; /* must be first: client_fail_open() casts tail to the last pending call */
	vl_reply_fn fn;
	void *ctx;
};

struct vl_client {
	struct link link;	      /* must be first: a pointer to link is cast to its client */
	struct pending *head, **tail; /* open calls, oldest first */
	void (*on_disconnect)(void *ctx);
	void *on_disconnect_ctx;
};

static void client_deliver(struct vl_client *client, const char *error, json_t *params, bool continues)
{
	struct pending *p = client->head;
	json_t *none = params ? NULL : json_object();

	if (!continues) {
		client->head = p->next;
		if (!client->head)
			client->tail = &client->head;
	}
	if (p->fn)
		p->fn(p->ctx, error, params ? params : none, continues);
	if (!continues)
		free(p);
	json_decref(none);
}

static void client_fail_open(struct vl_client *client)
{
	for (struct pending *last = (struct pending *)client->tail; client->head && !client->link.freeing;) {
		bool end = client->head == last; /* calls that a callback adds are handled from the loop */

		client_deliver(client, "org.parhelion.Disconnected", NULL, false);
		if (end)
			break;
	}
}

static void client_process(struct link *link)
{
	struct vl_client *client = (struct vl_client *)link;
	json_t *message;
	int r = 0;

	if (link->closed) {
		client_fail_open(client); /* the calls that were made after the disconnect */
		return;
	}
	while (!link->closed && !link->doomed && (r = vl_link_take(link, &message)) > 0) {
		if (!client->head) {
			json_decref(message);
			r = -EBADMSG; /* a reply without a call */
			break;
		}
		_cleanup_shape_ const struct varlink_reply *reply = varlink_reply_read(message);

		client_deliver(client, reply->has.error ? reply->error : NULL, reply->parameters,
			       !reply->has.error && reply->continues);
		json_decref(message);
	}
	if (r < 0)
		vl_link_lost(link);
}

static void client_gone(struct link *link)
{
	struct vl_client *client = (struct vl_client *)link;

	client_fail_open(client);
	if (!link->freeing && client->on_disconnect)
		client->on_disconnect(client->on_disconnect_ctx);
}

static void client_release(struct link *link)
{
	struct vl_client *client = (struct vl_client *)link;

	for (struct pending *p = client->head, *next; p; p = next) {
		next = p->next;
		free(p);
	}
	free(client);
}

static const struct link_ops client_ops = { client_process, client_gone, client_release, NULL };

int vl_client_new(uv_loop_t *loop, const char *path, struct vl_client **ret, struct err *err)
{
	_cleanup_close_ int fd = -1;
	struct vl_client *client;
	int r;

	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return err_set(err, -errno, "cannot make a socket: %s", strerror(errno));
	/* EAGAIN: the server is alive but its backlog is full; the caller's retry policy decides. */
	r = vl_wire_connect(fd, path, err);
	if (r < 0)
		return r;
	client = xcalloc(1, sizeof *client);
	client->tail = &client->head;
	vl_link_init(&client->link, loop, TAKE_FD(fd), &client_ops);
	*ret = client;
	return 0;
}

void vl_client_call(struct vl_client *client, const char *method, json_t *params, bool more, vl_reply_fn fn,
		    void *ctx)
{
	struct pending *p = xcalloc(1, sizeof *p);
	json_t *request = json_object();

	ju_set_str(request, "method", method);
	ju_set_new(request, "parameters", params ? params : json_object());
	if (more)
		ju_set_bool(request, "more", true);
	p->fn = fn;
	p->ctx = ctx;
	*client->tail = p;
	client->tail = &p->next;
	if (client->link.closed)
		vl_link_soon(&client->link); /* the loop reports the error, as for a lost reply */
	vl_link_send(&client->link, request);
}

void vl_client_on_disconnect(struct vl_client *client, void (*fn)(void *ctx), void *ctx)
{
	client->on_disconnect = fn;
	client->on_disconnect_ctx = ctx;
}

void vl_client_free(struct vl_client *client)
{
	if (client)
		vl_link_free(&client->link);
}

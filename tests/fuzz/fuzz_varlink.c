/* libFuzzer target: a Varlink server must survive any bytes of a client, and answer only with JSON objects.
 */
#include <errno.h>
#include <stdio.h>

#include "base/varlink.h"
#include "base/varlink_wire.h"
#include "stream_peer.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static char folder[] = "/tmp/fuzz-varlink-XXXXXX", *path;
static struct vl_server *server;

static void echo(struct vl_call *call, json_t *params, void *ctx)
{
	if (vl_call_more(call))
		vl_reply_continues(call, json_incref(params));
	vl_reply(call, json_incref(params));
}

static bool next_item(void *ctx, struct buf *out)
{
	buf_puts(out, "1");
	return --*(int *)ctx > 0;
}

static void list(struct vl_call *call, json_t *params, void *ctx)
{
	static const struct vl_list items = { next_item, free };
	int *left = xcalloc(1, sizeof *left);

	*left = 3;
	vl_reply_list(call, json_incref(params), "items", &items, left);
}

static void end_server(void)
{
	vl_server_free(server);
	(void)uv_run(uv_default_loop(), UV_RUN_DEFAULT);
	(void)rmdir(folder);
}

static void start_server(void)
{
	static const struct vl_method methods[] = { { "t.Echo", VL_READ, echo },
						    { "t.List", VL_READ, list } };
	struct vl_server_config config = { .mode = 0600,
					   .product = "fuzz",
					   .interface = "t",
					   .description = "interface t",
					   .methods = methods,
					   .method_count = ARRAY_SIZE(methods) };

	assert(mkdtemp(folder));
	config.path = path = xasprintf("%s/socket", folder);
	assert(vl_server_new(uv_default_loop(), &config, &server, NULL) == 0);
	assert(atexit(end_server) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
	_cleanup_(buf_done) struct buf replies = { 0 };

	if (!server)
		start_server();
	assert(vl_wire_connect(fd, path, NULL) == 0);
	peer_talk(fd, data, size, &replies);
	for (size_t at = 0; at < replies.len && memchr(replies.s + at, 0, replies.len - at);
	     at += strlen(replies.s + at) + 1) {
		json_t *reply = vl_wire_parse(replies.s + at, strlen(replies.s + at));

		assert(reply);
		json_decref(reply);
	}
	return 0;
}

/* Varlink: answers of the server to given bytes, and both clients with this server. */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/quota.h"
#include "base/varlink.h"

static struct fixture {
	uv_loop_t         loop;
	struct vl_server *server;
	char              dir[64], path[96];
	struct vl_call   *held, *watched;       /* calls kept open by Hold and Watch */
	int               holds, closes;
	int               next_item, lists_done;
} fx;

static void on_closed(struct vl_call *call, void *ctx)
{
	struct vl_call **slot = ctx;

	assert_ptr_equal(*slot, call);
	*slot = NULL;
	fx.closes++;
}

static void call_echo(struct vl_call *call, json_t *params, void *ctx)
{
	vl_reply(call, json_incref(params));
}

static void call_hold(struct vl_call *call, json_t *params, void *ctx)
{
	fx.held = call;
	fx.holds++;
	if (!ju_bool(params, "careless", false))
		vl_call_on_close(call, on_closed, &fx.held);
}

static void call_count(struct vl_call *call, json_t *params, void *ctx)
{
	if (!vl_call_more(call)) {
		vl_error(call, "org.varlink.service.ExpectedMore", NULL);
		return;
	}
	for (int i = 0; i < 3; i++)
		vl_reply_continues(call, ju_pack("{s:i}", "n", i));
	vl_reply(call, ju_pack("{s:i}", "n", 3));
}

static void call_watch(struct vl_call *call, json_t *params, void *ctx)
{
	fx.watched = call;
	vl_call_on_close(call, on_closed, &fx.watched);
}

static void call_fail(struct vl_call *call, json_t *params, void *ctx)
{
	vl_error_text(call, "org.test.T.Broken", "it is %s", "broken");
}

/* Lists numbers up to "n", each with 1000 blanks.  Some calls return no number. */
static int list_length;

static bool next_item(void *ctx, struct buf *out)
{
	if (fx.next_item % 7 != 3)
		buf_printf(out, "%1000d", fx.next_item);
	return ++fx.next_item < list_length;
}

static void list_done(void *ctx)
{
	fx.lists_done++;
}

static void call_list(struct vl_call *call, json_t *params, void *ctx)
{
	static const struct vl_list list = { next_item, list_done };

	fx.next_item = 0;
	list_length = (int)ju_int(params, "n", 0);
	vl_reply_list(call, ju_bool(params, "beside", false) ? ju_pack("{si}", "beside", 1) : NULL, "items", &list, NULL);
}

static const struct vl_method methods[] = {
	{ "org.test.T.Echo", VL_READ, call_echo },      { "org.test.T.Hold", VL_READ, call_hold },
	{ "org.test.T.Count", VL_READ, call_count },    { "org.test.T.Watch", VL_READ, call_watch },
	{ "org.test.T.Fail", VL_READ, call_fail },      { "org.test.T.Admin", VL_ADMIN, call_echo },
	{ "org.test.T.List", VL_READ, call_list },
};

static int setup(void **state)
{
	struct err err = { 0 };

	memset(&fx, 0, sizeof fx);
	strcpy(fx.dir, "/tmp/test-varlink.XXXXXX");
	assert_non_null(mkdtemp(fx.dir));
	(void)snprintf(fx.path, sizeof fx.path, "%s/run/x.sock", fx.dir);
	assert_int_equal(uv_loop_init(&fx.loop), 0);
	assert_int_equal(vl_server_new(&fx.loop,
				       &(struct vl_server_config) { .path = fx.path, .mode = 0666, .product = "Test",
								    .interface = "org.test.T", .description = "interface org.test.T\n",
								    .methods = methods,
								    .method_count = ARRAY_SIZE(methods) },
				       &fx.server, &err), 0);
	return 0;
}

static int teardown(void **state)
{
	struct stat st;

	vl_server_free(fx.server);
	uv_run(&fx.loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&fx.loop), 0);
	assert_int_equal(stat(fx.path, &st), -1);       /* it removes its own socket file */
	strrchr(fx.path, '/')[0] = '\0';
	rmdir(fx.path);
	rmdir(fx.dir);
	return 0;
}

static int raw_connect(void)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	strcpy(a.sun_path, fx.path);
	assert_int_equal(connect(fd, (struct sockaddr *)&a, sizeof a), 0);
	return fd;
}

/* Connects as an ordinary user.  Only root can run this. */
static int raw_connect_as(uid_t uid)
{
	int fd;

	chmod(fx.dir, 0755);
	assert_int_equal(seteuid(uid), 0);
	fd = raw_connect();
	assert_int_equal(seteuid(0), 0);
	return fd;
}

/* One turn of the loop.  On a busy machine the server uses up its quota of time and rests; its only timer ends the rest. */
static void turn(void)
{
	uv_run(&fx.loop, UV_RUN_NOWAIT);
	while (uv_backend_timeout(&fx.loop) > 0)
		uv_run(&fx.loop, UV_RUN_ONCE);
}

static void spin(void)
{
	for (int i = 0; i < 10; i++)
		turn();
}

/* Returns all output of the server so far, with '|' for NUL, and "EOF" at the end if it closed the connection. */
static const char *raw_read(int fd)
{
	static char text[4096];
	size_t len = 0;

	spin();
	for (;;) {
		ssize_t n = read(fd, text + len, sizeof text - 8 - len);

		if (n <= 0) {
			for (size_t i = 0; i < len; i++)
				if (!text[i])
					text[i] = '|';
			strcpy(text + len, n == 0 || errno == ECONNRESET ? "EOF" : "");
			return text;
		}
		len += (size_t)n;
	}
}

/* Like raw_read(), but waits longer, because users who have reached their limit must wait. */
static const char *raw_wait(int fd)
{
	const char *text;

	while (!*(text = raw_read(fd)))
		uv_run(&fx.loop, UV_RUN_ONCE);
	return text;
}

#define M(s) s "\0"
static const struct { const char *what, *send; size_t len; const char *want; } wire[] = {
#define ROW(what, send, want) { what, send, sizeof send - 1, want }
	ROW("echo", M("{\"method\":\"org.test.T.Echo\",\"parameters\":{\"a\":1}}"), "{\"parameters\":{\"a\":1}}|"),
	ROW("no parameters", M("{\"method\":\"org.test.T.Echo\"}"), "{\"parameters\":{}}|"),
	ROW("half a message", "{\"method\":\"org.test.T.Echo\"}", ""),
	ROW("pipelined, in order", M("{\"method\":\"org.test.T.Echo\",\"parameters\":{\"a\":1}}")
	    M("{\"method\":\"org.test.T.Fail\"}") M("{\"method\":\"org.test.T.Echo\",\"parameters\":{\"a\":3}}"),
	    "{\"parameters\":{\"a\":1}}|{\"error\":\"org.test.T.Broken\",\"parameters\":{\"message\":\"it is broken\"}}|"
	    "{\"parameters\":{\"a\":3}}|"),
	ROW("oneway gets nothing", M("{\"method\":\"org.test.T.Echo\",\"oneway\":true}")
	    M("{\"method\":\"org.test.T.Fail\",\"oneway\":true}") M("{\"method\":\"org.test.T.Echo\"}"),
	    "{\"parameters\":{}}|"),
	ROW("more", M("{\"method\":\"org.test.T.Count\",\"more\":true}"),
	    "{\"parameters\":{\"n\":0},\"continues\":true}|{\"parameters\":{\"n\":1},\"continues\":true}|"
	    "{\"parameters\":{\"n\":2},\"continues\":true}|{\"parameters\":{\"n\":3}}|"),
	ROW("more was expected", M("{\"method\":\"org.test.T.Count\"}"),
	    "{\"error\":\"org.varlink.service.ExpectedMore\",\"parameters\":{}}|"),
	ROW("unknown method", M("{\"method\":\"org.test.T.Nix\"}"),
	    "{\"error\":\"org.varlink.service.MethodNotFound\",\"parameters\":{\"method\":\"org.test.T.Nix\"}}|"),
	ROW("unknown interface", M("{\"method\":\"org.other.Nix\"}"),
	    "{\"error\":\"org.varlink.service.InterfaceNotFound\",\"parameters\":{\"interface\":\"org.other\"}}|"),
	ROW("bad parameters", M("{\"method\":\"org.test.T.Echo\",\"parameters\":[]}"),
	    "{\"error\":\"org.varlink.service.InvalidParameter\",\"parameters\":{\"parameter\":\"parameters\"}}|"),
	ROW("description", M("{\"method\":\"org.varlink.service.GetInterfaceDescription\",\"parameters\":{\"interface\":"
	    "\"org.test.T\"}}"), "{\"parameters\":{\"description\":\"interface org.test.T\\n\"}}|"),
	ROW("no such description", M("{\"method\":\"org.varlink.service.GetInterfaceDescription\",\"parameters\":"
	    "{\"interface\":\"x\"}}"),
	    "{\"error\":\"org.varlink.service.InterfaceNotFound\",\"parameters\":{\"interface\":\"x\"}}|"),
	ROW("not JSON", M("hello"), "EOF"),
	ROW("not an object", M("[1]"), "EOF"),
	ROW("empty message", M(""), "EOF"),
	ROW("no method", M("{\"parameters\":{}}"), "EOF"),
	ROW("reply, then nonsense", M("{\"method\":\"org.test.T.Echo\"}") M("x"), "{\"parameters\":{}}|EOF"),
};

static void test_wire(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(wire); i++) {
		int fd = raw_connect();

		assert_int_equal(send(fd, wire[i].send, wire[i].len, 0), wire[i].len);
		if (!streq(raw_read(fd), wire[i].want))
			fail_msg("%s", wire[i].what);
		close(fd);
	}
}

/* The same bytes, sent one by one, must give the same answers. */
static void test_wire_split(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(wire); i++) {
		int fd = raw_connect();

		for (size_t k = 0; k < wire[i].len; k++) {
			(void)send(fd, wire[i].send + k, 1, MSG_NOSIGNAL);      /* the server may have closed it already */
			turn();
		}
		assert_string_equal(raw_read(fd), wire[i].want);
		close(fd);
	}
}

static void test_strict_order(void **state)
{
	static const char two[] = "{\"method\":\"org.test.T.Hold\"}\0{\"method\":\"org.test.T.Hold\"}";
	int fd = raw_connect();

	assert_int_equal(send(fd, two, sizeof two, 0), sizeof two);
	assert_string_equal(raw_read(fd), "");
	assert_int_equal(fx.holds, 1);          /* the second waits for the first one's reply */
	vl_reply(fx.held, ju_pack("{s:i}", "n", 1));
	assert_int_equal(fx.holds, 1);          /* and is not handled inside vl_reply() */
	assert_string_equal(raw_read(fd), "{\"parameters\":{\"n\":1}}|");
	assert_int_equal(fx.holds, 2);
	close(fd);
	spin();
	assert_int_equal(fx.closes, 1);
	assert_null(fx.held);
}

static void test_careless_owner(void **state)
{
	static const char hold[] = "{\"method\":\"org.test.T.Hold\",\"parameters\":{\"careless\":true}}";
	int fd = raw_connect();

	assert_int_equal(send(fd, hold, sizeof hold, 0), sizeof hold);
	spin();
	close(fd);
	spin();
	assert_int_equal(vl_call_peer(fx.held)->uid, getuid());
	vl_reply(fx.held, NULL);                /* the client is gone, but the call is still valid */
}

static void test_reader_that_does_not_read(void **state)
{
	static const char watch[] = "{\"method\":\"org.test.T.Watch\",\"more\":true}";
	_cleanup_free_ char *big = calloc(1, (1 << 20) + 1);
	int fd = raw_connect(), sent = 0;

	memset(big, 'x', 1 << 20);
	assert_int_equal(send(fd, watch, sizeof watch, 0), sizeof watch);
	spin();
	assert_non_null(fx.watched);
	for (; sent < 40; sent++)               /* invariant: no callback from inside the reply */
		vl_reply_continues(fx.watched, ju_pack("{s:s}", "x", big));
	assert_non_null(fx.watched);
	spin();
	assert_null(fx.watched);
	close(fd);
}

static void test_too_long(void **state)
{
	_cleanup_free_ char *big = malloc(1 << 20);
	int fd = raw_connect();
	size_t sent = 0;

	memset(big, ' ', 1 << 20);
	size_t max = getuid() == 0 ? VL_MESSAGE_MAX : VL_REQUEST_MAX;

	while (sent < max + (8u << 20)) {
		ssize_t n = send(fd, big, 1 << 20, MSG_NOSIGNAL);

		if (n < 0 && errno != EAGAIN)
			break;
		sent += n > 0 ? (size_t)n : 0;
		spin();
	}
	assert_true(sent >= max && sent < max + (4u << 20));
	close(fd);
}

#define TOO_LONG "{\"error\":\"org.parhelion.RequestTooLong\",\"parameters\":{\"message\":\"the request is longer than 65536 bytes, " \
		 "which is the limit for this user\"}}|EOF"

/* For users who may only read, the limit is the same for complete and incomplete requests, sent at once or in parts. */
static void test_too_long_for_a_reader(void **state)
{
	static const struct { size_t blanks; bool complete; const char *want; } rows[] = {
		{ VL_REQUEST_MAX - 100, true, "{\"parameters\":{}}|" }, { VL_REQUEST_MAX, true, TOO_LONG },
		{ VL_REQUEST_MAX * 2, false, TOO_LONG },
	};
	static const char echo[] = "{\"method\":\"org.test.T.Echo\"}";
	_cleanup_free_ char *text = malloc(2 * VL_REQUEST_MAX + sizeof echo);

	if (getuid() != 0)
		skip();
	memset(text, ' ', 2 * VL_REQUEST_MAX);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		int fd = raw_connect_as(65534);

		memcpy(text + rows[i].blanks, echo, sizeof echo);
		assert_true(send(fd, text, rows[i].blanks + (rows[i].complete ? sizeof echo : 0), 0) > 0);
		assert_string_equal(raw_wait(fd), rows[i].want);
		close(fd);
		memset(text, ' ', 2 * VL_REQUEST_MAX);
	}
}

static void test_one_user_leaves_room(void **state)
{
	static const char echo[] = "{\"method\":\"org.test.T.Echo\"}";
	int fds[QUOTA_USER_CLIENTS + 1], others[2];

	if (getuid() != 0)
		skip();
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		fds[i] = raw_connect_as(65534);
	assert_non_null(strstr(raw_wait(fds[QUOTA_USER_CLIENTS]), "org.parhelion.TooManyConnections"));
	assert_string_equal(raw_read(fds[0]), "");
	others[0] = raw_connect_as(65533);
	others[1] = raw_connect();
	for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
		assert_int_equal(send(others[i], echo, sizeof echo, 0), sizeof echo);
		assert_string_equal(raw_wait(others[i]), "{\"parameters\":{}}|");
		close(others[i]);
	}
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		close(fds[i]);
}

/* Reads the complete answer in chunks of the given size. */
static json_t *read_list(int fd, size_t part)
{
	struct buf text = { 0 };
	_cleanup_free_ char *chunk = malloc(part);
	json_t *answer;

	/* The server lets an ordinary user wait when it has used its share of time. */
	for (int64_t end_ms = monotonic_ms() + 60000; monotonic_ms() < end_ms && (!text.len || text.s[text.len - 1]);) {
		ssize_t n = read(fd, chunk, part);

		if (n > 0)
			buf_add(&text, chunk, (size_t)n);
		uv_run(&fx.loop, UV_RUN_NOWAIT);
	}
	answer = json_loads(text.s, 0, NULL);
	buf_done(&text);
	assert_non_null(answer);
	return answer;
}

static void test_list(void **state)
{
	static const struct { int n; bool beside; size_t items, part; } rows[] = {
		{ 0, false, 1, 4096 }, { 1, true, 1, 4096 }, { 4, true, 3, 100 }, { 3000, false, 2571, 4096 }, { 3000, true, 2571, 1 << 20 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *call = xasprintf("{\"method\":\"org.test.T.List\",\"parameters\":{\"n\":%d,\"beside\":%s}}",
						      rows[i].n, rows[i].beside ? "true" : "false");
		int fd = raw_connect();
		json_t *answer, *params;

		assert_int_equal(send(fd, call, strlen(call) + 1, 0), strlen(call) + 1);
		answer = read_list(fd, rows[i].part);
		params = ju_obj(answer, "parameters");
		assert_int_equal(json_array_size(ju_arr(params, "items")), rows[i].items);
		assert_int_equal(ju_int(params, "beside", 0), rows[i].beside);
		assert_int_equal(fx.lists_done, i + 1);
		json_decref(answer);
		assert_int_equal(send(fd, wire[0].send, wire[0].len, 0), wire[0].len);
		assert_string_equal(raw_read(fd), wire[0].want);        /* the connection still works */
		close(fd);
	}
}

static void test_list_that_nobody_reads(void **state)
{
	static const char call[] = "{\"method\":\"org.test.T.List\",\"parameters\":{\"n\":1000000}}",
			  oneway[] = "{\"method\":\"org.test.T.List\",\"oneway\":true}";
	int fd = raw_connect();

	assert_int_equal(send(fd, call, sizeof call, 0), sizeof call);
	for (int i = 0; i < 1000; i++)
		uv_run(&fx.loop, UV_RUN_NOWAIT);
	assert_in_range(fx.next_item, 1, 1000);                 /* only as many items as fit into the socket, not a million */
	assert_int_equal(fx.lists_done, 0);
	close(fd);
	spin();
	assert_int_equal(fx.lists_done, 1);
	fd = raw_connect();
	assert_int_equal(send(fd, oneway, sizeof oneway, 0), sizeof oneway);
	spin();
	assert_int_equal(fx.lists_done, 2);
	close(fd);
}

/* A client with many requests waits between them, so that other clients get their turn. */
static void test_one_request_a_turn(void **state)
{
	static const char echo[] = "{\"method\":\"org.test.T.Echo\"}";
	int first = raw_connect(), second = raw_connect();
	char many[1000 * sizeof echo], answers[65536], byte;

	for (size_t i = 0; i < sizeof many; i += sizeof echo)
		memcpy(many + i, echo, sizeof echo);
	spin();
	assert_int_equal(send(first, many, sizeof many, 0), sizeof many);
	uv_run(&fx.loop, UV_RUN_NOWAIT);
	assert_int_equal(send(second, echo, sizeof echo, 0), sizeof echo);
	for (int i = 0; i < 3; i++)
		uv_run(&fx.loop, UV_RUN_NOWAIT);
	assert_int_equal(read(second, &byte, 1), 1);
	assert_in_range(read(first, answers, sizeof answers), 1, 200);
	close(first);
	close(second);
}

static void test_socket_for_root(void **state)
{
	_cleanup_free_ char *path = xasprintf("%s" VL_ROOT_SUFFIX, fx.path);
	struct vl_client *client;
	struct stat st;
	struct err err;

	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);
	if (getuid() != 0)
		skip();
	assert_int_equal(unlink(fx.path), 0);                   /* root has its own socket */
	assert_int_equal(vl_client_new(&fx.loop, fx.path, &client, &err), 0);
	vl_client_free(client);
	spin();
}

static void test_roles(void **state)
{
	static const char admin[] = "{\"method\":\"org.test.T.Admin\"}";
	int fd;

	if (getuid() != 0)
		skip();
	fd = raw_connect();
	assert_int_equal(send(fd, admin, sizeof admin, 0), sizeof admin);
	assert_string_equal(raw_read(fd), "{\"parameters\":{}}|");
	close(fd);
	chmod(fx.dir, 0755);
	assert_int_equal(seteuid(65534), 0);
	fd = raw_connect();
	assert_int_equal(seteuid(0), 0);
	assert_int_equal(send(fd, admin, sizeof admin, 0), sizeof admin);
	assert_string_equal(raw_read(fd), "{\"error\":\"org.varlink.service.PermissionDenied\",\"parameters\":"
					  "{\"message\":\"permission denied\"}}|");
	close(fd);
}

/* ---- asynchronous client ---- */

static struct { struct buf log; struct vl_client *client; bool free_in_reply; int disconnects; } ac;

static void *tag(const char *text)
{
	return (void *)(uintptr_t)text;         /* the context is not const, this one is only read */
}

static void on_reply(void *ctx, const char *error, json_t *params, bool continues)
{
	_cleanup_free_ char *text = ju_dump(params);

	buf_printf(&ac.log, "%s:%s%s%s ", (const char *)ctx, error ? error : "", text, continues ? "+" : "");
	if (ac.free_in_reply) {
		vl_client_free(ac.client);
		ac.free_in_reply = false;
	}
}

static void on_disconnect(void *ctx)
{
	ac.disconnects++;
	if (ac.disconnects == 1)                /* a call after the disconnect still gets an answer */
		vl_client_call(ac.client, "org.test.T.Echo", NULL, false, on_reply, tag("late"));
}

static void client_open(void)
{
	struct err err;

	memset(&ac, 0, sizeof ac);
	assert_int_equal(vl_client_new(&fx.loop, fx.path, &ac.client, &err), 0);
	vl_client_on_disconnect(ac.client, on_disconnect, NULL);
}

static void test_async_client(void **state)
{
	client_open();
	vl_client_call(ac.client, "org.test.T.Echo", ju_pack("{s:i}", "a", 1), false, on_reply, tag("1"));
	vl_client_call(ac.client, "org.test.T.Count", NULL, true, on_reply, tag("2"));
	vl_client_call(ac.client, "org.test.T.Fail", NULL, false, on_reply, tag("3"));
	spin();
	assert_string_equal(ac.log.s, "1:{\"a\":1} 2:{\"n\":0}+ 2:{\"n\":1}+ 2:{\"n\":2}+ 2:{\"n\":3} "
				      "3:org.test.T.Broken{\"message\":\"it is broken\"} ");
	buf_done(&ac.log);
	vl_client_call(ac.client, "org.test.T.Hold", NULL, false, on_reply, tag("4"));
	vl_client_call(ac.client, "org.test.T.Echo", NULL, false, on_reply, tag("5"));
	spin();
	vl_server_free(fx.server);
	spin();
	assert_string_equal(ac.log.s, "4:org.parhelion.Disconnected{} 5:org.parhelion.Disconnected{} "
				      "late:org.parhelion.Disconnected{} ");
	assert_int_equal(ac.disconnects, 1);
	assert_int_equal(fx.closes, 1);
	vl_client_free(ac.client);
	buf_done(&ac.log);
	fx.server = NULL;
}

static void test_async_client_free_in_reply(void **state)
{
	client_open();
	ac.free_in_reply = true;
	vl_client_call(ac.client, "org.test.T.Count", NULL, true, on_reply, tag("1"));
	vl_client_call(ac.client, "org.test.T.Echo", NULL, false, on_reply, tag("2"));
	spin();
	assert_string_equal(ac.log.s, "1:{\"n\":0}+ ");
	buf_done(&ac.log);
}

static void test_async_client_nobody(void **state)
{
	struct vl_client *client;
	struct err err;

	assert_int_equal(vl_client_new(&fx.loop, "/tmp/no/such/socket", &client, &err), -ENOENT);
	assert_non_null(strstr(err.text, "/tmp/no/such/socket"));
}

/* ---- blocking client: it runs in a thread, the server in this one ---- */

static void *sync_thread(void *arg)
{
	struct vl_conn *conn;
	json_t *params = NULL;
	char *error = NULL;
	struct err err;
	bool continues;
	int n = 0;

	assert(vl_call_sync(fx.path, "org.test.T.Echo", ju_pack("{s:i}", "a", 7), 1000, &params, NULL, &err) == 0);
	assert(ju_int(params, "a", 0) == 7);
	json_decref(params);
	assert(vl_call_sync(fx.path, "org.test.T.Fail", NULL, 1000, &params, &error, &err) == -EREMOTEIO);
	assert(streq(error, "org.test.T.Broken") && streq(err.text, "it is broken"));
	assert(streq(ju_str(params, "message", ""), "it is broken"));
	json_decref(params);
	free(error);
	assert(vl_call_sync(fx.path, "org.test.T.Hold", NULL, 20, &params, NULL, &err) == -ETIMEDOUT);
	assert(vl_conn_open(fx.path, 1000, &conn, &err) == 0);
	assert(vl_conn_send(conn, "org.test.T.Count", NULL, true, &err) == 0);
	do {
		assert(vl_conn_recv(conn, 1000, &params, NULL, &continues, &err) == 0);
		assert(ju_int(params, "n", -1) == n++);
		json_decref(params);
	} while (continues);
	assert(n == 4);
	assert(vl_conn_recv(conn, 10, &params, NULL, &continues, &err) == -ETIMEDOUT);
	vl_conn_close(conn);
	assert(vl_call_sync("/tmp/no/such/socket", "x", ju_pack("{}"), 10, NULL, NULL, &err) == -ENOENT);
	uv_async_send(arg);
	return NULL;
}

static void on_thread_done(uv_async_t *async)
{
	uv_close((uv_handle_t *)async, NULL);
	uv_stop(async->loop);
}

static void test_sync_client(void **state)
{
	uv_async_t done;
	pthread_t thread;

	uv_async_init(&fx.loop, &done, on_thread_done);
	assert_int_equal(pthread_create(&thread, NULL, sync_thread, &done), 0);
	uv_run(&fx.loop, UV_RUN_DEFAULT);
	pthread_join(thread, NULL);
	spin();
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, setup, teardown)
	const struct CMUnitTest tests[] = {
		T(test_wire), T(test_wire_split), T(test_strict_order), T(test_careless_owner),
		T(test_reader_that_does_not_read), T(test_too_long), T(test_too_long_for_a_reader),
		T(test_one_user_leaves_room), T(test_list), T(test_list_that_nobody_reads), T(test_one_request_a_turn),
		T(test_socket_for_root), T(test_roles), T(test_async_client),
		T(test_async_client_free_in_reply), T(test_async_client_nobody), T(test_sync_client),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

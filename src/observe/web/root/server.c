#include "observe/web/root/server.h"

#include <errno.h>
#include <pwd.h>
#include <sys/stat.h>

#include "base/log.h"
#include "base/paths.h"
#include "observe/web/root/jobs.h"
#include "observe/web/web.h"

#define REQUEST_LINE_MAX (16 * WEB_BODY_MAX)    /* room for JSON escapes and headers */

static void on_request(void *ctx, const json_t *json)
{
	_cleanup_shape_ const struct web_request *request = web_request_read(json);
	struct server *server = ctx;

	broker_handle(server->broker, request);
}

static void on_channel_end(void *ctx)
{
	struct server *server = ctx;

	(void)uv_process_kill(server->process, SIGKILL);        /* usually it is dead already */
}

static void disconnect(struct server *server)
{
	(void)shutdown(server->listener, SHUT_RDWR);            /* frees the port, although webd-http may still have the socket */
	close(server->listener);
	broker_connect(server->broker, NULL);
	server->channel = channel_free(server->channel);
	server->process = NULL;
}

static void free_handle(uv_handle_t *handle) { free(handle); }

static void on_server_exit(uv_process_t *process, int64_t code, int signal)
{
	struct server *server = process->data;

	if (process == server->process) {
		log_err("webd-http has ended with %s %d; it is started again", signal ? "signal" : "exit code", signal ?: (int)code);
		disconnect(server);
		server->on_death(server->ctx);
	}
	uv_close((uv_handle_t *)process, free_handle);
}

/* libuv also drops the supplementary groups. */
static int spawn_server(struct server *server, const struct passwd *user, int channel_fd, int listener, struct err *err)
{
	const char *argv[] = { PREFIX_SC "/webd-http", NULL };
	uv_stdio_container_t stdio[] = {
		[STDIN_FILENO]  = { UV_INHERIT_FD, { .fd = channel_fd } },
		[STDERR_FILENO] = { UV_INHERIT_FD, { .fd = STDERR_FILENO } },
		[WEB_LISTEN_FD] = { UV_INHERIT_FD, { .fd = listener } },
	};
	const uv_process_options_t options = {
		.file = argv[0], .args = (char **)argv, .env = job_environment(), .cwd = "/", .stdio = stdio, .stdio_count = ARRAY_SIZE(stdio),
		.flags = UV_PROCESS_SETUID | UV_PROCESS_SETGID | UV_PROCESS_DETACHED, .uid = user->pw_uid, .gid = user->pw_gid,
		.exit_cb = on_server_exit,
	};
	uv_process_t *process = xcalloc(1, sizeof *process);
	int r = uv_spawn(server->loop, process, &options);

	if (r < 0) {
		uv_close((uv_handle_t *)process, free_handle);
		return err_set(err, r, "cannot start %s: %s", argv[0], uv_strerror(r));
	}
	process->data = server;
	server->process = process;
	return 0;
}

int server_start(struct server *server, const struct site *site, struct err *err)
{
	const struct channel_config config = { REQUEST_LINE_MAX, on_request, on_channel_end, server };
	const struct passwd *user = getpwnam(WEB_USER);
	_cleanup_close_ int listener = -1;
	int pair[2], r;

	if (!user || user->pw_uid == 0)
		return err_set(err, -ENOENT, "the manager needs a user of its own: useradd --system --user-group " WEB_USER);
	if (path_mkdirs(WEB_STATE_DIR, 0755) < 0 || lchown(WEB_STATE_DIR, user->pw_uid, user->pw_gid) < 0 ||
	    chmod(WEB_STATE_DIR, 0700) < 0)     /* the saved state has output of applications */
		log_warn("cannot prepare " WEB_STATE_DIR ": %s; the manager forgets the last state at a reboot", strerror(errno));
	listener = site_listen(site, err);
	if (listener < 0)
		return listener;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(err, -errno, "cannot make a socket for webd-http: %s", strerror(errno));
	r = spawn_server(server, user, pair[1], listener, err);
	close(pair[1]);
	if (r < 0) {
		close(pair[0]);
		return r;
	}
	server->listener = TAKE_FD(listener);
	server->channel = channel_new(server->loop, pair[0], &config);
	broker_connect(server->broker, server->channel);
	channel_send(server->channel, ju_pack("{sO,ss}", "names", site->names->json, "pem", site->pem));
	return 0;
}

void server_stop(struct server *server)
{
	if (!server->process)
		return;
	(void)uv_process_kill(server->process, SIGKILL);        /* it may have ended just now */
	disconnect(server);
}

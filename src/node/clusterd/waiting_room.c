#include "node/clusterd/waiting_room.h"

#include <poll.h>
#include <signal.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/disk_trial.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/scan.h"
#include "node/clusterd/disk/space.h"
#include "node/failfastd/failfast.h"
#include "scha_err.h"

#define FIRST_LOOK_MS 2
#define LOOK_MS	      100

struct room {
	struct node *node;
	uint64_t entered_ns;
	struct disk_trial trial;
	bool needs_space; /* and nothing else; failfastd does not guard this process */
};

static volatile sig_atomic_t is_asked_to_stop;

static void on_stop_signal(int signum)
{
	is_asked_to_stop = true;
}

static bool has_result(struct room *room)
{
	room->trial = disk_trial_ask();
	return room->trial.began_ns >= room->entered_ns;
}

bool waiting_room_lacks_space(void)
{
	struct statvfs fs;

	return statvfs(path_state(PATH_CCR), &fs) == 0 &&
	       space_is_exhausted(&(struct space_use){ fs.f_blocks * fs.f_frsize, fs.f_bavail * fs.f_frsize,
						       fs.f_files, fs.f_favail },
				  false);
}

static char *reason(const struct room *room)
{
	if (room->needs_space)
		return xstrdup("this node cannot store the configuration, and joins when its system disk has "
			       "free space");
	if (room->trial.stalls || !room->trial.error)
		return xstrdup(
			"this node has left the cluster, and joins again when its system disk answers");
	return xasprintf("this node has left the cluster, and cannot join again: its system disk fails (%s); "
			 "repair the disk, and reboot",
			 strerror(-room->trial.error));
}

static void refuse(struct vl_call *call, json_t *params, void *ctx)
{
	_cleanup_free_ char *message = reason(ctx);

	vl_error(call, "org.parhelion.Cluster.Refused",
		 ju_pack("{si,ss}", "code", SCHA_ERR_RECONF, "message", message));
}

static void on_look(uv_timer_t *timer)
{
	struct room *room = timer->data;

	if (is_asked_to_stop || (has_result(room) && !room->trial.error))
		uv_stop(timer->loop);
	kill_children(); /* a fence agent or an operation must not go on */
	if (failfast_alive(room->node->failfast_fd,
			   clock_ns(CLOCK_MONOTONIC) + FAILFAST_REJOIN_MS * NS_PER_MS) < 0)
		node_panic_now(room->node, "Cannot rejoin: failfastd does not answer");
}

static void on_look_for_space(uv_timer_t *timer)
{
	if (is_asked_to_stop || !waiting_room_lacks_space())
		uv_stop(timer->loop);
	kill_children(); /* of the process before the exec */
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
}

static void serve(struct room *room)
{
	static const struct vl_method any[] = { { NULL, VL_READ, refuse } };
	const struct vl_server_config config = { .path = path_state(PATH_CLUSTERD_SOCK),
						 .mode = 0666,
						 .product = "Parhelion clusterd",
						 .interface = "org.parhelion.Cluster",
						 .description = "interface org.parhelion.Cluster\n",
						 .methods = any,
						 .method_count = ARRAY_SIZE(any),
						 .ctx = room };
	struct vl_server *server = NULL;
	uv_timer_t timer = { .data = room };
	uv_loop_t loop;

	if (uv_loop_init(&loop) < 0)
		return;
	vl_server_free(TAKE_PTR(room->node->server));
	(void)vl_server_new(&loop, &config, &server, NULL); /* else commands say that clusterd does not run */
	uv_timer_init(&loop, &timer);
	uv_timer_start(&timer, room->needs_space ? on_look_for_space : on_look, 0, LOOK_MS);
	uv_run(&loop, UV_RUN_DEFAULT);
	vl_server_free(server);
	uv_close((uv_handle_t *)&timer, NULL);
	uv_run(&loop, UV_RUN_NOWAIT);
	(void)uv_loop_close(&loop); /* else a few descriptors stay open */
}

static void stay(struct room *room)
{
	_cleanup_free_ char *text = reason(room);
	sigset_t term, before;

	if (!room->trial.stalls) /* after the exec there is no log thread yet */
		log_err("%s", text);
	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	(void)signal(SIGTERM, on_stop_signal);
	(void)pthread_sigmask(SIG_UNBLOCK, &term, &before);
	serve(room);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	log_notice("this node has waited %llu s for its system disk",
		   (clock_ns(CLOCK_MONOTONIC) - room->entered_ns) / (1000ull * NS_PER_MS));
	room->node->stopping |= is_asked_to_stop;
}

void waiting_room_await_disk(struct node *node)
{
	struct room room = { node, clock_ns(CLOCK_MONOTONIC) };

	while (!has_result(&room) && !room.trial.stalls)
		(void)poll(NULL, 0, FIRST_LOOK_MS);
	if (room.trial.stalls || room.trial.error)
		stay(&room);
}

void waiting_room_await_space(struct node *node)
{
	stay(&(struct room){ node, clock_ns(CLOCK_MONOTONIC), .needs_space = true });
}

#include "node/clusterd/ring/corosync_stats.h"

#include <corosync/cmap.h>
#include <errno.h>
#include <linux/sockios.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/macros.h"

/* Longer than most synchronizations, because the worker needs up to two seconds to notice the hang-up. */
#define UNREAD_MS 50

struct corosync_stats {
	uv_timer_t timer;
	unsigned requests_seen; /* by the timer, the last time */
	atomic_uint requests;
	cmap_map_t map;
	cmap_handle_t cmap; /* 0: not connected */
	pthread_mutex_t fd_lock;
	int fd; /* of cmap, or -1 */
};

/* ---- on the worker ---- */

static void share_fd(struct corosync_stats *s, int fd)
{
	pthread_mutex_lock(&s->fd_lock);
	s->fd = fd;
	pthread_mutex_unlock(&s->fd_lock);
}

static bool is_connected(struct corosync_stats *s)
{
	int fd = -1;

	if (s->cmap)
		return true;
	if (cmap_initialize_map(&s->cmap, s->map) != CS_OK) {
		s->cmap = 0;
		return false;
	}
	(void)cmap_fd_get(s->cmap, &fd);
	share_fd(s, fd);
	return true;
}

static int disconnect(struct corosync_stats *s)
{
	share_fd(s, -1);
	(void)cmap_finalize(s->cmap);
	s->cmap = 0;
	return -EAGAIN;
}

/* *ret is 0 if the key does not exist, or if its value does not have `size` bytes. */
static int get(struct corosync_stats *s, const char *key, void *ret, size_t size)
{
	uint64_t value = 0;
	size_t found = sizeof value;
	cs_error_t r;

	if (!is_connected(s))
		return -EAGAIN;
	s->requests++;
	r = cmap_get(s->cmap, key, &value, &found, NULL);
	if (r != CS_OK && r != CS_ERR_NOT_EXIST)
		return disconnect(s);
	if (r != CS_OK || found != size)
		value = 0;
	memcpy(ret, &value, size);
	return 0;
}

static int get_of_link(struct corosync_stats *s, uint32_t node, unsigned link, const char *name, void *ret,
		       size_t size)
{
	char key[CMAP_KEYNAME_MAXLEN];

	(void)snprintf(key, sizeof key, "stats.knet.node%u.link%u.%s", node, link, name);
	return get(s, key, ret, size);
}

int corosync_stats_link_up(struct corosync_stats *s, uint32_t node, unsigned link, bool *ret)
{
	uint8_t up = 0;
	int r = get_of_link(s, node, link, "connected", &up, sizeof up);

	if (r == 0)
		*ret = up;
	return r;
}

int corosync_stats_round_trip_us(struct corosync_stats *s, uint32_t node, unsigned link, uint32_t *ret)
{
	return get_of_link(s, node, link, "latency_ave", ret, sizeof *ret);
}

int corosync_stats_rings(struct corosync_stats *s, uint64_t *ret_begun, uint64_t *ret_completed)
{
	uint64_t begun = 0;
	int r = get(s, "stats.srp.gather_entered", &begun, sizeof begun);

	if (r == 0)
		r = get(s, "stats.srp.operational_entered", ret_completed, sizeof *ret_completed);
	if (r == 0)
		*ret_begun = begun;
	return r;
}

/* A corosync that knows the key keeps it at "no". */
int corosync_keys_lack_hint(struct corosync_stats *s, bool *ret)
{
	char value[sizeof "no"];
	int r = get(s, COROSYNC_HINT_KEY, value, sizeof value);

	if (r == 0)
		*ret = memcmp(value, "no", sizeof value) != 0;
	return r;
}

int corosync_keys_hint(struct corosync_stats *s)
{
	if (!is_connected(s))
		return -EAGAIN;
	s->requests++;
	return cmap_set_string(s->cmap, COROSYNC_HINT_KEY, "yes") == CS_OK ? 0 : disconnect(s);
}

/* ---- on the loop ---- */

static void hang_up_if_unread(uv_timer_t *timer)
{
	struct corosync_stats *s = timer->data;
	unsigned requests = s->requests;
	int unread = 0;

	pthread_mutex_lock(&s->fd_lock);
	if (requests == s->requests_seen && s->fd >= 0 && ioctl(s->fd, SIOCOUTQ, &unread) == 0 && unread)
		(void)shutdown(s->fd, SHUT_RDWR);
	pthread_mutex_unlock(&s->fd_lock);
	s->requests_seen = requests;
}

void corosync_stats_begin(struct corosync_stats *s)
{
	s->requests_seen = s->requests + 1; /* the first request of the worker */
	(void)uv_timer_start(&s->timer, hang_up_if_unread, UNREAD_MS, UNREAD_MS);
}

void corosync_stats_end(struct corosync_stats *s)
{
	(void)uv_timer_stop(&s->timer);
}

struct corosync_stats *corosync_stats_new(uv_loop_t *loop)
{
	struct corosync_stats *s = xcalloc(1, sizeof *s);

	*s = (struct corosync_stats){ .timer.data = s, .fd_lock = PTHREAD_MUTEX_INITIALIZER, .fd = -1 };
	s->map = CMAP_MAP_STATS;
	(void)uv_timer_init(loop, &s->timer);
	return s;
}

struct corosync_stats *corosync_keys_new(uv_loop_t *loop)
{
	struct corosync_stats *s = corosync_stats_new(loop);

	s->map = CMAP_MAP_ICMAP;
	return s;
}

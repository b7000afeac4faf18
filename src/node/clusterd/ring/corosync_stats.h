/* Reads the statistics of corosync, and gives it hints, on a worker thread.
 *
 * While corosync synchronizes a new ring, it leaves the requests on older connections unread, and polls them
 * in a busy loop.  That can take the processor from the ring, which then breaks again, without end.  So the
 * loop hangs up when a request stays unread, and the next request connects anew. */
#pragma once
#include <stdint.h>
#include <uv.h>

struct corosync_stats;
struct corosync_stats *corosync_stats_new(uv_loop_t *loop);
struct corosync_stats *corosync_keys_new(uv_loop_t *loop); /* for the functions corosync_keys_*() */

/* The loop calls begin before it starts the worker, and end when the worker has returned. */
void corosync_stats_begin(struct corosync_stats *s);
void corosync_stats_end(struct corosync_stats *s);

/* On the worker.  -EAGAIN: corosync did not answer, and the result is unchanged.  A link that corosync does
 * not know is down, with a round trip of 0: the table may be newer than corosync's configuration. */
int corosync_stats_link_up(struct corosync_stats *s, uint32_t node, unsigned link, bool *ret);
int corosync_stats_round_trip_us(struct corosync_stats *s, uint32_t node, unsigned link, uint32_t *ret);
int corosync_stats_rings(struct corosync_stats *s, uint64_t *ret_begun, uint64_t *ret_completed);

/* Setting this key does what the timer of the token does when it runs out. */
#define COROSYNC_HINT_KEY "runtime.force_gather"
int corosync_keys_lack_hint(struct corosync_stats *s, bool *ret);
int corosync_keys_hint(struct corosync_stats *s);

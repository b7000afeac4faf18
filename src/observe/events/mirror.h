/* A copy of the state of the cluster that keeps itself up to date: one Watch call to clusterd, on a libuv loop.  It connects again by itself.
 *
 * The state:
 *   {"live":bool, "since":wall ms when it was last live (0: never), "why_not_live":text, "node":name of this node,
 *    "stream":text, "n":number of the last event, "last_commit":N,
 *    "status":reply of Status, "explain":{GROUP:reply of Explain}, "problems":[see problems.h]}
 * While it is not live (no quorum, no clusterd), status and explain are the last known ones; {} if clusterd has never answered. */
#pragma once
#include <jansson.h>
#include <uv.h>

struct mirror;
/* The callbacks run in the loop, and may be NULL.  Their arguments are borrowed and must not be changed.  They must not free the mirror. */
struct mirror_config {
	uv_loop_t *loop;
	void (*on_event)(void *ctx, const json_t *event);       /* each event, in order (docs/events.md) */
	void (*on_state)(void *ctx, const json_t *state);       /* soon after the start, after changes, and every few seconds for measurements */
	void (*on_reset)(void *ctx);                            /* events were missed, or their numbers begin anew; on_state follows */
	void (*on_receipt)(void *ctx, const json_t *receipt);   /* for alertd */
	void *ctx;
};

struct mirror *mirror_new(const struct mirror_config *config);
struct mirror *mirror_free(struct mirror *mirror);              /* NULL is fine; returns NULL */
const json_t *mirror_state(const struct mirror *mirror);        /* as given to on_state last; never NULL; borrowed until the loop runs again */

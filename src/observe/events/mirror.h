/* A copy of the state of the cluster that keeps itself up to date: one Watch call to clusterd, on a libuv loop.  It connects again by itself. */
#pragma once
#include <uv.h>

#include "base/shapes/events.h"

struct mirror;
/* The callbacks run in the loop, and may be NULL.  Their arguments are borrowed and must not be changed.  They must not free the mirror. */
struct mirror_config {
	uv_loop_t *loop;
	void (*on_event)(void *ctx, const struct event *event);         /* each event, in order (docs/api/README.md) */
	void (*on_state)(void *ctx, const struct mirror_state *state);  /* soon after the start, after changes, and every few seconds */
	void (*on_reset)(void *ctx);                                    /* events were missed, or their numbers begin anew; on_state follows */
	void (*on_receipt)(void *ctx, const struct receipt *receipt);   /* for alertd */
	void *ctx;
};

struct mirror *mirror_new(const struct mirror_config *config);
struct mirror *mirror_free(struct mirror *mirror);              /* NULL is fine; returns NULL */
const struct mirror_state *mirror_state(const struct mirror *mirror);  /* as given to on_state last; never NULL; borrowed until the loop runs again */

/* Watches what methods do to the kernel.  The looks run on a worker thread.
 *
 *   footprint_open() ──> the caller runs the method ──> footprint_close() ──> it reports the result
 *
 * Both calls return false until a look has begun and ended after their first call, unless the kernel has not
 * changed.  Call them again after each `looked`. */
#pragma once
#include <uv.h>

#include "base/err.h"
#include "base/json.h"

struct footprint_config {
	uv_loop_t *loop;
	uint32_t (*private_network)(void *ctx);
	void (*looked)(void *ctx);
	void *ctx;
};

/* Of one method; it begins as { 0 }. */
struct footprint_window {
	uint64_t look; /* the number of the look that it waits for; 0: none */
	bool is_open;
	bool has_failed; /* a look has failed, so something may have been missed */
};

struct footprint_watch;
/* Takes the first look, and so may block. */
int footprint_watch_new(const struct footprint_config *config, struct footprint_watch **ret, struct err *err);

/* watch: a MethodWatch. */
bool footprint_open(struct footprint_watch *w, struct footprint_window *window, int64_t run,
		    const char *resource, const json_t *watch);
bool footprint_close(struct footprint_watch *w, struct footprint_window *window, int64_t run);
const json_t *footprint_blame(const struct footprint_watch *w); /* see blame.h */

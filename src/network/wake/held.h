/* The clients whose SYN was held back, here or on another node (src/network/drain/README.md).
 *
 * Linux repeats its SYN at once when it gets a segment with a wrong acknowledgement, unless it has repeated
 * it before.  So a client is woken once, when its SYN will pass, and only in its first second. */
#pragma once
#include "base/err.h"
#include "base/shapes/effects.h"
#include "network/gate/page.h"
#include "network/wake/places.h"

struct held;
typedef void held_fn(const struct hint *hint, bool is_dropped);

/* fn gets each client that this node holds, or that has missed a move.  The result is never freed. */
int held_new(const struct gate_page *page, held_fn *fn, struct held **ret, struct err *err);
int held_fd(const struct held *held); /* readable: call held_read() */
void held_read(struct held *held);
void held_add(struct held *held, const struct connection *connection, uint64_t now_ms);
void held_release(struct held *held, const struct syn_release *release);
/* Wakes the clients of the addresses that this node has and does not hold. */
void held_wake(struct held *held, struct places *places, uint64_t now_ms);

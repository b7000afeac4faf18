/* The quorum server's directory: one file per cluster, which is always replaced completely. */
#pragma once
#include "node/quorum/qs_state.h"

/* Makes the directory, and locks it against a second server.  -EBUSY: another server uses it.  *ret_fd is for the other calls, and must
 * stay open. */
int qs_store_open(const char *dir, int *ret_fd, struct err *err);
/* Calls fn with the state of each cluster.  A damaged file is an error, because keys must not be lost. */
int qs_store_load(int dir_fd, const char *dir, void (*fn)(void *ctx, const struct qs_state *state), void *ctx, struct err *err);
/* 0: the new state is on the disk.  Negative: the old state is still there, err says why.  *ret_unsure: it may be either of them. */
int qs_store_save(int dir_fd, const struct qs_state *state, bool *ret_unsure, struct err *err);

/* Makes corosync.conf from the infrastructure table: the nodes of the ring, their links, the timers.  Pure. */
#pragma once
#include <jansson.h>

#include "base/err.h"

/* Has the ring a long token, and hints (hint.h)? */
bool corosync_conf_is_calm(const json_t *table);

/* -EINVAL: a value is missing in the table.  *ret: caller frees. */
int corosync_conf(const json_t *table, const char *keyfile, char **ret, struct err *err);

/* The next text on the way from one to another; caller frees.  A running corosync refuses a new address of a node that it knows, so that node
 * first leaves the list. */
char *corosync_conf_step(const char *before, const char *goal);

/* Rebuilds a part of the infrastructure table from a text of corosync_conf(), for a node whose table is damaged: nodes, addresses
 * and takeover_time.  Every node gets one vote.  -EINVAL: corosync_conf() did not make this text. */
int corosync_conf_read(const char *text, json_t **ret_table, struct err *err);

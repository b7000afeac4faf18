/* The disk of this node: CCR tables, their history, and the epoch.  The functions block; clusterd runs them one after the other on a
 * worker thread (store_queue) and never in its loop. */
#pragma once
#include <jansson.h>
#include <uv.h>

#include "base/err.h"
#include "base/shapes/effects.h"

/* Reads every table of PATH_CCR.  A damaged one is renamed to NAME.damaged and reported by note (a sentence for the
 * operator); leftovers of an interrupted write are removed.  -errno: the directory cannot be read.  Call epoch_file_open() first. */
int store_load(void (*table)(const char *name, uint64_t gen, const json_t *data, void *ctx),
	       void (*note)(const char *text, void *ctx), void *ctx, struct err *err);
/* Reads /var/cluster/ccr/history line by line; entry NULL: a damaged line.  Read errors are reported by note and are never fatal. */
void store_history_load(void (*entry)(const json_t *entry, size_t bytes, void *ctx), void (*note)(const char *text, void *ctx),
			void *ctx);
/* A table that was converted from version 1.  These are written in order, before the next epoch record. */
void store_converted(const char *table, uint64_t gen, const json_t *data);
/* Records on disk that a table is missing.  This is reset when this node has the tables of a member.  -errno. */
int  store_forget(void);

struct store_queue;
/* done runs in the loop, once for each request, in order; error NULL: success.  request is borrowed. */
struct store_queue *store_queue_new(uv_loop_t *loop, void (*done)(const struct store_request *request, const char *error, void *ctx),
				    void *ctx);
void store_queue_add(struct store_queue *queue, json_t *request /* taken */);

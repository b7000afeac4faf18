/* The replies of Watch (docs/api/org.parhelion.Cluster.varlink): the present state, and a log of the latest changes.  Pure.
 * The state is the groups and the head: the rest of the reply of Status.
 *
 * Each reply is turned into text once.  A reader is only a position in the log, so the writer never waits for a reader.
 * A reader whose position was dropped from the log is told so, and gets the state again. */
#pragma once
#include <jansson.h>

#include "base/buf.h"

#define FEED_BYTES   (8u << 20)         /* size of the log of clusterd */
#define FEED_BEAT_MS 3000               /* clusterd sets the head at least this often while it has readers */

struct feed;
/* stream: a name that no other feed has.  When the log exceeds limit_bytes, its oldest replies are dropped. */
struct feed *feed_new(const char *stream, size_t limit_bytes);
struct feed *feed_free(struct feed *feed);      /* after its readers; NULL is fine; returns NULL */

/* All arguments are borrowed.  logged false: readers get this head only when they have read the whole log, so measurements do not fill it. */
void feed_set_head(struct feed *feed, json_t *head, bool logged);
void feed_set_group(struct feed *feed, const char *name, json_t *reply);
void feed_remove_group(struct feed *feed, const char *name);
void feed_add_event(struct feed *feed, json_t *event);          /* sets its "n" */
void feed_add_receipt(struct feed *feed, json_t *receipt);

struct feed_reader;
/* stream NULL: begins with the state.  Else it resumes after the event with that number, if it can. */
struct feed_reader *feed_read(struct feed *feed, const char *stream, int64_t after);
bool feed_next(struct feed_reader *reader, struct buf *out);    /* appends one reply; false: there is none now */
struct feed_reader *feed_reader_free(struct feed_reader *reader);

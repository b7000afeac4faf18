/* Answers that the file system itself remembers, so that each change happens exactly once.  Pure.
 *
 * When the server dies, a node repeats its requests without an answer.  A write can be repeated.  "create" cannot: it would fail, because the file
 * exists.  Nor can "append".  So the server stores the answers of such requests in extended attributes of the same file system.  Its journal
 * keeps the order of all changes of metadata.  So if a change is on the disk, everything before it is, too.
 *
 *     append:   store the answer ("written at X"); write the data
 *     change:   store the intent; make the change; store the answer
 *
 * After a crash, an append with an answer is written again at X, whether its data has reached the disk or not.  A change with an answer has
 * happened.  Only the last intent may be without its answer.  It names one directory entry that the change replaces, and the file that this entry
 * meant before.  If the entry means that file still, the change has not happened. */
#pragma once
#include <limits.h>

#include "storage/cfs/message.h"

#define ANSWERS_MAX      32     /* per node: requests of these kinds that a node may have without an answer */
#define ANSWER_BYTES_MAX 64     /* so all answers of a node fit into one extended attribute of ext4 with 4 KiB blocks */
#define ANSWERS_SIZE_MAX (8 + ANSWERS_MAX * (26 + ANSWER_BYTES_MAX))    /* of that attribute */

struct answers;

struct answers *answers_new(void);
struct answers *answers_free(struct answers *answers);

static inline bool answers_needed(enum cfs_kind kind) { return kind == CFS_APPEND || kind == CFS_CHANGE; }

/* Of the answer, its `id`, `number`, `offset` and `bytes` are kept.  Older ones than `oldest` have reached the node, and are dropped. */
void answers_add(struct answers *answers, uint32_t node, uint64_t oldest, const struct cfs_message *answer);
/* NULL: the request has not been carried out.  Valid until the next answers_add() for this node. */
const struct cfs_message *answers_find(const struct answers *answers, uint32_t node, uint64_t id);
/* The highest number of all answers. */
uint64_t answers_last(const struct answers *answers);
void answers_remove_node(struct answers *answers, uint32_t node);

/* The extended attribute with the answers of one node.  -EBADMSG: it is damaged; then none of it is taken. */
struct cfs_bytes *answers_encode(const struct answers *answers, uint32_t node);
int answers_decode(struct answers *answers, uint32_t node, const void *data, size_t length);

struct cfs_intent {
	uint32_t node;
	uint64_t id, oldest, number;    /* of the request */
	uint64_t directory;             /* the entry that the change replaces; 0: none, so the change can be repeated */
	uint64_t before;                /* the file that it meant; 0: there was none */
	char     name[NAME_MAX + 1];
};

/* After a crash: adds the answer of the last change, if that has happened and its answer is missing.  now: the file that the entry means; 0:
 * there is none.  bytes: for the answer.  Returns whether the answer was added; then it must be stored. */
bool answers_complete(struct answers *answers, const struct cfs_intent *intent, uint64_t now, struct cfs_bytes *bytes);

/* The position up to which this node has read the ordered log in the current epoch, and the last messages before it.  After a short network
 * break some members may have read a few messages more than others.  The others get the missing ones from here (src/core/cmm/meet.c).  Pure. */
#pragma once
#include "node/clusterd/engine/message.h"
#include "core/cmm/cmm.h"

struct readlog {
	struct cmm_place place;
	json_t *last;                   /* [from, message], at most CMM_PLACE_KEPT, the oldest first; NULL: none */
};

void readlog_reset(struct readlog *log);                /* at a new epoch; also releases the memory */
void readlog_add(struct readlog *log, uint32_t from, const json_t *message);
/* Makes the message "tail": all messages after position `after`, for a view. */
json_t *readlog_tail(const struct readlog *log, uint64_t after, nodeset view);
/* The next entry of a "tail" that this node has not read yet: [from, message], borrowed.  NULL: nothing is missing. */
const json_t *readlog_next(const struct readlog *log, const struct engine_tail *tail);

/* Takes the output of applications out of a reply, for a caller without a role (restrict_output).  Pure. */
#pragma once
#include "base/buf.h"
#include "base/json.h"

/* Takes over reply, which may be NULL, and returns a copy without output.  It is any part of Status,
 * GetResource, Explain, Snapshot, Journal or Watch. */
json_t *output_filter(json_t *reply);
/* The same for the JSON text that follows the first `from` bytes. */
void output_filter_text(struct buf *text, size_t from);

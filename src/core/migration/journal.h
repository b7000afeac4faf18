/* A journal that release 0.1.0 has stored has only sentences where later ones have codes.  Their wording is
 * fixed, because that release is.  Pure. */
#pragma once
#include "base/reason.h"

/* The reason of a decision: `reason`, else what `why` tells.  NULL: nothing.  Caller decrefs. */
json_t *reason_or_old(const json_t *reason, const char *why);
/* The code of a note of the CMM. */
const char *old_note_code(const char *text);

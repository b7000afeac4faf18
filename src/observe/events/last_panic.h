/* The last panic of this node, from the log that failfastd writes before it resets the machine. */
#pragma once
#include <time.h>

#define LAST_PANIC_DAYS 7 /* an older panic is not mentioned */

/* The end of failfast.log or rejoin.log; "": there is none.  Caller frees. */
char *log_tail(const char *path);
/* The reason in the last whole line of such a text.  NULL: there is none.  Caller frees.  Pure. */
char *last_reason(const char *log, time_t *ret_time);

/* A sentence about the last panic in the text of failfast.log.  NULL: there is no recent one.  Caller frees.
 * Pure. */
char *last_panic_sentence(const char *log, time_t now);
/* The same for the log of this node.  NULL also if its disk does not answer within 2 s. */
char *last_panic_notice(void);

/* The output of a core as text, so that a test is a table of events and expected texts. */
#pragma once
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "storage/cfs/message.h"

/* "disk write 5; node2 answer -17; server ack".  The number is the first file, or the error.  Empties out; valid until the next call. */
const char *output_text(struct cfs_output *out);
/* The tag of the last item for the disk or the kernel in the last output_text(), and the id of the last message. */
extern struct cfs_message last_message; /* without its bytes */
extern uint64_t last_tag, last_id;

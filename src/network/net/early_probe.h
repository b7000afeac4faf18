/* The check for a duplicate address needs ANNOUNCE_PROBE_WAIT_MS of silence, and clients wait meanwhile.  So
 * clusterd asks as soon as the address is free.  The start method asks again in any case.  But if clusterd
 * has just heard nothing, the method waits only for as long as an answer usually takes. */
#pragma once
#include "network/net/announce.h"

/* Blocks until it knows.  After a failure, early_probe_confirm() waits for the whole time. */
void early_probe_run(const char *resource, const struct announce_target *targets, size_t n);
/* As announce_probe().  announce: for these targets. */
int early_probe_confirm(const char *resource, const struct announce_target *targets, size_t n,
			struct announce *announce, struct err *err);

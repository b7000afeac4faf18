/* The check for a duplicate address needs ANNOUNCE_PROBE_WAIT_MS of silence, and clients wait meanwhile.  So
 * clusterd asks as soon as the address is free.  The start method asks again in any case.  But if clusterd
 * has just heard nothing, the method waits only for as long as an answer usually takes. */
#pragma once
#include "network/net/announce.h"

/* Blocks until a machine answers or ANNOUNCE_PROBE_WAIT_MS have passed.  After an answer or an error,
 * early_probe_confirm() does not shorten its wait. */
void early_probe_run(const char *resource, const struct announce_target *targets, size_t n);
/* As announce_probe().  announce: for these targets. */
int early_probe_confirm(const char *resource, const struct announce_target *targets, size_t n,
			struct announce *announce, struct err *err);

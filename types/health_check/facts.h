/* The part of the server that stays root: it asks clusterd and the keeper, and reads nothing from a client.
 */
#pragma once
#include "api/lib/method.h"
#include "health_check/verdict.h"

#define FACTS_REUSE_MS 20 /* clusterd is asked at most once in this time, however many checks come */

/* Answers each message on the socket with a struct facts, until the other end is closed. */
void facts_serve(const struct method *m, int channel);

/* Announces the addresses of this node when it goes on after parking.  Clients and routers forget an address
 * that does not answer. */
#pragma once
#include <uv.h>

struct announcer;
struct announcer *announcer_new(uv_loop_t *loop); /* never freed */
/* Announces them now and a few times more, on a worker thread. */
void announcer_start(struct announcer *announcer);

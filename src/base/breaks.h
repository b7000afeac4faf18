/* Breaks in long computations.  clusterd has real-time priority, and a large message is up to a second of
 * work.  Without breaks no normal thread would run on that processor, and the kernel would at last pause all
 * real-time programs for 50 ms, corosync too.  A lower priority would not do: under load the work would have
 * no time limit. */
#pragma once

/* From now on the calling thread pauses for a quarter of the time while it computes without ever waiting.
 * A signal does that, so a poll() or a sleep that follows such work may end early, with EINTR. */
void breaks_begin(void);
void breaks_end(void);

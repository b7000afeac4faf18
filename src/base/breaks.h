/* Breaks in long computations.  clusterd has real-time priority, and a large message is up to a second of
 * work. Without breaks no normal thread would run on that processor, and the kernel would at last pause all
 * real-time programs for 50 ms, corosync too.  A lower priority would not do: under load the work would have
 * no time limit. */
#pragma once

/* For the calling thread.  In other programs the two calls below do nothing. */
void breaks_enable(void);
/* A signal interrupts that thread between the two calls, so it must not block there. */
void breaks_begin(void);
void breaks_end(void);

/* How the pools of a pooler share the connections of the server.  Pure. */
#pragma once
#include <stddef.h>

/* The largest pool size, from 1 to `most`, with which the pools stay within the budget, also if the largest
 * of them grows to that size.  demands: the connections that each pool has or waits for. */
int pool_share(const int *demands, size_t count, int budget, int most);

/* Reads a sector of each monitored disk every 10 s, and of a failed one each second.  A disk that does not answer for 3 s has a fault.  Each disk
 * has its own thread, because a read from a broken disk may never return; such a read is never given up. */
#pragma once
#include "base/macros.h"

#define MONITOR_INTERVAL_MS 10000u
#define MONITOR_PATIENCE_MS 3000u
#define MONITOR_FAILED_MS   1000u

struct monitor;
/* wake_fd: an eventfd, which gets an event when the result of a read differs from the last one. */
struct monitor *monitor_new(int wake_fd);

/* Begins to monitor the device ("/dev/sdb"), or ends it. */
void monitor_set(struct monitor *monitor, const char *device, bool on);
/* Starts the reads that are due.  Returns when to call it again; 0: when monitor_set() was called. */
uint64_t monitor_run(struct monitor *monitor, uint64_t now_ms);
/* "": the last read was good, or there was none yet. */
void monitor_fault(struct monitor *monitor, const char *device, uint64_t now_ms, char *ret, size_t size);

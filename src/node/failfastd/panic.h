/* Panics this node, by one of several back ends.
 *
 * A thread writes the reason to the kernel log, stderr, syslog and failfast.log (O_DSYNC).  The panic waits PANIC_WRITE_MS at most for
 * that, so a hung disk, console or log daemon cannot delay it longer.  The thread is created at start.  It is not a child
 * process, because fork() needs memory, and there may be none left. */
#pragma once

struct err;

#define PANIC_WRITE_MS 20

/* back_end: "sysrq", "crash", "reboot", or "log" (for tests: the process exits with status 3); NULL: sysrq, but reboot in a container.  Opens all
 * files that a panic needs.  -EINVAL: no such back end; other errors: it cannot work here.  Call it once at start. */
int node_panic_init(const char *back_end, struct err *err);
/* The coming panic is no crash, and does not count towards a quarantine. */
void node_panic_excuse(void);
/* Tries the chosen back end, then reboot(2), then kills every process. */
[[noreturn]] void node_panic(const char *reason);

/* Starts a detached thread with a small stack, which gets no signals.  Negative errno. */
int start_quiet_thread(void *(*run)(void *));

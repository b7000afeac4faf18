/* Runs work that a disk can block for ever, such as umount(2).  It runs in a child process, so the caller can give up. */
#pragma once
#include <sys/types.h>

#include "base/err.h"

struct watch {
	dev_t   disk;                   /* 0: there is none, or it is not known */
	int64_t quiet_ms;               /* give up when neither the work nor the disk has moved for this time; only with a disk */
	int64_t limit_ms;               /* give up after this time in any case */
	void  (*report)(void *ctx, const char *text);   /* runs in the caller's process; may be NULL */
	void   *ctx;
};

/* Returns what the work returns.  -ETIMEDOUT: the work still waits, and nobody can end it; err says for how long. */
int watch_run(const struct watch *watch, int (*work)(void *data, int say, struct err *err), void *data, struct err *err);
/* For the work: it moves.  text: for report(); NULL: nothing to report. */
void watch_say(int say, const char *text);

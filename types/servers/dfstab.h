/* Reads a dfstab, the share commands of Solaris, and translates it for the NFS servers of Linux.  Pure.  Nothing in it is executed. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

struct exports {
	struct strlist paths;
	struct buf     kernel;          /* a line for each client of each path: OPTIONS CLIENT:PATH, for exportfs -o */
	struct buf     ganesha;         /* EXPORT blocks */
};

/* Fills exports, which begins zeroed and needs exports_done() also after an error.  -EINVAL: err names the line. */
int  dfstab_translate(const char *text, struct exports *exports, struct err *err);
void exports_done(struct exports *exports);

/* The type and the mount options of a cluster file system.  Pure. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

struct cfs_options {
	unsigned long flags;            /* MS_NOSUID and the like */
	bool direct;                    /* forcedirectio: the members keep no data in their caches */
	bool write_through;             /* syncdir, sync, forcedirectio: each write waits for the server */
	bool stripe;                    /* stripelinks: large messages take turns on the links of the interconnect */
	bool encrypt;                   /* encryptlinks: the data travel inside TLS, also within a site */
	bool is_device;                 /* a global device; the type says so, not an option */
};

/* text: separated by commas; a later option wins.  rest: NULL, or gets the options of the file system on the device. */
struct cfs_options cfs_options_read(const char *text, struct strlist *rest);
/* -EINVAL: cfs_serve cannot serve this type, and several nodes cannot mount it at a time. */
int cfs_check_type(const char *fstype, struct err *err);

/* The parts of the FUSE protocol that are newer than libfuse 3.14.  They sit between libfuse and the kernel.
 */
#pragma once
#include <sys/stat.h>

#include "storage/cfs/fileop.h"

#define TMPFILE_NAME "/" /* O_TMPFILE arrives as the creation of this name */

struct fuse_session;
struct mount;

struct extensions {
	bool can_map;	 /* Linux 6.6: programs can map a file that is open for writing */
	bool can_expire; /* Linux 6.5: extensions_expire() works */
	uint64_t statx;	 /* not 0: the getattr that is being handled is the statx with this id */
	uint64_t init;	 /* the id of the first request, until its reply */
};

/* After the mount.  The user data of the session must be a struct mount. */
int extensions_attach(struct fuse_session *session);
/* Call with each request of the kernel, before libfuse handles it. */
void extensions_translate(struct mount *m, void *request);
unsigned extensions_wanted(const struct extensions *e); /* capabilities of libfuse */
/* Makes the kernel look the name up again.  Waits for the lock of the directory. */
int extensions_expire(struct fuse_session *session, uint64_t directory, const char *name);
/* birth: NULL if it is not known.  The caller ends the request with fuse_reply_none(). */
void extensions_reply_statx(struct fuse_session *session, uint64_t id, const struct stat *st,
			    const struct file_time *birth, unsigned valid_s);

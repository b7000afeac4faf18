/* A request of the kernel, and the files that it is about.  Only for the files that handle such requests. */
#pragma once
#include "storage/cfs/operations.h"

struct opening { /* an open file of the kernel; its address is the `fh` */
	struct opening *next;
	bool has_written;
	bool has_created; /* so its close reports errors of early attributes, too */
	uint64_t *owners; /* that have asked for fcntl locks through it, and have not closed the file since */
	size_t owner_count;
	int write_error, sync_error; /* of an early write: for the next write; for the next fsync, and each
					close before it */
};

struct inode {
	struct map_entry map; /* by node id of the kernel: the inode number; 1: the root */
	struct file_handle_wire handle;
	struct file_attributes attributes; /* file 0: they are only the last that were known */
	bool has_pages, has_attributes;	   /* the kernel may keep them */
	uint64_t lookups;		   /* that the kernel has not forgotten */
	struct opening *openings;
	bool may_be_empty; /* a directory that this node has made, until the first lookup in it */
	unsigned adding;   /* creates in this directory without an answer */
	bool is_unnamed;   /* made by O_TMPFILE */
	bool knows_birth;
	struct file_time birth;	  /* 0: the file system has none */
	bool has_locks;		  /* fcntl locks were asked for */
	uint64_t writes;	  /* since the last fsync */
	uint64_t writes_per_sync; /* writes between the last two calls of fsync */
};

struct call {			   /* a request of the kernel; its address is the tag */
	struct call *next, **link; /* in the list of the mount */
	struct mount *mount;
	fuse_req_t req;
	void (*done)(struct call *call, const struct cfs_message *answer); /* replies, or asks again */
	struct fuse_file_info file;
	struct file_handle_wire handle;
	size_t size;
	off_t position;
	struct cfs_message then;   /* a second request, after the first */
	double loan_s;		   /* how long the kernel may keep the name */
	bool lends_attributes;	   /* with that name */
	bool fills_pages;	   /* a read */
	fuse_ino_t node;	   /* of a getattr; the directory of a create, the second of a rename */
	uint64_t statx;		   /* the id of the request, if it is one */
	bool is_waiting;	   /* a getattr, until the kernel has made a change of the directory */
	struct cfs_message create; /* to begin again */
	struct cfs_bytes *set;	   /* the request of a setattr */
	enum cfs_kind asked;	   /* the request that is on its way, */
	uint64_t asked_file;	   /* and its first file */
	bool existed;		   /* the file that was to be created */
};

struct call *call_new(fuse_req_t req, void (*done)(struct call *call, const struct cfs_message *answer));
/* Takes the references of the message.  The call may have ended when it returns. */
void ask(struct call *call, const struct cfs_message *message);
/* A message about a file that the kernel knows. */
struct cfs_message message_for(fuse_req_t req, fuse_ino_t node, enum cfs_kind kind, struct file_request *r,
			       const char *name, const void *text, size_t length);
void simple_request(fuse_req_t req, fuse_ino_t node, enum cfs_kind kind, struct file_request *r,
		    const char *name, const void *text, size_t length,
		    void (*done)(struct call *call, const struct cfs_message *answer));
void finish(struct call *call);					       /* after the reply */
void reply_error(struct call *call, const struct cfs_message *answer); /* also error 0; finishes the call */

/* Asks for the attributes of a file whose name is known. */
void get_entry(struct call *call, const struct file_handle_wire *handle,
	       void (*done)(struct call *call, const struct cfs_message *answer));
/* The attributes in its answer; NULL: an error, and the kernel has been told. */
const struct file_attributes *take_attributes(struct call *call, const struct cfs_message *m);
void got_entry_attributes(struct call *call, const struct cfs_message *m); /* replies with them */
void reply_entry(struct call *call, const struct file_handle_wire *handle,
		 const struct file_attributes *attributes);

fuse_ino_t node_of(const struct mount *m, uint64_t file);
struct inode *inode_find(const struct mount *m, fuse_ino_t node);
struct opening *opening_of(const struct fuse_file_info *fi);
void file_opened(const struct mount *m, struct inode *i, struct fuse_file_info *fi);
void file_closed(struct mount *m, struct inode *i, struct opening *o);

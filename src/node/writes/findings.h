/* Files that a resource has just written, and the places of data that follow from them. */
#pragma once
#include "api/dsdl/mount_alias.h"
#include "base/json.h"

#define PENDING_MAX 256
#define ALIASES_MAX 32

struct pending {
	int fd; /* O_PATH */
	int64_t due_ms;
	char *resource; /* NULL: it has been judged */
	uint64_t mount; /* 0: the path is that of the node */
	dev_t device;
	ino_t inode;
};

struct findings {
	struct pending pending[PENDING_MAX];
	size_t first, count;
	struct alias aliases[ALIASES_MAX];
	size_t alias_count;
	json_t *found; /* {resource: {place: true}}, until clusterd has it; may be NULL */
	json_t *told;  /* the same, of the last minute */
};

/* pid: the writer, if fd is of its mounts; 0: of those of the node.  The descriptor stays the caller's. */
void findings_add(struct findings *f, const char *resource, int fd, pid_t pid, int64_t now_ms);
/* Judges the files that are due by then.  Returns when the next one is; INT64_MAX: none waits. */
int64_t findings_settle(struct findings *f, int64_t now_ms);
void findings_settle_resource(struct findings *f, const char *resource); /* all of its files */
/* The directory of the file on the node; NULL: it is not known.  Caller frees. */
char *findings_directory_of(struct findings *f, int fd);

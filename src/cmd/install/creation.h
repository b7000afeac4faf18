/* Writes the files that make this machine a node, in steps that can be undone.  No daemon runs yet. */
#pragma once
#include "cmd/install/join.h"

struct creation {
	struct share share;
	bool first; /* this is the first node of a new cluster */
	bool real;  /* false: root is a directory for tests, not this machine */
	bool systemd;
	bool made_key, put_key, put_id; /* created by this run, so undo may remove it */
	uint32_t done;			/* bit N: step N has run */
};

/* Checks whether this machine can become the node of c->share, and changes nothing.  Doubts go to notes. */
int creation_check(struct creation *c, struct strlist *notes, struct err *err);
/* After a failure nothing is left. */
int creation_run(struct creation *c, struct err *err);
void creation_undo(struct creation *c);
/* The last step, which is never undone.  A failure does no harm to the node, and only adds a note. */
void creation_finish(const struct creation *c, struct strlist *notes);

/* Reads the infrastructure table of this machine, and the one with which it became a node.  Caller decrefs.
 * *ret_table NULL: the machine is not a node.  *ret_initial NULL: it has no such file. */
int creation_read_tables(json_t **ret_table, json_t **ret_initial, struct err *err);

#define CREATION_CLEAN_UP "delete /etc/cluster, /etc/corosync/authkey and /var/cluster"
#define CREATION_PAIR_ADVICE                                                                        \
	"With two nodes and no quorum device, a failure of one node stops the other one, too. "     \
	"When the cluster runs, add a device.\nA disk that both nodes reach:\n    " QUORUM_ADD_DISK \
	"\nOr a quorum server; scqsd(1m) says how to set it up, and to make its secret:\n   "       \
	" " QUORUM_ADD_SERVER "\n"

/* The supervisor of one tag: a small process that adopts the orphans of the command.  So it knows the whole process tree, and reports when the
 * last process has died.  pmfd forks it without exec.  It gets orders and sends events over a SOCK_SEQPACKET pair, and makes no decisions.  If
 * pmfd exits without SUPER_GOODBYE, the supervisor continues, waits for the next pmfd on its own socket, and reports the current state to it. */
#pragma once
#include <sys/types.h>

#include "node/pmfd/spawn.h"
#include "node/pmfd/tree.h"

#define SUPER_ALL_LEVELS (-1)

struct super_spec {                     /* borrowed; the fork copies it */
	const char    *tag;
	char *const   *argv, *const *envp;
	const char    *action;          /* NULL: none */
	const char    *cwd;
	mode_t         umask;
	bool           set_ids;
	uid_t          uid;
	gid_t          gid;
	const struct caller *caller;    /* limits of the process that started the tag; they apply to every start */
	int            level;           /* fork depth that is monitored; SUPER_ALL_LEVELS */
	int            out_fd;          /* output of the command; -1: the supervisor reads it and keeps only the end */
	bool           journal;         /* output goes to the journal instead */
	const char    *output_of;       /* what the supervisor reads goes to the log of this resource, too; NULL: to none */
	int            listen_fd;       /* where the next pmfd connects */
	struct tree    tree;
};

enum super_order_type { SUPER_START, SUPER_ACTION, SUPER_SIGNAL, SUPER_GOODBYE, SUPER_ORDER_COUNT };
struct super_order { enum super_order_type type; int signal; };

enum super_event_type {
	SUPER_STARTED,          /* pid: the command runs */
	SUPER_FAILED,           /* step, error: it could not be started */
	SUPER_DIED,             /* status: of the command; the last monitored process is gone */
	SUPER_ACTION_DONE,      /* status: of the action */
	SUPER_STATE,            /* first event to a new pmfd; sets all fields but step and error */
	SUPER_OUTPUT,           /* said: the running processes have written something */
	SUPER_EVENT_COUNT
};
#define SUPER_SAID_MAX 512              /* bytes of the last output that are kept */
struct super_event {
	enum super_event_type type;
	pid_t pid;
	int   status, step, error;
	int   action_status;            /* SUPER_STATE: status of the last action that ended */
	bool  running, acting;          /* SUPER_STATE */
	char  said[SUPER_SAID_MAX];     /* SUPER_DIED, SUPER_STATE and SUPER_OUTPUT: the last output; padded with NUL */
};

/* Returns the supervisor's pid or negative errno. */
pid_t super_fork(const struct super_spec *spec, int *ret_ctl_fd, int *ret_pidfd);

/* The state of a tag, for the files tag*.c.  tag.c has its life cycle. */
#pragma once
#include "node/pmfd/keep.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/super.h"

enum tag_state { TAG_STARTING, TAG_RUNNING, TAG_WAITING, TAG_ACTION, TAG_STATE_COUNT };

/* A waiting call: Stop (GONE), Kill (DIED) or Watch. */
enum waiter_type { WAIT_GONE, WAIT_DIED, WAIT_WATCH };

extern const char *const tag_state_names[TAG_STATE_COUNT];

#define ANY_OWNER (-1)

struct tag {
	struct tag *next;
	struct pmf *pmf;
	char *name, *action, *cwd;
	struct strlist argv, env, shown_env; /* shown_env: the variables given with -e or -E */
	int level;
	uid_t owner;
	gid_t gid;
	mode_t umask;
	struct caller caller;
	struct retry retry;
	enum tag_state state;
	bool stopping, gone, was_running;
	struct tree tree;
	pid_t super_pid, pid; /* pid: of the command */
	int ctl_fd, super_fd;
	uv_poll_t ctl, super;
	uv_timer_t delay;
	int handles;
	uint64_t started_ms;
	struct vl_call *start_call;
	struct waiter *waiters;
	char id[KEEP_ID_LEN + 1];  /* names its file and socket (keep.h) */
	char *of;		   /* the resource whose method has started it, or NULL */
	char said[SUPER_SAID_MAX]; /* last output of its processes; "": none */
};

/* tag_waiters.c */
void waiter_add(struct tag *tag, struct vl_call *call, enum waiter_type type, int64_t wait_ms);
json_t *tag_event_json(const struct tag *tag, const char *event, int status);
void waiters_publish(struct tag *tag, const char *event, int status);
/* Sends the final answer to all waiters of a type. */
void waiters_wake(struct tag *tag, enum waiter_type type);

/* tag.c */
void tag_free(struct tag *tag);
/* key: "tag" or "of". */
void last_output_keep(const struct tag *tag);
void forget_dead(struct pmf *pmf, const char *key, const char *value);
void tag_gone(struct tag *tag);
void tag_order(struct tag *tag, enum super_order_type type, int signal);
/* Also reaches the processes below the level of the tag.  The tag must be stopping. */
void tag_signal_all(struct tag *tag, int signal);
/* Saves everything that tag_adopt() needs.  The supervisor knows the rest, which is needed to start the
 * command again. */
void tag_keep(const struct tag *tag);
void tag_start(struct tag *tag);
void tag_watch_super(struct tag *tag);
int tag_fork(struct tag *tag, const char *project);

/* tag_calls.c */
struct tag *tag_find(struct pmf *pmf, const char *name, int64_t owner);
/* The tag with this name, if only one user has such a tag.  Never a name as libdsdev makes it for a resource:
 * "GROUP,RESOURCE,0.svc". */
struct tag *tag_of_any_user(struct pmf *pmf, const char *name);
/* Tags of different users may have the same name.  A call without "owner" means the caller's own tag, or else
 * the tag of root.  For root it may also mean the tag of another user, but not in an agent: a user could give
 * a tag the name that the agent asks for. */
struct tag *tag_named(struct pmf *pmf, struct vl_call *call, const struct pmf_query_params *params);
/* The tag that the call names, by the parameters of Query; NULL: the call has been answered with an error. */
struct tag *tag_of_call(struct pmf *pmf, struct vl_call *call, json_t *json, bool to_change);
bool tag_has_processes(const struct tag *tag);

/* tag_status.c */
json_t *tag_pids(const struct tag *tag);
json_t *tag_json(const struct tag *tag, uid_t caller);

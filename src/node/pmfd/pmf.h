/* The state that the parts of pmfd share, and their functions. */
#pragma once
#include <uv.h>

#include "base/shapes/pmf.h"
#include "base/varlink.h"

#define PMF_TAGS_MAX   4096             /* of all users; a further Start fails, also for the next two limits */
#define PMF_OTHERS_TAGS_MAX 2048        /* of all users but root together; the rest is reserved for root */
#define PMF_USER_TAGS_MAX   256         /* of one user other than root */
#define PMF_TAG_LEN    255
#define PMF_RUNS_MAX   1024
#define PMF_FROZEN_MAX_MS 600000        /* frozen methods may fill all places of clusterd, and so keep the server from starting */
#define PMF_DEAD_MAX   1024             /* dead tags that are remembered; then the oldest is dropped */
#define PMF_LINGER_MAX 512              /* output pipes held open for daemons that a run left behind */

#define PMF_ERROR(name) "org.parhelion.Pmf." name

struct tag;
struct run;
struct stale_owner;
struct parking;
struct guard;
struct pmf {
	uv_loop_t  *loop;
	struct vl_server *server;
	char      **argv;               /* of pmfd */
	int         failfast_fd;        /* -1: none (tests) */
	struct guard *guard;            /* of guard.c; NULL: no failfastd */
	struct tag *tags;
	struct run *runs;               /* runs that have not ended */
	uv_signal_t child;
	struct stale_owner *remains;        /* calls of Remains that wait */
	struct parking *parking;        /* of parking.c; NULL: this node cannot park */
	json_t     *dead;               /* tags of methods that died and were not restarted: {"of": ..., and the fields of Status} */
	json_t     *outputs;            /* name of a tag that is gone -> its last output */
	size_t      tag_count, run_count, linger_count;
	void      (*no_runs)(void *ctx);        /* called once when no run is left; NULL: none */
	void       *no_runs_ctx;
	int         out_fd;             /* output of monitored processes; -1: the supervisor reads it */
	bool        journal;            /* their output goes to the journal instead */
	bool        set_ids;            /* pmfd runs as root and can change the user */
};

/* run.c */
void pmf_call_run(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_kill_run(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_freeze_run(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_extend_run(struct vl_call *call, json_t *params, void *ctx);
/* The owner of a run, found by the name of its tree; NULL: no owner, or no such run. */
const char *pmf_run_owner(const struct pmf *pmf, const char *tree);
const char *pmf_reaper_owner(const struct pmf *pmf, pid_t reaper);      /* the same, found by its reaper */
/* From now on pmfd reaps all its children: reapers outlive their runs, and orphans may become its children. */
void pmf_reap_children(struct pmf *pmf);
/* Begin and end of another call that must not be lost in a restart of pmfd.  It counts as a run. */
void pmf_hold(struct pmf *pmf);
void pmf_release(struct pmf *pmf);
/* Calls fn when no run is left, at once if there is none. */
void pmf_retire_runs(struct pmf *pmf, const char *of);  /* what its ended runs have left is in the owner's cgroup afterwards; NULL: all owners */
void pmf_when_no_runs(struct pmf *pmf, void (*fn)(void *ctx), void *ctx);
/* tag*.c */
/* Takes over the tags of the previous pmfd.  Returns their number, or a negative errno if the state of a running tag cannot be read. */
int pmf_adopt(struct pmf *pmf, struct err *err);
void pmf_call_start(struct vl_call *call, json_t *params, void *ctx);
bool pmf_has_start_call(const struct pmf *pmf); /* a caller of Start still waits for its answer */
void pmf_call_modify(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_stop(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_kill(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_status(struct vl_call *call, json_t *params, void *ctx);
void pmf_call_query(struct vl_call *call, json_t *params, void *ctx);
/* For requests of other nodes: the tag with this name, selected as for a call by root; name "": all tags.  owner -1: not given.  The caller
 * decrefs the array. */
json_t *pmf_look(struct pmf *pmf, const char *name, int64_t owner);
void pmf_call_watch(struct vl_call *call, json_t *params, void *ctx);
const char *pmf_tag_owner(const struct pmf *pmf, const char *tree);     /* as pmf_run_owner() */
const char *pmf_root_owner(const struct pmf *pmf, pid_t root);          /* of the tag or run with this supervisor or reaper */
/* Appends {"pid","name"} for each process of the tags that the methods of this owner have started.  A tag that waits for its restart is
 * appended with pid 0. */
void pmf_tags_of(const struct pmf *pmf, const char *of, json_t *list);
void pmf_forget_dead_of(struct pmf *pmf, const char *of);
void pmf_tags_of_kill(struct pmf *pmf, const char *of); /* kills them without a restart */
size_t pmf_supervisors(const struct pmf *pmf, pid_t ret[PMF_TAGS_MAX]);        /* returns their number */
bool pmf_is_supervisor(const struct pmf *pmf, pid_t pid);
void pmf_kill_supervisors(const struct pmf *pmf);
/* last_output.c */
void pmf_call_last_output(struct vl_call *call, json_t *params, void *ctx);
/* stale_owner.c */
void pmf_call_remains(struct vl_call *call, json_t *params, void *ctx);

/* Appends the strings of params[key].  False: it is not a list of strings.  A missing key is an empty list. */
bool pmf_strings(json_t *params, const char *key, struct strlist *list);
/* A time limit that does not count the time in which the node is parked, nor up to PMF_FROZEN_MAX_MS in which it is frozen or the
 * system disk stalls.  It begins as zeros. */
struct pmf_limit { uv_timer_t timer; int64_t end_ms, looked_ms, gained_ms; bool frozen, stalled; uv_timer_cb reached; };
int64_t pmf_limit_left_ms(struct pmf_limit *limit);
void pmf_limit_freeze(struct pmf_limit *limit, bool frozen);
void pmf_limit_start(struct pmf_limit *limit, uv_timer_cb reached, uint64_t ms);        /* the timer must be initialised */
json_t *process_json(pid_t pid);        /* {"pid","name"}, with the name that the kernel has; the caller decrefs */

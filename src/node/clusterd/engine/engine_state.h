/* The state of an engine, for the files engine*.c and joining.c. */
#pragma once
#include "core/patience/pauses.h"
#include "node/clusterd/engine/engine.h"
#include "node/clusterd/engine/message.h"
#include "node/clusterd/engine/netview.h"
#include "node/clusterd/engine/readlog.h"
#include "node/clusterd/engine/writes.h"

#define CORES_MAX 8

struct engine {
	uint32_t self;
	struct engine_config config;
	bool     amnesia;
	struct cmm *cmm;
	struct ccr *ccr;
	struct rgm *rgm;
	struct ops *ops;
	struct fencing *fencing;
	struct inventory *inventory;
	struct netview *net;
	struct pauses pauses;
	struct core core[CORES_MAX];    /* ccr, ops, rgm ...: the replicated parts, in the order in which they get events */
	size_t   core_count;
	struct core_context context;    /* of the current event */
	char     fenced[CMM_NODE_ID_MAX + 1][80];       /* how the node was fenced last; "": it is back */
	nodeset  confirmed;             /* of core_update, until cmm has it */
	nodeset  forked;                /* nodes that were members of a cluster that force-quorum has left behind */
	json_t  *fence_answers;         /* see engine_fence_answers() */
	uint64_t lost_ms[CMM_NODE_ID_MAX + 1];          /* when this node learned that it is lost; 0: it is not lost */

	struct readlog read;
	json_t  *outbox;                /* own messages for ccr and rgm that wait until an epoch is in force */
	size_t   said_again;            /* number of messages at the head of outbox that were in the log while no epoch was in force */
	uint64_t said;                  /* number of the last message that this node has sent */
	bool     configured;            /* cmm has new votes and still has to evaluate them */

	bool     synced;                /* this node has the snapshot of the current membership, or has sent it */
	json_t  *held;                  /* [from, message] since the activation; NULL: nothing is held */
	bool     gathers;               /* formation: this node is sponsor and waits for tables of other nodes */

	json_t  *commits;               /* president: queue of changes; the first one is in progress */
	bool     commit_sent;

	struct pending *pending;        /* requests of clients on this node, oldest first */
	uint64_t request_counter;
	uint32_t last_president;

	bool     hello_stale;           /* the tables have changed since cmm got their summary for its hello */
	nodeset  view;                  /* the last view that cmm reported */
	uint64_t timer_ms;              /* of cmm's last update */
	bool     acts;
	struct {                        /* engine_park.c */
		enum lease_load load;
		bool     parked;
		char     expelled[CAUSE_SIZE];  /* not empty: the panic of this event may become a rejoin */
		bool     conflict;      /* ... and its cause is a reservation conflict */
		unsigned registers;     /* keys that are being put on devices */
		json_t  *run, *kill;    /* held back */
	} park;
	struct {                        /* engine_disk.c */
		struct writes writes;
		char     error[100];    /* of the last write; "": the disk works */
		uint64_t unvoted, unvoted_ms;   /* the commit whose intent has failed, while its vote is held back */
		uint64_t late_ms;       /* since when enough other nodes have stored what this one has not; 0: they have not */
		nodeset  awaited;       /* disks that the cluster waits for ... */
		uint64_t awaited_ms, commit;    /* ... since then, without a new commit */
		bool     stalls;        /* ... and that is long */
		uint64_t blocked_ms;    /* since when it blocks all groups of this node; 0: it does not */
		nodeset  behind;        /* in the last epoch */
	} disk;
	uint64_t failing;               /* cmm_failing_devices(), as the other nodes know it */
	int64_t  wall_ahead_ms;         /* our wall clock minus the clock of the president, as the other nodes know it */
	int64_t  ahead_ms;              /* cluster clock minus our monotonic clock; 0: not set yet */
	uint64_t digest_due_ms, digest_mark, own_digest;
	uint32_t digest_from;           /* node that sent the mark: while presidents change, two may use the same number */
	bool     leaves;                /* all members leave at this position of the log; later messages are ignored */
	bool     shutdown;              /* all members leave, and everything is on the disk */
	unsigned refused;               /* number of malformed messages */
};

/* engine.c */
void engine_note(struct engine_update *u, const char *tag, const char *level, const char *text);
void engine_journal(struct engine_update *u, struct engine_time now, json_t *entry);
/* Sets the timer of the update to due_ms, unless it is due earlier.  0 changes nothing. */
void engine_wake_at(struct engine_update *u, uint64_t due_ms);
void engine_finish_event(struct engine *e, struct engine_time now, struct engine_update *u);
void engine_begin_event(struct engine *e, struct engine_time now, struct engine_update *u);
/* Carries out the update of a core after an event. */
void engine_take(struct engine *e, struct engine_time now, const struct core *core, struct core_update *c, struct engine_update *u);
/* Calls one of the event functions of struct core_ops for all cores. */
#define TELL_CORES(e, now, u, event, ...) \
	for (size_t i_ = 0; i_ < (e)->core_count; i_++) { \
		struct core_update c_ = { 0 }; \
		CORE_TELL(&(e)->core[i_], event, &(e)->context, ##__VA_ARGS__, &c_); \
		engine_take(e, now, &(e)->core[i_], &c_, u); \
	}

/* engine_log.c */
/* Applies a message that changes the state of the cluster, in the order of the log. */
void engine_apply_log(struct engine *e, struct engine_time now, uint32_t from, const json_t *m, struct engine_update *u);
void engine_say_in_order(struct engine *e, json_t *message /* taken */);
void engine_say_all(struct engine *e, json_t **messages);
void engine_send_outbox(struct engine *e, struct engine_update *u);
void engine_log_or_hold(struct engine *e, struct engine_time now, uint32_t from, json_t *m /* taken */,
			struct engine_update *u);

/* engine_requests.c */
struct core_answer;
void engine_answer_client(struct engine *e, const struct core_answer *given, struct engine_update *u);
void engine_forget_requests(struct engine *e);
/* The new president does not know the requests that the old one was working on, so they are sent again.  But a request may be the reason why
 * a president crashes.  It must not crash all nodes, so only PRESIDENTS_MAX presidents get it. */
void engine_resend_requests(struct engine *e, struct engine_update *u);

/* engine_president.c */
/* The first commit of e->commits has ended, or a commit of another president. */
void engine_commit_ended(struct engine *e, const struct commit_end *ended);
void engine_preside(struct engine *e, struct engine_time now, struct engine_update *u);

/* engine_net.c */
/* The clock of the president is the same for all, so the others can compare.  They learn only larger changes. */
void engine_compare_clocks(struct engine *e, int64_t ahead_ms, struct engine_update *u);
/* Sends the newest network report of this node to the other nodes in the view. */
void engine_send_net(struct engine *e, struct engine_update *u);
void engine_on_net(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u);

/* engine_members.c */
void engine_cmm_event(struct engine *e, struct engine_time now, struct cmm_event *event, struct engine_update *u);
void engine_configure_cmm(struct engine *e);            /* from the infrastructure table */
/* A lost node whose lease has expired counts as dead when all cores agree. */
void engine_isolate(struct engine *e, struct engine_time now, struct engine_update *u);
void engine_confirm(struct engine *e, struct engine_time now, struct engine_update *u);

/* engine_disk.c */
void engine_disk_work(struct engine *e, struct engine_time now, struct engine_update *u);
void engine_disk_finish(struct engine *e, struct engine_time now, struct engine_update *u);     /* leaves one request in update.store at most */

/* engine_fence.c */
void engine_fence_orders(const struct engine *e, const struct cmm_update *c, struct engine_update *u);
bool engine_is_forked(const struct engine *e, const struct cmm_hello *hello);
void engine_fence_status(const struct engine *e, uint32_t id, json_t *node);    /* adds to the status of that node */

/* engine_park.c */
void engine_park_await(struct engine *e, struct engine_time now, struct engine_update *u);      /* tells cmm whose data groups wait for */
void engine_park_worked(struct engine *e, const struct device_work *request);    /* a request of update.device has ended */
void engine_end_incarnation(struct engine *e, const char *cause, struct engine_update *u);      /* a rejoin if possible, else a panic */
void engine_park_finish(struct engine *e, struct engine_time now, struct engine_update *u);     /* last, after each event */

/* engine_patience.c */
void engine_set_patience(struct engine *e);             /* before each view */
void engine_hurry(struct engine *e, struct engine_time now, struct engine_update *u);   /* ends the patience if the outbox cannot wait */
void engine_patience_status(const struct engine *e, json_t *status);    /* adds to the status */

/* joining.c */
/* Resets all cores to a snapshot (NULL: to the tables of this node).  -EBADMSG: a core cannot read its part. */
int  joining_restore(struct engine *e, struct engine_time now, const json_t *cores, struct engine_update *u, struct err *err);
void joining_send_snapshot(struct engine *e, struct engine_time now, struct engine_update *u);
void joining_on_snapshot(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u);
void joining_form(struct engine *e, struct engine_time now, struct engine_update *u);
void joining_on_copy(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u);

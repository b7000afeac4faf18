/* The interface of all replicated parts.
 *
 * A core is a pure state machine that runs on every member: the configuration repository, the resource group manager, requests.  The engine
 * (src/node/clusterd/engine/engine.c) gives each core the same events in the same order on all members, so all have the same state.  To add a
 * core, make a folder with a struct core_ops, and add a row to the list in the engine. */
#pragma once
#include <jansson.h>

#include "base/impairment.h"
#include "base/message.h"
#include "base/nodeset.h"
#include "base/shapes/effects.h"

struct buf;
struct cmm;
struct ccr;
struct cmm_membership;

/* The state of the node at an event. */
struct core_context {
	uint32_t self;                  /* node */
	uint64_t now_ms;                /* CLOCK_MONOTONIC */
	int64_t  clock_ms;              /* the clock of the cluster, see engine_clock() */
	const struct cmm *cmm;
	const struct ccr *ccr;
	nodeset  cut_off;               /* nodes without any public network, while another node has one; each member may know this at another time */
	const enum impairment_kind *impairments;        /* by node id; the same holds for them.  NULL: no node reports */
};

#define CAUSE_SIZE 224

/* A commit that has come into force.  tables: {name: content, or null}; NULL: there is none.  The rest: see struct ccr_prepare. */
struct core_change { char tx[128], by[200]; json_t *tables, *online; };

/* The actions that a core requests.  Cores append to it, so one update may hold the results of several events.  Empty arrays are NULL.
 * base/shapes/effects.varlink describes their items. */
struct core_update {
	char     panic[256];            /* not empty: this node must fail fast */
	char     expelled[CAUSE_SIZE];  /* not empty: why the others expelled this node; a rejoin may replace the panic */
	bool     exposed;               /* `isolate` has given up: the node may still write to a disk that should be fenced */
	json_t  *send;                  /* messages for the log, in order */
	json_t  *store;                 /* StoreRequest: for the disk */
	json_t  *run, *kill;            /* MethodRun, MethodKill */
	json_t  *release;               /* SynRelease */
	json_t  *device;                /* DeviceWork, with the name of this core; event `worked` reports the end */
	json_t  *commit;                /* TableCommit: new tables */
	json_t  *answer;                /* CoreAnswer: to requests of this node's clients */
	json_t  *notes;                 /* LogNote */
	uint64_t due_ms;                /* call the core again at this time; 0: never */
	bool     shutdown;              /* all members leave at this position of the log */
	nodeset  confirmed;             /* on the president: an administrator says that these absent nodes are off */
	/* Only from the repository, for the other cores: */
	struct core_change change;
	json_t  *finished;              /* CommitEnd */
};
void core_update_done(struct core_update *u);
void core_push(json_t **list, json_t *value /* taken */);
void core_move(json_t **to, json_t **from);
void core_send(struct core_update *u, const struct message_kind *kind, const void *body);
void core_note(struct core_update *u, const char *level, const char *fmt, ...) _printf_(3, 4);
static inline void core_wake(struct core_update *u, uint64_t due_ms)    /* 0: never */
{
	if (due_ms && (!u->due_ms || due_ms < u->due_ms))
		u->due_ms = due_ms;
}

struct core_commit {
	const char *tx;
	uint64_t n;                     /* number of the commit */
	const char *error;              /* NULL: every member has the commit on its disk */
	bool     stale;                 /* with an error: the change was made from an old copy of the table and must be made again */
};

/* The result of work on a device. */
struct core_worked {
	const struct device_work *request;      /* the element of core_update.device */
	const json_t *disks;            /* a report of devd; NULL: the answer has none */
	const char *identity;           /* of a container that has started; may be NULL */
	const char *error;              /* NULL: success */
	bool     preempted;             /* with an error: the device does not have the key of this node any more */
	nodeset  keys;                  /* nodes whose keys are on the device now */
	int64_t  wall_ms;               /* time of the result, for people */
};

/* Functions that a core does not need are NULL. */
struct core_ops {
	const char *name;               /* key of the core's part in a snapshot */
	const char *tag;                /* tag of its lines in the system log */
	const struct message_kind *messages;    /* the messages of this core; delivered in the order of the log, while an epoch is in force */

	/* Events in the order of the log. */
	void    (*message)(void *core, const struct core_context *c, const struct message *message, struct core_update *u);     /* of any core */
	void    (*members)(void *core, const struct core_context *c, const struct cmm_membership *members, struct core_update *u);
	void    (*ready)(void *core, const struct core_context *c, uint32_t node, nodeset members, nodeset ready, struct core_update *u);
	void    (*dead)(void *core, const struct core_context *c, uint32_t node, const char *how, struct core_update *u);
	void    (*ended)(void *core, const struct core_context *c, uint32_t node, struct core_update *u);       /* a dead node holds no data */
	void    (*tables)(void *core, const struct core_context *c, const struct core_change *change, struct core_update *u);

	/* Events of this node. */
	void    (*committed)(void *core, const struct core_context *c, const struct core_commit *commit);
	void    (*ran)(void *core, const struct core_context *c, uint64_t run, const json_t *result, struct core_update *u);    /* a method */
	void    (*worked)(void *core, const struct core_context *c, const struct core_worked *worked, struct core_update *u);
	/* After each event.  work: actions of this node, also while no epoch is in force.  preside: actions of the president. */
	void    (*work)(void *core, const struct core_context *c, struct core_update *u);
	void    (*preside)(void *core, const struct core_context *c, bool president, struct core_update *u);
	/* On the president, after each event, for each lost node whose lease has expired.  false: this core has not yet made sure that the node
	 * can do no more harm.  When all cores return true, the node is declared dead.  how: a text for people, to which a core may append. */
	bool    (*isolate)(void *core, const struct core_context *c, uint32_t node, struct buf *how, struct core_update *u);

	/* The whole state, for joiners and for comparison.  restore: snapshot NULL: only the tables stay; -EBADMSG: invalid snapshot. */
	json_t *(*snapshot)(const void *core);
	int     (*restore)(void *core, const struct core_context *c, const json_t *snapshot, struct core_update *u, struct err *err);
	uint64_t (*digest)(const void *core);
	void    (*check)(const void *core, bool all);   /* asserts what must be true after every event; all: also the slow checks */
};

struct core { const struct core_ops *ops; void *state; };
/* Calls a function of struct core_ops, if the core has it. */
#define CORE_TELL(core, event, ...) \
	do { \
		if ((core)->ops->event) \
			(core)->ops->event((core)->state, __VA_ARGS__); \
	} while (0)

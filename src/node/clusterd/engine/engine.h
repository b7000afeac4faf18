/* The logic of one cluster node: cmm, ccr and rgm on the ordered log.  Pure: clusterd connects it to bus, disk, pmfd, failfastd and
 * clients, and the simulator runs many engines in one process.  Life of an event: src/node/clusterd/README.md. */
#pragma once
#include <jansson.h>

#include "base/err.h"
#include "core/ccr/ccr.h"
#include "core/cmm/cmm.h"
#include "core/dev/fencing.h"
#include "core/dev/inventory.h"
#include "core/rgm/rgm.h"

/* lease: as failfastd shows it, borrowed; NULL: unchanged. */
struct engine_time { uint64_t mono_ms; int64_t wall_ms; const struct cmm_lease *lease; };

/* What the shell has to do now, in the order of the fields.  Empty arrays are NULL.  Release with engine_update_done().
 * base/shapes/effects.varlink describes the items of the arrays. */
struct engine_update {
	char    panic[256];             /* not empty: fail fast */
	char    rejoin[256];            /* not empty: end all services and this incarnation, for this reason; no reboot is needed */
	json_t *undo;                   /* with rejoin: an UndoPlan */
	char    stop[256];              /* not empty: this node cannot join; it runs no services, so clusterd just exits */
	bool    tell_setting, tell_members, tell_count;         /* to failfastd, in this order: see struct cmm_update */
	bool    acts;                   /* this node may run services, so failfastd parks or panics it when its lease expires */
	enum lease_load load;           /* for failfastd, after the setting and before any method of this update runs */
	bool    parked;                 /* the lease is over; run and kill come when it is back */
	json_t *store;                  /* StoreRequest: for the disk, strictly in order, each answered by engine_stored() */
	json_t *send;                   /* messages to multicast, in order */
	json_t *device;                 /* DeviceWork: engine_device() */
	json_t *fence;                  /* FenceOrder: engine_fenced() */
	json_t *run, *kill;             /* MethodRun: engine_ran(); MethodKill */
	json_t *release;                /* SynRelease */
	json_t *answer;                 /* ClientAnswer */
	json_t *notes;                  /* LogNote, with a tag */
	json_t *journal;                /* entries */
	uint64_t timer_ms;              /* when to call engine_timer(); 0: never */
	bool    withdraw;               /* leave the log until the ring changes: see struct cmm_update */
	bool    returned;               /* this node has joined a cluster that kept running while this node was down */
	bool    left;                   /* this node has left the cluster in order, and runs no services */
	bool    off;                    /* also switch the machine off */
};
void engine_update_done(struct engine_update *update);

struct engine;
struct engine_config {
	uint32_t self;
	uint64_t incarnation;
	uint64_t epoch, keys, synced, seen, seen_stamp, clean;  /* values of the last "epoch" request that was stored */
	uint32_t level_min, level_max;          /* see cmm_config; 0: the levels of this software */
	const char *commit;                     /* see cmm_config */
	const json_t *shipped;                  /* see struct migration; borrowed */
	struct core more;                       /* one more core, for tests; the caller owns its state */
};

/* First load the tables (engine_load), then call engine_start(), which reads the infrastructure table.
 * -ENOENT: that table is missing; -EINVAL: it is invalid or does not contain this node. */
struct engine *engine_new(const struct engine_config *config);
/* A table was damaged: this node may join a cluster, but must not help to form one. */
void engine_has_amnesia(struct engine *engine);
/* Replaces a damaged infrastructure table by one that was made from corosync.conf (nodelist.h).  It is enough to join other nodes. */
void engine_load_stand_in(struct engine *engine, const json_t *infrastructure);
void engine_load(struct engine *engine, const char *table, uint64_t gen, const json_t *data);
void engine_load_history(struct engine *engine, const json_t *entry, size_t bytes);     /* as ccr_load_history() */
void engine_load_last_pause(struct engine *engine, int64_t at_ms);      /* engine_last_pause_ms() of an earlier life */
int engine_start(struct engine *engine, struct err *err);
struct engine *engine_free(struct engine *engine);

/* ring: identifies the ring of this view; the same number on all its nodes, and unique. */
void engine_view(struct engine *e, struct engine_time now, nodeset view, uint64_t ring, struct engine_update *u);
void engine_deliver(struct engine *e, struct engine_time now, uint32_t from, const json_t *message, struct engine_update *u);
/* A report of failfastd. */
void engine_lease(struct engine *e, struct engine_time now, const struct lease_report *report, struct engine_update *u);
void engine_stored(struct engine *e, struct engine_time now, const json_t *request, const char *error,
		   struct engine_update *u);
/* A request of update.device has ended.  result: DeviceResult. */
void engine_device(struct engine *e, struct engine_time now, const json_t *request, const json_t *result,
		   struct engine_update *u);
/* False: this request of update.fence must be cancelled. */
bool engine_fence_wanted(const struct engine *e, const json_t *request);
/* What the fence devices of other nodes have told this node: {node id: [FencePower]}. */
void engine_fence_answers(struct engine *e, struct engine_time now, const json_t *answers, struct engine_update *u);
/* A request of update.fence has ended.  error NULL: it has worked; how: the name of the fence agent. */
void engine_fenced(struct engine *e, struct engine_time now, const json_t *request, const char *how, const char *error,
		   struct engine_update *u);
void engine_ran(struct engine *e, struct engine_time now, uint64_t run, const json_t *result, struct engine_update *u);
/* See rgm_set_footprints().  What a method has done must come before its engine_ran(). */
void engine_footprints(struct engine *e, struct engine_time now, const json_t *footprints, struct engine_update *u);
/* This node cannot read the log any more.  Sets update.rejoin if that is enough, else update.panic. */
void engine_expel(struct engine *e, struct engine_time now, const char *cause, struct engine_update *u);
/* A client's request; answered by update.answer with the same token, now or later. */
void engine_request(struct engine *e, struct engine_time now, int64_t client, const json_t *request, const char *by,
		    struct engine_update *u);
/* Its request is withdrawn, unless the president has begun it. */
void engine_client_gone(struct engine *e, struct engine_time now, int64_t client, struct engine_update *u);
/* The same, but the client still gets its answer. */
void engine_withdraw(struct engine *e, struct engine_time now, int64_t client, struct engine_update *u);
void engine_public_addresses(const struct engine *e, struct strlist *ret);      /* appends those of the other nodes */
/* The network state of this node (netview.h), borrowed.  It is sent to the other nodes. */
void engine_net(struct engine *e, struct engine_time now, const json_t *report, struct engine_update *u);
/* Sends a message of rgm_reach_message(), and takes it.  It is dropped while the log stands still. */
void engine_reach(struct engine *e, struct engine_time now, json_t *message, struct engine_update *u);
/* Tells all members that an alert program has delivered an event.  The receipt appears in their update.journal. */
void engine_receipt(struct engine *e, struct engine_time now, const char *program, const char *key, struct engine_update *u);
/* Clients of this machine keep their connections. */
void engine_sessions_last(struct engine *e, struct engine_time now, struct engine_update *u);
/* Its file system is frozen.  The caller watches for that only while it matters. */
void engine_frozen(struct engine *e, struct engine_time now, struct engine_update *u);
bool engine_freeze_matters(const struct engine *e);
void engine_timer(struct engine *e, struct engine_time now, struct engine_update *u);
/* Leaves the cluster.  All groups must be offline on this node.  Sets update.left when done. */
void engine_leave(struct engine *e, struct engine_time now, struct engine_update *u);

/* ---- reading ---- */
const struct cmm *engine_cmm(const struct engine *e);
struct cmm_stakes engine_stakes(const struct engine *e);        /* as they are now; the race and its forecast use them */
const struct ccr *engine_ccr(const struct engine *e);
const struct rgm *engine_rgm(const struct engine *e);
const struct fencing *engine_fencing(const struct engine *e);
const struct inventory *engine_inventory(const struct engine *e);
/* The clock of the cluster, in milliseconds.  It starts with the wall clock of the member that formed the cluster, and is monotonic since.
 * Joiners take it over, and the president sends it again from time to time.  The rgm measures all durations with it, so a wrong or corrected
 * wall clock does not change them. */
int64_t engine_clock(const struct engine *e, struct engine_time now);
int64_t engine_last_pause_ms(const struct engine *e);   /* of any node, by that clock; 0: none */
/* The nodes whose disks an epoch or a commit has waited for, for some seconds. */
nodeset engine_stalled_disks(const struct engine *e);
bool engine_is_ready(const struct engine *e);
uint64_t engine_digest(const struct engine *e);
/* Asserts what must be true between two events.  Every event runs the cheap checks; all: also the slow ones, for tests. */
void engine_check(const struct engine *e, bool all);
/* {"cluster","nodes":[..],"quorum":{..},"paths":[..],"ipmp":[..],"groups":[..],"self","president","epoch","waiting_for"} */
json_t *engine_status(const struct engine *e);
json_t *engine_split(const struct engine *e, nodeset side, nodeset others, const struct strlist *lost);         /* the reply of Split */
json_t *engine_status_head(const struct engine *e);     /* without "groups": rgm_group_status() */

/* The simulated world, shared by the files of this folder.  Reading order: README.md. */
#pragma once
#include <inttypes.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/json.h"
#include "core/cmm/hint.h"
#include "core/lease/silence.h"
#include "node/clusterd/engine/engine.h"
#include "node/failfastd/core.h"

enum { NODES_MAX = 5, GROUPS = 3, DISK = 3, DEVICES_MAX = 3 };    /* DISK: the shared disk; below: quorum devices */
enum { DEVD_WATCH = 0, DEVD_SCAN = DEVICES_MAX + 1, QUEUES };     /* requests to devd have queues beside those of the devices */
enum { CALM_MS = 40000 };       /* the cluster must recover within this time once the faults stop */
enum { HANG_MS = 5000 };        /* failfastd ends a node whose clusterd has hung for this long */

enum ev_type { EV_DELIVER, EV_REFORM, EV_SWITCH, EV_STORED, EV_DEVICE, EV_FENCED, EV_TIMER, EV_RAN, EV_FAILFAST, EV_FAULT, EV_TOKEN_LOST,
	       EV_BOOT, EV_THAW, EV_RESUME, EV_ADMIN, EV_LEAVE, EV_HEAL, EV_FLAP, EV_DEVICE_BACK, EV_WIRE, EV_DATAGRAM, EV_REPORT, EV_WATCH,
	       EV_UNSTALL, EV_CONTAINER, EV_DATABASE, EV_HINT, EV_LOOK, EV_LONG_TOKEN, EV_JOB };
struct ev {
	uint64_t at, seq;
	enum ev_type type;
	uint32_t node;
	uint64_t life;          /* of the node when the event was made; events of an earlier life are dropped */
	uint64_t arg;
	json_t  *json;
	void    *data;          /* DATAGRAM: struct lease_beat */
};

/* The ordered messages of one component of a ring.  Nodes that move to the next ring together share this log. */
struct entry {
	uint32_t from;
	json_t  *message;       /* NULL: the node "from" has left */
	uint64_t at;            /* when it was ordered */
	uint64_t epoch, digest; /* state of the first member that delivered this entry; 0: none yet */
};
struct ring {
	nodeset  view;          /* members when the ring formed */
	nodeset  members;       /* the view without the nodes that have left since */
	struct entry *log;
	size_t   len, cap;
	unsigned refs;
	uint64_t formed;        /* number of the ring; its components keep it when the ring breaks */
	bool     dead;          /* a member is gone: no message is ordered until the next ring */
};

struct sim_hints {
	struct hint rules;
	struct hint_order order;        /* that the worker carries out */
	uint64_t timer;                 /* number of the valid EV_HINT */
	uint64_t heard_ms[NODES_MAX + 1];       /* node clock */
	uint64_t blind_at;              /* the last time that clusterd or failfastd did not run */
	uint32_t consensus_ms;          /* with which the last gather has begun */
	uint64_t count, gather_at;      /* corosync: rings begun and completed; when it has begun the last one */
	bool gathers;                   /* that one is not complete */
	uint64_t settled_at;            /* the last change of rules.count, plus the longest time of a gather */
};

enum disk_fault { DISK_WORKS, DISK_HANGS, DISK_IS_SLOW, DISK_IS_FULL, DISK_IS_READ_ONLY, DISK_FAULT_COUNT };

struct sim_node {
	struct sim_hints hints;
	uint64_t unfenced;              /* the last incarnation that its agent has unfenced */
	uint64_t next_fencing;  /* an agent has failed when no group waited for this node: the next try is not before this time */
	bool     up, frozen;
	bool     hung;          /* clusterd hangs, the machine works */
	bool     stalled;       /* failfastd hangs */
	uint64_t life;          /* rises with every boot and crash */
	uint64_t incarnation;
	struct engine *engine;
	struct watcher *watcher;        /* NULL: none */
	struct observed *observed;      /* the same */
	json_t  *disk;          /* data reported as durable: file name -> text; "epoch", "keys" -> number */
	json_t  *platter;       /* data that is really durable; NULL: the same as disk */
	int64_t  epoch_forgotten;       /* newest epoch that the disk reported as durable and then lost */
	json_t  *forgotten;     /* the same for tables: name -> generation; NULL: none */
	json_t  *queue;         /* storage requests in progress */
	uint64_t queue_due;
	json_t  *device_ops[QUEUES];            /* requests in order; the first one is in progress */
	struct ring *ring;      /* NULL: none yet */
	struct ring *next;      /* has formed, but this node has not seen its view yet */
	nodeset  along;         /* nodes that move to the next ring together with this one */
	uint64_t switches;
	size_t   cursor;
	uint64_t lag_due;       /* no delivery before this time */
	uint64_t late_ms, late_until;   /* largest recent delay of a delivery, and until when it counts */
	uint64_t frozen_at, thawed_at;  /* of the last freeze */
	uint64_t agreed_in;     /* the ring in which the epoch in force was agreed */
	nodeset  shown;         /* last view shown to the engine */
	uint64_t shown_ring;    /* the ring of that view */
	json_t  *unsent;        /* messages multicast while the ring re-forms */
	struct ff_core failfastd;
	int      failfast_slot;
	struct lease lease;     /* part of failfastd, too */
	struct silences silences;
	bool     acts;          /* the last value that clusterd sent to failfastd */
	enum lease_load load;   /* the same */
	bool     parked;        /* failfastd has frozen the services */
	bool     overdue;       /* the machine was frozen beyond its second deadline, and no majority has confirmed it since */
	bool     rejoins;       /* only clusterd has ended: failfastd and the clock go on */
	struct cmm_lease shown_lease;
	uint64_t wire_due;
	struct lease_report report[100];        /* reports of failfastd that clusterd has not read yet */
	size_t   reports;
	struct lease_beat socket[200];  /* datagrams that arrive while the machine is frozen or failfastd hangs */
	size_t   waiting_datagrams;
	bool     overslept;     /* the machine was frozen until its lease ended; failfastd asks the others whether the node may continue */
	bool     waits;         /* clusterd waits for the answer */
	uint64_t timer_due;     /* node clock */
	int64_t  drift_ppm, skew, wall_step;
	json_t  *running;       /* "run" -> {"rg","rs","method"} */
	bool     cable_struck;  /* a cable that is still pulled in the calm phase has ended it */
	unsigned started_with[2];       /* the Mark of each resource of slow_plans.c */
	json_t  *truth;         /* resource -> true: started and not stopped */
	bool     has_thing;     /* a disk or address that an agent has taken; kernel.c */
	json_t  *undoing;       /* resource -> true: the kernel has its data, although the incarnation has ended */
	uint64_t undone_at;     /* ... until this time */
	json_t  *prepared;      /* resource -> true: Init or Boot has ended in this life, and Fini has not begun */
	json_t  *serving;       /* resource -> true: Start has ended, Stop has not begun */
	enum disk_fault disk_fault;
	bool     litter;        /* a file could not be removed */
	unsigned disk_errors;   /* per mille of the writes */
	unsigned net;           /* number of its network reports */
	uint32_t level;         /* highest level of its software; above CMM_LEVEL: a release that supports only this level */
	uint32_t level_in_force;        /* while it was ready in this life; 0: it has not been */
	uint64_t slow_disk_until;
	bool     well;          /* the node works and is in a majority whose nodes all hear each other */
	uint64_t well_since;
	uint64_t served[GROUPS];        /* when the application of the group last stopped serving; 0: never */
	struct cmm_votes votes; /* votes in force at this node after the last event */
	uint64_t held, held_epoch;      /* devices that the membership of held_epoch has held at any time */
	unsigned lag;           /* percentage of late deliveries */
};

/* Properties of a group: dependencies, affinities, load. */
struct shape {
	int      dep_on;        /* its application depends on the application of this group; -1: no dependency */
	unsigned dep_kind;      /* index in shape.c */
	bool     dep_local;     /* {LOCAL_NODE} */
	int      link_to;       /* group named in its RG_dependencies or RG_affinities; -1: none */
	unsigned link_kind;
	unsigned load;          /* its Load_factors; 0: none */
	unsigned priority;
	unsigned primaries;     /* Maximum_primaries and Desired_primaries; more than 1: a scalable group without an address */
};

#define SHARED_DISK "eui.0025380000000099"      /* identity of a disk that several nodes have */

#define SCSI2_NODES ((nodeset)3)
/* The reservation of this node ends without its will: by a reset, or with its session. */
void lose_reservation(uint32_t id);

struct sim_device {
	nodeset  keys;          /* keys that are really on the device */
	nodeset  lost_to;       /* nodes that cannot reach it */
	unsigned slow, errors;  /* percentage of the operations */
	uint32_t holder;        /* of the SCSI-2 reservation; 0: none.  keys: the nodes that the disk lets in */
	bool     lie_once;
	bool     worsened;      /* the device has had a fault at any time */
	nodeset  late;          /* nodes whose key was written after they had died */
};

/* A container or a machine that can run the group "z"; containers.c. */
enum { PLACES = 4 };
struct sim_place {
	bool     runs, booted;  /* booted: the Boot method has ended */
	bool     app, disk;     /* these resources are up */
	bool     stuck;         /* a stop method has failed */
	unsigned methods;       /* that run */
};

struct world {
	struct sim_place place[PLACES];
	struct { uint32_t node; uint64_t incarnation; } primary;        /* of the device group; node 0: it has given up the disks, or is dead */
	bool     unmount_failed;
	uint32_t nodes, devices;
	uint32_t disk;          /* the device that is a shared disk with fencing: DISK, or quorum device 1; 0: none */
	struct sim_node node[NODES_MAX + 1];
	struct sim_device device[QUEUES];
	uint32_t takeover_ms, heartbeat_ms;     /* heartbeat_ms 0: nodes do not park */
	bool     lossy;         /* a quarter of the lease's datagrams are lost, and many are late */
	bool     scsi2;         /* the shared disk has SCSI-2 reservations, and the nodes SCSI2_NODES */
	bool     fencing, fence_required, mixed_levels, rot, lies;
	struct shape shape[GROUPS];
	bool     stepped;               /* a wall clock was stepped by up to an hour; timeouts by wall clock may end that much later */
	unsigned load_limit;            /* the hard limit of each node; 0: none */
	bool     boots;                 /* the applications have Init, Fini and Boot */
	bool     services;              /* the applications are one service of the 2.x API */
	struct ev *heap;
	size_t   heap_len, heap_cap;
	uint64_t now, seq, rings;
	nodeset  deaf, mute;            /* a firewall drops the beats to these nodes, and from these */
	uint64_t deafened;              /* nodes that had to give up for that */
	nodeset  hears[NODES_MAX + 1];  /* nodes that node i can hear */
	nodeset  apart;                 /* nodes that form no ring with the others, although all machines hear each other; 0: none */
	uint64_t flaps_until;           /* until then, rings break soon after they form */
	nodeset  clique[NODES_MAX + 1]; /* nodes that form a ring with node i, as of the last change */
	bool     rolls;                 /* a roll is being tried */
	bool     calm;                  /* no more faults */
	uint32_t absent;                /* this node does not boot after the faults stop */
	uint64_t absent_until;          /* until this time; 0: all nodes boot */
	uint32_t bound_to;      /* bindings.c; 0: no node */
	bool     confirmed;     /* the cluster has accepted that the absent node is off */
	uint64_t counter;               /* number of admin requests */
	uint64_t kept_gen[GROUPS];      /* the newest acknowledged commit of a description */
	json_t  *told, *denied;         /* acknowledged changes; changes refused with SCHA_ERR_SEQID: [group, new value of its description] */
	json_t  *admin;                 /* open requests: client token -> {"node","life","rs","group","value","then","slow"}, some optional */
	uint64_t asked[GROUPS];         /* last request that can enable or disable the application of the group */
	json_t  *described;             /* value of a group's description -> number in the order in which values came into force */
	struct { uint64_t gen; int64_t kept; char value[24]; } described_now[GROUPS];   /* kept: the last acknowledged value */
	json_t  *epochs;                /* epoch number -> members, as seen by the first node where it came into force */
	int64_t  newest_epoch;          /* the highest number in epochs */
	uint64_t cable_struck_at;       /* when cable_struck was last set: the faults have stopped only then */
	uint64_t deliveries, deaths, acks, fenced, takes, parkings, rejoins, undos, things_taken, changes, plans_undone, starts_ahead, drops, drains;
	uint64_t job_runs, job_repeats, ailments, cures, stalls, behind;
	uint64_t runs, pauses;          /* of methods; pauses that patience had to cover */
	uint64_t hints, long_tokens;    /* how many gathers a hint has started; how many the end of the long token has */
	uint64_t commits, promotions, records, losses, operations_done, operations_undone;  /* of the database */
	bool     verbose;
	uint64_t seed;
	char     failure[600];
};
extern struct world w;

/* world.c: randomness, time, trace output */
void seed_random(uint64_t seed);
uint64_t rnd_upto(uint64_t n);
uint64_t rnd_range(uint64_t lo, uint64_t hi);
bool chance(unsigned percent);
void trace(const char *fmt, ...) _printf_(1, 2);
void fail(const char *fmt, ...) _printf_(1, 2);         /* only the first failure is kept */
void schedule(uint64_t at, enum ev_type type, uint32_t node, uint64_t arg, json_t *json);
void schedule_data(uint64_t at, enum ev_type type, uint32_t node, void *data /* taken */);
struct ev next_event(void);

/* ring.c: extended virtual synchrony as corosync gives it */
void multicast(uint32_t id, json_t *message);
void wake(uint32_t id);
void component_changed(void);
void token_lost(void);                                  /* at a frozen node */
uint64_t detection_ms(void);                            /* time to detect that a node is gone */
void ring_leave(uint32_t id);
void reform(void);
void switch_ring(uint32_t id, uint64_t which);
void deliver_next(uint32_t id);
void ring_forget(struct sim_node *n);
void connect_all(void);
void force_gather(uint32_t id);

/* hints.c: a calm ring */
bool ring_is_calm(void);
void hints_begin(uint32_t id);                          /* at the start of clusterd */
void hints_wake(uint32_t id);
void hints_timer(uint32_t id, uint64_t timer);
void hints_look(uint32_t id);
void note_gather(nodeset nodes);
void long_token_ends(uint32_t id, uint64_t broke_at);

/* observers.c: the record of availability */
void check_observer(uint32_t id);       /* after each event of the engine */
struct observed *observed_free(struct observed *observed);

/* watcher.c: a client of Watch */
bool is_watched(uint32_t id);
void check_watcher(uint32_t id, const json_t *journal);         /* after each event of the engine */
struct watcher *watcher_free(struct watcher *watcher);

/* node.c: carries out the requests of an engine; boot and crash of a node */
uint64_t node_clock(const struct sim_node *n, uint64_t at);
struct engine_time clock_of(struct sim_node *n);
void take(uint32_t id, struct engine_update *u);        /* releases it */
void crash(uint32_t id, const char *why);
void leave(uint32_t id);
void boot(uint32_t id);
bool has_public_network(uint32_t id);
bool reports_impairment(uint32_t id);
void node_off(struct sim_node *n);
void say_net(uint32_t id);
void ran(uint32_t id, uint64_t run);
void daemon_dies(uint32_t id);
void watch_clusterd(uint32_t id, bool hangs);
void failfast(uint32_t id);
uint64_t from_node_clock(const struct sim_node *n, uint64_t t);

/* drains.c */
void put_drain_timeout(json_t *table);
uint64_t drain_method_begins(uint32_t id, const json_t *run);      /* returns the extra time of a drain */

/* jobs.c */
void put_job(json_t *disk);
void schedule_job(void);
void job_step(void);
void job_method_begins(uint32_t id, const char *rs, const char *method);        /* any method */
void job_answered(uint32_t id, uint64_t request, int64_t code);                 /* any request */

/* ailments.c */
void put_patient(json_t *disk);
bool has_patient(void);
void try_ailment(void);
bool has_standbys(void);                                /* standbys.c */
void put_standbys(json_t *disk, json_t *patient /* taken */);
uint32_t node_with_clients(void);
void standby_method_begins(const char *rs, const char *method);
void try_standbys(void);

/* services.c */
void service_method_begins(uint32_t id, const char *rs, const char *method);
bool service_method_waits(uint32_t id, uint64_t run, const char *rs, const char *method, bool is_killed);       /* true: the method hangs */
bool service_start_fails(uint32_t id, const char *rs);
void try_service_change(bool sweeps);

/* kernel.c: what the kernels really hold */
void kernel_method_begins(uint32_t id, const char *rs, const char *method);
void kernel_method_ends(uint32_t id, const char *rs, const char *method);
uint64_t kernel_begin_undo(uint32_t id, const json_t *plan, bool *ret_in_time);
bool is_undoing(uint32_t id, const char *rs);

/* wire.c: the lease */
bool lease_is_over(const struct sim_node *n);
bool parks(const struct sim_node *n);                   /* at the end of its lease, the gate closes */
bool awaits_answer(const struct sim_node *n);           /* the lease is over, and clusterd waits for the verdict of failfastd */
bool is_past_deadline(const struct sim_node *n);
const struct cmm_lease *lease_shown(struct sim_node *n);
void wire_turn(uint32_t id);
void wire_timer(uint32_t id, uint64_t due);
void say_farewell(uint32_t id);
void wire_thaw(uint32_t id);
void stall(uint32_t id);                                /* failfastd hangs, the machine works */
void unstall(uint32_t id);
void watch_lease(uint32_t id);                          /* clusterd ends the node if failfastd does not */
void datagram(uint32_t id, struct lease_beat *beat);
void tell_failfastd(uint32_t id, const struct engine_update *u);
void reported(uint32_t id);

/* disk.c */
void start_storage(uint32_t id);
void stored(uint32_t id);
void write_disk(struct sim_node *n, const json_t *request);
void lose_unsynced(struct sim_node *n);         /* at a power cut */
void settle_bundles(struct sim_node *n);
uint64_t disk_gen(const json_t *disk, const char *table);
void disk_lies(uint32_t id);
void disk_forgets(uint32_t id);                         /* power cut on a node whose disk lies */
void disk_is_honest(struct sim_node *n);                /* all reported data is now durable */

/* stalls.c */
void set_disk_fault(uint32_t id, enum disk_fault fault);
void stall_disks(uint32_t id);                          /* that one, or all; or ends such a fault */
bool try_stall(void);                                   /* false: the seed has failed */

/* edge.c: quorum devices, fence agents */
void start_device_op(uint32_t id, const json_t *request);
void device_op_ended(uint32_t id, uint64_t life, uint32_t device, json_t *request /* taken */);
void start_fence(uint32_t id, const json_t *request);
void fence_ended(uint32_t id, json_t *request);
void initial_disk(json_t *disk);
uint32_t first_level(void);     /* the level of the tables at the first boot */
void put_table(json_t *disk, const char *name, json_t *data /* taken */);

/* containers.c */
void put_containers(json_t *disk, json_t *infra);
void containers_off(uint32_t id);
bool start_container_request(uint32_t id, const json_t *request);       /* false: it is about something else */
bool start_container_method(uint32_t id, const json_t *run);            /* the same */
void container_event(uint32_t id, json_t *what);
json_t *container_request(uint32_t id);                                 /* of an administrator or an agent; usually NULL */
void check_guests(uint32_t id);
void check_containers_converged(void);

/* device_groups.c */
bool has_device_group(void);
void put_device_group(json_t *disk);
void check_disks_left(uint32_t id);                     /* the node takes the disks: no other one may be able to write to them */
void check_storage_method(uint32_t id, const char *rs, const char *method);     /* any method is about to run */
bool end_storage_method(uint32_t id, const char *rs, const char *method);       /* any method ends; false: it fails */
void release_disks(uint32_t id);                                /* the node has given them up, or is declared dead */
json_t *storage_request(uint32_t id, const char *node);         /* of an administrator or an agent; may be NULL */
json_t *storage_repair(uint32_t id);                            /* the request that clears a failed stop on this node; NULL: there is none */
void check_storage_converged(void);

/* database.h */
bool has_database(void);
bool is_database_instance(const char *rs);
void put_database(json_t *disk);
void database_begin(void);
void database_step(uint32_t keeper);                                                    /* 0: the servers */
void database_off(uint32_t id);
void database_boots(uint32_t id);
bool database_method_waits(uint32_t id, uint64_t run, const char *rs, const char *method, bool killed);      /* for the keeper */
char *end_database_method(uint32_t id, uint64_t run, int *code);                        /* any method ends; its output, or NULL */
void database_answered(uint32_t id, uint64_t request, int64_t code);                    /* any request */
json_t *database_request(uint32_t id, const char *node);                                /* of an administrator; may be NULL */
void check_database_converged(void);
void try_operations(bool sweeps);
void try_roll(bool sweeps);
void operation_request_answered(const json_t *answer);                                  /* any request */

/* faults.c */
void fault(void);
void cut_in_commit(uint32_t id);
void freeze_for(uint32_t id, uint64_t ms);
void thaw(uint32_t id);
void resume(uint32_t id);
void catch_up(uint32_t id);
void flap(void);
void calm_down(void);

/* admin.c */
void admin(bool again);
void admin_request(uint32_t id, json_t *r, json_t *remember);   /* takes both; remember: for acknowledge(), or NULL */
uint32_t random_up_node(void);                          /* 0: the chosen node is down or frozen */
void admin_confirm_absent(uint32_t id);                 /* at this node; 0: nowhere */
void admin_leave(uint32_t id);
void acknowledge(uint32_t id, const json_t *answer);

/* history.c */
bool is_history(const char *file);
void write_history(struct sim_node *n, const json_t *request);
bool has_last_entry(const json_t *disk, const json_t *of);
void load_history(struct sim_node *n);
char *check_history(void);
uint64_t history_number(uint32_t id, int64_t group, int64_t value);    /* commit that set the description; 0: none */

/* sim.c */
void run_until(uint64_t end);
bool await_recovery(void);                              /* false: the seed has failed */

/* pauses.c */
void put_patience(json_t *infra);
bool plug_in_cables(void);                              /* false: the seed has failed */
bool awaits_heal(void);                                 /* of an earlier partition */
void try_pauses(void);

/* sides.c */
void check_sides(void);
void drop_beats(nodeset nodes);                         /* until connect_all() */
void try_deafness(void);

/* tally.c */
struct core tally_core(uint32_t id);                   /* with a cleared state */

/* shape.c */
void choose_shape(void);
void put_shape(json_t *table, int g);
void note_served(uint32_t id, const char *rs);
void check_dep_start(uint32_t id, const char *rs);
void check_dep_stop(uint32_t id, const char *rs);
bool shape_lets_run(uint32_t id, int g);
void check_load(uint32_t id);
bool shape_has_nfs(int g);
void check_apart(uint32_t id, const char *rs);
unsigned shape_most(const char *rs);
unsigned shape_primaries(const json_t *groups, int g);
bool rests(const json_t *rg);
const char *group_state_on(const json_t *rg, uint32_t node);

/* checks.c */
unsigned votes_of(const struct cmm_votes *votes, nodeset nodes, uint64_t devices);      /* devices: one bit per device */
bool can_act(uint32_t id);
bool can_write(uint32_t id);                            /* its kernel: also while it is parked */
bool has_data(const char *rs);
void check_running(const char *rs);
void note_health(void);                                 /* after a change of machines or links */
void check_end(uint32_t id, const char *why);           /* a node ended because of its lease */
void check_service(uint32_t id, const json_t *run);
void check_start(uint32_t id, const char *rs, const char *method);
void check_dead(uint32_t id, const json_t *message);    /* a president is about to declare a node dead */
void check_same_state(uint32_t id, const struct ring *r, struct entry *e);
void check_acknowledged(uint32_t id, int64_t group, int64_t value);
void check_ready(uint32_t id, const json_t *message);
void check_disabled(uint32_t id, int64_t group, uint64_t key);
void check_level(uint32_t id);
void check_epoch(uint32_t id, const json_t *journal_entry);
void check_no_lost_update(uint32_t id);
/* changes.c */
void administer_change(uint32_t id);
void change_answered(const json_t *asked, const json_t *answer);
void check_whole(uint32_t id);
void check_disks(uint32_t id);
void check_without_absent(void);
void missing(const char *fmt, ...) _printf_(1, 2);       /* records that the cluster has not recovered yet */
bool converged(bool complain);

/* slow_plans.c */
void put_slow_plans(json_t *disk);
bool administer_slow_plan(uint32_t id);         /* false: no request was sent */
/* Call it when a method begins.  Returns the extra duration of that method, in ms. */
uint64_t slow_plan_method(uint32_t id, const char *rs, const char *method);
void check_slow_plans(uint32_t id);
void check_dropped_node(void);                  /* after the recovery */

/* bindings.c */
void binding_method_begins(uint32_t id, const char *rs, const char *method);
void binding_method_ends(uint32_t id, const char *rs, const char *method);
void binding_answered(uint32_t id);

/* No node has a watchdog that the cluster knows of. */
static inline bool accepts_unfenced_data(void) { return w.seed % 5 < 2; }

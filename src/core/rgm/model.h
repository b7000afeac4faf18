/* The model that the parts of the RGM share; private to src/core/rgm. */
#pragma once
#include <stdarg.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/reason.h"
#include "core/rgm/message.h"
#include "core/rgm/rgm.h"
#include "core/rgm/service_parts.h"

#define FAILURES_PER_NODE 2             /* start failures within Pingpong_interval that rule a node out */
#define TABLE_RG "rgm_rg_"
#define TABLE_RT "rgm_rt_"

enum phase { PHASE_OFF, PHASE_PRENET, PHASE_UP, PHASE_MONITORED };
enum intent { INTENT_NONE, INTENT_SWITCH, INTENT_COUNT };
enum directive { DIRECTIVE_NONE, DIRECTIVE_ONLINE, DIRECTIVE_OFFLINE };
enum drain_phase { DRAIN_NONE, DRAIN_DUE, DRAIN_RUNS };        /* drain.h */

/* Kinds of dependencies, from weak to strong; deps.c. */
enum dep_kind { DEP_NONE, DEP_WEAK, DEP_STRONG, DEP_RESTART, DEP_OFFLINE_RESTART, DEP_KIND_COUNT };
enum dep_scope { SCOPE_FROM_RG_AFFINITIES, SCOPE_LOCAL_NODE, SCOPE_ANY_NODE, SCOPE_COUNT };
extern const char *const dep_kind_names[DEP_KIND_COUNT];

struct rgm_rg;
struct rgm_rs;
struct rs_dep {
	char          *name;
	enum dep_kind  kind;
	enum dep_scope scope;
	char          *node;                    /* only the dependent's instance on this node depends on it; NULL: all do */
	struct rgm_rs *target;                  /* set by deps_index(); NULL: it does not exist */
};

/* Links from one group to another; links.c. */
enum link_kind { LINK_DEPENDENCY, LINK_WEAK_POSITIVE, LINK_POSITIVE, LINK_DELEGATED, LINK_WEAK_NEGATIVE, LINK_NEGATIVE, LINK_COUNT };
extern const char *const link_prefixes[LINK_COUNT];
struct rg_link {
	char          *name;
	enum link_kind kind;
	bool           implicit;                /* to a device group that a resource uses */
	struct rgm_rg *target;                  /* by deps_index(); NULL: there is none */
};

/* Replicated state of a resource on one node. */
struct rs_node {
	enum rs_state  state;
	enum rs_status status;
	char          *message;                 /* NULL: empty */
	json_t        *values;                  /* in a scalable group: as the instance has published them; NULL: none.  Not in the digest */
	char          *unreached;               /* why clients do not reach this instance; NULL: not known.  See reach.h */
	json_t        *restarts, *rg_restarts;  /* times in ms, newest first; never changed in place; NULL: none */
	uint32_t       forgiven;                /* so many of `restarts` came before the last request for a giveover */
	int64_t        since_ms;                /* when its state began; 0: not known.  Not in the snapshot */
};

/* Local state of a resource on this node.  It is ahead of the replicated state by the reports that are still on their way. */
struct rs_local {
	enum phase     phase;
	enum rt_method running;                 /* METHOD_COUNT: none */
	uint64_t       run;
	int64_t        run_started_ms;          /* by the cluster's clock; for the journal */
	bool           start_failed, stop_failed, monitor_failed;
	bool           restart;                 /* stopping, to start again */
	bool           killed;                  /* a request killed the running method: no panic by Failover_mode HARD */
	bool           ran;                     /* a start method ran, or there is none: the resource may be running */
	bool           promoted;                /* it is elected, and has run Prenet_start but has not been up since */
	bool           undone;                  /* Stop has undone its Prenet_start: the next start begins with that method */
	bool           unstarted;               /* its last start method could not be executed, so Stop has nothing to do */
	bool           ignore_start;            /* scha_control IGNORE_FAILED_START: no relocation if this start fails */
	bool           fail_over;               /* a failed start in this restart moves the group, even with Failover_mode NONE */
	bool           proxy_online;            /* proxy: the service that it represents is up */
	bool           status_set;              /* the resource has set its status itself since its last change of state */
	bool           status_by_stop;          /* it did so while Stop or Postnet_stop ran */
	bool           awaits_claim;            /* its next start method waits until the members know what it takes; holdings.c */
	bool           lets_go;                 /* the program of let_go.h runs, in the place of Postnet_stop */
	bool           both_steps;              /* its Start also does the work of Prenet_start, or its Stop that of Postnet_stop; plumbing.h */
	bool           unwatched;               /* nobody saw what one of its start methods did to the kernel */
	char          *cause;                   /* why its last method timed out or did not run; NULL: nothing is known */
	char          *left_by;                 /* how a stop method of a 2.x service failed, although the resource counts as stopped; else NULL */
	bool           missed;                  /* a target of a restart dependency was offline while this one was up */
	enum rs_state  announced;               /* STARTING, STOPPING: announced before the method runs; OFFLINE: nothing */
	enum rs_state  told_state;              /* the state in the last report */
	unsigned       under_way;               /* number of its reports that have not come back through the log */
};

/* What a parked node could still use; things.h.  For a kind above DATA_FENCED_DISK a group waits until the second deadline of a lost holder. */
enum data_kind { DATA_NONE, DATA_WAIVED, DATA_FENCED_DISK, DATA_UNSEEN, DATA_DECLARED, DATA_KERNEL_STATE, DATA_NETWORK_FS, DATA_DRBD,
		 DATA_UNKNOWN_DISK, DATA_UNFENCED_DISK, DATA_KIND_COUNT };
struct rg_data { enum data_kind kind; const struct rgm_rs *rs; char thing[80]; };       /* rs: has them; NULL: none */

/* bindings.h.  node 0: the group is not bound.  places: with commas; as many as fit. */
struct rg_binding { uint32_t node; const struct rgm_rs *rs; char places[256]; bool is_named; };

/* On_off_switch, Monitored_switch: the value for all nodes, and the nodes where it differs. */
struct rs_switch { bool all; nodeset on, off; };

struct rgm_rs {
	char          *name;
	struct rgm_rg *rg;
	const struct rt *rt;
	struct rs_switch enabled, monitored;
	json_t        *props, *ext;             /* name -> text, as given; defaults come from the type */
	struct service_member member;
	struct rs_dep *deps;
	size_t         dep_count;
	struct rgm_rs **users;                  /* resources of other groups that depend on this one; by deps_index() */
	size_t         user_count;
	unsigned       mark;                    /* scratch of a search */
	struct rs_replicated {                  /* the same on all members */
		struct rs_node *on;             /* by node id, up to the highest of rgm.known */
		char    *found;                 /* what the agent has looked up at the last start; NULL: nothing */
		uint32_t start_ms;              /* how long its last starts took; costs.h */
		bool     was_reached;           /* by another node; reach.h.  Not in the snapshot */
		int64_t  gave_over;             /* the last giveover that it has asked for; 0: none */
		uint32_t found_on;              /* the node of that start */
		json_t  *seen;                  /* the things that its last start was seen to take; NULL: no start with these properties was seen */
		json_t  *values;                /* name -> text, as the agent has published them last; NULL: none.  Not in the digest */
	} all;
	struct rs_local here;
};

enum { LIMIT_NAME = 64 };
struct load_factor { char name[LIMIT_NAME]; int64_t value; };                   /* of a group: Load_factors */
struct load_limit  { char name[LIMIT_NAME]; int64_t soft, hard; };              /* of a node; soft 0, hard -1: none */

enum answer_kind { ANSWER_NONE, ANSWER_GIVEN, ANSWER_REFUSED, ANSWER_COUNT };
extern const char *const answer_names[ANSWER_COUNT];

struct rg_node {
	enum rg_state state;
	enum answer_kind answer;                        /* in the last election; election.c */
	uint64_t      major, minor;                     /* the position that was given */
	char         *said;                             /* the same for people, or why there is none; NULL: nothing */
	uint64_t      asked;                            /* version of the group at the open question; 0: none is open */
	int64_t       asked_ms, refusals;
	int64_t       failures[FAILURES_PER_NODE];      /* when it failed to start, newest first */
	int64_t       gave_over;                        /* last giveover away from the node */
	int64_t       held_until;                       /* evacuated or displaced: until then the group does not come back by itself */
	bool          held_strictly;                    /* ... not even when no other node is left */
	uint64_t      owed, prepared;                   /* number of Init, Fini and Boot rounds due there, and done; boot.c */
	uint64_t      settled;                          /* table generation that the node has carried out */
	uint64_t      inherited;                        /* table generation that gave the group an address which may be up there; handover.h */
};

struct rgm_rg {
	struct rgm    *rgm;
	char          *name;
	bool           managed;
	unsigned       queued;                  /* bit mask of 1 << enum rg_queue */
	bool           balances;                /* rg_find_balanced() */
	bool           has_standbys;            /* Hot_standby */
	bool           names_addresses;       /* a resource has Network_resources_used; set by deps_index() */
	json_t        *props;
	uint64_t       gen;                     /* of the CCR table */
	struct rgm_rs **rs;
	size_t         rs_count;
	uint32_t       nodelist[CMM_NODE_ID_MAX];
	size_t         node_count;
	struct rg_link *links;
	size_t         link_count;
	int64_t        priority;
	struct load_factor *factors;
	size_t         factor_count;
	bool           competes;                /* for room on nodes: it has load factors, or an NFS server */
	struct rgm_rg **linked_by;              /* groups with a link to this one; by deps_index() */
	size_t         linked_by_count;
	struct rgm_rg *component;               /* groups that are connected have the same root; freeze.c */
	unsigned       mark;                    /* scratch of a search */
	struct rg_data data;                    /* by data_index() */
	struct rg_binding bound;
	struct rgm_rg *next_server;             /* in rgm.data.servers */
	int64_t        online_ms;               /* when this member last saw the group come online */
	nodeset        data_left_on;            /* absent nodes that were in its Nodelist when they were lost */

	struct rg_replicated {                /* the same on all members */
		uint64_t       ver;                     /* rises with every change that matters to decisions */
		bool           admin_offline;           /* switched off by hand: no automatic start */
		bool           failback_due;
		bool           fresh;                   /* not started yet since the cluster formed, or since it was brought online by hand */
		/* an administrator put it on fewer nodes than Desired_primaries: respected until a node joins or leaves */
		bool           fewer;
		int64_t        retries;                 /* rounds of retry.h since the failed starts of the group were last cleared */
		int64_t        ended_ms;                /* when a node last panicked for it, by Failover_mode HARD; 0: never */
		uint64_t       moved;                   /* the value of rgm.moves when the group last came to a node or left it */
		int64_t        moved_ms;                /* and when */
		uint32_t       ran_on;                  /* the node where it last came online; 0: none.  Not in the digest */
		bool           has_sessions;            /* clients were seen to keep their connections; costs.h */
		bool           quiesced;                /* does not move by itself until the next request, or until a node joins or leaves */
		enum intent    intent;
		nodeset        intent_nodes;
		nodeset        restart;                 /* nodes where it stops to start again */
		char          *why;                     /* why the group is where it is */
		json_t        *reason;                  /* the same as a struct reason; never changed in place; NULL: it has no code */
		json_t        *findings;                /* of the last check, as GroupFinding; NULL: none.  Not in the digest */
		nodeset        unfit;                   /* by these findings */
		uint64_t       term;                    /* of the open election; 0: none is open */
		uint64_t       election_base;           /* serial of the record when it was opened */
		int64_t        election_ms;             /* and the time */
		bool           forced;                  /* an administrator accepts a loss in it */
		uint32_t       elected;                 /* the node that has won, until the group is offline there; 0: none */
		struct rg_node *on;                     /* by node id, up to the highest of rgm.known */
	} all;
	struct rg_local {                     /* of this node */
		enum directive directive;
		bool           abandoned;               /* a start failed: the whole group stops here */
		enum drain_phase drain;
		uint64_t       drain_run;
		json_t        *held;                    /* SynRelease: new connections to these are held back; NULL: none */
		enum rg_state  told_state;
		uint64_t       told_settled;
		struct rg_job *jobs;                    /* Init, Fini, Boot; boot.c */
		size_t         job_count;
		unsigned       job_batch;
		uint64_t       told_prepared;
		char          *hard;                    /* stop method that failed with Failover_mode HARD, for the next report; NULL */
		json_t        *runs;                    /* finished method runs for the next report; NULL: none */
	} here;
	struct rg_presided {                  /* what only the president needs */
		uint64_t       decided_ver;             /* a decision based on this version is on its way */
		nodeset        goal;                    /* rg_goal() when it was last decided on */
		bool           waits;                   /* and its action was to wait */
		bool           awaits_retry;            /* retry_wake() must decide on the group again */
		char           election_tx[64];         /* the commit of a record that is under way; "": none */
		uint64_t       stored_term;             /* of the last such commit that has not failed */
		int64_t        commit_after_ms;
	} president;
};

/* Calls of a 2.x service on a node that masters none of its logical hosts; services.c. */
struct service_round {
	uint64_t told;                  /* the state of the cluster that the service was told; 0: none */
	uint64_t reconfigured;          /* the same for rgm.reconfigured */
	uint64_t run;                   /* 0: no method runs */
	unsigned step;                  /* the next method of the round; 0: there is no round */
	bool     called;                /* since this node booted */
	enum { FM_CALL_NONE, FM_CALL_START, FM_CALL_STOP } monitor;     /* the last of fm_start and fm_stop on this node, in a round or not */
};

struct rgm_type { struct rt *rt; char *path; struct service_round round; };

enum standby { STANDBY_NO, STANDBY_YES, STANDBY_STRICT };

struct rgm_node {
	char    *name;
	enum node_state state;
	uint64_t incarnation;
	struct load_limit *limits;
	size_t   limit_count;
	char    *end_why;               /* why the cluster made it panic; NULL: it did not */
	bool     cut_off;               /* it has no public network, and another node has one */
	enum impairment_kind impairment;        /* of a machine; use node_impairment() */
	bool     draining;              /* leaving the cluster: no group starts there, and its groups move away */
	enum standby standby;           /* clnode standby; kept over boots */
	char     site[64];              /* of a machine; "": none */
	uint32_t machine;               /* of a container */
	int64_t  changed_ms;            /* when the disks or networks of the node last changed; not replicated */
	json_t  *holdings;              /* {group: {resource: things}}; NULL: it has not said what it holds */
	bool     stopped;               /* a container has ended, and its machine is cleaning up; then it is draining, too */
};

/* A container of this machine; containers.c. */
enum hosted_phase { HOSTED_ABSENT, HOSTED_ANNOUNCED, HOSTED_RUNNING, HOSTED_STOPPED, HOSTED_LEAVING };
struct hosted {
	enum hosted_phase phase;
	struct rgm *guest;              /* from HOSTED_RUNNING on */
	char    *identity;              /* of this life of the container, from the answer to "await_start" */
	bool     asks, killed;          /* asks: "await_start" or "await_end" has no answer yet */
	uint64_t retry_ms;              /* CLOCK_MONOTONIC */
};

/* Work that is due for a group; index.h. */
enum rg_queue {
	QUEUE_UNLINKED,                 /* deps_index() must find its targets */
	QUEUE_LACKING,                  /* it names an object that does not exist, and which the next table may bring */
	QUEUE_UNDECIDED,                /* the president must look at it */
	QUEUE_WOKEN,                    /* its methods on this node may be able to go on */
	QUEUE_COUNT
};
struct rg_array { struct rgm_rg **v; size_t n; };       /* ends with NULL, for FOR_ALL; _cleanup_list_ frees it */

struct ccr;
struct rgm {
	uint32_t self;
	const struct ccr *ccr;          /* the repository; NULL: not set */
	char    *cluster_name;
	struct rgm_node node[CMM_NODE_ID_MAX + 1];
	nodeset  configured, containers;        /* machines; containers of all machines */
	nodeset  roll_pending;                  /* machines that an open roll has yet to empty */
	nodeset  known;                         /* all nodes on which a group or resource may have a state; also removed ones.  By rgm_know() */
	struct hosted hosted[CMM_NODE_ID_MAX + 1];
	uint64_t guest_counter;
	bool     container_ended;       /* in a guest: no process of `self` runs any more */
	uint64_t epoch;
	bool     node_drain_orphaned;   /* new president: must cancel the draining that the previous one began */
	int64_t  hold_ends_ms;          /* when the next hold ends; 0: there is none */
	nodeset  holds_overdue;         /* on the president: their time is over, but they last until the groups have left */
	int64_t  retry_ms;              /* on the president: when the next group is tried again; 0: none waits */
	uint32_t level;                 /* of the cluster */
	bool     forming;               /* a new cluster whose members are not all ready */
	struct rgm_type *types;
	size_t   type_count;
	struct rgm_rg **rgs;            /* by name */
	size_t   rg_count;
	struct rgm_rs **resources;      /* of all these groups, by name, then by the name of the group */
	size_t   resource_count;
	json_t  *type_uses;             /* name of a type -> number of these resources that have it */
	struct rg_array queues[QUEUE_COUNT];
	struct rg_array special;        /* index.h */
	bool     special_stale, components_stale;
	struct { bool any, loads; } undecided;  /* the president must look at all groups; at those with load factors */
	struct {                        /* record.c */
		json_t *names;          /* the resources that have one */
		bool    pruned;         /* all of them exist */
		char    tx[64];         /* the president removes one; "": it does not */
		int64_t after_ms;       /* it tries again then */
	} records;
	size_t   with_findings;         /* number of such groups */
	bool     all_states_changed;    /* any group may be able to go on */
	uint64_t changes;               /* number of events that may have changed a listing */
	char    *changed_group;         /* the last of them has changed or removed only this group; NULL: any */
	uint64_t run_counter;
	json_t  *run_groups;            /* number of an open run of a resource or a job -> name of its group; by exec_begin_run() */
	struct ad_hoc *ad_hoc;          /* methods that are not part of a start or stop (Validate ...); method_exec.c */
	struct {                        /* data.c */
		bool     indexed;       /* false: data_index() has work to do */
		json_t  *cluster_fs;    /* mount point -> true if each member mounts it by itself */
		struct rgm_rg *servers; /* list of the groups that serve a cluster file system or global device */
		nodeset  parked, exposed;       /* see struct cmm_membership */
		nodeset  unguarded, unconfirmed;        /* guards.h */
	} data;
	struct claims *claims;          /* what this node holds, and has told the members; holdings.c */
	struct draft *drafts;           /* draft.c */
	bool     is_draft;              /* it runs no methods */
	bool     is_forecast;           /* it continues from a snapshot, and its methods are only assumed to succeed */
	bool     presiding;
	bool     spare;                 /* the others have a quorum without this node */
	uint64_t moves;                 /* replicated: number of changes of where groups run and who is a member; the cluster key of the 2.x API */
	uint64_t reconfigured;          /* replicated: number of reconfigurations that were requested */
	struct {                        /* this node is about to panic; last_wishes.c */
		char    *why;           /* NULL: it is not */
		int64_t  at_ms;
		unsigned step;
		uint64_t *runs;
		size_t   run_count;
	} end;
	nodeset  cut_off_told;          /* on the president: the last ones that it sent, in this epoch */
	uint64_t cut_off_epoch;
	enum impairment_kind impairments_told[CMM_NODE_ID_MAX + 1];     /* the same for impairments */
	uint64_t impairments_epoch;
	int64_t  cut_off_ms[CMM_NODE_ID_MAX + 1];       /* on the president: since when a node has no public network; 0: it has one */
	int64_t  now_ms;                /* the cluster's clock (engine_clock()) at the present event */
};

/* model.c */
struct rgm_rg *rg_find(const struct rgm *rgm, const char *name);
size_t rg_position(const struct rgm *rgm, const char *name);            /* where that group is in rgm->rgs, or would be */
struct rgm_rs *rs_find(const struct rgm *rgm, const char *name);
struct rgm_rs *rg_rs_find(const struct rgm_rg *rg, const char *name);
const struct rt *type_find(const struct rgm *rgm, const char *name);    /* full or abbreviated; NULL: none or ambiguous */
size_t type_resource_count(const struct rgm *rgm, const struct rt *rt);
const char *rs_prop(const struct rgm_rs *rs, const char *name);         /* value in force; NULL: the type does not have it */
const char *rg_prop(const struct rgm_rg *rg, const char *name);         /* value in force; "" when it has none */
void rg_set_why(struct rgm_rg *rg, const char *why, json_t *reason /* taken */);
enum reason_kind rg_reason_kind(const struct rgm_rg *rg);       /* why it is where it is */
void rg_because(struct rgm_rg *rg, enum reason_kind kind, const struct reason *fields);
void rg_set_findings(struct rgm_rg *rg, const json_t *findings /* copied; may be NULL */);
void rg_reconsider(struct rgm_rg *rg);                  /* the president decides again on it, and on the groups that look at it; decide.c */
void rg_raise_version(struct rgm_rg *rg);
void raise_all_versions(struct rgm *rgm);
const json_t *rs_values_on(const struct rgm_rs *rs, uint32_t id);       /* as its agent there has published them */
bool rg_prop_bool(const struct rgm_rg *rg, const char *name);
bool rg_recovers(const struct rgm_rg *rg);              /* neither suspended nor quiesced */
int64_t rg_prop_int(const struct rgm_rg *rg, const char *name);
bool rs_is_address(const struct rgm_rs *rs);
const struct rgm_rs *rs_server(const struct rgm_rs *rs);        /* of the primary of a database: its instances; else rs */
bool rg_needs_network(const struct rgm_rg *rg);         /* it has an address */
bool rs_depends_on_address(const struct rgm_rs *rs, const struct rgm_rs *other);        /* implicit network dependency */
int64_t rs_method_timeout(const struct rgm_rs *rs, enum rt_method method);
unsigned restarts_after(const json_t *times, int64_t after_ms);
size_t rgm_node_slots(const struct rgm *rgm);           /* the length of each array `on` */
void rgm_know(struct rgm *rgm, nodeset nodes);          /* may move these arrays */
void rs_node_clear(struct rs_node *on);
nodeset rg_nodelist(const struct rgm_rg *rg);
/* The lost nodes of the Nodelist.  Until a lost node is declared dead it may run any of its groups: it may have received messages that no
 * other member has, and acted on them. */
nodeset rg_might_run(const struct rgm_rg *rg);
bool switch_is_on(const struct rs_switch *s, uint32_t node);
static inline bool rs_enabled(const struct rgm_rs *rs, uint32_t node) { return switch_is_on(&rs->enabled, node); }
static inline bool rs_monitored(const struct rgm_rs *rs, uint32_t node) { return switch_is_on(&rs->monitored, node); }
nodeset switch_nodes(const struct rgm_rs *rs, const struct rs_switch *s);       /* the nodes of the Nodelist where the switch is on */
/* Returns the switch with the new value on these nodes; 0: on all.  If all nodes of the Nodelist then agree, the values per node are dropped. */
struct rs_switch switch_changed(const struct rgm_rs *rs, const struct rs_switch *s, nodeset nodes, bool value);
/* Write and read a switch in a table: "enabled" is the value for all nodes, "enabled{2}" that for node 2.  what: "enabled" or "monitored". */
void switch_to_table(json_t *table, const char *rs, const char *what, const struct rs_switch *s);
bool switch_in_table(const json_t *table, const char *rs, const char *what, uint32_t node);
bool node_suffix(const char *text, uint32_t *ret_id);   /* is the text just "{2}"? */
nodeset rgm_up_nodes(const struct rgm *rgm);
bool rgm_is_ending(const struct rgm *rgm, uint32_t id);        /* the node is about to panic, because the cluster has decided so */
nodeset rgm_draining_nodes(const struct rgm *rgm);
static inline int64_t nodeset_count(nodeset set) { return __builtin_popcountll(set); }
nodeset rg_nodes_in(const struct rgm_rg *rg, unsigned states);          /* bit mask of 1 << enum rg_state */
#define IN(state) (1u << (state))
#define RG_MASK_ONLINE  (IN(RG_ONLINE) | IN(RG_ONLINE_FAULTED) | IN(RG_PENDING_ONLINE_BLOCKED))
#define RG_MASK_HERE    (RG_MASK_ONLINE | IN(RG_PENDING_ONLINE))
#define RG_MASK_PENDING (IN(RG_PENDING_ONLINE) | IN(RG_PENDING_OFFLINE))

void list_resources(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */);        /* in rgm->resources */
void unlist_resources(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */);

/* from_tables.c */
struct rgm_rg *rg_from_table(struct rgm *rgm, const char *name, const json_t *data);    /* not in rgm->rgs; NULL: an unknown type */
/* Replaces the group of that name by rg, or removes it if rg is NULL.  Returns the old one. */
struct rgm_rg *rg_swap(struct rgm *rgm, const char *name, struct rgm_rg *rg);
struct rgm_rg *rg_free(struct rgm_rg *rg);
void rs_change_group(struct rgm_rs *rs, const char *name);      /* creates the group if need be; the caller loads the tables of both next */

/* apply_members.c */
void container_clear(struct rgm *rgm, uint32_t id);     /* the container is down */
nodeset rgm_hung_nodes(const struct rgm *rgm);          /* those of them whose system disk hangs */
enum impairment_kind node_impairment(const struct rgm *rgm, uint32_t id);       /* a container has that of its machine */
void containers_follow_machines(struct rgm *rgm);       /* call it when the state of a machine has changed */

/* updates */
static inline void u_send(struct core_update *u, enum rgm_message_type type, const void *body) { core_send(u, &rgm_messages[type], body); }
void set_text(char **slot, const char *text);
int  name_index(const char *const *names, size_t n, const char *name);          /* -1: none */

/* graph.c: may the table of the group become `data`?  complete: all objects that it depends on must exist already.  -EDOM: RG_mode or the
 * numbers of primaries are wrong; -EINVAL: its dependencies or affinities are. */
int graph_check(struct rgm *rgm, const char *rg, const json_t *data, bool complete, struct err *err);
/* The same for a group of a draft that has all tables.  old: the group before the change, or NULL. */
int graph_check_draft(const struct rgm_rg *old, struct rgm_rg *rg, struct err *err);

/* list.c: the addresses that a resource uses: Network_resources_used, and all addresses that it depends on.  Caller decrefs. */
json_t *rgm_network_resources(const struct rgm *rgm, const struct rgm_rs *rs);
void rs_found_addresses(const struct rgm_rs *rs, struct strlist *ret);  /* of an address resource, as its last start has looked them up */

/* scalable.c: can the cluster distribute the packets of this resource?  0 also if Scalable is not TRUE. */
int scalable_check(const struct rgm_rs *rs, struct err *err);
/* Would a scalable service take a port from a resource that is not scalable?  old: the group before the change, or NULL. */
int scalable_check_ports(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err);
bool rg_find_balanced(const struct rgm_rg *rg);         /* does the cluster distribute the packets of a resource of this group? */

/* modes.c */
bool rg_is_scalable(const struct rgm_rg *rg);
int  modes_check(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err);

/* snapshot.c */
int snapshot_nodes(const json_t *snapshot, struct rgm_node nodes[CMM_NODE_ID_MAX + 1], struct err *err);        /* sets the replicated members */

/* simulate.c: for simulated clusters (ops/simulation.c).  After rgm_restore(), call rgm_simulate() on all nodes: it derives their local
 * state.  Then rgm_go_on() on each: it runs the next methods. */
void rgm_simulate(struct rgm *rgm);
void rgm_go_on(struct rgm *rgm, struct core_update *u);

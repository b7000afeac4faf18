/* Shared by all requests: the open request (struct op), the driver (ops.c) and the table (table.c).  Private to src/core/ops. */
#pragma once
#include "base/feature.h"
#include "core/dev/disktable.h"
#include "core/ops/message.h"
#include "core/ops/ops.h"
#include "core/rgm/decide.h"
#include "scha_err.h"

#define COMMITS_KEPT 128                /* recent commits, to recognise a repeated request */

enum op_phase { OP_NEW, OP_VALIDATING, OP_CHECKING, OP_SURVEYING, OP_WAITING_TO_COMMIT, OP_COMMITTING, OP_UPDATING, OP_SETTLING, OP_DONE };

/* The arguments of all requests.  An argument has the same meaning in every request.  A missing argument is NULL, false or 0.  table.c has the help
 * texts. */
struct op_args {
	const char *cmd, *message;      /* for the history */
	int64_t  run;
	int64_t  wait_ms, sent;         /* how long the caller waits; since when, on the cluster's clock */
	const char *method_of;          /* the caller is a running method of this group */
	const char *rg, *rs, *type, *node, *name, *tag, *table, *text, *limit, *soft, *hard, *rtr, *path, *installed_nodes,
		*status, *msg, *found, *address, *other, *tool, *tool_input, *kind, *work;
	json_t  *nodes, *names, *props, *ext, *any, *links, *data, *types, *groups, *values, *steps, *tables, *bases, *start;
	bool     enabled, monitor, force, preferred, kill, strict, yields, check, again, stop, running, fail_over;
	int64_t  seconds, base, node_id, link, term, acks, due, at, major, minor;
};

struct op_kind;
struct change;
struct config_change;
struct survey;
struct op {
	struct op *next;
	struct ops *ops;
	char      *id, *by;
	json_t    *request;
	struct op_args args;            /* read from request; after a change of request call op_read_args() */
	uint32_t   from, machine;       /* the node that asks, which may be a container; the machine that gets the answer */
	const struct op_kind *kind;
	enum op_phase phase;
	scha_err_t code;                /* result */
	char      *text;
	json_t    *tool_output;         /* of resource_tool: a ToolResult for each node that has answered */

	/* change of a CCR table */
	char      *table;
	json_t    *data;                /* new content; JSON null: remove */
	struct run *validate, *update;  /* methods to run before and after the commit, one after the other */
	nodeset    waiting;             /* nodes whose method has not ended */
	nodeset    asked;               /* all nodes of that method */
	char      *same;                /* "same:" lines of Validate on the first node; must be equal on all nodes */
	uint32_t   same_on;
	uint64_t   committed;           /* generation */
	bool       acted;               /* it has had an effect that no commit shows, so it cannot be withdrawn */
	uint64_t   until_ms;            /* it is withdrawn then, if it has not begun; 0: never */
	unsigned   in_flight;           /* decisions of this request that have not come back through the log */
	char       rg[256];             /* the answer waits until this group has settled; "": none */
	size_t     unsettled;           /* if it waits for all groups: the index of the one that it waited for last */
	struct { size_t at; uint64_t ver; } busy;       /* index and version of `rg` when its methods were last seen running; 0: never */
	bool       was_online;          /* the group, before the change; false after a change of president */

	uint64_t   patient_until_ms;    /* node_leave: end of the wait for absent nodes; 0: it has not waited */
	uint64_t   incarnation;         /* node_leave: of that node, when the wait began */
	bool       moves_disks;         /* device groups of the group were sent to its new nodes */
	size_t     shared;              /* of a switch: so many of its groups have been asked to share their files */

	/* giveover */
	uint32_t   target;
	nodeset    refused;             /* candidates whose Monitor_check failed */
	size_t     check_at;

	struct change *change;          /* for a change of the cluster itself; cluster.c */
	struct survey *survey;          /* for cluster_check, or before a switch; survey.c */

	/* config_change; plan.h */
	struct config_change *config;
	json_t    *results;             /* PartResult */
	const char *outcome;            /* of a failure after a commit: "undone" or "partial" */
	/* a part of one */
	const struct op *whole;         /* NULL: this is no part */
	const json_t *leaving;          /* plan_leaving(): these resources do not count as existing */
	bool       checks_graph;        /* check_graph() is due when all parts are in the draft */
};

struct ops {
	struct rgm *rgm;
	const struct fencing *fencing;
	struct inventory *inventory;
	struct op  *first;              /* president: open requests, oldest first */
	bool        presiding;
	const struct core_context *context;     /* president: of the present event */
	struct { char tx[128]; uint64_t n; bool durable; } commits[COMMITS_KEPT];       /* ring */
	size_t      commit_at;
	uint64_t    adopted_ms;         /* when this president last found a plan without a request */
};

/* A method that must run for the request. */
struct run {
	struct run *next;
	enum rt_method method;          /* METHOD_COUNT: `program` runs */
	const char *program;            /* NODECHECK or TOOL */
	char       *rs, *type, *rg;
	const char *mode;               /* of Validate: "-c" or "-u" */
	int64_t     timeout;
	json_t     *args;               /* NULL: none */
	const char *input;              /* of a tool; NULL: that of the request */
	bool        yields;             /* see struct rgm_run */
	unsigned    number;             /* of one of several runs at a time, for survey_ran(); else 0 */
	nodeset     nodes;              /* not used for Update, which runs where the resource is online */
};

#define OP_LATER 1

/* The present state of the cluster, for a change of the cluster itself. */
struct cluster {
	const struct cmm *cmm;
	const struct ccr *ccr;
	const struct fencing *fencing;
	const struct inventory *inventory;
	const json_t *table, *disks;    /* the infrastructure table, the table of shared disks; NULL: there is none yet */
	uint64_t now_ms;
};

/* Starts the request: fills op->table and op->data, or sends decisions.  OP_LATER: nothing was done; the driver tries again after the next event.
 * -errno: the function has called op_fail(). */
typedef int op_start_fn(struct rgm *rgm, struct op *op, struct core_update *u);
/* Sends the decisions that follow the commit. */
typedef void op_after_fn(struct rgm_rg *rg, struct op *op, struct core_update *u);
/* False: the answer waits, even if the group of the request has settled. */
typedef bool op_settled_fn(struct rgm *rgm, struct op *op);
/* Called when the group has settled: sets the result of the request. */
typedef void op_outcome_fn(struct rgm *rgm, struct op *op, struct core_update *u);
/* Changes `goal`, the infrastructure table or the table of disks, as requested, or refuses with the reason. */
typedef void change_aim_fn(struct change *r, const struct cluster *c, json_t *goal);
/* After the last commit: must the keys be removed from this disk? */
typedef bool change_scrub_fn(const struct change *r, const struct cluster *c, unsigned disk);

/* A row of the table.  Most requests have start and outcome.  A change of the cluster itself (change.c) has aim instead, and some have scrub. */
struct op_kind {
	struct op_description about;
	op_start_fn     *start;
	op_outcome_fn   *outcome;
	op_after_fn     *after_commit;
	op_settled_fn   *settled;
	change_aim_fn   *aim;
	change_scrub_fn *scrub;
	enum feature     feature;       /* the level of the cluster must have it */
	bool             is_step;       /* it may be a step of config_change */
	bool             has_parts;     /* config_change_step() is its driver */
	bool             is_report;     /* it goes to all members as RGM_STATUS, not to the president */
	bool             ignores_group; /* a method of the group may wait for the answer, so the answer does not wait for the group */
	bool             awaits_all;    /* the answer waits for all groups */
	bool             may_be_emergency;      /* with `force` it runs no Validate, and waits for nothing */
	bool             is_routine;    /* nobody waits for it, so the members keep their patience with a silent node */
	bool             ends_cluster;  /* all members leave at its answer */
	bool             of_disks;      /* aim changes the table of disks, not the infrastructure table */
	bool             scans;         /* all members look for disks before the change, and update /dev/did before the answer */
	bool             may_stay_unfenced;     /* if keys cannot be put on a disk, it becomes "nofencing", and the request succeeds */
};

/* table.c */
const struct op_kind *op_kind_find(const char *name);
/* -EINVAL: an argument is missing or has the wrong type.  If strict is true, unknown arguments are errors, too. */
int op_check_args(const struct op_kind *kind, const json_t *request, bool strict, struct err *err);
void op_read_args(struct op *op);

/* change.c: the next step of a change of the cluster itself, until op->phase is OP_DONE. */
void change_step(struct op *op, const struct cluster *c, struct core_update *u);
void change_worked(struct op *op, const struct ops_prepared *done);
void change_committed(struct op *op, const char *error);
void change_free(struct change *change);

/* callers.c */
void op_set_deadline(struct op *op, const struct core_context *c);
void op_withdraw_if_due(struct op *op, const struct core_context *c, struct core_update *u);
/* Fails a request that would wait for group `rg` (NULL: for all groups), if a method of that group waits for the answer. */
int op_refuse_method(struct op *op, const char *rg);
/* True: it changes properties in a group whose start methods run, so it is not stored yet. */
bool op_awaits_start(const struct rgm *rgm, const struct op *op);
/* True: `rg` waits for the group of the method that has sent the request, so the request has been answered as under way. */
bool op_waits_behind_method(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg);

/* The driver of the request config_change: config_change.c, plan_guard.c */
void config_change_step(struct rgm *rgm, struct op *op, struct core_update *u);
void config_change_committed(struct op *op, const struct core_commit *commit);
struct op *config_change_find(struct op *op, const char *id);   /* the part with this id, or op for one of its commits; NULL: neither */
void config_change_free(struct config_change *c);
/* Refuses a table that an open plan changes, and a new reference to one. */
int need_no_plan(struct op *op, const char *table, const json_t *data);
/* If the request drops dead nodes from a group of an open plan, this commits it and returns true. */
bool plan_lets_pass(struct op *op, struct core_update *u);
/* May the request stop what is in its way? */
static inline bool op_may_stop(const struct op *op) { return op->whole && op->whole->args.stop; }

/* tools.c */
void tool_forget_hung_nodes(const struct rgm *rgm, struct op *op);
void tool_ran(struct op *op, const char *node, const struct rgm_ran *ran);

/* ops.c */
void op_free(struct op *op);
void op_step(struct rgm *rgm, struct op *op, struct core_update *u);
bool op_run_next(struct rgm *rgm, struct op *op, struct run **list, struct core_update *u);     /* false: all of the list have ended */
bool op_is_emergency(const struct op *op);                      /* it asks no agent, and waits for no group */
bool op_somebody_commits(const struct ops *ops);
/* If the last president has committed the request, this sets op to go on after that commit, and returns true. */
bool op_resumed(const struct rgm *rgm, struct op *op);
bool op_has_committed(const struct ops *ops, const char *tx);
/* Ends the request with an error.  Always returns -EINVAL, so that the caller can write "return op_fail(...)". */
int op_fail(struct op *op, scha_err_t code, const char *fmt, ...) _printf_(3, 4);
/* note: what the user should know all the same; "": nothing. */
void op_succeed(struct op *op, const char *note);
/* See struct ccr_prepare. */
void op_commit(struct op *op, const char *table, json_t *data, uint64_t base, nodeset among, struct core_update *u);
void op_commit_tables(struct op *op, const char *tx, json_t *tables, json_t *online, uint64_t base, nodeset among, struct core_update *u);
/* Sends a decision for this request.  The request stays open until the decision has come back through the log. */
void op_decide(struct op *op, struct rgm_decision *decision, struct core_update *u);
/* The same for a message that is not a decision.  It must contain op->id. */
void op_send(struct op *op, enum rgm_message_type type, const void *body, struct core_update *u);

/* Find and check the objects that the arguments name.  NULL or a negative result: op_fail() was called.  The answer to the request waits until the
 * group of the object has settled. */
struct rgm_rg *need_rg(struct rgm *rgm, struct op *op);
struct rgm_rs *need_rs_named(struct rgm *rgm, struct op *op, const char *name);
struct rgm_rs *need_rs(struct rgm *rgm, struct op *op);
/* True: every node where the group is not offline has carried out the committed configuration, and nothing is left to decide. */
bool is_settled(struct rgm *rgm, const struct op *op, const struct rgm_rg *rg);
op_settled_fn all_are_settled;
int need_steady(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg);
int parse_nodes(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset *ret);
/* Appends a copy of `run` to the list.  Takes over run->args. */
void op_add_run(struct run **list, const struct run *run);
void op_runs_free(struct run **list);
/* Stops waiting for nodes that are gone, or whose impairment may keep the method from ending. */
void op_forget_nodes(const struct rgm *rgm, struct op *op);
void op_run(struct rgm *rgm, struct op *op, const struct run *run, struct core_update *u);      /* starts the method; sets op->waiting */
/* Adds a run of Validate on the nodes of Init_nodes.  existing NULL: the resource does not exist yet. */
void op_validate(struct op *op, const struct rt *rt, const struct rgm_rs *existing, const char *rs, const struct rgm_rg *rg, json_t *args);
void op_update(struct op *op, const struct rt *rt, const struct rgm_rs *rs);
/* Moves the device groups that resources of `rg` use to these nodes; 0: only brings them online.  OP_LATER: they are not on their way yet. */
int bring_device_groups(struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset nodes, struct core_update *u);
struct rgm_decision by_hand(const struct rgm_rg *rg, const struct op *op, enum decision_kind what, const char *text);
/* Switches the group to nodes that the cluster has chosen for a request. */
void decide_best_nodes(struct op *op, const struct rgm_rg *rg, nodeset nodes, const char *text, struct core_update *u);
/* fitness.c: may the group be switched to these nodes?  OP_LATER: they are being checked. */
int need_fit_nodes(struct op *op, const struct rgm_rg *rg, nodeset nodes, struct core_update *u);
/* Fails if it would move a primary that has to stay.  rs NULL: the whole group stops on these nodes. */
int need_no_loss_by_stop(struct op *op, const struct rgm_rg *rg, const struct rgm_rs *rs, nodeset nodes);
/* Fails a switch, because service_files could not copy the files to the target.  An empty reason means a timeout. */
void fitness_share_failed(struct op *op, const char *reason);
#define FILE_USER_TEXT "resource group %s is online and uses the cluster file system %s: switch it off first"
#define BOUND_TO_NODE_TEXT "%s; to stop it meanwhile: clnode %s --strict"        /* binding_text(), and the subcommand */
/* elections.c: the request comes from the node that has won the election of its term. */
int need_primary_of_term(struct rgm *rgm, struct op *op, const struct rgm_rs *rs);
bool stop_failed(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg);        /* true: op_fail() was called */
int need_no_file_user(struct op *op, const struct rgm_rs *filesystem /* may be NULL */);

/* The checks of single changes (config_*.c).  A change of a whole table must pass them, too. */
bool rgm_name_ok(const char *name);
int op_check_name(struct op *op, const char *kind, const char *name);   /* of a new group or resource */
const struct rt *need_type(struct rgm *rgm, struct op *op);
int need_installed_nodes(const struct rgm *rgm, struct op *op);
int set_group_prop(struct rgm *rgm, struct op *op, json_t *data, const char *name, const char *value);
bool only_drops_dead_nodes(const struct op *op, const struct rgm_rg *rg);       /* that changes nothing that runs */
bool runs_outside(const struct rgm *rgm, const struct rgm_rg *rg, const char *nodelist);
int check_resource_prop(struct op *op, const struct rt *rt, const struct rgm_rs *existing, const char *rs, bool extension,
			const char *name, const char *value, char **ret_canonical);
int check_graph(struct rgm *rgm, struct op *op, const char *rg, bool complete);        /* checks all of op->data */
int op_graph_result(struct op *op, int r, const struct err *err);       /* of graph_check() */
void table_drop_resource(json_t *table, const char *rs);
enum dep_kind declared_dependency(const struct rgm_rs *user, const struct rgm_rs *rs);   /* on any node */
bool may_have_user_in(const struct rgm_rs *rs, const struct rgm_rg *rg);        /* a cheap first look */
bool uses_by_name(const struct rgm_rs *user, const struct rgm_rs *address);     /* in Network_resources_used */
/* props.c: properties with a value per node, and the change to another version of the type. */
int op_store_prop(const struct rgm *rgm, struct op *op, const struct rt_param *p, const char *rs, const char *name,
		  const char *value, json_t *args);
/* The RTR text of the type, with the changes of the request; caller frees.  NULL after op_fail(). */
char *op_type_text(struct op *op, const struct rt *rt);
/* Moves each property in the argument "any" to "props" or "ext". */
int op_sort_props(struct rgm *rgm, struct op *op, const struct rt *rt);
/* Checks Type_version of a new resource. */
int op_check_version(struct op *op, const struct rt *rt);
/* If the request sets Type_version, changes op->data to that version of the type.  Returns the type in the version that the resource will have. */
const struct rt *op_upgrade(struct rgm *rgm, struct op *op, const struct rgm_rs *rs, json_t *args);
void add_validate_arg(json_t *args, const char *option, const char *name, const char *value);
/* Adds a property of the group in op->data to the arguments of Validate, with the value that is in effect. */
void add_group_arg(const struct op *op, const struct prop_info *info, json_t *args);
/* For Validate of a new resource: adds the properties that were not given, and those of the group. */
int add_other_properties(struct op *op, const struct rt *rt, const char *rs, json_t *args);
/* Check that the object is stopped and that no other object needs it.  For a resource also OP_LATER: a node may still run its methods. */
int check_resource_remove(struct rgm *rgm, struct op *op, const struct rgm_rs *rs);
int check_group_remove(struct op *op, const struct rgm_rg *rg);
int check_group_unmanage(struct op *op, const struct rgm_rg *rg);
int need_no_managed_user(struct op *op, const struct rgm_rg *rg);
/* tables.c: what a table of config_change must fit in other groups, when all tables are in the draft.  old: may be NULL. */
int check_table_needs(struct rgm *draft, struct op *op, const struct rgm_rg *rg, const struct rgm_rg *old);
int check_enabled_needs(struct rgm *draft, struct op *op);      /* the same for a step resource_enable */
int check_new_resource(const struct rgm *rgm, struct op *op, const struct rt *rt, const char *name);

void change_group(struct op *op, const struct rgm_rg *rg);      /* copies the table of the group to op->data */
/* Completes op->data of a request that adds a resource, or may change its description (core/rgm/service_parts.h). */
void store_service_parts(const struct rgm *rgm, struct op *op, const char *group);
int need_not_system(struct op *op, const struct rgm_rg *rg);   /* policy.c */
void warn_if_system(struct op *op, const struct rgm_rg *rg);

/* The functions of the rows in table.c. */
op_start_fn start_type_add, start_type_remove, start_type_change, start_group_add, start_group_change, start_group_remove, start_group_manage,
	start_group_unmanage, start_group_bring, start_group_switch, start_group_offline, start_group_restart, start_group_suspend,
	start_group_resume, start_group_quiesce, start_group_remaster, start_evacuate, start_node_leave, start_reconfigure, start_cluster_shutdown,
	start_cluster_notice, start_resource_add, start_resource_change, start_resource_remove, start_resource_enable, start_resource_disable,
	start_resource_clear, start_resource_restart, start_table_change, start_control, start_type_refresh, start_cluster_check, start_record_write,
	start_record_floor, start_record_skip, start_accept_loss, start_resource_tool, start_operation_begin, start_operation_write,
	start_operation_cancel, start_identity_set, start_roll_task, start_job_schedule, start_job_run, start_job_begin, start_job_end,
	start_files_synced, start_node_guard, start_service_bind, start_service_unbind,
	start_service_forget;
/* Adds SERVICE_TABLE to the tables of a commit, if it has entries of jobs or groups that are gone. */
void service_state_prune(const struct rgm *rgm, json_t *tables);
op_outcome_fn outcome_none, outcome_enable, outcome_online, outcome_offline, outcome_evacuate, outcome_node_leave, outcome_shutdown,
	outcome_control, outcome_switch, outcome_restart, outcome_resource_restart;
op_after_fn after_bring, after_suspend, after_resume;
op_settled_fn node_is_settled, control_is_settled, resource_restart_is_settled;
change_aim_fn aim_quorum_add, aim_quorum_set, aim_quorum_remove, aim_quorum_enable, aim_quorum_disable, aim_quorum_reset, aim_node_add,
	aim_node_remove, aim_node_confirm_off, aim_new_nodes,
	aim_node_maintain, aim_node_reset, aim_node_set, aim_limit_create, aim_limit_set, aim_limit_delete, aim_installmode, aim_cluster_set,
	aim_disk_add, aim_disk_clear, aim_disk_combine, aim_disk_monitor, aim_disk_populate, aim_disk_remove, aim_disk_rename, aim_disk_repair,
	aim_disk_set, aim_link_add, aim_link_add_public, aim_link_remove, aim_link_set, aim_node_address, aim_container_add,
	aim_container_remove, aim_level_commit, aim_roll_standby;
change_scrub_fn scrub_cleared, scrub_followers, scrub_removed, scrub_set;

/* Does Failover_mode of the resource allow the tag? */
int control_mode(struct rgm *rgm, struct op *op, const struct rgm_rs *rs, const char *tag);
/* Handles the tags that affect only one resource (control.c).  False: it is not such a tag.  *ret: the result, as for op_start_fn. */
bool control_resource(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u, int *ret);
void begin_giveover(struct op *op, const struct rgm_rs *rs, struct core_update *u);
/* The next step of a giveover: Monitor_check on a candidate, or the decision. */
void check_candidates(struct rgm *rgm, struct op *op, struct core_update *u);

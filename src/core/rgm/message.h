/* Messages between the resource group managers of the members.  `cluster timeline` also reads these messages, so it depends on the names of their
 * fields. */
#pragma once
#include "base/message.h"
#include "core/rgm/rgm.h"

enum rgm_message_type {
	RGM_DECISION, RGM_DRAIN, RGM_HOLD, RGM_REPORT, RGM_PREPARED, RGM_STATUS, RGM_RUN, RGM_RAN, RGM_END, RGM_RECONFIGURE, RGM_CUT_OFF,
	RGM_CONTAINER, RGM_FITNESS, RGM_REACH, RGM_POSITION, RGM_HOLDS, RGM_NOTED, RGM_DRAFT, RGM_SESSIONS,
	RGM_IMPAIRED, RGM_MESSAGE_COUNT
};
extern const struct message_kind rgm_messages[RGM_MESSAGE_COUNT + 1];

#define WHY_SIZE 1024                   /* bytes of a reason */

/* From the president: an action for a group.  Which members of the struct are used depends on `what`; see apply_decision.c. */
enum decision_kind {
	DECIDE_ONLINE, DECIDE_OFFLINE, DECIDE_FAILBACK, DECIDE_NO_FAILBACK, DECIDE_REST, DECIDE_PREEMPT, DECIDE_QUIESCE, DECIDE_SWITCH,
	DECIDE_AUTO, DECIDE_OFF, DECIDE_RESTART, DECIDE_GIVEOVER, DECIDE_RS_RESTART, DECIDE_CLEAR, DECIDE_IGNORE_START, DECIDE_PROXY_STATE,
	DECIDE_RETRY, DECIDE_ASK, DECIDE_ACCEPT_LOSS, DECIDE_FORGIVE, DECISION_COUNT
};
struct rgm_decision {
	const char *rg;
	uint64_t ver;                   /* version of the group when it was decided */
	enum decision_kind what;
	char     why[WHY_SIZE];
	json_t  *reason;                /* struct reason */
	int64_t  at;                    /* the clock of the cluster, ms */
	uint32_t node;
	nodeset  nodes;
	const char *rs;
	const char *op;                 /* id of the request that it is for */
	const json_t *seen;             /* versions of the other groups that it depends on: {group: version} */
	int64_t  until;                 /* PREEMPT: until then the group does not come back by itself */
	bool     by_hand;               /* an administrator requested it */
	bool     done;                  /* RS_RESTART: the agent has restarted the resource itself */
	bool     fail_over;             /* RS_RESTART: a failed start moves the group, even with Failover_mode NONE */
	bool     kill;                  /* QUIESCE: kill the running methods */
	bool     online;                /* PROXY_STATE */
	bool     fewer;                 /* GIVEOVER: no other node takes the instance */
};

/* From the president: these nodes are about to leave, so no group starts there.  on false: the nodes do not leave any more. */
struct rgm_drain { nodeset nodes; bool on; const char *op; };
/* From the president: no group comes to this node by itself before `until`.  ended: all holds until this time have ended. */
struct rgm_hold { uint32_t node; int64_t until, ended; bool strict, yields; const char *why, *op; };

/* From a node: the state of a group there. */
struct rgm_report {
	const char *rg;
	enum rg_state state;
	int64_t  at;
	const json_t *rs;               /* resources whose state is new: {name: struct rgm_resource_report} */
	const json_t *runs;             /* methods that have ended, for the journal */
	const char *failed;             /* a resource that failed to start, so the group moves */
	bool     no_cause;              /* with failed: its status says only that it failed */
	const char *hard;               /* the stop method that failed with Failover_mode HARD */
	bool     spare;                 /* with hard: the others would keep their quorum without this node */
	uint64_t settled;               /* table generation that the node has carried out; 0: not finished */
};
struct rgm_resource_report { enum rs_state s; enum rs_status st; const char *m; };     /* m: status text; NULL: no change of the status */
extern const struct record_field rgm_resource_report_fields[];

struct rgm_prepared { const char *rg; uint64_t n; };    /* from a node: how many rounds of Init, Fini and Boot are done */

/* From an agent: the Status of its resource.  found: the result of the agent's lookups, as text.  values: the named values that the agent
 * publishes; see types/README.md. */
struct rgm_status { const char *id, *rg, *rs, *status, *msg, *found; const json_t *values; };

/* From the president: these nodes run a method that is not part of a start or stop.  args: further arguments.  mode: -c or -u of Validate.
 * The method may be NODECHECK: that program of the cluster runs in place of a method of the type.
 * It may also be TOOL: `mode` names a tool of the type (src/core/ops/tools.c), and its output comes back in tool_output.
 * yields: the method is killed when another one of the resource must run; its result then has `yielded`. */
#define NODECHECK "nodecheck"
#define TOOL      "tool"
#define TOOL_OF_ROLL "roll_task"        /* it has no resource */
/* The tools that every resource has. */
static inline bool tool_is_common(const char *tool) { return streq(tool, "output") || streq(tool, "reload") || streq(tool, "files"); }
struct rgm_run {
	const char *id, *method, *rs, *type, *rg, *mode, *tool_input;
	const char *draft;              /* the method reads the draft with this id; NULL: the present configuration */
	int64_t  timeout;
	const json_t *args;
	nodeset  nodes;
	bool     yields;
};
struct rgm_draft { const char *id; const json_t *tables; };     /* from the president; draft.h */
struct rgm_ran { const char *id; int64_t exit; bool timed_out, yielded; const char *output, *stuck, *tool_output; };

/* From the president: all findings of a group, as GroupFinding, and the nodes that they call unfit. */
struct rgm_fitness { const char *rg, *op; const json_t *findings; nodeset unfit; };

/* From the machine of a container; containers.c. */
enum container_event { CONTAINER_UP, CONTAINER_STOPPED, CONTAINER_DOWN, CONTAINER_EVENT_COUNT };
struct rgm_container { uint32_t node; const char *name; enum container_event event; };

/* From the node that probes an instance of a scalable service; reach.h.  fault "": the instance answers. */
struct rgm_reach { const char *rg, *rs, *fault; uint32_t node; };

/* From a node: the result of its method Position.  text: the position for people, or why none is given. */
struct rgm_position { const char *rg, *text; uint64_t asked, major, minor; bool given; };

/* From a node; holdings.c.  groups: {group: {resource: things}}, all that it holds for these groups.  seen: {resource: things}, what
 * their starts have taken.  asks: it holds more than before, so each member answers with rgm.noted. */
struct rgm_holds { uint64_t n; const json_t *groups, *seen; bool asks; };
struct rgm_noted { uint32_t node; uint64_t n; };

struct rgm_sessions { char none; };                     /* from a machine: its clients keep their connections */
struct rgm_end { uint32_t node; const char *why; };     /* from the president: this node must end itself */
struct rgm_cut_off { nodeset nodes; };                  /* from the president: these nodes have no public network, and others have one */
struct rgm_impaired { uint32_t node; enum impairment_kind kind; };      /* from the president: the worst impairment of a machine */
struct rgm_reconfigure { const char *op; };             /* from the president: all 2.x services are called again on all nodes */

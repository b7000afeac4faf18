/* Simulates a cluster in one process, with one log and a simulated clock.  This shows what a request or a crash would cause.  It runs the same cores
 * as clusterd, and decides nothing itself.  Used by "cluster simulate", --dry-run and tests/scenarios.  Pure.
 *
 * Simplifications: messages take no time; commits always succeed; Init, Fini and Boot methods that were running count as ended; other
 * methods that were running start again; requests that were open in the real cluster are missing; an application reads its cluster
 * file systems when it starts. */
#pragma once
#include <jansson.h>

#include "base/err.h"
#include "core/cmm/cmm.h"

struct rgm;
struct simulation;
struct strlist;

struct simulation_run {
	uint32_t    node;
	const char *node_name, *rg, *rs, *method;
	int64_t     timeout_s;
	bool        lacks_replica;      /* see rg_lacks_replica() */
	const struct strlist *argv;
	const struct rgm     *rgm;      /* of that node */
};
struct simulation_end {
	int64_t ms;             /* how long it takes */
	bool    measured;       /* ms is a measured time, not an assumption; copied into the facts */
	int     exit;
	bool    timed_out;
	uint64_t position;      /* that the method Position reports */
};

struct simulation_config {
	int64_t  wall_ms;       /* the clock at the beginning */
	uint32_t level;         /* of the real cluster, for a forecast; 0: a scenario, whose tables have the level */
	uint32_t detect_ms;     /* from the crash of a node to its detection */
	uint32_t takeover_ms;   /* from the crash of a node until it is declared dead */
	uint32_t heartbeat_ms;  /* ... until it holds no data any more; 0: the same */
	uint32_t patience_ms[NODE_ID_MAX + 1];  /* how long the others wait for that node after its crash */
	nodeset  fenced;        /* nodes with a fence agent, which is assumed to work within takeover_ms */
	nodeset  parked, exposed;       /* at the beginning; see struct cmm_membership */
	nodeset  unguarded, unconfirmed;        /* core/rgm/guards.h; the second at the beginning */
	/* Called when a method starts.  Sets *ret, which is zeroed before, to the result that the method will have. */
	void   (*method)(void *ctx, const struct simulation_run *run, struct simulation_end *ret);
	void    *ctx;
};

struct simulation *simulation_new(const struct simulation_config *config);
struct simulation *simulation_free(struct simulation *simulation);

/* Loads a table of the configuration; call it before the start.  data: borrowed. */
void simulation_table(struct simulation *r, const char *table, uint64_t gen, const json_t *data);
/* Starts the simulation: with a new cluster of these nodes, or from a snapshot of rgm_snapshot().  -EINVAL: a table is invalid; -EAGAIN: the
 * cluster is still forming. */
int  simulation_form(struct simulation *r, nodeset members, struct err *err);
int  simulation_continue(struct simulation *r, const json_t *snapshot, struct err *err);

/* ---- events; a node may be a container ---- */
void simulation_lose(struct simulation *r, nodeset nodes);        /* the nodes crash at the same moment */
void simulation_leave(struct simulation *r, uint32_t node);       /* the node leaves cleanly, as when clusterd is stopped */
void simulation_stall(struct simulation *r);                      /* no epoch can be stored, so the log stands still for good */
void simulation_join(struct simulation *r, uint32_t node);
/* Sends a request as a client on the node `from`.  Returns its number, which the fact "answer" has, too. */
int64_t simulation_request(struct simulation *r, uint32_t from, const json_t *request, const char *by);
/* Commits a change of a table that comes from outside the simulated requests. */
void simulation_commit(struct simulation *r, const char *table, const json_t *data);

/* Lets time pass, and runs all events that become due. */
void simulation_wait(struct simulation *r, int64_t ms);
/* Runs until no event is left.  -ELOOP: the events do not end. */
int  simulation_settle(struct simulation *r, struct err *err);
/* The same between two steps of a command: it waits for the end of a parked node only while a request has no answer. */
int  simulation_await(struct simulation *r, struct err *err);

/* ---- what happened: an array of struct forecast_step, borrowed, in order ---- */
const json_t *simulation_facts(const struct simulation *r);
/* Why the group, which is online on that node, would not serve there; caller frees.  NULL: no reason is known. */
char *simulation_obstacle(const struct simulation *r, const char *group, const char *node);
/* Has the database whose primary is this group lost the last replica that its commits need, since simulation_continue()? */
bool simulation_stalls_commits(const struct simulation *r, const char *group);
nodeset simulation_members(const struct simulation *r);
/* The state of one member; NULL: no member is left. */
const struct rgm *simulation_rgm(const struct simulation *r);

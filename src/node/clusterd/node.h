/* The state that the parts of clusterd share: the shell around one engine.  Private to src/node/clusterd. */
#pragma once
#include <uv.h>

#include "base/varlink.h"
#include "core/health/storage_wait.h"
#include "node/bus/bus.h"
#include "node/clusterd/jobs/check_schedule.h"
#include "node/clusterd/ring/delay_watch.h"
#include "node/clusterd/jobs/devices.h"
#include "node/clusterd/engine/engine.h"
#include "node/clusterd/jobs/fence.h"
#include "node/clusterd/jobs/fence_watch.h"
#include "node/clusterd/disk/journal.h"
#include "node/clusterd/leaselink.h"
#include "node/clusterd/ring/hinter.h"
#include "node/clusterd/ring/meshlink.h"
#include "node/clusterd/network/arrivals.h"
#include "node/clusterd/network/netstate.h"
#include "node/clusterd/ring/nodelist.h"
#include "node/clusterd/disk/quarantine.h"
#include "node/clusterd/network/scaler.h"
#include "node/clusterd/disk/secrets.h"
#include "node/clusterd/jobs/shipped_types.h"
#include "node/clusterd/disk/store.h"
#include "node/clusterd/api/watch.h"
#include "node/footprint/watch.h"

/* A node withdraws from the log of the cluster if it has no level in common with the others; see struct cmm_update. */
enum log_state {
	LOG_JOINED,
	LOG_LEAVING,                    /* withdrawn, but the bus is still the log until the next round of the loop */
	LOG_LEFT,                       /* the bus only reports new rings */
};

struct node {
	uv_loop_t *loop;
	uint32_t self;
	uint64_t incarnation;
	struct engine *engine;
	struct bus *bus;
	enum log_state log_state;
	uint64_t ring;                  /* of the last view */
	bool     links_stale;           /* no message has arrived in that view, so its links have not been read */
	struct shipped_types *shipped;
	struct arrivals arrivals;
	struct storage_wait storage_wait;
	struct check_schedule checks;
	struct leaselink *lease;
	struct meshlink *mesh;
	struct hinter *hinter;
	struct key_watch *keys;         /* NULL: there is no key, or no failfastd */
	struct store_queue *store;
	struct journal *journal;
	struct watch *watch;
	struct availability *availability;
	struct netstate *net;
	struct delay_watch *delays;
	struct scaler *scaler;
	struct waker *waker;            /* NULL until this node is a member */
	struct devices *devices;
	struct fence *fence;
	struct fence_watch *fence_watch;
	struct secrets *secrets;
	uint64_t devices_gen;           /* generation of the tables that devices got last */
	struct nodelist *nodelist;      /* NULL: there is no corosync */
	struct vl_server *server;
	struct names *names;            /* looks up the names of users who send requests */
	uv_timer_t timer, connect, rejoin;
	unsigned bus_tries;
	uint64_t timer_ms;              /* when the timer fires; 0: not set */
	int failfast_fd;                /* -1: none (tests) */
	bool local;                     /* one node, no corosync */
	bool stopping;
	struct quarantine starts;       /* while starts.on is true, this node does not join */
	bool off;                       /* this node takes no updates: it only waits before it switches off or rejoins */
	char **argv;                    /* for a rejoin */
	struct footprint_watch *footprint;      /* NULL: methods are not watched */
	json_t *undo;                   /* for a rejoin */
	json_t *footprints;             /* as the engine has them */
	struct client *clients;         /* requests under way */
	struct sequel *sequels;         /* that wait for the end of their sender */
	struct client *watchers;        /* open calls of PublicNetworks */
	struct methods *methods;        /* of methods.c; NULL until the first method */
	struct projects *projects;
	struct space_watch *space;
	struct files *files;
	struct copies *copies;
	struct writers *writers;        /* NULL until this node is a member */
	struct upkeep *upkeep;
	struct runners *runners;
	int64_t client_counter;
};

/* node.c.  A part of clusterd calls the engine with node_time(), and gives the resulting update to node_take(). */
struct engine_time node_now(void);              /* only the clocks */
struct engine_time node_time(struct node *node);        /* clocks and lease, for the engine */
/* Carries out an update in the order of its fields, and releases it. */
void node_take(struct node *node, struct engine_update *update);
void node_connect_parts(struct node *node);
void node_watch_networks(struct node *node);    /* if this fails, the cluster works, but listings lack the state of the networks */

/* node_end.c */
/* These two exit if an earlier clusterd of this boot has crashed, because its services may still run. */
void node_check_incarnation(void);
void node_claim_incarnation(struct node *node);
void node_release_incarnation(void);
/* Leaves the cluster and unregisters from failfastd.  After that, this process may exit without a panic of the machine. */
void node_let_go(struct node *node);
/* Ends the daemon, but does not stop the machine.  Call it only when this node runs no services. */
void node_exit(struct node *node, int code);
/* Waits until the clients have their answers, then switches the machine off. */
void node_switch_off(struct node *node);
/* Panics this machine.  Does not return. */
[[noreturn]] void node_panic_now(struct node *node, const char *reason);

/* node_bus.c.  Begins to join the cluster; after a quarantine, once it is lifted. */
void node_join(struct node *node);
void node_send(struct node *node, const json_t *message);

/* footprints.c */
void footprints_begin(struct node *node);
void footprints_tell(struct node *node);        /* gives them to the engine, if they have changed */
void footprints_log_strays(const struct node *node);    /* before a panic: they may be why the node cannot rejoin */
uint32_t footprints_private_network(void *node);

void copies_look(struct node *node);            /* copies.c; when the state of the groups has changed */

/* upkeep.c */
void upkeep_look(struct node *node);            /* after each event */
void node_request(struct node *node, json_t *request /* taken */);     /* of clusterd itself; nobody gets the answer.  Not within node_take() */

/* load.c.  Exits if this node cannot start. */
void node_load(struct node *node);

/* api.c */
int  api_start(struct node *node, struct err *err);
/* Must the replies to this call pass output_filter()?  params may be NULL. */
bool api_hides_output(const struct node *node, const struct vl_call *call, const json_t *params);
json_t *api_status_head(struct node *node);     /* the reply of Status without "groups"; caller decrefs */
void api_answer(struct node *node, const struct client_answer *answer);
void api_networks_changed(struct node *node);
/* methods.c: each method given to methods_run() ends with engine_ran(), also if it fails or is killed. */
void methods_run(struct node *node, const json_t *run);
void methods_kill(struct node *node, const struct method_kill *kill);
/* The group that is busy with the method that has this value of ENV_METHOD; NULL: the method has ended, or keeps no group busy. */
const char *methods_group_of(const struct node *node, const char *id);
void methods_follow_freeze(struct node *node); /* call it after each event: see rgm_is_frozen() */
void methods_go_on(void *ctx);          /* ctx: the node.  Starts those that scaler_holds() held */

extern const char source_commit[];      /* commit.c.in */

#define HINT_CLIENT (-4)                /* client token of the requests of hinter.h; nobody waits for the answer */
#define CHECK_CLIENT (-3)               /* client token of the requests of check_schedule.h */
#define REFRESH_CLIENT (-2)             /* client token of the requests of shipped_types.h */
#define STOP_CLIENT (-1)                /* client token of clusterd's own request to evacuate this node before it stops */

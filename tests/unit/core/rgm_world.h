/* Several rgm objects over one log, for tests.  Commits succeed at once.  Methods end in waves: all running methods end together.  A trace shows
 * which method ran in which wave.  Node 1 is president until a test names another one.  Only one world exists at a time. */
#pragma once
#include "base/json.h"
#include "core/rgm/rgm.h"

enum { WORLD_NODES = 3 };

/* nodes: how many are configured, up and ready.  groups: "NAME[ PROPERTY=VALUE...]: RESOURCE TYPE DEPENDENCIES MODE FLAGS; ..."
 * with one group a line; types app, svc, full, store, lh, boot, all; dependencies "a,w:b,r:c,o:d" (strong, weak, restart,
 * offline-restart); "-" for none; flags d (disabled), u (unmonitored).
 * Groups are managed and start with the cluster. */
void world_new(uint32_t nodes, const char *groups);
void world_forming(uint32_t nodes, const char *groups); /* the same, but no node is ready yet */
void world_ready(uint32_t id);
int  world_done(void **state);                          /* fits a cmocka teardown */
struct rgm *world_rgm(uint32_t id);

/* Delivers messages and runs methods until nothing is left to do. */
void world_settle(void);
/* Delivers messages, but ends no methods. */
void world_deliver(void);
/* From now on this node is behind the others by this number of messages. */
void world_lag(uint32_t id, size_t messages);
/* Ends one wave of methods.  Returns false if no method runs. */
bool world_wave(void);
bool world_end_methods(void);                           /* the same, but their reports stay on their way */
/* Sets the exit code of a method like "1:app.Start" from now on; -1: it times out; 0: it succeeds again. */
void world_outcome(const char *method, int code);
void world_output(const char *text);                    /* output of every method from now on; @ is replaced by its node; NULL: none */
void world_stuck(const char *line);                     /* text about what a method waited for, for every time-out from now on; NULL: none */
void world_left(const char *processes);                 /* processes that every stop method leaves from now on; NULL: none */
/* This method ends only when no other method runs; NULL: none. */
void world_slow(const char *method);
/* Adds a message to the log; missing fields are 0 or empty. */
void world_message(uint32_t from, json_t *message /* taken */);
void world_apply(uint32_t id, uint32_t from, json_t *message, struct core_update *u);            /* delivers it to this node only */
void world_time(int64_t ms);                            /* moves the clock forward */

/* Returns the methods since the last call: "a.Start b.Start | c.Start", sorted in each wave.  Methods of node 2 begin with "2:". */
const char *world_trace(void);

void world_cut_off(nodeset nodes);                      /* from now on these nodes have no public network */
void world_impair(uint32_t id, enum impairment_kind kind);      /* what the node reports from now on */

/* Membership events. */
void world_crash(uint32_t id);                          /* the node crashes and counts as lost */
void world_reboot(uint32_t id);                         /* the node reboots before the others notice */
void world_dead(uint32_t id);                           /* the lost node is declared dead */
void world_boot(uint32_t id);                           /* joins with a snapshot, becomes ready */
void world_abrupt_president(uint32_t id);               /* this node is president from now on */

/* A request of a client on that node, and its answer; code -1: no answer yet. */
struct answer { int code; char text[1400]; };
const char *world_request(uint32_t from, json_t *request /* taken */);  /* id */
struct answer world_answer(const char *id);
struct answer world_ask(uint32_t from, json_t *request /* taken */);    /* request, settle, answer */
json_t *world_json(const char *text);                   /* ' stands for "; the test fails if the text is invalid */
struct answer world_ask_text(uint32_t from, const char *text);
#define OFF(group)          "{'op':'group_offline','rg':'" group "'}"
#define BRING(group)        "{'op':'group_bring','rg':'" group "'}"
#define SWITCH(group, node) "{'op':'group_switch','rg':'" group "','nodes':['" node "']}"
#define CONTROL(tag)        "{'op':'control','tag':'" tag "','rg':'g','rs':'a'}"
void world_commit_error(const char *error);             /* commits fail with this error from now on; NULL: they succeed */
/* How far commits get from now on, including pending ones. */
enum world_commit { COMMIT_DURABLE, COMMIT_IN_FORCE, COMMIT_SENT };
void world_commits(enum world_commit how_far);
json_t *world_table(const char *table);                 /* last committed version; borrowed; NULL: none */
void world_load(const char *table, json_t *data /* taken */);           /* a commit without a request */

/* State as seen by the first running node: "ONLINE". */
const char *world_group_state(const char *group, uint32_t on);
const char *world_resource_state(const char *resource, uint32_t on);
const char *world_why(const char *group);
/* States of a group on all nodes, shortened: "ONLINE OFFLINE". */
const char *world_group_states(const char *group);
const char *world_abort(uint32_t id);                   /* "" */
bool world_noted(const char *text);
void world_expect(const char *what, const char *which /* or NULL */, const char *is, const char *want);
void world_check_equal(void);                           /* the test fails if the digests of the nodes differ */

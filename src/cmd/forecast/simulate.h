/* Simulates requests and failures.  Starts from the state of the cluster that clusterd reports, and runs the same rgm code in this process
 * (ops/simulation.h).  Methods succeed, and take the time measured in the journal.  Nothing is changed in the cluster. */
#pragma once
#include "base/shapes/forecast.h"
#include "cmd/common/options.h"
#include "core/ops/simulation.h"

struct simulate;
/* EXIT_OK, or the exit code after an error message.  The cluster first checks its unfit members again, so a mended one counts. */
int simulate_new(const struct cmdline *line, struct simulate **ret);
int simulate_new_untimed(const struct cmdline *line, struct simulate **ret);    /* methods take no time; no new check */
struct simulate *simulate_free(struct simulate *f);

/* Adds requests, which run at the same time; simulate_await() then runs the simulation until the next step can follow. */
void simulate_ask(struct simulate *f, const json_t *request);
void simulate_await(struct simulate *f);
/* After the last step: runs the simulation to its end.  f may be NULL. */
void simulate_settle(struct simulate *f);
/* The result of request i of the last simulate_await(): 0 when it succeeded, SCHA_ERR_TIMEOUT when it got no answer.
 * *ret_reason: caller frees, may be NULL. */
int64_t simulate_answer(const struct simulate *f, size_t i, char **ret_reason);

struct simulation *simulate_simulation(struct simulate *f);
const struct status_reply *simulate_status(const struct simulate *f);   /* the real one, at the beginning */
/* Node ids by name; 0: unknown, or not a member. */
uint32_t simulate_node(const struct simulate *f, const char *name);
nodeset simulate_members(const struct simulate *f);           /* at the beginning */
const char *simulate_node_name(const struct simulate *f, uint32_t id);
json_t *simulate_node_names(const struct simulate *f, nodeset nodes);   /* caller decrefs */

/* The nodes that can reach each other, and the answer of clusterd about them.  Without nodes there is no answer. */
struct side { nodeset nodes; const struct split_reply *split; bool survives; };
/* Would these nodes keep the quorum?  Nodes that are being stopped count as absent.  others: further nodes that are alive.  lost: names of
 * quorum devices, or NULL.  The caller zeroes *ret before, and calls shape_free() for its split. */
int simulate_side(const struct cmdline *line, const struct simulate *f, nodeset nodes, nodeset others, json_t *lost, struct side *ret);

/* A struct forecast, as of the last simulate_settle(); caller decrefs. */
json_t *simulate_json(const struct simulate *f);
bool forecast_strands(const struct group_forecast *group);      /* it ran before, and would not serve afterwards */
void simulate_print(const struct simulate *f);        /* NULL: nothing */
void simulate_print_json(const struct simulate *f);   /* NULL: a forecast without steps */

/* Requests of administrators and agents, from the client to the answer.  A core (base/core.h); the president does the work.
 *
 * Every request has a row in table.c: name, arguments, who may ask, help, and the functions that carry it out. */
#pragma once
#include "base/core.h"

struct ops;
struct rgm;
struct fencing;
struct inventory;
/* All are borrowed.  fencing and inventory NULL: requests about the cluster itself are refused. */
struct ops *ops_new(struct rgm *rgm, const struct fencing *fencing, struct inventory *inventory);
struct ops *ops_free(struct ops *ops);
extern const struct core_ops ops_core;

#define LEAVE_WAIT_MAX_S 1200   /* for absent nodes, see the request node_leave; systemd waits 30 minutes for the whole stop */

#define OPS_WITHDRAWN 1000      /* in place of a scha_err_t: the caller stopped waiting before the request had any effect */

/* The right that a request needs: to operate (switch groups and resources), or to configure.  clusterd derives it from the user's groups. */
enum op_right { OP_OPERATES, OP_CONFIGURES };

/* Checks a request of a client.  -EINVAL: the request is unknown, or an argument is missing, unknown or wrong; err says which. */
int ops_check(const json_t *request, enum op_right *ret_right, struct err *err);
/* -EPROTO: the request needs a higher level of the cluster; err has the cure. */
int ops_need_level(const char *op, uint32_t level, struct err *err);

bool ops_is_step(const char *op);        /* may it be a step of config_change? */
/* Does the request change the cluster itself, not the groups that run on it? */
bool ops_changes_cluster(const char *op);
/* The message for the president.  to: its node; 0: any.  by: the user who asks.  The caller owns the result. */
json_t *ops_request_message(const json_t *request, const char *id, const char *by, uint32_t to);
json_t *ops_withdraw_message(const char *id);   /* the caller has gone */

/* Checks a request config_change without its methods, and returns its plan (plan.h) with the "tables" that change.  Else
 * it returns {code, message, results}.  Caller decrefs. */
json_t *ops_plan(struct rgm *rgm, const json_t *request);

/* For the interface description and tests: the requests in order.  NULL: there is no more. */
struct op_description { const char *name, *args, *help; enum op_right right; };
const struct op_description *ops_describe(size_t i);
bool ops_is_routine(const char *name);  /* no service and no person waits for such a request */
struct op_argument { const char *name, *type, *help; };         /* type: of Varlink */
const struct op_argument *ops_argument(size_t i);

/* Sends one request to a daemon of this node, and converts its error to a code of the API.  No state; may be called by any thread. */
#pragma once
#include <scha_err.h>

#include "base/err.h"
#include "base/shapes/cluster.h"

#define ASK_TIMEOUT_MS     (60 * 1000)
#define ASK_CONTROL_MS     (3600 * 1000)        /* long, because methods run meanwhile: must not be shorter than their timeouts */
#define ASK_CLUSTER(name)  "org.parhelion.Cluster." name
/* In a dry run, this variable names a file with the replies about the planned objects: {"resource": {NAME: REPLY}, "group": ..., "type": ...}.
 * Its member "cluster" replaces the lists of groups in the reply of GetCluster. */
#define ASK_PLAN           "PARHELION_PLAN"

/* As vl_call_sync(), but returns the parameter "code" of an error.  Takes over params.  path: an absolute path; $PARHELION_ROOT is put in front
 * of it.  *ret_reply (ret_reply may be NULL): caller decrefs; untouched on failure.
 * For errors without a code: ACCESS (permission denied), TIMEOUT, or INTERNAL for all others, also if the daemon does not run. */
scha_err_t ask(const char *path, const char *method, json_t *params, int timeout_ms, json_t **ret_reply, struct err *err);
/* The same to clusterd. */
scha_err_t ask_cluster(const char *method, json_t *params, int timeout_ms, json_t **ret_reply, struct err *err);
/* The same for a query, with a typed reply: ASK_READ("Status", NULL, status_reply, &status, err).  The caller calls shape_free(). */
#define ASK_READ(name, params, type, ret, err) \
	({ _cleanup_json_ json_t *json_ = NULL; scha_err_t e_ = ask_cluster(ASK_CLUSTER(name), params, ASK_TIMEOUT_MS, &json_, err); \
	   if (e_ == SCHA_ERR_NOERR) *(ret) = type##_read(json_); \
	   e_; })
/* A query about the state.  A parked node does not know it, so that is SCHA_ERR_RECONF.  But the caller may have been frozen since that answer,
 * so this asks again for a second.  It counts tries, not time: however long a service was frozen, it has lost one try. */
scha_err_t ask_unparked(const char *method, json_t *params, json_t **ret_reply, struct err *err);
bool ask_says_parked(const json_t *reply);
bool ask_pause(unsigned tries);                 /* waits before the next try; false: there were enough */
char *ask_path(const char *absolute);           /* with $PARHELION_ROOT; caller frees */


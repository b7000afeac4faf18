/* An OCF agent on this machine: finds it and runs one of its actions.  Follows the OCF Resource Agent API 1.1. */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "base/paths.h"
#include "base/type_name.h"

#define OCF_PATH       "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:" PREFIX_BIN
#define OCF_ROOT       "/usr/lib/ocf"
#define OCF_STATE_DIR  "/run/cluster/ocf"
#define OCF_OUTPUT_MAX (1 << 20)        /* bytes that are kept of each stream; older output is dropped */

/* The description of a property ends with a note on how the agent gets the value: "[OCF_RESKEY_name]" or "[OCF_RESKEY_name, HOW]".  HOW is one
 * of the two texts below, or the agent's words for TRUE and FALSE: "yes/no".  So the methods need not ask the agent for its metadata. */
#define OCF_HOW_FILE     "from this file"
#define OCF_HOW_REQUIRED "required"

enum ocf_code {
	OCF_TIMED_OUT = -1,             /* not an exit code */
	OCF_SUCCESS, OCF_ERR_GENERIC, OCF_ERR_ARGS, OCF_ERR_UNIMPLEMENTED, OCF_ERR_PERM, OCF_ERR_INSTALLED, OCF_ERR_CONFIGURED,
	OCF_NOT_RUNNING, OCF_RUNNING_PROMOTED, OCF_FAILED_PROMOTED, OCF_DEGRADED = 190, OCF_DEGRADED_PROMOTED,
};
static inline bool ocf_code_is_promoted(int code)
{
	return code == OCF_RUNNING_PROMOTED || code == OCF_FAILED_PROMOTED || code == OCF_DEGRADED_PROMOTED;
}
/* What an exit code says about the service.  UNUSABLE: another try on this node would give the same result. */
enum ocf_state { OCF_IS_FAILED, OCF_IS_RUNNING, OCF_IS_DEGRADED, OCF_IS_STOPPED, OCF_IS_UNUSABLE, OCF_STATE_COUNT };

struct ocf_agent {
	char          *provider, *name, *path;
	struct strlist env;             /* NAME=VALUE, for all actions */
	struct strlist secrets;         /* values that are hidden in the output */
};

struct method;
struct ocf_call {
	const char *action;
	int64_t     timeout_ms;         /* then the process group of the agent is killed */
	int64_t     interval_ms;        /* of a recurring monitor; 0: a single call */
	int         level;              /* OCF_CHECK_LEVEL; 0: not set */
	int         cancel_fd;          /* write end of a pipe; the call ends as after its timeout when the reader has gone.  0: none */
	bool        log;                /* log the output of the agent */
	char      **ret_stdout;         /* caller frees; NULL: stdout is treated like stderr */
	const struct method *waits;     /* this method fails at the timeout, so outage_is_late() may extend that; NULL: it is fixed */
};

struct ocf_result {
	int            code;            /* enum ocf_code, or any other exit code */
	enum ocf_state state;
	char           text[512];       /* one sentence: the reason that the agent gave, the action and its exit code */
};

/* type: "OCF.PROVIDER.AGENT"; -EINVAL: it has another form.  Does not check that the agent is installed. */
int  ocf_agent_init(struct ocf_agent *agent, const char *type, struct err *err);
void ocf_agent_done(struct ocf_agent *agent);
int  ocf_agent_check_installed(const struct ocf_agent *agent, struct err *err);         /* -ENOENT */
/* -ENOTSUP: the agent is known not to work as a promotable clone, or not without being one; err says what to use instead. */
int  ocf_agent_check_roles(const struct ocf_agent *agent, bool promotable, struct err *err);
/* Adds a variable to the environment, or replaces it. */
void ocf_agent_set(struct ocf_agent *agent, const char *name, const char *value);
/* Returns when the agent has ended, also if its children keep the output open.  An agent that cannot be run gives OCF_ERR_INSTALLED. */
struct ocf_result ocf_agent_run(const struct ocf_agent *agent, const struct ocf_call *call);

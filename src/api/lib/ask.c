#include "api/lib/ask.h"

#include <errno.h>
#include <poll.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/reason.h"
#include "base/varlink.h"

#define PARKED_TRIES    20
#define PARKED_PAUSE_MS 50

char *ask_path(const char *absolute)
{
	const char *root = getenv("PARHELION_ROOT");

	return xasprintf("%s%s", root ? root : "", absolute);
}

static scha_err_t code_of_errno(int r)
{
	switch (r) {
	case -ETIMEDOUT:
		return SCHA_ERR_TIMEOUT;
	case -EACCES:
	case -EPERM:
		return SCHA_ERR_ACCESS;
	default:
		return SCHA_ERR_INTERNAL;
	}
}

static scha_err_t code_of_error(const char *error, const json_t *params)
{
	_cleanup_shape_ const struct refused_error *refused = refused_error_read(params);

	if (refused->code > 0 && refused->code <= INT16_MAX)
		return (scha_err_t)refused->code;
	return streq(error, "org.varlink.service.PermissionDenied") ? SCHA_ERR_ACCESS : SCHA_ERR_INTERNAL;
}

scha_err_t ask(const char *path, const char *method, json_t *params, int timeout_ms, json_t **ret_reply, struct err *err)
{
	_cleanup_free_ char *socket_path = ask_path(path), *error = NULL;
	_cleanup_json_ json_t *reply = NULL;
	int r = vl_call_sync(socket_path, method, params, timeout_ms, &reply, &error, err);

	if (r == -EREMOTEIO && error)
		return code_of_error(error, reply);
	if (r < 0)
		return code_of_errno(r);
	if (ret_reply)
		*ret_reply = TAKE_PTR(reply);
	return SCHA_ERR_NOERR;
}

/* NULL: the call is not about a planned object. */
static json_t *planned_reply(const json_t *plan, const char *method, const json_t *params)
{
	const char *kind = streq(method, ASK_CLUSTER("GetResource")) ? "resource" : streq(method, ASK_CLUSTER("GetGroup")) ? "group" :
			   streq(method, ASK_CLUSTER("GetType")) ? "type" : NULL;

	return plan && kind ? ju_obj(ju_obj(plan, kind), ju_str(params, kind, "")) : NULL;
}

scha_err_t ask_cluster(const char *method, json_t *params, int timeout_ms, json_t **ret_reply, struct err *err)
{
	const char *path = secure_getenv(ASK_PLAN), *draft = secure_getenv("PARHELION_DRAFT");
	_cleanup_json_ json_t *plan = path && ret_reply ? json_load_file(path, 0, NULL) : NULL;
	json_t *planned = planned_reply(plan, method, params);
	scha_err_t e;

	if (planned) {
		json_decref(params);
		*ret_reply = json_incref(planned);
		return SCHA_ERR_NOERR;
	}
	if (draft)
		ju_set_str(params = params ?: json_object(), "draft", draft);
	e = ask(PATH_CLUSTERD_SOCK, method, params, timeout_ms, ret_reply, err);
	if (plan && e == SCHA_ERR_NOERR && streq(method, ASK_CLUSTER("GetCluster")))
		(void)json_object_update(*ret_reply, ju_obj(plan, "cluster"));
	return e;
}

bool ask_says_parked(const json_t *reply) { return reason_kind(ju_str(ju_obj(reply, "stale"), "code", "")) == REASON_PARKED; }

bool ask_pause(unsigned tries)
{
	if (tries >= PARKED_TRIES)
		return false;
	(void)poll(NULL, 0, PARKED_PAUSE_MS);
	return true;
}

scha_err_t ask_unparked(const char *method, json_t *params, json_t **ret_reply, struct err *err)
{
	_cleanup_json_ json_t *kept = params;

	for (unsigned tries = 1;; tries++) {
		_cleanup_json_ json_t *reply = NULL;
		scha_err_t e = ask_cluster(method, json_incref(kept), ASK_TIMEOUT_MS, &reply, err);

		if (e != SCHA_ERR_NOERR)
			return e;
		if (!ask_says_parked(reply)) {
			*ret_reply = TAKE_PTR(reply);
			return SCHA_ERR_NOERR;
		}
		if (!ask_pause(tries)) {
			(void)err_set(err, -EAGAIN, "%s", reason_rows[REASON_PARKED].sentence);
			return SCHA_ERR_RECONF;
		}
	}
}

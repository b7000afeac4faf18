/* Queries and requests.  clusterd sees the user and the groups on its socket, and decides as it does for a command. */
#include <errno.h>

#include "base/clock.h"
#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "base/varlink.h"
#include "scha_err.h"
#include "observe/web/job/job.h"
#include "observe/web/web.h"

/* The first matching row gives the status.  code 0: any. */
static const struct { const char *error; int code; unsigned status; } failures[] = {
	{ "org.varlink.service.PermissionDenied", 0,               403 },
	{ "org.parhelion.Cluster.NotFound",       0,               404 },
	{ "org.parhelion.Cluster.Refused",        SCHA_ERR_INVAL,  400 },
	{ "org.parhelion.Cluster.Refused",        SCHA_ERR_RECONF, 503 },
	{ "org.parhelion.Cluster.Refused",        0,               409 },
	{ "org.parhelion.Cluster.Withdrawn",      0,               504 },
	{ VL_TOO_MANY,                            0,               429 },
};

struct answer job_call(const char *method, json_t *params)
{
	_cleanup_json_ json_t *reply = NULL;
	_cleanup_free_ char *error = NULL;
	_cleanup_shape_ const struct refused_error *refused = NULL;
	struct err err = { 0 };
	int r = vl_call_sync(PATH_CLUSTERD_SOCK, method, params, WEB_WAIT_S * 1000, &reply, &error, &err);

	if (r >= 0)
		return answer_ok(TAKE_PTR(reply));
	if (r == -ETIMEDOUT)
		return answer_error(504, "The cluster has not answered within %d s. It continues with what it has begun.", WEB_WAIT_S);
	refused = refused_error_read(reply);
	for (size_t i = 0; error && i < ARRAY_SIZE(failures); i++)
		if (streq(failures[i].error, error) && (!failures[i].code || failures[i].code == refused->code))
			return answer_error(failures[i].status, "%s", err.text);
	return answer_error(503, "The cluster software of this node does not answer (%s). Use another node.", err.text);
}

struct answer job_query(const struct job *job)
{
	_cleanup_json_ json_t *types = route_arguments(job->route), *params = json_copy(job->variables);
	const char *name;
	json_t *value;

	json_object_foreach(job->arguments, name, value) {
		const char *type = ju_str(types, name, NULL);
		_cleanup_json_ json_t *number = json_loads(json_string_value(value) ?: "", JSON_DECODE_ANY, NULL);

		if (!type)
			return answer_error(400, "There is no parameter \"%s\" here; see " WEB_API "openapi.json.", name);
		if (streq(type, "int") && !json_is_integer(number))
			return answer_error(400, "The parameter \"%s\" must be a whole number.", name);
		json_object_set(params, name, streq(type, "int") ? number : value);
	}
	if (json_object_get(params, "type") || json_object_get(params, "group"))        /* with the declarations of its properties */
		ju_set_bool(params, "params", true);
	return job_call(job->route->call, TAKE_PTR(params));
}

/* "cmd" and "run" are for the history, so that "cluster undo" finds all commits of the request. */
struct answer job_request(const struct job *job)
{
	_cleanup_free_ char *text = xasprintf("POST " WEB_API "requests/%s", ju_str(job->variables, "op", ""));

	json_object_update(job->arguments, job->variables);
	return job_call("org.parhelion.Cluster.Request",
			ju_pack("{sO,ss,sI,si}", "request", job->arguments, "cmd", text, "run", (json_int_t)clock_ns(CLOCK_REALTIME), "wait_ms",
				WEB_WAIT_S * 1000));
}

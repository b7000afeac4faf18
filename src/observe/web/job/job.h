/* The actions of webd-job.  All of them run as the user who has logged in, except job_output(). */
#pragma once
#include "base/shapes/web.h"
#include "observe/web/routes.h"

struct job {
	const struct route *route;
	enum role role;
	json_t   *variables;            /* of the path */
	json_t   *arguments;            /* the body of a POST, or the query of a GET */
};

struct answer job_query(const struct job *job);
struct answer job_request(const struct job *job);
struct answer job_command(const struct job *job);
struct answer job_output(const struct job *job);
struct answer job_grow(const struct job *job);
struct answer job_fence_test(const struct job *job);
struct answer job_node(const struct job *job);
struct answer job_space(const struct job *job);
struct answer job_fields(const struct job *job);
struct answer job_build(const struct job *job);
/* Stays root.  ids: the text of a JSON object whose keys are the ids of logout_list.h.  Status 200: all nodes have them. */
struct answer job_logout(const char *ids);

/* Calls a method of clusterd, and translates its errors.  Takes over params. */
struct answer job_call(const char *method, json_t *params);
/* Makes a file in memory of these bytes, which gzip may have compressed.  Status 0: the caller closes *ret_fd. */
struct answer job_input(const json_t *base64, int *ret_fd);
/* Runs a program of the PATH without a shell, and returns a WebRun; caller decrefs. */
json_t *job_run(const char *const argv[]);

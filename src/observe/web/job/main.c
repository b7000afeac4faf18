/* webd-job: does one request for webd (root/jobs.h).  It starts as root, checks the account, and becomes the user before it parses the body. */
#include <stdio.h>
#include <sys/resource.h>

#include "observe/web/job/account.h"
#include "observe/web/job/job.h"
#include "observe/web/web.h"

static struct answer (*const actions[DO_COUNT])(const struct job *job) = {
	[DO_QUERY] = job_query, [DO_REQUEST] = job_request, [DO_COMMAND] = job_command, [DO_FIELDS] = job_fields, [DO_BUILD] = job_build,
	[DO_NODE] = job_node, [DO_SPACE] = job_space,
};
static struct answer (*const root_actions[DO_COUNT])(const struct job *job) = {
	[DO_OUTPUT] = job_output, [DO_GROW] = job_grow, [DO_FENCE_TEST] = job_fence_test,
};

/* All failures look the same, so nobody can guess the password of a user without a role.  For such a user PAM is called only for its delay. */
static struct answer log_in(const struct web_order *order, const struct account *account)
{
	const char *password = order->has.password ? order->password : NULL, *address = order->address;

	if (account->role == ROLE_NONE)
		(void)account_verify("(no role)", password ? "(wrong)" : NULL, address);
	else if (account_verify(account->name, password, address))
		return answer_ok(ju_pack("{ss,si}", "user", account->name, "role", (int)account->role));
	return answer_error(401, "The user or the password is wrong, or the user is in none of the groups %s, %s and %s. root cannot log in.",
			    roles[ROLE_READ].group, roles[ROLE_OPERATE].group, roles[ROLE_ADMIN].group);
}

static struct answer act_as(const struct web_order *order, const struct account *account, struct job *job)
{
	_cleanup_json_ json_t *arguments = NULL;
	int r;

	r = account_become(account);
	if (r < 0)
		return answer_error(500, "The node cannot act as %s: %s.", account->name, strerror(-r));
	job->arguments = arguments = json_loads(order->body, 0, NULL);
	assert(actions[job->route->action]);
	return json_is_object(arguments) ? actions[job->route->action](job) : answer_error(400, "The body must be a JSON object.");
}

static struct answer act_for_user(const struct web_order *order, const struct account *account, struct job *job)
{
	if (account->role == ROLE_NONE || account->role != job->role || !account_verify(account->name, NULL, order->address))
		return answer_error(401, "Your account or your role has changed. Log in again.");
	if (job->route->action == DO_SESSION)
		return answer_ok(json_object());
	return root_actions[job->route->action] ? root_actions[job->route->action](job) : act_as(order, account, job);
}

/* Other users get this answer, too.  So it is not made by a process of the asking user, who could manipulate it. */
static struct answer act_for_all(const struct web_order *order, const struct account *account, struct job *job)
{
	if (!account->uid || account->role > ROLE_READ)
		return answer_error(500, "The user " WEB_USER " must exist, and must not have the role operate or admin.");
	return act_as(order, account, job);
}

int main(int argc, char **argv)
{
	_cleanup_json_ json_t *json = argc > 1 || isatty(STDIN_FILENO) ? NULL : json_loadf(stdin, 0, NULL), *variables = json_object();
	_cleanup_shape_ const struct web_order *order = web_order_read(json);
	struct job job = { route_find(order->method, order->path, variables), order->role, variables };
	struct account account;
	struct answer answer;

	if (!job.route) {
		(void)fprintf(stderr, "webd-job: only webd starts this program\n");
		return 2;
	}
	(void)setrlimit(RLIMIT_CORE, &(struct rlimit) { 0, 0 });        /* a core file would contain the password */
	if (job.route->action != DO_LOGOUT)             /* a logout does not wait for the name service */
		account_look_up(order->shared ? WEB_USER : order->user, &account);
	if (job.route->action == DO_LOGOUT)
		answer = job_logout(order->body);
	else if (job.route->action == DO_LOGIN)
		answer = log_in(order, &account);
	else
		answer = order->shared ? act_for_all(order, &account, &job) : act_for_user(order, &account, &job);
	(void)printf("%u ", answer.status);
	(void)json_dumpf(answer.body, stdout, JSON_COMPACT);
	json_decref(answer.body);
	return fflush(stdout) != 0 || ferror(stdout);
}

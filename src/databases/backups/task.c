/* A task is two processes: the worker, and a guard that ends all descendants of the worker.
 * NAME.request in run_dir asks for a task, and NAME.report says how it goes. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "base/scan.h"
#include "databases/backups/backup.h"

#define LOOK_MS	    100
#define QUIET_MS    2000  /* each answer is a request to the cluster, so progress is not told more often */
#define PATIENCE_MS 45000 /* for an answer; then a request that nobody has taken fails */

/* The task of this process. */
static struct {
	const struct instance *in;
	const char *name;
	const json_t *request;
	struct err remark;
} current;

json_t *run_file_read(const struct instance *in, const char *name, const char *suffix)
{
	_cleanup_free_ char *path = xasprintf("%s/%s.%s", in->run_dir, name, suffix);

	return json_load_file(path, 0, NULL);
}

void run_file_write(const struct instance *in, const char *name, const char *suffix, const json_t *json)
{
	_cleanup_free_ char *path = xasprintf("%s/%s.%s", in->run_dir, name, suffix);
	_cleanup_free_ char *text = json ? ju_dump(json) : NULL;
	struct err err = { 0 };

	if (!json)
		(void)unlink(path);
	else if (file_replace(path, text, &err) < 0)
		log_err("%s", err.text);
}

static void write_report(const struct instance *in, const char *name, const json_t *request,
			 const char *state, const char *text)
{
	_cleanup_json_ json_t *report = ju_pack("{ss,ss,ss,si}", "id", ju_str(request, "id", ""), "state",
						state, "text", text, "pid", getpid());

	run_file_write(in, name, "report", report);
}

void task_answer(const struct instance *in, const char *name, const json_t *request, const struct err *err)
{
	write_report(in, name, request, err->code ? "failed" : "done", err->text);
}

void task_progress(const char *fmt, ...)
{
	_cleanup_free_ char *text = XFORMAT(fmt);

	if (current.name)
		write_report(current.in, current.name, current.request, "running", text);
}

void task_remark(const char *fmt, ...)
{
	TEXT_FORMAT(current.remark.text, fmt);
}

/* The worker may write its last report and end between the two looks, so the file is read again. */
json_t *task_report(const struct instance *in, const char *name)
{
	json_t *report = run_file_read(in, name, "report");
	pid_t pid = (pid_t)ju_int(report, "pid", 0);

	if (!streq(ju_str(report, "state", ""), "running") || kill(pid, 0) == 0)
		return report;
	json_decref(report);
	report = run_file_read(in, name, "report");
	if (streq(ju_str(report, "state", ""), "running") && ju_int(report, "pid", 0) == pid) {
		ju_set_str(report, "state", "failed");
		ju_set_str(report, "text", "it was interrupted on its node");
	}
	return report;
}

bool task_is_running(const struct instance *in, const char *name)
{
	_cleanup_json_ json_t *report = task_report(in, name);

	return streq(ju_str(report, "state", ""), "running");
}

json_t *task_take_request(const struct instance *in, const char *name)
{
	json_t *request = run_file_read(in, name, "request");

	if (request)
		run_file_write(in, name, "request", NULL);
	return request;
}

/* ---- the processes ---- */

static int work_and_answer(struct instance *in, const char *name, task_fn *work, const json_t *request)
{
	struct err err = { 0 };
	int r;

	current.in = in;
	current.name = name;
	current.request = request;
	task_progress("beginning");
	r = work(in, request, &err);
	err.code = MIN(r, 0);
	if (r < 0)
		log_err("%s: %s", name ?: "archive", err.text);
	else
		err = current.remark;
	if (name)
		task_answer(in, name, request, &err);
	return r < 0;
}

static int guard(struct instance *in, const char *name, task_fn *work, const json_t *request, pid_t parent)
{
	sigset_t awaited, before;
	int status = 1;
	pid_t worker;

	sigemptyset(&awaited);
	sigaddset(&awaited, SIGTERM);
	sigaddset(&awaited, SIGCHLD);
	if (sigprocmask(SIG_BLOCK, &awaited, &before) < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) < 0 ||
	    prctl(PR_SET_PDEATHSIG, SIGTERM) < 0 || getppid() != parent)
		return 1;
	worker = fork();
	if (worker == 0) {
		(void)sigprocmask(SIG_SETMASK, &before, NULL);
		_exit(work_and_answer(in, name, work, request));
	}
	while (worker > 0 && waitpid(worker, &status, WNOHANG) == 0 && sigwaitinfo(&awaited, NULL) != SIGTERM)
		;
	do
		kill_children();
	while (waitpid(-1, NULL, 0) > 0);
	return status != 0;
}

pid_t task_start(struct instance *in, const char *name, task_fn *work, const json_t *request)
{
	pid_t parent = getpid(), pid = fork();

	if (pid == 0)
		_exit(guard(in, name, work, request, parent));
	if (pid < 0)
		log_err("cannot start a process: %s", strerror(errno));
	return MAX(pid, 0);
}

bool task_has_ended(pid_t *pid)
{
	if (*pid && waitpid(*pid, NULL, WNOHANG) != 0)
		*pid = 0;
	return !*pid;
}

/* ---- the side of the command ---- */

static bool is_about(const json_t *report, const json_t *request)
{
	return streq(ju_str(report, "id", ""), ju_str(request, "id", "-"));
}

/* A command that is run again goes on with the task that it has begun. */
static void send_request(const struct instance *in, const char *name, const json_t *request)
{
	_cleanup_json_ json_t *report = task_report(in, name);

	if (is_about(report, request) && streq(ju_str(report, "state", ""), "running"))
		return;
	if (is_about(report, request))
		run_file_write(in, name, "report", NULL);
	run_file_write(in, name, "request", request);
}

int task_await(const struct instance *in, const char *name, const json_t *request, json_t **ret,
	       struct err *err)
{
	const char *seen = ju_str(request, "seen", NULL);
	int64_t began_ms = monotonic_ms();

	if (!seen)
		send_request(in, name, request);
	for (;; (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_json_ json_t *report = task_report(in, name);
		bool runs = streq(ju_str(report, "state", ""), "running");
		int64_t waited_ms = monotonic_ms() - began_ms;
		bool is_new = waited_ms > QUIET_MS && !streq(ju_str(report, "text", ""), seen ?: "");

		if (runs ? is_new || waited_ms > PATIENCE_MS : is_about(report, request)) {
			*ret = TAKE_PTR(report);
			return 0;
		}
		if (waited_ms > PATIENCE_MS)
			break;
	}
	run_file_write(in, name, "request", NULL);
	return err_set(err, -ETIMEDOUT,
		       "the archiver of this node does not answer; see cluster database status");
}

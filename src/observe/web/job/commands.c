/* Cluster commands.  Their tables say which ones the manager runs at all (enum manager_role); clusterd then decides whether the user may make the
 * change.  The command itself refuses arguments that name files (ENV_NO_FILES), because only its own parser knows for sure what an argument means. */
#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/program.h"
#include "observe/web/job/job.h"
#include "observe/web/web.h"

#define NOT_RUN  127            /* as in a shell */

/* An output that is cut here is still too large for webd, so it never passes as complete. */
static json_t *read_output(int fd)
{
	size_t size = (size_t)MIN(lseek(fd, 0, SEEK_END), (off_t)WEB_ANSWER_MAX);
	_cleanup_free_ char *text = xcalloc(1, size + 1);
	ssize_t n = pread(fd, text, size, 0);

	return ju_text(text, n < 0 ? 0 : (size_t)n);
}

/* input -1: the program reads nothing. */
static json_t *run_on(const char *const argv[], int input)
{
	_cleanup_close_ int out = memfd_create("stdout", MFD_CLOEXEC), errors = memfd_create("stderr", MFD_CLOEXEC);
	int status = 0, r = out < 0 || errors < 0 ? -errno : program_run_on(argv, input, out, errors, &status, NULL);

	if (r < 0) {
		_cleanup_free_ char *why = xasprintf("Cannot run %s: %s.\n", argv[0], strerror(-r));

		return ju_pack("{si,ss,ss}", "exit", NOT_RUN, "stdout", "", "stderr", why);
	}
	return ju_pack("{si,so,so}", "exit", WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), "stdout", read_output(out),
		       "stderr", read_output(errors));
}

json_t *job_run(const char *const argv[]) { return run_on(argv, -1); }

/* ROLE_NONE: the manager does not run this command. */
static enum role needed_role(const struct strlist *argv)
{
	const char *const question[] = { "cluster", ARG_TELL_ROLE, argv->v[0], argv->v[1], argv->n > 2 ? argv->v[2] : NULL, NULL };
	_cleanup_json_ json_t *told = job_run(question);
	const char *role = ju_str(told, "stdout", "");

	return streq(role, "read") ? ROLE_READ : streq(role, "admin") ? ROLE_ADMIN : ROLE_NONE;
}

struct answer job_command(const struct job *job)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	const json_t *words = ju_arr(job->arguments, "argv"), *base64 = json_object_get(job->arguments, "stdin_base64");
	_cleanup_close_ int input = -1;
	struct answer refusal = { 0 };
	enum role needed;
	json_t *result;

	while (json_is_string(json_array_get(words, argv.n)))
		strlist_add(&argv, json_string_value(json_array_get(words, argv.n)));
	if (argv.n < 2 || argv.n != json_array_size(words))
		return answer_error(400, "\"argv\" must be a list of texts: a command, its subcommand, and arguments.");
	needed = needed_role(&argv);
	if (needed == ROLE_NONE)
		return answer_error(403, "The manager does not run \"%s %s\". Run it in a shell on a node.", argv.v[0], argv.v[1]);
	if (base64)
		needed = ROLE_ADMIN;
	if (job->role < needed)
		return answer_needs_role(needed);
	if (base64)
		refusal = job_input(base64, &input);
	if (refusal.status)
		return refusal;
	if (setenv(ENV_NO_FILES, "1", 1) < 0)
		return answer_error(500, "The node has no memory left.");
	result = run_on((const char *const *)argv.v, input);
	if (ju_int(result, "exit", 0) && streq(argv.v[argv.n - 1], "--dry-run") && setenv(ENV_LACKS_OPTION, "dry-run", 1) == 0) {
		_cleanup_json_ json_t *asked = job_run((const char *const *)argv.v);

		ju_set_bool(result, "no_dry_run", ju_int(asked, "exit", 1) == 0);
	}
	return answer_ok(result);
}

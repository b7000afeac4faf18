/* roll_task JSON: what a roll does on a node.  It takes a RollTask, and prints a TaskAnswer.
 *
 * A task may come twice, also at the same time, because a new president repeats the step of the old one.  So
 * a lock lets one task run at a time, and a file says that the command has begun before it does. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/program.h"
#include "base/shapes/operations.h"

#define SEARCH_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:" PREFIX_BIN
#define RUN_FILE    PATH_ROLL "/run"
#define RUN_VERSION 1
/* A boot empties /run.  The boot id of the kernel would not change if the node is a container. */
#define BOOT_FILE   "/run/cluster/roll.boot"
#define REBOOT_FILE "/run/cluster/roll.reboot" /* the id of the roll that has ordered one */
#define FILE_BYTES  16384
#define QUOTE_BYTES 300 /* of the output of a command that has failed */

/* Each task returns 0 or a negative errno.  `said` is the text of the answer. */
typedef int task_fn(const struct roll_task *task, struct err *said);

static int read_small(const char *path, char **ret, struct err *err)
{
	size_t len;

	return file_read(path, FILE_BYTES, ret, &len, err);
}

/* ---- find ---- */

static bool is_program(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && access(path, X_OK) == 0;
}

static int find_program(const char *name, struct err *said)
{
	_cleanup_(strlist_done) struct strlist folders = { 0 };

	strlist_split(&folders, strchr(name, '/') ? "/" : SEARCH_PATH, ":");
	FOR_ALL(folder, folders) {
		_cleanup_free_ char *path = xasprintf("%s/%s", folder, name);

		if (is_program(path))
			return 0;
	}
	return err_set(said, -ENOENT, "there is no program \"%s\"; %s", name,
		       strchr(name, ' ') ? "give a line for the shell to sh -c"
					 : "correct its name, or install it on each node");
}

static int find(const struct roll_task *task, struct err *said)
{
	int r = task->command.n ? find_program(task->command.v[0], said) : 0;

	return r < 0 || !task->reboots ? r : find_program("reboot", said);
}

/* ---- run ---- */

static int store_run(const struct roll_task *task, const struct task_answer *ended, struct err *said)
{
	_cleanup_json_ json_t *json =
		ju_pack("{si,sI,so*}", "version", RUN_VERSION, "id", (json_int_t)task->id, "ended",
			ended ? task_answer_json(ended) : NULL);
	_cleanup_free_ char *text = ju_dump(json);

	return file_write(RUN_FILE, text, strlen(text), 0600, true, said);
}

/* Caller frees. */
static char *last_line(int fd)
{
	char tail[QUOTE_BYTES + 1] = "";
	off_t from = MAX(lseek(fd, 0, SEEK_END) - QUOTE_BYTES, (off_t)0);
	ssize_t n = pread(fd, tail, QUOTE_BYTES, from);

	while (n > 0 && tail[n - 1] == '\n')
		tail[--n] = '\0';
	return plain_text(strrchr(tail, '\n') ? strrchr(tail, '\n') + 1 : tail);
}

static int run_command(const struct roll_task *task, int output, struct err *said)
{
	_cleanup_free_ char *line = NULL;
	int status = 0,
	    r = program_run_on((const char *const *)task->command.v, -1, output, output, &status, said);

	if (r < 0 || status == 0)
		return r;
	line = last_line(output);
	return err_set(said, -EIO, "the command has ended with %s %d%s%s; see " PATH_ROLL_OUTPUT " there",
		       WIFEXITED(status) ? "exit code" : "signal",
		       WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), *line ? ": " : "", line);
}

static int run_first_time(const struct roll_task *task, struct err *said)
{
	_cleanup_close_ int output =
		open(PATH_ROLL_OUTPUT, O_RDWR | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600);
	int r = output < 0 ? err_set(said, -errno, "cannot write " PATH_ROLL_OUTPUT ": %s", strerror(errno))
			   : store_run(task, NULL, said);

	if (r < 0)
		return r;
	r = run_command(task, output, said);
	/* Without this note, a repeated task takes the command for interrupted, which is safe. */
	(void)store_run(task, &(struct task_answer){ .state = r < 0 ? "failed" : "done", .text = said->text },
			NULL);
	return r;
}

static int run(const struct roll_task *task, struct err *said)
{
	_cleanup_free_ char *text = NULL;
	int r = read_small(RUN_FILE, &text, NULL);
	_cleanup_json_ json_t *json = r == 0 ? json_loads(text, 0, NULL) : NULL;
	_cleanup_shape_ const struct roll_run *last = roll_run_read(json);

	if (!task->command.n)
		return err_set(said, -EINVAL, "the task has no command");
	if (r != -ENOENT && last->version != RUN_VERSION)
		return err_set(said, -EIO,
			       RUN_FILE " cannot be read, so the command may have run; delete that file");
	if (last->id != task->id)
		return run_first_time(task, said);
	if (!last->has.ended)
		return err_set(
			said, -EINTR,
			"the command was interrupted, so its work may be half done; see " PATH_ROLL_OUTPUT
			" there");
	return streq(last->ended.state, "done") ? 0 : err_set(said, -EIO, "%s", last->ended.text);
}

/* ---- boot and reboot ---- */

static int name_boot(const struct roll_task *task, struct err *said)
{
	_cleanup_free_ char *name = NULL;
	int r = read_small(BOOT_FILE, &name, said);

	if (r == -ENOENT) {
		name = xasprintf("%" PRIu64, clock_ns(CLOCK_REALTIME));
		r = file_replace(BOOT_FILE, name, said);
	}
	if (r == 0)
		text_printf(said->text, sizeof said->text, "%s", name);
	return r;
}

static bool file_says(const char *path, const char *wanted)
{
	_cleanup_free_ char *text = NULL;

	return read_small(path, &text, NULL) == 0 && streq(text, wanted);
}

static int reboot(const struct roll_task *task, struct err *said)
{
	_cleanup_free_ char *id = xasprintf("%" PRId64, task->id), *output = NULL;

	if (!file_says(BOOT_FILE, task->boot) || file_says(REBOOT_FILE, id))
		return 0;
	return program_do((const char *[]){ "reboot", NULL }, &output, said)
		       ?: file_replace(REBOOT_FILE, id, said);
}

/* ---- the program ---- */

static int run_alone(task_fn *fn, const struct roll_task *task, struct err *said)
{
	_cleanup_close_ int lock = -1;

	(void)path_mkdirs(PATH_ROLL, 0700); /* open() reports a failure */
	lock = open(PATH_ROLL, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (lock < 0 || flock(lock, LOCK_EX) < 0)
		return err_set(said, -errno, "cannot lock " PATH_ROLL ": %s", strerror(errno));
	if (setenv("PATH", SEARCH_PATH, true) < 0 || setenv("HOME", "/root", true) < 0)
		return err_set(said, -ENOMEM, "there is no memory left");
	return fn(task, said);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		task_fn *fn;
	} tasks[] = { { "find", find }, { "run", run }, { "boot", name_boot }, { "reboot", reboot } };
	_cleanup_json_ json_t *json = argc == 2 ? json_loads(argv[1], 0, NULL) : NULL, *answer = NULL;
	_cleanup_shape_ const struct roll_task *task = roll_task_read(json);
	_cleanup_free_ char *text = NULL;
	struct err said = { 0 };
	size_t i = 0;
	int r;

	while (i < ARRAY_SIZE(tasks) && !streq(tasks[i].name, task->task))
		i++;
	if (i == ARRAY_SIZE(tasks) || !task->id) {
		(void)fputs("usage: roll_task JSON; only clusterd runs it\n", stderr);
		return 2;
	}
	r = run_alone(tasks[i].fn, task, &said);
	answer = task_answer_json(
		&(struct task_answer){ .state = r < 0 ? "failed" : "done", .text = said.text });
	text = ju_dump(answer);
	return puts(text) < 0;
}

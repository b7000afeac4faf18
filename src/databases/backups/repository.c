/* Runs the programs that use the repository. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "base/file.h"
#include "base/portable.h"
#include "databases/backups/backup.h"
#include "databases/instance/dirs.h"

#define OUTPUT_MAX_BYTES (256 << 20)
#define LOGGED_BYTES	 4096
#define TICK_MS		 1000

char *repository_work_dir(const struct instance *in)
{
	return xasprintf("%s/backup", in->run_dir);
}

/* The text may have keys, and Validate may be killed.  The programs inherit the descriptor. */
static int keep_config_in_memory(struct repository *repo, const struct buf *text, struct err *err)
{
	_cleanup_close_ int fd = memfd_create("repository", 0);

	if (fd < 0 || file_write_fd(fd, text->s, text->len) < 0)
		return err_set(err, -EIO, "cannot make a file in memory: %s", strerror(errno));
	repo->config = xasprintf("/proc/self/fd/%d", fd);
	repo->config_fd = TAKE_FD(fd);
	return 0;
}

int repository_init(struct repository *repo, struct instance *in, const char *name, struct err *err)
{
	_cleanup_free_ char *work = repository_work_dir(in);
	_cleanup_(buf_done) struct buf text = { 0 };
	int r;

	*repo = (struct repository){ .in = in, .place = xstrdup(method_str(in->m, "Backup", "")) };
	r = place_parse(repo, err) ?: place_read_passphrase(repo, err) ?: instance_make_dir(in, work, 0700, err);
	r = r ?: owner_load_identity(repo, name != NULL, err);
	if (r < 0)
		return r;
	in->db->backups->add_config(repo, &text);
	ledger_add_config(repo, &text);
	if (!name)
		return keep_config_in_memory(repo, &text, err);
	r = instance_write(in, name, text.s, err);
	repo->config = r < 0 ? NULL : xasprintf("%s/%s", in->run_dir, name);
	return MIN(r, 0);
}

void repository_done(struct repository *repo)
{
	if (repo->config_fd)
		close(repo->config_fd);
	free(repo->place);
	free(repo->bucket);
	free(repo->path);
	free(repo->key_id);
	free(repo->key_secret);
	free(repo->passphrase);
	free(repo->config);
	*repo = (struct repository){ 0 };
}

/* ---- programs ---- */

/* The log of the server gets the end of the output, and err the first line that names an error. */
static int explain_failure(const struct instance *in, const char *output, size_t len, struct err *err)
{
	_cleanup_close_ int log = open(in->log_path, O_WRONLY | O_APPEND | O_CLOEXEC);
	const char *tail = output + len - MIN(len, (size_t)LOGGED_BYTES);
	const char *line = strstr(tail, "ERROR") ?: strstr(tail, "error:") ?: tail + strspn(tail, "\n");

	(void)file_write_fd(log, tail, strlen(tail)); /* err has the main part */
	return err_set(err, -EIO, "%.*s", *line ? (int)strcspn(line, "\n") : 64,
		       *line ? line : "a program has ended without a message");
}

int repository_run(struct repository *repo, const char *const argv[], char **ret_output, struct err *err)
{
	_cleanup_close_ int memory = memfd_create("output", MFD_CLOEXEC), ended = -1;
	_cleanup_free_ char *path = xasprintf("/proc/self/fd/%d", memory), *output = NULL;
	struct instance with_own_log = *repo->in;
	int status = 0, r;
	size_t len;
	pid_t pid;

	with_own_log.log_path = path;
	pid = instance_spawn(&with_own_log, argv, (const char *const[]){ "LC_ALL=C", NULL }, SIGKILL, err);
	if (pid < 0)
		return pid;
	ended = pidfd_open(pid, 0);
	while (waitpid(pid, &status, WNOHANG) == 0)
		if (poll(&(struct pollfd){ .fd = ended, .events = POLLIN }, 1, TICK_MS) == 0 && repo->tick)
			repo->tick(repo);
	r = file_read(path, OUTPUT_MAX_BYTES, &output, &len, err);
	if (r == 0 && status != 0)
		return explain_failure(repo->in, output, len, err);
	if (r == 0 && ret_output)
		*ret_output = TAKE_PTR(output);
	return r;
}

/* The user may have put links into it, but may not write the directory above. */
int repository_remove_dir(struct repository *repo, const char *dir, struct err *err)
{
	const char *const argv[] = { "/usr/bin/find", dir, "-xdev", "-mindepth", "1", "-delete", NULL };

	return access(dir, F_OK) < 0 ? 0 : repository_run(repo, argv, NULL, err) ?: dir_remove(dir, err);
}

int repository_list(struct repository *repo, struct backups *ret, struct err *err)
{
	return repo->in->db->backups->list(repo, ret, err) ?: ledger_read_trials(repo, ret, err);
}

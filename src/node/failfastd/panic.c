#include "node/failfastd/panic.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

#include "base/err.h"
#include "base/log.h"
#include "base/plain.h"
#include "base/paths.h"

#define SYSRQ_FILE "/proc/sysrq-trigger"
#define FIRST_PID_NAMESPACE 0xeffffffcu         /* its inode number: PROC_PID_INIT_INO of the kernel */

struct back_end {
	const char *name;
	int       (*init)(struct err *err);     /* may be NULL */
	void      (*fire)(void);                /* returns only if it did not work */
};

/* File scope, because node_panic() must work without any state of its caller. */
static struct {
	const struct back_end *chosen;
	int                    sysrq_fd, kmsg_fd, log_fd;
	bool                   sysrq_is_test;
	int                    go_fd, done_fd;  /* eventfds to and from the writer */
	int                    wait_ms;         /* longest wait for the reason to reach the logs */
	char                   reason[256];
	const char            *starts_path;
	bool                   is_excused;
} panic_state = { .wait_ms = PANIC_WRITE_MS, .sysrq_fd = -1, .kmsg_fd = -1, .log_fd = -1, .go_fd = -1, .done_fd = -1 };

static void fire_reboot(void)
{
	/* The kernel shuts the devices down first.  That can take seconds, and processes would go on serving meanwhile. */
	(void)kill(-1, SIGSTOP);
	/* No sync() before: another node may have taken over the disks, so no more data must be written to them. */
	(void)reboot(RB_AUTOBOOT);
}

#define NO_HURRY_MS 5000        /* in tests only this process ends, so it can wait longer until the logs are written */

static int init_log(struct err *err)
{
	(void)err;
	panic_state.wait_ms = NO_HURRY_MS;
	return 0;
}

static int init_sysrq(struct err *err)
{
	const char *path = path_state(SYSRQ_FILE);

	panic_state.sysrq_fd = open(path, O_WRONLY | O_CLOEXEC);
	if (panic_state.sysrq_fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", path, strerror(errno));
	panic_state.sysrq_is_test = !streq(path, SYSRQ_FILE);
	if (panic_state.sysrq_is_test)
		panic_state.wait_ms = NO_HURRY_MS;
	return 0;
}

static void press_sysrq(const char *key)
{
	bool written = write(panic_state.sysrq_fd, key, 1) == 1;

	if (panic_state.sysrq_is_test)
		_exit(3);               /* a plain file in a test: the next steps of node_panic() would reset the tester's machine */
	if (written)
		(void)poll(NULL, 0, 1000);      /* the kernel resets the machine a little later */
}

static void fire_sysrq(void) { press_sysrq("b"); }
static void fire_crash(void) { press_sysrq("c"); }      /* kernel.panic decides whether the machine boots again */

static void fire_log(void)
{
	_exit(3);
}

static const struct back_end back_ends[] = {
	{ "reboot", NULL, fire_reboot },
	{ "sysrq", init_sysrq, fire_sysrq },
	{ "crash", init_sysrq, fire_crash },
	{ "log", init_log, fire_log },
};

static void write_log_file(void)
{
	char line[sizeof panic_state.reason + 64];
	struct timespec now;
	struct tm tm;
	size_t n;

	clock_gettime(CLOCK_REALTIME, &now);
	gmtime_r(&now.tv_sec, &tm);
	n = strftime(line, sizeof line, "%Y-%m-%dT%H:%M:%S", &tm);
	n += (size_t)snprintf(line + n, sizeof line - n, ".%03ldZ %s\n", now.tv_nsec / 1000000, panic_state.reason);
	(void)!write(panic_state.log_fd, line, MIN(n, sizeof line - 1));        /* an error could not be reported any more */
}

static void *writer(void *arg)
{
	char line[sizeof panic_state.reason + 8];
	uint64_t one = 1;

	while (read(panic_state.go_fd, &one, sizeof one) < 0 && errno == EINTR)
		;
	(void)snprintf(line, sizeof line, "<2>%s\n", panic_state.reason);
	(void)!write(panic_state.kmsg_fd, line, strlen(line));  /* first, because the kernel log cannot hang */
	log_tagged(NULL, LOG_CRIT, "%s", panic_state.reason);
	if (panic_state.is_excused)
		(void)unlink(panic_state.starts_path);  /* as at an orderly stop.  The next write commits the journal of the file system */
	write_log_file();
	one = 1;
	(void)!write(panic_state.done_fd, &one, sizeof one);
	return NULL;
}

int start_quiet_thread(void *(*run)(void *))
{
	sigset_t all, old;
	pthread_attr_t attr;
	pthread_t thread;
	int r;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, 128 << 10);
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	r = -pthread_create(&thread, &attr, run, NULL);
	pthread_attr_destroy(&attr);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	return r;
}

/* pmfd and clusterd come here in a rejoin, too.  So a failed disk is no error, and a file that exists is opened without O_CREAT, which
 * would wait for a frozen file system. */
static int open_log(struct err *err)
{
	const int flags = O_WRONLY | O_APPEND | O_DSYNC | O_CLOEXEC;
	const char *dir = path_state(PATH_LOGS);
	_cleanup_free_ char *path = xasprintf("%s/failfast.log", dir);
	int r;

	panic_state.log_fd = open(path, flags);
	if (panic_state.log_fd >= 0 || errno == EROFS || errno == EIO)
		return 0;
	r = path_mkdirs(dir, 0755);
	if (r < 0)
		return err_set(err, r, "cannot make %s: %s", dir, strerror(-r));
	panic_state.log_fd = open(path, flags | O_CREAT, 0644);
	return panic_state.log_fd < 0 ? err_set(err, -errno, "cannot open %s: %s", path, strerror(errno)) : 0;
}

static int start_writer(struct err *err)
{
	int r = open_log(err);

	if (r < 0)
		return r;
	panic_state.kmsg_fd = open("/dev/kmsg", O_WRONLY | O_CLOEXEC);          /* may fail: some containers do not have it */
	panic_state.starts_path = path_state(PATH_STARTS);
	panic_state.go_fd = eventfd(0, EFD_CLOEXEC);
	panic_state.done_fd = eventfd(0, EFD_CLOEXEC);
	if (panic_state.go_fd < 0 || panic_state.done_fd < 0)
		return err_set(err, -errno, "cannot make an eventfd: %s", strerror(errno));
	r = start_quiet_thread(writer);
	if (r < 0)
		return err_set(err, r, "cannot start the writer: %s", strerror(-r));
	return 0;
}

/* reboot(2) first runs the notifiers of the drivers, and the kernel goes on writing to shared disks meanwhile.  But in a container it ends only
 * the container, while sysrq would reset its host. */
static const char *default_back_end(void)
{
	const char *path = path_state(SYSRQ_FILE);
	struct statfs fs;
	struct stat st;
	bool is_machine = stat("/proc/self/ns/pid", &st) == 0 && st.st_ino == FIRST_PID_NAMESPACE;

	return is_machine && access(path, W_OK) == 0 && statfs(path, &fs) == 0 && fs.f_type == PROC_SUPER_MAGIC ? "sysrq" : "reboot";
}

int node_panic_init(const char *name, struct err *err)
{
	if (!name || !*name)
		name = default_back_end();
	for (size_t i = 0; i < ARRAY_SIZE(back_ends); i++)
		if (streq(back_ends[i].name, name))
			panic_state.chosen = &back_ends[i];
	if (!panic_state.chosen)
		return err_set(err, -EINVAL, "PARHELION_PANIC must be reboot, sysrq, crash or log, not \"%s\"", name);
	if (panic_state.chosen->init) {
		int r = panic_state.chosen->init(err);

		if (r < 0)
			return r;
	}
	return start_writer(err);
}

void node_panic_excuse(void) { panic_state.is_excused = true; }

[[noreturn]] void node_panic(const char *reason)
{
	struct pollfd done = { .fd = panic_state.done_fd, .events = POLLIN };
	uint64_t one = 1;

	plain_copy(panic_state.reason, sizeof panic_state.reason, reason);
	(void)!write(panic_state.go_fd, &one, sizeof one);
	(void)poll(&done, 1, panic_state.wait_ms);
	if (panic_state.chosen)
		panic_state.chosen->fire();
	fire_reboot();
	(void)kill(-1, SIGKILL);                /* the reboot has failed: at least stop all services */
	_exit(3);
}

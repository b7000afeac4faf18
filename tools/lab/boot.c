/* Starts a node or the switch.
 *
 *   clusterlab ── labnode boot ──fork── keeper ──fork── pid 1 of the node ── all processes of the node
 *                 returns when          outside, waits   new namespaces and
 *                 the node is ready     and records      root file system, then
 *                                       the end          reaps dead processes
 *
 * Invariants:
 *  1. A node never outlives its keeper (PDEATHSIG), and its processes never outlive pid 1 (the kernel kills the rest of a pid
 *     namespace).  So it is enough to kill the keeper or pid 1.
 *  2. Only pid 1 holds the write end of the life line, a pipe.  The kernel closes it while pid 1 exits, before it kills the other
 *     processes.  So the keeper can disable the switch ports before the sockets close.  A panic sends no FIN, as on a real machine.
 *     disk.c watches the same pipe.
 *  3. The state file says "up" only when the root file system is complete, and always says how the node ended.  It is replaced by
 *     rename, and the keeper exits only after that.  So to wait for the end of a node, wait for the end of its keeper. */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <linux/fs.h> /* must follow <sys/mount.h> before glibc 2.36 */

#include "base/macros.h"
#include "labnode.h"

#define LIST_MAX 32

struct list {
	size_t count;
	char *item[LIST_MAX];
};

struct boot {
	const char *host;   /* host name of the node */
	const char *state;  /* state file, written by the keeper */
	const char *cgroup; /* the cgroup directory of the node; "-" if the host has no cgroup2 */
	const char *keeper_cgroup;
	const char *switch_pid;
	const char *sync;     /* "no": the overlays ignore syncs */
	const char *system_disk, *power_line; /* see clusterlab_system_disk.py; "-": none */
	struct list overlays; /* LOWER:BASE, the root file system first; BASE contains upper and work */
	struct list binds;    /* SOURCE:DIRECTORY */
	struct list readonly_binds;
	struct list hidden; /* device-like files that the node must not open */
	struct list port_indices;
	struct ports ports;
	int life_line;	 /* see invariant 2 */
	char *root;	 /* mount point of the new root file system during its creation */
	char *arguments; /* the whole argument area from argv[1] on; the strings above point into it */
	size_t arguments_size;
};

static char *concat(const char *a, const char *b)
{
	char *s;

	if (asprintf(&s, "%s%s", a, b) < 0)
		die_errno("path");
	return s;
}

static void list_add(struct list *list, char *item)
{
	if (list->count == LIST_MAX)
		die("more than %d mounts of one kind", LIST_MAX);
	list->item[list->count++] = item;
}

/* The arguments are pairs NAME VALUE.  Only clusterlab calls this. */
static void parse(struct boot *boot, int argc, char **argv)
{
	const struct {
		const char *name;
		const char **text;
		struct list *list;
	} options[] = {
		{"host", &boot->host, NULL},
		{"state", &boot->state, NULL},
		{"cgroup", &boot->cgroup, NULL},
		{"keeper-cgroup", &boot->keeper_cgroup, NULL},
		{"switch", &boot->switch_pid, NULL},
		{"sync", &boot->sync, NULL},
		{"system-disk", &boot->system_disk, NULL},
		{"power-line", &boot->power_line, NULL},
		{"port", NULL, &boot->port_indices},
		{"overlay", NULL, &boot->overlays},
		{"bind", NULL, &boot->binds},
		{"bind-ro", NULL, &boot->readonly_binds},
		{"hide", NULL, &boot->hidden},
	};

	for (int i = 1; i + 1 < argc; i += 2)
		for (size_t k = 0; k < ARRAY_SIZE(options); k++) {
			if (!streq(argv[i], options[k].name))
				continue;
			if (options[k].list)
				list_add(options[k].list, argv[i + 1]);
			else
				*options[k].text = argv[i + 1];
		}
	for (size_t k = 0; k < ARRAY_SIZE(options); k++)
		if (options[k].text && !*options[k].text)
			die("labnode boot: no %s given", options[k].name);
	if (boot->overlays.count == 0)
		die("labnode boot: no overlay for the root given");
	for (size_t i = 0; i < MIN(boot->port_indices.count, (size_t)PORTS_MAX); i++)
		boot->ports.ifindex[boot->ports.count++] = atoi(boot->port_indices.item[i]);
}

/* ---- the root file system of a node, created by its pid 1 ---- */

static void must_mount(const char *source, const char *target, const char *type, unsigned long flags, const char *data)
{
	if (mount(source, target, type, flags, data) < 0)
		die_errno("cannot mount %s at %s", type ? type : source, target);
}

static void make_dirs(char *path)
{
	for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		(void)mkdir(path, 0755); /* an error is ignored: then the mount that follows fails */
		*slash = '/';
	}
	(void)mkdir(path, 0755);
}

/* Splits "A:B" in place. */
static char *after_colon(char *text)
{
	char *colon = strchr(text, ':');

	if (!colon)
		die("'%s': missing colon", text);
	*colon = '\0';
	return colon + 1;
}

static void mount_overlay(const struct boot *boot, const char *lower, const char *base, const char *target)
{
	_cleanup_free_ char *options = NULL;

	if (asprintf(&options, "lowerdir=%s,upperdir=%s/upper,workdir=%s/work%s", lower, base, base,
		     streq(boot->sync, "no") ? ",volatile" : "") < 0)
		die_errno("overlay options");
	if (mount("overlay", target, "overlay", 0, options) < 0)
		die_errno("cannot create a private disk over %s: the file system of %s must support the upper layer of an overlay "
			  "(ext4, xfs, btrfs, tmpfs); mount one at /var/lib/clusterlab",
			  lower, base);
}

static void mount_overlays(struct boot *boot)
{
	for (size_t i = 0; i < boot->overlays.count; i++) {
		char *lower = boot->overlays.item[i], *base = after_colon(lower);

		if (i == 0) {
			boot->root = concat(base, "/root");
			make_dirs(boot->root);
			mount_overlay(boot, lower, base, boot->root);
		} else {
			_cleanup_free_ char *target = concat(boot->root, lower);
			mount_overlay(boot, lower, base, target);
		}
	}
}

static void mount_at(const struct boot *boot, const char *dir, const char *source, const char *type,
		     unsigned long flags, const char *data)
{
	_cleanup_free_ char *target = concat(boot->root, dir);

	must_mount(source, target, type, flags, data);
}

static void mount_kernel_interfaces(const struct boot *boot)
{
	_cleanup_free_ char *dev = concat(boot->root, "/dev"), *bpf = concat(boot->root, "/sys/fs/bpf");

	devices_make(dev);
	mount_at(boot, "/proc", "proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
	/* A new sysfs shows the network devices of this namespace, and hides the cgroup mounts of the host. */
	mount_at(boot, "/sys", "sysfs", "sysfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
	(void)mount("bpf", bpf, "bpf", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=700"); /* some kernels do not support it */
	/* In its cgroup namespace, the node sees its own subtree as the whole hierarchy. */
	if (!streq(boot->cgroup, "-"))
		mount_at(boot, "/sys/fs/cgroup", "cgroup2", "cgroup2", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
}

static void mount_volatile_dirs(const struct boot *boot)
{
	_cleanup_free_ char *lock = concat(boot->root, "/run/lock");

	mount_at(boot, "/run", "tmpfs", "tmpfs", MS_NOSUID | MS_NODEV, "mode=755");
	mount_at(boot, "/tmp", "tmpfs", "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777");
	(void)mkdir(lock, 0755);
	(void)chmod(lock, 01777);
}

static void mount_binds(const struct boot *boot, const struct list *binds, unsigned long extra)
{
	for (size_t i = 0; i < binds->count; i++) {
		char *source = binds->item[i];
		_cleanup_free_ char *target = concat(boot->root, after_colon(source));

		make_dirs(target);
		must_mount(source, target, NULL, MS_BIND | MS_REC, NULL);
		if (extra)
			must_mount(source, target, NULL, MS_BIND | MS_REMOUNT | extra, NULL);
	}
}

/* Covers files that could harm the host with a device that has no driver: opening it fails with ENXIO. */
static void hide_files(const struct boot *boot)
{
	_cleanup_free_ char *nothing = concat(boot->root, "/run/.nothing");

	if (mknod(nothing, S_IFCHR, makedev(0, 0)) < 0)
		die_errno("mknod %s", nothing);
	for (size_t i = 0; i < boot->hidden.count; i++)
		mount_at(boot, boot->hidden.item[i], nothing, NULL, MS_BIND, NULL);
	(void)unlink(nothing);
}

static void change_root(const struct boot *boot)
{
	/* pivot_root with the same directory twice mounts the old root below the new one.  Then it can be unmounted (pivot_root(2)). */
	if (chdir(boot->root) < 0 || syscall(SYS_pivot_root, ".", ".") < 0 || umount2(".", MNT_DETACH) < 0 ||
	    chdir("/") < 0)
		die_errno("cannot enter the new root %s", boot->root);
}

static void set_sysctl(const char *name, const char *value)
{
	_cleanup_free_ char *path = concat("/proc/sys/net/", name);
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);

	if (fd >= 0) /* some do not exist in a kernel without IPv6 */
		(void)!write(fd, value, strlen(value));
}

static void set_sysctls(void)
{
	static const char *const off[] = {
		"ipv4/conf/all/rp_filter",	"ipv4/conf/default/rp_filter",
		"ipv4/ip_nonlocal_bind",	"ipv6/conf/all/accept_dad",
		"ipv6/conf/default/accept_dad", "ipv6/conf/all/accept_ra",
		"ipv6/conf/default/accept_ra",	"ipv6/conf/default/router_solicitations",
	};

	for (size_t i = 0; i < ARRAY_SIZE(off); i++)
		set_sysctl(off[i], "0");
}

/* The cgroup of the process that creates a cgroup namespace becomes its root.  So first enter the top cgroup, create the namespace, then
* move to "init".  In cgroup2, a cgroup whose children have controllers must not contain processes, so the top stays empty. */
static void enter_namespaces(const struct boot *boot)
{
	bool has_cgroup = !streq(boot->cgroup, "-");
	_cleanup_free_ char *init = concat(boot->cgroup, "/init");
	_cleanup_close_ int top_fd = cgroup_open(boot->cgroup);
	_cleanup_close_ int init_fd = has_cgroup ? cgroup_open(init) : -1;

	cgroup_join(top_fd);
	if (unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWIPC | (has_cgroup ? CLONE_NEWCGROUP : 0)) < 0)
		die_errno("cannot create namespaces; clusterlab needs root and a kernel with namespaces");
	cgroup_join(init_fd);
}

static void make_machine(struct boot *boot)
{
	enter_namespaces(boot);
	must_mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL);
	mount_overlays(boot);
	mount_kernel_interfaces(boot);
	mount_volatile_dirs(boot);
	mount_binds(boot, &boot->binds, 0);
	mount_binds(boot, &boot->readonly_binds, MS_RDONLY);
	hide_files(boot);
	change_root(boot);
	set_sysctls();
	if (sethostname(boot->host, strlen(boot->host)) < 0)
		die_errno("sethostname");
}

/* ---- pid 1 ---- */

#define OFF_AGAIN_MS 500 /* a daemon may refuse to end while another one needs it */
#define OFF_TRIES    10

static bool reap(void)
{
	pid_t pid;

	while ((pid = waitpid(-1, NULL, WNOHANG)) > 0)
		;
	return pid < 0; /* no process is left, because all processes of the node descend from pid 1 */
}

/* An orderly power-off: sends SIGTERM to all processes, repeatedly, and SIGKILL to those that do not end.  Then it unmounts all file
 * systems: their data must be on the shared disks before this process ends, because disk.c takes its end for a power cut. */
[[noreturn]] static void power_off(const sigset_t *signals, int system_disk)
{
	const struct timespec again = {.tv_nsec = OFF_AGAIN_MS * 1000000L};
	bool alone = false;

	for (int i = 0; i < OFF_TRIES && !alone; i++) {
		(void)kill(-1, SIGTERM);
		do
			alone = reap();
		while (!alone && sigtimedwait(signals, NULL, &again) > 0);
	}
	(void)kill(-1, SIGKILL);
	while (wait(NULL) > 0)
		;
	if (system_disk >= 0)
		(void)syncfs(system_disk);
	(void)umount2("/", MNT_DETACH);
	_exit(0);
}

/* SIGTERM is the power button.  It must be blocked, otherwise the kernel drops SIGTERM from processes of the node to pid 1. */
[[noreturn]] static void reap_forever(int system_disk)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, SIGCHLD);
	sigaddset(&signals, SIGTERM);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	for (;;) {
		(void)reap();
		if (sigwaitinfo(&signals, NULL) == SIGTERM)
			power_off(&signals, system_disk);
	}
}

/* ps inside the node must show only the name, without paths of the host. */
static void hide_arguments(const struct boot *boot)
{
	memset(boot->arguments, 0, boot->arguments_size);
}

[[noreturn]] static void be_pid_1(struct boot *boot, int life_line, int system_disk)
{
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (system_disk >= 0 && open(boot->power_line, O_WRONLY | O_NONBLOCK | O_CLOEXEC) < 0) /* stays open */
		die_errno("%s", boot->power_line);
	make_machine(boot);
	hide_arguments(boot);
	stdio_to_null();
	if (write(life_line, "R", 1) != 1)
		_exit(1);
	reap_forever(system_disk);
}

/* ---- the keeper ---- */

/* The signal that ended pid 1 shows the reason; see reboot(2), "Behavior inside PID namespaces". */
static const char *ending(int status)
{
	int signum = WIFSIGNALED(status) ? WTERMSIG(status) : 0;

	if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
		return "off";
	if (signum == SIGKILL)
		return "crashed";
	return signum == SIGHUP || signum == SIGINT ? "panicked" : "exited";
}

static void record(const struct boot *boot, const char *state, pid_t pid, int status)
{
	_cleanup_free_ char *temporary = concat(boot->state, ".new");
	struct timespec wall;
	FILE *f = fopen(temporary, "we");

	if (!f)
		die_errno("%s", temporary);
	clock_gettime(CLOCK_REALTIME, &wall);
	fprintf(f, "{\"state\": \"%s\", \"pid\": %d, \"keeper\": %d, ", state, (int)pid, (int)getpid());
	fprintf(f, "\"life_line\": \"/proc/%d/fd/%d\", ", (int)getpid(), boot->life_line);
	fprintf(f, "\"signal\": %d, ", WIFSIGNALED(status) ? WTERMSIG(status) : 0);
	fprintf(f, "\"mono_ns\": %lld, \"wall\": %lld.%03ld}\n", now_ns(), (long long)wall.tv_sec,
		wall.tv_nsec / 1000000);
	if (fclose(f) != 0 || rename(temporary, boot->state) < 0)
		die_errno("%s", boot->state);
}

/* The keeper must run before the processes of a dying node, otherwise their sockets send FIN. */
static void be_urgent(void)
{
	struct sched_param param = {.sched_priority = sched_get_priority_min(SCHED_FIFO)};

	(void)sched_setscheduler(0, SCHED_FIFO, &param); /* if this fails, a FIN may be sent after a panic */
}

static int open_mounts(pid_t pid)
{
	_cleanup_free_ char *path = NULL;
	int fd;

	if (asprintf(&path, "/proc/%d/ns/mnt", (int)pid) < 0)
		die_errno("path");
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		die_errno("%s", path);
	return fd;
}

/* Waits until pid 1 has closed the FIFO that powers the system disk.  An earlier unmount would write unsynced data to that disk. */
static void wait_power_off(const struct boot *boot)
{
	_cleanup_close_ int line = open(boot->power_line, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char byte;

	if (line < 0 || fcntl(line, F_SETFL, 0) < 0)
		return; /* the lab's directory was removed, with the FIFO */
	while (read(line, &byte, 1) < 0 && errno == EINTR)
		;
}

[[noreturn]] static void keep(struct boot *boot, int ready)
{
	_cleanup_close_ int cgroup = cgroup_open(boot->keeper_cgroup);
	int system_disk = streq(boot->system_disk, "-") ? -1 : open(boot->system_disk, O_RDONLY | O_CLOEXEC);
	int life_line[2], mounts, status = 0;
	pid_t pid;
	char byte;

	setsid();
	cgroup_join(cgroup);
	ports_open(&boot->ports, parse_pid(boot->switch_pid));
	if (pipe2(life_line, O_CLOEXEC) < 0 || unshare(CLONE_NEWPID) < 0)
		die_errno("cannot create a pid namespace");
	pid = fork();
	if (pid < 0)
		die_errno("fork");
	if (pid == 0) {
		close(life_line[0]);
		close(ready);
		be_pid_1(boot, life_line[1], system_disk);
	}
	close(life_line[1]);
	boot->life_line = life_line[0];
	if (read(life_line[0], &byte, 1) != 1)
		_exit(1); /* pid 1 has printed the reason */
	/* If pid 1 is the only process, the kernel would unmount its file systems, and write all data, before it closes the life line. */
	mounts = open_mounts(pid);
	record(boot, "up", pid, 0);
	stdio_to_null();
	be_urgent();
	if (write(ready, "R", 1) != 1)
		_exit(1);
	close(ready);

	while (read(life_line[0], &byte, 1) < 0 && errno == EINTR)
		;
	ports_disable(&boot->ports);
	if (system_disk >= 0) {
		cgroup_kill(boot->cgroup);
		wait_power_off(boot);
		(void)ioctl(system_disk, FITHAW, 0); /* a process that waits for a frozen file system cannot die */
	}
	close(mounts);
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	ports_delete(&boot->ports);
	cgroup_kill(boot->cgroup); /* also a process that is not in the pid namespace yet, because it is just entering the node */
	record(boot, ending(status), pid, status);
	_exit(0);
}

/* When this process exits, clusterlab knows that the new process is ready.  Until then it also holds the inherited lock of clusterlab.  So
* if clusterlab is killed, the next one waits until the change is complete. */
int wait_ready(int fd)
{
	char byte;

	return read(fd, &byte, 1) == 1 ? 0 : 1;
}

/* Forks the long-lived process.  It keeps only stderr, until it is ready, and its end of the pipe. */
pid_t fork_keeper(int *ret_ready)
{
	int pipe_fd[2];
	pid_t pid;

	if (pipe2(pipe_fd, O_CLOEXEC) < 0)
		die_errno("pipe");
	pid = fork();
	if (pid < 0)
		die_errno("fork");
	*ret_ready = pid == 0 ? pipe_fd[1] : pipe_fd[0];
	close(pid == 0 ? pipe_fd[0] : pipe_fd[1]);
	if (pid == 0) {
		*ret_ready = dup2(*ret_ready, STDERR_FILENO + 1);
		(void)fcntl(*ret_ready, F_SETFD, FD_CLOEXEC);
		closefrom(STDERR_FILENO + 2);
	}
	return pid;
}

int verb_boot(int argc, char **argv)
{
	struct boot boot = {0};
	int ready;

	boot.arguments = argv[0];
	boot.arguments_size = (size_t)(argv[argc - 1] + strlen(argv[argc - 1]) - argv[0]);
	parse(&boot, argc, argv);
	if (fork_keeper(&ready) == 0)
		keep(&boot, ready);
	return wait_ready(ready);
}

/* ---- the switch: a process that holds a network namespace ---- */

[[noreturn]] static void hold_switch(const char *cgroup, long long delay_ns, int ready)
{
	int fd = cgroup_open(cgroup), tun;

	setsid();
	cgroup_join(fd);
	if (unshare(CLONE_NEWNET) < 0)
		die_errno("cannot create a network namespace; clusterlab needs root");
	tun = delay_ns ? distance_open() : -1;
	dprintf(STDOUT_FILENO, "%d\n", (int)getpid());
	stdio_to_null();
	if (write(ready, "R", 1) != 1)
		_exit(1);
	close(ready);
	if (delay_ns)
		distance_relay(tun, delay_ns);
	for (;;)
		pause();
}

int verb_switch(int argc, char **argv)
{
	int ready;

	if (fork_keeper(&ready) == 0)
		hold_switch(argv[1], argc > 2 ? strtoll(argv[2], NULL, 10) : 0, ready);
	return wait_ready(ready);
}

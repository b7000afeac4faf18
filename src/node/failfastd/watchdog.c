#include "node/failfastd/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/err.h"
#include "base/log.h"
#include "node/failfastd/feeding.h"

#define DEFAULT_DEVICE      "/dev/watchdog"
#define DEFAULT_NOWAYOUT    "/sys/class/watchdog/watchdog0/nowayout"
#define FIRST_PID_NAMESPACE 0xeffffffcu         /* its inode number: PROC_PID_INIT_INO of the kernel */
#define NS_PER_S            1000000000ull

static void feed(struct watchdog *dog)
{
	dog->fed_ns = clock_ns(CLOCK_MONOTONIC_RAW);
	(void)!write(dog->fd, "\0", 1);         /* if it fails, the watchdog resets the machine, as it should */
}

/* iTCO resets the machine only when its time-out has passed twice, and its driver hides that only for the oldest chips.  Other drivers, such as
 * wdat_wdt, may hide the same chip.  So only these are believed. */
static bool may_count_twice(int fd)
{
	static const char *const exact[] = { "i6300ESB timer", "Software Watchdog" };
	struct watchdog_info info = { 0 };

	if (ioctl(fd, WDIOC_GETSUPPORT, &info) < 0)
		return false;                   /* not a driver of the kernel: only the administrator knows the time-out */
	info.identity[sizeof info.identity - 1] = '\0';
	return !IS_ONE_OF((const char *)info.identity, exact);
}

/* Returns the time-out that the driver has.  It may refuse short ones. */
static int set_timeout(int fd, int least_s, int timeout_s)
{
	int seconds;

	for (int wanted_s = least_s; wanted_s <= MAX(timeout_s, WATCHDOG_DEFAULT_S); wanted_s++) {
		seconds = wanted_s;
		if (ioctl(fd, WDIOC_SETTIMEOUT, &seconds) == 0)
			return seconds;
	}
	return ioctl(fd, WDIOC_GETTIMEOUT, &seconds) == 0 ? seconds : timeout_s;        /* fixed and unknown: use that of the administrator */
}

static int open_device(struct watchdog *dog, const char *device, int timeout_s, struct err *err)
{
	int fd = open(device, O_WRONLY | O_CLOEXEC), counts, seconds;

	if (fd < 0)
		return err_set(err, -errno, "cannot open the watchdog %s: %s", device, strerror(errno));
	counts = may_count_twice(fd) ? 2 : 1;
	seconds = set_timeout(fd, timeout_s - (counts == 2 ? timeout_s / 2 : 0), timeout_s);
	seconds = MAX(seconds, 1);
	*dog = (struct watchdog) { .fd = fd, .timeout_s = (unsigned)(seconds * counts), .twice = counts == 2 };
	feed(dog);
	log_info("the watchdog %s has a time-out of %d s%s", device, seconds, dog->twice ? ", and may fire only after twice that time" : "");
	return 0;
}

/* A container, a simulated machine or a test must not reset its host.  Some containers share the process ids of the host. */
static bool is_whole_machine(void)
{
	static const char *const marks[] = { "/run/systemd/container", "/run/.containerenv", "/.dockerenv" };
	struct stat st;

	for (size_t i = 0; i < ARRAY_SIZE(marks); i++)
		if (access(marks[i], F_OK) == 0)
			return false;
	return !getenv("PARHELION_ROOT") && stat("/proc/self/ns/pid", &st) == 0 && st.st_ino == FIRST_PID_NAMESPACE;
}

static bool default_cannot_be_stopped(void)
{
	_cleanup_close_ int fd = open(DEFAULT_NOWAYOUT, O_RDONLY | O_CLOEXEC);
	char value = '0';

	return fd >= 0 && read(fd, &value, 1) == 1 && value == '1';
}

static void open_default(struct watchdog *dog, int timeout_s)
{
	struct err err = { 0 };
	int r;

	if (!is_whole_machine())
		return;
	if (default_cannot_be_stopped()) {
		log_warn("the watchdog " DEFAULT_DEVICE " is not used: it has nowayout, so it would reset the machine after each stop of the "
			 "cluster software. To use it anyway, set PARHELION_WATCHDOG=" DEFAULT_DEVICE " in /etc/default/parhelion");
		return;
	}
	r = open_device(dog, DEFAULT_DEVICE, timeout_s, &err);
	if (r == -EBUSY)
		log_warn("%s; this node runs without one. Another program has it: see RuntimeWatchdogSec of systemd", err.text);
	else if (r < 0 && r != -ENOENT && r != -ENODEV)
		log_warn("%s; this node runs without one", err.text);
}

int watchdog_open(struct watchdog *dog, const char *device, int timeout_s, struct err *err)
{
	*dog = (struct watchdog) { .fd = -1 };
	if (device)
		return streq(device, "none") ? 0 : open_device(dog, device, timeout_s, err);
	open_default(dog, timeout_s);
	return 0;
}

uint32_t watchdog_lead_ms(const struct watchdog *dog)
{
	return dog->fd < 0 ? 0 : (uint32_t)(feeding_lead_ns(dog->timeout_s * NS_PER_S, dog->twice) / 1000000);
}

uint64_t watchdog_feed(struct watchdog *dog, uint64_t lease_end_ns, uint64_t deadline_ns)
{
	struct feeding feeding = { dog->timeout_s * NS_PER_S / (dog->twice ? 2 : 1), dog->fed_ns, lease_end_ns, deadline_ns, dog->twice };
	uint64_t now, due, panic;

	if (dog->fd < 0)
		return 0;
	now = clock_ns(CLOCK_MONOTONIC_RAW);
	due = feeding_due_ns(&feeding, now);
	if (due && due <= now) {
		feed(dog);
		feeding.fed_ns = dog->fed_ns;
		due = feeding_due_ns(&feeding, now);
	}
	panic = feeding_panic_ns(&feeding);
	dog->about_to_fire = panic && panic <= now;
	return due ? due : panic;
}

void watchdog_disarm(struct watchdog *dog)
{
	if (dog->fd < 0)
		return;
	(void)!write(dog->fd, "V", 1);          /* if it fails, the watchdog resets the machine */
	close(dog->fd);
	dog->fd = -1;
}

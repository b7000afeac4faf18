#include "node/failfastd/parking.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>

#include "base/clock.h"

/* The kernel has no raw clock for eBPF, and NTP may slow CLOCK_BOOTTIME down by a tenth.  So the gate gets
 * a tenth less than the rest of the lease.  Each beat sets it again. */
#define SLEW_DIVISOR 10

/* ---- start and end ---- */

/* The file stays when failfastd ends, because other processes have it mapped. */
static int open_clock(struct parking *p, struct err *err)
{
	_cleanup_close_ int fd = open(SERVICE_CLOCK_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
	void *mapped = MAP_FAILED;

	if (fd >= 0 && (errno = posix_fallocate(fd, 0, sizeof *p->clock)) == 0)
		mapped = mmap(NULL, sizeof *p->clock, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (mapped == MAP_FAILED)
		return err_set(err, -errno, "cannot map " SERVICE_CLOCK_FILE ": %s", strerror(errno));
	p->clock = mapped;
	return 0;
}

int parking_open(struct parking *p, struct err *err)
{
	static struct gate_page own_page;
	static struct service_clock own_clock;
	struct err why = { 0 };
	int r;

	*p = (struct parking){
		.page = &own_page, .clock = &own_clock, .freezer_fd = -1, .closes_ns = GATE_OPEN
	};
	if (!gate_is_allowed()) {
		gate_page_set_gap(p->page, GATE_GAP_KERNEL, "PARHELION_ROOT is set");
		return 0;
	}
	r = gate_page_create(&p->page, err);
	if (r == 0)
		r = open_clock(p, err);
	if (r < 0)
		return r;
	gate_page_set_gap(p->page, GATE_GAP_CGROUP, "pmfd has not given failfastd a cgroup to freeze");
	if (gate_load(&p->gate, p->page, &why) < 0)
		gate_page_set_gap(p->page, GATE_GAP_KERNEL, why.text);
	return 0;
}

void parking_close(struct parking *p)
{
	(void)parking_run_until(p, 0); /* no service runs any more */
	if (gate_is_allowed())
		gate_page_remove();
}

bool parking_works(const struct parking *p, char why[GATE_WHY_MAX])
{
	return !gate_page_has_gap(p->page, why);
}

/* ---- the gate ---- */

bool parking_is_closed(const struct parking *p)
{
	return p->closes_ns <= clock_ns(CLOCK_BOOTTIME);
}

static void close_gate(struct parking *p)
{
	uint64_t now_ns = clock_ns(CLOCK_MONOTONIC);

	p->closes_ns = 0;
	gate_close_at(&p->gate, 0);
	service_clock_run_until(p->clock, now_ns, now_ns);
	atomic_store(&p->page->closed, true);
}

/* The raw clock is read last.  So a pause between the clocks only makes the gate close earlier. */
static void open_gate(struct parking *p, uint64_t until_ns)
{
	uint64_t boot_ns = clock_ns(CLOCK_BOOTTIME), now_ns = clock_ns(CLOCK_MONOTONIC);
	uint64_t raw_ns = clock_ns(CLOCK_MONOTONIC_RAW), left_ns = until_ns > raw_ns ? until_ns - raw_ns : 0;

	if (until_ns && !left_ns) {
		close_gate(p);
		return;
	}
	left_ns -= left_ns / SLEW_DIVISOR;
	p->openings += p->closes_ns <= boot_ns;
	p->closes_ns = until_ns ? boot_ns + left_ns : GATE_OPEN;
	atomic_store(&p->page->closed, false);
	service_clock_run_until(p->clock, now_ns, until_ns ? now_ns + left_ns : 0);
	gate_close_at(&p->gate, p->closes_ns);
}

void parking_slam(struct parking *p)
{
	if (p->closes_ns != GATE_OPEN)
		close_gate(p);
}

/* ---- the freezer ---- */

/* ENODEV: pmfd has removed the cgroup, so it had no processes. */
static int write_freezer(const struct parking *p)
{
	if (p->freezer_fd < 0 || write(p->freezer_fd, p->frozen ? "1" : "0", 1) == 1)
		return 0;
	return errno == ENODEV ? 0 : -errno;
}

static int set_frozen(struct parking *p, bool frozen)
{
	if (p->frozen == frozen)
		return 0;
	p->frozen = frozen;
	return write_freezer(p);
}

int parking_set_freezer(struct parking *p, int fd)
{
	closep(&p->freezer_fd);
	p->freezer_fd = fd;
	gate_page_set_gap(p->page, GATE_GAP_CGROUP, NULL);
	return p->frozen ? write_freezer(p) : 0;
}

/* ---- both ---- */

int parking_run_until(struct parking *p, uint64_t until_ns)
{
	if (p->for_good)
		return 0;
	open_gate(p, until_ns);
	return p->closes_ns ? set_frozen(p, false) : 0;
}

int parking_park(struct parking *p)
{
	close_gate(p);
	return set_frozen(p, true);
}

int parking_hold(struct parking *p)
{
	p->for_good = true;
	atomic_store(&p->page->for_good, true);
	return parking_park(p);
}

void parking_release(struct parking *p)
{
	p->for_good = false;
	atomic_store(&p->page->for_good, false);
}

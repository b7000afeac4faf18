#include "node/failfastd/parking.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/clock.h"

/* The kernel has no raw clock for eBPF, and NTP may slow CLOCK_BOOTTIME down by a tenth.  So the gate gets
 * a tenth less than the rest of the lease.  Each beat sets it again. */
#define SLEW_DIVISOR 10

/* ---- start and end ---- */

int parking_open(struct parking *p, struct err *err)
{
	static struct gate_page own_page;
	static struct service_clock own_clock;
	struct err why = { 0 };
	int r;

	*p = (struct parking){ .page = &own_page, .clock = &own_clock, .closes_ns = GATE_OPEN };
	if (!gate_is_allowed()) {
		gate_page_set_gap(p->page, GATE_GAP_KERNEL, "PARHELION_ROOT is set");
		return 0;
	}
	r = gate_page_create(&p->page, err);
	if (r < 0)
		return r;
	p->clock = service_clock_own();
	if (!p->clock)
		return err_set(err, -errno, "cannot map " SERVICE_CLOCK_FILE ": %s", strerror(errno));
	p->page->freezers_max = PARKING_FREEZERS_MAX;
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

/* ENODEV: the cgroup was removed, so it had no processes. */
static int write_freezer(int fd, bool frozen)
{
	return write(fd, frozen ? "1" : "0", 1) == 1 || errno == ENODEV ? 0 : -errno;
}

static int set_frozen(struct parking *p, bool frozen)
{
	int r = 0;

	if (p->frozen == frozen)
		return 0;
	p->frozen = frozen;
	for (size_t i = 0; r == 0 && i < p->freezer_count; i++)
		r = write_freezer(p->freezers[i], frozen);
	return r;
}

static bool is_same_file(int a, int b)
{
	struct stat one, other;

	return fstat(a, &one) == 0 && fstat(b, &other) == 0 && one.st_ino == other.st_ino;
}

/* Closes the freezer of the same cgroup as fd, and those of cgroups that were removed. */
static int drop_freezers(struct parking *p, int fd, bool thaw)
{
	int r = 0;

	for (size_t i = p->freezer_count; i-- > 0;) {
		int old = p->freezers[i];
		char state;

		if (!is_same_file(old, fd) && (pread(old, &state, 1, 0) >= 0 || errno != ENODEV))
			continue;
		if (thaw && r == 0)
			r = write_freezer(old, false);
		close(old);
		p->freezers[i] = p->freezers[--p->freezer_count];
	}
	return r;
}

int parking_set_freezer(struct parking *p, int fd)
{
	bool is_taken_back = (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY;
	int r = drop_freezers(p, fd, is_taken_back && p->frozen);

	if (is_taken_back) {
		close(fd);
		return r;
	}
	if (p->freezer_count == PARKING_FREEZERS_MAX) { /* pmfd counts, too, so this is a fault */
		close(fd);
		gate_page_set_gap(p->page, GATE_GAP_KERNEL, "failfastd has too many cgroups to freeze");
		return 0;
	}
	p->freezers[p->freezer_count++] = fd;
	gate_page_set_gap(p->page, GATE_GAP_CGROUP, NULL);
	return p->frozen ? write_freezer(fd, true) : 0;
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

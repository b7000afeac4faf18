/* Parks this node and lets it go on: sets the gate and the clock of the services, and freezes the services.
 * src/core/lease decides.  After parking_open() nothing here allocates memory. */
#pragma once
#include "base/service_clock.h"
#include "network/gate/gate.h"

#define PARKING_FREEZERS_MAX 256

struct parking {
	struct gate gate;
	struct gate_page *page;
	struct service_clock *clock;
	int freezers[PARKING_FREEZERS_MAX]; /* cgroup.freeze of each cgroup with services */
	size_t freezer_count;
	uint64_t closes_ns; /* what the gate has; CLOCK_BOOTTIME */
	uint64_t openings;  /* how often the gate was closed and has opened again */
	bool frozen;
	bool for_good; /* the node stays parked, whatever the lease says */
};

/* A node that cannot park is no error: parking_works() gives the reason. */
int parking_open(struct parking *parking, struct err *err);
void parking_close(struct parking *parking); /* before an orderly exit */
/* False: the node cannot park, and `why` has the reason. */
bool parking_works(const struct parking *parking, char why[GATE_WHY_MAX]);
bool parking_is_closed(const struct parking *parking); /* the gate, by its clock */

/* The next functions return the negative errno of the freezer.  Then the node must panic. */

/* Takes over fd.  It replaces an earlier one of the same cgroup.  If it is read-only, that cgroup is not
 * frozen any more. */
int parking_set_freezer(struct parking *parking, int fd);
/* The services run until this time of CLOCK_MONOTONIC_RAW; 0: for ever.  Call it after each beat. */
int parking_run_until(struct parking *parking, uint64_t until_ns);
int parking_park(struct parking *parking);
/* Parks the node until parking_release(). */
int parking_hold(struct parking *parking);
/* Nothing of the last incarnation is left: no process and no address. */
void parking_release(struct parking *parking);
/* For a panic, which must not wait for the freezer: only closes a gate that is in use. */
void parking_slam(struct parking *parking);

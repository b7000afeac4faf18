/* What the methods for OCF agents and for systemd units have in common. */
#pragma once
#include "api/dsdl/handle.h"

struct foreign_method { const char *name; int (*run)(struct scds *s, struct err *err); };

/* The main() of a program whose name is PROGRAM_METHOD.  Adds the methods monitor_start, monitor_stop and update, which control the fault
 * monitor PROGRAM_probe.  Returns the exit code. */
int foreign_main(int argc, char **argv, const struct foreign_method *methods, size_t n);

/* The time (clock_ms) when this share of a timeout property is over, counted from now. */
int64_t foreign_deadline(const struct scds *s, const char *property, int percent);

/* The memory of a fault monitor; zero-initialised at first. */
struct verdict {
	char    text[1024];             /* the status message that was set last */
	int64_t retry_ms;               /* the cluster has refused to act: check again after this time.  0: it has not */
};

/* Call it before each probe.  A failure is ignored if the node has been parked since. */
void verdict_begin(struct scds *s);
/* Shows the status if its text is new.  failure: as for scds_fm_action(), which then asks for a restart or a failover; 0: none. */
void verdict_report(struct verdict *verdict, struct scds *s, scha_rsstatus_t status, int failure, const char *text);

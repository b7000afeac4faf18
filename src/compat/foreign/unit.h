/* A systemd unit on this machine, through sd-bus.  Times are those of clock_ms().  -ETIMEDOUT: the time is over; -ECONNRESET: systemd has
 * closed the connection, as it does when it is upgraded. */
#pragma once
#include <systemd/sd-bus.h>

#include "base/buf.h"
#include "base/err.h"

#define UNIT_NO_END       INT64_MAX
#define UNIT_RECONNECT_MS 100           /* pause while systemd executes itself again */
#define CLUSTER_UNIT      "parhelion-clusterd.service"

struct unit {
	sd_bus *bus;
	char   *name, *path;            /* the full name, not an alias; the path of its object */
	char   *wrapper;                /* see unit_init_real(); NULL: none */
	char   *job, *job_result;       /* the job that unit_run_job() waits for */
	bool    changed;                /* an event has arrived since the last unit_wait() */
};

enum unit_state { UNIT_DOWN, UNIT_CHANGING, UNIT_UP, UNIT_STATE_COUNT };

/* name: ".service" may be left out.  The unit need not exist.  -ENOENT: systemd does not run.  Call unit_done() also after an error. */
int  unit_init(struct unit *unit, const char *name, struct err *err);
/* The same, but a wrapper with one part stands for that part.  `wrapper` is then its name. */
int  unit_init_real(struct unit *unit, const char *name, struct err *err);
void unit_done(struct unit *unit);
/* A wrapper is a service that runs nothing, but starts and stops other units.  Lists the units that stop with it; none if it is no wrapper. */
void unit_parts(struct unit *unit, struct strlist *ret);

/* Returns an enum unit_state.  A unit that is down and has a job is UNIT_CHANGING. */
int unit_state(struct unit *unit, struct err *err);
/* Does a job that stops or restarts the unit wait or run? */
bool unit_is_stopping(struct unit *unit);
/* A list property of the interface Unit.  ret must be empty. */
void unit_list(struct unit *unit, const char *name, struct strlist *ret);
/* Does a list property of the interface Unit contain this text?  NULL: any text. */
bool unit_list_has(struct unit *unit, const char *name, const char *text);
/* A text property of the interface Unit; "" if it cannot be read.  Caller frees. */
char *unit_property(struct unit *unit, const char *name);
/* The same for the interface of its kind, such as Service; false if the flag cannot be read. */
char *unit_kind_property(struct unit *unit, const char *name);
bool  unit_kind_flag(struct unit *unit, const char *name);
void  unit_kind_list(struct unit *unit, const char *name, struct strlist *ret);         /* ret must be empty */
/* Is it a forking service whose main process systemd does not know, and that ends with its processes? */
bool unit_lacks_main_process(struct unit *unit);
/* "unit nginx.service is failed (exit-code); it logged: ...".  Caller frees. */
char *unit_describe(struct unit *unit);
/* -EBUSY: systemd starts the unit at boot. */
int unit_check_not_enabled(struct unit *unit, struct err *err);

/* Waits for an event about the unit.  It is also -ETIMEDOUT when fd (may be -1) is readable. */
int unit_wait(struct unit *unit, int fd, int64_t end_ms, struct err *err);
/* Calls StartUnit or StopUnit, and waits for the end of the job.  Its result is then in job_result. */
int unit_run_job(struct unit *unit, const char *method, const char *mode, int64_t end_ms, struct err *err);
/* Goes on waiting for that job after -ETIMEDOUT. */
int unit_await_job(struct unit *unit, int64_t end_ms, struct err *err);
/* Calls a method of the manager.  ret_reply may be NULL.  types and what follows: as for sd_bus_call_method(). */
int unit_call(struct unit *unit, const char *method, sd_bus_message **ret_reply, struct err *err, const char *types, ...);

/* SUNW.gds: makes any application highly available.  The properties of the resource contain the commands to start, stop and check it.
 *
  * Only monitor.c includes other headers than the public ones.
  * The application runs under the process monitor with the tag "group,resource,N.svc", N from 0.
  * After a crash or a failed probe, the fault monitor (gds_probe) decides whether to restart the application, and on which node.
 *
  * Functions that return int: 0, or 1 after the reason was logged. */
#pragma once
#include <rgm/libdsdev.h>

#define GDS_TREES_MAX 100               /* maximum number of lines in a file of start commands */

/* ---- commands.c ---- */

/* The value of a string property, with its %NAME variables replaced.  "" if it is empty.  The caller frees it. */
char *gds_command(scds_handle_t h, const char *property);
int   gds_number(scds_handle_t h, const char *property, int none);
bool  gds_is_true(scds_handle_t h, const char *property, bool none);
bool  gds_enum_is(scds_handle_t h, const char *property, const char *value);

/* Start_command.  If that is a readable file that is not executable: each line of the file. */
struct gds_commands { char *v[GDS_TREES_MAX]; int n; };
int  gds_start_commands(scds_handle_t h, struct gds_commands *ret);
/* Maximum number of process trees.  Stop uses it because the file may have been changed or removed since the start. */
int  gds_instances_max(scds_handle_t h);
void gds_commands_free(struct gds_commands *commands);

/* ---- run_as.c: the commands run as User, in Working_directory, with Environment_file ---- */

scha_err_t gds_start_tree(scds_handle_t h, int instance, const char *line, int level);
scha_err_t gds_run(scds_handle_t h, const char *line, int timeout, int *ret_code);      /* as scds_timerun() with SIGKILL */
int  gds_check_user(scds_handle_t h);
/* Whether the first word of a command line can be executed on this node. */
int  gds_check_program(scds_handle_t h, const char *property, const char *line);
/* The same for Probe_command.  Always false for a resource that has only Sun's properties. */
bool gds_cannot_run(scds_handle_t h, const char *line);

/* ---- methods ---- */

int gds_svc_start(scds_handle_t h);
int gds_svc_stop(scds_handle_t h);
int gds_reload(scds_handle_t h);                /* no method: "cluster service reload" runs it */
int gds_validate(scds_handle_t h);
int gds_update(scds_handle_t h);
int gds_monitor_start(scds_handle_t h);
int gds_monitor_stop(scds_handle_t h);
int gds_probe(scds_handle_t h);                 /* returns only after an error */

/* service.c: whether the process monitor has this tag of the resource. */
bool gds_is_monitored(scds_handle_t h, scds_pmf_type_t type, int instance);

/* validate.c: all checks except Validate_command. */
int gds_check_config(scds_handle_t h);

/* probe.c: a single probe of the application. */
struct probe {
	char                *command;           /* Probe_command; "": connect to the addresses */
	scds_netaddr_list_t *addresses;         /* NULL: no address to connect to */
	int                  timeout_s;
	bool                 is_late;           /* the last one has timed out */
};
int  probe_init(scds_handle_t h, struct probe *probe);
void probe_done(struct probe *probe);
bool probe_possible(const struct probe *probe);
int  probe_run(scds_handle_t h, struct probe *probe);           /* 0 (good) to 100 (failed), or 201 (fail over at once) */
void probe_tell_waiting(scds_handle_t h, const struct probe *probe);    /* in the status */
/* True: a port answers on one address but not on another.  The status and the log then say so. */
bool probe_explain(scds_handle_t h, const struct probe *probe);

/* monitor.c, for Start.  True: the probe fails as it did before a move, so the application should stay. */
bool gds_accept_failing_start(scds_handle_t h);
char *gds_standby_command(scds_handle_t h, const char *command);        /* api/dsdl/standby.h */
bool gds_is_out_of_reach(scds_handle_t h);
int  gds_start_probe_timeout(scds_handle_t h, const struct probe *probe);

/* log.c: writes to the log files of the resource, depending on Log_level, and to the system log. */
enum gds_log_class { GDS_LOG_START, GDS_LOG_STOP, GDS_LOG_PROBE, GDS_LOG_VALIDATE, GDS_LOG_CLASS_COUNT };
void gds_log(scds_handle_t h, enum gds_log_class class, bool error, const char *format, ...)
	__attribute__((__format__(__printf__, 4, 5)));

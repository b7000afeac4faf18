/* Start, Stop and reload of the application. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "gds/gds.h"

#define MS 1000000LL                    /* in nanoseconds, the unit of gethrtime() */

/* Start probes again after a tenth of the time since it began.  So it is at most 10 % late, and does not put load on a slow
 * application. */
#define LOOK_MIN    (2 * MS)
#define LOOK_MAX    (1000 * MS)
#define ALIVE_WAIT  (100 * MS)          /* without a probe, the start is successful if the processes live this long */
#define EXPLAIN_PCT 50                  /* share of Start_timeout after which the status names an address that does not answer */
#define TELL_AFTER  (10000 * MS)        /* then the status says what the start waits for */

#define SMOOTH_PCT  80                  /* share of Stop_timeout for an orderly stop */
#define HARD_PCT    15                  /* share of Stop_timeout for SIGKILL; the rest is for this program */

static void pause_for(hrtime_t ns)
{
	struct timespec t = { .tv_sec = (time_t)(ns / (1000 * MS)), .tv_nsec = (long)(ns % (1000 * MS)) };

	(void)nanosleep(&t, NULL);              /* if a signal interrupts this, the next probe is earlier */
}

bool gds_is_monitored(scds_handle_t h, scds_pmf_type_t type, int instance)
{
	scds_pmf_status_t status;

	return scds_pmf_get_status(h, type, instance, &status) == SCHA_ERR_NOERR && status == SCDS_PMF_MONITORED;
}

/* ---- start ---- */

static int start_trees(scds_handle_t h, const struct gds_commands *commands)
{
	int level = gds_number(h, "Child_mon_level", -1);

	for (int i = 0; i < commands->n; i++)
		if (!gds_is_monitored(h, SCDS_PMF_TYPE_SVC, i) && gds_start_tree(h, i, commands->v[i], level) != SCHA_ERR_NOERR) {
			gds_log(h, GDS_LOG_START, true, "Start failed. [%s]", commands->v[i]);
			return 1;
		}
	return 0;
}

/* Waits at least as long as the probe took. */
static void pause_after_look(hrtime_t began, hrtime_t looked)
{
	hrtime_t now = gethrtime(), pause = (now - began) / 10 > now - looked ? (now - began) / 10 : now - looked;

	pause_for(pause < LOOK_MIN ? LOOK_MIN : pause > LOOK_MAX ? LOOK_MAX : pause);
}

static bool answers(scds_handle_t h, struct probe *probe)
{
	if (probe_possible(probe))
		return probe_run(h, probe) == 0;
	pause_for(ALIVE_WAIT);
	return true;
}

/* Waits until the application answers and its processes run.  The timeout of the method limits the wait. */
static int wait_up(scds_handle_t h, struct probe *probe)
{
	hrtime_t began = gethrtime(), explain_at = began + 10 * MS * EXPLAIN_PCT * scds_get_rs_start_timeout(h);
	bool explained = false, told = false;

	for (;;) {
		hrtime_t looked = gethrtime();
		bool up = answers(h, probe);

		if (up && (explained || told))
			(void)scha_resource_setstatus(scds_get_resource_name(h), scds_get_resource_group_name(h), SCHA_RSSTATUS_OK, "");
		if ((up || gds_accept_failing_start(h)) && scds_svc_check_trees(h) == SCHA_ERR_NOERR)
			return 0;
		if (!up && !told && !explained && looked > began + TELL_AFTER) {
			probe_tell_waiting(h, probe);
			told = true;
		}
		if (!up && !explained && looked > explain_at)
			explained = probe_explain(h, probe);
		if (!up)
			pause_after_look(began, looked);
		if (scds_svc_wait(h, 0) == SCHA_ERR_NOERR)
			continue;
		if (up && probe_possible(probe))
			gds_log(h, GDS_LOG_START, true, "Another program answers, but the started application has ended.");
		return 1;
	}
}

int gds_svc_start(scds_handle_t h)
{
	struct gds_commands commands;
	struct probe probe;
	int rc = 1;

	/* Validate_command does not run here: it may take long, and the start shows any problem soon. */
	if (gds_check_config(h) || gds_start_commands(h, &commands))
		return 1;
	if (probe_init(h, &probe) == 0) {
		probe.timeout_s = gds_start_probe_timeout(h, &probe);
		rc = gds_is_true(h, "Network_aware", true) && scds_svc_check_ports(h) != SCHA_ERR_NOERR;
		if (!rc)
			rc = start_trees(h, &commands);
		if (!rc)
			rc = wait_up(h, &probe);
		for (int i = 0; i < commands.n; i++)
			if (rc)
				gds_log(h, GDS_LOG_START, true, "The application did not start. [%s]", commands.v[i]);
			else
				gds_log(h, GDS_LOG_START, false, "Start succeeded. [%s]", commands.v[i]);
	}
	probe_done(&probe);
	gds_commands_free(&commands);
	return rc;
}

/* ---- stop ---- */

static int stop_tree(scds_handle_t h, int instance, int signal, int timeout)
{
	return scds_pmf_stop(h, SCDS_PMF_TYPE_SVC, instance, signal, timeout > 0 ? timeout : 1) != SCHA_ERR_NOERR;
}

/* Stops several trees in parallel, each in a child process, because every call waits. */
static int stop_trees(scds_handle_t h, int n, int signal, int timeout)
{
	int rc = 0, status;

	if (n == 1)
		return stop_tree(h, 0, signal, timeout);
	for (int i = 0; i < n; i++) {
		pid_t pid;

		if (!gds_is_monitored(h, SCDS_PMF_TYPE_SVC, i))
			continue;
		pid = fork();
		if (pid == 0)
			_exit(stop_tree(h, i, signal, timeout));
		if (pid < 0)
			rc |= stop_tree(h, i, signal, timeout);
	}
	while (wait(&status) > 0)
		rc |= status != 0;
	return rc;
}

/* First ends the monitoring of the processes, so that their end does not count as a failure. */
static void run_stop_command(scds_handle_t h, const char *line, int n, int timeout)
{
	scha_err_t e;
	int code = 0;

	for (int i = 0; i < n; i++)
		(void)scds_pmf_stop_monitoring(h, SCDS_PMF_TYPE_SVC, i);        /* after an error here, stop_trees() fails, too */
	e = gds_run(h, line, timeout, &code);
	if (e != SCHA_ERR_NOERR)
		gds_log(h, GDS_LOG_STOP, true, "Stop_command %s: %s", line, scds_error_string(e));
	else if (code != 0)
		gds_log(h, GDS_LOG_STOP, true, "Stop_command %s failed with exit status %d.", line, code);
}

int gds_svc_stop(scds_handle_t h)
{
	char *line = gds_command(h, "Stop_command");
	int timeout = scds_get_rs_stop_timeout(h), n = gds_instances_max(h), rc;

	if (timeout <= 0)
		timeout = 300;
	if (*line) {
		run_stop_command(h, line, n, timeout * SMOOTH_PCT / 100);
		rc = stop_trees(h, n, SIGKILL, timeout * HARD_PCT / 100);
	} else {
		rc = stop_trees(h, n, gds_number(h, "Stop_signal", SIGTERM), timeout);
	}
	if (rc)
		gds_log(h, GDS_LOG_STOP, true, "Processes of the application are still running.");
	else
		gds_log(h, GDS_LOG_STOP, false, "Successfully stopped the application");
	free(line);
	return rc;
}

/* ---- reload ---- */

int gds_reload(scds_handle_t h)
{
	char *line = gds_command(h, "Reload_command");
	int code = 0;
	scha_err_t e = gds_run(h, line, scds_get_rs_start_timeout(h), &code);

	if (e != SCHA_ERR_NOERR)
		gds_log(h, GDS_LOG_START, true, "Reload_command %s: %s", line, scds_error_string(e));
	else if (code != 0)
		gds_log(h, GDS_LOG_START, true, "Reload_command %s failed with exit status %d", line, code);
	else
		printf("Reload_command has succeeded");
	free(line);
	return e != SCHA_ERR_NOERR || code != 0;
}

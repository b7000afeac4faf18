#include "compat/foreign/clone_instance.h"

#include <errno.h>
#include <fcntl.h>
#include <scha.h>
#include <sys/stat.h>

#include "api/dsdl/command.h"
#include "api/lib/scha_act.h"
#include "base/json.h"
#include "base/log.h"
#include "base/service_clock.h"
#include "compat/foreign/clone_notify.h"

#define DEMOTE_PCT	60 /* share of the time for demote; the rest is for a stop in its place */
#define TEXT_PROMOTED	"Promoted"
#define TEXT_UNPROMOTED "Unpromoted"

static int set_role(const struct ocf_resource *rs, enum clone_role role, const char *status, const char *text,
		    struct err *err)
{
	return clone_publish(rs->m->rs, ju_pack("{ss}", CLONE_ROLE, clone_role_names[role]), status, text,
			     err);
}

int clone_check(const struct scds *s, struct err *err)
{
	scds_handle_t handle = (scds_handle_t)s;

	if (scds_get_rg_rg_mode(handle) != RGMODE_SCALABLE)
		return err_set(err, -EINVAL,
			       "a resource with " OCF_PROMOTED_BY " runs on several nodes; create its group "
			       "with \"clrg create -S\"");
	if (scds_get_rg_maximum_primaries(handle) > CLONE_INSTANCES_MAX)
		return err_set(err, -EINVAL,
			       "a promotable clone has at most %d instances; lower Maximum_primaries",
			       CLONE_INSTANCES_MAX);
	return 0;
}

/* ---- the fault monitor ---- */

int clone_open_wakeup(const struct ocf_resource *rs)
{
	_cleanup_free_ char *path = clone_run_path(rs->m->rs, "wakeup");

	(void)mkfifo(path, 0600); /* it may exist */
	return open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
}

static void wake_monitor(const struct ocf_resource *rs)
{
	_cleanup_close_ int fd = clone_open_wakeup(rs);

	if (fd < 0 || write(fd, "", 1) < 0)
		log_warn("The fault monitor sees the new role only at its next probe: %s", strerror(errno));
}

static void judge_by_role(const struct ocf_resource *rs, struct ocf_result *result, bool promoted)
{
	bool up = result->state == OCF_IS_RUNNING || result->state == OCF_IS_DEGRADED;

	if (up && ocf_code_is_promoted(result->code) != promoted) {
		result->state = OCF_IS_FAILED;
		text_printf(result->text, sizeof result->text, "%s monitor: the instance %s (exit code %d)",
			    rs->agent.name,
			    promoted ? "is not promoted any more" : "is promoted, but was not elected",
			    result->code);
	} else if (result->state == OCF_IS_RUNNING) {
		const char *role = promoted ? TEXT_PROMOTED : TEXT_UNPROMOTED;
		_cleanup_free_ char *refused = clone_with_refusal(rs->m->rs, role);

		result->state = refused ? OCF_IS_DEGRADED : OCF_IS_RUNNING;
		text_printf(result->text, sizeof result->text, "%s", refused ?: role);
	}
}

/* The restart of the role's group is an election, in which a failed instance takes no part.  Without it the
 * instance would be restarted and promoted again, perhaps without its data. */
static void give_up_role(const struct ocf_resource *rs)
{
	const char *mode = method_str(rs->m, "Failover_mode", "");
	_cleanup_shape_ const struct get_resource_reply *role = NULL;
	struct err err = { 0 };

	if (strieq(mode, "LOG_ONLY") || strieq(mode, "RESTART_ONLY"))
		return;
	if (clone_read(rs->promoted_by, &role, &err) < 0 ||
	    act_control(SCHA_RESTART, role->group, role->name, NULL, &err) != SCHA_ERR_NOERR)
		log_warn("No other instance was promoted: %s", err.text);
}

static void show_result(const struct ocf_resource *rs, const struct ocf_result *result, bool failed,
			struct verdict *verdict)
{
	const char *stray = failed && ocf_code_is_promoted(result->code) ? "yes" : "";
	const char *status = failed ? "FAULTED" : result->state == OCF_IS_DEGRADED ? "DEGRADED" : "OK";
	struct err err = { 0 };

	if (result->state != OCF_IS_RUNNING && !streq(verdict->text, result->text))
		log_tagged(NULL, failed ? LOG_ERR : LOG_WARNING, "%s", result->text);
	text_printf(verdict->text, sizeof verdict->text, "%s", result->text);
	if (clone_publish(rs->m->rs, ju_pack("{ss}", CLONE_STRAY, stray), status, result->text, &err) < 0)
		log_warn("%s", err.text);
}

struct ocf_result clone_probe(struct ocf_resource *rs, struct ocf_call *call, struct verdict *verdict)
{
	int lock = clone_lock(rs->m->rs, OCF_ACTION_LOCK, INT64_MAX);
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	uint64_t parked_ns = service_clock_parked_ns();
	struct ocf_result result = { .state = OCF_IS_DEGRADED };
	struct err err = { 0 };
	bool promoted, failed;

	if (clone_read(rs->m->rs, &clone, &err) < 0) {
		text_printf(result.text, sizeof result.text, "the role is unknown: %s", err.text);
		closep(&lock);
		return result;
	}
	promoted = clone_role(clone_here(clone)) == ROLE_PROMOTED;
	if (promoted)
		call->interval_ms = method_int(rs->m, OCF_PROMOTED_INTERVAL, 10) * 1000;
	ocf_agent_set(&rs->agent, OCF_RESKEY "CRM_meta_role", promoted ? "Promoted" : "Unpromoted");
	result = ocf_agent_run(&rs->agent, call);
	judge_by_role(rs, &result, promoted);
	failed = result.state != OCF_IS_RUNNING && result.state != OCF_IS_DEGRADED;
	if (result.state == OCF_IS_FAILED && method_awaits_storage(rs->m)) { /* the monitor ignores it */
		closep(&lock);
		return result;
	}
	show_result(rs, &result, failed, verdict);
	closep(&lock);
	if (failed && promoted && parked_ns == service_clock_parked_ns())
		give_up_role(rs);
	return result;
}

/* ---- the role ---- */

static struct ocf_result run_action(const struct ocf_resource *rs, const char *action, int64_t end)
{
	return ocf_agent_run(
		&rs->agent,
		&(struct ocf_call){ .action = action, .timeout_ms = ocf_left_ms(end), .log = true });
}

/* The role changes under the lock, so that a probe never compares the new state with the old role. */
static int run_promote(struct ocf_resource *rs, int64_t end, struct err *err)
{
	_cleanup_close_ int lock = clone_lock(rs->m->rs, OCF_ACTION_LOCK, end);
	struct ocf_result result;

	if (lock < 0)
		return err_set(err, lock, "another action of %s did not end within Start_timeout",
			       rs->agent.name);
	if (clone_describe(rs, "promote", err) < 0 ||
	    clone_publish(rs->m->rs, ju_pack("{ss}", CLONE_STRAY, "yes"), NULL, NULL, err) < 0)
		return -EIO;
	result = run_action(rs, "promote", end);
	if (result.code != OCF_SUCCESS)
		return err_set(err, -EIO, "%s", result.text);
	return clone_publish(rs->m->rs,
			     ju_pack("{ss,ss}", CLONE_ROLE, clone_role_names[ROLE_PROMOTED], CLONE_STRAY, ""),
			     "OK", TEXT_PROMOTED, err);
}

int clone_promote(struct ocf_resource *rs, int64_t end, struct err *err)
{
	int r;

	clone_announce(rs, "pre", "promote", end);
	r = run_promote(rs, end, err);
	if (r < 0)
		return r;
	wake_monitor(rs);
	clone_announce(rs, "post", "promote", end);
	return 0;
}

static int run_demote(struct ocf_resource *rs, int64_t end, struct err *err)
{
	int64_t demote_end = clock_ms() + (end - clock_ms()) * DEMOTE_PCT / 100;
	_cleanup_close_ int lock = clone_lock(rs->m->rs, OCF_ACTION_LOCK, demote_end);
	struct ocf_result result = { .code = OCF_TIMED_OUT, .text = "another action did not end in time" };
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	struct err minor = { 0 };
	bool keeps_status;

	if (clone_describe(rs, "demote", &minor) < 0)
		log_warn("%s", minor.text);
	if (lock >= 0)
		result = run_action(rs, "demote", demote_end);
	if (result.code != OCF_SUCCESS && result.code != OCF_NOT_RUNNING) {
		log_warn("%s; the instance is stopped instead", result.text);
		if (ocf_stop_service(rs, end, err) < 0)
			return -EIO;
	}
	/* One that had failed before must stay out of the election that follows. */
	keeps_status = clone_read(rs->m->rs, &clone, NULL) == 0 && clone_has_failed(clone_here(clone));
	if (clone_publish(rs->m->rs,
			  ju_pack("{ss,ss}", CLONE_ROLE, clone_role_names[ROLE_UNPROMOTED], CLONE_STRAY, ""),
			  keeps_status		       ? NULL
			  : result.code == OCF_SUCCESS ? "OK"
						       : "FAULTED",
			  result.code == OCF_SUCCESS ? TEXT_UNPROMOTED : result.text, &minor) < 0)
		log_warn("%s", minor.text);
	return 0;
}

/* An instance is also demoted after a promotion that has failed, and when the cluster does not answer. */
static bool may_be_promoted(const struct ocf_resource *rs)
{
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;

	return clone_read(rs->m->rs, &clone, NULL) < 0 || clone_role(clone_here(clone)) == ROLE_PROMOTED ||
	       ju_str(clone_here(clone)->values, CLONE_STRAY, NULL);
}

int clone_demote(struct ocf_resource *rs, int64_t end, struct err *err)
{
	int r;

	if (!may_be_promoted(rs))
		return 0;
	clone_announce(rs, "pre", "demote", end);
	r = run_demote(rs, end, err);
	if (r < 0)
		return r;
	clone_announce(rs, "post", "demote", end);
	wake_monitor(rs);
	return 0;
}

/* ---- start and stop ---- */

/* The first change makes sure that this node has applied all that the last instance has published. */
static int reset_values(const struct ocf_resource *rs, struct err *err)
{
	_cleanup_(clone_edit_done) struct clone_edit edit = { .lock = -1 };
	int r = set_role(rs, ROLE_STARTING, "UNKNOWN", "Starting", err);

	r = r ?: clone_edit_begin(&edit, rs->m->rs, err);
	if (r < 0)
		return r;
	json_object_clear(edit.values);
	ju_set_str(edit.values, CLONE_ROLE, clone_role_names[ROLE_STARTING]);
	if (clone_promoted(edit.clone))
		ju_set_str(edit.values, CLONE_FOLLOWED, "yes");
	clone_skip_events(&edit);
	return clone_edit_commit(&edit, err);
}

int clone_before_start(struct ocf_resource *rs, int64_t end, struct err *err)
{
	int r = clone_stop_listener(rs, end, err);

	clone_forget_refusal(rs->m->rs);
	r = r ?: reset_values(rs, err);
	if (r == 0)
		clone_announce(rs, "pre", "start", end);
	return r;
}

int clone_after_start(const struct ocf_resource *rs, int64_t end, struct err *err)
{
	int r = clone_start_listener(rs, err);

	r = r ?: set_role(rs, ROLE_UNPROMOTED, "OK", TEXT_UNPROMOTED, err);
	if (r == 0)
		clone_announce(rs, "post", "start", end);
	return r;
}

void clone_before_stop(struct ocf_resource *rs, int64_t end)
{
	int64_t half = clock_ms() + (end - clock_ms()) / 2;
	struct err err = { 0 };

	if (clone_demote(rs, half, &err) < 0)
		log_warn("%s", err.text);
	clone_announce(rs, "pre", "stop", half);
	if (clone_stop_listener(rs, half, &err) < 0)
		log_warn("%s", err.text);
	if (set_role(rs, ROLE_STOPPING, "UNKNOWN", "Stopping", &err) < 0 ||
	    clone_describe(rs, "stop", &err) < 0)
		log_warn("%s", err.text);
}

void clone_after_stop(const struct ocf_resource *rs, int64_t end)
{
	clone_announce(rs, "post", "stop", end);
	method_status(rs->m, SCHA_RSSTATUS_OFFLINE, "");
}

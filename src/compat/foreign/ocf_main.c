/* The methods for OCF agents.  OCF(5) describes their steps. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include "base/json.h"
#include "api/dsdl/standby.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"
#include "compat/foreign/clone_attributes.h"
#include "compat/foreign/clone_instance.h"
#include "compat/foreign/clone_notify.h"
#include "compat/foreign/ocf_address.h"
#include "compat/foreign/ocf_resource.h"
#include "compat/foreign/offline.h"
#include "compat/foreign/promoted.h"

#define ORDERLY_PCT   75                /* share of Stop_timeout before the processes are killed */
#define GRACE_MS      5000              /* between SIGTERM and SIGKILL for processes that the action stop has left */
#define LOOK_AGAIN_MS 100               /* between two probes of a daemon that is still starting */

static struct ocf_result run_until(const struct ocf_resource *rs, const char *action, int64_t end)
{
	return ocf_agent_run(&rs->agent, &(struct ocf_call) { .action = action, .timeout_ms = ocf_left_ms(end), .log = streq(action, "stop") });
}

static bool is_up(const struct ocf_result *result) { return result->state == OCF_IS_RUNNING || result->state == OCF_IS_DEGRADED; }
static bool has_processes(const struct ocf_resource *rs) { return pmf_query(rs->tag, NULL) == 1; }

static enum ocf_state probe_state(const struct ocf_resource *rs, const struct scds *s)
{
	return ocf_agent_run(&rs->agent, &(struct ocf_call) { .action = "monitor", .timeout_ms = ocf_monitor_call(s).timeout_ms }).state;
}

static bool is_active(const struct scds *s, void *rs) { return is_up(&(struct ocf_result) { .state = probe_state(rs, s) }); }

/* ---- Validate and Monitor_check ---- */

/* The network of a container can outlive it, and then nobody could run the agent to remove the address. */
static int refuse_address_in_container(const struct ocf_agent *agent, struct err *err)
{
	static const char *const agents[] = { "IPaddr", "IPaddr2", "IPv6addr" };

	for (size_t i = 0; i < ARRAY_SIZE(agents); i++)
		if (streq(agent->name, agents[i]) && access(path_state(PATH_CONTAINER_MACHINE), F_OK) == 0)
			return err_set(err, -ENOTSUP, "%s cannot remove its address when the container is killed; use clreslogicalhostname",
				       agent->name);
	return 0;
}

static int init_checked(struct ocf_resource *rs, const struct scds *s, struct err *err)
{
	int r = ocf_resource_init(rs, s, err);

	if (r == 0)
		r = refuse_address_in_container(&rs->agent, err);
	if (r == 0)
		r = ocf_agent_check_roles(&rs->agent, rs->promoted_by, err);
	if (r == 0 && rs->promoted_by && outage_is_limited(&s->m))
		r = err_set(err, -EINVAL, "a promotable clone cannot have an Outage_limit, because its agent judges the roles; set it to 0");
	if (r == 0 && rs->promoted_by)
		r = clone_check(s, err);
	if (r == 0)
		r = ocf_agent_check_installed(&rs->agent, err);
	if (r == 0 && rs->property_error.code)
		r = err_set(err, rs->property_error.code, "%s", rs->property_error.text);
	return r;
}

/* A resource that this one depends on, that may provide its files, and that is not online on this node.  NULL: none.  Caller frees. */
static char *find_absent_dependency(const struct method *m)
{
	static const char *const lists[] = {
		"Resource_dependencies", "Resource_dependencies_weak", "Resource_dependencies_restart", "Resource_dependencies_offline_restart",
	};
	_cleanup_(strlist_done) struct strlist names = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		method_dependencies(m, lists[i], &names);
	for (size_t i = 0; i < names.n; i++) {
		_cleanup_(method_done) struct method other = { .rs = names.v[i] };

		if (method_load(&other, NULL) < 0 || (!method_is_online(&other) && !method_prop(&other, "HostnameList")))
			return xstrdup(names.v[i]);
	}
	return NULL;
}

static int ocf_validate(struct scds *s, struct err *err)
{
	int64_t end = foreign_deadline(s, s->m.create || s->m.update ? "Validate_timeout" : "Monitor_check_timeout", OCF_ACTION_PCT);
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	_cleanup_free_ char *absent = NULL;
	struct ocf_result result;
	int r = init_checked(&rs, s, err);

	if (r == 0)
		method_warn_of_neighbours(&s->m);
	if (r == 0)
		r = offline_check(s, is_active, &rs, err);
	if (r < 0 || !method_bool(&s->m, "Validate_all", true))
		return r;
	result = run_until(&rs, "validate-all", end);
	if (result.code == OCF_SUCCESS || result.code == OCF_ERR_UNIMPLEMENTED)
		return 0;
	absent = find_absent_dependency(&s->m);
	if (!absent)
		return err_set(err, -EINVAL, "%s; if the agent is wrong, set Validate_all=FALSE", result.text);
	log_notice("%s; this is accepted, because resource %s is not online on this node", result.text, absent);
	return 0;
}

/* ---- Stop ---- */

/* gently: some agents only send a signal, and do not wait for the end of their daemon. */
static int kill_processes(const struct ocf_resource *rs, bool gently, int64_t *end, struct err *err)
{
	int r = gently ? pmf_stop(rs->tag, SIGTERM, MIN(ocf_left_ms(*end) / 2, GRACE_MS), NULL) : -ETIMEDOUT;

	if (r < 0)
		r = pmf_stop(rs->tag, SIGKILL, ocf_left_ms(*end), NULL);
	while (r == -ETIMEDOUT && !outage_is_late(rs->m, MAX(clock_ms(), *end), end))
		r = pmf_stop(rs->tag, SIGKILL, ocf_left_ms(*end), NULL);
	return r < 0 ? err_set(err, r, "cannot end the processes of the resource; \"pmfadm -l %s\" lists them", rs->tag) : 0;
}

/* An agent that cannot work on this node cannot stop either.  If it has started nothing, that must not keep the group from failing over. */
static bool has_stopped(const struct ocf_resource *rs, const struct ocf_result *result)
{
	return result->code == OCF_SUCCESS || result->code == OCF_NOT_RUNNING ||
	       (result->state == OCF_IS_UNUSABLE && access(rs->started_path, F_OK) < 0);
}

static struct ocf_result run_last_stop(const struct ocf_resource *rs, int64_t end)
{
	return ocf_agent_run(&rs->agent, &(struct ocf_call) { .action = "stop", .timeout_ms = ocf_left_ms(end), .log = true, .waits = rs->m });
}

/* Only the agent can say that the resource is stopped, because it may consist of more than processes. */
int ocf_stop_service(const struct ocf_resource *rs, int64_t end, struct err *err)
{
	bool can_kill = has_processes(rs);
	int orderly_ms = outage_grace_ms(rs->m, (int)((int64_t)ocf_left_ms(end) * ORDERLY_PCT / OCF_ACTION_PCT));
	struct ocf_result result = can_kill ? run_until(rs, "stop", clock_ms() + orderly_ms) : run_last_stop(rs, end);
	int r = kill_processes(rs, has_stopped(rs, &result), &end, err);

	if (r < 0)
		return r;
	if (can_kill && !has_stopped(rs, &result)) {
		log_warn("%s; its processes were killed, and the action runs again", result.text);
		result = run_last_stop(rs, end);
	}
	if (!has_stopped(rs, &result))
		return err_set(err, -EIO, "%s", result.text);
	(void)unlink(rs->started_path);         /* it may not exist */
	return 0;
}

static int ocf_stop(struct scds *s, struct err *err)
{
	int64_t end = foreign_deadline(s, "Stop_timeout", OCF_ACTION_PCT);
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	int r = ocf_resource_init(&rs, s, err);

	standby_unplumb(&s->m);
	if (r == 0 && rs.promoted_by)
		clone_before_stop(&rs, end);
	if (r == 0)
		r = ocf_stop_service(&rs, end, err);
	if (r == 0)
		ocf_address_stopped(&rs);
	if (r == 0 && rs.promoted_by)
		clone_after_stop(&rs, end);
	return r;
}

/* The state of a resource may outlive a boot, and its agent expects the cluster to find that out. */
static int ocf_boot(struct scds *s, struct err *err)
{
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	int r = ocf_resource_init(&rs, s, err);
	enum ocf_state state;

	if (r < 0 || !offline_is_enforced(s->m.resource, s->replies.group))
		return r;
	state = probe_state(&rs, s);
	if (state == OCF_IS_STOPPED || state == OCF_IS_UNUSABLE)
		return 0;
	log_warn("The resource is active or has failed on this node, where it should be off: stopping it.");
	return ocf_stop_service(&rs, foreign_deadline(s, "Stop_timeout", OCF_ACTION_PCT), err);
}

static int ocf_fini(struct scds *s, struct err *err) { return attributes_forget(s->m.rs, err); }

/* ---- Start ---- */

/* Runs under the process monitor, so that the daemons of the agent belong to the tag.  Ends the agent when Start has gone. */
static int ocf_launch(struct scds *s, struct err *err)
{
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	int r = ocf_resource_init(&rs, s, err);
	_cleanup_close_ int fd = open(rs.result_path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
	struct ocf_result result;

	if (r == 0 && rs.promoted_by)
		r = clone_describe(&rs, "start", err);
	if (r < 0)
		return r;
	if (fd < 0)
		return err_set(err, -errno, "Start does not wait any more");
	result = ocf_agent_run(&rs.agent, &(struct ocf_call) { .action = "start", .cancel_fd = fd, .log = true, .waits = &s->m,
							       .timeout_ms = ocf_left_ms(foreign_deadline(s, "Start_timeout", OCF_ACTION_PCT)) });
	return write(fd, &result, sizeof result) < 0 ? err_set(err, -errno, "Start does not wait any more") : 0;
}

static int launch_and_wait(const struct ocf_resource *rs, const struct method *m, int64_t *end, struct err *err)
{
	_cleanup_free_ char *program = xasprintf("%s/ocf_launch", m->bin_dir);
	_cleanup_json_ json_t *tag = ju_pack("{ss, s[sssssss]}", "tag", rs->tag, "argv", program, "-R", m->rs, "-T", m->rt, "-G", m->rg);
	_cleanup_close_ int fd = -1;
	struct ocf_result result;
	int r;

	(void)unlink(rs->result_path);          /* that of the last start */
	if (mkfifo(rs->result_path, 0600) < 0 || (fd = open(rs->result_path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)) < 0)
		return err_set(err, -errno, "cannot create %s: %s", rs->result_path, strerror(errno));
	r = pmf_start_tag(tag, err);
	if (r < 0)
		return r;
	while (service_clock_poll(&(struct pollfd) { fd, POLLIN }, 1, *end) == 0)
		if (outage_is_late(m, clock_ms(), end))
			return err_set(err, -ETIMEDOUT, "%s start did not end within Start_timeout", rs->agent.name);
	if (read(fd, &result, sizeof result) != sizeof result)
		return err_set(err, -EIO, "%s start was interrupted", rs->agent.name);
	if (result.state == OCF_IS_UNUSABLE)
		(void)unlink(rs->started_path);
	return is_up(&result) ? 0 : err_set(err, -EIO, "%s", result.text);
}

/* Some agents return from start before their daemon serves. */
static int wait_until_up(const struct ocf_resource *rs, const struct scds *s, int64_t end, struct err *err)
{
	for (;; (void)poll(NULL, 0, LOOK_AGAIN_MS)) {
		struct ocf_call call = ocf_monitor_call(s);
		struct ocf_result result;

		call.timeout_ms = MIN(call.timeout_ms, (int64_t)ocf_left_ms(end));
		result = ocf_agent_run(&rs->agent, &call);
		if (is_up(&result))
			return 0;
		if (result.code != OCF_TIMED_OUT || !err->code)         /* the last probe is cut short, and has no reason */
			err_set(err, -EIO, "the action start succeeded, but the service does not work: %s", result.text);
		if (result.state == OCF_IS_UNUSABLE || outage_is_late(&s->m, clock_ms() + LOOK_AGAIN_MS, &end) || !has_processes(rs))
			return -EIO;
	}
}

static int mark_started(const struct ocf_resource *rs, struct err *err)
{
	_cleanup_close_ int fd = open(rs->started_path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	return fd < 0 ? err_set(err, -errno, "cannot create %s: %s", rs->started_path, strerror(errno)) : 0;
}

static int start_service(const struct ocf_resource *rs, const struct scds *s, int64_t end, struct err *err)
{
	int probe_ms = ocf_left_ms(MIN(end, foreign_deadline(s, "Probe_timeout", 100)));
	struct ocf_result probe = ocf_agent_run(&rs->agent, &(struct ocf_call) { .action = "monitor", .timeout_ms = probe_ms, .waits = &s->m });
	int r = 0;

	if (rs->promoted_by && ocf_code_is_promoted(probe.code)) {
		log_notice("The service is promoted, but was not elected: demoting it.");
		(void)run_until(rs, "demote", end);     /* the probe tells the result */
		probe = run_until(rs, "monitor", MIN(end, foreign_deadline(s, "Probe_timeout", 100)));
		probe.state = ocf_code_is_promoted(probe.code) ? OCF_IS_FAILED : probe.state;
	}
	if (is_up(&probe)) {
		log_notice("The service runs already, so it is not started again.");
		return mark_started(rs, err);
	}
	if (probe.state == OCF_IS_FAILED || has_processes(rs)) {
		log_notice("%s; stopping the remains of the service before the start", probe.text);
		r = ocf_stop_service(rs, end, err);
	}
	if (r == 0)
		r = mark_started(rs, err);
	if (r == 0)
		r = launch_and_wait(rs, &s->m, &end, err);
	return r < 0 ? r : wait_until_up(rs, s, end, err);
}

static int ocf_start(struct scds *s, struct err *err)
{
	int64_t end = foreign_deadline(s, "Start_timeout", OCF_ACTION_PCT);
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	int r = init_checked(&rs, s, err);

	standby_plumb(&s->m);
	if (r == 0 && rs.promoted_by)
		r = clone_before_start(&rs, end, err);
	if (r == 0)
		r = ocf_address_guard(&rs, err) ?: start_service(&rs, s, end, err);
	if (r == 0) {
		ocf_address_started(&rs);
		outage_note(&s->m, false);
	}
	return r == 0 && rs.promoted_by ? clone_after_start(&rs, end, err) : r;
}

int main(int argc, char **argv)
{
	static const struct foreign_method methods[] = {
		{ "start", ocf_start }, { "launch", ocf_launch }, { "stop", ocf_stop }, { "validate", ocf_validate }, { "probe", ocf_probe },
		{ "listen", clone_listen }, { "fini", ocf_fini }, { "promote", promoted_start }, { "demote", promoted_stop },
		{ "position", promoted_position }, { "check_role", promoted_validate }, { "boot", ocf_boot },
	};

	return foreign_main(argc, argv, methods, ARRAY_SIZE(methods));
}

/* The fault monitor, and the wait in Start.  core/health/fm_action.c makes the decisions; this file carries them out. */
#include <errno.h>
#include <poll.h>
#include <scha.h>

#include "base/disk_trial.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "api/dsdl/handle.h"
#include "api/dsdl/hung_node.h"
#include "api/dsdl/trees.h"
#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"
#include "api/lib/scha_act.h"

#define RESPAWN_MS     100              /* pause before a dead tree is restarted; doubled each time ... */
#define RESPAWN_MAX_MS 1000             /* ... up to this limit.  With Retry_count -1 nothing else slows the restarts down */
#define ALONE_MAX_S    60               /* longest pause between restarts of an application that keeps dying and cannot fail over */
#define DEATHS_MAX     FM_HISTORY_MAX   /* deaths that are counted; a higher Retry_count has the same effect as this number */

static scha_err_t control(scds_handle_t handle, const char *tag)
{
	const struct scds *s = scds_of(handle);

	return s ? (s->has_loop ? act_control : act_control_of_agent)(tag, s->m.rg, s->m.rs, NULL, NULL) : SCHA_ERR_INVAL;
}

scha_err_t scds_restart_resource(scds_handle_t handle) { return control(handle, SCHA_RESOURCE_RESTART); }
scha_err_t scds_restart_rg(scds_handle_t handle)       { return control(handle, SCHA_RESTART); }
scha_err_t scds_failover_rg(scds_handle_t handle)      { return control(handle, SCHA_GIVEOVER); }

/* ---- actions ---- */

/* Asks the RGM for a restart or a failover, and logs the reason when the RGM refuses. */
static scha_err_t ask_rgm(struct scds *s, const char *tag, const char *what)
{
	struct err err = { 0 };
	bool may_fail_over = streq(tag, SCHA_RESOURCE_RESTART) && !scds_is_shipped(s);
	scha_err_t e = may_fail_over ? act_restart_or_fail_over(s->m.rg, s->m.rs, &err) : act_control(tag, s->m.rg, s->m.rs, NULL, &err);

	if (e != SCHA_ERR_NOERR)
		log_err("The %s was refused: %s.", what, err.code ? err.text : scha_strerror(e));
	return e;
}

/* The messages and values of other agents stay as they are documented. */
static bool is_inspected(const struct scds *s)
{
	static const char *const agents[] = { PREFIX_LIB "/rgm/types/gds", PREFIX_LIB "/rgm/types/servers" };

	return IS_ONE_OF(s->values[PROP_rt_rt_basedir].p ?: "", agents);
}

/* optag: whether the RGM restarts the resource, or only counts the restart. */
static scha_err_t restart(struct scds *s, const char *optag)
{
	scha_err_t e;

	if (!s->restart_refused)
		status_send(&s->status, &s->m, SCHA_RSSTATUS_DEGRADED, "Service is degraded.");
	e = ask_rgm(s, optag, "restart");
	s->restart_refused = e == SCHA_ERR_CHECKS && is_inspected(s);
	if (s->restart_refused)
		status_send(&s->status, &s->m, SCHA_RSSTATUS_FAULTED, "Service has failed.");
	if (e != SCHA_ERR_NOERR)
		return SCHA_ERR_INTERNAL;
	fm_restarted(&s->fm);
	return SCHA_ERR_NOERR;
}

static scha_err_t do_restart(struct scds *s)
{
	scha_err_t e = restart(s, SCHA_RESOURCE_RESTART);

	if (e == SCHA_ERR_NOERR)
		trees_forget(s);                /* the restarted resource has new trees */
	return e;
}

static scha_err_t do_failover(struct scds *s)
{
	scha_err_t e;

	status_send(&s->status, &s->m, SCHA_RSSTATUS_FAULTED, "Service has failed.");
	e = ask_rgm(s, SCHA_GIVEOVER, "failover");
	if (e == SCHA_ERR_NOERR)
		return e;
	if (e != SCHA_ERR_RECONF)               /* SCHA_ERR_RECONF: the cluster was busy and made no decision */
		fm_refused(&s->fm, method_restarts(&s->m));
	return SCHA_ERR_FAIL;
}

static scha_err_t do_nothing(struct scds *s) { return SCHA_ERR_NOERR; }

static scha_err_t do_limit(struct scds *s)
{
	log_err("Failover_mode does not allow a restart or failover.");
	status_send(&s->status, &s->m, SCHA_RSSTATUS_FAULTED, "Service has failed.");
	return SCHA_ERR_NOERR;
}

static scha_err_t (*const actions[FM_ACTION_COUNT])(struct scds *s) = {
	[FM_NOTHING] = do_nothing, [FM_RESTART] = do_restart, [FM_FAILOVER] = do_failover, [FM_LIMIT] = do_limit,
};

/* With several trees, restarts only the one that has died.  The RGM counts the restart. */
static scha_err_t do_restart_tree(struct scds *s, struct tree *tree)
{
	scha_err_t e = restart(s, SCHA_RESOURCE_IS_RESTARTED);
	struct err err = { 0 };
	int r;

	if (e != SCHA_ERR_NOERR)
		return e;
	r = tree_start_again(tree, &err);
	if (r < 0)
		log_err("%s", err.text);
	return scds_code(r);
}

/* A file may be open only for a moment, so that finding stays. */
static void inspect_and_report(struct scds *s)
{
	_cleanup_free_ char *prefix = xasprintf("%s,%s,", s->m.rg, s->m.rs);
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	struct inspection found = s->status.told;

	*found.replaced = '\0';
	if (pmf_list(prefix, false, &status, NULL) == 0)
		FOR_ALL(tag, status->tags)
			for (size_t i = 0; i < tag->pids.n && text_ends_with(tag->tag, ".svc"); i++)
				inspect_process(&found, &s->m, (pid_t)tag->pids.v[i]);
	inspection_bind(&found, &s->m);
	status_send_online(&s->status, &s->m, &found);
}

/* tree: the one that died; NULL: a probe failed. */
static scha_err_t act(struct scds *s, int status, struct tree *tree)
{
	struct fm_config config;
	struct err err = { 0 };
	enum fm_action action;

	/* Read the number of restarts from the RGM, which outlives this process. */
	if (status != 0 && scds_reload(s, &err) != SCHA_ERR_NOERR)
		log_err("%s", err.text);
	config = fm_config_of(&s->m);
	action = fm_probe(&s->fm, &config, &(struct fm_event) { .now_ms = (uint64_t)clock_ms(), .status = status,
								.restarts = method_restarts(&s->m) });
	outage_note(&s->m, action != FM_NOTHING);
	if (status == 0 && is_inspected(s))
		inspect_and_report(s);
	else if (status == 0 || (action == FM_NOTHING && !scds_is_shipped(s)))
		status_send(&s->status, &s->m, SCHA_RSSTATUS_OK, "Service is online.");
	if (status != 0)
		log_notice("Probe status %d; action: %s.", status, fm_action_names[action]);
	if (status >= FM_COMPLETE / 2 && action == FM_NOTHING && is_inspected(s))       /* such as a probe that has timed out */
		status_send(&s->status, &s->m, SCHA_RSSTATUS_DEGRADED, "Service is degraded.");
	if (action == FM_RESTART && config.mode == FM_MODE_NORMAL && config.retry_count >= 0 && hung_node_has_relief(&s->m) &&
	    ask_rgm(s, SCHA_GIVEOVER, "failover") == SCHA_ERR_NOERR)
		return SCHA_ERR_NOERR;
	return action == FM_RESTART && tree && s->tree_count > 1 ? do_restart_tree(s, tree) : actions[action](s);
}

/* No other node can run the application, so restart it here: at first at once, then after 1, 2, 4 ... seconds. */
static scha_err_t restart_alone(struct scds *s)
{
	int64_t retries = method_int(&s->m, "Retry_count", 2), over = method_restarts(&s->m) - MAX(retries, (int64_t)0);
	int pause_s = 1;

	while (--over > 0 && pause_s < ALONE_MAX_S)
		pause_s = MIN(2 * pause_s, ALONE_MAX_S);
	if (over >= 0) {
		log_notice("No other node can run the application: restarting it here in %d s.", pause_s);
		(void)poll(NULL, 0, pause_s * 1000);
	}
	return do_restart(s);
}

scha_err_t scds_cure(struct scds *s)
{
	scha_err_t e = act(s, FM_IMMEDIATE, NULL);

	if (e != SCHA_ERR_FAIL)
		return e;
	return outage_policy(&s->m)->judges ? do_restart(s) : restart_alone(s);         /* the judge has its own pauses */
}

static scha_err_t act_on_probe(struct scds *s, int status)
{
	if (!outage_is_limited(&s->m) || s->has_ended || status < outage_policy(&s->m)->moves_at)
		return act(s, status, NULL);
	return scds_cure(s);
}

/* A probe during which the node was parked may have lost packets, or have a clock of its own.  So its failure does not count.  Nor does
 * that of a probe that may wait for the system disk or for global storage: a restart would wait, too. */
scha_err_t scds_act_on_result(struct scds *s, int probe_status)
{
	uint64_t parked_ns = service_clock_parked_ns();
	bool was_parked = parked_ns != s->parked_ns;

	s->parked_ns = parked_ns;
	if (probe_status == 0 || s->has_ended)
		return act_on_probe(s, probe_status);
	if (was_parked)
		log_notice("Probe status %d is ignored: this node was parked during the probe.", probe_status);
	else if (probe_status != SCDS_PROBE_IMMEDIATE_FAILOVER && disk_trial_finds_stall())
		log_notice("Probe status %d is ignored: the system disk of this node does not answer.", probe_status);
	else if (probe_status != SCDS_PROBE_IMMEDIATE_FAILOVER && !s->has_loop && method_awaits_storage(&s->m))
		log_notice("Probe status %d is ignored: a cluster file system or global device fails over.", probe_status);
	else
		return act_on_probe(s, probe_status);
	return SCHA_ERR_NOERR;
}

scha_err_t scds_fm_action(scds_handle_t handle, int probe_status, long elapsed_milliseconds)
{
	struct scds *s = scds_of(handle);

	if (!s)
		return SCHA_ERR_INVAL;
	return scds_act_on_result(s, probe_status) == SCHA_ERR_NOERR ? SCHA_ERR_NOERR : SCHA_ERR_FAIL;
}

/* ---- waiting ---- */

static scha_err_t act_on_death(struct scds *s, struct tree *tree)
{
	scha_err_t e;

	_cleanup_free_ char *words = tree_last_words(tree);

	log_err("The application has died, tag %s%s", tree->spec->tag, words);
	e = act(s, SCDS_PROBE_COMPLETE_FAILURE, tree);
	return e == SCHA_ERR_FAIL ? restart_alone(s) : e;
}

bool scds_await_death(struct scds *s, bool refreshes, int fd, int64_t end_ms, scha_err_t *ret)
{
	struct err err = { 0 };
	int r = refreshes ? trees_refresh(s, &err) : 0;
	struct tree *tree;

	if (r < 0)
		log_err("Cannot monitor the application: %s", err.text);
	tree = trees_wait(s, fd, end_ms - clock_ms());
	if (!tree && clock_ms() >= end_ms)      /* a tree whose restart was refused: retry only after the timeout */
		tree = trees_dead(s);
	*ret = tree ? act_on_death(s, tree) : scds_code(r);
	return tree;
}

scha_err_t scds_fm_sleep(scds_handle_t handle, time_t timeout)
{
	struct scds *s = scds_of(handle);
	scha_err_t e;

	if (!s || timeout < 0)
		return SCHA_ERR_INVAL;
	(void)scds_await_death(s, true, -1, clock_ms() + (int64_t)timeout * 1000, &e);
	s->parked_ns = service_clock_parked_ns();
	return e;
}

static bool too_many_deaths(struct scds *s)
{
	struct fm_config config = fm_config_of(&s->m);

	config.mode = FM_MODE_LOG_ONLY;         /* only count, take no action */
	(void)fm_probe(&s->deaths, &config, &(struct fm_event) { .now_ms = (uint64_t)clock_ms(), .status = 1 });
	return config.retry_count >= 0 && fm_sum(&s->deaths) >= MIN(config.retry_count, (int64_t)DEATHS_MAX);
}

static scha_err_t give_up_start(struct scds *s)
{
	static const char text[] = "The " OUTAGE_STALL_TEXT;

	log_err("%s.", text);
	method_status(&s->m, SCHA_RSSTATUS_FAULTED, text);
	outage_note(&s->m, true);
	return SCHA_ERR_FAIL;
}

static scha_err_t wait_and_respawn(struct scds *s, time_t timeout)
{
	struct tree *tree;
	struct err err = { 0 };

	for (int64_t respawn_ms = RESPAWN_MS;; respawn_ms = MIN(respawn_ms * 2, (int64_t)RESPAWN_MAX_MS)) {
		if (trees_refresh_with_others(s, &err) < 0)
			break;
		tree = trees_dead(s);
		if (!tree)
			tree = trees_wait(s, -1, (int64_t)timeout * 1000);
		if (!tree)
			return outage_start_stalls(&s->m, "", &s->progress) ? give_up_start(s) : SCHA_ERR_NOERR;
		_cleanup_free_ char *words = tree_last_words(tree);

		log_err("The application died during its start%s", words);
		if (too_many_deaths(s)) {
			log_err("Application failed to stay up. Start method Failure.");
			return SCHA_ERR_FAIL;
		}
		(void)poll(NULL, 0, (int)respawn_ms);
		if (tree_start_again(tree, &err) < 0)
			break;
	}
	log_err("%s", err.text);
	return SCHA_ERR_STATE;
}

scha_err_t scds_svc_wait(scds_handle_t handle, time_t timeout)
{
	struct scds *s = scds_of(handle);
	scha_err_t e;

	if (!s || timeout < 0)
		return SCHA_ERR_INVAL;
	e = wait_and_respawn(s, timeout);
	trees_forget_others(s);
	return e;
}

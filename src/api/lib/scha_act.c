/* The API functions that change something, and some small ones. */
#include <errno.h>
#include <libintl.h>
#include <syslog.h>

#include "base/json.h"
#include "base/paths.h"
#include "api/lib/ask.h"
#include "api/lib/optag.h"
#include "api/lib/scha_act.h"
#include <scha.h>

static const char *const control_tags[] = {
	SCHA_GIVEOVER, SCHA_RESTART, SCHA_RESOURCE_RESTART, SCHA_RESOURCE_IS_RESTARTED, SCHA_CHECK_GIVEOVER,
	SCHA_CHECK_RESTART, SCHA_IGNORE_FAILED_START, SCHA_RESOURCE_DISABLE, SCHA_CHANGE_STATE_ONLINE,
	SCHA_CHANGE_STATE_OFFLINE, NULL
};

static json_t *with_zone(json_t *params, const char *zone)
{
	if (zone && *zone && !streq(zone, "global"))
		ju_set_new(params, "zone", ju_string(zone));
	return params;
}

static scha_err_t request(const char *zone, json_t *object, int timeout_ms, struct err *err)
{
	json_t *params = ju_pack("{s:o, s:i, s:s*}", "request", object, "wait_ms", timeout_ms, "method", getenv(ENV_METHOD));

	return ask_cluster(ASK_CLUSTER("Request"), with_zone(params, zone), timeout_ms, NULL, err);
}

scha_err_t act_control(const char *tag, const char *rgname, const char *rname, const char *zone, struct err *err)
{
	int i;

	if (!tag || !rgname || !rname)
		return SCHA_ERR_INVAL;
	i = keyword_find(control_tags, tag);
	if (i < 0)
		return SCHA_ERR_TAG;
	return request(zone, ju_pack("{s:s, s:s, s:o, s:o}", "op", "control", "tag", control_tags[i], "rg", ju_string(rgname),
			       "rs", ju_string(rname)), ASK_CONTROL_MS, err);
}

/* Only a fault monitor asks again, so the request of a resource without one is never put off. */
static bool is_put_off(const char *tag, const char *rgname, const char *rname, const char *zone)
{
	static const char *const cures[] = { SCHA_GIVEOVER, SCHA_RESTART, SCHA_RESOURCE_RESTART, SCHA_CHECK_GIVEOVER, SCHA_CHECK_RESTART, NULL };
	_cleanup_shape_ const struct get_resource_reply *rs = NULL;
	json_t *params;

	if (!tag || !rgname || !rname || keyword_find(cures, tag) < 0)
		return false;
	params = with_zone(ju_pack("{so,so}", "resource", ju_string(rname), "group", ju_string(rgname)), zone);
	return ASK_READ("GetResource", params, get_resource_reply, &rs, NULL) == SCHA_ERR_NOERR &&
	       rs->awaits_storage && rs->monitored && !rs->no_monitor;
}

scha_err_t act_control_of_agent(const char *tag, const char *rgname, const char *rname, const char *zone, struct err *err)
{
	if (!is_put_off(tag, rgname, rname, zone))
		return act_control(tag, rgname, rname, zone, err);
	(void)err_set(err, -EAGAIN, "resource %s may be waiting for a cluster file system or global device that fails over; probe it again later",
		      rname);
	return SCHA_ERR_RECONF;
}

scha_err_t act_restart_or_fail_over(const char *rgname, const char *rname, struct err *err)
{
	return request(NULL, ju_pack("{s:s, s:s, s:o, s:o, s:b}", "op", "control", "tag", SCHA_RESOURCE_RESTART,
				     "rg", ju_string(rgname), "rs", ju_string(rname), "fail_over", true), ASK_CONTROL_MS, err);
}

scha_err_t act_setstatus(const char *rname, const char *rgname, const char *zone, scha_rsstatus_t status,
			 const char *status_msg, json_t *values, struct err *err)
{
	if (!rname || !rgname)
		return SCHA_ERR_INVAL;
	if ((int)status < SCHA_RSSTATUS_OK || status > SCHA_RSSTATUS_UNKNOWN)
		return SCHA_ERR_RSTATUS;
	return request(zone, ju_pack("{s:s, s:o, s:o, s:s, s:o, s:O*}", "op", "status", "rg", ju_string(rgname),
			       "rs", ju_string(rname), "status", scha_rsstatus_names[status],
			       "msg", ju_string(status_msg ? status_msg : ""), "values", values), ASK_TIMEOUT_MS, err);
}

scha_err_t scha_control(const char *tag, const char *rgname, const char *rname)
{
	return act_control_of_agent(tag, rgname, rname, NULL, NULL);
}

scha_err_t scha_control_zone(const char *tag, const char *rgname, const char *rname, const char *zonename)
{
	return act_control_of_agent(tag, rgname, rname, zonename, NULL);
}

scha_err_t scha_resource_setstatus(const char *rname, const char *rgname, scha_rsstatus_t status, const char *status_msg)
{
	return act_setstatus(rname, rgname, NULL, status, status_msg, NULL, NULL);
}

scha_err_t scha_resource_setstatus_zone(const char *rname, const char *rgname, const char *zonename,
					scha_rsstatus_t status, const char *status_msg)
{
	return act_setstatus(rname, rgname, zonename, status, status_msg, NULL, NULL);
}

scha_err_t scha_cluster_getlogfacility(int *logfacility)
{
	if (!logfacility)
		return SCHA_ERR_INVAL;
	*logfacility = LOG_DAEMON;
	return SCHA_ERR_NOERR;
}

/* The documented type is char *, but agents must not write to the text. */
char *scha_strerror(scha_err_t err)
{
#define ERR_TEXT(name, value, text) case name: return (char *)(uintptr_t)text;
	switch (err) {
	SCHA_ERR_LIST(ERR_TEXT)
	}
#undef ERR_TEXT
	return (char *)(uintptr_t)"unknown error";
}

/* Translated according to LC_MESSAGES, if a message catalogue is installed; else the same text. */
char *scha_strerror_i18n(scha_err_t err)
{
	return dgettext("parhelion", scha_strerror(err));
}

#include "api/dsdl/fault_monitor.h"

#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "api/dsdl/command.h"
#include "api/lib/ask.h"
#include "api/lib/optag.h"
#include "core/health/health.h"

struct fm_config fm_config_of(const struct method *m)
{
	const char *mode = method_str(m, "Failover_mode", "NONE");
	struct fm_config config = {
		.retry_count = method_int(m, "Retry_count", 2),
		.retry_interval_ms = (uint64_t)MAX(method_int(m, "Retry_interval", 370), (int64_t)0) * 1000,
		.mode = FM_MODE_NORMAL,
	};

	if (strieq(mode, "LOG_ONLY"))
		config.mode = FM_MODE_LOG_ONLY;
	else if (strieq(mode, "RESTART_ONLY") || !method_bool(m, "Failover_enabled", true))
		config.mode = FM_MODE_RESTART_ONLY;
	return config;
}

/* Sets or removes HEALTH_VALUE_SILENT.  Caller decrefs.  NULL: the values of the resource stay. */
static json_t *with_silence(struct status_sender *sender, const struct method *m, scha_rsstatus_t status, json_t *values)
{
	bool tells = sender->is_silent && status != SCHA_RSSTATUS_OK;
	bool has_told = sender->told_silence || (!sender->known && json_object_get(m->resource->values, HEALTH_VALUE_SILENT));
	json_t *copy = values || tells || has_told ? json_deep_copy(values ?: m->resource->values) ?: json_object() : NULL;

	(void)json_object_del(copy, HEALTH_VALUE_SILENT);
	if (tells)
		ju_set_new(copy, HEALTH_VALUE_SILENT, json_sprintf("%lld", (long long)(clock_ms() - sender->served_ms)));
	sender->told_silence = tells;
	return copy;
}

static void send_request(struct status_sender *sender, const struct method *m, scha_rsstatus_t status, const char *text, json_t *given)
{
	_cleanup_json_ json_t *values = with_silence(sender, m, status, given);
	_cleanup_free_ char *path = ask_path(PATH_CLUSTERD_SOCK);
	struct err err = { 0 };
	json_t *request;
	int r;

	status_sender_done(sender);
	request = ju_pack("{s:{s:s, s:o, s:o, s:s, s:s, s:O*}}", "request", "op", "status", "rg", ju_string(m->rg),
			  "rs", ju_string(m->rs), "status", scha_rsstatus_names[status], "msg", text, "values", values);
	r = vl_conn_open(path, ASK_TIMEOUT_MS, &sender->conn, &err);
	if (r < 0)
		json_decref(request);
	else
		r = vl_conn_send(sender->conn, ASK_CLUSTER("Request"), request, false, &err);
	if (r < 0)
		log_warn("the status was not set: %s", err.text);
	sender->known = true;
	sender->status = status;
}

void status_send(struct status_sender *sender, const struct method *m, scha_rsstatus_t status, const char *text)
{
	if (!sender->off && !(sender->known && status == sender->status))
		send_request(sender, m, status, text, NULL);
}

void status_send_online(struct status_sender *sender, const struct method *m, const struct inspection *found)
{
	bool is_new = !streq(found->replaced, sender->told.replaced);
	_cleanup_json_ json_t *values = inspection_values(found, m);
	_cleanup_free_ char *text = inspection_text(found);

	if (is_new || !sender->known || sender->status != SCHA_RSSTATUS_OK)
		send_request(sender, m, SCHA_RSSTATUS_OK, text, values);
	sender->told = *found;
}

void status_publish(struct status_sender *sender, const struct method *m, scha_rsstatus_t status, const char *text)
{
	_cleanup_json_ json_t *values = with_silence(sender, m, status, NULL);

	method_publish(m, status, text, NULL, values);
}

void status_sender_done(struct status_sender *sender)
{
	vl_conn_close(sender->conn);
	sender->conn = NULL;
}

#include "compat/foreign/methods.h"

#include <errno.h>

#include "base/log.h"
#include "base/service_clock.h"
#include "api/dsdl/command.h"

#define RETRY_MIN_MS INT64_C(1000)      /* doubles after each refusal */
#define RETRY_MAX_MS INT64_C(60000)

int64_t foreign_deadline(const struct scds *s, const char *property, int percent)
{
	return clock_ms() + method_int(&s->m, property, 60) * 10 * percent;
}

void verdict_begin(struct scds *s)
{
	s->parked_ns = service_clock_parked_ns();
}

void verdict_report(struct verdict *verdict, struct scds *s, scha_rsstatus_t status, int failure, const char *text)
{
	bool is_new = !streq(verdict->text, text);
	scha_err_t e = SCHA_ERR_NOERR;

	if (is_new && status != SCHA_RSSTATUS_OK)
		log_tagged(NULL, failure ? LOG_ERR : LOG_WARNING, "%s", text);
	if (is_new)
		status_publish(&s->status, &s->m, status, text);
	text_printf(verdict->text, sizeof verdict->text, "%s", text);
	if (failure)
		e = scds_act_on_result(s, failure);
	if (e == SCHA_ERR_FAIL && verdict->retry_ms) {
		log_notice("No other node can run the service: restarting it here.");
		e = scds_restart_resource((scds_handle_t)s);
	}
	verdict->retry_ms = e != SCHA_ERR_NOERR ? MAX(2 * verdict->retry_ms, RETRY_MIN_MS) : 0;
	verdict->retry_ms = MIN(verdict->retry_ms, RETRY_MAX_MS);
}

static int check_monitor(scha_err_t e, struct err *err)
{
	return e == SCHA_ERR_NOERR ? 0 : err_set(err, -EIO, "cannot control the fault monitor: %s", scds_error_string(e));
}

static int start_monitor(struct scds *s, struct err *err)
{
	_cleanup_free_ char *probe = xasprintf("%.*s_probe", (int)strcspn(s->m.name, "_"), s->m.name);
	scds_pmf_status_t status;
	scha_err_t e = scds_pmf_get_status((scds_handle_t)s, SCDS_PMF_TYPE_MON, 0, &status);

	if (e == SCHA_ERR_NOERR && status != SCDS_PMF_MONITORED)
		e = scds_pmf_start((scds_handle_t)s, SCDS_PMF_TYPE_MON, 0, probe, -1);
	return check_monitor(e, err);
}

static int stop_monitor(struct scds *s, struct err *err)
{
	return check_monitor(scds_pmf_stop((scds_handle_t)s, SCDS_PMF_TYPE_MON, 0, SIGKILL, method_int(&s->m, "Monitor_stop_timeout", 60)), err);
}

static int restart_monitor(struct scds *s, struct err *err)
{
	return check_monitor(scds_pmf_restart_fm((scds_handle_t)s, 0), err);
}

static int run_method(struct scds *s, const struct foreign_method *methods, size_t n, struct err *err)
{
	static const struct foreign_method common[] = {
		{ "monitor_start", start_monitor }, { "monitor_stop", stop_monitor }, { "update", restart_monitor },
	};
	const char *name = strchr(s->m.name, '_');

	for (size_t i = 0; name && i < n + ARRAY_SIZE(common); i++) {
		const struct foreign_method *method = i < n ? &methods[i] : &common[i - n];

		if (streq(name + 1, method->name))
			return method->run(s, err);
	}
	return err_set(err, -ENOSYS, "there is no method %s", s->m.name);
}

static bool changes_state(const char *program)
{
	const char *method = strchrnul(program, '_');

	return streq(method, "_start") || streq(method, "_stop");
}

int foreign_main(int argc, char **argv, const struct foreign_method *methods, size_t n)
{
	struct err err = { 0 };
	scds_handle_t handle;
	int r;

	if (scds_initialize(&handle, argc, argv) != SCHA_ERR_NOERR)
		return 1;                       /* the reason was logged */
	scds_of(handle)->status.off = true;     /* our status messages say more than those of the library */
	r = run_method(scds_of(handle), methods, n, &err);
	if (r < 0)
		log_err("%s", err.text);
	if (r < 0 && changes_state(scds_of(handle)->m.name))
		method_status(&scds_of(handle)->m, SCHA_RSSTATUS_FAULTED, err.text);
	scds_close(&handle);
	return r < 0;
}

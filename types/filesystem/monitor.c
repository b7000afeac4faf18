#include "filesystem/monitor.h"

#include <errno.h>

#include "HAStoragePlus/probe.h"
#include "base/log.h"
#include "base/service_clock.h"
#include "api/dsdl/handle.h"
#include "api/lib/group_watch.h"
#include "api/lib/scha_act.h"

/* 0, or an errno.  A read that still hangs from the last call is not repeated. */
static int read_device(const struct method *m, struct probes *probes, int64_t timeout_s)
{
	_cleanup_(storage_done) struct storage storage = { 0 };

	strlist_add(&storage.devices, method_str(m, "Device", ""));
	if (!probes->n)
		probes_new(&storage, NULL, probes);
	probes_run(probes, timeout_s * 1000);
	return probes->n ? probes->v[0].result : 0;
}

/* Returns the status message; caller frees.  A new fault is shown first, because the other nodes may take long to check their disks. */
static char *act(const struct method *m, struct probe *failed, bool is_new)
{
	int result = failed->result;
	const char *device = method_str(m, "Device", "");
	_cleanup_free_ char *why = result == ETIMEDOUT ? xasprintf("%s does not answer within %s s", device, method_str(m, "IOTimeout", ""))
						       : xasprintf("%s: %s", device, strerror(result));
	struct err refusal = { 0 };

	if (is_new)
		method_status(m, SCHA_RSSTATUS_FAULTED, why);
	if (result != ETIMEDOUT)
		(void)act_control(SCHA_GIVEOVER, m->rg, m->rs, NULL, &refusal);
	else if (method_bool(m, "RebootOnFailure", true))
		(void)storage_reboot(m, failed, why, &refusal);
	else
		(void)err_set(&refusal, -EBUSY, "programs wait until it does, or until you reboot this node");
	return *refusal.text ? xasprintf("%s; %s", why, refusal.text) : TAKE_PTR(why);
}

/* Also restarts a server that dies.  The type has no Update method, so the pause itself must notice a new interval. */
static void await_next_probe(scds_handle_t h, struct method *m, struct group_watch *watch)
{
	int64_t began_ms = service_clock_ms(), end_ms;
	scha_err_t refusal;

	do {
		if (group_watch_changed(watch, m->rg, NULL))
			(void)method_load(m, NULL);     /* after an error the last interval will do */
		end_ms = began_ms + method_int(m, "Thorough_probe_interval", 60) * 1000;
	} while (!scds_await_death(scds_of(h), true, group_watch_fd(watch), end_ms, &refusal) && service_clock_ms() < end_ms);
}

int monitor_run(scds_handle_t h, struct method *m)
{
	struct group_watch watch = { 0 };
	struct probes probes = { 0 };
	char *told = xstrdup("");

	for (;;) {
		struct err err = { 0 };
		char *text;
		int result;

		await_next_probe(h, m, &watch);
		if (method_load(m, &err) < 0) {
			log_err("%s", err.text);
			continue;
		}
		result = read_device(m, &probes, method_int(m, "IOTimeout", 120));
		text = result ? act(m, probes.v, !*told) : xstrdup("");
		if (!streq(text, told))
			method_status(m, result ? SCHA_RSSTATUS_FAULTED : SCHA_RSSTATUS_OK, text);
		free(told);
		told = text;
	}
}

/* Other errors prove nothing: only the primary can open a volume of LVM or DRBD. */
int monitor_check(struct method *m, struct err *err)
{
	_cleanup_(probes_done) struct probes probes = { 0 };
	int r = method_load(m, err);

	if (r < 0)
		return r;
	r = read_device(m, &probes, MIN(method_int(m, "IOTimeout", 120), method_int(m, "Monitor_check_timeout", 60) / 2));
	return r == ETIMEDOUT || r == EIO ? err_set(err, -EIO, "%s does not work on this node: %s", method_str(m, "Device", ""), strerror(r)) : 0;
}

/* The fault monitor.  It probes the disks each Thorough_probe_interval, and notices at once when a file system is unmounted by hand.
 *
 *     fault                               first                                  if that is refused
 *     not mounted, or became read-only    restart the group here (Retry_count)   fail over
 *     I/O error, or no answer             RebootOnFailure: end the node          fail over
 *                                         else fail over                         the status is FAULTED; try again after the next probe
 *
 * A restart of the group unmounts the file system, checks it and mounts it again.  Only the resource would not do: its dependents have files open. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <rgm/libdsdev.h>
#include <scha.h>
#include <signal.h>

#include "HAStoragePlus/probe.h"
#include "HAStoragePlus/storage.h"
#include "base/log.h"
#include "api/lib/scha_act.h"
#include "storage/mount/filesystem.h"

struct monitor {
	struct method *m;
	storage_read_fn *read;
	struct probes  probes;
	struct probe  *failed;          /* in the present look; NULL: none */
	char          *told;            /* the status message about a fault; NULL: there is none */
};

/* ---- looking ---- */

static int find_unmounted(const struct storage *storage, struct err *why)
{
	for (size_t i = 0; i < storage->files.n; i++)
		if (!fs_is_mounted(storage->files.v[i].point)) {
			(void)err_set(why, -ENODEV, "%s is not mounted any more", storage->files.v[i].point);
			return STORAGE_NOT_MOUNTED;
		}
	return 0;
}

static int find_faulty(struct monitor *monitor, struct err *why)
{
	int64_t timeout_s = method_int(monitor->m, "IOTimeout", 300);

	probes_run(&monitor->probes, timeout_s * 1000);
	for (size_t i = 0; i < monitor->probes.n; i++) {
		struct probe *p = &monitor->probes.v[i];

		if (p->result == ETIMEDOUT)
			(void)err_set(why, -p->result, "%s does not answer: an access takes longer than %lld s", p->what, (long long)timeout_s);
		else if (p->result == EROFS)
			(void)err_set(why, -p->result, "%s has become read-only after errors", p->what);
		else if (p->result)
			(void)err_set(why, -p->result, "%s: %s", p->what, strerror(p->result));
		if (p->result) {
			monitor->failed = p;
			return p->result;
		}
	}
	return 0;
}

/* ---- acting ---- */

/* Sets the status once, not after each probe. */
static void tell(struct monitor *monitor, const char *text)
{
	if (monitor->told && streq(monitor->told, text))
		return;
	log_err("%s", text);
	method_status(monitor->m, SCHA_RSSTATUS_FAULTED, text);
	free(monitor->told);
	monitor->told = xstrdup(text);
}

/* If it is refused, the status has the reason of the fault and that of the refusal. */
static bool request(struct monitor *monitor, const char *tag, const char *why)
{
	struct err err = { 0 };
	scha_err_t e = act_control(tag, monitor->m->rg, monitor->m->rs, NULL, &err);
	_cleanup_free_ char *text = xasprintf("%s; %s", why, err.code ? err.text : scha_strerror(e));

	if (e != SCHA_ERR_NOERR)
		tell(monitor, text);
	return e == SCHA_ERR_NOERR;
}

static void act(struct monitor *monitor, int result, const char *why)
{
	struct method *m = monitor->m;
	enum storage_action action;
	struct err err = { 0 };

	if (!monitor->told || strncmp(monitor->told, why, strlen(why)) != 0)
		tell(monitor, why);             /* before the request, because its reason contains the status */
	if (method_load(m, &err) < 0)           /* for the number of restarts */
		log_err("%s", err.text);
	action = storage_decide(result, method_bool(m, "RebootOnFailure", false), method_group_restarts(m), method_int(m, "Retry_count", 2));
	if (action == STORAGE_REBOOT) {
		(void)storage_reboot(m, monitor->failed, why, &err);
		log_err("RebootOnFailure is TRUE, but this node does not reboot: %s", err.text);
		action = STORAGE_FAILOVER;
	}
	if (action == STORAGE_RESTART && request(monitor, SCHA_RESTART, why))
		return;
	(void)request(monitor, SCHA_GIVEOVER, why);
}

static void recover(struct monitor *monitor)
{
	if (!monitor->told)
		return;
	method_status(monitor->m, SCHA_RSSTATUS_OK, "The disks answer again.");
	free(monitor->told);
	monitor->told = NULL;
}

/* ---- the loop ---- */

static int look(struct monitor *monitor, bool probe, struct err *err)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	struct err why = { 0 };
	int result, r = monitor->read(monitor->m, &storage, err);

	if (r < 0)
		return r;
	monitor->failed = NULL;
	result = find_unmounted(&storage, &why);
	if (result == 0 && !probe)
		return 0;
	if (result == 0 && !monitor->probes.v)
		probes_new(&storage, strieq(method_str(monitor->m, "IOOption", ""), "ReadWrite") ? monitor->m->rs : NULL, &monitor->probes);
	if (result == 0)
		result = find_faulty(monitor, &why);
	if (result == ETIMEDOUT && method_awaits_storage(monitor->m))
		return 0;
	if (result)
		act(monitor, result, why.text);
	else
		recover(monitor);
	return 0;
}

static int64_t now_ms(void) { return gethrtime() / 1000000; }

int storage_monitor(struct method *m, storage_read_fn *read, struct err *err)
{
	struct monitor monitor = { .m = m, .read = read };
	int r = method_load(m, err);
	int64_t interval_ms = method_int(m, "Thorough_probe_interval", 60) * 1000, next_ms = 0;
	_cleanup_close_ int mounts = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC);

	while (r == 0) {
		struct pollfd change = { .fd = mounts, .events = POLLPRI };
		bool probe = now_ms() >= next_ms;       /* changes of mounts may come more often than the interval */

		r = look(&monitor, probe, err);
		if (probe)
			next_ms = now_ms() + interval_ms;
		(void)poll(&change, 1, (int)MAX(next_ms - now_ms(), (int64_t)0));
	}
	probes_done(&monitor.probes);
	free(monitor.told);
	return r;                               /* the process monitor starts this program again */
}

/* ---- the methods that start and stop it ---- */

/* Level 0: only the monitor itself counts.  A child that waits for a disk cannot be killed, and must not hold up Monitor_stop. */
static scha_err_t start(scds_handle_t h, const char *program)
{
	scds_pmf_status_t status;
	scha_err_t e = scds_pmf_get_status(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, &status);

	if (e == SCHA_ERR_NOERR && status != SCDS_PMF_MONITORED)
		e = scds_pmf_start(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, program, 0);
	return e;
}

static int control(int argc, char **argv, const char *program, bool restart)
{
	scds_handle_t h;
	scha_err_t e;

	if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
		return 1;
	e = restart ? scds_pmf_restart_fm(h, SCDS_PMF_SINGLE_INSTANCE)
	  : program ? start(h, program)
		    : scds_pmf_stop(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, SIGKILL, scds_get_rs_monitor_stop_timeout(h));
	scds_close(&h);
	return e != SCHA_ERR_NOERR;
}

int storage_main(int argc, char **argv, const char *type, const struct method_row *methods, size_t count)
{
	const char *method = text_after(basename(argv[0]), type) ?: "";
	_cleanup_free_ char *program = xasprintf("%s_probe", type);
	int r;

	if (streq(method, "_monitor_start"))
		return control(argc, argv, program, false);
	if (streq(method, "_monitor_stop"))
		return control(argc, argv, NULL, false);
	r = method_main(argc, argv, methods, count);
	return r == 0 && streq(method, "_update") ? control(argc, argv, NULL, true) : r;
}

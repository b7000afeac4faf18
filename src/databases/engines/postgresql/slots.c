/* Where the rest of the keeper meets replication slots and their consumers. */
#include "databases/engines/postgresql/slots.h"

#include <signal.h>

#include "base/clock.h"
#include "base/scan.h"

#define GRACE_MS 250 /* for a consumer to take the rest of the log, when the server stops */

int pg_keep_slots(struct instance *in, const struct slot_scene *scene, struct findings *ret, struct err *err)
{
	_cleanup_(slots_done) struct slots own = { 0 };
	int r;

	pg.slots.read_ms = monotonic_ms();
	r = slots_read_own(in, &own, err);
	if (r < 0)
		return r;
	pg.slots.exist = own.n;
	in->streams.busy = scene->may_follow && (own.n || scene->upstream_has_slots);
	ret->restart_keeps = true;
	if (scene->primary)
		*in->report.slot_copies = '\0';
	r = scene->primary ? slots_keep_primary(in, scene, &own, ret)
			   : slots_keep_replica(in, scene, &own, ret);
	r = r ?: wal_hold_limit(in, &own, ret);
	return r < 0 ? err_set(err, r, "interrupted") : 0;
}

void pg_forget_copies(struct instance *in)
{
	if (*in->report.slot_copies)
		text_printf(in->report.slot_copies, sizeof in->report.slot_copies, "unknown");
}

void pg_forget_slots(struct instance *in)
{
	struct instance_report *report = &in->report;

	report->slots = report->slots_unsafe = report->slot_bytes = report->slot_limit_bytes =
		(struct figure){ 0 };
	*report->slot_copies = '\0';
}

/* A promotion would wait for the worker, and the worker for a primary that is dead. */
void pg_end_slot_sync(struct instance *in)
{
	pid_t worker = pg.slots.syncs ? pg_find_process(in, "slotsync worker", NULL) : 0;

	if (worker)
		(void)kill(worker, SIGTERM);
	pg_close(&pg.remote);
	pg.slots.attached = pg.slots.syncs = pg.slots.unread = false;
	pg.slots.retry_ms = 0;
	pg_forget_copies(in);
}

/* Such a consumer gets the rest from the next primary.  A subscriber would take its time to confirm it. */
static bool is_safe_sender(pid_t pid)
{
	for (size_t i = 0; i < PG_SAFE_SENDERS; i++)
		if (pg.slots.safe_senders[i] == pid)
			return true;
	return false;
}

/* The server waits for its senders before its last checkpoint, and again after it.  A sender whose socket is
 * full needs a second signal, so this is called until the server has ended. */
void pg_end_consumers(struct instance *in)
{
	int state = (int)pg_read_control(in).state;
	bool is_late;

	if (!pg.slots.stop_ms || state != pg.slots.stop_state)
		pg.slots.stop_ms = monotonic_ms();
	pg.slots.stop_state = state;
	is_late = monotonic_ms() - pg.slots.stop_ms >= GRACE_MS;
	if (state == CONTROL_SHUTTING_DOWN || (!is_late && !*pg.slots.safe_senders))
		return;
	FOR_WORDS(word, "/proc/%1$d/task/%1$d/children", in->server) {
		pid_t pid = (pid_t)strtol(word, NULL, 10);
		char title[256];
		const char *user;

		if (!is_late && !is_safe_sender(pid))
			continue;
		SCAN_LINE(title, sizeof title, "/proc/%d/cmdline", pid);
		user = text_after(strstr(title, ": walsender ") ?: "", ": walsender ");
		if (user && !text_after(user, REPLICATION_USER))
			(void)kill(pid, SIGTERM);
	}
}

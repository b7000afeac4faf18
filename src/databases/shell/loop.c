/* Brings the keeper its events. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "api/dsdl/pmf_client.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/portable.h"
#include "base/scan.h"
#include "databases/instance/memory.h"
#include "databases/shell/probe.h"
#include "databases/shell/shell.h"

#define ELECTION_LOOK_MS 10 /* if clusterd does not tell of changes */

static void shell_init(struct shell *s, struct instance *in, const char *role)
{
	*s = (struct shell){
		.in = in,
		.setup = { in->self, in->names, in->m->rs, role, in->data_dir, in->db->traits },
		.role = get_resource_reply_read(NULL),
	};
	s->keeper = keeper_new(&s->setup);
	memory_load(in);
}

static void shell_done(struct shell *s)
{
	keeper_free(s->keeper);
	shape_free(s->role);
	vl_conn_close(s->record_call);
	group_watch_done(&s->cluster);
}

/* ---- one step ---- */

static struct node_facts find_facts(struct shell *s)
{
	const struct instance *in = s->in;
	int status = 0;

	if (s->asker && waitpid(s->asker, NULL, WNOHANG) != 0)
		s->asker = 0;
	if (s->teller && waitpid(s->teller, &status, WNOHANG) != 0) {
		s->teller = 0;
		s->refusals += status != 0;
	}
	return (struct node_facts){
		.server = in->server,
		.memory = in->memory,
		.beside = in->beside,
		.streams = in->streams,
		.needs_restart = in->needs_restart,
		.is_asking = s->asker != 0,
		.is_telling = s->teller != 0,
		.refusals = s->refusals,
		.can_sound_peer = in->db->sound_peer && peer_is_cluster(in),
		.rested_until_ms = s->rest.ended_ms,
	};
}

static void tell_probe(struct shell *s, struct keeper_report pulse)
{
	bool has_news = pulse.since_ms != s->pulse.since_ms || pulse.process != s->pulse.process;

	s->pulse = pulse;
	s->pulse.rest = s->in->rest;
	keeper_report_write(s->setup.role, &s->pulse);
	if (has_news)
		news_tell(s->setup.role);
}

static void log_note(const struct keeper_note *note)
{
	if (note->level == NOTE_ERROR)
		log_err("%s", note->text);
	else if (note->level == NOTE_WARNING)
		log_warn("%s", note->text);
	else
		log_notice("%s", note->text);
}

static const struct keeper_action *step(struct shell *s, struct keeper_event *event)
{
	const struct keeper_effects *effects;

	event->now_ms = monotonic_ms();
	event->wall_s = realtime_ms() / 1000;
	event->facts = find_facts(s);
	effects = keeper_step(s->keeper, event);
	s->in->access = keeper_states[effects->state].access;
	s->in->is_superseded = effects->state == KEEPER_SUPERSEDED;
	s->in->always_waits = effects->stance.always_waits;
	s->in->peer.follows = effects->stance.follows_peer;
	s->in->peer.promotion = effects->stance.promotion;
	s->in->peer.leads = effects->stance.leads;
	s->in->peer.offer = effects->stance.offer;
	s->in->streams.wait_for = effects->stance.consumers_wait_for;
	for (size_t i = 0; i < effects->note_count; i++)
		log_note(&effects->notes[i]);
	if (effects->pulse)
		tell_probe(s, *effects->pulse);
	return &effects->action;
}

/* Returns false if the keeper must exit. */
static bool handle(struct shell *s, struct keeper_event *event)
{
	const struct keeper_action *action;

	if (s->in->access != ACCESS_NOBODY && server_has_ended(s->in, 0)) {
		_cleanup_free_ char *why = server_last_error(s->in);

		(void)err_set(&event->err, -ECHILD, "%s", why);
	}
	while ((action = step(s, event))->what != DO_NOTHING && action->what != DO_EXIT)
		shell_act(s, action, event);
	return action->what == DO_NOTHING;
}

int keeper_print_position(struct instance *in, struct err *err)
{
	_cleanup_free_ char *role = xstrdup(method_str(in->m, "Role", ""));
	_cleanup_(shell_done) struct shell s;
	struct keeper_event event = { KEEPER_POSITION };
	const struct keeper_action *action;

	shell_init(&s, in, role);
	while ((action = step(&s, &event))->what != DO_ANSWER)
		shell_act(&s, action, &event);
	if (!action->ok)
		return err_set(err, -ENODATA, "%s", action->text);
	(void)puts(action->text);
	return 0;
}

/* ---- the events ---- */

/* During a tick, a request of a method interrupts any query to a database server. */
static void tick(struct shell *s)
{
	rest_notice_signs(s);
	news_take(s->news_fd);
	s->in->interrupt_fd = s->listener;
	(void)handle(s, &(struct keeper_event){ KEEPER_TICK, .probe = probe_report_read(s->setup.role) });
	rest_consider(s);
	s->in->interrupt_fd = -1;
}

static bool serve(struct shell *s)
{
	static const char *const words[] = { [KEEPER_POSITION] = "position",
					     [KEEPER_PROMOTE] = "promote",
					     [KEEPER_DEMOTE] = "demote",
					     [KEEPER_RECOPY] = "recopy",
					     [KEEPER_STOP] = "stop" };
	struct keeper_event event = { KEEPER_PING, .end_ms = s->request.end_ms };

	for (enum keeper_event_kind kind = KEEPER_POSITION; kind < ARRAY_SIZE(words); kind++)
		if (streq(words[kind], s->request.what))
			event.kind = kind;
	rest_end(s);
	return handle(s, &event);
}

/* Returns the pause before the next tick.  After an event a method may follow, which comes first. */
static int64_t sleep_at_rest(struct shell *s)
{
	_cleanup_close_ int ended = pidfd_open(s->in->server, 0);
	int64_t left_ms = keeper_may_sleep_until(s->keeper) - monotonic_ms();
	struct pollfd fds[4 + ARRAY_SIZE(s->rest.fds)] = {
		{ .fd = s->listener, .events = POLLIN },
		{ .fd = ended, .events = POLLIN },
		{ .fd = group_watch_fd(&s->cluster), .events = POLLIN },
		{ .fd = s->news_fd, .events = POLLIN },
	};

	memcpy(fds + 4, s->rest.fds, s->rest.fd_count * sizeof *fds);
	if (poll(fds, 4 + s->rest.fd_count, (int)MAX(left_ms, INT64_C(0))) == 0)
		return 0;
	rest_end(s);
	s->pulse.at_ms = s->pulse.due_ms = monotonic_ms();
	tell_probe(s, s->pulse);
	return KEEPER_HURRY_MS;
}

/* A tick after each method would slow down a switch.  Returns false if the keeper must exit. */
static bool serve_until_tick(struct shell *s)
{
	int64_t pause_ms = rest_may_sleep(s)			       ? sleep_at_rest(s)
			   : keeper_hurries(s->keeper, monotonic_ms()) ? KEEPER_HURRY_MS
								       : KEEPER_LOOK_MS;
	int64_t now_ms = monotonic_ms(), latest_ms = now_ms + KEEPER_LOOK_MS, due_ms = now_ms + pause_ms;

	while ((now_ms = monotonic_ms()) < due_ms) {
		pid_t child = s->in->server ?: s->job;
		_cleanup_close_ int ended = child ? pidfd_open(child, 0) : -1;
		bool awaits = keeper_awaits_winner(s->keeper, now_ms);
		int cluster = awaits ? group_watch_fd(&s->cluster) : -1;
		struct pollfd fds[] = { { .fd = s->listener, .events = POLLIN },
					{ .fd = ended, .events = POLLIN },
					{ .fd = cluster, .events = POLLIN } };

		(void)poll(fds, ARRAY_SIZE(fds),
			   awaits && cluster < 0 ? ELECTION_LOOK_MS : (int)(due_ms - now_ms));
		if (fds[0].revents && control_accept(s->listener, &s->request)) {
			if (!serve(s))
				return false;
			due_ms = MIN(monotonic_ms() + KEEPER_HURRY_MS, latest_ms + KEEPER_LOOK_MS);
		} else if (fds[1].revents) {
			break;
		} else if (awaits && shell_cluster_has_changed(s)) {
			(void)handle(s, &(struct keeper_event){ KEEPER_NEWS });
			if (!keeper_awaits_winner(s->keeper, now_ms))
				due_ms = monotonic_ms() + KEEPER_HURRY_MS;
		}
	}
	return true;
}

/* ---- the beginning ---- */

/* Not the task of Start: pmfd may replace a keeper that has no probe by this program. */
static int start_probe(const struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = probe_tag(m);

	return pmf_start_program(m, tag, "probe", err);
}

/* A keeper that listens and hangs would hold up the methods. */
static int listen_when_disks_answer(const char *role, struct err *err)
{
	for (struct probe_report probe = probe_report_read(role); probe_disk_hangs(&probe, monotonic_ms());
	     probe = probe_report_read(role))
		(void)poll(NULL, 0, KEEPER_LOOK_MS);
	return control_listen(role, err);
}

/* The package was removed, and is back.  If this fails, the server says why it cannot start. */
static void unlock_data(const struct instance *in)
{
	_cleanup_free_ char *recovery = instance_data_path(in, "recovery.conf"),
			    *note = instance_data_path(in, DATABASE_LOCK_NOTE),
			    *space = instance_data_path(in, "ibdata1");
	char head[sizeof DATABASE_LOCK_HEAD];
	AS_USER(in);

	if (scan_text(head, sizeof head, "%s", recovery) > 0 && streq(head, DATABASE_LOCK_HEAD))
		(void)unlink(recovery);
	if (access(note, F_OK) == 0 && chmod(space, 0660) == 0)
		(void)unlink(note);
}

int keeper_run(struct instance *in, struct err *err)
{
	_cleanup_free_ char *role = xstrdup(method_str(in->m, "Role", ""));
	_cleanup_close_ int lock = control_lock(role, true, err);
	_cleanup_close_ int listener = lock < 0 ? lock : start_probe(in->m, err) ?: listen_when_disks_answer(role, err);
	struct shell s;

	if (listener < 0)
		return listener;
	(void)signal(SIGPIPE, SIG_IGN);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	unlock_data(in);
	shell_init(&s, in, role);
	s.listener = listener;
	s.news_fd = news_open(role);
	(void)handle(&s, &(struct keeper_event){ KEEPER_BEGIN });
	do
		tick(&s);
	while (serve_until_tick(&s));
	shell_done(&s);
	return 0;
}

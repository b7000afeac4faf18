/* failfastd: panics this node when a guarded process (clusterd, pmfd) has died or hangs, or when the lease of the node is over and
 * the node cannot park.
 *
 * It is locked in memory, has real-time priority, and allocates nothing after start, because it must work when nothing else does.
 * core.c and src/core/lease decide, parking.c parks the node, panic.c resets it; this file has the sockets, the timer and the signals.
 *
 * Each turn of the loop handles messages and beats before deadlines.  So messages that waited in a socket while this process could not
 * run still count: a message carries its own absolute deadline, and a confirmation the number of its beat. */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <libgen.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <sys/un.h>

#include "base/clock.h"
#include "base/disk_trial.h"
#include "base/err.h"
#include "base/log.h"
#include "base/paths.h"
#include "core/lease/silence.h"
#include "node/failfastd/core.h"
#include "node/failfastd/panic.h"
#include "node/failfastd/parking.h"
#include "node/failfastd/protocol.h"
#include "node/failfastd/say.h"
#include "node/failfastd/watchdog.h"
#include "node/failfastd/wire.h"

#define RT_PRIORITY        50
#define STACK_BYTES        (64 << 10)   /* touched once, so that it is resident */

#define PAUSE_NS           100000000ull /* if a timer fires this late, the machine was paused */
#define LOOK_NS            1000000000ull        /* the timer fires at least this often before a deadline, so that it shows a pause */
#define DISK_LOOK_NS       100000000ull /* the same while the system disk is under suspicion */
#define REJOIN_NS          (FAILFAST_REJOIN_MS * NS_PER_MS)
#define REJOIN_LATE_NS     500000000ull

enum { FD_LISTEN, FD_TIMER, FD_SIGNAL, FD_LINKS, FD_CLIENTS = FD_LINKS + FAILFAST_LINKS_MAX, FD_COUNT = FD_CLIENTS + FF_CLIENTS_MAX };

struct daemon {
	struct ff_core  core;
	struct watchdog dog;
	struct pollfd   fds[FD_COUNT];          /* clients: fd -1 is a free place */
	int             slots[FF_CLIENTS_MAX];  /* slot of core for each client, -1: connected but not registered */
	uint64_t        due_ns;                 /* when the timer fires; 0: not set */
	struct lease    lease;
	struct silences silences;
	struct wire     wire;
	int             holder;                 /* the client that controls the lease: clusterd; -1: none */
	int             shown_fd;
	struct failfast_shown *shown;
	struct parking  parking;
	bool            acts;                   /* as clusterd has told it */
	enum lease_load load;                   /* as clusterd has told it */
	uint64_t        rejoin_ns;              /* the clean-up of clusterd must be done by then; 0: there is none */
	bool            rejoins;                /* clusterd is out of the log, and has not come back yet */
	uint64_t        disk_look_ns;           /* the last look at the disk; 0: it is not under suspicion */
	uint64_t        woke_ns;                /* the end of the last pause of the machine */
	bool            done;
};

static uint64_t now_ns(void) { return clock_ns(CLOCK_MONOTONIC); }

/* A node that has lost its lease was only paused or cut off. */
static void begin_panic(struct daemon *d)
{
	if (d->rejoin_ns || (d->acts && lease_until_ns(&d->lease) <= clock_ns(CLOCK_MONOTONIC_RAW)))
		node_panic_excuse();
	parking_slam(&d->parking);
	wire_say_farewell(&d->wire, &d->lease);
}

[[noreturn]] static void end_node(struct daemon *d, const char *reason)
{
	begin_panic(d);
	(void)snprintf(d->shown->why, sizeof d->shown->why, "%s", reason);
	atomic_store(&d->shown->ends, true);
	node_panic(reason);
}

/* ---- parking ---- */

static void need_freezer(struct daemon *d, int result)
{
	if (result < 0)
		end_node(d, "Failfast: Aborting because the services of this node cannot be frozen or thawed.");
}

/* What the lease may count on.  Logs each change of the reason why the node cannot park. */
static enum lease_load real_load(struct daemon *d)
{
	char why[GATE_WHY_MAX];
	bool works = parking_works(&d->parking, why);

	if (d->holder >= 0 && !streq(why, d->shown->why_unparkable)) {
		(void)snprintf(d->shown->why_unparkable, sizeof d->shown->why_unparkable, "%s", why);
		if (works)
			say(LOG_NOTICE, "this node can park again");
		else
			say(LOG_WARNING, "this node cannot park, and panics at the end of its lease: %s", why);
	}
	return works ? d->load : LEASE_LOAD_UNPARKABLE;
}

static void park(struct daemon *d)
{
	bool is_new = !d->parking.frozen;

	need_freezer(d, parking_park(&d->parking));
	if (is_new)
		say(LOG_WARNING, "the lease is over; this node is parked");
}

/* A node that has just become unparkable keeps a closed gate until it has a lease or panics. */
static void let_run(struct daemon *d)
{
	uint64_t until = MAX(lease_until_ns(&d->lease), (uint64_t)1);
	bool was_frozen = d->parking.frozen;
	bool gated = d->acts && (lease_parks(&d->lease) || (until <= clock_ns(CLOCK_MONOTONIC_RAW) && parking_is_closed(&d->parking)));

	need_freezer(d, parking_run_until(&d->parking, gated ? until : 0));
	if (was_frozen && !d->parking.frozen && d->acts)
		say(LOG_NOTICE, "the lease is back; this node goes on");
}

static int begin_rejoin(struct daemon *d, int client)
{
	if (d->holder != client || real_load(d) == LEASE_LOAD_UNPARKABLE)
		return -EBUSY;
	need_freezer(d, parking_hold(&d->parking));
	lease_set_load(&d->lease, d->load);
	wire_say_farewell(&d->wire, &d->lease);
	lease_begin_undo(&d->lease);
	d->acts = false;
	d->load = LEASE_LOAD_UNPARKABLE;
	d->rejoin_ns = now_ns() + REJOIN_NS;
	d->rejoins = true;
	ff_core_lease(&d->core, d->slots[client], now_ns(), 0);
	return 0;
}

/* The deadline stays, as that of clusterd, until clusterd has started and sets another. */
static int end_rejoin(struct daemon *d, int client)
{
	if (d->holder != client || !d->rejoin_ns)
		return -EINVAL;
	ff_core_lease(&d->core, d->slots[client], now_ns(), now_ns() + REJOIN_NS);
	d->rejoin_ns = 0;
	lease_undone(&d->lease);
	parking_release(&d->parking);
	return 0;
}

/* ---- the lease ---- */

/* CLOCK_MONOTONIC_RAW is not slewed by NTP, which may make CLOCK_MONOTONIC 8 % slower for hours. */
static uint64_t lease_now_ns(void) { return clock_ns(CLOCK_MONOTONIC_RAW); }

static void send_beats(struct daemon *d)
{
	lease_begin_beat(&d->lease, lease_now_ns());
	wire_send_beats(&d->wire, &d->lease);
	wire_send_hearing(&d->wire, &d->lease, lease_now_ns(), d->dog.timeout_s, &d->shown->hearing);
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++)
		atomic_store(&d->shown->loses_long[i], wire_loses_long(&d->wire, i, d->lease.sent_ns));
}

static void receive_beats(struct daemon *d, size_t link)
{
	struct lease_beat beat;

	while (wire_receive(&d->wire, link, lease_now_ns(), &d->shown->keying, &beat)) {
		silences_hear(&d->silences, &d->lease, lease_now_ns(), &beat);
		if (!beat.incarnation)
			continue;       /* a farewell */
		atomic_store(&d->shown->beat_ns[beat.from], lease_now_ns());
		if (!nodeset_has(d->lease.setting.nodes, beat.from))
			atomic_store(&d->shown->stranger_ns[beat.from], lease_now_ns());
		if (lease_receive(&d->lease, lease_now_ns(), &beat))
			wire_answer(&d->wire, &d->lease, beat.from);
	}
}

static void show_lease(struct daemon *d)
{
	d->shown->watchdog_lead_ms = watchdog_lead_ms(&d->dog);
	atomic_store(&d->shown->parks, lease_parks(&d->lease));
	atomic_store(&d->shown->parked, d->parking.frozen);
	atomic_store(&d->shown->openings, d->parking.openings);
	atomic_store(&d->shown->until_ns, lease_until_ns(&d->lease));
	atomic_store(&d->shown->sent_ns, lease_sent_ns(&d->lease));
	atomic_store(&d->shown->ended, silences_ended(&d->silences, &d->lease));
	FOR_EACH_NODE(id, d->lease.setting.nodes) {
		atomic_store(&d->shown->heard_ns[id], lease_heard_ns(&d->lease, id));
		atomic_store(&d->shown->pause_ms[id], (uint32_t)(d->silences.of[id].pause_ns / NS_PER_MS));
		atomic_store(&d->shown->back_ns[id], d->silences.of[id].back_ns);
	}
}

/* If clusterd does not read its reports, it hangs; its own deadline detects that. */
static void report_news(struct daemon *d)
{
	struct ff_lease_message message = { .type = FF_REPORT };

	if (d->holder < 0 || !lease_has_news(&d->lease))
		return;
	message.report = lease_report(&d->lease, lease_now_ns());
	if (send(d->fds[FD_CLIENTS + d->holder].fd, &message, sizeof message, MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		say(LOG_ERR, "cannot send a report on the lease to clusterd: %s", strerror(errno));
}

static void check_lease(struct daemon *d)
{
	char reason[LEASE_REASON_MAX];
	uint64_t slept = clock_ns(CLOCK_BOOTTIME), running = now_ns();
	enum lease_verdict verdict;

	lease_slept(&d->lease, slept > running + PAUSE_NS ? slept - running : 0);
	lease_set_load(&d->lease, real_load(d));
	if (lease_beat_due(&d->lease, lease_now_ns()))
		send_beats(d);
	verdict = lease_judge(&d->lease, lease_now_ns(), reason);
	if (verdict == LEASE_OVER)
		end_node(d, reason);
	if (verdict == LEASE_ASK)
		send_beats(d);
	if (lease_is_parked(&d->lease))
		park(d);
	else
		let_run(d);
	show_lease(d);
	report_news(d);
}

static void lease_message(struct daemon *d, int client, const struct ff_lease_message *m)
{
	int r;

	if (d->holder != client && m->type != FF_KEY) {
		say(LOG_ERR, "message %u about the lease came before the key of the cluster; it is ignored", m->type);
		return;
	}
	d->rejoins &= m->type != FF_SETTING;
	switch (m->type) {
	case FF_KEY:
		d->holder = client;
		wire_set_keys(&d->wire, m->key, m->key, 0, &d->shown->keying);
		break;
	case FF_KEYS:
		wire_set_keys(&d->wire, m->keys.own, m->keys.other, m->keys.number, &d->shown->keying);
		break;
	case FF_NODE:
		r = wire_set_node(&d->wire, &m->node, m->node.id == d->lease.setting.self);
		if (r < 0)
			say(LOG_ERR, "cannot open UDP port %u for the beats of this node on a link: %s", LEASE_PORT, strerror(-r));
		for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++)
			d->fds[FD_LINKS + i].fd = d->wire.fd[i];
		break;
	case FF_SETTING: lease_set(&d->lease, lease_now_ns(), &m->setting); break;
	case FF_MEMBERS: lease_stop_others(&d->lease, &m->members); break;
	case FF_COUNT:   lease_recount(&d->lease, lease_now_ns(), &m->count); break;
	case FF_ACT:     lease_act(&d->lease, d->acts = m->acts); break;
	case FF_LOAD:    d->load = (enum lease_load)m->load; break;
	default:         say(LOG_ERR, "message %u is unknown; it is ignored", m->type);
	}
}

static void lease_client_gone(struct daemon *d, int client)
{
	if (d->holder != client)
		return;
	d->holder = -1;
	d->rejoins = false;
	d->acts = false;
	d->load = LEASE_LOAD_UNPARKABLE;
	wire_say_farewell(&d->wire, &d->lease);
	lease_leave(&d->lease);
}

/* ---- guarded processes ---- */

/* A reset cures no disk.  So the deadlines of processes stand still while it stalls, except that of a clusterd in the log: the other nodes
 * wait for that one.  The deadlines of the lease, which protect shared data, never do. */
static void excuse_stall(struct daemon *d, uint64_t now)
{
	int strict = d->holder < 0 || d->rejoins ? -1 : d->slots[d->holder];
	bool is_late = ff_core_is_late(&d->core, now, strict) || (d->rejoin_ns && d->rejoin_ns + REJOIN_LATE_NS <= now + REJOIN_NS);
	uint64_t stalled_ns = is_late && disk_trial_ask().stalls && d->disk_look_ns ? now - d->disk_look_ns : 0;

	d->disk_look_ns = is_late || d->rejoin_ns ? now : 0;
	ff_core_excuse(&d->core, stalled_ns, strict);
	d->rejoin_ns += d->rejoin_ns ? stalled_ns : 0;
}

static void check_deadlines(struct daemon *d)
{
	char reason[FF_REASON_MAX];
	uint64_t now = now_ns(), raw = lease_now_ns(), next, lease_due, feed_due;
	struct itimerspec spec = { 0 };

	if (d->due_ns && now > d->due_ns + PAUSE_NS) {
		ff_core_paused(&d->core, now - d->due_ns);
		d->rejoin_ns += d->rejoin_ns ? now - d->due_ns : 0;
		d->woke_ns = now;
	}
	excuse_stall(d, now);
	if (d->rejoin_ns && now >= d->rejoin_ns)
		end_node(d, "Failfast: Aborting because \"clusterd\" has not ended the services of this node in time.");
	if (ff_core_due(&d->core, now, reason))
		end_node(d, reason);
	feed_due = watchdog_feed(&d->dog, lease_until_ns(&d->lease), lease_deadline_ns(&d->lease));
	if (d->dog.about_to_fire)
		end_node(d, "Failfast: Aborting because no majority of the cluster has confirmed this node, and heartbeat_timeout is almost over.");
	next = ff_core_deadline(&d->core);
	if (d->rejoin_ns && (!next || d->rejoin_ns < next))
		next = d->rejoin_ns;
	next = MIN(next, now + (d->disk_look_ns ? DISK_LOOK_NS : LOOK_NS));
	lease_due = lease_due_ns(&d->lease);
	if (feed_due && (!lease_due || feed_due < lease_due))   /* both are times of the clock of the lease */
		lease_due = feed_due;
	if (lease_due) {
		lease_due = now + (lease_due > raw ? lease_due - raw : 1);
		next = next ? MIN(next, lease_due) : lease_due;
	}
	d->due_ns = next;
	spec.it_value.tv_sec = (time_t)(next / 1000000000ull);
	spec.it_value.tv_nsec = (long)(next % 1000000000ull);
	if (timerfd_settime(d->fds[FD_TIMER].fd, TFD_TIMER_ABSTIME, &spec, NULL) < 0)
		node_panic("Failfast: Aborting because the timer of failfastd failed.");
}

static void client_close(struct daemon *d, size_t i)
{
	lease_client_gone(d, (int)i);
	close(d->fds[FD_CLIENTS + i].fd);
	d->fds[FD_CLIENTS + i].fd = -1;
	d->slots[i] = -1;
}

static void client_lost(struct daemon *d, size_t i)
{
	int slot = d->slots[i];

	if (d->holder == (int)i && parking_is_closed(&d->parking))
		(void)parking_hold(&d->parking);        /* the node panics next, and must not go on before */
	client_close(d, i);
	if (slot < 0)
		return;
	ff_core_lost(&d->core, slot, now_ns());
	say(LOG_ERR, "\"%s\" died; this node panics in %u seconds unless it is restarted", d->core.clients[slot].name,
		d->core.clients[slot].grace_s);
}

static void client_answer(struct daemon *d, size_t i, int result)
{
	struct ff_message answer = { .type = FF_ACK, .result = result };

	/* If the answer cannot be sent, the client times out. */
	(void)!send(d->fds[FD_CLIENTS + i].fd, &answer, sizeof answer, MSG_DONTWAIT | MSG_NOSIGNAL);
}

/* The answer carries the descriptor of the shared memory. */
static void client_show(struct daemon *d, size_t i)
{
	union { struct cmsghdr header; char room[CMSG_SPACE(sizeof(int))]; } control = { 0 };
	struct ff_message answer = { .type = FF_ACK };
	struct iovec data = { &answer, sizeof answer };
	struct msghdr out = { .msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control };

	control.header = (struct cmsghdr) { .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS, .cmsg_len = CMSG_LEN(sizeof(int)) };
	memcpy(CMSG_DATA(&control.header), &d->shown_fd, sizeof d->shown_fd);
	(void)!sendmsg(d->fds[FD_CLIENTS + i].fd, &out, MSG_DONTWAIT | MSG_NOSIGNAL);   /* as client_answer() */
}

/* A client may have read its clock before a pause of the machine, and send the deadline after it.
 * A long lease is chosen for slow machines, so there the daemons get more time than the node. */
static void client_alive(struct daemon *d, int slot, uint64_t deadline_ns)
{
	uint64_t now = now_ns();

	if (deadline_ns && d->woke_ns && now < d->woke_ns + LOOK_NS)
		deadline_ns = MAX(deadline_ns, now + LOOK_NS);
	if (deadline_ns)
		deadline_ns = MAX(deadline_ns, now + 2 * NS_PER_MS * d->lease.setting.lease_ms);
	if (d->rejoin_ns && deadline_ns && d->holder >= 0 && slot == d->slots[d->holder])
		d->rejoin_ns = deadline_ns;     /* it waits for its disk */
	else
		ff_core_lease(&d->core, slot, now, deadline_ns);
}

/* passed_fd: came with the message; -1: none.  It is taken if it is needed. */
static void client_message(struct daemon *d, size_t i, const struct ff_message *m, int *passed_fd)
{
	char reason[FF_REASON_MAX];
	int *slot = &d->slots[i], r;

	if (m->type == FF_REGISTER && *slot < 0) {
		r = ff_core_register(&d->core, now_ns(), m->text, m->grace_s);
		*slot = r < 0 ? -1 : r;
		client_answer(d, i, MIN(r, 0));
		if (r >= 0)
			say(LOG_INFO, "\"%s\" is guarded, grace %u s", m->text, m->grace_s);
	} else if (m->type == FF_SHOW && *slot >= 0) {
		client_show(d, i);
	} else if (m->type == FF_ALIVE && *slot >= 0) {
		client_alive(d, *slot, m->deadline_ns);
	} else if (m->type == FF_FREEZER && *slot >= 0 && *passed_fd >= 0) {
		need_freezer(d, parking_set_freezer(&d->parking, TAKE_FD(*passed_fd)));
		client_answer(d, i, 0);
	} else if (m->type == FF_REJOIN_BEGIN && *slot >= 0) {
		client_answer(d, i, begin_rejoin(d, (int)i));
	} else if (m->type == FF_REJOIN_END && *slot >= 0) {
		client_answer(d, i, end_rejoin(d, (int)i));
	} else if (m->type == FF_GOODBYE && *slot >= 0) {
		say(LOG_INFO, "\"%s\" is not guarded any more", d->core.clients[*slot].name);
		ff_core_goodbye(&d->core, *slot);
		*slot = -1;
		client_answer(d, i, 0);
		client_close(d, i);
	} else if (m->type == FF_PANIC && *slot >= 0) {
		(void)snprintf(reason, sizeof reason, "Failfast: Aborting because \"%s\" asked for it: %s",
			       d->core.clients[*slot].name, m->text);
		begin_panic(d);
		node_panic(reason);
	} else {
		say(LOG_ERR, "message %u from a client in the wrong state; its connection is closed", m->type);
		client_lost(d, i);
	}
}

static ssize_t client_receive(int fd, void *message, size_t size, int *ret_passed_fd)
{
	union { struct cmsghdr header; char room[CMSG_SPACE(sizeof(int))]; } control = { 0 };
	struct iovec data = { message, size };
	struct msghdr in = { .msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = CMSG_LEN(sizeof(int)) };
	ssize_t n = recvmsg(fd, &in, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);

	if (n >= 0 && control.header.cmsg_type == SCM_RIGHTS && control.header.cmsg_len == CMSG_LEN(sizeof(int)))
		memcpy(ret_passed_fd, CMSG_DATA(&control.header), sizeof *ret_passed_fd);
	return n;
}

static void client_readable(struct daemon *d, size_t i)
{
	int fd = d->fds[FD_CLIENTS + i].fd;

	while (d->fds[FD_CLIENTS + i].fd == fd) {
		union { struct ff_message guard; struct ff_lease_message lease; } m;
		_cleanup_close_ int passed_fd = -1;
		ssize_t n = client_receive(fd, &m, sizeof m, &passed_fd);

		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n == sizeof m.lease && d->slots[i] >= 0) {
			lease_message(d, (int)i, &m.lease);
			continue;
		}
		if (n != sizeof m.guard) {
			client_lost(d, i);
			return;
		}
		m.guard.text[sizeof m.guard.text - 1] = '\0';
		client_message(d, i, &m.guard, &passed_fd);
	}
}

static void accept_client(struct daemon *d)
{
	int fd = accept4(d->fds[FD_LISTEN].fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	struct ucred cred;
	socklen_t len = sizeof cred;

	if (fd < 0)
		return;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &cred, &len) < 0 || (cred.uid != 0 && cred.uid != geteuid())) {
		close(fd);
		return;
	}
	for (size_t i = 0; i < FF_CLIENTS_MAX; i++)
		if (d->fds[FD_CLIENTS + i].fd < 0) {
			d->fds[FD_CLIENTS + i].fd = fd;
			d->slots[i] = -1;
			return;
		}
	say(LOG_ERR, "more than %d clients; one is refused", FF_CLIENTS_MAX);
	close(fd);
}

static void handle_signal(struct daemon *d)
{
	struct signalfd_siginfo info;

	if (read(d->fds[FD_SIGNAL].fd, &info, sizeof info) != sizeof info)
		return;
	if (ff_core_count(&d->core) == 0)
		d->done = true;
	else
		say(LOG_WARNING, "signal %u is ignored: %zu processes are guarded or have died", info.ssi_signo,
			 ff_core_count(&d->core));
}

static void turn(struct daemon *d)
{
	if (poll(d->fds, FD_COUNT, -1) < 0 && errno != EINTR)
		node_panic("Failfast: Aborting because poll(2) of failfastd failed.");
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++)
		if (d->fds[FD_LINKS + i].fd >= 0 && d->fds[FD_LINKS + i].revents)
			receive_beats(d, i);
	for (size_t i = 0; i < FF_CLIENTS_MAX; i++)
		if (d->fds[FD_CLIENTS + i].fd >= 0 && d->fds[FD_CLIENTS + i].revents)
			client_readable(d, i);
	if (d->fds[FD_LISTEN].revents)
		accept_client(d);
	if (d->fds[FD_SIGNAL].revents)
		handle_signal(d);
	check_lease(d);
	check_deadlines(d);             /* sets the timer again, which also clears it */
}

/* Protects failfastd from swapping, other processes and the out-of-memory killer.  It also works without, so a failure is only a warning. */
static void harden(void)
{
	struct sched_param param = { .sched_priority = RT_PRIORITY };
	volatile char stack[STACK_BYTES];
	int fd;

	for (size_t i = 0; i < sizeof stack; i += 512)
		stack[i] = 0;
	if (mlockall(MCL_CURRENT | MCL_FUTURE) < 0)
		log_warn("cannot lock memory: %s", strerror(errno));
	if (sched_setscheduler(0, SCHED_RR, &param) < 0)
		log_warn("cannot get real-time priority: %s", strerror(errno));
	fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, "-1000", 5) != 5)
		log_warn("cannot get protection from the out-of-memory killer: %s", strerror(errno));
	if (fd >= 0)
		close(fd);
}

static int listen_socket(struct err *err)
{
	const char *path = path_state(PATH_FAILFAST_SOCK);
	_cleanup_free_ char *copy = xstrdup(path);
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	_cleanup_close_ int fd = -1;
	mode_t mask;
	int r;

	if (strlen(path) >= sizeof address.sun_path)
		return err_set(err, -ENAMETOOLONG, "socket path %s is too long", path);
	strcpy(address.sun_path, path);
	r = path_mkdirs(dirname(copy), 0755);
	if (r < 0)
		return err_set(err, r, "cannot make %s: %s", copy, strerror(-r));
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return err_set(err, -errno, "cannot make a socket: %s", strerror(errno));
	/* A second failfastd would replace the socket, and new clients could not reach the first one any more. */
	if (connect(fd, (struct sockaddr *)&address, sizeof address) == 0)
		return err_set(err, -EADDRINUSE, "failfastd is running already");
	(void)unlink(path);             /* if it fails, bind() reports the error */
	mask = umask(0177);
	r = bind(fd, (struct sockaddr *)&address, sizeof address) < 0 || listen(fd, FF_CLIENTS_MAX) < 0 ? -errno : 0;
	umask(mask);
	if (r < 0)
		return err_set(err, r, "cannot listen on %s: %s", path, strerror(-r));
	return TAKE_FD(fd);
}

static int open_shown(struct daemon *d, struct err *err)
{
	void *p = MAP_FAILED;

	d->shown_fd = memfd_create("lease", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	if (d->shown_fd >= 0 && ftruncate(d->shown_fd, sizeof *d->shown) == 0 &&
	    fcntl(d->shown_fd, F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW) == 0)
		p = mmap(NULL, sizeof *d->shown, PROT_READ | PROT_WRITE, MAP_SHARED, d->shown_fd, 0);
	if (p == MAP_FAILED)
		return err_set(err, -errno, "cannot make the shared memory for the lease: %s", strerror(errno));
	d->shown = p;
	return 0;
}

static int daemon_open(struct daemon *d, const char *watchdog, int watchdog_s, struct err *err)
{
	sigset_t mask;
	int r;

	for (size_t i = 0; i < FD_COUNT; i++)
		d->fds[i] = (struct pollfd) { .fd = -1, .events = POLLIN };
	for (size_t i = 0; i < FF_CLIENTS_MAX; i++)
		d->slots[i] = -1;
	d->holder = d->dog.fd = -1;
	d->load = LEASE_LOAD_UNPARKABLE;
	lease_init(&d->lease, lease_now_ns());
	wire_init(&d->wire);
	r = open_shown(d, err);
	if (r < 0)
		return r;
	sigemptyset(&mask);
	sigaddset(&mask, SIGTERM);
	sigaddset(&mask, SIGINT);
	sigaddset(&mask, SIGHUP);
	sigprocmask(SIG_BLOCK, &mask, NULL);
	d->fds[FD_SIGNAL].fd = signalfd(-1, &mask, SFD_CLOEXEC | SFD_NONBLOCK);
	d->fds[FD_TIMER].fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (d->fds[FD_SIGNAL].fd < 0 || d->fds[FD_TIMER].fd < 0)
		return err_set(err, -errno, "cannot make timer and signal descriptors: %s", strerror(errno));
	r = say_init();
	if (r < 0)
		return err_set(err, r, "cannot start the log thread: %s", strerror(-r));
	r = node_panic_init(getenv("PARHELION_PANIC"), err);
	if (r < 0)
		return r;
	r = watchdog_open(&d->dog, watchdog, watchdog_s, err);
	if (r < 0)
		return r;
	r = listen_socket(err);         /* opened late, because a process that can connect must be guarded soon */
	if (r < 0)
		return r;
	d->fds[FD_LISTEN].fd = r;
	r = disk_trial_own() ?: start_quiet_thread(disk_trial_serve);   /* only now it is certain that no other failfastd runs */
	if (r < 0)
		return err_set(err, r, "cannot start the thread that tries the system disk: %s", strerror(-r));
	return parking_open(&d->parking, err);
}

static int usage(void)
{
	(void)fprintf(stderr, "usage: failfastd [-f] [--watchdog DEVICE] [--watchdog-timeout SECONDS]\n"
		"  -f  stay in the foreground (this is always the case)\n");
	return 2;
}

int main(int argc, char **argv)
{
	static const struct option options[] = {
		{ "watchdog", required_argument, NULL, 'w' },
		{ "watchdog-timeout", required_argument, NULL, 't' },
		{ 0 },
	};
	static struct daemon d;         /* static: not on the heap, and too big for a small stack */
	const char *watchdog = getenv("PARHELION_WATCHDOG");
	int watchdog_s = WATCHDOG_DEFAULT_S, opt;
	struct err err = { 0 };

	while ((opt = getopt_long(argc, argv, "f", options, NULL)) >= 0) {
		switch (opt) {
		case 'f':
			break;
		case 'w':
			watchdog = optarg;
			break;
		case 't':
			watchdog_s = atoi(optarg);
			if (watchdog_s >= 1)
				break;
			return usage();
		default:
			return usage();
		}
	}
	if (optind < argc)
		return usage();
	log_open("Cluster.failfastd");
	(void)signal(SIGPIPE, SIG_IGN);
	harden();
	if (daemon_open(&d, watchdog && *watchdog ? watchdog : NULL, watchdog_s, &err) < 0) {
		log_err("%s", err.text);
		watchdog_disarm(&d.dog);
		return 1;
	}
	check_deadlines(&d);            /* sets the timer for the watchdog */
	daemon_ready();
	while (!d.done)
		turn(&d);
	watchdog_disarm(&d.dog);
	parking_close(&d.parking);
	(void)unlink(path_state(PATH_FAILFAST_SOCK));   /* a stale file does no harm */
	return 0;
}

#include "cmd/install/rollout.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/signalfd.h>

#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/install/commands.h"
#include "cmd/install/firewall.h"

#define LINK_TRIES     4
#define TIMED_ROUNDS   3
#define STATUS_GAP_MS  100
#define LAST_STATUS_MS 3000 /* the last question for the state still needs time for its answer */

void rollout_say(const struct rollout *rollout, const char *format, ...)
{
	_cleanup_free_ char *text = XFORMAT(format);

	if (!cmdline_has(rollout->line, OPT_JSON))
		(void)fputs(text, stdout);
	(void)fflush(stdout);
}

int rollout_fail(const struct rollout *rollout, const char *format, ...)
{
	_cleanup_free_ char *text = XFORMAT(format);

	return command_failed(rollout->line, EXIT_REFUSED, rollout->what, text);
}

/* ---- asking all machines at once ---- */

/* The empty record is not allocated. */
static void forget_reply(struct target *t)
{
	if (t->reply != &no_serve_reply)
		shape_free(t->reply);
	t->reply = &no_serve_reply;
}

static struct patience patience(const struct rollout *rollout)
{
	return (struct patience){ MAX(client_time_left(rollout->line), LAST_STATUS_MS), rollout->interrupt };
}

static bool interrupted_within(const struct rollout *rollout, int ms)
{
	return poll(&(struct pollfd){ rollout->interrupt, POLLIN }, 1, ms) > 0;
}

int rollout_check_interrupt(const struct rollout *rollout)
{
	return interrupted_within(rollout, 0) ? rollout_fail(rollout, "interrupted") : EXIT_OK;
}

static int fail_on(const struct rollout *rollout, const struct target *t, const struct err *err)
{
	if (err->code == -EINTR)
		return rollout_fail(rollout, "interrupted");
	(void)rollout_fail(rollout, "%s: %s", t->name, err->text);
	return err->code == -ETIMEDOUT ? EXIT_DEADLINE : EXIT_REFUSED;
}

/* A note that several machines have is printed once. */
static void print_notes(const struct rollout *rollout)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };

	FOR_EACH_TARGET(t, rollout)
		FOR_ALL(note, t->reply->notes)
			if (!strlist_has(&notes, note))
				strlist_add(&notes, note);
	for (size_t i = 0; i < notes.n; i++) {
		_cleanup_(buf_done) struct buf names = { 0 };

		FOR_EACH_TARGET(t, rollout)
			FOR_ALL(note, t->reply->notes)
				if (streq(note, notes.v[i]))
					buf_printf(&names, "%s%s", names.len ? ", " : "", t->name);
		command_note(rollout->line, "%s: %s", names.s, notes.v[i]);
	}
}

int rollout_exchange(struct rollout *rollout)
{
	int code = rollout_check_interrupt(rollout);

	if (code != EXIT_OK)
		return code;
	FOR_EACH_TARGET(t, rollout) {
		forget_reply(t);
		if (t->request)
			remote_send(&t->remote, t->request);
	}
	FOR_EACH_TARGET(t, rollout) {
		_cleanup_json_ json_t *request = TAKE_PTR(t->request);
		struct err err = { 0 };

		if (request && remote_receive(&t->remote, patience(rollout), &t->reply, &err) == 0 &&
		    t->reply->has.error)
			(void)err_set(&err, -EREMOTEIO, "%s", t->reply->error);
		if (err.code)
			code = fail_on(rollout, t, &err);
		if (err.code == -EINTR || err.code == -ETIMEDOUT)
			break;
	}
	print_notes(rollout);
	return code;
}

/* ---- open and close ---- */

void rollout_init(struct rollout *rollout, const struct cmdline *line, const char *what)
{
	sigset_t blocked;

	client_finish_steps();
	(void)sigprocmask(SIG_BLOCK, NULL, &blocked);
	*rollout = (struct rollout){ .line = line,
				     .what = what,
				     .interrupt = signalfd(-1, &blocked, SFD_CLOEXEC) };
}

void rollout_add(struct rollout *rollout, const char *name, bool sponsor)
{
	rollout->targets = xrealloc(rollout->targets, (rollout->n + 1) * sizeof *rollout->targets);
	rollout->targets[rollout->n++] = (struct target){
		.name = name, .sponsor = sponsor, .facts = machine_facts_read(NULL), .reply = &no_serve_reply
	};
}

int rollout_open(struct rollout *rollout)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int code = EXIT_OK;

	if (cmdline_list(rollout->line, OPT_DISABLE, &names) < 0)
		return EXIT_USAGE;
	/* One after the other, because ssh may ask for a password. */
	FOR_EACH_TARGET(t, rollout) {
		bool here = t->sponsor || streq(t->name, path_hostname());
		struct err err = { 0 };

		if (remote_open(&t->remote, here ? NULL : t->name, patience(rollout), &err) < 0 ||
		    (!rollout->allows_mixed_releases && remote_check_release(&t->remote, &err) < 0))
			code = fail_on(rollout, t, &err);
		if (err.code == -EINTR || err.code == -ETIMEDOUT)
			break;
		t->request = ju_pack("{ss, ss, so*}", "op", "inspect", "name", t->name, "units",
				     t->sponsor ? NULL : strings_json(&names));
	}
	if (code == EXIT_OK)
		code = rollout_exchange(rollout);
	FOR_EACH_TARGET(t, rollout) {
		shape_free(t->facts);
		t->facts = machine_facts_read(t->reply->facts.json);
	}
	return code;
}

void rollout_close(struct rollout *rollout)
{
	_cleanup_json_ json_t *undo = ju_pack("{ss}", "op", "undo");
	bool undoing = false, undone = true;

	FOR_EACH_TARGET(t, rollout)
		if (t->installed && !rollout->started) {
			remote_send(&t->remote, undo);
			undoing = true;
		}
	FOR_EACH_TARGET(t, rollout) {
		if (!remote_close(&t->remote) && t->installed && !rollout->started) {
			command_note(rollout->line,
				     "%s does not answer. It undoes its changes within a minute, unless it "
				     "has crashed; the next try tells you if something is left",
				     t->name);
			undone = false;
		}
		shape_free(t->facts);
		json_decref(t->request);
		forget_reply(t);
	}
	if (undoing)
		command_note(rollout->line, "The changes are undone on %s machines",
			     undone ? "all" : "the other");
	free(rollout->targets);
	closep(&rollout->interrupt);
}

struct networked *rollout_addresses(const struct rollout *rollout)
{
	struct networked *machines = xcalloc(rollout->n + 1, sizeof *machines);

	FOR_EACH_TARGET(t, rollout)
		machines[t - rollout->targets] = (struct networked){ t->name, t->facts->addresses };
	return machines;
}

void rollout_print_plan(const struct rollout *rollout)
{
	FOR_EACH_TARGET(t, rollout) {
		_cleanup_free_ char *units = strlist_join(&t->facts->units, ", ");

		if (t->sponsor)
			continue;
		rollout_say(rollout, "  %s", t->name);
		for (size_t k = 0; k < t->link_count; k++)
			rollout_say(rollout, "  %s=%s%s", t->links[k].adapter, t->links[k].address,
				    t->links[k].public ? " (public)" : "");
		rollout_say(rollout, "%s%s\n", *units ? "  disable " : "", units);
	}
}

/* ---- the links ---- */

void target_add_link(struct target *t, const char *network)
{
	const struct machine_address *own = network_address(&t->facts->addresses, network);

	t->links[t->link_count++] = (struct machine_link){ .adapter = own->adapter, .address = own->address };
}

void target_add_public_link(struct target *t, const char *network)
{
	target_add_link(t, network);
	t->links[t->link_count - 1].public = true;
}

json_t *target_links(const struct target *t)
{
	json_t *links = json_array();

	for (size_t k = 0; k < t->link_count; k++)
		ju_push(links, machine_link_json(&t->links[k]));
	return links;
}

static json_t *others_of(const struct rollout *rollout, const struct target *t)
{
	json_t *to = json_array();

	FOR_EACH_TARGET(other, rollout)
		for (size_t k = 0; other != t && k < other->link_count; k++)
			ju_push(to, ju_pack("{si, ss, si}", "link", (int)k, "address",
					    other->links[k].address, "port", (int)other->ports[k]));
	return to;
}

/* The sponsor sends first: its port is not one of the cluster, so its firewall lets only answers in. */
static int send_and_hear(struct rollout *rollout, const char *token, bool anew)
{
	int code = EXIT_OK;

	for (int sponsors = 1; code == EXIT_OK && sponsors >= 0; sponsors--) {
		FOR_EACH_TARGET(t, rollout)
			if (t->sponsor == sponsors)
				t->request = ju_pack("{ss, ss, so}", "op", "send", "token", token, "to",
						     others_of(rollout, t));
		code = rollout_exchange(rollout);
	}
	if (code != EXIT_OK)
		return code;
	FOR_EACH_TARGET(t, rollout)
		t->request = ju_pack("{ss, ss, sb, si}", "op", "hear", "token", token, "anew", anew,
				     "expected", (int)((rollout->n - 1) * t->link_count));
	return rollout_exchange(rollout);
}

/* Finds the machine and the link that miss the most datagrams, because the fault is most likely there.
 * Returns the complaint, or NULL if nothing is missing; caller frees. */
static char *find_silence(const struct rollout *rollout, bool public)
{
	char *complaint = NULL;
	size_t most = 0;

	FOR_EACH_TARGET(t, rollout)
		for (size_t k = 0; k < t->link_count; k++) {
			_cleanup_(strlist_done) struct strlist silent = { 0 };
			_cleanup_free_ char *list = NULL;

			FOR_EACH_TARGET(other, rollout)
				if (other != t && !json_object_get(t->reply->heard, other->links[k].address))
					strlist_add(&silent, other->name);
			if (silent.n <= most || t->links[k].public != public)
				continue;
			most = silent.n;
			list = strlist_join(&silent, ", ");
			free(complaint);
			complaint = xasprintf("%s hears nothing from %s at %s (%s)", t->name, list,
					      t->links[k].address, t->links[k].adapter);
		}
	return complaint;
}

static int drop_public_link(struct rollout *rollout, const char *silence)
{
	FOR_EACH_TARGET(t, rollout)
		t->link_count--;
	command_note(
		rollout->line,
		"Warning: %s, so the public network is left out of the interconnect. Open UDP ports %u and "
		"%u there; clinterconnect status then shows how to add it",
		silence, INTERCONNECT_PORT, INTERCONNECT_PORT + LINKS_MAX);
	return EXIT_OK;
}

int rollout_test_links(struct rollout *rollout)
{
	_cleanup_free_ char *token = xasprintf("parhelion %lld", (long long)rollout->line->run),
			    *silence = NULL, *public_silence = NULL;
	int code;

	FOR_EACH_TARGET(t, rollout)
		t->request = ju_pack("{ss, so, si}", "op", "listen", "links", target_links(t), "port",
				     t->sponsor ? 0 : (int)INTERCONNECT_PORT);
	code = rollout_exchange(rollout);
	FOR_EACH_TARGET(t, rollout)
		for (size_t k = 0; k < MIN(t->reply->ports.n, t->link_count); k++)
			t->ports[k] = t->reply->ports.v[k];
	for (int i = 0; code == EXIT_OK && i < LINK_TRIES; i++) {
		code = send_and_hear(rollout, token, false);
		free(silence);
		free(public_silence);
		silence = find_silence(rollout, false);
		public_silence = find_silence(rollout, true);
		if (code == EXIT_OK && !silence && !public_silence)
			return EXIT_OK;
	}
	if (code != EXIT_OK)
		return code;
	if (!silence)
		return drop_public_link(rollout, public_silence);
	return rollout_fail(rollout, "%s: check the cables, and that the firewalls let UDP port %u through",
			    silence, INTERCONNECT_PORT);
}

/* In the sum of both directions the difference of the clocks cancels out.  0: a datagram was lost. */
static int64_t round_trip_us(const struct target *a, const struct target *b, size_t k)
{
	const json_t *there = json_object_get(b->reply->heard, a->links[k].address);
	const json_t *back = json_object_get(a->reply->heard, b->links[k].address);

	return there && back ? json_integer_value(there) + json_integer_value(back) : 0;
}

/* Each path counts with its best round, so that a short delay does not decide. */
static void keep_best(const struct rollout *rollout, json_t *best)
{
	FOR_EACH_TARGET(a, rollout)
		for (const struct target *b = rollout->targets; b < a; b++)
			for (size_t k = 0; k < a->link_count; k++) {
				_cleanup_free_ char *path = xasprintf("%s %s %zu", a->name, b->name, k);
				int64_t us = round_trip_us(a, b, k);

				if (us > 0 && us < ju_int(best, path, INT64_MAX))
					ju_set_int(best, path, us);
			}
}

int rollout_time_links(struct rollout *rollout, int64_t *ret_us)
{
	_cleanup_json_ json_t *best = json_object();
	const char *path;
	json_t *us;

	for (int i = 0; i < TIMED_ROUNDS; i++) {
		_cleanup_free_ char *token = xasprintf("round%d %lld", i, (long long)rollout->line->run);
		int code = send_and_hear(rollout, token, true);

		if (code != EXIT_OK)
			return code;
		keep_best(rollout, best);
	}
	*ret_us = 0;
	json_object_foreach(best, path, us)
		*ret_us = MAX(*ret_us, (int64_t)json_integer_value(us));
	return EXIT_OK;
}

/* ---- changes ---- */

static int send_share(struct rollout *rollout, const char *op, const struct share *share)
{
	FOR_EACH_TARGET(t, rollout)
		if (!t->sponsor)
			t->request = ju_pack("{ss, ss, so}", "op", op, "release", PARHELION_VERSION, "share",
					     share_to_json(share, t->name));
	return rollout_exchange(rollout);
}

int rollout_check(struct rollout *rollout, const struct share *share)
{
	return send_share(rollout, "check", share);
}

int rollout_install(struct rollout *rollout, const struct share *share)
{
	FOR_EACH_TARGET(t, rollout)
		t->installed = !t->sponsor;
	return send_share(rollout, "install", share);
}

int rollout_keep(struct rollout *rollout, bool starts_alone)
{
	FOR_EACH_TARGET(t, rollout)
		if (t->installed)
			t->request = ju_pack("{ss, sb, so}", "op", "keep", "starts_alone", starts_alone,
					     "units", strings_json(&t->facts->units));
	return rollout_exchange(rollout);
}

/* A node whose software has run before is left alone: it may be down for maintenance. */
static bool is_new(const struct target *t)
{
	return t->installed || !(t->sponsor || t->facts->has_run);
}

static bool needs_start(const struct target *t)
{
	return is_new(t) && !t->facts->running;
}

bool rollout_has_work(const struct rollout *rollout)
{
	FOR_EACH_TARGET(t, rollout)
		if (needs_start(t) || t->facts->units.n)
			return true;
	return false;
}

int rollout_start(struct rollout *rollout)
{
	int interrupt = TAKE_FD(rollout->interrupt), disabled,
	    started; /* Ctrl-C waits until all have started */

	rollout->started = true;
	FOR_EACH_TARGET(t, rollout)
		if (t->facts->units.n)
			t->request =
				ju_pack("{ss, so}", "op", "disable", "units", strings_json(&t->facts->units));
	disabled = rollout_exchange(rollout);
	FOR_EACH_TARGET(t, rollout)
		if (needs_start(t))
			t->request = ju_pack("{ss}", "op", "start");
	started = disabled == EXIT_DEADLINE ? disabled : rollout_exchange(rollout);
	rollout->interrupt = interrupt;
	return disabled != EXIT_OK ? disabled : started;
}

int rollout_wait(struct rollout *rollout)
{
	for (;;) {
		const struct target *late = NULL;
		struct err err = { 0 };
		int code;

		FOR_EACH_TARGET(t, rollout)
			if (is_new(t))
				t->request = ju_pack("{ss}", "op", "status");
		code = rollout_exchange(rollout);
		FOR_EACH_TARGET(t, rollout)
			if (!late && is_new(t) && !t->reply->ready)
				late = t;
		if (code != EXIT_OK || !late)
			return code;
		if (!client_time_left(rollout->line)) {
			(void)err_set(&err, -ETIMEDOUT, "it is not a member after %d s (--deadline): %s",
				      rollout->line->deadline_s, late->reply->waiting_for);
			return fail_on(rollout, late, &err);
		}
		(void)interrupted_within(rollout, STATUS_GAP_MS); /* the next exchange reports it */
	}
}

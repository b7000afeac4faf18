#include "cmd/install/rollout.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/signalfd.h>

#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/install/commands.h"
#include "cmd/install/firewall.h"

#define LINK_TRIES     4
#define TIMED_ROUNDS   3
#define STATUS_GAP_MS  100
#define LAST_STATUS_MS 3000 /* the last question for the state still needs time for its answer */

void rollout_say(const struct rollout *rollout, const char *format, ...)
{
	_cleanup_free_ char *text = NULL;
	va_list ap;

	va_start(ap, format);
	text = xvasprintf(format, ap);
	va_end(ap);
	if (!cmdline_has(rollout->line, OPT_JSON))
		(void)fputs(text, stdout);
	(void)fflush(stdout);
}

int rollout_fail(const struct rollout *rollout, const char *format, ...)
{
	_cleanup_free_ char *text = NULL;
	va_list ap;

	va_start(ap, format);
	text = xvasprintf(format, ap);
	va_end(ap);
	return command_failed(rollout->line, EXIT_REFUSED, rollout->what, text);
}

/* ---- asking all machines at once ---- */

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
	_cleanup_json_ json_t *machines = json_object();
	json_t *note, *names;
	const char *text;
	size_t i;

	FOR_EACH_TARGET(t, rollout)
		json_array_foreach(ju_arr(t->reply, "notes"), i, note) {
			text = json_is_string(note) ? json_string_value(note) : "";
			if (!ju_arr(machines, text))
				ju_set_new(machines, text, json_array());
			ju_push(ju_arr(machines, text), ju_string(t->name));
		}
	json_object_foreach(machines, text, names) {
		_cleanup_free_ char *list = names_joined(names, ", ");

		command_note(rollout->line, "%s: %s", list, text);
	}
}

/* Sends the request of each target that has one, and waits for the replies. */
static int exchange(struct rollout *rollout)
{
	int code = rollout_check_interrupt(rollout);

	if (code != EXIT_OK)
		return code;
	FOR_EACH_TARGET(t, rollout) {
		json_decref(TAKE_PTR(t->reply));
		if (t->request)
			remote_send(&t->remote, t->request);
	}
	FOR_EACH_TARGET(t, rollout) {
		_cleanup_json_ json_t *request = TAKE_PTR(t->request);
		struct err err = { 0 };

		if (request && remote_receive(&t->remote, patience(rollout), &t->reply, &err) == 0 &&
		    ju_str(t->reply, "error", NULL))
			(void)err_set(&err, -EREMOTEIO, "%s", ju_str(t->reply, "error", ""));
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
	rollout->targets[rollout->n++] = (struct target){ .name = name, .sponsor = sponsor };
}

int rollout_open(struct rollout *rollout)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_json_ json_t *units = json_array();
	int code = EXIT_OK;

	if (cmdline_list(rollout->line, OPT_DISABLE, &names) < 0)
		return EXIT_USAGE;
	for (size_t i = 0; i < names.n; i++)
		ju_push(units, ju_string(names.v[i]));
	/* One after the other, because ssh may ask for a password. */
	FOR_EACH_TARGET(t, rollout) {
		bool here = t->sponsor || streq(t->name, path_hostname());
		struct err err = { 0 };

		if (remote_open(&t->remote, here ? NULL : t->name, patience(rollout), &err) < 0)
			code = fail_on(rollout, t, &err);
		if (err.code == -EINTR || err.code == -ETIMEDOUT)
			break;
		t->request = ju_pack("{ss, ss, sO*}", "op", "inspect", "name", t->name, "units",
				     t->sponsor ? NULL : units);
	}
	if (code == EXIT_OK)
		code = exchange(rollout);
	FOR_EACH_TARGET(t, rollout)
		t->facts = json_incref(ju_obj(t->reply, "facts"));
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
		json_decref(t->links);
		json_decref(t->ports);
		json_decref(t->facts);
		json_decref(t->request);
		json_decref(t->reply);
	}
	if (undoing)
		command_note(rollout->line, "The changes are undone on %s machines",
			     undone ? "all" : "the other");
	free(rollout->targets);
	closep(&rollout->interrupt);
}

json_t *rollout_addresses(const struct rollout *rollout)
{
	json_t *machines = json_object();

	FOR_EACH_TARGET(t, rollout)
		(void)json_object_set(machines, t->name, ju_arr(t->facts, "addresses"));
	return machines;
}

void rollout_print_plan(const struct rollout *rollout)
{
	json_t *link;
	size_t k;

	FOR_EACH_TARGET(t, rollout) {
		_cleanup_free_ char *units = names_joined(ju_arr(t->facts, "units"), ", ");

		if (t->sponsor)
			continue;
		rollout_say(rollout, "  %s", t->name);
		json_array_foreach(t->links, k, link)
			rollout_say(rollout, "  %s=%s", ju_str(link, "adapter", ""),
				    ju_str(link, "address", ""));
		rollout_say(rollout, "%s%s\n", *units ? "  disable " : "", units);
	}
}

/* ---- the links ---- */

static const char *link_address(const struct target *t, size_t k)
{
	return ju_str(json_array_get(t->links, k), "address", "");
}

static json_t *others_of(const struct rollout *rollout, const struct target *t)
{
	json_t *to = json_array();

	FOR_EACH_TARGET(other, rollout)
		for (size_t k = 0; other != t && k < json_array_size(other->links); k++)
			ju_push(to, ju_pack("{si, ss, sO?}", "link", (int)k, "address",
					    link_address(other, k), "port", json_array_get(other->ports, k)));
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
		code = exchange(rollout);
	}
	if (code != EXIT_OK)
		return code;
	FOR_EACH_TARGET(t, rollout)
		t->request = ju_pack("{ss, ss, sb, si}", "op", "hear", "token", token, "anew", anew,
				     "expected", (int)((rollout->n - 1) * json_array_size(t->links)));
	return exchange(rollout);
}

/* Finds the machine and the link that miss the most datagrams, because the fault is most likely there.
 * Returns the complaint, or NULL if nothing is missing; caller frees. */
static char *find_silence(const struct rollout *rollout)
{
	char *complaint = NULL;
	size_t most = 0;

	FOR_EACH_TARGET(t, rollout)
		for (size_t k = 0; k < json_array_size(t->links); k++) {
			_cleanup_(strlist_done) struct strlist silent = { 0 };
			_cleanup_free_ char *list = NULL;

			FOR_EACH_TARGET(other, rollout)
				if (other != t &&
				    !json_object_get(ju_obj(t->reply, "heard"), link_address(other, k)))
					strlist_add(&silent, other->name);
			if (silent.n <= most)
				continue;
			most = silent.n;
			list = strlist_join(&silent, ", ");
			free(complaint);
			complaint = xasprintf("%s hears nothing from %s at %s (%s)", t->name, list,
					      link_address(t, k),
					      ju_str(json_array_get(t->links, k), "adapter", ""));
		}
	return complaint;
}

int rollout_test_links(struct rollout *rollout)
{
	_cleanup_free_ char *token = xasprintf("parhelion %lld", (long long)rollout->line->run),
			    *silence = NULL;
	int code;

	FOR_EACH_TARGET(t, rollout)
		t->request = ju_pack("{ss, sO, si}", "op", "listen", "links", t->links, "port",
				     t->sponsor ? 0 : (int)INTERCONNECT_PORT);
	code = exchange(rollout);
	FOR_EACH_TARGET(t, rollout)
		t->ports = json_incref(ju_arr(t->reply, "ports"));
	for (int i = 0; code == EXIT_OK && i < LINK_TRIES; i++) {
		code = send_and_hear(rollout, token, false);
		free(silence);
		silence = find_silence(rollout);
		if (code == EXIT_OK && !silence)
			return EXIT_OK;
	}
	if (code != EXIT_OK)
		return code;
	return rollout_fail(rollout, "%s: check the cables, and that the firewalls let UDP port %u through",
			    silence, INTERCONNECT_PORT);
}

/* In the sum of both directions the difference of the clocks cancels out.  0: a datagram was lost. */
static int64_t round_trip_us(const struct target *a, const struct target *b, size_t k)
{
	const json_t *there = json_object_get(ju_obj(b->reply, "heard"), link_address(a, k));
	const json_t *back = json_object_get(ju_obj(a->reply, "heard"), link_address(b, k));

	return there && back ? json_integer_value(there) + json_integer_value(back) : 0;
}

/* Each path counts with its best round, so that a short delay does not decide. */
static void keep_best(const struct rollout *rollout, json_t *best)
{
	FOR_EACH_TARGET(a, rollout)
		for (const struct target *b = rollout->targets; b < a; b++)
			for (size_t k = 0; k < json_array_size(a->links); k++) {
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
			t->request = ju_pack("{ss, so}", "op", op, "share", share_to_json(share, t->name));
	return exchange(rollout);
}

int rollout_check(struct rollout *rollout, const struct share *share)
{
	return send_share(rollout, "check", share);
}

int rollout_install(struct rollout *rollout, const struct share *share)
{
	int code;

	FOR_EACH_TARGET(t, rollout)
		t->installed = !t->sponsor;
	code = send_share(rollout, "install", share);
	if (code != EXIT_OK)
		return code;
	FOR_EACH_TARGET(t, rollout)
		if (t->installed)
			t->request = ju_pack("{ss}", "op", "keep");
	return exchange(rollout);
}

/* A node whose software has run before is left alone: it may be down for maintenance. */
static bool is_new(const struct target *t)
{
	return t->installed || !(t->sponsor || ju_bool(t->facts, "has_run", false));
}

static bool needs_start(const struct target *t)
{
	return is_new(t) && !ju_bool(t->facts, "running", false);
}

bool rollout_has_work(const struct rollout *rollout)
{
	FOR_EACH_TARGET(t, rollout)
		if (needs_start(t) || json_array_size(ju_arr(t->facts, "units")))
			return true;
	return false;
}

int rollout_start(struct rollout *rollout)
{
	int interrupt = TAKE_FD(rollout->interrupt), disabled,
	    started; /* Ctrl-C waits until all have started */

	rollout->started = true;
	FOR_EACH_TARGET(t, rollout)
		if (json_array_size(ju_arr(t->facts, "units")))
			t->request = ju_pack("{ss, sO}", "op", "disable", "units", ju_arr(t->facts, "units"));
	disabled = exchange(rollout);
	FOR_EACH_TARGET(t, rollout)
		if (needs_start(t))
			t->request = ju_pack("{ss}", "op", "start");
	started = disabled == EXIT_DEADLINE ? disabled : exchange(rollout);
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
		code = exchange(rollout);
		FOR_EACH_TARGET(t, rollout)
			if (!late && is_new(t) && !ju_bool(t->reply, "ready", false))
				late = t;
		if (code != EXIT_OK || !late)
			return code;
		if (!client_time_left(rollout->line)) {
			(void)err_set(&err, -ETIMEDOUT, "it is not a member after %d s (--deadline): %s",
				      rollout->line->deadline_s, ju_str(late->reply, "waiting_for", ""));
			return fail_on(rollout, late, &err);
		}
		(void)interrupted_within(rollout, STATUS_GAP_MS); /* the next exchange reports it */
	}
}

/* cluster create --serve: carries out the requests of rollout.c on this machine.  Each request and each reply
 * is one line of JSON.  If the input ends between "install" and "keep", the installation is undone: the
 * machine that gave the orders has died, or cannot be reached.  add_machine.c says what else happens then. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/file.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/cluster_keys.h"
#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "base/shapes/install.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/install/commands.h"
#include "cmd/install/creation.h"
#include "cmd/install/machine.h"
#include "cmd/install/probe.h"
#include "cmd/install/remote.h"

#define LOCK_FILE	  "/run/cluster-create.lock"
#define STATUS_TIMEOUT_MS 2000
#define STATUS_GAP_MS	  500
#define REMOVAL_S	  60

/* An ssh server may need hours to notice a dead connection.  So silence ends the conversation, too. */
#define UNKEPT_SILENCE_S 60  /* after "install" */
#define LOCKED_SILENCE_S 600 /* after "inspect" */

struct server {
	struct creation creation;
	struct probe probe;
	json_t *heard;
	struct strlist notes; /* for the next reply */
	int lock;
	bool kept;
	const struct serve_request *start; /* the "keep" whose start is still to come; NULL: none */
	const struct serve_request *guard; /* the last "guard"; NULL: none */
};

/* ---- looking ---- */

static int take_lock(struct server *s, struct err *err)
{
	if (geteuid() != 0)
		return err_set(err, -EPERM, "it takes root, and sudo is not installed: log in as root");
	s->lock = open(path_state(LOCK_FILE), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (s->lock < 0)
		return err_set(err, -errno, "cannot open %s: %s", LOCK_FILE, strerror(errno));
	if (flock(s->lock, LOCK_EX | LOCK_NB) < 0)
		return err_set(err, -EBUSY,
			       "another cluster create, rotate-key or clnode add works on this machine, or "
			       "two of the names lead to it: wait for that command, or correct the names");
	return 0;
}

static bool unit_is(const char *question, const char *unit)
{
	return machine_run((const char *const[]){ "systemctl", question, "--", unit, NULL }, NULL) == 0;
}

/* "is-enabled" also succeeds for a static unit, which cannot be disabled. */
static bool unit_is_enabled(const char *unit)
{
	_cleanup_free_ char *state = NULL;

	return machine_run((const char *const[]){ "systemctl", "is-enabled", "--", unit, NULL }, &state) ==
		       0 &&
	       strncmp(state, "enabled", 7) == 0;
}

/* Adds those units to ret that run or start at boot. */
static int find_units(struct server *s, const struct strlist *units, json_t *ret, struct err *err)
{
	FOR_ALL(unit, *units) {
		_cleanup_free_ char *state = NULL;

		if (!machine_has_systemd()) {
			strlist_take(&s->notes, xasprintf("The machine does not use systemd: make sure that "
							  "nothing starts %s at boot",
							  unit));
			continue;
		}
		if (machine_run((const char *const[]){ "systemctl", "show", "--value", "-p", "LoadState",
						       "--", unit, NULL },
				&state) != 0 ||
		    streq(state, "not-found\n"))
			return err_set(err, -ENOENT,
				       "systemd has no unit %s to disable: install its package first", unit);
		if (unit_is("is-active", unit) || unit_is_enabled(unit))
			ju_push(ret, ju_string(unit));
	}
	return 0;
}

/* Empty if clusterd does not answer. */
static const struct status_reply *read_status(void)
{
	_cleanup_json_ json_t *json = NULL;

	(void)ask_cluster(ASK_CLUSTER("Status"), NULL, STATUS_TIMEOUT_MS, &json, NULL);
	return status_reply_read(json);
}

static int inspect(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	_cleanup_json_ json_t *addresses = NULL, *table = NULL, *initial = NULL, *units = json_array();
	_cleanup_shape_ const struct status_reply *status = read_status();
	_cleanup_(strlist_done) struct strlist networks = { 0 };
	int r = take_lock(s, err);

	if (r == 0)
		r = probe_addresses(request->name, &addresses, err);
	if (r == 0)
		r = creation_read_tables(&table, &initial, err);
	if (r == 0)
		r = find_units(s, &request->units, units, err);
	if (r < 0)
		return r;
	probe_networks(&networks);
	ju_set_new(reply, "facts",
		   ju_pack("{sO, so, sO*, sO*, sO, sb, sb}", "addresses", addresses, "networks",
			   strings_json(&networks), "table", table, "initial", initial, "units", units,
			   "running", status->json != NULL, "has_run",
			   access(path_state(PATH_EPOCH), F_OK) == 0));
	return 0;
}

static int check(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	int r;

	if (!streq(request->release, PARHELION_VERSION))
		return err_set(err, -EPROTO,
			       "it has release " PARHELION_VERSION " of Parhelion, and this machine has "
			       "another: install the same release on all machines");
	share_done(&s->creation.share);
	r = share_from_join(&request->share, &s->creation.share, err);
	return r < 0 ? r : creation_check(&s->creation, &s->notes, err);
}

static int tell_status(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = read_status();

	ju_set_bool(reply, "ready", status->ready);
	if (status->has.key)
		ju_set_new(reply, "key", json_incref(status->key.json));
	ju_set_str(reply, "waiting_for",
		   status->has.waiting_for ? status->waiting_for : "clusterd does not answer");
	return 0;
}

/* ---- the key ---- */

static int add_key(json_t *reply, const char *member, const struct pmf_key *key, struct err *err)
{
	_cleanup_free_ char *hex = key_to_hex(key->bytes);

	if (key->len != AUTHKEY_BYTES)
		return err_set(err, -EINVAL, AUTHKEY_FILE " has %zu bytes, a key has %d", key->len,
			       AUTHKEY_BYTES);
	ju_set_str(reply, member, hex);
	return 0;
}

static int tell_key(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	struct cluster_keys keys = { 0 };
	int r = cluster_keys_read(&keys, err) ?: add_key(reply, "authkey", &keys.own, err);

	if (r == 0 && keys.other.len)
		r = add_key(reply, "goal", keys.is_staged ? &keys.other : &keys.own, err);
	explicit_bzero(&keys, sizeof keys);
	return r;
}

static int stage_key(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	struct pmf_key next = { .len = AUTHKEY_BYTES };
	int r = key_from_hex(request->authkey, next.bytes, err) ?: cluster_keys_stage(&next, err);

	explicit_bzero(&next, sizeof next);
	return r;
}

static int switch_key(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	return cluster_keys_switch(err);
}

/* ---- testing the links ---- */

static int open_links(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	_cleanup_json_ json_t *ports = json_array();

	FOR_ALL(link, request->links) {
		int port = probe_listen(&s->probe, link->address, (uint16_t)request->port, err);

		if (port < 0)
			return port;
		ju_push(ports, json_integer(port));
	}
	ju_set_new(reply, "ports", TAKE_PTR(ports));
	return 0;
}

static int send_tokens(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	FOR_ALL(to, request->to)
		probe_send(&s->probe, (size_t)to->link, to->address, (uint16_t)to->port, request->token);
	return 0;
}

static int hear_tokens(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	if (request->anew)
		(void)json_object_clear(s->heard);
	probe_hear(&s->probe, request->token, (size_t)request->expected, s->heard);
	ju_set_new(reply, "heard", json_incref(s->heard));
	return 0;
}

/* ---- changing ---- */

static int install(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	int r = check(s, request, reply, err);

	strlist_done(&s->notes); /* the request "check" has brought them */
	probe_done(&s->probe);
	return r < 0 ? r : creation_run(&s->creation, err);
}

static int keep(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	s->kept = true;
	shape_free(s->start);
	s->start = request->starts_alone ? serve_request_read(request->json) : NULL;
	return 0;
}

static int guard(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	shape_free(s->guard);
	s->guard = request->has.name ? serve_request_read(request->json) : NULL;
	return 0;
}

static int undo(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	shape_free(TAKE_PTR(s->start));
	creation_undo(&s->creation);
	return 0;
}

static int run_or_explain(const char *const argv[], const char *what, struct err *err)
{
	_cleanup_free_ char *output = NULL;
	int r = machine_run_with(argv, "", &output);

	if (r == 0)
		return 0;
	return err_set(err, -EIO, "cannot %s: %s", what, r < 0 ? strerror(-r) : machine_last_line(output));
}

static int disable(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	FOR_ALL(unit, request->units) {
		/* "disable --now" does not stop a script of /etc/init.d. */
		const char *const argv[] = { "systemctl", "disable", "--", unit, NULL };
		const char *const stop[] = { "systemctl", "stop", "--", unit, NULL };
		_cleanup_free_ char *what = xasprintf("disable %s", unit);
		int r = run_or_explain(argv, what, err) ?: run_or_explain(stop, what, err);

		if (r < 0)
			return r;
	}
	return 0;
}

static int start(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	shape_free(TAKE_PTR(s->start));
	if (s->creation.done)
		creation_finish(&s->creation, &s->notes);
	if (!machine_has_systemd())
		strlist_add(&s->notes,
			    "The machine does not use systemd: run " PREFIX_SC "/node-boot at each boot");
	return run_or_explain((const char *const[]){ PREFIX_SC "/node-service", "start", NULL },
			      "start the cluster software", err);
}

/* ---- after the end of the command ---- */

/* Nobody is left to hear of a failure; cluster status shows a node that has not started. */
static void start_alone(struct server *s)
{
	(void)disable(s, s->start, NULL, NULL);
	(void)start(s, NULL, NULL, NULL);
}

static bool is_reachable(const char *name)
{
	_cleanup_shape_ const struct status_reply *status = read_status();

	return (FIND(status->nodes, name, name) ?: &no_node_status)->reachable;
}

/* The cluster refuses the removal if the node was never added, or has just come up. */
static void take_back_addition(const struct cmdline *given, const struct serve_request *order)
{
	_cleanup_free_ char *text = xasprintf("clnode add %s", order->name);
	struct cmdline line = *given;

	for (int64_t end_ms = monotonic_ms() + order->wait_s * 1000; monotonic_ms() < end_ms;
	     (void)poll(NULL, 0, STATUS_GAP_MS))
		if (is_reachable(order->name))
			return;
	line.text = text;
	line.deadline_ms = (uint64_t)monotonic_ms() + (uint64_t)REMOVAL_S * 1000;
	(void)request_run(&line,
			  ju_pack("{ss, ss, ss}", "op", "node_remove", "node", order->name, "message",
				  "taken back, because the command has ended before the machine was set up"),
			  "remove node %s again", order->name);
}

/* ---- the conversation ---- */

static int carry_out(struct server *s, const struct serve_request *request, json_t *reply, struct err *err)
{
	static const struct {
		const char *op;
		int (*run)(struct server *s, const struct serve_request *request, json_t *reply,
			   struct err *err);
	} ops[] = {
		{ "inspect", inspect },	 { "check", check },	    { "listen", open_links },
		{ "send", send_tokens }, { "hear", hear_tokens },   { "install", install },
		{ "keep", keep },	 { "undo", undo },	    { "disable", disable },
		{ "start", start },	 { "status", tell_status }, { "key", tell_key },
		{ "stage", stage_key },	 { "switch", switch_key },  { "guard", guard },
	};

	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		if (streq(ops[i].op, request->op))
			return ops[i].run(s, request, reply, err);
	return err_set(err, -EINVAL, "the request is unknown: install the same release on all machines");
}

static void say(json_t *message)
{
	_cleanup_free_ char *text = ju_dump(message);

	json_decref(message);
	(void)printf("%s\n", text);
	(void)fflush(stdout); /* if nobody listens, the input ends, too */
}

static void answer(struct server *s, const char *line)
{
	_cleanup_json_ json_t *json = json_loads(line, 0, NULL);
	_cleanup_shape_ const struct serve_request *request = serve_request_read(json);
	json_t *reply = json_object();
	struct err err = { 0 };

	if (carry_out(s, request, reply, &err) < 0)
		ju_set_str(reply, "error", err.text);
	ju_set_new(reply, "notes", strings_json(&s->notes));
	strlist_done(&s->notes);
	say(reply);
}

static volatile sig_atomic_t told_to_end;

static void on_signal(int number)
{
	told_to_end = 1;
}

/* A signal ends the conversation, but never a step.  The daemons that start from here inherit no blocked or
 * ignored signal. */
static void catch_signals(void)
{
	static const int signals[] = { SIGALRM, SIGHUP, SIGINT, SIGPIPE, SIGTERM };
	sigset_t none;

	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		(void)sigaction(signals[i], &(struct sigaction){ .sa_handler = on_signal }, NULL);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
}

static bool read_request(const struct server *s, char **line, size_t *room)
{
	bool got;

	(void)alarm(s->creation.done && !s->kept ? UNKEPT_SILENCE_S : s->lock >= 0 ? LOCKED_SILENCE_S : 0);
	/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the caller frees the line */
	got = !told_to_end && getline(line, room, stdin) > 0;
	(void)alarm(0);
	return got;
}

int cluster_create_serve(const struct cmdline *line)
{
	struct server s = { .lock = -1 };
	_cleanup_free_ char *request = NULL;
	size_t room = 0;

	if (geteuid() != 0) /* without sudo, "inspect" reports the lack */
		(void)execlp("sudo", "sudo", "-n", PREFIX_BIN "/cluster", "create", "--serve", NULL);
	catch_signals();
	s.heard = json_object();
	(void)printf("\n"); /* a login script may have left a line open */
	say(ju_pack("{ss, ss}", "parhelion", SERVE_PROTOCOL, "version", PARHELION_VERSION));
	while (read_request(&s, &request, &room))
		answer(&s, request);
	if (!s.kept)
		creation_undo(&s.creation);
	probe_done(&s.probe);
	if (s.start)
		start_alone(&s);
	if (s.guard)
		take_back_addition(line, s.guard);
	shape_free(s.guard);
	share_done(&s.creation.share);
	json_decref(s.heard);
	closep(&s.lock);
	return EXIT_OK;
}

/* cluster rotate-key and clnode copy-key: bring a key to the nodes, over ssh.  So whoever has the old key and
 * listens on the interconnect does not learn the new one.  The daemons do the rest, also if this command
 * dies; see src/node/clusterd/ring/README.md. */
#include <errno.h>
#include <poll.h>
#include <sys/random.h>

#include "base/cluster_keys.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/install/commands.h"
#include "cmd/install/rollout.h"

#define ASK_AGAIN_MS 100

struct rotation {
	struct rollout rollout; /* this node comes first */
	struct view view;
	struct pmf_key key;
	struct key_id id;
	bool resumes;
};

/* ---- the steps ---- */

static int connect_nodes(struct rotation *r)
{
	const char *cluster = infra_cluster(r->view.table, CLUSTER_ID);
	int code = rollout_open(&r->rollout);

	FOR_EACH_TARGET(t, &r->rollout)
		if (code == EXIT_OK && !streq(infra_cluster(t->facts->table, CLUSTER_ID), cluster))
			code = rollout_fail(
				&r->rollout,
				"the machine %s is not a node of this cluster: check its name, or replace "
				"the node with clnode remove and clnode add",
				t->name);
	return code;
}

/* A node that is away may have switched to the key of an unfinished rotation, so that key is kept. */
static int choose_key(struct rotation *r, bool anew)
{
	struct target *self = r->rollout.targets;
	struct err err = { 0 };
	int code;

	self->request = ju_pack("{ss}", "op", "key");
	code = rollout_exchange(&r->rollout);
	if (code != EXIT_OK)
		return code;
	r->resumes = self->reply->has.goal;
	r->key.len = AUTHKEY_BYTES;
	if (r->resumes && !anew)
		return rollout_fail(&r->rollout, "a rotation is not finished: run cluster rotate-key");
	if (r->resumes || !anew)
		(void)key_from_hex(r->resumes ? self->reply->goal : self->reply->authkey, r->key.bytes, &err);
	else if (getrandom(r->key.bytes, AUTHKEY_BYTES, 0) != AUTHKEY_BYTES)
		(void)err_set(&err, -EIO, "cannot get random numbers for a key: %s", strerror(errno));
	r->id = key_id_of(&r->key);
	return err.code ? rollout_fail(&r->rollout, "%s", err.text) : EXIT_OK;
}

/* authkey may be NULL. */
static int ask_all(struct rotation *r, const char *op, const char *authkey)
{
	FOR_EACH_TARGET(t, &r->rollout)
		t->request = ju_pack("{ss, ss*}", "op", op, "authkey", authkey);
	return rollout_exchange(&r->rollout);
}

typedef bool condition_fn(const struct rotation *r, const struct key_status *key);

static bool accepts_key(const struct rotation *r, const struct key_status *key)
{
	return streq(key->id, r->id.text) || streq(key->next_id, r->id.text);
}

static bool has_only_key(const struct rotation *r, const struct key_status *key)
{
	return streq(key->id, r->id.text) && !key->has.old_id;
}

/* A node whose software does not run reads the files when it starts. */
static const struct target *find_late(const struct rotation *r, condition_fn *is_done)
{
	FOR_EACH_TARGET(t, &r->rollout) {
		_cleanup_shape_ const struct key_status *key = key_status_read(t->reply->key);

		if ((t->facts->running || key->json) && !is_done(r, key))
			return t;
	}
	return NULL;
}

static int wait_for(struct rotation *r, condition_fn *is_done, const char *complaint)
{
	for (;;) {
		int code = ask_all(r, "status", NULL);
		const struct target *late = code == EXIT_OK ? find_late(r, is_done) : NULL;

		if (!late)
			return code;
		if (!client_time_left(r->rollout.line)) {
			(void)rollout_fail(&r->rollout,
					   "%s %s after %d s (--deadline): see the log of its clusterd",
					   late->name, complaint, r->rollout.line->deadline_s);
			return EXIT_DEADLINE;
		}
		(void)poll(NULL, 0, ASK_AGAIN_MS);
	}
}

/* No node signs with the key before all accept it: it would lose its lease. */
static int stage_key(struct rotation *r)
{
	_cleanup_free_ char *hex = key_to_hex(r->key.bytes);

	return ask_all(r, "stage", hex) ?: wait_for(r, accepts_key, "does not accept the new key");
}

static int switch_key(struct rotation *r)
{
	return ask_all(r, "switch", NULL) ?: wait_for(r, has_only_key, "still accepts the old key");
}

static int begin(struct rotation *r, const struct cmdline *line, const char *what)
{
	int code = view_read(line, true, &r->view);

	rollout_init(&r->rollout, line, what);
	r->rollout.allows_mixed_releases = true;
	if (code == EXIT_OK)
		rollout_add(&r->rollout, r->view.status->self, true);
	return code;
}

static void rotation_done(struct rotation *r)
{
	rollout_close(&r->rollout);
	view_done(&r->view);
	explicit_bzero(&r->key, sizeof r->key);
}

/* ---- cluster rotate-key ---- */

static int choose_nodes(struct rotation *r)
{
	const struct cmdline *line = r->rollout.line;
	const struct status_reply *status = r->view.status;
	int code = client_need_current(line, r->rollout.what, status);

	if (code != EXIT_OK)
		return code;
	FOR_ALL(node, status->nodes) {
		if (!node->member && !cmdline_has(line, 'F'))
			return rollout_fail(
				&r->rollout,
				"node %s is not a member now: start it first, or leave it out with --force",
				node->name);
		if (node->member && !streq(node->name, status->self))
			rollout_add(&r->rollout, node->name, false);
	}
	return EXIT_OK;
}

/* A node that joins meanwhile would lose its lease at the switch. */
static int check_same_members(struct rotation *r)
{
	_cleanup_(view_done) struct view now = { 0 };
	int code = view_read(r->rollout.line, false, &now);

	if (code == EXIT_OK && now.status->epoch != r->view.status->epoch)
		return rollout_fail(&r->rollout, "the members have changed meanwhile");
	return code;
}

int cluster_rotate_key(const struct cmdline *line)
{
	_cleanup_(rotation_done) struct rotation r = { 0 };
	int code = begin(&r, line, "rotate the key") ?: choose_nodes(&r) ?: connect_nodes(&r) ?: choose_key(&r, true);

	if (code != EXIT_OK)
		return code;
	code = stage_key(&r) ?: check_same_members(&r) ?: switch_key(&r);
	if (code != EXIT_OK) {
		command_note(line, "The cluster goes on. The same command finishes the rotation");
		return code;
	}
	rollout_say(&r.rollout,
		    "%sAll members have the new key %s, and refuse the old one.\n"
		    "The manager has a new authority and a new token for metrics, unless you gave it your "
		    "own; see cluster manager.\n",
		    r.resumes ? "An earlier rotation is now finished. " : "", r.id.text);
	FOR_ALL(node, r.view.status->nodes)
		if (!node->member)
			rollout_say(&r.rollout, "%s cannot join until you run: clnode copy-key %s\n",
				    node->name, node->name);
	return EXIT_OK;
}

/* ---- clnode copy-key ---- */

static int add_operands(struct rotation *r)
{
	const struct cmdline *line = r->rollout.line;
	const struct status_reply *status = r->view.status;

	if (!cmdline_has(line, 'F') && !status->ready)
		return command_failed(
			line, EXIT_STATE, r->rollout.what,
			"this node is not a member, so its key may be the old one: run the command on a "
			"member, or if there is none, with --force");
	FOR_ALL(name, line->operands) {
		const struct node_status *node = node_find(&status->nodes, name);

		if (!node)
			return command_failed(
				line, EXIT_NO_OBJECT, r->rollout.what,
				"a node is not in the configuration; clnode list lists the nodes");
		if (node->member || streq(node->name, status->self))
			command_note(line, "%s has the key already", node->name);
		else
			rollout_add(&r->rollout, node->name, false);
	}
	return EXIT_OK;
}

/* With another key, a member would lose its lease. */
static int check_outsiders(struct rotation *r)
{
	int code = ask_all(r, "status", NULL);

	FOR_EACH_TARGET(t, &r->rollout)
		if (code == EXIT_OK && t->reply->ready && !streq(ju_str(t->reply->key, "id", ""), r->id.text))
			code = rollout_fail(&r->rollout,
					    "%s is a member of a running cluster with another key: run the "
					    "command there, "
					    "or stop its cluster software",
					    t->name);
	return code;
}

int clnode_copy_key(const struct cmdline *line)
{
	_cleanup_(rotation_done) struct rotation r = { 0 };
	int code = begin(&r, line, "copy the key") ?: add_operands(&r) ?: connect_nodes(&r);

	code = code ?: choose_key(&r, false) ?: check_outsiders(&r);
	code = code ?: stage_key(&r) ?: switch_key(&r);
	FOR_EACH_TARGET(t, &r.rollout)
		if (code == EXIT_OK && !t->sponsor)
			rollout_say(&r.rollout, "%s has the key %s. It joins %s.\n", t->name, r.id.text,
				    t->facts->running ? "by itself" : "when its cluster software starts");
	return code;
}

/* Quorum devices: which view holds them, and this node's own keys.
 *
 * A device stores one key per node.  A node with a key there may take the device for a set of nodes.  That removes the keys of all
 * other nodes in one atomic step, so after a split at most one side gets the device.  The votes of a device count for a view that has
 * taken it, or that contains all nodes whose keys may be used.
 *
 * The rest of this file decides which keys may be used.  A slow node may put its key on the device after the others have gone on
 * without it.  Such a key must have no effect.  So a node uses its key only when its own disk allows it.  The disk allows it only
 * after every member counts the node among those that can take the device (keyed):
 *
 *   disk: "may not be used" ──> put the key on the device ──> send device.key ──> all leases are counted with it (stopped)
 *        ──> disk: "may be used"
 *
 * On every member keyed contains all nodes that can take the device.  It grows when device.key is delivered, before the key can be
 * used.  It shrinks when device.taken is delivered, after the keys of the other nodes were removed. */
#include "core/cmm/state.h"

#include <stdio.h>

#include "base/buf.h"

const char *const cmm_device_op_names[DEVICE_OP_COUNT] = { "nothing", "register", "take", "check" };

#define RETRY_MS 1000u          /* after an error of a device */

static const struct cmm_device_config *config_of(const struct cmm *cmm, uint32_t id)
{
	return &cmm->config.votes.device[id];
}

static bool connected(const struct cmm *cmm, uint32_t id)
{
	return config_of(cmm, id)->enabled && nodeset_has(config_of(cmm, id)->ports, cmm->config.self);
}

bool quorum_has(const struct cmm *cmm, uint32_t id)
{
	return id >= 1 && id <= CMM_DEVICE_ID_MAX && config_of(cmm, id)->name[0];
}

/* For messages, which may speak of a device that is not in the table of this node yet; see quorum_configure(). */
static struct device *device_of(struct cmm *cmm, uint32_t id)
{
	return id >= 1 && id <= CMM_DEVICE_ID_MAX ? &cmm->device[id] : NULL;
}

/* ---- votes ---- */

static bool counts_for(const struct device *d, nodeset set)
{
	return d->held && d->keyed && (d->keyed & ~set) == 0;
}

uint32_t quorum_votes(const struct cmm *cmm)
{
	return quorum_votes_within(cmm, cmm->view);
}

uint32_t quorum_votes_within(const struct cmm *cmm, nodeset set)
{
	uint32_t votes = 0;

	FOR_EACH_DEVICE(cmm, id)
		if (counts_for(&cmm->device[id], set))
			votes += config_of(cmm, id)->votes;
	return votes;
}

nodeset quorum_keys_known(const struct cmm *cmm, uint32_t id)
{
	const struct device *d = &cmm->device[id];

	return d->own ? d->own & d->keyed : d->keyed;
}

bool quorum_counts_for_lease(const struct cmm *cmm, uint32_t id)
{
	return (cmm->device[id].held || cmm->device[id].own) && config_of(cmm, id)->votes;
}

uint32_t quorum_votes_reachable(const struct cmm *cmm, nodeset set)
{
	uint32_t votes = 0;

	FOR_EACH_DEVICE(cmm, id)
		if (counts_for(&cmm->device[id], set) || (config_of(cmm, id)->enabled && (config_of(cmm, id)->ports & set)))
			votes += config_of(cmm, id)->votes;
	return votes;
}

static nodeset failing_nodes(const struct cmm *cmm, const struct device *d)
{
	nodeset self = node_bit(cmm->config.self);

	return (d->failing & cmm->view & ~self) | (d->why[0] ? self : 0);
}

uint64_t cmm_failing_devices(const struct cmm *cmm)
{
	uint64_t devices = 0;

	FOR_EACH_DEVICE(cmm, id)
		if (cmm->device[id].why[0])
			devices |= device_bit(id);
	return devices;
}

void cmm_set_failing_devices(struct cmm *cmm, uint32_t node, uint64_t devices)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		cmm->device[id].failing = (cmm->device[id].failing & ~node_bit(node)) | (devices & device_bit(id) ? node_bit(node) : 0);
}

uint64_t quorum_winnable(const struct cmm *cmm, nodeset set)
{
	uint64_t devices = 0;

	FOR_EACH_DEVICE(cmm, id) {
		const struct device *d = &cmm->device[id];

		if (!counts_for(d, set) && config_of(cmm, id)->enabled && config_of(cmm, id)->votes && (d->good & set & ~failing_nodes(cmm, d)))
			devices |= device_bit(id);
	}
	return devices;
}

static bool may_be_taken(const struct cmm *cmm, uint32_t id, nodeset keep)
{
	bool is_held = keep ? counts_for(&cmm->device[id], keep) : cmm->device[id].held;

	return !is_held && config_of(cmm, id)->enabled && (config_of(cmm, id)->ports & (keep ?: cmm->view));
}

bool quorum_wanted(const struct cmm *cmm)
{
	FOR_EACH_DEVICE(cmm, id)
		if (may_be_taken(cmm, id, 0))
			return true;
	return false;
}

struct cmm_device_view cmm_device(const struct cmm *cmm, uint32_t id)
{
	const struct device *d = &cmm->device[id];

	assert(id >= 1 && id <= CMM_DEVICE_ID_MAX);
	return (struct cmm_device_view) { .held = counts_for(d, cmm->view), .keyed = d->keyed, .good = d->good, .seen = d->seen,
					  .proved_ms = d->proved_ms, .failing = failing_nodes(cmm, d), .why = d->why };
}

/* ---- configuration, views, joining ---- */

/* Resets what only this node knows of a device, except the record on its disk. */
static void forget_own(struct cmm *cmm, uint32_t id)
{
	struct device *d = &cmm->device[id];

	d->want_take = 0;
	d->in_race = (struct take) { 0 };
	d->own = d->seen = 0;
	d->own_since = ~(nodeset)0;
	d->said_good_view = 0;          /* the device may have been replaced */
	d->key = cmm->keys & device_bit(id) ? KEY_UNKNOWN : KEY_BAD;
	d->why[0] = '\0';
}

void quorum_start(struct cmm *cmm)
{
	cmm->keys = cmm->config.keys;
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		forget_own(cmm, id);
		cmm->device[id].keyed = ~(nodeset)0;
	}
}

/* A device that is added to a running cluster was prepared before: no key is on it.
 *
 * A node that has not got the state of the epoch yet may have an old table.  It keeps what the log says about devices that are not in that
 * table, and gets the table with the snapshot. */
void quorum_configure(struct cmm *cmm, const struct cmm_votes *old)
{
	bool current = cmm_is_ready(cmm) || cmm->restored;

	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		const struct cmm_device_config *now = config_of(cmm, id), *was = &old->device[id];
		struct device *d = &cmm->device[id];

		if (streq(now->name, was->name)) {
			if (now->enabled && !was->enabled)
				d->check_due_ms = d->retry_ms = 0;
			continue;
		}
		forget_own(cmm, id);
		if (!current)
			continue;
		d->held = now->name[0] && cmm->in_force;        /* after a split, the other side may take it */
		d->keyed = d->good = d->keyed_since = 0;
		d->race = 0;
		d->key = KEY_BAD;               /* also if an earlier device had this number */
	}
}

/* A node that is not ready forgets what it has learned in earlier epochs: it may be out of date. */
void quorum_view(struct cmm *cmm)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		struct device *d = &cmm->device[id];

		d->held = counts_for(d, cmm->view) && cmm_is_ready(cmm);
		if (!cmm_is_ready(cmm)) {
			d->keyed = ~(nodeset)0;
			d->own = 0;
			d->own_since = ~(nodeset)0;     /* other nodes may have put their keys on the device while this node could not hear them */
		}
		/* This node announces again that its key may be used: the ring may have broken before others read it. */
		d->good = cmm_is_ready(cmm) ? d->good & cmm->view & ~node_bit(cmm->config.self) : 0;
		d->want_take = 0;
		d->keyed_since = 0;
		d->race = 0;
		if (!d->in_race.alone)
			d->in_race = (struct take) { 0 };
		/* The key was announced to the members of the last view only: start again with those of this view. */
		if (d->key == KEY_REGISTERING || d->key == KEY_SAID || d->key == KEY_TOLD)
			d->key = KEY_CLEARED;
	}
	cmm->asked = false;
	cmm->ask_again_ms = 0;
}

void quorum_look_soon(struct cmm *cmm, uint64_t now_ms)
{
	FOR_EACH_DEVICE(cmm, id)
		cmm->device[id].check_due_ms = now_ms;
}

size_t quorum_states(const struct cmm *cmm, struct cmm_device_state states[DEVICE_ID_MAX])
{
	size_t n = 0;

	FOR_EACH_DEVICE(cmm, id) {
		const struct device *d = &cmm->device[id];

		states[n++] = (struct cmm_device_state) { .device = id, .held = d->held, .keyed = d->keyed, .good = d->good };
	}
	return n;
}

/* Takes over the state of the devices from the proposer.  The keyed of the proposer and that of this node both contain all nodes that can take
 * the device, so their intersection does, too. */
void quorum_learn(struct cmm *cmm, const struct cmm_epoch *epoch)
{
	for (size_t i = 0; i < epoch->devices_count; i++) {
		const struct cmm_device_state *state = &epoch->devices[i];
		struct device *d = device_of(cmm, state->device);

		if (!d)
			continue;
		d->good |= state->good & cmm->view;
		if (!state->held)
			continue;
		d->held = true;
		d->keyed &= state->keyed;
	}
}

/* This node has the current table now, so it knows which nodes are connected to a device.  A device that was added after the epoch was agreed
 * is held according to the snapshot.  The snapshot is older than the messages read since, so it does not change keyed.
 * If the view has changed since, the snapshot proves nothing: the other side of a split may take the device. */
void quorum_restore(struct cmm *cmm, const struct cmm_device_state *states, size_t n)
{
	FOR_EACH_DEVICE(cmm, id)
		cmm->device[id].keyed &= config_of(cmm, id)->ports;
	for (size_t i = 0; i < n && cmm->in_force; i++)
		if (states[i].held && quorum_has(cmm, states[i].device))
			cmm->device[states[i].device].held = true;
}

/* ---- taking: the proposer asks, each node that can take the device tries, the first success counts ---- */

void quorum_ask(struct cmm *cmm, nodeset keep, uint64_t now_ms, struct cmm_update *u)
{
	uint64_t devices = 0;

	FOR_EACH_DEVICE(cmm, id)
		if (may_be_taken(cmm, id, keep))
			devices |= device_bit(id);
	cmm->asked = true;
	cmm->ask_again_ms = now_ms + cmm->config.timers.formation_ms;
	if (devices)
		cmm_send(u, CMM_TAKE, &(struct cmm_take) { .view = cmm->view, .keep = keep, .devices = devices });
}

static void say_taken_for(const struct cmm *cmm, uint32_t id, nodeset keep, enum cmm_taking result, const char *text, struct cmm_update *u)
{
	cmm_send(u, CMM_TAKEN, &(struct cmm_taken) { .view = cmm->view, .keep = keep == cmm->view ? 0 : keep, .device = id, .result = result,
						     .text = text });
}

static void say_taken(const struct cmm *cmm, uint32_t id, enum cmm_taking result, const char *text, struct cmm_update *u)
{
	say_taken_for(cmm, id, cmm->view, result, text, u);
}

bool quorum_key_usable(const struct device *d)
{
	return d->key == KEY_GOOD || d->key == KEY_UNKNOWN;
}

void quorum_on_take(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_take *take = message_body(event->message);
	nodeset keep = take->keep ?: cmm->view;

	if (take->view != cmm->view || !nodeset_has(keep, cmm->config.self) || (take->keep && cmm->in_force))
		return;
	FOR_EACH_DEVICE_IN(cmm, id, take->devices) {
		struct device *d = &cmm->device[id];

		if (!nodeset_has(config_of(cmm, id)->ports, cmm->config.self) || d->want_take)
			continue;
		if (counts_for(d, keep))
			say_taken_for(cmm, id, keep, TAKING_OK, "", u);
		else if (cmm->leaving || !connected(cmm, id) || cmm->amnesia)
			say_taken(cmm, id, TAKING_NONE, "", u);
		else if (!quorum_key_usable(d))
			say_taken(cmm, id, TAKING_NONE, d->why[0] ? d->why : "this node's key may not be used yet", u);
		else
			d->want_take = keep;
	}
}

void quorum_on_taken(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_taken *taken = message_body(event->message);
	uint32_t id = taken->device, from = event->message->from;
	struct device *d = device_of(cmm, id);
	/* In an epoch in force, a member that was left out may have put its key on again. */
	nodeset keep = taken->keep && !cmm->in_force ? taken->keep : cmm->view;

	if (!d || taken->view != cmm->view)
		return;
	if ((taken->result == TAKING_NONE || taken->keep) && from != cmm->config.self && cmm->in_force && d->key == KEY_GOOD)
		d->check_due_ms = 0;    /* a take for an earlier view may have removed this node's key */
	if (taken->result != TAKING_OK) {
		if (taken->result == TAKING_PREEMPTED && from == cmm->config.self)
			cmm_note(u, "CMM: Quorum device %s: this node's key is gone; another node has taken it.", config_of(cmm, id)->name);
		return;
	}
	if (!d->held && quorum_has(cmm, id))
		cmm_note(u, "CMM: Node %u: quorum device %s is owned by this partition.", from, config_of(cmm, id)->name);
	d->held = true;
	d->keyed = (d->keyed & keep) | node_bit(from);
	d->good &= keep;
	if (!nodeset_has(keep, cmm->config.self))
		d->key = KEY_BAD;
}

/* ---- this node's key ---- */

/* Sent twice: with good = false when the key is on the device, with good = true when it may be used. */
static void say_key(const struct cmm *cmm, uint32_t id, bool good, struct cmm_update *u)
{
	cmm_send(u, CMM_KEY, &(struct cmm_key) { .view = cmm->view, .device = id, .good = good });
}

static void store_keys(struct cmm *cmm, uint32_t id, bool usable, struct cmm_update *u)
{
	cmm->keys = usable ? cmm->keys | device_bit(id) : cmm->keys & ~device_bit(id);
	cmm_store(cmm, cmm->config.epoch, u);
}

void quorum_stored(struct cmm *cmm, uint64_t keys)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		struct device *d = &cmm->device[id];
		bool usable = keys & device_bit(id);

		if (d->key == KEY_CLEARING && !usable)
			d->key = KEY_CLEARED;
		else if (d->key == KEY_SAVING && usable)
			d->key = KEY_GOOD;
	}
}

void quorum_on_key(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_key *key = message_body(event->message);
	uint32_t from = event->message->from;
	struct device *d = device_of(cmm, key->device);

	if (!d || !cmm->in_force || key->view != cmm->view)
		return;
	if (key->good) {
		d->good |= node_bit(from);
		return;
	}
	d->keyed |= node_bit(from);
	d->keyed_since |= node_bit(from);
	d->own_since |= node_bit(from);
	if (d->own)
		d->own |= node_bit(from);
	d->good &= ~node_bit(from);
	u->tell_members = true;         /* so that all members send `stopped` again, with the keys by which their lease is counted */
	if (from != cmm->config.self || d->key != KEY_SAID)
		return;
	d->key = KEY_TOLD;
	d->counted = 0;
}

/* The time from which every lease is counted with this node's key: all members have reported that, and the leases of other nodes are over. */
static uint64_t key_counts_ms(const struct cmm *cmm, const struct device *d)
{
	return cmm->membership.members & ~d->counted ? 0 : lease_promised_ms(cmm);
}

static bool key_counts(const struct cmm *cmm, const struct device *d, uint64_t now_ms)
{
	uint64_t due = key_counts_ms(cmm, d);

	return due && now_ms >= due;
}

static void key_lost(struct device *d)
{
	d->in_race = (struct take) { 0 };
	if (quorum_key_usable(d))
		d->key = KEY_BAD;
	d->said_good_view = 0;
}

/* A missing key is put on the device again: a take that began before this node was a member may have removed it late. */
static void key_found(struct device *d, bool there)
{
	if (d->key == KEY_UNKNOWN) {
		d->key = there ? KEY_GOOD : KEY_BAD;
	} else if (d->key == KEY_TOLD && !there) {
		d->key = KEY_BAD;               /* start again: this key will not be counted */
	} else if (d->key == KEY_GOOD && !there) {
		key_lost(d);
	}
}

void quorum_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	uint32_t id = event->device;
	struct device *d = &cmm->device[id];
	bool same_view = d->busy_view == cmm->views;

	assert(id >= 1 && id <= CMM_DEVICE_ID_MAX && d->busy == event->op);
	d->busy = DEVICE_NOTHING;
	if (!config_of(cmm, id)->name[0])
		return;
	if (event->result == DEVICE_ERROR) {
		if (!d->why[0])
			cmm_note(u, "CMM: Quorum device %s: %s", config_of(cmm, id)->name, event->error ? event->error : "it failed");
		text_printf(d->why, sizeof d->why, "%s", event->error ? event->error : "it failed");
		d->retry_ms = event->now_ms + RETRY_MS;
	} else {
		d->proved_ms = event->wall_ms;
		d->seen = event->keys_seen;
		if (d->why[0])
			cmm_note(u, "CMM: Quorum device %s answers.", config_of(cmm, id)->name);
		d->why[0] = '\0';
	}
	if (event->op == DEVICE_TAKE) {
		if (event->result == DEVICE_PREEMPTED) {
			key_lost(d);
			text_printf(d->why, sizeof d->why, "the key of this node is not on it: other nodes have run the cluster since "
				       "this node was a member");
		} else if (event->result == DEVICE_OK) {
			if (d->key == KEY_UNKNOWN)
				d->key = KEY_GOOD;
			if (cmm_is_ready(cmm))
				d->own = d->taking.keep | d->own_since;
		}
		if (same_view && d->taking.race && event->result == DEVICE_OK)
			race_ended(cmm, id, d->taking, u);
		else if (same_view && !d->taking.race && !d->taking.alone)
			say_taken_for(cmm, id, d->taking.keep, (enum cmm_taking)event->result, d->why, u);
		else if (!same_view && event->result == DEVICE_OK && (cmm->view & ~d->taking.keep) && cmm->in_force)
			say_taken(cmm, id, TAKING_NONE, "a late take has removed the keys of members", u);
	} else if (event->op == DEVICE_CHECK && event->result == DEVICE_OK) {
		key_found(d, nodeset_has(event->keys_seen, cmm->config.self));
	} else if (event->op == DEVICE_REGISTER && d->key == KEY_REGISTERING) {
		d->key = event->result == DEVICE_OK ? KEY_SAID : KEY_CLEARED;
		if (d->key == KEY_SAID)
			say_key(cmm, id, false, u);
	}
}

/* ---- next operations ---- */

static void begin_op(struct cmm *cmm, uint32_t id, enum cmm_device_op op, struct take take, struct cmm_update *u)
{
	assert(u->device_count < CMM_DEVICE_ID_MAX);
	cmm->device[id].busy = op;
	cmm->device[id].busy_view = cmm->views;
	if (op == DEVICE_TAKE) {
		cmm->device[id].taking = take;
		cmm->device[id].own_since = 0;
	}
	u->device[u->device_count++] = (struct cmm_device_request) { .device = id, .op = op, .keep = take.keep };
}

static bool is_member(const struct cmm *cmm)
{
	return cmm->in_force && nodeset_has(cmm->membership.members, cmm->config.self) && !cmm->leaving &&
	       !cmm_is_parked(cmm, cmm->now_ms);
}

/* With the key of a member that is behind, the writers might be no majority. */
static bool may_register(const struct cmm *cmm)
{
	return is_member(cmm) && !nodeset_has(cmm->membership.behind, cmm->config.self);
}

static void work_on(struct cmm *cmm, uint32_t id, uint64_t now_ms, struct cmm_update *u)
{
	struct device *d = &cmm->device[id];
	const struct take for_view = { .keep = cmm->view };

	if (d->key == KEY_TOLD && key_counts(cmm, d, now_ms)) {
		d->key = KEY_SAVING;
		store_keys(cmm, id, true, u);
	}
	if (d->key == KEY_GOOD && is_member(cmm) && !nodeset_has(d->good, cmm->config.self) && d->said_good_view != cmm->views) {
		d->said_good_view = cmm->views;
		say_key(cmm, id, true, u);
	}
	if (d->key == KEY_BAD && may_register(cmm)) {
		d->key = KEY_CLEARING;
		store_keys(cmm, id, false, u);
	}
	if (d->busy != DEVICE_NOTHING)
		return;
	if (d->in_race.alone && !race_is_needed(cmm))
		d->in_race = (struct take) { 0 };
	if (d->want_take) {
		if (quorum_key_usable(d))
			begin_op(cmm, id, DEVICE_TAKE, (struct take) { .keep = d->want_take }, u);
		else
			say_taken(cmm, id, TAKING_NONE, d->why, u);
		d->want_take = 0;
	} else if (d->in_race.keep && quorum_key_usable(d)) {
		begin_op(cmm, id, DEVICE_TAKE, d->in_race, u);
		d->in_race = (struct take) { 0 };
	} else if (d->key == KEY_CLEARED && may_register(cmm) && now_ms >= d->retry_ms) {
		d->key = KEY_REGISTERING;
		begin_op(cmm, id, DEVICE_REGISTER, for_view, u);
	} else if (is_member(cmm) && now_ms >= d->check_due_ms) {
		d->check_due_ms = now_ms + cmm->config.timers.check_ms;
		begin_op(cmm, id, DEVICE_CHECK, for_view, u);
	}
}

void quorum_work(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	FOR_EACH_DEVICE(cmm, id)
		if (connected(cmm, id))
			work_on(cmm, id, now_ms, u);
}

uint64_t quorum_due_ms(const struct cmm *cmm)
{
	uint64_t due = 0;

	FOR_EACH_DEVICE(cmm, id) {
		const struct device *d = &cmm->device[id];
		bool again = d->key == KEY_CLEARED && may_register(cmm);

		if (connected(cmm, id) && d->busy == DEVICE_NOTHING && is_member(cmm))
			sooner(&due, MAX(again ? d->retry_ms : d->check_due_ms, 1u));
		if (connected(cmm, id) && d->key == KEY_TOLD)
			sooner(&due, key_counts_ms(cmm, d));
	}
	return due;
}

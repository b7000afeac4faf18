#include "core/cmm/message.h"

const char *const cmm_death_names[DEATH_COUNT] = { "lease", "left", "fenced" };
static const char *const taking_names[TAKING_COUNT] = { "ok", "preempted", "error", "none" };

static const struct record_field offer[] = {
	FIELD(struct cmm_offer, epoch), FIELD(struct cmm_offer, stamp), FIELD(struct cmm_offer, place), { 0 }
};
/* Also the first rows of a hello, which begins with this struct.  lenient: for software that has neither levels nor a ring. */
#define GREETING_FIELDS(lenient) \
	CHARS_FIELD(struct cmm_greeting, release, .optional = true), \
	CHARS_FIELD(struct cmm_greeting, commit, .optional = true), \
	FIELD(struct cmm_greeting, level_min, .optional = (lenient)), \
	FIELD(struct cmm_greeting, level_max, .optional = (lenient)), \
	FIELD(struct cmm_greeting, level, .optional = true), \
	FIELD(struct cmm_greeting, ready), \
	NODES_FIELD(struct cmm_greeting, view), \
	FIELD(struct cmm_greeting, ring, .optional = (lenient))
static_assert(offsetof(struct cmm_hello, greeting) == 0, "a hello begins with the greeting");

static const struct record_field stranger[] = { GREETING_FIELDS(true), { 0 } };
static const struct record_field hello[] = {
	GREETING_FIELDS(false),
	FIELD(struct cmm_hello, incarnation),
	FIELD(struct cmm_hello, generation),
	FIELD(struct cmm_hello, epoch),
	FIELD(struct cmm_hello, synced),
	FIELD(struct cmm_hello, amnesia, .optional = true),
	FIELD(struct cmm_hello, seen),
	FIELD(struct cmm_hello, stamp),
	FIELD(struct cmm_hello, clean, .optional = true),
	FIELD(struct cmm_hello, active, .optional = true),
	FIELD(struct cmm_hello, since, .optional = true),
	FIELD(struct cmm_hello, longest_ms),
	FIELD(struct cmm_hello, longest_grace_ms, .optional = true),
	FIELD(struct cmm_hello, place),
	LIST_FIELD(struct cmm_hello, hashes, NULL),
	LIST_FIELD(struct cmm_hello, offers, offer, .optional = true),
	FIELD(struct cmm_hello, behind, .optional = true),
	FIELD(struct cmm_hello, round, .optional = true),
	FIELD(struct cmm_hello, tables, .optional = true),
	{ 0 }
};

const struct record_field cmm_device_state_fields[] = {
	FIELD(struct cmm_device_state, device), FIELD(struct cmm_device_state, held), NODES_FIELD(struct cmm_device_state, keyed),
	NODES_FIELD(struct cmm_device_state, good), { 0 }
};
static const struct record_field epoch_member[] = {
	NODE_FIELD(struct cmm_epoch_member, node), FIELD(struct cmm_epoch_member, incarnation), FIELD(struct cmm_epoch_member, since),
	FIELD(struct cmm_epoch_member, ready), { 0 }
};
static const struct record_field epoch[] = {
	NODES_FIELD(struct cmm_epoch, view),
	FIELD(struct cmm_epoch, epoch),
	FIELD(struct cmm_epoch, stamp),
	FIELD(struct cmm_epoch, formed),
	FIELD(struct cmm_epoch, level),
	FIELD(struct cmm_epoch, clean, .optional = true),
	FIELD(struct cmm_epoch, behind, .optional = true),
	LIST_FIELD(struct cmm_epoch, members, epoch_member),
	LIST_FIELD(struct cmm_epoch, devices, cmm_device_state_fields, .optional = true),
	{ 0 }
};

static const struct record_field stored[] = { FIELD(struct cmm_stored, epoch), { 0 } };
static const struct record_field ready[]  = { FIELD(struct cmm_ready, epoch), { 0 } };
static const struct record_field nothing[] = { { 0 } };
static const struct record_field again[] = {
	NODES_FIELD(struct cmm_again, view), FIELD(struct cmm_again, ring), FIELD(struct cmm_again, round), { 0 }
};

static const struct record_field promise[] = {
	NODE_FIELD(struct cmm_promise, node), FIELD(struct cmm_promise, left_ms), FIELD(struct cmm_promise, held_ms, .optional = true), { 0 }
};
static const struct record_field counted[] = { FIELD(struct cmm_counted, device), NODES_FIELD(struct cmm_counted, keyed), { 0 } };
static const struct record_field stopped[] = {
	FIELD(struct cmm_stopped, epoch),
	LIST_FIELD(struct cmm_stopped, promises, promise, .optional = true),
	FIELD(struct cmm_stopped, counted),
	FIELD(struct cmm_stopped, generation),
	LIST_FIELD(struct cmm_stopped, devices, counted, .optional = true),
	{ 0 }
};

static const struct record_field dead[] = {
	NODE_FIELD(struct cmm_dead, node),
	FIELD(struct cmm_dead, incarnation),
	NAME_FIELD(struct cmm_dead, how, cmm_death_names),
	FIELD(struct cmm_dead, by),
	FIELD(struct cmm_dead, silent_ms, .optional = true),
	FIELD(struct cmm_dead, parked, .optional = true),
	FIELD(struct cmm_dead, exposed, .optional = true),
	{ 0 }
};

static const struct record_field fenced[] = { NODE_FIELD(struct cmm_fenced, node), FIELD(struct cmm_fenced, by), { 0 } };

static const struct record_field ended[] = { NODE_FIELD(struct cmm_ended, node), { 0 } };

static const struct record_field leased[] = { NODE_FIELD(struct cmm_leased, node), { 0 } };

static const struct record_field take[] = {
	NODES_FIELD(struct cmm_take, view), FIELD(struct cmm_take, devices), FIELD(struct cmm_take, keep, .optional = true), { 0 }
};
static const struct record_field taken[] = {
	NODES_FIELD(struct cmm_taken, view), FIELD(struct cmm_taken, device), NAME_FIELD(struct cmm_taken, result, taking_names),
	FIELD(struct cmm_taken, text), FIELD(struct cmm_taken, keep, .optional = true), { 0 }
};
static const struct record_field key[] = {
	NODES_FIELD(struct cmm_key, view), FIELD(struct cmm_key, device), FIELD(struct cmm_key, good), { 0 }
};
static const struct record_field race[] = {
	NODES_FIELD(struct cmm_race, view), NODES_FIELD(struct cmm_race, keep), FIELD(struct cmm_race, devices), FIELD(struct cmm_race, race),
	{ 0 }
};
static const struct record_field won[] = {
	NODES_FIELD(struct cmm_won, view), NODES_FIELD(struct cmm_won, keep), FIELD(struct cmm_won, device), FIELD(struct cmm_won, race), { 0 }
};

const struct message_kind cmm_messages[CMM_MESSAGE_COUNT + 1] = {
	[CMM_HELLO]   = MESSAGE_KIND("hello", struct cmm_hello, hello),
	[CMM_EPOCH]   = MESSAGE_KIND("epoch", struct cmm_epoch, epoch),
	[CMM_STORED]  = MESSAGE_KIND("stored", struct cmm_stored, stored),
	[CMM_STOPPED] = MESSAGE_KIND("stopped", struct cmm_stopped, stopped),
	[CMM_READY]   = MESSAGE_KIND("ready", struct cmm_ready, ready),
	[CMM_DEAD]    = MESSAGE_KIND("dead", struct cmm_dead, dead),
	[CMM_LEAVE]   = MESSAGE_KIND("leave", struct cmm_leave, nothing),
	[CMM_TAKE]    = MESSAGE_KIND("device.take", struct cmm_take, take),
	[CMM_TAKEN]   = MESSAGE_KIND("device.taken", struct cmm_taken, taken),
	[CMM_KEY]     = MESSAGE_KIND("device.key", struct cmm_key, key),
	[CMM_RACE]    = MESSAGE_KIND("device.race", struct cmm_race, race),
	[CMM_WON]     = MESSAGE_KIND("device.won", struct cmm_won, won),
	[CMM_FENCED]  = MESSAGE_KIND("fenced", struct cmm_fenced, fenced),
	[CMM_ENDED]   = MESSAGE_KIND("ended", struct cmm_ended, ended),
	[CMM_HURRY]   = MESSAGE_KIND("hurry", struct cmm_hurry, nothing),
	[CMM_AGAIN]   = MESSAGE_KIND("again", struct cmm_again, again),
	[CMM_DEAF]    = MESSAGE_KIND("deaf", struct cmm_deaf, nothing),
	[CMM_LEASED]  = MESSAGE_KIND("leased", struct cmm_leased, leased),
	[CMM_STRANGER] = MESSAGE_KIND("stranger", struct cmm_greeting, stranger),
};

bool cmm_read_stranger(uint32_t from, const json_t *json, struct message *ret)
{
	*ret = (struct message) { .from = from, .kind = &cmm_messages[CMM_STRANGER], .json = json };
	return message_kind_of(cmm_messages, json) == &cmm_messages[CMM_HELLO] && record_read(stranger, MESSAGE_VERSION, json, ret->bytes, NULL) >= 0;
}

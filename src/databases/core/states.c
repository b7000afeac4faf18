#include "databases/core/states.h"

const struct keeper_state_row keeper_states[KEEPER_STATE_COUNT] = {
	[KEEPER_STOPPED] = { "stopped", ACCESS_NOBODY, JOB_NONE, "no server and no job runs" },
	[KEEPER_UNCHECKED] = { "unchecked", ACCESS_OWNER, JOB_NONE,
			       "a former primary, whose last commits may be taken back" },
	[KEEPER_DETACHED] = { "detached", ACCESS_READERS, JOB_NONE, "a replica that follows nobody" },
	[KEEPER_FOLLOWING] = { "following", ACCESS_READERS, JOB_NONE,
			       "a replica of the primary, of the standby leader, or of the peer" },
	[KEEPER_PROMOTING] = { "promoting", ACCESS_READERS, JOB_NONE,
			       "the winner of an election replays its log" },
	[KEEPER_PRIMARY] = { "primary", ACCESS_WRITERS, JOB_NONE, "it commits, and keeps the record" },
	[KEEPER_SUPERSEDED] = { "superseded", ACCESS_READERS, JOB_NONE, "a primary whose peer was promoted" },
	[KEEPER_CREATING] = { "creating", ACCESS_NOBODY, JOB_CREATE, "preparing the database" },
	[KEEPER_SAVING_LOG] = { "saving_log", ACCESS_NOBODY, JOB_KEEP, "saving the diverged log" },
	[KEEPER_REWINDING] = { "rewinding", ACCESS_NOBODY, JOB_REWIND, "rewinding the data" },
	[KEEPER_COPYING] = { "copying", ACCESS_NOBODY, JOB_COPY, "copying the data of the primary" },
	[KEEPER_UPGRADING] = { "upgrading", ACCESS_NOBODY, JOB_UPGRADE,
			       "converting or replacing the data in a major upgrade" },
};

const struct keeper_transition keeper_transitions[] = {
	{ KEEPER_STOPPED, KEEPER_DETACHED, "start" },
	{ KEEPER_STOPPED, KEEPER_UNCHECKED, "start of a former primary" },
	{ KEEPER_UNCHECKED, KEEPER_STOPPED, "compared or elected, or the server ends" },
	{ KEEPER_DETACHED, KEEPER_FOLLOWING, "its log fits" },
	{ KEEPER_FOLLOWING, KEEPER_DETACHED, "election, or no log arrives" },
	{ KEEPER_DETACHED, KEEPER_PROMOTING, "elected" },
	{ KEEPER_STOPPED, KEEPER_PROMOTING, "elected" },
	{ KEEPER_PROMOTING, KEEPER_PRIMARY, "log replayed" },
	{ KEEPER_PROMOTING, KEEPER_SUPERSEDED, "the peer is ahead" },
	{ KEEPER_PRIMARY, KEEPER_SUPERSEDED, "the peer is ahead" },
	{ KEEPER_DETACHED, KEEPER_STOPPED, "the server ends" },
	{ KEEPER_FOLLOWING, KEEPER_STOPPED, "the server ends" },
	{ KEEPER_PROMOTING, KEEPER_STOPPED, "failure" },
	{ KEEPER_PRIMARY, KEEPER_STOPPED, "demoted, or the server ends" },
	{ KEEPER_SUPERSEDED, KEEPER_STOPPED, "demoted, or the server ends" },
	{ KEEPER_STOPPED, KEEPER_CREATING, "first node" },
	{ KEEPER_STOPPED, KEEPER_SAVING_LOG, "diverged" },
	{ KEEPER_STOPPED, KEEPER_REWINDING, "log saved" },
	{ KEEPER_STOPPED, KEEPER_COPYING, "no usable data" },
	{ KEEPER_STOPPED, KEEPER_UPGRADING, "major upgrade" },
	{ KEEPER_CREATING, KEEPER_STOPPED, "end" },
	{ KEEPER_SAVING_LOG, KEEPER_STOPPED, "end" },
	{ KEEPER_REWINDING, KEEPER_STOPPED, "end" },
	{ KEEPER_COPYING, KEEPER_STOPPED, "end" },
	{ KEEPER_UPGRADING, KEEPER_STOPPED, "end" },
	{ 0 },
};

const struct keeper_transition *keeper_transition(enum keeper_state from, enum keeper_state to)
{
	for (const struct keeper_transition *t = keeper_transitions; t->when; t++)
		if (t->from == from && t->to == to)
			return t;
	return NULL;
}

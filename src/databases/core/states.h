/* The states of a keeper, and the only ways between them.  README.md has a diagram of these tables. */
#pragma once
#include "databases/core/facts.h"

enum keeper_state {
	KEEPER_STOPPED,
	KEEPER_UNCHECKED,
	KEEPER_DETACHED,
	KEEPER_FOLLOWING,
	KEEPER_PROMOTING,
	KEEPER_PRIMARY,
	KEEPER_SUPERSEDED,
	KEEPER_CREATING,
	KEEPER_SAVING_LOG,
	KEEPER_REWINDING,
	KEEPER_COPYING,
	KEEPER_UPGRADING,
	KEEPER_STATE_COUNT
};

struct keeper_state_row {
	const char *name;
	enum access access; /* ACCESS_NOBODY: no server runs */
	enum job job;
	const char *meaning;
};
extern const struct keeper_state_row keeper_states[KEEPER_STATE_COUNT];

struct keeper_transition {
	enum keeper_state from, to;
	const char *when; /* NULL: the end of the table */
};
extern const struct keeper_transition keeper_transitions[];
const struct keeper_transition *keeper_transition(enum keeper_state from,
						  enum keeper_state to); /* NULL: none */

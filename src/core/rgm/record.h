/* The record of an elected resource says which nodes have its data.  It promises: every acknowledged commit
 * is on the holder, and on at least `acks` of `members`.  It is a table of the repository.  README.md,
 * "Elections". */
#pragma once
#include "core/rgm/model.h"

#define RECORD_TABLE	"rgm_el_"
#define FLOOR_KEY	"floor." /* of SERVICE_TABLE; the name of a resource follows */
#define RECORD_PAUSE_MS 1000	 /* after the repository has refused a change of a record */

struct position {
	uint64_t major, minor;
};

struct replica_record {
	uint64_t serial; /* generation of the table */
	uint64_t term;	 /* 0: there is no record */
	uint32_t holder;
	nodeset members;
	int64_t acks;
	int64_t at;	     /* when the record was last changed */
	uint64_t first_term; /* 0: unknown.  A floor from before this term belongs to a deleted resource */
	uint64_t forced;     /* the last term that began with an accepted loss */
	struct position position; /* of the holder, when it was elected */
	const char *text;	  /* the same for people; borrowed */
	bool is_skipped;	  /* record_skip has set the term, so the holder has written no log in it */
	uint64_t end_term;	  /* the last term whose holder has answered in the next election; 0: none */
	struct position end; /* that answer.  A node with more log of that term has what the holder lost */
};

/* Data that were converted to another version begin at the major position 1 again, and keep the minor one. */
static inline bool position_falls_short(struct position position, struct position of)
{
	return position.major == of.major || position.major == 1 ? position.minor < of.minor
								 : position.major < of.major;
}

char *record_table(const char *resource); /* its name; caller frees */
struct replica_record record_of(const struct rgm_rs *rs);
json_t *record_to_table(const struct replica_record *record); /* caller decrefs */
uint64_t record_next_term(const struct replica_record *record);
/* Is every acknowledged commit on one of these nodes?  Without a record that takes all of `nodelist`. */
bool record_is_covered(const struct replica_record *record, nodeset nodes, nodeset nodelist);
/* The record of a new term.  It keeps the promise, so the winner may fail before it has a replica.
 * holder_counts: false if the old holder has lost log. */
struct replica_record record_handed_over(const struct replica_record *record, uint32_t winner, bool forced,
					 bool holder_counts);

/* The floor is a position up to which the log was acknowledged.  It changes every minute, so it is kept
 * outside the record and its history.  Zeros: there is none, or a loss was accepted since. */
struct position record_floor(const struct rgm_rs *rs, const struct replica_record *record);
char *record_floor_text(uint64_t term, struct position floor); /* the value of its key; caller frees */

/* A table with RECORD_TABLE has come, changed or gone. */
void record_loaded(struct rgm *rgm, const char *resource, uint64_t gen, const json_t *data /* or NULL */);
/* On the president: removes the records of resources that are gone. */
void records_prune(struct rgm *rgm, struct core_update *u);
void records_committed(struct rgm *rgm, const struct core_commit *commit);
/* Takes `data`; JSON null removes the table. */
void record_commit(const struct rgm *rgm, const char *resource, const char *tx, const char *what,
		   json_t *data, struct core_update *u);

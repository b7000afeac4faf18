/* The property Upgrade of a replicated database: how far a major upgrade has come.  Pure.
 *
 *     none --> converting --> switched --> unconfirmed --> confirmed --> none
 *                  |              |             |
 *                  +--------------+-------------+--------> back -------> none
 *
 * The commit of "switched" is the point at which the new data become the database. */
#pragma once
#include <stdint.h>

#include "base/err.h"

enum upgrade_phase {
	UPGRADE_NONE,
	UPGRADE_CONVERTING,  /* no node answers in an election, and no server starts */
	UPGRADE_SWITCHED,    /* only data of the new version count */
	UPGRADE_UNCONFIRMED, /* the same, and the command has done all its work */
	UPGRADE_CONFIRMED,   /* the same, and the old copy may go */
	UPGRADE_BACK,	     /* only data of the old version count */
	UPGRADE_PHASE_COUNT
};
extern const char *const upgrade_phase_names[]; /* ends with NULL */

#define UPGRADE_TEXT_BYTES 512
struct major_upgrade {
	enum upgrade_phase phase;
	int64_t from, to; /* major versions */
	int64_t began;	  /* seconds of the wall clock; it tells one upgrade from the next */
	int64_t end;	  /* the last checkpoint of the old primary; 0: there was no switch */
	int64_t term;	  /* the last election that had begun when the database went back */
	char identity[UPGRADE_TEXT_BYTES];			       /* of the old data */
	char node[UPGRADE_TEXT_BYTES];				       /* converts its data */
	char kept[UPGRADE_TEXT_BYTES];				       /* keeps its old data */
	char old_bin[UPGRADE_TEXT_BYTES], new_bin[UPGRADE_TEXT_BYTES]; /* values of Bin_dir */
};

/* An empty text is UPGRADE_NONE.  So is *ret after a failure. */
int upgrade_parse(const char *text, struct major_upgrade *ret, struct err *err);
char *upgrade_format(const struct major_upgrade *upgrade); /* caller frees */
const char *upgrade_phase_name(enum upgrade_phase phase);
int64_t upgrade_version(const struct major_upgrade *upgrade);  /* of the data that count; 0: any */
bool upgrade_may_go_back(const struct major_upgrade *upgrade); /* to the old copy */
/* Fails unless the diagram has this step.  So of two commands at the same time, one fails. */
int upgrade_check_step(const struct major_upgrade *before, const struct major_upgrade *after,
		       struct err *err);
/* Fails if the upgrade forbids to answer in an election with such data, or to start a server. */
int upgrade_check_copy(const struct major_upgrade *upgrade, int64_t version, bool disabled, struct err *err);

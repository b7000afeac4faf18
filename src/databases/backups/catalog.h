/* The list of the backups: which one is due, and which may go.  Pure.  Times are seconds since 1970. */
#pragma once
#include <stddef.h>
#include <stdint.h>

#define MARK_FILE "parhelion-repository" /* in a directory for backups */

#define INTERVALS_PER_FULL 7

enum verdict {
	VERDICT_UNTRIED,
	VERDICT_SKIPPED, /* the node could not try it */
	VERDICT_PROVED,
	VERDICT_FAILED,	 /* it, or the log after it, could not be recovered */
	VERDICT_DAMAGED, /* it can be recovered, but its data are damaged */
};

struct trial_result {
	enum verdict verdict;
	int64_t at, seconds; /* the end of the trial; the duration of its recovery */
	char why[200];	     /* it was skipped */
};

struct backup {
	char label[64];
	char series[64];   /* the part of the repository that has its log */
	char identity[64]; /* of the database */
	char version[16];  /* of the server */
	bool full;
	bool has_bad_pages;   /* says the tool that took it */
	int64_t began, ended; /* rounded down */
	uint64_t bytes;	      /* of the data, when they are restored */
	uint64_t major;
	uint64_t first, last; /* `minor`: it needs the log from `first`, and is consistent at `last` */
	uint64_t unlogged;    /* not 0: names writes in it that no log has */
	struct trial_result trial;
};

struct backups {
	struct backup *v; /* the oldest first */
	size_t n;
};

void backups_add(struct backups *backups, const struct backup *backup);
void backups_done(struct backups *backups);
const char *verdict_name(enum verdict verdict);
enum verdict verdict_of(const char *name);
bool backup_is_bad(const struct backup *backup);
/* The number of old backups that a restore to `oldest` or later would not need, if all were sound. */
size_t backups_outdated(const struct backups *backups, int64_t oldest);
/* How many of them may go.  A bad backup replaces none, and the newest proved one stays. */
size_t backups_expired(const struct backups *backups, int64_t oldest);
bool backups_need_full(const struct backups *backups, int64_t now, int64_t interval_s);

/* "90s", "30m", "12h" or "7d", in seconds; 0: it is none, or more than 100 years. */
int64_t duration_parse(const char *text);

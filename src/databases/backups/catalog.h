/* The list of the backups: which one is due, and which may go.  Pure.  Times are seconds since 1970. */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define INTERVALS_PER_FULL 7

struct backup {
	char label[64];
	char series[64];   /* the part of the repository that has its log */
	char identity[64]; /* of the database */
	char version[16];  /* of the server */
	bool full;
	int64_t began, ended; /* rounded down */
	uint64_t bytes;	      /* of the data, when they are restored */
	uint64_t major;
	uint64_t first, last; /* `minor`: it needs the log from `first`, and is consistent at `last` */
};

struct backups {
	struct backup *v; /* the oldest first */
	size_t n;
};

void backups_add(struct backups *backups, const struct backup *backup);
void backups_done(struct backups *backups);
/* The number of old backups that a restore to `oldest` or later does not need. */
size_t backups_expired(const struct backups *backups, int64_t oldest);
bool backups_need_full(const struct backups *backups, int64_t now, int64_t interval_s);

/* "90s", "30m", "12h" or "7d", in seconds; 0: it is none, or more than 100 years. */
int64_t duration_parse(const char *text);

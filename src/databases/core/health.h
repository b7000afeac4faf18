/* What the keeper and the probe tell each other.  Times are CLOCK_MONOTONIC. */
#pragma once
#include "databases/core/facts.h"

#define HEALTH_FRESH_MS 5000 /* an older check says nothing about now */
/* Commits hang if some wait for the log, and nothing is written for so long. */
#define COMMITS_HANG_MS	  2000
#define COMMITS_LOOK_MS	  100
#define COMMITS_HANG_TEXT "commits hang, because the server does not write its log"

struct keeper_report {
	int64_t at_ms, due_ms; /* of this report, and of the next one at the latest */
	char doing[64];	       /* why that may take long */
	pid_t process;	       /* of the server; 0: none */
	pid_t server;	       /* the same, if it should answer clients */
	bool primary;	       /* from the begin of a promotion until the server has ended */
	bool leads;	       /* with `primary`: it is only the standby leader */
	bool is_closed;	       /* unchecked or superseded: no load balancer should send it clients */
	int64_t since_ms;      /* when `server` or `primary` changed */
	bool has_members, members_are_fit; /* of its record */
	uint32_t rest;			   /* as in struct instance */
};

struct ailment {
	int64_t since_ms; /* all tries since then have failed, or one is under way; 0: the last one passed */
	int code;	  /* of the last try; 0: the first one is under way */
	char text[FINDING_BYTES];
};

struct probe_report {
	int64_t at_ms;
	int64_t about_ms;  /* since_ms of the keeper's report that `server` and `found` are about */
	int64_t passed_ms; /* when the last round began in which the disks and the server passed */
	struct ailment disk, server;
	struct findings found;
};

/* The disk or server whose check has failed, or takes too long; NULL: neither. */
const struct ailment *probe_ailment(const struct probe_report *probe, const struct keeper_report *keeper,
				    int64_t now_ms);
/* Since the last sign that the instance was well; 0: there was none. */
int64_t probe_silent_ms(const struct probe_report *probe, int64_t now_ms);
/* True: a write has got no answer, so any access to the data directory may block for ever. */
bool probe_disk_hangs(const struct probe_report *probe, int64_t now_ms);

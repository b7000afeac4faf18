/* What an instance tells the cluster about itself.  It travels as the values of the resource's status, which
 * docs/api/README.md lists.  Only report.c knows their names and words.  A member that is 0 or empty is
 * left out, and a word of a newer release reads as 0. */
#pragma once
#include "base/expiry.h"
#include "base/json.h"
#include "databases/core/major_upgrade.h"

#define REPORT_TEXT_BYTES 257
#define IDENTITY_BYTES	  64

enum instance_role {
	INSTANCE_NONE, /* no keeper runs */
	INSTANCE_PRIMARY,
	INSTANCE_STANDBY_LEADER,
	INSTANCE_REPLICA,
	INSTANCE_CATCHING_UP,
	INSTANCE_COPYING,
	INSTANCE_REWINDING,
	INSTANCE_UPGRADING,
	INSTANCE_CREATING,
	INSTANCE_WAITING,
};

enum said { SAID_NOTHING, SAID_NO, SAID_YES, SAID_UNKNOWN };
enum readers { READERS_UNSAID, READERS_NO, READERS_YES, READERS_LAST };
enum peer_link { PEER_NONE, PEER_STREAMING, PEER_ABSENT };
enum archive_state {
	ARCHIVE_NONE,
	ARCHIVE_OK,
	ARCHIVE_OFF,
	ARCHIVE_FAILING,
	ARCHIVE_UNKNOWN,
	ARCHIVE_FOREIGN
};
/* Why no planned move of the primary may happen.  Up to STAYS_BOTH they are bits. */
enum stays { STAYS_NOT, STAYS_UNLOGGED, STAYS_SLOTS, STAYS_BOTH, STAYS_SETTINGS, STAYS_RULES };
static inline bool stays_for_unlogged(enum stays stays)
{
	return stays == STAYS_UNLOGGED || stays == STAYS_BOTH;
}

enum backup_task { TASK_NONE, TASK_BACKUP, TASK_RESTORE };

/* How far a server has come with the property Replication_tls. */
enum tls_state { TLS_OFF, TLS_NEEDS_RESTART, TLS_OFFERED, TLS_REQUIRED };

enum upgrade_step {
	UPGRADE_STEP_NONE,
	UPGRADE_STEP_SERVING,
	UPGRADE_STEP_STOPPING,
	UPGRADE_STEP_STOPPED,
	UPGRADE_STEP_CONVERTING,
	UPGRADE_STEP_CONVERTED,
	UPGRADE_STEP_WAITING,
	UPGRADE_STEP_WORKING,
	UPGRADE_STEP_FAILED,
	UPGRADE_STEP_DONE,
};

/* A number for which 0 is a value. */
struct figure {
	bool is_known;
	uint64_t n;
};
#define FIGURE(number) ((struct figure){ true, (uint64_t)(number) })

/* `copy` is the identity of the data, or one of these. */
#define COPY_NONE    "none"
#define COPY_UNKNOWN "unknown"

struct instance_report { /* NOLINT(clang-analyzer-optin.performance.Padding): grouped by meaning */
	char elected_by[REPORT_TEXT_BYTES]; /* the resource of the role; "": this is no database */
	enum instance_role role;
	enum readers serves;
	enum said ready, complete;
	struct figure term, timeline;
	struct figure configured; /* generation of the properties that the server has */
	struct figure altered;	  /* a digest of the settings that only this node has stored */
	bool restart;
	bool routine; /* it is degraded only by work that ends by itself, such as a copy */
	char obstacle[REPORT_TEXT_BYTES], lacks[REPORT_TEXT_BYTES], access[17];
	int64_t silent_ms; /* while a check fails: the time since all checks last passed */
	enum tls_state tls;
	bool tls_unchecked;	   /* a replica cannot check the identity of this server */
	int64_t certificate_until; /* of the certificate of the user, as the server presents it */
	enum expiry_state certificate;

	/* Before the first election: */
	char copy[IDENTITY_BYTES];
	bool starting;

	/* Of the holder of the role: */
	enum said protected;
	struct figure loss_bytes;
	struct figure
		log_end; /* its `minor`; only while a replica is stuck, which cannot know that by itself */
	bool always_waits, restart_keeps;
	enum stays stays;
	char left_behind[REPORT_TEXT_BYTES], at_risk[REPORT_TEXT_BYTES];
	enum peer_link peer, follower;
	int64_t peer_lost_at;

	/* Of a replica: */
	char upstream[REPORT_TEXT_BYTES];
	struct figure lag_bytes, lag_seconds, copied_percent;

	struct figure slots, slots_unsafe, slot_bytes, slot_limit_bytes;
	char slot_copies[REPORT_TEXT_BYTES];

	enum archive_state archive;
	struct figure backlog_bytes, backlog_seconds_left; /* only while the archive is late or fails */
	enum backup_task backup_task;
	int64_t backup_at, restored_at, restore_seconds;
	char backup_mark[REPORT_TEXT_BYTES], untried[REPORT_TEXT_BYTES];

	enum upgrade_phase upgrade;
	enum upgrade_step upgrade_step;
	int64_t upgrade_end, old_copy;
};

struct instance_report report_read(const json_t *values); /* values may be NULL */
const char *report_elected_by(const json_t *values);	  /* that member alone; NULL: it is no instance */
json_t *report_write(const struct instance_report *report);

/* How soon the cluster must hear of a difference.  Each report goes into the journal of every member. */
enum urgency { URGENCY_NONE, URGENCY_NUMBERS, URGENCY_SETTLED, URGENCY_NOW };
enum urgency report_compare(const struct instance_report *a, const struct instance_report *b);

const char *instance_role_name(enum instance_role role);
const char *archive_state_name(enum archive_state state);
enum archive_state archive_state_of(const char *name);
const char *backup_task_name(enum backup_task task);
enum tls_state tls_state_of_property(const char *value); /* AUTO promises nothing, so it is TLS_OFF */
/* What the property Durability means for so many nodes of the role: ALWAYS, WHILE_POSSIBLE or ASYNC. */
const char *durability_in_force(const char *value, size_t nodes);
bool tls_is_auto(const char *value);
/* Cause and cure; NULL for STAYS_NOT.  Caller frees. */
char *why_stays(enum stays stays, const char *left_behind, const char *database);
bool report_has_copy(const struct instance_report *report);

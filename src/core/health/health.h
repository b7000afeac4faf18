/* Is a service ill, or only busy?  Decided from its probes and from what the kernel knows.  Pure.
 * README.md has the rules.  Times are in ms of one clock, and are never 0. */
#pragma once
#include "core/health/policy.h"

/* The values that a monitor publishes while a service is not well. */
#define HEALTH_VALUE_FINDING "health"
#define HEALTH_VALUE_UNTIL   "health_until" /* the wall clock of the cure, if nothing changes */
#define HEALTH_VALUE_CURES   "health_cures" /* since the last good probe, on any node */
#define HEALTH_VALUE_SINCE   "health_since" /* with a hot standby: the wall clock of the first doubt */
#define HEALTH_VALUE_HOLDS   "health_holds" /* with a hot standby: new clients should wait for the verdict */
#define HEALTH_VALUE_CURED   "health_cured" /* the wall clock of the last one */
#define HEALTH_VALUE_SILENT  "silent_ms"    /* from the last sign that it served to this report */

#define HEALTH_DISK_BLOCKS "disk_blocks" /* the finding on which rgm/hung_disk.c acts */

#define HEALTH_NEVER INT64_MAX
/* A server may leave one client unread on purpose.  Unread datagrams count as so many. */
#define UNREAD_CLIENTS 2

enum probe_kind {
	PROBE_CONNECT, /* only connects, which succeeds also with a hung server */
	PROBE_REQUEST, /* asks the service as a client would */
	PROBE_COMMAND, /* may be slow for reasons of its own */
};

enum probe_outcome {
	PROBE_PASSED,
	PROBE_REFUSED, /* the server says that it is full, or recovers */
	PROBE_BLIND,   /* it cannot run */
	PROBE_GONE,    /* the process has ended */
	PROBE_FAILED,
	PROBE_SILENT,
};

enum work { WORK_STOPPED, WORK_NONE, WORK_SOME, WORK_FULL /* a whole processor, or waits for a disk */ };

/* "Since the last look" is unknown at the first close look.  A glance has only `unread` and `unanswered_ms`.
 */
struct health_evidence {
	bool is_close, is_first;
	uint32_t unread;       /* clients that are not accepted, or not read */
	int64_t unanswered_ms; /* the longest wait of a client that was read */
	bool has_answered;     /* ever; a receiver of logs never does */
	bool answers, reads;   /* since the last look */
	enum work work;	       /* since the last look */
	bool awaits_server;    /* for an answer that it has asked for since the last good probe */
	bool needed_ails;      /* a resource that it depends on is not well */
	bool needed_is_away;   /* or does not serve; or its storage fails over */
	bool has_well_instance;
	bool has_clients;     /* with a hot standby: the address is on this node */
	int64_t other_ill_ms; /* and the shortest trouble of another instance; 0: none has one */
	bool disk_stalls;     /* the system disk of the node */
};

struct health_config {
	const struct health_policy *policy;
	enum probe_kind kind;
	int64_t limit_ms; /* of an outage without an excuse */
	int64_t excuse_limit_ms;
	int64_t start_ms;    /* what a cure costs */
	int64_t interval_ms; /* 0: as often as the policy allows */
	int64_t timeout_ms;
	bool timeout_is_chosen; /* by the user, so a probe gets all of it */
	bool has_data;
	int64_t sessions_ms; /* with a hot standby: a shorter silence is not worth the connections */
};

enum health_finding {
	FINDING_WELL,
	FINDING_NEEDS,	     /* a resource that it depends on is away */
	FINDING_DISK,	     /* the system disk stalls */
	FINDING_DISK_BLOCKS, /* ... and clients wait in vain */
	FINDING_BACKEND,     /* it waits for another server */
	FINDING_BUSY,	     /* clients get answers */
	FINDING_UNSTEADY,    /* good and bad probes alternate */
	FINDING_EVERYWHERE,  /* its hot standbys have fallen ill at the same time */
	FINDING_UNANSWERED,  /* it has no probe, and reads but does not answer */
	FINDING_UNREAD,	     /* it has no probe, and works but does not read */
	FINDING_WORKS,	     /* nobody is answered, but it works */
	FINDING_SLOW_PROBE,  /* no client waits */
	FINDING_HUNG,
	FINDING_BROKEN, /* each probe gives an error */
	FINDING_COUNT
};
extern const char *const health_finding_names[FINDING_COUNT];

enum health_action {
	HEALTH_WAIT, /* it is well, or it is too early to say */
	HEALTH_REPORT,
	HEALTH_WITHDRAW, /* other instances should get its clients */
	HEALTH_CURE,	 /* fm_action.h chooses between a move and a restart */
};

struct health_verdict {
	enum health_action action;
	enum health_finding finding;
	int64_t left_ms; /* until the cure, if nothing changes; HEALTH_NEVER: none is due */
	bool holds; /* the clients will probably leave for a hot standby, so new ones should not queue here */
};

struct health_state {
	struct {
		int64_t began_ms, ended_ms; /* of the last one; it runs while ended_ms is 0 */
		int64_t took_ms, good_ms;   /* the last one; the last good one */
		int64_t cost_ms;
		int64_t usual_ms;  /* of a good one; -1: none has passed */
		int64_t passed_ms; /* when the last good one began */
		int64_t bad_since_ms;
		unsigned bad, silent; /* in a row */
		bool is_urgent;
	} probe;
	int64_t began_ms, looked_ms;
	bool clients_wait;
	uint32_t unread_in_vain; /* so many clients have waited, and yet the probe has passed */
	int64_t usual_wait_ms;	 /* the longest wait of a client that has ended with an answer */
	int64_t unanswered_ms;	 /* at the last look */
	int64_t trouble_ms;	 /* how long it has lasted */
	int64_t doubted_ms;	 /* the part that counts against excuse_limit_ms */
	int64_t mute_ms, ill_ms; /* the part without an excuse; the part without work, too */
	int64_t healed_ms;	 /* the last good probe after a bad one */
	int64_t unsteady_ms;	 /* the last one that came soon after another */
	int64_t busy_ms;	 /* the last report of that */
	enum health_finding finding, excuse;
	int64_t excused_ms;
	struct {
		int64_t well_ms;      /* how long one has been well while this instance was ill */
		int64_t due_ms;	      /* when that will be enough; 0: never */
		int64_t withdrawn_ms; /* when it was, in this trouble */
		int64_t survived_ms;  /* when this instance last recovered by itself after that */
		unsigned survivals;
		bool was_well; /* at the last look */
	} standby;
	unsigned cures; /* that have not helped */
	int64_t cure_after_ms, cure_retry_ms;
};

/* cures: have come before this start, without a good probe. */
void health_init(struct health_state *h, int64_t now_ms, unsigned cures);
void health_probe_began(struct health_state *h, int64_t now_ms);
/* Not for PROBE_GONE, which needs no judge. */
void health_probe_ended(struct health_state *h, const struct health_config *c, int64_t now_ms,
			enum probe_outcome outcome);
struct health_verdict health_judge(struct health_state *h, const struct health_config *c, int64_t now_ms,
				   const struct health_evidence *e);
/* Call it after HEALTH_CURE.  If the service still runs, the cluster has refused. */
void health_cure_tried(struct health_state *h, int64_t now_ms);

/* ---- schedule.c ---- */

int64_t health_probe_due(const struct health_state *h,
			 const struct health_config *c); /* HEALTH_NEVER: one runs */
/* Within this time another instance has noticed a fault that it shares. */
int64_t health_notice_ms(const struct health_state *h, const struct health_config *c);
int64_t health_probe_limit_ms(const struct health_state *h, const struct health_config *c);
bool health_probe_is_bad(const struct health_state *h, const struct health_config *c, int64_t now_ms);
/* When health_judge() wants evidence, and whether from a close look. */
int64_t health_look_due(const struct health_state *h, const struct health_config *c, int64_t now_ms);
bool health_suspects(const struct health_state *h, const struct health_config *c, int64_t now_ms);

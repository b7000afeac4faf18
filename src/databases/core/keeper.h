/* The keeper runs the database of one node, as the cluster says.  It is a function of its state and an event.
 * Each step returns one action.  The caller carries that out, and reports the result with KEEPER_DONE, until
 * the action is DO_NOTHING.  Only then may another kind of event come. */
#pragma once
#include "base/shapes/cluster.h"
#include "databases/core/health.h"
#include "databases/core/states.h"

#define KEEPER_LOOK_MS	250 /* between two ticks */
#define KEEPER_HURRY_MS 100 /* the same while the cluster changes */

/* The texts must live as long as the keeper. */
struct keeper_setup {
	uint32_t self;
	char *const *names; /* of the nodes and of PEER; they may change between two steps */
	const char *name, *role, *data_dir;
	struct engine_traits traits;
};

/* ---- events ---- */

enum keeper_event_kind {
	KEEPER_DONE,
	KEEPER_BEGIN,
	KEEPER_TICK,
	KEEPER_NEWS, /* the cluster may have changed while keeper_awaits_winner() */
	/* Requests of methods.  Each gets one DO_ANSWER. */
	KEEPER_PING,
	KEEPER_POSITION,
	KEEPER_PROMOTE,
	KEEPER_DEMOTE,
	KEEPER_RECOPY,
	KEEPER_STOP,
};

/* What may change during any action. */
struct node_facts {
	pid_t server;	      /* 0: none runs */
	struct memory memory; /* as it is on the disk */
	nodeset beside;	      /* the other nodes of this site */
	struct streams streams;
	bool needs_restart;
	bool is_asking;	   /* a request to move or restart the role is under way */
	bool is_telling;   /* a request to set the floor, Peer or Replication_tls is under way */
	uint32_t refusals; /* the number of failed requests to set one of these three */
	bool can_sound_peer;
	int64_t rested_until_ms; /* the end of the last time in which the server showed no sign of work */
};

/* NOLINTNEXTLINE(bugprone-tagged-union-member-count): the last action selects the member of the union */
struct keeper_event {
	enum keeper_event_kind kind;
	int64_t now_ms, wall_s;
	struct node_facts facts;
	int64_t end_ms; /* of a request */
	/* KEEPER_DONE: the action has failed; -EINTR: because a request waits.  Other events: why the server
	 * has ended, if it has. */
	struct err err;
	union {
		struct probe_report probe; /* KEEPER_TICK */
		/* The results of actions: */
		bool yes;
		struct {
			const struct get_resource_reply *instances, *role;
		} cluster; /* NULL: unchanged */
		struct data_facts data;
		struct {
			struct copy_facts data, spare;
		} copies;
		struct findings found;
		struct log_position position;
		struct comparison compared;
		struct upstream upstream;
		struct replicas replicas;
		struct {
			bool runs;
			int percent;
		} job;
		struct {
			const struct instance_report *report;
			char problem[FINDING_BYTES];
		} details;
	};
};

/* ---- effects ---- */

/* "a, b -> c": the members of the action, and that of the event with the result.  instance/database.h says
 * what an engine must do.  The paragraphs are: the cluster, the data, the server, replication. */
enum keeper_action_kind {
	DO_NOTHING,
	DO_SLEEP,  /* end_ms */
	DO_ANSWER, /* ok, text */
	DO_EXIT,   /* no further event comes */

	DO_LOOK,	    /* -> cluster.  The role is read last (rule 9) */
	DO_LOOK_IF_CHANGED, /* -> cluster */
	DO_LOOK_AT_ROLE,    /* -> cluster.role */
	DO_WRITE_RECORD,    /* set, term, base, end_ms.  -ETIMEDOUT: the call stays open */
	DO_AWAIT_RECORD,    /* end_ms: waits for the answer to that call again */
	DO_PUBLISH,	    /* level, text, report */
	/* These go on in the background: the cluster may answer only after methods have ended. */
	DO_MOVE_ROLE, /* text, in_place */
	DO_RESTART_ROLE,
	DO_TAKE_HANDOVER, /* promotion: ends the following, and restarts the role */
	DO_REQUIRE_TLS,
	DO_NAME_PEER,	 /* text: its hosts */
	DO_RECORD_FLOOR, /* term, from */

	DO_INSPECT,	   /* -> data */
	DO_SAVE_MEMORY,	   /* memory */
	DO_INSPECT_COPIES, /* -> copies */
	DO_SWAP_COPIES,
	DO_BEGIN_JOB, /* job, upgrade_job, node, compared */
	DO_WATCH_JOB, /* node, unless the percentage is not wanted -> job; fails if the job has */
	DO_END_JOB,

	DO_CHECK_START, /* -> yes: a start would lose what only a start with to_promote keeps */
	DO_START,	/* failed, to_promote */
	DO_STOP,	/* end_ms: then the server is killed */
	DO_LEAVE,
	DO_CONFIGURE,
	DO_MAINTAIN,	 /* scene -> found */
	DO_READ_DETAILS, /* node, report: the upstream and its report -> details: of slots, backups and the
			    follower */

	DO_DISCONNECT,
	DO_READ_POSITION, /* -> position */
	DO_COMPARE,	  /* node, own -> compared */
	DO_FOLLOW,	  /* node */
	DO_LOOK_UPSTREAM, /* -> upstream */

	DO_PROMOTE,	     /* from, major, set, end_ms */
	DO_WAIT_FOR,	     /* set */
	DO_CHECK_WAITING,    /* set -> yes */
	DO_LOOK_AT_REPLICAS, /* -> replicas */
	DO_SOUND_PEER,	     /* end_ms -> position.major */
	DO_REFUSE_WRITES,
	DO_PREPARE_STOP, /* end_ms -> yes: each commit in the log is acknowledged */
	DO_END_SESSIONS, /* end_ms -> yes: no client is left */
};

struct keeper_action {
	enum keeper_action_kind what;
	uint32_t node;
	int64_t end_ms, term, base;
	struct ack_set set;
	bool ok, own, in_place, failed, to_promote;
	const char *level, *text;
	enum job job;
	enum upgrade_job upgrade_job;
	struct anchor promotion;
	struct log_position from;
	uint64_t major;
	struct memory memory;
	const struct comparison *compared;
	const struct slot_scene *scene;
	const struct instance_report *report;
};

/* How the server is to be set up, whatever the action is. */
struct stance {
	/* These two change only while the server is neither promoted nor follows anybody. */
	bool follows_peer;
	struct anchor promotion;
	bool leads; /* this node is the standby leader */
	struct offer offer;
	nodeset consumers_wait_for;
	bool always_waits; /* commits, for a replica */
};

enum note_level { NOTE_NOTICE, NOTE_WARNING, NOTE_ERROR };

/* Valid until the next step.  The action comes last. */
struct keeper_effects {
	enum keeper_state state; /* its row says who may connect */
	struct stance stance;
	struct keeper_note {
		enum note_level level;
		char *text;
	} notes[8]; /* for the log */
	size_t note_count;
	const struct keeper_report *pulse; /* for the probe; NULL: no new one */
	struct keeper_action action;
};

struct keeper;
struct keeper *keeper_new(const struct keeper_setup *setup);
struct keeper *keeper_free(struct keeper *k);
const struct keeper_effects *keeper_step(struct keeper *k, const struct keeper_event *event);

/* ---- when the next event is due ---- */

bool keeper_hurries(const struct keeper *k, int64_t now_ms);
/* The first commit of a new primary waits until a replica follows it, so news must come at once. */
bool keeper_awaits_winner(const struct keeper *k, int64_t now_ms);
/* True: all is in order, and all replicas have the log, which ends at *ret_position. */
bool keeper_is_idle(const struct keeper *k, uint64_t *ret_position);
/* Until when an idle keeper needs no tick, unless something changes; 0: it does. */
int64_t keeper_may_sleep_until(const struct keeper *k);

/* ---- requests.c: the requests to the cluster that actions stand for ---- */

json_t *keeper_record_request(const struct keeper_setup *setup, const struct keeper_action *action);
json_t *keeper_status_request(const struct keeper_setup *setup, const char *group,
			      const struct keeper_action *action);
json_t *keeper_handover_request(const struct keeper_setup *setup, const struct keeper_action *action);
json_t *keeper_tls_request(const struct keeper_setup *setup);
json_t *keeper_peer_request(const struct keeper_setup *setup, const struct keeper_action *action);
json_t *keeper_floor_request(const struct keeper_setup *setup, const struct keeper_action *action);

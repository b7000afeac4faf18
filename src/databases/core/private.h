/* The inside of the keeper.  An event starts a routine: a list of duties (routines.c).  A duty orders at most
 * one action, and names the function that goes on with its result. */
#pragma once
#include <errno.h>
#include <inttypes.h>

#include "base/buf.h"
#include "databases/core/keeper.h"
#include "databases/core/lag_clock.h"
#include "databases/core/view.h"

#define STOP_MS	     60000 /* for a server that the keeper stops by itself */
#define JOB_PAUSE_MS 3000

typedef void duty(struct keeper *k);

struct routine_row {
	duty *run; /* NULL: the end */
	enum {
		MAY_FAIL,
		MUST_PASS, /* its failure is that of the routine */
		ALWAYS,	   /* it also runs after such a failure */
	} kind;
};

/* What the data are good for. */
enum standing {
	STANDING_UNREADABLE = -1,
	STANDING_EMPTY,
	STANDING_UNKNOWN, /* data that this resource has never had */
	STANDING_BROKEN,
	STANDING_BEHIND,
	STANDING_COMPLETE,
};

/* The routine that is under way. */
struct agenda {
	enum keeper_event_kind cause;
	const struct routine_row *row; /* NULL: none is */
	duty *next[8];		       /* the last one runs first */
	size_t depth;
	struct err failure;
	int64_t end_ms, patient_until_ms;
	bool is_answered;
	char answer[192];
};

struct data {
	enum standing standing;
	struct err flaw; /* unless they are complete */
	struct data_facts facts;
	bool unchecked; /* as in struct memory, which may lag when this becomes false */
};

struct server {
	int64_t changed_ms; /* its last start or end */
	int64_t start_after_ms;
	unsigned failed_starts;
	bool started_without_space;
	bool is_held_back;  /* a start as a replica would lose data */
	pid_t served;	    /* the last one that has answered as a replica */
	int64_t configured; /* generation of the properties that it has */
	struct err bad_settings;
};

struct checks {
	uint64_t risks; /* of the last look at the replicas */
	struct keeper_report pulse;
	struct probe_report probe;
	int64_t probe_read_ms;
	struct slot_scene scene;
	/* Of the last DO_MAINTAIN that has succeeded: */
	struct findings found;
	int64_t about_ms, at_ms; /* pulse.since_ms then; the time */
	struct err err;		 /* of the last try */
};

struct job_state {
	enum keeper_state wanted; /* the one that is being begun, or has ended */
	int percent;
	unsigned failures;  /* in a row */
	struct err failure; /* the last of them */
	int64_t term, after_ms;
};

struct upgrade_state {
	int64_t began, version; /* with `converts`: the goal that the rest is about */
	bool converts;
	enum upgrade_phase phase;
	enum upgrade_step step;
	struct copy_facts data, spare;
	enum upgrade_job job;
	bool seed_failed;
	int64_t end; /* the checkpoint at which the old server has stopped */
	struct err failure;
	int64_t after_ms;
};

struct replica_state {
	uint32_t node; /* that the server follows; 0 in other states */
	int64_t term;
	int64_t copied_in; /* the term whose primary the data have come from; 0: not known */
	int64_t seen_ms;   /* when it last got the log, or began to follow */
	int64_t close_ms;  /* when it was last close enough for readers */
	int64_t lacks_ms;  /* since when it gets nothing, although its upstream has more; else 0 */
	int64_t try_ms;
	int64_t recopy_ms; /* when a new copy was asked for; 0: none is due */
	unsigned silences; /* times in a row that it has connected, and got no log */
	struct lag_clock lag;
	pid_t receiver; /* the first one that has got log since the comparison */
	int64_t compared_ms;
	bool has_asked_again; /* for an offer of the peer */
	struct comparison compared;
	struct upstream look;
};

/* Of the primary or the standby leader, from its election on. */
struct holder {
	int64_t term, began_ms;
	struct waited_set waited;
	int64_t write_began_ms; /* of the last write of the record, while its call is open; else 0 */
	struct ack_set wanted;
	unsigned steps_left; /* towards it, in this tick */
	struct replicas look;
	uint64_t had[NODE_ID_MAX + 1];
	int64_t good_ms[NODE_ID_MAX + 1], dropped_ms[NODE_ID_MAX + 1];
	int64_t stuck_ms;     /* since when a replica that believes to follow gets nothing; 0: none does */
	int64_t ask_after_ms; /* for an election */
	int64_t tls_after_ms, tls_pause_ms; /* until it may ask for Replication_tls=REQUIRED again */
	uint64_t floor, next_floor; /* the one that it has sent; one that is not acknowledged yet, or 0 */
	int64_t floor_after_ms;
	uint32_t refusals; /* node_facts.refusals when the last floor was sent */
	int64_t naming_ms; /* until it may ask to set the property Peer again */
	int namings;	   /* requests to set Peer while the property has stayed empty */
	uint64_t major, peer_major;
	bool refuses_writes;
	/* Of a standby leader: */
	bool has_streamed;
	int64_t lost_at; /* seconds of the wall clock: when the log of the peer stopped; 0: unknown */
};

struct status {
	enum { LEVEL_OK, LEVEL_DEGRADED, LEVEL_FAULTED, LEVEL_UNKNOWN } level;
	struct buf text;
	struct instance_report report;
};

struct keeper {
	struct keeper_setup setup;
	enum keeper_state state;
	struct stance stance;
	struct err trouble; /* why the instance does not do its work; code 0: it does */

	/* The last election that this node has answered.  It follows no primary of an earlier term. */
	int64_t promised;
	struct log_position answer; /* major 0: none, or the log has changed since */

	struct data data;
	struct server server;
	struct checks checks;
	struct job_state job;
	struct upgrade_state upgrade;
	struct replica_state replica;
	struct holder holder;
	struct status status, told;
	int64_t waiting_ms; /* since when its role is INSTANCE_WAITING; 0: it is not */
	int64_t told_ms, differs_ms, chores_ms, hurry_until_ms;

	/* This step: */
	const struct keeper_event *event;
	int64_t now_ms;
	struct node_facts facts;
	struct err err; /* of the last action, or of the duty */
	struct agenda agenda;
	struct keeper_action done; /* the last action */
	struct keeper_effects effects;

	struct role_view role;
	struct instances_view view;
};

static inline bool has_job(const struct keeper *k)
{
	return keeper_states[k->state].job != JOB_NONE;
}

static inline bool is_promoted(const struct keeper *k)
{
	return k->state == KEEPER_PRIMARY || k->state == KEEPER_SUPERSEDED;
}

static inline bool holds_role(const struct keeper *k)
{
	return is_promoted(k) || k->stance.leads;
}

static inline bool is_complete(const struct keeper *k)
{
	return k->data.standing == STANDING_COMPLETE;
}

static inline const char *name_of(const struct keeper *k, uint32_t id)
{
	return k->setup.names[id] ?: "?";
}

/* keeper.c.  `next` may be NULL. */
void keeper_order(struct keeper *k, const struct keeper_action *action, duty *next);
#define ORDER(k, next, ...) keeper_order(k, &(struct keeper_action){ __VA_ARGS__ }, next)
/* Runs `first` with all that it orders, and then `next`, which finds a failure in k->err. */
void keeper_chain(struct keeper *k, duty *first, duty *next);
void keeper_enter(struct keeper *k, enum keeper_state state);
void keeper_note(struct keeper *k, enum note_level level, const char *fmt, ...) _printf_(3, 4);
duty keeper_hurry, keeper_look, keeper_take_view;
duty keeper_note_trouble; /* the status shows a failure of the last action */

/* routines.c */
extern const struct routine_row *const keeper_routines[];

/* standing.c */
duty data_judge;	/* sets the standing; fails unless the data are complete */
duty data_judge_winner; /* the same, but after an accepted loss data that are behind will do */
duty data_count_as_complete;
void data_remember(struct keeper *k, struct memory memory, duty *next);
void data_set_state(struct keeper *k, int state, duty *next);
const char *data_copy_name(const struct keeper *k); /* for the report */

/* server.c */
duty server_notice_end, server_do_chores, server_retry_with_space, server_keep_running, server_kill,
	server_shut_down;
void server_order_stop(struct keeper *k, int64_t end_ms);

/* checks.c.  doing: what may keep the keeper silent until due_ms, and the server from its clients. */
void checks_announce(struct keeper *k, const char *doing, int64_t due_ms);
duty checks_pulse, checks_take_probe, checks_maintain, checks_maintain_early;
void checks_notice_risks(struct keeper *k);
enum said checks_readiness(const struct keeper *k, struct findings *ret);

/* answer.c */
bool keeper_is_first(const struct keeper *k); /* this node brings the data, and has not been elected yet */
duty answer_promise, answer_with_position;

/* restored.c */
duty restored_claim, restored_prepare_answer;

/* jobs.c */
void job_begin(struct keeper *k, enum keeper_state state);
duty job_watch, job_end;

/* replica.c */
uint32_t replica_upstream(const struct keeper *k); /* the node that this one may follow, or PEER; 0: none */
bool replica_fits_winner(const struct keeper *k);
void replica_follow(struct keeper *k, uint32_t node);
duty replica_tend, replica_follow_winner, replica_disconnect, replica_leave, replica_recopy;

/* upstream.c */
duty upstream_watch;
bool upstream_is_deaf(const struct keeper *k);	  /* it seems connected, but receives nothing */
bool upstream_is_stalled(const struct keeper *k); /* the replica has log, and has applied none for seconds */

/* holder.c */
nodeset holder_others(const struct keeper *k);
duty holder_begin, holder_tend, holder_go_alone;
bool holder_members_are_fit(const struct keeper *k); /* enough of them for an election have no obstacle */
bool holder_is_protected(const struct keeper *k);    /* and get the log */
bool holder_is_idle(const struct keeper *k); /* all replicas have the whole log, and the record fits */
/* Whether each winner of an election will have the log up to there, as far as Durability promises that. */
bool holder_record_covers(const struct keeper *k, uint64_t minor);

/* floor.c */
duty floor_raise;

/* role.c */
duty role_check_elected, role_take, role_give_up, role_watch;
bool role_may_ask(struct keeper *k); /* for an election; after true it is false for a while */

/* tls.c */
duty tls_require_if_offered;

/* peer.c */
duty peer_adopt_direction, peer_watch, peer_sound_first, peer_supersede, leader_begin, leader_tend,
	leader_resign;
bool leader_streams(const struct keeper *k);

/* upgrade.c */
duty upgrade_admit_data; /* fails if an upgrade forbids to answer with these data, or to start a server */
duty upgrade_tend;	 /* fails if the upgrade has the instance */
const char *upgrade_doing(const struct keeper *k); /* for people; NULL: the keeper does its usual work */
bool upgrade_has_old_copy(const struct keeper *k);

/* status.c */
duty status_publish;

/* The keeper runs the database of one node, as the cluster says.  Private to this folder. */
#pragma once
#include <poll.h>

#include "api/lib/group_watch.h"
#include "databases/core/lag_clock.h"
#include "databases/core/waited_set.h"
#include "databases/instance/database.h"
#include "databases/instance/health.h"
#include "databases/instance/memory.h"
#include "databases/instance/upgrade.h"

enum durability { DURABILITY_ALWAYS, DURABILITY_WHILE_POSSIBLE, DURABILITY_ASYNC };

struct keeper {
	struct instance *in;
	const struct get_resource_reply *role; /* as of the last look at the cluster */
	nodeset nodes, online;		       /* of the instances */
	struct group_watch cluster;
	bool look_is_due;   /* the cluster may have changed since the last look */
	bool nodes_are_due; /* the same for the list of nodes */
	int news_fd;
	int standing;	    /* enum standing, or a negative errno */
	struct err trouble; /* why the instance does not do its work; code 0: it does */
	struct err bad_settings;
	int64_t now_ms, chores_ms;
	int64_t configured;	/* generation of the properties that the server has */
	int64_t hurry_until_ms; /* the cluster is changing, so the keeper looks often */

	int64_t started_ms, start_after_ms;
	unsigned failed_starts;
	bool started_without_space;
	pid_t served; /* the last server that has answered as a replica */

	bool has_archiver;
	int64_t archiver_heard_ms;

	struct keeper_report report; /* the last one */
	struct probe_report probe;   /* as of this step */
	struct {
		struct findings found;
		int64_t about_ms, at_ms; /* since_ms of the report then; the time */
		struct err err;		 /* of the last try */
	} maintained;

	/* The last election that this node has answered.  It follows no primary of an earlier term. */
	int64_t promised;
	struct log_position answer; /* major 0: none, or the log has changed since */

	struct {
		enum job kind;
		pid_t pid;
		int percent;
		unsigned failures;  /* in a row */
		struct err failure; /* the last of them */
		int64_t term, after_ms;
	} job;

	struct {
		int64_t began, version; /* with `converts`: the goal that the rest is about */
		bool converts;
		const char *doing; /* for people; NULL: the keeper does its usual work */
		bool bars_takeover, seed_failed;
		enum upgrade_job job;
		int64_t end; /* the checkpoint at which the old server has stopped */
		struct err failure;
		int64_t after_ms;
	} upgrade;

	struct {
		uint32_t node; /* that the server follows; 0: none */
		int64_t term;
		int64_t copied_in; /* the term whose primary the data have come from; 0: not known */
		int64_t seen_ms;   /* when it last got the log, or began to follow */
		int64_t close_ms;  /* when it was last close enough for readers */
		int64_t try_ms;
		int64_t recopy_ms; /* when a new copy was asked for; 0: none is due */
		unsigned silences; /* times in a row that it has connected, and got no log */
		struct lag_clock lag;
		pid_t receiver; /* the first one that has got log since the comparison */
		int64_t compared_ms;
		struct comparison compared;
		struct upstream look;
	} replica;

	struct {
		int64_t began_ms;
		bool has_streamed;
		int64_t lost_at; /* seconds of the wall clock: when the log of the peer stopped; 0: unknown */
	} leader;

	/* The standby leader uses all but `term` and `promoting`. */
	struct {
		int64_t term; /* 0: this is not the primary */
		int64_t last_term;
		bool promoting;
		pid_t asker; /* asks the cluster to move the role */
		int64_t ask_after_ms;
		struct waited_set waited;
		struct replicas look;
		uint64_t had[NODE_ID_MAX + 1];
		int64_t good_ms[NODE_ID_MAX + 1], dropped_ms[NODE_ID_MAX + 1];
	} primary;

	struct {
		json_t *values;
		char *text;
		int64_t at_ms, differs_ms;
		bool passing; /* the status is UNKNOWN, because the primary changes */
	} told;

	struct {
		struct pollfd fds[1 + NODE_ID_MAX]; /* for the signs: files, then processes */
		size_t fd_count;
		int64_t quiet_ms;  /* there has been no sign since; 0: they are not watched */
		uint64_t position; /* of the server's log at the keeper's last step */
		uint32_t count;
		bool is_new; /* the server has not been asked in this rest yet */
	} rest;
};

/* keeper.c */
int keeper_run(struct instance *in, struct err *err); /* until the request "stop" */
int keeper_look(struct keeper *k, struct err *err);   /* at the cluster */
/* The line that the method Position prints; caller frees. */
int keeper_position(struct keeper *k, char **ret_line, struct err *err);
bool keeper_is_first(const struct keeper *k); /* this node brings the data, and has not been elected yet */
void keeper_hurry(struct keeper *k);
void keeper_stop_server(struct keeper *k, int64_t end_ms);

/* keeper_checks.c */
/* doing: what may keep the keeper silent until due_ms, and the server from its clients; NULL: nothing. */
void keeper_report(struct keeper *k, const char *doing, int64_t due_ms);
void keeper_maintain(struct keeper *k);
enum readiness { READY_NO, READY_UNKNOWN, READY_YES };
enum readiness keeper_readiness(const struct keeper *k, struct findings *ret);
bool replica_is_stalled(const struct keeper *k); /* it has log, and has applied none for seconds */
const char *node_value(const struct keeper *k, uint32_t id, const char *name); /* of its instance; "": none */

/* keeper_replica.c */
void replica_step(struct keeper *k);
/* Returns false if no primary is elected, or if the local log is not known to fit that of the primary. */
bool replica_follow_winner(struct keeper *k);
int replica_disconnect(struct keeper *k, struct err *err);
void replica_end_job(struct keeper *k);
int replica_recopy(struct keeper *k, struct err *err);
uint32_t replica_primary(const struct keeper *k); /* the node that this one may follow, or PEER; 0: none */

/* keeper_leader.c */
void leader_begin(struct keeper *k);
void leader_step(struct keeper *k);
void leader_resign(struct keeper *k);
bool leader_streams(const struct keeper *k);
/* Asks for an election if this node holds the role in another way than the property Follows says. */
void leader_watch_direction(struct keeper *k);

/* keeper_rest.c */
void rest_notice_signs(struct keeper *k); /* before a step */
void rest_consider(struct keeper *k);	  /* after it */
void rest_end(struct keeper *k);
bool rest_may_sleep(const struct keeper *k); /* until the next chores, a sign, or news */

/* keeper_upgrade.c */
bool upgrade_step(struct keeper *k); /* true: the upgrade has the instance, so the usual step is left out */

/* keeper_restore.c */
bool keeper_is_restored(const struct keeper *k); /* there is no record, and no First_node */
void restore_claim(struct keeper *k);
const char *restore_copy(const struct keeper *k); /* the identity of the data, "none" or "unknown" */
int restore_prepare_answer(struct keeper *k, struct err *err);

/* keeper_slots.c */
int slots_maintain(struct keeper *k, struct findings *ret, struct err *err);
bool slots_are_due(const struct keeper *k);
/* Makes consumers wait for these nodes and for the record.  Returns those that have all that consumers got.
 */
nodeset slots_admit(struct keeper *k, nodeset wanted);
int slots_tool_run(const struct instance *in, struct err *err);

/* keeper_primary.c */
enum durability keeper_durability(const struct keeper *k);
int primary_promote(struct keeper *k, int64_t end_ms, struct err *err);
/* Call before primary_demote().  Returns false if clients may still be connected. */
bool primary_end_sessions(struct keeper *k, int64_t end_ms);
void primary_demote(struct keeper *k, int64_t end_ms);
void primary_step(struct keeper *k);
bool primary_members_are_fit(const struct keeper *k); /* enough of them for an election have no obstacle */
bool primary_is_protected(const struct keeper *k);    /* and get the log */
bool primary_is_idle(const struct keeper *k); /* all replicas have the whole log, and the record fits */
/* Whether each winner of an election will have the log up to there, as far as Durability promises that. */
bool primary_record_covers(const struct keeper *k, uint64_t minor);
/* Asks the cluster to move the role if it is online here without a primary. */
void primary_watch_role(struct keeper *k);

/* keeper_status.c */
void status_publish(struct keeper *k);

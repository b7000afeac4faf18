/* The process around the keeper of ../core: it brings the events, and carries out the actions. */
#pragma once
#include <poll.h>

#include "api/lib/group_watch.h"
#include "base/varlink.h"
#include "databases/core/keeper.h"
#include "databases/instance/control.h"
#include "databases/instance/health.h"

struct rest {
	struct pollfd fds[1 + NODE_ID_MAX]; /* for the signs: files, then processes */
	size_t fd_count;
	int64_t quiet_ms;  /* there has been no sign since; 0: they are not watched */
	int64_t ended_ms;  /* of the last rest */
	uint64_t position; /* of the server's log at the last tick */
	uint32_t count;
	bool is_new; /* the server has not been asked in this rest yet */
};

struct shell {
	struct instance *in;
	struct keeper *keeper;
	struct keeper_setup setup;
	struct keeper_report pulse; /* the last one */
	struct control_request request;
	int listener, news_fd;
	pid_t job, asker, teller; /* the last two: is_asking and is_telling of struct node_facts */
	uint32_t refusals;
	struct vl_conn *record_call; /* a write of the record that has no answer yet */

	const struct get_resource_reply *role; /* as of the last look at the cluster */
	struct group_watch cluster;
	bool look_is_due;   /* the cluster may have changed since the last look */
	bool nodes_are_due; /* the same for the list of nodes */

	uint32_t upstream; /* the last node that it was told to follow */
	bool took_detour;

	bool has_archiver;
	int64_t archiver_heard_ms;
	struct rest rest;
};

/* loop.c */
int keeper_run(struct instance *in, struct err *err); /* until the request "stop" */
/* Prints the line of the method Position.  The caller holds the lock of the keeper, so no server runs. */
int keeper_print_position(struct instance *in, struct err *err);

/* actions.c.  Puts the result into the event. */
void shell_act(struct shell *s, const struct keeper_action *action, struct keeper_event *event);
bool shell_cluster_has_changed(struct shell *s);

/* rest.c */
void rest_notice_signs(struct shell *s); /* before a tick */
void rest_consider(struct shell *s);	 /* after it */
void rest_end(struct shell *s);
bool rest_may_sleep(const struct shell *s); /* until the next chores, a sign, or news */

/* backup_status.c.  Starts the archiver when it is needed, and puts what it says into the report. */
void backup_add_status(struct shell *s, const struct keeper_action *action,
		       char problem[static FINDING_BYTES]);

/* slots_tool.c */
int slots_tool_run(const struct instance *in, struct err *err);

/* drain.c */
int drain_run(struct instance *in, struct err *err);

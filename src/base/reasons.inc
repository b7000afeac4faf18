/* The reasons, one row each: the name after REASON_, then the members of struct reason_row. */
#define BRING_ONLINE "Remove the cause. Then bring the group online.", "online"

/* A group moves, starts or stops. */
REASON(STARTED, "started", "the cluster started")
REASON(NODE_DIED, "node_died", "{node} died ({detail})", .fault = "node_failure")
REASON(NODE_ENDED, "node_ended", "{node} had to end: {detail}", .fault = "node_failure")
REASON(NODE_LEAVES, "node_leaves", "{node} is leaving the cluster")
REASON(CONTAINER_ENDED, "container_ended", "container {node} had to end: {detail}")
REASON(CONTAINER_STOPPED, "container_stopped", "container {node} stopped")
REASON(START_FAILED, "start_failed", "resource {resource} failed to start on {node}{: detail}", .fault = "resource_failure")
REASON(GAVE_OVER, "gave_over", "resource {resource} gave over from {node}{: detail}", .fault = "resource_failure")
REASON(ASKED_RESTART, "asked_restart", "resource {resource} asked for a restart on {node}", .fault = "restart")
REASON(FOLLOWER_FAILED, "follower_failed", "resource group {group} (+++{detail}) failed to start on {node}, so both move",
       .fault = "resource_failure")
REASON(FOLLOWER_NO_CONTAINER, "follower_no_container", "resource group {group} (+++{detail}) has no container left on {node}, so both move")
REASON(FOLLOWER_UNABLE, "follower_unable", "resource group {group} (+++{detail}) cannot run on {node}, so both move")
REASON(INSTANCE_ILL, "instance_ill", "the instance of {group} on {node} is not well{: detail}", .fault = "resource_failure")
REASON(FAILBACK, "failback", "Failback: a more preferred node has joined")
REASON(RETRY, "retry", "the cluster tries again after failed starts (round {count})")
REASON(DISPLACED, "displaced", "makes room on {node} for resource group {group}, whose Priority is {count}")
REASON(EVACUATED, "evacuated", "{detail}")
REASON(BY_HAND, "by_hand", "{detail} by {by}")

/* It stays offline. */
REASON(NO_NODE, "no_node", "{hindrances}", "error", .cure = "Remove one of these reasons. The group then starts by itself.")
REASON(GIVEN_UP, "given_up", "{hindrances}", "error", .cure = BRING_ONLINE)
REASON(QUIESCED, "quiesced", "the group was quiesced", "error", .cure = BRING_ONLINE)
REASON(SUSPENDED, "suspended", "Suspend_automatic_recovery is TRUE", "error", .cure = "Resume its automatic recovery.", "resume")
REASON(ELECTION, "election", "{hindrances}", "error",
       .cure = "Bring these nodes back; the group then starts by itself. If their data are gone, clresource accept-loss goes on without them. "
               "If a restored database has no copy left, use cluster database restore.")
REASON(UNCONFIRMED, "unconfirmed", "{hindrances}", "error",
       .cure = "Start that node again. Or switch it off, and then run clnode confirm-off with its name.")
REASON(NOT_DESIRED, "not_desired", "Desired_primaries is 0")

/* A node cannot run it. */
REASON(NODE_NOT_UP, "node_not_up", "node is {detail}")
REASON(NO_CONTAINER, "no_container", "the container has stopped")
REASON(LEAVING, "leaving", "node is leaving the cluster")
REASON(STOP_FAILED, "stop_failed", "the group failed to stop there (ERROR_STOP_FAILED)")
REASON(DISKS_DISABLED, "disks_disabled", "the device group is disabled")
REASON(TYPE_MISSING, "type_missing", "resource type {detail} is not installed there")
REASON(OTHER_SITE, "other_site", "the group is kept in site {detail}",
       .cure = "Add another node of that site to its Nodelist, or let the group leave it: clresourcegroup set -p Site= GROUP.")
REASON(BOUND, "bound", "its data in {detail} are on {node}")
REASON(STANDBY, "standby", "node is on standby")
REASON(HELD, "held", "kept off the node for a while after an evacuation or displacement")
REASON(MUST_SHARE, "must_share", "{detail}{group}: {group} must run on the same node")
REASON(MUST_NOT_SHARE, "must_not_share", "--{group}: {group} must not run on the same node")
REASON(RIVAL_RUNS, "rival_runs", "{group} runs there, and the two must not share a node")
REASON(RIVAL_STUCK, "rival_stuck", "{group} (--{detail}) failed to stop there (ERROR_STOP_FAILED)")
REASON(TARGET_UNABLE, "target_unable", "it needs {group}, which cannot run there")
REASON(NO_ROOM, "no_room", "{detail}")
REASON(UNPREPARED, "unprepared", "Init or Boot methods of the group are still running there")
REASON(FAILED_STARTS, "failed_starts", "{count} failed starts within Pingpong_interval ({seconds} s)",
       .cure = "Remove the cause of the failed starts. Then switch the group to its present node; that resets the count, and stops nothing.", "switch")
REASON(NO_NETWORK, "no_network", "it has no public network")
REASON(IMPAIRED, "impaired", "it {detail}", .cure = "Until that is repaired, the node gets the group only if no other node can take it.")
REASON(UNFIT, "unfit", "it has failed the check \"{detail}\"")
REASON(DISABLED_THERE, "disabled_there", "resource {resource} is disabled there")
REASON(LACKS_RESOURCE, "lacks_resource", "the group would wait there for resource {resource}")
REASON(NO_REPLICA, "no_replica", "it has no replica that is ready")
REASON(STANDBY_ILL, "standby_ill", "the instance of {group} is not well there", .cure = "Look at the output of that instance, and remove the cause.")
REASON(LACKS_COMMITS, "lacks_commits", "only {node} is known to have all commits")
REASON(CHECK_REFUSED, "check_refused", "Monitor_check refused the node")
REASON(GAVE_OVER_LATELY, "gave_over_lately", "a giveover moved the group off the node {count} s ago, within Pingpong_interval ({seconds} s)")

/* It would not serve after the loss of a node: src/core/rgm/vital_nodes.c. */
REASON(NEEDS_GROUP, "needs_group", "it needs {group}, which would stay down", .cure = "Give the group that it needs another node that can take it.")
REASON(RIVAL_COMES, "rival_comes", "{group} would take its node, and the two must not share one", .cure = "Give one of the two groups another node.")
REASON(LAST_REPLICA, "last_replica", "its commits would wait for a replica, because Durability is ALWAYS",
       .cure = "Add or repair a replica. For a planned stop, set Durability=WHILE_POSSIBLE until the node is back.")

/* It waits: what clresourcegroup explain says. */
#define TO_ONLINE  "clresourcegroup online {group}"
#define JUST_WAIT  "no action needed"
#define IF_ASKED   JUST_WAIT ", unless cluster status asks for one" /* the fencing of a lost node may fail */
#define DEPENDENCY "resource {resource} waits on {node} until {other} is {detail}"
REASON(SWITCHED_OFF, "switched_off", "the group was switched off, and stays offline until you bring it online", .step = TO_ONLINE)
REASON(WAITS_SUSPENDED, "waits_suspended", "automatic recovery is suspended: the group does not {detail} by itself",
       .step = "clresourcegroup resume {group}")
REASON(WAITS_QUIESCED, "waits_quiesced", "the group was quiesced: it does not start by itself until a node joins or leaves the cluster",
       .step = TO_ONLINE)
REASON(STAYS_QUIESCED, "stays_quiesced", "the group was quiesced: it does not move by itself",
       .step = "ends with the next request for the group, or when a node joins or leaves the cluster")
REASON(WAITS_DESIRED, "waits_desired", "Desired_primaries is 0", .step = "clresourcegroup set -p Desired_primaries=1 {group}")
REASON(WAITS_TARGET, "waits_target", "the group must run on the same node as {other}, which is not online", .step = "clresourcegroup explain {other}")
REASON(WAITS_NODE, "waits_node", "no node can run the group now", .step = "fix one of the problems above; the group then starts by itself")
REASON(WAITS_GIVEN_UP, "waits_given_up", "no node can run the group now", .step = "remove the cause of the failed start, then " TO_ONLINE)
REASON(WAITS_ELECTION, "waits_election", "{detail}",
       .step = "bring these nodes back; if their data are gone: clresource accept-loss {resource}; "
               "if a restored database has no copy left: cluster database restore")
REASON(WAITS_CONFIRMATION, "waits_confirmation", "{detail}", .step = "start {node} again; or switch it off, then clnode confirm-off {node}")
REASON(UNMANAGED, "unmanaged", "the group is unmanaged", .step = "clresourcegroup online -eM {group}")
REASON(NOT_MEMBER, "not_member", "this node is not a member of the cluster, so it cannot say more",
       .step = "run clnode status to see what the node waits for")
REASON(WAITS_HEALTH, "waits_health", "{resource} is not well on {node}. {detail}", .step = "look at the output of {resource}, and at what it waits for")
REASON(WAITS_TURN, "waits_turn", "{detail}", .step = JUST_WAIT)
REASON(WAITS_LOST_NODE, "waits_lost_node", "{detail}", .step = IF_ASKED)
REASON(USER_STUCK, "user_stuck", "resource group {other} failed to stop, so its disks do not move", .step = "clear the error of that group")
REASON(IN_PROGRESS, "in_progress", "resource {resource} is {detail} on {node}", .step = JUST_WAIT)
REASON(WAITS_STOP, "waits_stop", "resource {resource} waits to stop on {node} until {other} has stopped on {other_node}", .step = JUST_WAIT)
REASON(WAITS_FENCE, "waits_fence", "resource {resource} waits to stop on {node} until {other_node}, which may run {other}, is fenced or its lease has expired",
       .step = IF_ASKED)
REASON(WAITS_CLEAR, "waits_clear", "resource {resource} failed to stop on {node}: the group cannot move until this is cleared",
       .step = "kill leftover processes of {resource} on {node} by hand, then clresource clear -n {node} {resource}")
REASON(WAITS_RESTART, "waits_restart", "resource {resource} failed to start on {node}",
       .step = "remove the cause, then clresourcegroup restart -n {node} {group}")
REASON(MONITOR_FAILED, "monitor_failed", "the monitor of resource {resource} failed to start on {node}",
       .step = "remove the cause, then clresource monitor {resource}")
REASON(DEPENDENCY_MISSING, "dependency_missing", DEPENDENCY,
       .step = "resource {other} does not exist: create it, or remove it from the list of dependencies")
REASON(DEPENDENCY_DISABLED, "dependency_disabled", DEPENDENCY, .step = "clresource enable {other}")
REASON(DEPENDENCY_DISABLED_HERE, "dependency_disabled_here", DEPENDENCY, .step = "clresource enable -n {node} {other}")
REASON(DEPENDENCY_OFFLINE, "dependency_offline", DEPENDENCY, .step = "clresourcegroup explain {group}")

/* The state that this node shows is not current: src/node/clusterd/api/stale.c. */
#define ASK_MEMBER "ask a member, and check the interconnect of this node"
REASON(PARKED, "parked", "this node is parked: no majority confirms it, and other nodes may have taken its groups", .step = ASK_MEMBER)
REASON(NO_QUORUM, "no_quorum", "this node reaches too few nodes for a quorum", .step = ASK_MEMBER)
REASON(NO_RING, "no_ring", "the nodes cannot agree on their members, so no change reaches this node", .step = "check the interconnect")
REASON(OUTSIDE, "outside", "{detail}", .step = "ask a member")
REASON(HAS_LEFT, "has_left", "this node is leaving the cluster", .step = "ask a member")

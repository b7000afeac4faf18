/* cluster: the cluster as a whole.  The first argument is the subcommand; each has its own table. */
#include "cmd/cluster/cluster.h"
#include "cmd/nodes/emergency.h"

#include "cmd/cmd.h"
#include "cmd/config/apply.h"
#include "cmd/config/converge.h"
#include "cmd/config/history.h"
#include "cmd/config/xml.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/operation.h"
#include "cmd/databases/pooler.h"
#include "cmd/install/create_forms.h"
#include "cmd/jobs/forms.h"
#include "cmd/services/service.h"

/* ---- the tables ---- */

static const struct option_info conf_options[] = {
	{ 'w', NULL, NULL, "install the file instead of printing it" },
};
static const struct form conf_forms[] = {
	{ "", "w", NULL, PRIVILEGE_NONE, "print corosync.conf as generated from the configuration", cluster_corosync_conf },
};

static const struct option_info timeline_options[] = {
	{ 'g', NULL, "RG",                  "only events of this group" },
	{ '3', "since", "SECONDS|HH:MM:SS", "seconds ago, also as 10m, 12h or 7d; or a time of the last 24 hours" },
	{ '4', "at", "TIME",                "a time as for --since, or @MILLISECONDS since 1970" },
	{ '5', "short", NULL,               "leave out the single events" },
	{ OPT_JSON, "json", NULL,           "print as JSON" },
};
static const struct form timeline_forms[] = {
	{ "", "g32", NULL, PRIVILEGE_NONE, "show past events from the journal of this node", cluster_timeline },
	{ "5", "g32", NULL, PRIVILEGE_NONE, "list the incidents, and how long each group was interrupted", cluster_timeline },
	{ "4", "2", NULL, PRIVILEGE_NONE, "show one incident with its interruptions", cluster_timeline },
};

static const struct option_info availability_options[] = {
	{ '3', "since", "TIME",   "as 12h or 7d, seconds ago, or a time of the last 24 hours (default: 30d)" },
	{ OPT_JSON, "json", NULL, "print as JSON, with each interruption and each day" },
};
static const struct form availability_forms[] = {
	{ "", "32", NULL, PRIVILEGE_NONE, "the percentage, the time lost by cause, and the longest interruptions", cluster_availability, NULL,
	  { "NAME", 0, 1 } },
};

static const struct option_info watch_options[] = {
	{ OPT_JSON, "json", NULL, "print the state, then each event, as lines of JSON" },
	{ OPT_DEADLINE, "deadline", "SECONDS", "end after this time (default: never)" },
};
static const struct form watch_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "show the state and the latest events, until Ctrl-C", cluster_watch },
};

#define VERBOSE { 'v', "verbose", NULL, "print more details" }
#define JSON    { OPT_JSON, "json", NULL, "print as JSON" }
#define CLUSTER .operands = { OPERAND_CLUSTER, 0, 1, .all = true }

static const struct option_info list_options[] = { JSON };
static const struct option_info name_options[] = { { 'v', "verbose", NULL, "the same: there are no details" }, JSON };
static const struct form list_forms[] = {
	{ "", "v2", NULL, PRIVILEGE_NONE, "print the name of the cluster", cluster_list, CLUSTER },
};
static const struct option_info cmds_options[] = { { 'v', "verbose", NULL, "with a description" } };
static const struct form cmds_forms[] = {
	{ "", "v", NULL, PRIVILEGE_NONE, "list the commands of this family", cluster_list_cmds },
};
static const struct option_info show_options[] = {
	{ 't', "type", "TYPE[,..]", "only these: global, node, quorum, rt, rg, rs, rslh, rssa" }, VERBOSE, JSON,
};
static const struct form show_forms[] = {
	{ "", "tv2", NULL, PRIVILEGE_NONE, "show the configuration of the cluster", cluster_show, CLUSTER },
};
static const struct form netprops_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "the private network", cluster_show_netprops },
};
static const struct option_info status_options[] = {
	{ 't', "type", "TYPE[,..]", "only these: node, interconnect, quorum, devicegroup, resourcegroup, resource, rslh, rssa" },
	{ '5', "short", NULL, "on one screen, with the reason for the place of each group" }, VERBOSE, JSON,
};
static const struct form status_forms[] = {
	{ "", "tv2", NULL, PRIVILEGE_NONE, "show the state of the cluster", cluster_status, CLUSTER },
	{ "5", "", NULL, PRIVILEGE_NONE, "show the state of the cluster on one screen", cluster_status, CLUSTER },
};
static const struct option_info set_options[] = {
	{ 'p', "property", "NAME=VALUE", "installmode, takeover_time, global_fencing, fencing_policy, ...", true }, VERBOSE,
};
static const struct form set_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "set properties of the cluster", cluster_set, CLUSTER },
};
static const struct option_info net_options[] = { { 'p', "property", "NAME=VALUE", "private_netaddr", true } };
static const struct form set_net_forms[] = {
	{ "p", "", NULL, PRIVILEGE_CHANGE, "change the network of the private host names", cluster_set_netprops },
};
static const struct form restore_net_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "use the default network for private host names again", cluster_restore_netprops },
};
static const struct option_info rename_options[] = { { 'c', "newclustername", "NAME", "the new name" }, VERBOSE };
static const struct form rename_forms[] = {
	{ "c", "v", NULL, PRIVILEGE_CHANGE, "change the name of the cluster", cluster_rename, CLUSTER },
};
static const struct option_info shutdown_options[] = {
	{ 'y', "yes", NULL, "do not ask" },
	{ 'g', "graceperiod", "SECONDS", "seconds until the services stop (default 60)" },
	{ 'm', "message", "TEXT", "message to the users" },
	VERBOSE,
};
static const struct form shutdown_forms[] = {
	{ "", "ygmv", NULL, PRIVILEGE_CHANGE, "stop all services and shut down all nodes", cluster_shutdown, CLUSTER },
};
static const struct option_info force_options[] = { { 'y', "yes", NULL, "do not ask" } };
static const struct form force_forms[] = {
	{ "", "y", NULL, PRIVILEGE_CHANGE, "go on without the absent nodes, which must be off", cluster_force_quorum },
};
static const struct option_info rotate_options[] = { { 'F', "force", NULL, "leave out the nodes that are not members" } };
static const struct form rotate_forms[] = {
	{ "", "F", NULL, PRIVILEGE_CHANGE, "replace the key of the cluster and all that derives from it; services go on", cluster_rotate_key },
};
static const struct form report_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "collect state, configuration and logs of all nodes in one archive for a bug report", cluster_report, NULL,
	  { "FILE", 0, 1 } },
};
#define PLAN_AS_JSON   { OPT_JSON, "json", NULL, "with --dry-run: print the changes as JSON" }
#define ONLY_CHECK     { '5', "dry-run", NULL, "only print and check the commands" }, PLAN_AS_JSON
#define CLIENT_OPTIONS { 'R', "routed", NULL, "the address is outside the subnets of the nodes; routers learn where it is" }, \
	{ 'C', "route-command", "PROGRAM", "with --routed: a program that tells the routers" }, \
	{ 'H', "health-port", "PORT", "answer the HTTP health checks of load balancers on this port of each node" }
#define KEEP_OPTIONS   { 'K', "keep", NULL, "do not watch the service afterwards; the change stays, even if it fails" }, \
	{ 'B', "go-back", NULL, "if it fails, go back even to an older program on its data" }
static const struct option_info service_options[] = {
	{ '3', "address", "HOST[,..]", "host name for the clients; its address moves with the service (default: none)" },
	{ '4', "port", "PORT[,..]", "port of the service: PORT or PORT/PROTOCOL" },
	{ '6', "run", "COMMAND", "shell command that starts the service" },
	{ OPT_CONTAINER, "container", "COMMAND", "the command \"podman run ... IMAGE\" that starts the service" },
	{ 't', "type", "TYPE", "resource type that runs the service, such as PARHELION.nginx or systemd:UNIT" },
	{ 'u', "user", "USER", "with --run: the user who runs it (default: root)" },
	{ 'd', "dir", "DIRECTORY", "with --run: its working directory" },
	{ 'e', "env-file", "FILE", "with --run: a file on each node, with its variables as NAME=VALUE" },
	{ 'r', "reload", "SIGNAL|COMMAND", "with --run: what makes it read its configuration again, such as HUP" },
	{ 'P', "probe", "URL|COMMAND", "with --run or a unit: checks that it works" },
	{ 'D', "data", "DIRECTORY[,..]", "its files, which must move with it", true },
	{ 'k', "disk", "DISK", "with --data: an empty shared disk such as d1, or NODE:DISK,NODE:DISK for DRBD; it gets a copy of the files" },
	{ OPT_SIZE, "size", "SIZE", "with --data: mirror the files with DRBD in free space of two nodes, such as 20G; later: grow to it" },
	{ OPT_LOCAL, "local", "PATH[,..]", "paths where each node may have its own files; writes there do not bind the service to a node", true },
	{ OPT_FILES, "files", "PATH[,..]", "further files and directories that must be the same on all its nodes", true },
	{ OPT_EXCLUDE, "exclude", "PATH[,..]", "those that are meant to differ; * is allowed", true },
	{ OPT_WITH, "with", "SERVICE", "join the group and the address of this service" },
	{ OPT_NEEDS, "needs", "NAME[,..]", "databases or services that it needs: it starts after them, and is not moved while they are down", true },
	{ OPT_RESTART, "restart", NULL, "restart it, because the new port or probe works only then" },
	KEEP_OPTIONS,
	{ 'S', "scalable", NULL, "run on all nodes at once; the cluster distributes the clients" },
	{ OPT_STANDBY, "hot-standby", NULL, "run on all its nodes, and move only the address; for a program without data" },
	{ OPT_NO_STANDBY, "no-hot-standby", NULL, "run on one node again" },
	{ 'n', "node", "NODE[,..]", "nodes in order of preference (default: all nodes)" },
	{ 'p', "property", "NAME=VALUE", "another property of the type or of SUNW.gds(5), such as Probe_command", true },
	CLIENT_OPTIONS, ONLY_CHECK,
};
static const struct form service_add_forms[] = {
	{ "6", "34uderPDksLfxwNRCHSbnp52", NULL, PRIVILEGE_CHANGE, "make a program highly available; prints the commands it runs",
	  cluster_service_add, NULL, { "SERVICE", 1, 1 }, .plans = true },
	{ "t", "34PDksLfxwNRCHSbnp52", NULL, PRIVILEGE_CHANGE, "the same for a program that has a resource type", cluster_service_add, NULL,
	  { "SERVICE", 1, 1 }, .plans = true },
	{ "c", "34PDksLfxwNRCHSbnp52", NULL, PRIVILEGE_CHANGE, "the same for a container", cluster_service_add, NULL, { "SERVICE", 1, 1 },
	  .plans = true },
};
static const struct form service_set_forms[] = {
	{ "", SERVICE_SET_OPTIONS, "346cuderPDsLfxNHbonp", PRIVILEGE_CHANGE,
	  "change a service; an empty argument removes a setting.  Restarts it only if it must, and goes back if it then fails",
	  cluster_service_set, NULL, { "SERVICE", 1, 1 } },
};
static const struct form service_list_forms[] = { { "", "2", NULL, PRIVILEGE_NONE, "list the services, and where they run", cluster_service_list } };
static const struct form service_status_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "show the state and the settings of services", cluster_service_status, NULL,
	  { "SERVICE", 0, OPERANDS_MANY } },
};
static const struct option_info service_move_options[] = {
	{ '5', "dry-run", NULL, "only print the commands" }, { 'n', "node", "NODE", "where to (default: the first other node that is fit)" },
	FORCE_SWITCH,
};
static const struct form service_move_forms[] = {
	{ "", "n85", NULL, PRIVILEGE_CHANGE, "move a service, with those that share its group", cluster_service_move, NULL, { "SERVICE", 1, 1 } },
};
static const struct form service_restart_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "stop and start a service where it runs", cluster_service_restart, NULL, { "SERVICE", 1, 1 } },
};
static const struct form service_stop_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "stop a service until it is started again; its address stays", cluster_service_stop, NULL,
	  { "SERVICE", 1, 1 } },
};
static const struct form service_start_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "start a service that was stopped or has failed", cluster_service_start, NULL, { "SERVICE", 1, 1 } },
};
static const struct option_info service_sync_options[] = {
	{ '5', "dry-run", NULL, "only show the difference" },
	{ 'F', "force", NULL, "also replace edits on other nodes, and copy files that the server refuses" },
	{ 'r', "reload", NULL, "then reload the service, if it runs; go back to the last files if it fails" }, KEEP_OPTIONS,
};
static const struct form service_sync_forms[] = {
	{ "", "5FrKB", NULL, PRIVILEGE_CHANGE, "copy the files of a service from this node to the others", cluster_service_sync, NULL,
	  { "SERVICE", 1, 1 } },
};
static const struct form service_remove_forms[] = {
	{ "", "52", NULL, PRIVILEGE_CHANGE, "stop a service and remove it from the configuration", cluster_service_remove, NULL, { "SERVICE", 1, 1 },
	  .plans = true },
};
static const struct option_info service_reload_options[] = {
	{ 'L', "local", NULL, "only on this node; do nothing if it does not run here" }, VERBOSE,
};
static const struct form service_reload_forms[] = {
	{ "", "Lv", NULL, PRIVILEGE_CHANGE, "make a service read its configuration again, where it runs", cluster_service_reload, NULL,
	  { "SERVICE", 1, 1 } },
};
static const struct option_info service_log_options[] = {
	{ 'n', "node", "NODE[,..]", "only the output on these nodes" }, { 'l', "lines", "NUMBER", "how many lines (default: 50)" },
};
static const struct form service_log_forms[] = {
	{ "", "nl", NULL, PRIVILEGE_CHANGE, "show the last output of a service on all its nodes", cluster_service_log, NULL, { "SERVICE", 1, 1 } },
};
#define DATABASE       { "DATABASE", 1, 1 }
#define ONLY_PRINT     { '5', "dry-run", NULL, "only print the commands" }
#define SETTING        { 's', "setting", "NAME=VALUE", "a setting of all servers, such as work_mem=64MB", true }
#define SECRET_SETTING { OPT_SECRET_SETTING, "secret-setting", "NAME=FILE", "a setting whose value is a secret: the first line of the file", true }
#define OF_INSTANCES   { 'p', "property", "NAME=VALUE", "a property of the instances, such as Durability=ALWAYS", true }
#define ACCESS         { 'a', "access", "FILE", "access rules of all PostgreSQL servers, in the format of pg_hba.conf" }
#define POOLER         { OPT_POOLER, "pooler", "HOST", "host name for a PgBouncer, whose clients keep their sessions in a switchover" }
#define BACKUP_SECRETS \
	{ OPT_BACKUP_KEY, "backup-key", "FILE", "a file with the line KEY_ID:SECRET for the S3 store of the backups" }, \
	{ OPT_BACKUP_PASSPHRASE, "backup-passphrase", "FILE", "a file with the passphrase that encrypts the backups" }
#define PEER_LOGIN \
	{ 'G', "peer-user", "USER", "user for the replication from a peer that is no cluster of this kind" }, \
	{ 'P', "peer-password-file", "FILE", "file with the password for the replication between the database and its peer" }
static const struct option_info database_create_options[] = {
	{ '3', "address", "HOST", "host name for writers; its address moves with the primary (default: none)" },
	{ '6', "readers", "HOST", "host name for readers; the cluster distributes them to the replicas" },
	{ '4', "port", "PORT", "port of the servers (default: that of the database)" },
	{ '8', "adopt", "NODE", "take over the database that this node has; its server must be stopped" },
	{ 'U', "empty-unlogged", NULL, "adopt it even if that empties its unlogged tables" },
	{ 'F', "follow", "HOST[,..]", "make a read-only copy of the primary among these hosts" }, PEER_LOGIN,
	{ OPT_FROM_BACKUPS, "from-backups", "PLACE", "configure it as this repository says, without data; then use restore --to" }, BACKUP_SECRETS,
	{ 'd', "data-dir", "DIRECTORY", "directory of the data on each node" },
	{ 't', "type", "KIND", "postgresql (the default) or mariadb" },
	{ 'n', "node", "NODE[,..]", "nodes in order of preference (default: all nodes)" },
	POOLER, CLIENT_OPTIONS, SETTING, SECRET_SETTING, ACCESS, OF_INSTANCES, ONLY_CHECK,
};
static const struct form database_create_forms[] = {
	{ "", "36ORCH48UFGPBKEdtnsSap52", NULL, PRIVILEGE_CHANGE, "make a primary and its replicas; prints the commands it runs",
	  cluster_database_create, NULL, DATABASE, .plans = true },
};
static const struct option_info database_set_options[] = {
	SETTING, SECRET_SETTING, { 'u', "unset", "NAME", "remove such a setting", true }, ACCESS, PEER_LOGIN, OF_INSTANCES, ONLY_CHECK,
	BACKUP_SECRETS, POOLER, { OPT_NO_POOLER, "no-pooler", NULL, "remove the pooler; its clients lose their connections" },
};
static const struct form database_set_forms[] = {
	{ "", "sSuapGPKEO52", "sSuapGPKEO", PRIVILEGE_CHANGE, "change all instances at once", cluster_database_set, NULL, DATABASE, .plans = true },
	{ "N", "5", NULL, PRIVILEGE_CHANGE, "remove the pooler", cluster_database_remove_pooler, NULL, DATABASE },
};
static const struct option_info database_switch_options[] = {
	ONLY_PRINT, { 'n', "node", "NODE", "the new primary (default: a ready replica with the least lag)" },
	{ OPT_UNFIT, "force", NULL, "switch even to a node that is not ready, or not fit for the group" },
};
static const struct form database_switch_forms[] = {
	{ "", "n85", NULL, PRIVILEGE_CHANGE, "make a replica the primary; no commit is lost", cluster_database_switch, NULL, DATABASE },
};
static const struct form database_restart_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "restart the replicas one by one, then switch over", cluster_database_restart, NULL, DATABASE },
};
static const struct form database_encrypt_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "turn TLS on between its instances, while it runs", cluster_database_encrypt_replication, NULL, DATABASE },
};
#define PEER_HOSTS { 'F', "peer", "HOST[,..]", "the hosts of the other side (default: the property Peer)" }
#define ONLY_LOOK  { '5', "dry-run", NULL, "only check, and say what would happen" }
static const struct option_info database_follow_options[] = { PEER_HOSTS, { 'y', "yes", NULL, "do not ask" }, ONLY_LOOK };
static const struct form database_follow_forms[] = {
	{ "", "Fy5", NULL, PRIVILEGE_CHANGE, "make the old side a follower of the promoted one", cluster_database_follow, NULL, DATABASE },
};
static const struct option_info database_handover_options[] = { PEER_HOSTS, ONLY_LOOK };
static const struct form database_handover_forms[] = {
	{ "", "F5", NULL, PRIVILEGE_CHANGE, "swap the roles with the cluster that follows; no commit is lost", cluster_database_handover, NULL,
	  DATABASE },
};
static const struct option_info database_promote_options[] = { { 'y', "yes", NULL, "do not ask" }, ONLY_LOOK };
static const struct form database_promote_forms[] = {
	{ "", "y5", NULL, PRIVILEGE_CHANGE, "make a follower writable; says what that loses", cluster_database_promote, NULL, DATABASE },
};
static const struct option_info database_restore_options[] = {
	{ '8', "adopt", "NODE", "begin with the backup that is in the data directory of this node" },
	{ 'E', "empty", NULL, "begin with an empty database, for a dump" },
	{ 'T', "to", "TIME", "go back to this time, such as \"2030-01-31 14:05:00\"; latest: to the end of the archive" },
	{ OPT_BACKUP, "backup", "LABEL", "begin with this backup (default: the newest sound one before that time)" },
	{ 'I', "into", "NAME", "make a new database of the result, and leave this one as it is" },
	{ 'N', "single", NULL, "give the new database no replicas" },
	{ '3', "address", "HOST", "host name for the writers of the new database (default: none)" },
	{ '4', "port", "PORT", "port of the new database (default: the next one after those in use)" },
	{ 'n', "node", "NODE", "the node that recovers the backup, and becomes the primary (default: the last primary)" },
	{ 'y', "yes", NULL, "do not ask" }, { '5', "dry-run", NULL, "only check, and say what would happen" },
};
static const struct form database_restore_forms[] = {
	{ "", "8", NULL, PRIVILEGE_CHANGE, "go on from the newest copy, or from a backup", cluster_database_restore, NULL, DATABASE },
	{ "E", "", NULL, PRIVILEGE_CHANGE, "begin anew, if no node has a copy", cluster_database_restore, NULL, DATABASE },
	{ "T", "Bny5", NULL, PRIVILEGE_CHANGE, "point-in-time recovery from the backups and the archive", cluster_database_recover, NULL, DATABASE },
	{ "TI", "BNn345", NULL, PRIVILEGE_CHANGE, "the same into a new database beside this one", cluster_database_recover, NULL, DATABASE },
};
static const struct option_info database_backup_options[] = {
	{ 'F', "full", NULL, "copy all data, not only what has changed since the last full backup" },
	{ 'O', "take-over", NULL, "make this cluster the owner of the repository" }, { 'y', "yes", NULL, "do not ask" },
	{ 'l', "list", NULL, "list the backups" }, { OPT_JSON, "json", NULL, "print as JSON" },
	{ '5', "dry-run", NULL, "only check, and say what would happen" },
};
static const struct form database_backup_forms[] = {
	{ "", "F5", NULL, PRIVILEGE_CHANGE, "take a backup now", cluster_database_backup, NULL, DATABASE },
	{ "l", "2", NULL, PRIVILEGE_NONE, "list the backups, as an administrator", cluster_database_list_backups, NULL, DATABASE },
	{ "O", "y", NULL, PRIVILEGE_CHANGE, "go on with the repository of a lost cluster, or an emptied one", cluster_database_take_over, NULL,
	  DATABASE },
};
static const struct option_info database_verify_options[] = {
	{ OPT_BACKUP, "backup", "LABEL", "try this backup (default: the newest one)" },
	{ 'n', "node", "NODE", "the node that restores it (default: that of a replica)" },
};
static const struct form database_verify_forms[] = {
	{ "", "Bn", NULL, PRIVILEGE_CHANGE, "restore a backup on trial, check it, and delete the result", cluster_database_verify, NULL, DATABASE },
};
static const struct option_info database_upgrade_options[] = {
	{ '5', "dry-run", NULL, "only check, and say what would happen" }, { 't', "to", "VERSION", "the new major version of PostgreSQL" },
	{ 'b', "bin-dir", "DIR", "the directory of the new programs (default: that of Debian)" },
	{ '3', "confirm", NULL, "delete the old copy" }, { '4', "back", NULL, "go back to the old copy" }, { 'y', "yes", NULL, "do not ask" },
};
static const struct form database_upgrade_forms[] = {
	{ "t", "b5", NULL, PRIVILEGE_CHANGE, "check all nodes, then upgrade; one old copy stays", cluster_database_upgrade, NULL, DATABASE },
	{ "3", "5", NULL, PRIVILEGE_CHANGE, "keep the new version for good", cluster_database_upgrade_confirm, NULL, DATABASE },
	{ "4", "y5", NULL, PRIVILEGE_CHANGE, "return to the old version; the commits since are lost", cluster_database_upgrade_back, NULL, DATABASE },
};
static const struct option_info database_remove_options[] = { ONLY_CHECK };
static const struct form database_remove_forms[] = {
	{ "", "52", NULL, PRIVILEGE_CHANGE, "stop it and remove it from the configuration; its data stay", cluster_database_remove, NULL, DATABASE,
	  .plans = true },
};
static const struct option_info database_status_options[] = { { OPT_JSON, "json", NULL, "print as JSON" } };
static const struct form database_status_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "roles, timelines, lag, and what a failure would cost", cluster_database_status, NULL,
	  { "DATABASE", 0, 1 } },
};
static const struct form database_compare_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "compare each table of the replicas with the primary, as an administrator; clients go on",
	  cluster_database_compare, NULL, DATABASE },
};
static const struct form database_slots_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "list the replication slots, and whether each would survive a failover; as an administrator",
	  cluster_database_slots, NULL, DATABASE },
};
static const struct option_info database_node_options[] = {
	ONLY_PRINT, { 'n', "node", "NODE", "a node of the cluster" },
};
static const struct form database_add_node_forms[] = {
	{ "n", "5", NULL, PRIVILEGE_CHANGE, "make a replica on this node; prints the commands it runs", cluster_database_add_node, NULL, DATABASE },
};
static const struct form database_remove_node_forms[] = {
	{ "n", "5", NULL, PRIVILEGE_CHANGE, "take this node out of the database; its data stay", cluster_database_remove_node, NULL, DATABASE },
};
static const struct option_info database_recopy_options[] = {
	{ '5', "dry-run", NULL, "only check, and say what would happen" }, { 'n', "node", "NODE", "the node of the replica" },
	{ OPT_UNFIT, "force", NULL, "even if commits must wait until the copy is done" },
};
static const struct form database_recopy_forms[] = {
	{ "n", "85", NULL, PRIVILEGE_CHANGE, "replace the data of a replica by a new copy of the primary", cluster_database_recopy, NULL, DATABASE },
};
static const struct option_info database_log_options[] = {
	{ 'n', "node", "NODE", "the node of the server (default: the primary)" },
	{ 'l', "lines", "COUNT", "number of lines (default 50)" },
};
static const struct form database_log_forms[] = {
	{ "", "nl", NULL, PRIVILEGE_NONE, "print the end of the log of a server, as an administrator", cluster_database_log, NULL, DATABASE },
};
static const struct form operation_list_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "list the last operation of each database and service, the last roll, and an open change",
	  cluster_operation_list },
};
static const struct form operation_wait_forms[] = {
	{ "", "", NULL, PRIVILEGE_NONE, "show its output until it has ended (default: wait for all open ones)", cluster_operation_wait, NULL,
	  { "DATABASE|SERVICE", 0, 1 } },
};
static const struct option_info operation_cancel_options[] = { { 'F', "force", NULL, "end it where it is, and undo nothing" } };
static const struct form operation_cancel_forms[] = {
	{ "", "F", NULL, PRIVILEGE_CHANGE, "undo it, unless it is past its point of no return", cluster_operation_cancel, NULL,
	  { "DATABASE|SERVICE", 1, 1 } },
};
static const struct option_info roll_options[] = {
	{ OPT_REBOOT, "reboot", NULL, "reboot each node, after the command" },
	{ OPT_STOP_BOUND, "stop-bound", NULL, "let a service that is bound to its node be down during the turn of that node" },
};
static const struct form roll_forms[] = {
	{ "", "46", NULL, PRIVILEGE_CHANGE, "empty one node after the other, run the command there as root, and put the node back into service",
	  cluster_roll, NULL, { "COMMAND", 0, OPERANDS_MANY } },
};
static const struct option_info simulate_options[] = {
	{ '3', "crash", "NODE[,..]", "these nodes crash at the same time" },
	{ '4', "cut", "NODE[,..]",   "these nodes and the others lose contact" },
	{ '6', "leave", "NODE[,..]", "these nodes are shut down in order" },
	{ '8', "site", "SITE",       "the nodes and quorum devices of this site are lost" },
	JSON,
};
static const struct form simulate_forms[] = {
	{ "3", "2", NULL, PRIVILEGE_NONE, "simulate a crash of nodes", cluster_simulate },
	{ "4", "2", NULL, PRIVILEGE_NONE, "simulate a network split", cluster_simulate },
	{ "6", "2", NULL, PRIVILEGE_NONE, "simulate an orderly shutdown of nodes", cluster_simulate },
	{ "8", "2", NULL, PRIVILEGE_NONE, "simulate the loss of a site", cluster_simulate },
};
static const struct option_info timers_options[] = {
	{ '4', "takeover-time", "MS", "use this value instead of the one of the cluster" },
	{ '5', "device", NULL, "calculate for a cluster with a quorum device" },
	{ OPT_JSON, "json", NULL, "print as JSON" },
};
static const struct form timers_forms[] = {
	{ "", "452", NULL, PRIVILEGE_NONE, "show all timers, derived from takeover_time", cluster_timers },
};

static const struct option_info history_options[] = {
	{ '4', "table", "TABLE", "only of this table" },
	{ 'n', NULL, "COUNT",    "number of commits (default 20)" },
	{ OPT_JSON, "json", NULL, "print as JSON, with each key before and after" },
};
static const struct form history_forms[] = {
	{ "", "4n2", NULL, PRIVILEGE_NONE, "list the changes of the configuration, newest first", cluster_history },
};
static const struct form diff_forms[] = {
	{ "", "", NULL, PRIVILEGE_NONE, "show the changes from commit A to commit B (default: now)", cluster_diff, NULL,
	  { "COMMIT", 1, 2 } },
};
static const struct option_info apply_options[] = {
	{ '5', "dry-run", NULL, "only show and check what would change" },
	{ '6', "prune", NULL,   "remove tables that the file does not have" },
	{ '8', "exact", NULL,   "make the cluster equal to the file, whatever has changed since" },
	{ OPT_JSON, "json", NULL, "print the changes as JSON; \"changed\" says whether there are any" },
};
static const struct option_info undo_options[] = { { '5', "dry-run", NULL, "only show and check what would change" }, JSON };
static const struct form undo_forms[] = {
	{ "", "52", NULL, PRIVILEGE_CHANGE, "revert all changes of a command; COMMIT is a number from cluster history", cluster_undo, NULL,
	  { "COMMIT", 1, 1 } },
};
static const struct option_info export_options[] = {
	{ 'o', "output", "FILE", "output file (default and \"-\": standard output)" },
	{ 't', "type", "TYPE[,..]", "only these: node, quorum, rt, rg, rs" },
	{ '5', "text", NULL, "as text, which is easier to read and edit" },
	{ '6', "short", NULL, "as text, without the resource types that Parhelion ships" },
};
static const struct form export_forms[] = {
	{ "", "ot", "ot", PRIVILEGE_NONE, "write the configuration as XML", xml_export_cluster, CLUSTER },
	{ "", "", NULL, PRIVILEGE_NONE, "print the configuration as XML; with a path: write it there as text", cluster_export, NULL,
	  { "cluster | path", 0, 1, .all = true } },
	{ "5", "", NULL, PRIVILEGE_NONE, "print the whole configuration as text, or write it to a file", cluster_export, NULL,
	  { "FILE", 0, 1 } },
	{ "6", "5", NULL, PRIVILEGE_NONE, "the same with only what you have chosen, for version control", cluster_export, NULL, { "FILE", 0, 1 } },
};
static const struct form apply_forms[] = {
	{ "", "562", NULL, PRIVILEGE_CHANGE, "apply a configuration file (-: standard input)", cluster_apply, NULL,
	  { "FILE", 1, 1 } },
	{ "8", "52", NULL, PRIVILEGE_CHANGE, "make the cluster equal to the file; stops and removes what it does not have", cluster_apply_exact, NULL,
	  { "FILE", 1, 1 } },
};
static const struct option_info restore_options[] = {
	{ '5', "dry-run", NULL, "only show what would change" },
	{ 'F', "force", NULL,   "take quorum devices and disks that have the keys of another cluster" },
	JSON,
};
static const struct form restore_forms[] = {
	{ "", "5F2", NULL, PRIVILEGE_CHANGE, "put an export back, also on a cluster that was built anew", cluster_restore, NULL, { "FILE", 1, 1 } },
};

static const struct option_info import_options[] = {
	{ '3', "from-pacemaker", "FILE", "the output of \"cibadmin --query\" (-: standard input)" },
	{ 'n', "node", "OLD=NEW[,..]", "the node OLD of the file is the node NEW of this cluster" },
	{ '5', "dry-run", NULL, "only show and check what would change" },
	{ '6', "partial", NULL, "import the rest if parts cannot be translated" }, PLAN_AS_JSON,
};
static const struct form import_forms[] = {
	{ "3", "n562", NULL, PRIVILEGE_CHANGE, "create types, groups, resources and fence settings from the CIB of Pacemaker", cluster_import,
	  .plans = true },
};

static const struct option_info manager_options[] = {
	{ 'l', "listen", "ADDRESS", "loopback (the default), all, or an IP address of this node" },
	{ 'p', "port", "PORT", "TCP port (default 3000)" },
	{ 'u', "url", "NODE=URL", "how browsers reach a node (default and empty: https://NODE:PORT)", true },
	{ 'c', "certificate", "FILE", "your own certificate with its chain (empty: the cluster makes one)" },
	{ 'k', "key", "FILE", "its key (default: in the file of the certificate)" },
	JSON,
};
static const struct form manager_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "show the address and the fingerprints of the manager on this node", cluster_manager_show },
	{ "", "lpuck2", "lpuck", PRIVILEGE_NONE, "change its settings, as root", cluster_manager_set },
};

static const struct option_info mount_options[] = {
	{ 't', "type", "TYPE", "ext4, xfs or btrfs (default: ext4); or nfs, ceph, glusterfs, gfs2, ocfs2" },
	{ 'o', "options", "OPTION[,..]", "options of mount(8) for the device" },
	{ 'g', "devicegroup", "GROUP", "device group with the device; not needed for d4 and /dev/GROUP/VOLUME" },
	{ '5', "dry-run", NULL, "only print the commands" },
	{ 'a', "all", NULL, "the global lines of /etc/fstab and /etc/vfstab" },
};
static const struct form mount_forms[] = {
	{ "", "tog5", NULL, PRIVILEGE_CHANGE, "mount a file system on all members: d4 /global/web; prints the commands it runs", cluster_mount, NULL,
	  { "DEVICE PATH", 2, 2 } },
	{ "a", "5", NULL, PRIVILEGE_CHANGE, "mount those that are marked for the boot, unless the cluster has them", cluster_mount_all },
};
static const struct form umount_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "unmount it on all members", cluster_umount, NULL, { "PATH", 1, 1 } },
};
static const struct form grow_forms[] = {
	{ "", "", NULL, PRIVILEGE_NONE, "make a mounted cluster file system as large as its device, as root", cluster_grow, NULL, { "PATH", 1, 1 } },
};
static const struct form trim_forms[] = {
	{ "", "", NULL, PRIVILEGE_NONE, "give its free blocks back to the device, as root", cluster_trim, NULL, { "PATH", 1, 1 } },
};

static const struct option_info check_options[] = {
	{ 'C', "check", "CHECK[,..]", "only these checks; cluster list-checks lists them" },
	{ 'E', "exclude", "CHECK[,..]", "not these checks" },
	{ 'n', "node", "NODE[,..]", "show only the findings about these nodes" },
	JSON,
};
static const struct form check_forms[] = {
	{ "", "CEn2", NULL, PRIVILEGE_NONE, "would each group start on each of its nodes, and what does the set-up not guarantee?  Exits with 1 "
	  "if there is a finding", cluster_check },
};
static const struct form list_checks_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "list the checks of cluster check", cluster_list_checks },
};

static const struct form remove_device_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "take a device of this machine away from the kernel, unless the cluster needs it", cluster_remove_device,
	  NULL, { "DEVICE", 1, 1 } },
};
static const struct form removal_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "may a device of this machine be removed now, and what has to be done first", cluster_check_removal, NULL,
	  { "DEVICE", 1, OPERANDS_MANY } },
};

static const struct form schema_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "list the keys of the configuration tables, with values and meaning", cluster_show_schema },
};

#define TABLE(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "cluster apply",         "apply a configuration file",          TABLE(apply_options, apply_forms) },
	{ "cluster availability",  "show how available the services were", TABLE(availability_options, availability_forms) },
	{ "cluster check",         "find what would strike at the next failover", TABLE(check_options, check_forms) },
	{ "cluster check-removal", "check whether a device can be removed",     NULL, 0, removal_forms, ARRAY_SIZE(removal_forms) },
	{ "cluster create", "make machines a cluster, or this machine a node", TABLE(create_options, create_forms), .manager = MANAGER_NEVER },
	{ "cluster corosync-conf", "print the configuration of corosync",             TABLE(conf_options, conf_forms), .manager = MANAGER_NEVER },
	{ "cluster database add-node", "add a node to a database", TABLE(database_node_options, database_add_node_forms) },
	{ "cluster database backup", "take a backup of a database, or list its backups", TABLE(database_backup_options, database_backup_forms) },
	{ "cluster database compare", "check that all copies of a database are equal", TABLE(database_status_options, database_compare_forms),
	  .manager = MANAGER_ADMIN },
	{ "cluster database create", "make a replicated database", TABLE(database_create_options, database_create_forms) },
	{ "cluster database encrypt-replication", "encrypt the replication of a database", database_switch_options, 1, database_encrypt_forms, 1 },
	{ "cluster database follow", "make a database follow its peer", TABLE(database_follow_options, database_follow_forms) },
	{ "cluster database handover", "swap the roles of a database and its follower", TABLE(database_handover_options, database_handover_forms) },
	{ "cluster database log", "show the log of a database server", TABLE(database_log_options, database_log_forms), .manager = MANAGER_ADMIN },
	{ "cluster database promote", "make a database that follows writable", TABLE(database_promote_options, database_promote_forms) },
	{ "cluster database recopy", "copy a replica anew", TABLE(database_recopy_options, database_recopy_forms) },
	{ "cluster database remove", "stop a database and remove it from the configuration", TABLE(database_remove_options, database_remove_forms) },
	{ "cluster database remove-node", "remove a node from a database", TABLE(database_node_options, database_remove_node_forms) },
	{ "cluster database restart", "restart the servers of a database in turn", database_switch_options, 1, database_restart_forms, 1 },
	{ "cluster database restore", "go back in time, or start a database whose configuration was restored",
	  TABLE(database_restore_options, database_restore_forms),
	  .manager = MANAGER_NEVER },
	{ "cluster database set", "change settings of a database", TABLE(database_set_options, database_set_forms) },
	{ "cluster database slots", "show the replication slots of a database", TABLE(database_status_options, database_slots_forms),
	  .manager = MANAGER_ADMIN },
	{ "cluster database status", "show the primary and the replicas", TABLE(database_status_options, database_status_forms) },
	{ "cluster database switch", "move the primary of a database", TABLE(database_switch_options, database_switch_forms),
	  .manager = MANAGER_ANY },
	{ "cluster database upgrade", "take a database to a new major version", TABLE(database_upgrade_options, database_upgrade_forms) },
	{ "cluster database verify", "try a backup of a database", TABLE(database_verify_options, database_verify_forms) },
	{ "cluster diff",          "show the changes between two commits",               NULL, 0, diff_forms, ARRAY_SIZE(diff_forms) },
	{ "cluster export",        "export the configuration as XML or text",     TABLE(export_options, export_forms) },
	{ "cluster force-quorum",  "go on without a majority that is gone for good",  TABLE(force_options, force_forms), .manager = MANAGER_NEVER },
	{ "cluster grow", "enlarge a cluster file system while it is in use", NULL, 0, grow_forms, ARRAY_SIZE(grow_forms), .manager = MANAGER_NEVER },
	{ "cluster history",       "list the changes of the configuration",               TABLE(history_options, history_forms) },
	{ "cluster import",        "import a configuration of Pacemaker",                 TABLE(import_options, import_forms) },
	{ "cluster job add",       "run a command on a schedule, once in the cluster",    TABLE(job_add_options, job_add_forms) },
	{ "cluster job list",      "list the jobs, with their last and next runs",        TABLE(list_options, job_list_forms) },
	{ "cluster job log",       "show the output of a job",                            TABLE(service_log_options, job_log_forms) },
	{ "cluster job remove",    "remove a job",                                        TABLE(job_remove_options, job_remove_forms) },
	{ "cluster job run",       "run a job now", NULL, 0, job_run_forms, ARRAY_SIZE(job_run_forms) },
	{ "cluster job set",       "change a job",                                        TABLE(job_add_options, job_set_forms) },
	{ "cluster list",          "print the name of the cluster",                        TABLE(name_options, list_forms) },
	{ "cluster list-checks",   "list the checks of cluster check",    &check_options[3], 1, list_checks_forms, ARRAY_SIZE(list_checks_forms) },
	{ "cluster list-cmds",     "list the commands of this family",                    TABLE(cmds_options, cmds_forms) },
	{ "cluster manager",       "show or change the address of the web page", TABLE(manager_options, manager_forms), .manager = MANAGER_NEVER },
	{ "cluster mount",         "mount a file system on all members",       TABLE(mount_options, mount_forms) },
	{ "cluster operation cancel", "cancel the operation of a database or service, or the roll",
	  TABLE(operation_cancel_options, operation_cancel_forms) },
	{ "cluster operation list", "list restores, upgrades and other operations", TABLE(database_status_options, operation_list_forms) },
	{ "cluster operation wait", "watch an operation until it has ended", NULL, 0, operation_wait_forms, ARRAY_SIZE(operation_wait_forms) },
	{ "cluster remove-device", "remove a device that the cluster does not need", NULL, 0, remove_device_forms, ARRAY_SIZE(remove_device_forms),
	  .manager = MANAGER_NEVER },
	{ "cluster rename",        "change the name of the cluster",                 TABLE(rename_options, rename_forms) },
	{ "cluster report", "collect data for a bug report", NULL, 0, report_forms, ARRAY_SIZE(report_forms), .manager = MANAGER_NEVER },
	{ "cluster restore",       "put an exported configuration back",               TABLE(restore_options, restore_forms) },
	{ "cluster restore-netprops", "use the default private network again", NULL, 0, restore_net_forms, ARRAY_SIZE(restore_net_forms) },
	{ "cluster roll",          "patch or reboot one node after the other",         TABLE(roll_options, roll_forms) },
	{ "cluster rotate-key",    "replace the key of the cluster", TABLE(rotate_options, rotate_forms), .manager = MANAGER_NEVER },
	{ "cluster service add",    "make a program highly available",            TABLE(service_options, service_add_forms) },
	{ "cluster service list",   "list the services",                          TABLE(list_options, service_list_forms) },
	{ "cluster service log",    "show the output of a service",               TABLE(service_log_options, service_log_forms) },
	{ "cluster service move",   "move a service to another node", TABLE(service_move_options, service_move_forms), .manager = MANAGER_ANY },
	{ "cluster service reload", "make a service read its configuration again", TABLE(service_reload_options, service_reload_forms) },
	{ "cluster service remove", "stop a service and remove it from the configuration",
	               TABLE(service_options, service_remove_forms) },
	{ "cluster service restart", "stop and start a service", service_move_options, 1, service_restart_forms, 1, .manager = MANAGER_ANY },
	{ "cluster service set",    "change a service",                           TABLE(service_options, service_set_forms) },
	{ "cluster service start",  "start a service", service_move_options, 1, service_start_forms, 1, .manager = MANAGER_ANY },
	{ "cluster service status", "show the state and the settings of services", TABLE(list_options, service_status_forms) },
	{ "cluster service stop",   "stop a service", service_move_options, 1, service_stop_forms, 1, .manager = MANAGER_ANY },
	{ "cluster service sync",   "copy the files of a service to its other nodes", TABLE(service_sync_options, service_sync_forms) },
	{ "cluster set",           "set properties of the cluster",                  TABLE(set_options, set_forms) },
	{ "cluster set-netprops",  "change the private network",                          TABLE(net_options, set_net_forms) },
	{ "cluster show",          "show the configuration of the cluster",               TABLE(show_options, show_forms) },
	{ "cluster show-netprops", "the private network",                            TABLE(list_options, netprops_forms) },
	{ "cluster show-schema",   "list the keys of the configuration tables",                 TABLE(list_options, schema_forms) },
	{ "cluster shutdown",      "stop all services and shut down all nodes",    TABLE(shutdown_options, shutdown_forms) },
	{ "cluster simulate",      "simulate failures of nodes",        TABLE(simulate_options, simulate_forms) },
	{ "cluster status",        "show the state of the cluster",                       TABLE(status_options, status_forms) },
	{ "cluster timeline",      "show past events and the duration of each step",     TABLE(timeline_options, timeline_forms) },
	{ "cluster timers",        "show the timers of the cluster",                      TABLE(timers_options, timers_forms) },
	{ "cluster trim", "discard the free blocks of a cluster file system", NULL, 0, trim_forms, ARRAY_SIZE(trim_forms), .manager = MANAGER_NEVER },
	{ "cluster umount",        "unmount a file system on all members",      &mount_options[3], 1, umount_forms, ARRAY_SIZE(umount_forms) },
	{ "cluster undo",          "revert the changes of a command",                             TABLE(undo_options, undo_forms) },
	{ "cluster watch", "show the state of the cluster as it changes", TABLE(watch_options, watch_forms), .manager = MANAGER_NEVER },
};

/* Documented, but not built yet. */
static const struct unbuilt unbuilt[] = {
	{ "monitor-heartbeat", "switching heartbeat monitoring on and off is not built yet; it is always on" },
};

const struct command_family cluster_family = {
	"cluster", "manage the cluster as a whole", subcommands, ARRAY_SIZE(subcommands), unbuilt, ARRAY_SIZE(unbuilt),
};

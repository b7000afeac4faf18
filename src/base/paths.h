/* Paths of files and sockets.  Tests set PARHELION_ROOT, which is put in front of /etc, /var and /run.  The prefix is fixed at build time. */
#pragma once
#include "base/macros.h"

#define PREFIX_BIN  PARHELION_PREFIX "/bin"
#define PREFIX_LIB  PARHELION_PREFIX "/lib"
#define PREFIX_SC   PARHELION_PREFIX "/lib/sc"
#define PREFIX_RTREG PARHELION_PREFIX "/lib/rgm/rtreg"

/* "/etc/cluster/ccr/global" -> "$PARHELION_ROOT/etc/cluster/ccr/global".  The result lives until the process ends;
 * for a given argument string it is always the same pointer. */
const char *path_state(const char *absolute);

/* mkdir -p with the given mode for each missing directory.  Negative errno. */
int path_mkdirs(const char *dir, unsigned mode);

/* The result of gethostname(2); "localhost" if that fails. */
const char *path_hostname(void);

/* Reports that this daemon is ready to serve: writes a line to the descriptor in PARHELION_READY_FD, and sends READY=1 to systemd. */
void daemon_ready(void);

/* With this variable a command refuses arguments that name files.  The manager sets it, because its users need not have a shell on the node. */
#define ENV_NO_FILES "PARHELION_NO_FILES"
/* With this one it does nothing, and exits with 0 if it lacks the long option of that name. */
#define ENV_LACKS_OPTION "PARHELION_LACKS_OPTION"
/* Names a run of a method.  Requests pass it on, so that none waits for the method that has sent it. */
#define ENV_METHOD "PARHELION_METHOD"
/* "cluster --manager-role COMMAND WORD [WORD]" runs nothing.  It prints the role that the manager demands: read, admin or nothing. */
#define ARG_TELL_ROLE "--manager-role"
/* "cluster --pass SERIAL" works for the record APPLY_RECORD with this serial, and prints a PassAnswer.  Only operationd runs it. */
#define ARG_PASS "--pass"
#define PASS_AGAIN 75   /* its exit code if it cannot work now */

#define PATH_CLUSTERD_SOCK  "/run/cluster/clusterd.sock"
#define PATH_PMFD_SOCK      "/run/cluster/pmfd.sock"
#define PATH_CFSD_SOCK      "/run/cluster/cfsd.sock"
#define PATH_WEBD_CERTIFICATE "/run/cluster/webd.certificate"   /* a ManagerCertificate */
#define PATH_WEBD_SOCK      "/run/cluster/webd.sock"
#define PATH_CFS            "/run/cluster/cfs"       /* NAME in it: where the server mounts that file system */
#define PATH_MOUNT_POINTS   "/var/cluster/cfs/mount_points"
#define PATH_DID            "/dev/did"          /* names of the disks, the same on all nodes */
#define PATH_CONTAINERS     "/var/cluster/containers"   /* NAME in it has the socket for that container */
#define PATH_CONTAINER_MACHINE "/run/cluster-machine"   /* the same directory, inside the container */
#define PATH_CONTAINERS_RUN "/run/cluster/containers"   /* NAME/pmfd.sock runs methods in it; NAME/net is its network namespace */
#define PORT_PMFD           6487        /* TCP, for pmfadm -h */
#define PORT_CFS_FIRST      7500        /* TCP, one port for each cluster file system that a node serves */
#define PORT_CFS_LAST       7698
#define PORT_TAPES          7699        /* TCP, on a node with a tape drive */
#define PATH_FAILFAST_SOCK  "/run/cluster/failfastd.sock"
#define PATH_JOURNAL_STDOUT "/run/systemd/journal/stdout"        /* of systemd-journald */
#define PATH_CCR            "/etc/cluster/ccr/global"
#define PATH_EPOCH          "/var/cluster/cmm/epoch"    /* clusterd creates it at its first start */
#define PATH_ALERTS         "/etc/cluster/alerts.d"
#define PATH_JOURNAL        "/var/cluster/journal"
#define PATH_LOGS           "/var/cluster/logs"
#define PATH_RESOURCE_LOGS  PATH_LOGS "/DS"     /* GROUP/RESOURCE in it has these files: */
#define OUTPUT_FILE         "output.txt"        /* pmfd keeps the output of the monitored processes there */
#define SERVER_FILE         "server_log.txt"    /* the types of types/servers send it there themselves */
#define PREVIOUS_FILE       ".1"                /* the ending of the file before */
#define OUTPUT_FILE_BYTES   (1 << 20)           /* then a new OUTPUT_FILE begins */
#define PATH_PANIC_LOG      PATH_LOGS "/failfast.log"
#define PATH_STARTS         "/var/cluster/cmm/starts"
#define PATH_FILES          "/var/cluster/files"        /* GROUP in it: what cluster service sync has copied and replaced */
#define PATH_COPIED         "/var/cluster/copied"       /* DIRECTORY/time in it is as old as the copy that --data has made */
#define PATH_SPACE          "/var/lib/cluster-data"     /* the files that --size makes; outside /var/cluster, so they outlive a new installation */
#define PATH_ROLL           "/var/cluster/roll"
#define PATH_ROLL_OUTPUT    PATH_ROLL "/output"         /* of the command of the last roll */
#define PATH_REJOIN_LOG     PATH_LOGS "/rejoin.log"
/* Is the path that directory, or below it? */
bool path_is_in(const char *path, const char *directory);
struct strlist;
bool path_is_in_any(const char *path, const struct strlist *directories);

/* The directory .NAME with this end has what was below the mount point NAME; see src/node/copies. */
#define ATTIC_SUFFIX ".before-cluster"
/* In the data directory of a database, while old_copies keeps its server from starting. */
#define DATABASE_LOCK_NOTE "CLUSTER-README"
#define DATABASE_LOCK_HEAD "# Locked at the removal of Parhelion."

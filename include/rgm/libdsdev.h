/* The data service development library.  Link with -ldsdev, and also with -lscha if you call functions of scha.h.
 *
 * A program calls scds_initialize() once, with the unchanged arguments of main(), and scds_close() before it ends:
 *
 *     scds_handle_t h;
 *
 *     if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
 *             return 1;
 *     rc = svc_start(h);
 *     scds_close(&h);
 *     return rc;
 *
 * Errors: 0 is success.  Every function may return these two.  SCHA_ERR_INVAL: a NULL or closed handle, a NULL pointer, a value out
 * of range.  SCHA_ERR_INTERNAL: a daemon of this node does not answer, or sends an invalid answer.  Further errors are described at
 * each function, without the prefix SCHA_ERR_.  Errors of the cluster (SCHA_ERR_RSRC, SCHA_ERR_CHECKS ...) are passed on unchanged.
 *
 * Times are whole seconds.  Strings and arrays from property functions belong to the handle.  Other functions return lists through a
 * pointer to a pointer; the caller frees them with the function that is named.  The library is not thread-safe.
 *
 * Names, types and behaviour are documented in section 3HA of the manual of Sun Cluster 3.x.  "as of 4.x" marks later behaviour, and
 * "decided here" marks behaviour that the manual does not define.  The values of the enums are those of this library. */
#ifndef RGM_LIBDSDEV_H
#define RGM_LIBDSDEV_H

/* Agents rely on these headers: one that calls strerror() without its prototype crashes. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/types.h>
#include <syslog.h>

#include <scha.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef void *scds_handle_t;

/* ---- constants ---- */

#define SCDS_PROBE_COMPLETE_FAILURE     100     /* a complete failure.  Probe statuses are added up; half of it is a partial failure */
#define SCDS_PROBE_IMMEDIATE_FAILOVER   201     /* fail over at once, regardless of earlier probes */
#define SCDS_PMF_SINGLE_INSTANCE        0       /* the instance of a resource with one process tree */
#define SCDS_MAX_IPADDR_TYPES           2       /* slots of a socket list: [0] IPv4, [1] IPv6 */
#define SCDS_MAX_DEBUG_LEVEL            9
#define DBG_LEVEL_LOW                   1
#define DBG_LEVEL_MED                   5
#define DBG_LEVEL_HIGH                  9
#define SCDS_CMD_SIZE                   (8 * 1024)      /* buffer size for a command line */
#define SCDS_ARRAY_SIZE                 1024            /* buffer size for other texts */

/* TCP and UDP have the values of netinet/in.h, because agents compare with those. */
#define SCDS_IPPROTO_TCP                6       /* IPv4 */
#define SCDS_IPPROTO_UDP                17
#define SCDS_IPPROTO_TCP6               262     /* IPv4 and IPv6 */
#define SCDS_IPPROTO_UDP6               273

/* ---- types ---- */

typedef struct scds_net_resource {
	char  *name;            /* of the LogicalHostname or SharedAddress resource */
	int    num_hostnames;
	char **hostnames;
} scds_net_resource_t;

typedef struct scds_net_resource_list {
	int                  num_netresources;
	scds_net_resource_t *netresources;
} scds_net_resource_list_t;

typedef struct scds_port {
	int port;
	int proto;              /* SCDS_IPPROTO_... */
} scds_port_t;

typedef struct scds_port_list {
	int          num_ports;
	scds_port_t *ports;
} scds_port_list_t;

typedef struct scds_netaddr {
	char       *hostname;
	scds_port_t port_proto;
} scds_netaddr_t;

typedef struct scds_netaddr_list {
	int             num_netaddrs;
	scds_netaddr_t *netaddrs;
} scds_netaddr_list_t;

typedef enum scds_fmsock_status {
	SCDS_FMSOCK_OK,         /* connected: fd is valid */
	SCDS_FMSOCK_NA,         /* not applicable: the host has no such address, or the protocol excludes it */
	SCDS_FMSOCK_ERR         /* failed, see err */
} scds_fmsock_status_t;

typedef struct scds_socket {
	scds_fmsock_status_t status;
	int                  fd;
	scha_err_t           err;
} scds_socket_t;

typedef enum scds_pmf_type {
	SCDS_PMF_TYPE_SVC,      /* the application; tag GROUP,RESOURCE,INSTANCE.svc */
	SCDS_PMF_TYPE_MON,      /* the fault monitor; .mon */
	SCDS_PMF_TYPE_OTHER     /* anything else; .oth */
} scds_pmf_type_t;

typedef enum scds_pmf_status { SCDS_PMF_MONITORED, SCDS_PMF_NOT_MONITORED } scds_pmf_status_t;

/* State of the storage resources that a resource depends on.  If several apply, the first one is returned. */
typedef enum scds_hasp_status {
	SCDS_HASP_NO_RESOURCE,          /* the resource depends on no storage resource */
	SCDS_HASP_ERR_CONFIG,           /* one of them is in another group */
	SCDS_HASP_NOT_ONLINE,           /* one of them is not online on any node */
	SCDS_HASP_ONLINE_NOT_LOCAL,     /* one of them is online, but not on this node, so files cannot be checked here */
	SCDS_HASP_ONLINE_LOCAL          /* all of them are online on this node */
} scds_hasp_status_t;

/* ---- initialise and close ---- */

/* Reads -R, -T, -G, the options of Validate (-c -u -r -x -X -g) and a zone (-Z) from argv, and does not change argv.  Reads the
 * resource, its type and its group from the cluster, and opens the log.  Property functions return values in argv instead of those of
 * the cluster.  With -c there are only the values in argv, because the resource does not exist yet.  Logs a warning if Retry_interval
 * is shorter than Thorough_probe_interval * Retry_count.  After an error, call only scds_syslog() and exit. */
scha_err_t scds_initialize(scds_handle_t *handle, int argc, char *argv[]);
/* Frees the handle and sets *handle to NULL. */
void scds_close(scds_handle_t *handle);

/* The result belongs to the library: do not free it.  NULL: no such code.  _i18n: translated according to LC_MESSAGES, if there is a
 * message catalogue. */
const char *scds_error_string(scha_err_t error_code);
const char *scds_error_string_i18n(scha_err_t error_code);

/* ---- names: they belong to the handle; NULL: invalid handle ---- */

const char *scds_get_resource_name(scds_handle_t handle);
const char *scds_get_resource_group_name(scds_handle_t handle);
const char *scds_get_resource_type_name(scds_handle_t handle);          /* as in argv: it may end in ":version" */
const char *scds_get_current_method_name(scds_handle_t handle);         /* last part of argv[0] */
/* The container that a method with Global_zone runs for, else NULL; belongs to the handle.  There are no zone clusters: B_FALSE. */
const char *scds_get_zone_name(scds_handle_t handle);
boolean_t   scds_is_zone_cluster(scds_handle_t handle);
/* "node:zone", or for the global zone and a zone cluster only the node.  The node is given by its name, or by its id (_nodeid).
 * free(3) the result. */
scha_err_t scds_get_fullname(const char *zonename, char **fullname, boolean_t is_zone_cluster);
scha_err_t scds_get_fullname_nodeid(const char *zonename, char **fullname, boolean_t is_zone_cluster);

/* ---- properties, with their values at scds_initialize() ----
 * With an invalid handle, or if the type does not declare the property: NULL, -1 (int), the first value of an enum, B_FALSE. */

int                   scds_get_rs_cheap_probe_interval(scds_handle_t handle);           /* seconds */
scha_failover_mode_t  scds_get_rs_failover_mode(scds_handle_t handle);
boolean_t             scds_get_rs_global_zone_override(scds_handle_t handle);
int                   scds_get_rs_monitor_stop_timeout(scds_handle_t handle);           /* seconds */
scha_switch_t         scds_get_rs_monitored_switch(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_network_resources_used(scds_handle_t handle);
scha_switch_t         scds_get_rs_on_off_switch(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies_weak(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies_restart(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies_offline_restart(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies_Q(scds_handle_t handle);        /* the same with {qualifiers} */
scha_str_array_t     *scds_get_rs_resource_dependencies_Q_weak(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies_Q_restart(scds_handle_t handle);
scha_str_array_t     *scds_get_rs_resource_dependencies_Q_offline_restart(scds_handle_t handle);
const char           *scds_get_rs_resource_project_name(scds_handle_t handle);
int                   scds_get_rs_retry_count(scds_handle_t handle);                    /* -1: no limit */
int                   scds_get_rs_retry_interval(scds_handle_t handle);                 /* seconds */
boolean_t             scds_get_rs_scalable(scds_handle_t handle);
int                   scds_get_rs_start_timeout(scds_handle_t handle);                  /* seconds */
int                   scds_get_rs_stop_timeout(scds_handle_t handle);                   /* seconds */
int                   scds_get_rs_thorough_probe_interval(scds_handle_t handle);        /* seconds */

int                   scds_get_rg_desired_primaries(scds_handle_t handle);
scha_str_array_t     *scds_get_rg_global_resources_used(scds_handle_t handle);
boolean_t             scds_get_rg_implicit_network_dependencies(scds_handle_t handle);
int                   scds_get_rg_maximum_primaries(scds_handle_t handle);
scha_str_array_t     *scds_get_rg_nodelist(scds_handle_t handle);
const char           *scds_get_rg_pathprefix(scds_handle_t handle);
int                   scds_get_rg_pingpong_interval(scds_handle_t handle);              /* seconds */
scha_str_array_t     *scds_get_rg_resource_list(scds_handle_t handle);
scha_str_array_t     *scds_get_rg_rg_affinities(scds_handle_t handle);
scha_rgmode_t         scds_get_rg_rg_mode(scds_handle_t handle);
const char           *scds_get_rg_rg_project_name(scds_handle_t handle);
int                   scds_get_rg_rg_slm_cpu_shares(scds_handle_t handle);
int                   scds_get_rg_rg_slm_pset_min(scds_handle_t handle);
const char           *scds_get_rg_rg_slm_pset_type(scds_handle_t handle);
const char           *scds_get_rg_rg_slm_type(scds_handle_t handle);

int                   scds_get_rt_api_version(scds_handle_t handle);
boolean_t             scds_get_rt_failover(scds_handle_t handle);
scha_initnodes_flag_t scds_get_rt_init_nodes(scds_handle_t handle);
scha_str_array_t     *scds_get_rt_installed_nodes(scds_handle_t handle);
const char           *scds_get_rt_rt_basedir(scds_handle_t handle);
const char           *scds_get_rt_rt_version(scds_handle_t handle);
boolean_t             scds_get_rt_single_instance(scds_handle_t handle);
const char           *scds_get_rt_start_method(scds_handle_t handle);
const char           *scds_get_rt_stop_method(scds_handle_t handle);

/* Extension properties that most types have.  If the type does not declare them: NULL, 4, 2 minutes, 30 s. */
scha_str_array_t     *scds_get_ext_confdir_list(scds_handle_t handle);
int                   scds_get_ext_monitor_retry_count(scds_handle_t handle);
int                   scds_get_ext_monitor_retry_interval(scds_handle_t handle);        /* minutes */
int                   scds_get_ext_probe_timeout(scds_handle_t handle);                 /* seconds */

/* Any extension property.  For a property with values per node, the value of this node.  PROP: the type does not declare it.  INVAL:
 * property_type is wrong. */
scha_err_t scds_get_ext_property(scds_handle_t handle, const char *property_name, scha_prop_type_t property_type,
				 scha_extprop_value_t **property_value);
void scds_free_ext_property(scha_extprop_value_t *property_value);              /* NULL is fine */

/* ---- addresses and ports ----
 * The host names come from the address resources in Network_resources_used.  If it is empty, from the address resources among the
 * dependencies (as of 4.x); else from all address resources of the group.  If there are none, the result is success and a NULL list. */

scha_err_t scds_get_rs_hostnames(scds_handle_t handle, scds_net_resource_list_t **list);
scha_err_t scds_get_rg_hostnames(char *resourcegroup_name, scds_net_resource_list_t **list);   /* of all address resources in the group */
/* CLUSTER: zone is neither this cluster nor a container of this machine. */
scha_err_t scds_get_rg_hostnames_zone(char *zone, char *resourcegroup_name, scds_net_resource_list_t **list);
/* The entries of Port_list; the default protocol is tcp.  INVAL: an entry is not port/protocol with tcp, udp, tcp6 or udp6.  If it is
 * empty, the list is NULL. */
scha_err_t scds_get_port_list(scds_handle_t handle, scds_port_list_t **list);
/* Each host name combined with each port, ordered by host name.  An entry host/port/protocol of Port_list is added as it is. */
scha_err_t scds_get_netaddr_list(scds_handle_t handle, scds_netaddr_list_t **list);
void scds_free_net_list(scds_net_resource_list_t *list);                        /* NULL is allowed, also below */
void scds_free_port_list(scds_port_list_t *list);
void scds_free_netaddr_list(scds_netaddr_list_t *list);

/* ---- probing over TCP ----
 * timeout: at least 1 second.  Errors: TIMEOUT; STATE: refused, reset, unreachable.  getaddrinfo(3) looks up the names and has its own
 * timeouts, so keep the host names of the cluster in /etc/hosts. */

/* Connects to an IPv4 address of the host if it has one, else to an IPv6 address.  *sock is non-blocking. */
scha_err_t scds_fm_tcp_connect(scds_handle_t handle, int *sock, const char *hostname, int port, time_t timeout);
/* Always closes sock.  Success: the peer has acknowledged the end of the connection. */
scha_err_t scds_fm_tcp_disconnect(scds_handle_t handle, int sock, time_t timeout);
/* *size: in: number of bytes to read; out: number of bytes read.  It is lower if the peer closes the connection, or after an error. */
scha_err_t scds_fm_tcp_read(scds_handle_t handle, int sock, char *buffer, size_t *size, time_t timeout);
/* *size: in: number of bytes to send; out: number of bytes sent. */
scha_err_t scds_fm_tcp_write(scds_handle_t handle, int sock, char *buffer, size_t *size, time_t timeout);
/* Connect and disconnect. */
scha_err_t scds_simple_probe(scds_handle_t handle, const char *hostname, int port, time_t timeout);

/* Connects by IPv4 and IPv6 at the same time, with one timeout.  count must be SCDS_MAX_IPADDR_TYPES.  After success, check the status
 * of each slot.  If the host name cannot be resolved, each slot that the protocol needs has the error STATE. */
scha_err_t scds_fm_net_connect(scds_handle_t handle, scds_socket_t *socklist, int count, scds_netaddr_t addr, time_t timeout);
/* Closes every slot that is OK, and sets all slots to NA.  Returns the first error. */
scha_err_t scds_fm_net_disconnect(scds_handle_t handle, scds_socket_t *socklist, int count, time_t timeout);
scha_err_t scds_simple_net_probe(scds_handle_t handle, scds_netaddr_t addr, time_t timeout, scds_fmsock_status_t *status,
				 int count);

/* ---- processes ---- */

/* Runs the command under the process monitor, with the environment of the process monitor and the caller's PATH.
 * SVC, OTHER: run by /bin/sh -c, and not restarted.  scds_svc_wait() handles the death of both, scds_fm_sleep() that of SVC (decided
 * here: no action script).
 * MON: split at white space.  A program without "/" is in RT_basedir.  -R -G -T are appended.  Restarted up to Monitor_retry_count
 * times in Monitor_retry_interval.
 * child_monitor_level: generations of children that are monitored, and that get the signals of the functions below; 0: only the
 * program that the command names; -1: all.  INTERNAL also: the tag exists already. */
scha_err_t scds_pmf_start(scds_handle_t handle, scds_pmf_type_t program_type, int instance, const char *command,
			  int child_monitor_level);
/* env: NULL-terminated list of NAME=value, added to the environment. */
scha_err_t scds_pmf_start_env(scds_handle_t handle, scds_pmf_type_t program_type, int instance, const char *command,
			      int child_monitor_level, char **env);
/* Sends the signal and waits for 80 % of the timeout; then sends SIGKILL and waits for 15 %.  timeout -1: no limit; 0 counts as 1.  If
 * there is no such tag: success.  TIMEOUT: processes still run. */
scha_err_t scds_pmf_stop(scds_handle_t handle, scds_pmf_type_t program_type, int instance, int signal, time_t timeout);
/* Stops only the monitoring; the processes continue.  If there is no such tag: success. */
scha_err_t scds_pmf_stop_monitoring(scds_handle_t handle, scds_pmf_type_t program_type, int instance);
/* timeout: time to wait for the end of all processes; 0: do not wait; -1: no limit.  TIMEOUT: processes still run.  INTERNAL also: no
 * such tag. */
scha_err_t scds_pmf_signal(scds_handle_t handle, scds_pmf_type_t program_type, int instance, int signal, time_t timeout);
scha_err_t scds_pmf_get_status(scds_handle_t handle, scds_pmf_type_t program_type, int instance,
			       scds_pmf_status_t *pmf_status);
/* Restarts the fault monitor with the same command, so that it reads the properties again.  If it does not run: success. */
scha_err_t scds_pmf_restart_fm(scds_handle_t handle, int instance);

/* Runs the command by /bin/sh.  After the timeout, sends the signal (-1: SIGKILL) to its process group and returns.
 * *cmd_exit_code: the exit status, or 128 + signal number if a signal killed it; after TIMEOUT 99, as hatimerun. */
scha_err_t scds_timerun(scds_handle_t handle, const char *command, time_t timeout, int signal, int *cmd_exit_code);
/* For Validate; not in the DSDL of Sun Cluster.  Checks whether the first program of a command line for /bin/sh exists.  program: buffer for its
 * name.  STATE: it cannot be executed on this node.  If only the shell can find out the name, for example from a variable: success. */
scha_err_t scds_check_command(const char *command, char *program, size_t size);
/* As hatimerun -d and -x (names of 4.x, arguments decided here).  _delay: the time is measured from the start of the command, so that a
 * busy system does not shorten it.  _threshold: logs a warning if the command took more than this percentage (0 to 100) of the timeout. */
scha_err_t scds_timerun_delay(scds_handle_t handle, const char *command, time_t timeout, int signal, int *cmd_exit_code);
scha_err_t scds_timerun_threshold(scds_handle_t handle, const char *command, time_t timeout, int signal, int threshold,
				  int *cmd_exit_code);
scha_err_t scds_timerun_delay_threshold(scds_handle_t handle, const char *command, time_t timeout, int signal, int threshold,
					int *cmd_exit_code);

/* ---- fault monitor ---- */

/* Waits until the timeout, or until a process tree of the application dies.  A death is a complete failure, and is handled as by
 * scds_fm_action().  In addition, if a failover is refused, the application is restarted on this node.  If it keeps dying, the pause
 * before this restart grows up to a minute.
 * With several trees, only the dead one is restarted, and the RGM counts that (SCHA_RESOURCE_IS_RESTARTED).  A tree that was already
 * dead before the call is handled after the timeout.
 * INTERNAL: the restart failed. */
scha_err_t scds_fm_sleep(scds_handle_t handle, time_t timeout);
/* probe_status: from 0 (good) to 100 (dead), or SCDS_PROBE_IMMEDIATE_FAILOVER; other values count as 100.  elapsed_milliseconds is
 * ignored.  A failure up to 100 does not count while global storage fails over; see rg_properties(5).
 *
 * Adds up the probe statuses of the last Retry_interval seconds.  Below 100 it only sets the status of the
 * resource to OK.  At 100 it restarts the resource if there were fewer than Retry_count restarts in that time; else it fails over.
 * Failover_mode RESTART_ONLY forbids the failover, and so does the extension property Failover_enabled=FALSE.  LOG_ONLY forbids both.
 * The RGM does the restart (SCHA_RESOURCE_RESTART, as of 4.x), and also stops and starts the monitor.  So after a successful restart or
 * failover this function may never return.  When a failover is refused, all earlier results are cleared.  FAIL: the restart or the
 * failover was refused. */
scha_err_t scds_fm_action(scds_handle_t handle, int probe_status, long elapsed_milliseconds);
void scds_fm_print_probes(scds_handle_t handle, int debug_level);
/* For Start: waits for the timeout and monitors the process trees of the types SVC and OTHER.  If one dies, it is restarted, and the wait
 * starts again.  FAIL: Retry_count deaths within Retry_interval, counted over all calls.  STATE: the process monitor has failed. */
scha_err_t scds_svc_wait(scds_handle_t handle, time_t timeout);
/* The next two are not in the DSDL of Sun Cluster.  Another program may use the port of the application and answer the probes.  So Start should
 * check this before and after it starts the application.  STATE: another program answers.
 * _ports, before the first tree is started: does a program already accept connections on a port of the resource?  Its name is logged.
 * For a scalable resource, only programs of this node count.  Always success if a tree already runs.
 * _trees, after the first successful probe: has a tree died?  Then another program has answered the probe.  A tree whose monitoring was
 * stopped on purpose does not count as dead. */
scha_err_t scds_svc_check_ports(scds_handle_t handle);
scha_err_t scds_svc_check_trees(scds_handle_t handle);

/* Restart the resource, restart its group, and move the group to another node.  They call scha_control() and pass its errors on.  After
 * a success they may never return in a fault monitor, because the RGM stops the monitor first. */
scha_err_t scds_restart_resource(scds_handle_t handle);
scha_err_t scds_restart_rg(scds_handle_t handle);
scha_err_t scds_failover_rg(scds_handle_t handle);

/* ---- replicated services (only in Parhelion); scha_election_get(3ha) has the details ---- */

/* rname: the resource whose type has the method Position; NULL: that of the handle.  They log why they fail. */
scha_err_t scds_get_election(scds_handle_t handle, const char *rname, scha_election_t **election);
void scds_free_election(scha_election_t *election);
scha_err_t scds_set_record(scds_handle_t handle, const char *rname, const scha_record_t *base, const char *const *members, uint_t acks);
/* The answer of the method Position, on standard output.  text: the position for people, one line; may be NULL.
 * SCHA_ERR_INVAL: a number is negative, or text has several lines. */
scha_err_t scds_print_position(longlong_t major_part, longlong_t minor_part, const char *text);

/* ---- storage ---- */

/* Checks the SUNW.HAStoragePlus resources among the dependencies of all four kinds, except those without file systems.
 * *hasp_status is undefined after an error. */
scha_err_t scds_hasp_check(scds_handle_t handle, scds_hasp_status_t *hasp_status);

/* ---- log: "SC[type,group,resource,method]: text", with the syslog facility of the cluster ---- */

/* priority: of syslog.h. */
void scds_syslog(int priority, const char *format, ...) __attribute__((__format__(__printf__, 2, 3)));
/* Writes a message at LOG_DEBUG if debug_level (1 to 9) is at most the number in /var/cluster/rgm/rt/TYPE/loglevel (TYPE without
 * version).  scds_initialize() reads that file. */
void scds_syslog_debug(int debug_level, const char *format, ...) __attribute__((__format__(__printf__, 2, 3)));
void scds_print_net_list(scds_handle_t handle, int debug_level, const scds_net_resource_list_t *list);
void scds_print_port_list(scds_handle_t handle, int debug_level, const scds_port_list_t *list);
void scds_print_netaddr_list(scds_handle_t handle, int debug_level, const scds_netaddr_list_t *list);

#ifdef __cplusplus
}
#endif
#endif

/* One program is the agent of several servers.  A struct server has what differs between them; everything else is common.
 * Functions that return int: 0, or a negative errno with the reason in err. */
#pragma once
#include <rgm/libdsdev.h>

#include "base/paths.h"
#include "servers/protocol.h"

#define SERVERS_DIR PREFIX_LIB "/rgm/types/servers"

struct agent {
	scds_handle_t        h;
	const struct server *server;
	scds_netaddr_list_t *addresses;         /* after agent_load_addresses(); empty only if follows_config */
	bool                 follows_config;    /* a 2.x service: the configuration of the server chooses its addresses and ports */
	int64_t              starts_until_ms;   /* with follows_config: Start waits for the first answer until this time */
	bool                 names_addresses;   /* it has several, and they are not just those of its group */
	bool                 validating;        /* the cluster compares the lines "same: ..." of all nodes */
	bool                 status_set;        /* the cluster then keeps that status, also after a failure */
	uint64_t             recovery_work;     /* as of the last agent_recovery_advances() */
	struct strlist       texts;             /* owns the strings that the functions below return */
};

struct server {
	const char      *name;                  /* the names of its methods begin with this */
	enum protocol_id tcp, udp;
	bool             one_port;
	bool             has_data;              /* its clients write through it */
	const char      *error_marks[3];        /* a line of its output with one of these explains a failed start */
	/* Checks what every node needs: programs, users, values.  Changes nothing. */
	int (*check_node)(struct agent *a, struct err *err);
	/* Checks the configuration and the data, on a node that has the storage.  Start calls it only to explain a failure. */
	int (*check_files)(struct agent *a, struct err *err);
	/* Prepares a start.  *ret_command: for /bin/sh; it runs the server in the foreground. */
	int (*prepare)(struct agent *a, const char **ret_command, struct err *err);
	/* Optional: a command for /bin/sh that stands for a server that was restarted by hand, until that ends.  NULL: none runs. */
	const char *(*adopt)(struct agent *a);
	/* Optional: a number that changes as long as the recovery of the server makes progress. */
	uint64_t (*recovery_work)(struct agent *a);
	/* Optional: the last step of Start, when the server answers. */
	int (*finish_start)(struct agent *a, struct err *err);
	/* Optional: its drain tool (src/network/drain/README.md). */
	int (*drain)(struct agent *a, struct err *err);
	/* Optional: begins to stop a running server.  Returns the signal for all its processes.  Default: SIGTERM. */
	int (*begin_stop)(struct agent *a, int timeout_s);
	/* Optional: called each second while the server stops.  True: it has cut short a wait that the data does not need. */
	bool (*hurry_stop)(struct agent *a);
	/* Optional: releases what outlives the processes.  Also called if the server never ran. */
	int (*clean_up)(struct agent *a, struct err *err);
};

extern const struct server apache_server, dns_server, mariadb_server, nfs_server, nginx_server, postgresql_server, samba_server;

/* ---- agent.c: properties, files and commands.  Strings live as long as the agent. ---- */

const char *agent_text(struct agent *a, const char *format, ...) _printf_(2, 3);
const char *agent_quote(struct agent *a, const char *word);             /* as one word for /bin/sh */
/* An extension property as text; lists are joined by commas.  "": it is empty, or the type does not have it. */
const char *agent_property(struct agent *a, const char *name);
const char *agent_path(struct agent *a, const char *property, const char *file);        /* a file in the directory of a property */
const char *agent_program(struct agent *a, const char *name);           /* in Bin_dir; quoted */
const char *agent_as_user(struct agent *a, const char *program);        /* the same, run as the user of the property User */
const char *agent_user(struct agent *a);        /* the property User, by its name on this system */
const char *agent_hosts(struct agent *a);                               /* the host names, joined by commas */
const char *agent_listen_addresses(struct agent *a);                    /* their addresses, so that a server needs no name service */
int  agent_port(const struct agent *a);                                 /* the first of Port_list */
int  agent_load_addresses(struct agent *a, struct err *err);
bool agent_tag_runs(const struct agent *a, scds_pmf_type_t type);
bool agent_server_runs(const struct agent *a);
int  agent_need_program(struct agent *a, const char *name, struct err *err);
int  agent_need_file(struct agent *a, const char *property, const char *file, struct err *err);
/* Creates a directory for User if it is missing.  Servers expect that the init system has made theirs in /run. */
int  agent_make_user_dir(struct agent *a, const char *path, struct err *err);
/* Runs a command of /bin/sh.  *ret_output (may be NULL) is its stdout and stderr, also after a failure; err then has the same in one line. */
int  agent_run(struct agent *a, const char *command, const char **ret_output, struct err *err);
bool agent_recovery_advances(struct agent *a);                          /* since the last call */
void agent_set_status(struct agent *a, scha_rsstatus_t status, const char *text);
int64_t agent_now_ms(void);

/* ---- output.c: the file with the stdout and stderr of the server ---- */

/* Begins a new file, and keeps the last one. */
int  output_begin(struct agent *a, const char **ret_path, struct err *err);
/* The line that best explains why the server has ended; "": there is no output.  *ret_marked: it has one of the error_marks. */
const char *output_reason(struct agent *a, bool *ret_marked);
void output_limit(const struct agent *a);

/* ---- probe.c: each returns the worst result, and its reason in why.  end_ms: as of agent_now_ms(). ---- */

enum health probe_address(const struct agent *a, const scds_netaddr_t *address, int64_t end_ms, struct err *why);
enum health probe_server(const struct agent *a, int64_t end_ms, struct err *why);
enum health probe_pages(const struct agent *a, const struct strlist *uris, int64_t end_ms, struct err *why);
enum protocol_id probe_protocol(const struct server *server, const scds_port_t *port);

/* ---- listeners.c: the probe of a server that has no Port_list ---- */

enum health listeners_probe(const struct agent *a, int64_t end_ms, struct err *why);
bool listeners_have_answered(const struct agent *a);
void listeners_forget(const struct agent *a);

/* ---- nfs_addresses.c ---- */

int nfs_further_addresses(struct agent *a, const char **ret, struct err *err);  /* joined by commas */

/* ---- the methods: validate.c, service.c, monitor.c ---- */

int validate_node(struct agent *a, struct err *err);                    /* the checks that need no storage */
int validate_all(struct agent *a, struct err *err);
int service_start(struct agent *a, struct err *err);
int service_stop(struct agent *a, struct err *err);
/* If the server of the resource has ended and another one runs in its place, puts that under the process monitor. */
void service_adopt(struct agent *a, bool only_listening);
int monitor_start(struct agent *a, struct err *err);
int monitor_stop(struct agent *a, struct err *err);
int monitor_update(struct agent *a, struct err *err);
int monitor_run(struct agent *a, struct err *err);                      /* returns only after an error */

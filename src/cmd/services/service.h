/* The parts of "cluster service". */
#pragma once
#include "cmd/common/objects.h"
#include "core/rgm/service_parts.h"

#define OPT_PORT      '4'
#define OPT_RUN	      '6'
#define OPT_USER      'u'
#define OPT_DIR	      'd'
#define OPT_ENV_FILE  'e'
#define OPT_PROBE     'P'
#define OPT_RELOAD    'r'
#define OPT_DATA      'D'
#define OPT_DISK      'k'
#define OPT_LOCAL     'L'
#define OPT_CONTAINER 'c'
#define OPT_FILES     'f'
#define OPT_EXCLUDE   'x'
#define OPT_WITH      'w'
#define OPT_NEEDS     'N'
#define OPT_RESTART   'a'

int cluster_service_list(const struct cmdline *line);
int cluster_service_move(const struct cmdline *line);
int cluster_service_restart(const struct cmdline *line);
int cluster_service_set(const struct cmdline *line);
int cluster_service_status(const struct cmdline *line);
int cluster_service_sync(const struct cmdline *line);

/* add_run.c: takes the group offline if it is starting.  EXIT_OK, or the exit code after an error message. */
int service_end_start(const struct cmdline *line, const struct objects *objects, const char *group);

/* trial.c: refuses a new port or URL that the running service does not answer.  ports: its next
 * Port_list. */
int service_try_checks(const struct cmdline *line, const char *what, const struct objects *objects,
		       const struct resource_config *service, const char *ports);

/* ---- find.c.  What is not found is an empty record ---- */

bool resource_is_service(const struct objects *objects, const struct resource_config *resource);
bool service_has_joined(const struct objects *objects, const struct resource_config *resource);
const struct resource_config *service_part(const struct objects *objects, const char *service,
					   enum service_part part);
const struct resource_config *service_in_group(const struct objects *objects, const char *group,
					       enum service_part part);
/* Of another service in its group; NULL: there is none. */
const char *service_companion(const struct objects *objects, const struct resource_config *service);
/* Its own, or that of the service that it has joined. */
const struct resource_config *service_address(const struct objects *objects,
					      const struct resource_config *service);
/* EXIT_OK, or the exit code after an error message. */
int service_find(const struct cmdline *line, const char *what, const struct objects *objects,
		 const char *name, const struct resource_config **ret);

/* ---- move.c ---- */

/* Returns the exit code of the commands. */
int step_restart(const struct cmdline *line, const struct objects *objects,
		 const struct resource_config *service);

/* ---- container.c: the option --container ---- */

/* EXIT_OK, or the exit code after an error message. */
int service_container_check(const struct cmdline *line);
bool service_is_container(const struct resource_config *service);
void service_container_words(const struct cmdline *line, struct strlist *words);

/* ---- sync.c: the options --files and --exclude ---- */

/* Appends the properties to the words of a command for a group.  adding: to the values that the group has. */
void service_files_words(const struct cmdline *line, bool adding, struct strlist *words);
/* A new group must not get the files of an earlier one with its name. */
int service_forget_sync(const struct cmdline *line, const struct objects *objects, const char *group);

/* ---- copy.c: would the copy of --data miss anything? ---- */

/* Both return EXIT_OK, or the exit code after an error message. */
int service_check_before_copy(const struct cmdline *line, const char *what, const char *directory);
int service_check_copy(const struct cmdline *line, const char *what, const char *directory,
		       const char *device_group);

/* ---- program.c: how the program is run and checked ---- */

/* EXIT_OK, or the exit code after an error message. */
int service_program_check(const struct cmdline *line, const struct objects *objects, const char *type);
/* "80, 443/tcp" -> "80/tcp,443/tcp".  Without an address the ports are on all addresses of the node:
 * "80/tcp/0.0.0.0".  Caller frees. */
char *service_port_list(const struct cmdline *line, bool has_address);
/* Appends the properties to the words of "clresource create".  absent: a directory that the nodes do not have
 * yet, so what needs it is left out; NULL: none. */
void service_program_words(const struct cmdline *line, const char *absent, struct strlist *words);
/* Has the user given -p NAME=...? */
bool service_sets_property(const struct cmdline *line, const char *name);

/* ---- health.c: how its health is judged ---- */

/* Appends Outage_limit and the times of the probes to the words of a command.  given: its type. */
void service_health_words(const struct cmdline *line, const struct objects *objects, const char *given,
			  struct strlist *words);
/* Gives the type of a unit or an OCF agent the properties that an earlier release has not declared. */
int service_refresh_type(const struct cmdline *line, const struct objects *objects, const char *type);
/* EXIT_OK, or the exit code after an error message. */
int service_needs_check(const struct cmdline *line, const struct objects *objects, const char *what);
/* The resources, with commas.  Caller frees. */
char *service_needs(const struct resource_config *service);
/* Before the removal of a group. */
void service_warn_of_users(const struct cmdline *line, const struct objects *objects,
			   const struct group_config *group);
/* The value of Resource_dependencies: those of --needs, and those of `others` that it has not made.  Caller
 * frees. */
char *service_dependencies(const struct cmdline *line, const struct objects *objects, const char *others);

/* ---- data.c: the option --data ---- */

struct service_data {
	char *directory;    /* NULL: the service has no data */
	char *point;	    /* of the file system that has the directory */
	char *device_group; /* NULL: the file system needs none */
	char *nodes;	    /* that have the disks; NULL: all */
	char *disks;	    /* for a device group that is to be made; else NULL */
};
/* EXIT_OK, or the exit code after an error message.  Call service_data_done() in both cases. */
int service_data_plan(const struct cmdline *line, const struct objects *objects, struct service_data *ret);
void service_data_done(struct service_data *data);
/* These are steps, and return the exit code of their commands.  The first is no part of a batch. */
int step_device_group(const struct cmdline *line, const struct service_data *data);
int step_storage(const struct cmdline *line, const struct objects *objects, const struct service_data *data,
		 const char *group, const char *resource);
/* After the removal of a group: says where the files of its device group are. */
void service_data_tell_kept(const struct cmdline *line, const struct objects *objects, const char *group);

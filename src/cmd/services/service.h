/* The parts of "cluster service". */
#pragma once
#include "cmd/common/objects.h"
#include "cmd/services/plan.h"

#define OPT_PORT       '4'
#define OPT_RUN	       '6'
#define OPT_USER       'u'
#define OPT_DIR	       'd'
#define OPT_ENV_FILE   'e'
#define OPT_PROBE      'P'
#define OPT_RELOAD     'r'
#define OPT_DATA       'D'
#define OPT_DISK       'k'
#define OPT_SIZE       's'
#define OPT_LOCAL      'L'
#define OPT_CONTAINER  'c'
#define OPT_FILES      'f'
#define OPT_EXCLUDE    'x'
#define OPT_WITH       'w'
#define OPT_NEEDS      'N'
#define OPT_RESTART    'a'
#define OPT_STANDBY    'b'
#define OPT_NO_STANDBY 'o'

#define SERVICE_SET_OPTIONS "346cuderPDksLfxNRCHbonpaKB5"

int cluster_service_list(const struct cmdline *line);
int cluster_service_move(const struct cmdline *line);
int cluster_service_restart(const struct cmdline *line);
int cluster_service_set(const struct cmdline *line);
int cluster_service_start(const struct cmdline *line);
int cluster_service_stop(const struct cmdline *line);
int cluster_service_status(const struct cmdline *line);
int cluster_service_sync(const struct cmdline *line);

/* trial.c: refuses a new port or URL that the running service does not answer.  ports: its next
 * Port_list. */
int service_try_checks(const struct cmdline *line, const char *what, const struct objects *objects,
		       const struct resource_config *service, const char *ports);

/* ---- find.c.  What is not found is an empty record ---- */

bool resource_is_service(const struct resource_config *resource);
bool service_has_joined(const struct resource_config *resource);
const struct resource_config *service_part(const struct objects *objects, const char *service,
					   enum service_part part);
const struct resource_config *service_in_group(const struct objects *objects, const char *group,
					       enum service_part part);
/* Of another service in its group; NULL: there is none. */
const char *service_companion(const struct objects *objects, const struct resource_config *service);
/* Its own, or that of the service that it has joined. */
const struct resource_config *service_address(const struct objects *objects,
					      const struct resource_config *service);
/* The group of its address, if it has a hot standby; else NULL. */
const char *service_front(const struct objects *objects, const struct resource_config *service);
bool service_has_storage(const struct objects *objects, const char *group);
/* EXIT_OK, or the exit code after an error message. */
int service_find(const struct cmdline *line, const char *what, const struct objects *objects,
		 const char *name, const struct resource_config **ret);

/* ---- container.c: the option --container ---- */

/* EXIT_OK, or the exit code after an error message. */
int service_container_check(const struct cmdline *line);

/* ---- sync.c: the options --files and --exclude ---- */

/* A new group must not get the files of an earlier one with its name. */
int service_forget_sync(const struct cmdline *line, const char *group);
/* After --files, --exclude or --container: names what is not compared, and exclusions without a match. */
void service_review_files(const struct cmdline *line);

/* ---- copy.c: would the copy of --data miss anything? ---- */

/* Both return EXIT_OK, or the exit code after an error message. */
int service_check_before_copy(const struct cmdline *line, const char *what, const char *directory);
int service_check_copy(const struct cmdline *line, const char *what, const char *directory,
		       const char *device_group);

/* ---- program.c: how the program is run and checked ---- */

/* EXIT_OK, or the exit code after an error message. */
int service_program_check(const struct cmdline *line, const char *type);
/* plan_port_list() of --port. */
char *service_port_list(const struct cmdline *line, bool has_address);
/* Has the user given -p NAME=...? */
bool service_sets_property(const struct cmdline *line, const char *name);

/* ---- health.c: how its health is judged ---- */

bool service_can_limit_outage(const struct cmdline *line, const struct objects *objects, const char *given);
/* Gives the stored type of a unit or an OCF agent the properties that it lacks until the upgrade commit. */
int service_refresh_type(const struct cmdline *line, const struct objects *objects, const char *type);
/* EXIT_OK, or the exit code after an error message. */
int service_needs_check(const struct cmdline *line, const struct objects *objects, const char *what);
/* The resources, with commas.  Caller frees. */
char *service_needs(const struct resource_config *service);
/* Appends the resources that the values of --needs stand for. */
void service_needed(const struct objects *objects, const struct strlist *needs, struct strlist *ret);
/* Before the removal of a group. */
void service_warn_of_users(const struct cmdline *line, const struct objects *objects,
			   const struct group_config *group);

/* ---- data.c: the option --data ---- */

struct service_data {
	char *directory;	/* the first; NULL: the service has no data */
	char *all;		/* with the others, and commas */
	struct strlist further; /* those that the command copies to the file system of the first */
	char *point;		/* of the file systems that have the directories, with commas */
	char *device_group;	/* NULL: the file system needs none */
	char *nodes;		/* that have the disks; NULL: all */
	char *disks;		/* for a device group that is to be made; else NULL */
	char *size_mib;		/* of --size */
};
/* EXIT_OK, or the exit code after an error message.  Call service_data_done() in both cases. */
int service_data_plan(const struct cmdline *line, const struct objects *objects, struct service_data *ret);
/* The same for a service that has storage. */
int service_data_plan_more(const struct cmdline *line, const struct objects *objects,
			   const struct resource_config *storage, struct service_data *ret);
/* Refuses a node of -n that a volume of --size is not on. */
int service_data_check_nodes(const struct cmdline *line, const struct objects *objects, const char *what,
			     const struct resource_config *storage);
/* What --data without --disk would use.  False: no file system has the directory. */
bool service_data_find(const struct objects *objects, const char *directories, struct service_data *ret);
void service_data_done(struct service_data *data);
/* These are steps, and return the exit code of their commands.  The first is no part of a batch. */
int step_device_group(const struct cmdline *line, const struct service_data *data);
int step_storage(const struct cmdline *line, const struct objects *objects, const struct service_data *data,
		 const char *group, const char *resource);
/* After the removal of a group: says where the files of its device group are. */
void service_data_tell_kept(const struct cmdline *line, const struct objects *objects, const char *group);

/* ---- standby.c ---- */

/* For a service with a hot standby.  command: a Probe_command, or the value of --probe. */
void service_warn_of_probe(const struct cmdline *line, const char *command, const char *hosts);

/* ---- choice.c ---- */

/* It borrows from the line. */
struct service_choice service_choice_read(const struct cmdline *line);
/* The reverse: appends the name and the options. */
void service_choice_words(const struct service_choice *choice, struct strlist *words);
/* Those that all callers need.  beside: the service itself, or the one that it joins; NULL: neither exists.
 */
struct service_facts service_facts_read(const struct objects *objects, const struct service_choice *choice,
					const struct resource_config *beside,
					const struct service_data *data);
void service_facts_done(struct service_facts *facts);
/* Both return the exit code of the command that has failed, or 0.  The second empties the plan. */
int step_planned(const struct cmdline *line, const struct objects *objects, const struct planned *item);
int step_plan(const struct cmdline *line, const struct objects *objects, struct service_plan *plan);

/* ---- recipe.c ---- */

/* The commands "cluster service add" that give this group and its helper groups again, one on each line,
 * after the prefix.  "": none does.  Caller frees. */
char *service_recipe(const struct objects *objects, const json_t *tables, const char *group,
		     const char *prefix);

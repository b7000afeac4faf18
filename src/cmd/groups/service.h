/* The parts of "cluster service". */
#pragma once
#include "cmd/common/objects.h"

#define OPT_PORT     '4'
#define OPT_RUN	     '6'
#define OPT_USER     'u'
#define OPT_DIR	     'd'
#define OPT_ENV_FILE 'e'
#define OPT_PROBE    'P'
#define OPT_RELOAD   'r'
#define OPT_DATA     'D'
#define OPT_DISK     'k'
#define OPT_LOCAL    'L'

/* ---- service_program.c: how the program is run and checked ---- */

/* EXIT_OK, or the exit code after an error message. */
int service_program_check(const struct cmdline *line, const struct objects *objects, const char *type);
/* Appends the properties to the words of "clresource create".  absent: a directory that the nodes do not have
 * yet, so what needs it is left out; NULL: none. */
void service_program_words(const struct cmdline *line, const char *absent, struct strlist *words);
/* The same for Outage_limit, if a probe asks the service for an answer.  given: its type. */
void service_outage_words(const struct cmdline *line, const struct objects *objects, const char *given,
			  struct strlist *words);
/* Gives the type of a unit the properties that an earlier release has not declared. */
int service_refresh_unit_type(const struct cmdline *line, const struct objects *objects, const char *type);

/* ---- service_data.c: the option --data ---- */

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

/* Agent Builder: the settings of an agent (file rtconfig), and the files generated from them.  scdscreate, scdsconfig and scdsbuilder are thin
 * commands over this. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

enum setting {
	SET_VENDOR, SET_NAME, SET_VERSION, SET_LANG, SET_SCALABLE, SET_NETAWARE,
	SET_START, SET_START_TIMEOUT, SET_STOP, SET_STOP_TIMEOUT, SET_VALIDATE, SET_VALIDATE_TIMEOUT, SET_PROBE, SET_PROBE_TIMEOUT,
	SET_STOP_SIGNAL, SET_PORTS, SET_COUNT
};

struct agent {
	char *dir;                      /* WORKING-DIRECTORY/VENDORname */
	char *values[SET_COUNT];        /* never NULL after agent_init() or agent_load() */
};

void agent_init(struct agent *agent);           /* default values */
void agent_done(struct agent *agent);
/* -EINVAL: not a valid value; err says why. */
int agent_set(struct agent *agent, enum setting setting, const char *value, struct err *err);
const char *agent_key(enum setting setting);    /* its name in rtconfig */
bool agent_is(const struct agent *agent, enum setting setting, const char *value);

/* Checks the name, and sets agent->dir below the working directory. */
int agent_place(struct agent *agent, const char *working_dir, struct err *err);
/* Loads the only agent in a directory or below it.  -ENOENT: none; -EINVAL: several, or a damaged rtconfig. */
int agent_load(struct agent *agent, const char *dir, struct err *err);
/* Writes rtconfig and all files, and keeps the code between the markers.  Writes nothing if there is an error. */
int agent_write(const struct agent *agent, struct err *err);
/* Adds a file to the directory of the agent.  agent_write() never changes this file. */
int agent_add_file(const struct agent *agent, const char *path, const char *text, unsigned mode, struct err *err);
/* Full path below /opt of a program of the agent: "/opt/ACMEweb/bin/web_NAME".  Caller frees. */
char *agent_program(const struct agent *agent, const char *name);
/* Runs make and make pkg; their output goes to our own output. */
int agent_build(const struct agent *agent, struct err *err);

/* Converts a systemd unit into a start script and settings.  Settings that cannot be converted are added to notes with their line; those that would
 * change the service are errors.  name: of the file, without path. */
int agent_from_unit(struct agent *agent, const char *name, const char *text, struct buf *ret_run, struct buf *ret_stop,
		    struct strlist *notes, struct err *err);
/* The same for "podman run ..." or "docker run ...". */
int agent_from_container(struct agent *agent, const char *command, struct buf *ret_run, struct buf *ret_stop, struct strlist *notes,
			 struct err *err);
/* For a service: what follows "podman run", quoted, without the options that the cluster sets.  The caller frees the results in any case. */
struct container_line { struct buf arguments; char *image; int stop_s; struct strlist notes, written; };
int  container_arguments(const char *command, struct container_line *ret, struct err *err);
void container_line_done(struct container_line *line);  /* also after an error */
/* Splits a line like systemd and shells: blanks, "..", '..', \.  -EINVAL: missing closing quote. */
int words_split(const char *text, struct strlist *ret, struct err *err);

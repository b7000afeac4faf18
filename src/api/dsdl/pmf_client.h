/* Client functions for the process monitor of this node. */
#pragma once
#include "base/err.h"
#include "base/shapes/pmf.h"

/* json: a tag as the interface describes it (type Tag of org.parhelion.Pmf).  So a tag from pmf_list() can be started again.
 * -EEXIST: the tag exists already. */
int pmf_start_tag(const json_t *json, struct err *err);
/* Starts another program of the type of this method, unless the tag exists: the method x_start runs x_NAME.  pmfd restarts it without limit. */
struct method;
int pmf_start_program(const struct method *m, const char *tag, const char *name, struct err *err);
/* Stops the restarts of a tag and sends a signal.  signal 0: none; wait_ms 0: return at once, -1: no limit.
 * Returns 0 also if there is no such tag; -ETIMEDOUT: processes still run. */
int pmf_stop(const char *tag, int signal, int wait_ms, struct err *err);
/* pmf_stop() signals all processes of the tag; this one spares those below its level, as pmfadm does. */
int pmf_stop_monitored(const char *tag, int signal, int wait_ms, struct err *err);
/* Only sends the signal.  -ENOENT: no such tag; -ETIMEDOUT as above. */
int pmf_kill(const char *tag, int signal, int wait_ms, struct err *err);
/* All tags of this process's user whose names begin with prefix; the caller calls shape_free().  Tags of other users are left out, because
 * callers start listed tags again, with the rights of this process.  dead: include tags that have died since the resource was started and were
 * not restarted (state "dead"). */
int pmf_list(const char *prefix, bool dead, const struct pmf_status_reply **ret, struct err *err);
/* 1: the tag exists, 0: it does not. */
int pmf_query(const char *tag, struct err *err);
/* 1: the tag exists, but its command will not be restarted any more. */
int pmf_is_stopping(const char *tag, struct err *err);
/* Lets the method of a resource that is under way go on for at least timeout_ms from now. */
int pmf_extend_run(const char *rg, const char *rs, int64_t timeout_ms, struct err *err);

/* Events of a tag.  -ENOENT: it is gone already. */
struct vl_conn;
int pmf_watch(const char *tag, struct vl_conn **ret, struct err *err);
/* Call it when vl_conn_fd() is readable.  1: the tree has died; 0: another event; -EPIPE: pmfd has gone, so the state is unknown. */
int pmf_watch_died(struct vl_conn *watch);

char *pmf_tag_of(const char *rg, const char *rs, int instance, const char *ext);   /* "rg,rs,N.ext"; caller frees */

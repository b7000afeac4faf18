/* Data that outlives pmfd: a state file for each tag, and a socket on which the supervisor of the tag waits for the next pmfd.
 *
 * They are in /run/cluster/pmf, which only root can read: ID.json, written whenever the state of the tag changes, and ID.sock.  A reboot
 * removes them, and also ends the supervisors. */
#pragma once
#include <jansson.h>
#include <stddef.h>

#include "base/err.h"

#define KEEP_DIR "/run/cluster/pmf"
#define KEEP_ID_LEN 16
#define KEEP_VERSION 1          /* member "version" of each file; a file without it has version 1 */

int  keep_setup(struct err *err);                       /* negative errno */
void keep_id(char id[KEEP_ID_LEN + 1]);                 /* makes a new id */
/* Make the listening socket of a supervisor, and connect to it.  Return a descriptor or a negative errno. */
int  keep_listen(const char *id);
int  keep_connect(const char *id);
/* Takes over state.  Errors are only logged: the tag continues, but the next pmfd may not know its latest state. */
void keep_write(const char *id, json_t *state);
/* The caller decrefs.  -ENOENT: missing; -EBADMSG: damaged; -EPROTONOSUPPORT: another version. */
int  keep_read(const char *id, json_t **ret, struct err *err);
void keep_remove(const char *id);
/* The ids of all tags; caller frees with strlist_done(). */
struct strlist;
void keep_list(struct strlist *ids);

/* The store for secrets: a directory on each node that only root can read, with a file for each fence
 * password.
 *
 * The configuration has only the path of such a file.  Its name is random, and its content never changes.  So
 * a node that lacks a file can take it from any other node.  It asks the pmfd there (pmf_wire.h), and the
 * answer is encrypted with the key of the cluster.  These functions wait for the disk or the network. */
#pragma once
#include "base/buf.h"
#include "base/json.h"
#include "base/pmf_wire.h"

#define SECRET_STORE	"/etc/cluster/secrets"
#define SECRET_QUESTION "secret 1" /* the member "owner" of a question for a secret, with the version */

bool secret_store_has_path(const char *path);
/* Appends the files of the store that the values of a table name, each once. */
void secret_store_paths(const json_t *table, struct strlist *ret);
int secret_store_read(const char *path, char **ret_secret, struct err *err);
/* Returns the path of the file with this secret, which is written if there is none.  Caller frees. */
int secret_store_put(const char *secret, char **ret_path, struct err *err);
/* A dry run stores a stand-in, which has only the form of the secret. */
void secret_make_stand_in(char *secret);
bool secret_is_stand_in(const char *secret); /* may be NULL */

/* What pmfd answers; secret NULL: this node does not have it.  Caller decrefs. */
json_t *secret_store_answer(const struct pmf_question *question, const struct pmf_key *key,
			    const char *secret);
/* Asks another node.  -ENODATA: it does not have the file.  -EPROTONOSUPPORT: its release has no store. */
int secret_store_ask(const char *host, const char *path, char **ret_secret, struct err *err);
/* The same, and writes the file on this node. */
int secret_store_fetch(const char *host, const char *path, struct err *err);

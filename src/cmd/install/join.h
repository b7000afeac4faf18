/* The data that turns a machine into a node: the infrastructure table, the name of the node, the key of the interconnect.  Read from the description
 * of a new cluster, or from the join description that "clnode add" writes for an existing one. */
#pragma once
#include "base/shapes/install.h"
#include "cmd/common/options.h"

#define AUTHKEY_BYTES 128
#define AUTHKEY_FILE  "/etc/corosync/authkey"

struct share {
	json_t  *table;                 /* infrastructure */
	uint64_t generation;
	char    *name;                  /* of this node */
	unsigned id;
	json_t  *description;           /* as it was read from a file */
	bool     has_key;               /* false: no key exists yet */
	unsigned char key[AUTHKEY_BYTES];
};

/* node NULL: the node with the name of this host.  A negative errno comes with a message.  Call share_done() in any case. */
int  share_read(const char *file, const char *node, struct share *ret, struct err *err);
/* The join description of this node, with the key; caller decrefs.  share_from_join() reads it, as share_read() does. */
json_t *share_to_json(const struct share *share, const char *node);
int  share_from_join(const struct join_description *join, struct share *ret, struct err *err);
/* Reads the key of this machine into the share. */
int  share_read_key(struct share *share, struct err *err);
void share_done(struct share *share);
int   key_from_hex(const char *hex, unsigned char key[AUTHKEY_BYTES], struct err *err);
char *key_to_hex(const unsigned char key[AUTHKEY_BYTES]);       /* caller frees */

/* After a node was added: writes its join description, and prints the steps on its machine.  Returns 0 with a warning if the key cannot be read,
 * because the node is added. */
int join_describe(const struct cmdline *line, const char *name);
/* Says which groups may run on a node that was just added.  Returns the exit code. */
int join_tell_groups(const struct cmdline *line, const char *name);

/* Secrets are in files that only root can read, never in the configuration, which every role can read.  Properties contain the path. */
#pragma once
#include "base/err.h"
#include "base/json.h"

#define SECRET_HIDDEN "(hidden)"        /* shown instead of a secret that an old configuration contains */
#define OUTPUT_HIDDEN "(hidden: this needs the group cluster-read)"     /* for a user without a role */
#define SECRET_LINE_MAX 4096            /* bytes of the first line of a file; a longer one is refused */
#define SECRET_FILE_MAX (256 * 1024)    /* bytes of a file; a larger one is refused */
/* A format for the name of the refused property, and that of the right one without "_file". */
#define SECRET_ADVICE "%s is a secret, and all roles can read the configuration: write it into a file that only root can read, " \
		      "the same on every node, and set %s_file=FILE"

/* Is this parameter of a fence agent or a device a secret?  Never ask this for properties of resources: a type declares a secret by a
 * property for its file.  True for "fence.1.passwd"; false for "fence.1.passwd_file", which is a path. */
bool secret_is_name(const char *key);
/* Does the name contain a word such as "passw" or "token", whatever it ends with? */
bool secret_has_word(const char *name);
/* secret_is_name(), but only for a parameter of a fence agent: "fence.1.passwd", "cluster.nodes.2.fence.1.passwd". */
bool secret_is_of_fence(const char *key);
/* Where the first secret of a command line begins, behind its "="; NULL: it has none. */
const char *secret_in_command(const char *cmd);
/* The same for a parameter of an OCF agent.  Only the end of the name counts: "check_passwd_use_empty" is a switch. */
bool secret_is_ocf_parameter(const char *name);
/* Replaces all secrets in an object, at any depth, also NAME=SECRET in the text of a command. */
void secret_hide(json_t *o);
/* -EPERM: these properties contain a secret, and err says where to put it instead.  An empty value (which removes the property) and
 * SECRET_HIDDEN are allowed. */
int  secret_refuse(const json_t *props, struct err *err);
/* Checks that this is a regular file of root or of the caller, and that no other user can read it.  -EPERM, -EINVAL. */
int  secret_file_check(int fd, const char *path, struct err *err);
/* The first line of such a file; caller frees.  Never blocks: a pipe or a device is refused. */
int  secret_file_read(const char *path, char **ret_line, struct err *err);
/* The same without allocating memory. */
int  secret_file_line(const char *path, char ret_line[static SECRET_LINE_MAX + 2], struct err *err);
/* Why the line of such a file may be more than the secret that its author meant; NULL: no reason. */
const char *secret_doubt(const char *line);

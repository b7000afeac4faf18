/* The extended attributes of a file, as a JSON object.  An ACL is a text with the names of its users and
 * groups, because their ids may differ between nodes.  Other values are in base64. */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "base/json.h"

/* Adds them to ret.  ret_own gets the names of those that cannot go to another node, such as the label of
 * SELinux.  0, or a negative errno. */
int attributes_read(int fd, json_t *ret, struct strlist *ret_own);
/* Gives the file exactly these, beside those that belong to the node.  path: for the message. */
int attributes_write(int fd, const json_t *attributes, const char *path, struct err *err);
/* A file that replaces another one keeps its label of SELinux. */
void attributes_keep_label(int old_fd, int new_fd);

char *base64_text(const void *bytes, size_t length); /* caller frees */
int base64_bytes(const char *text, struct buf *ret, struct err *err);

/* Converts names and types of quorum devices between the commands and the cluster. */
#pragma once
#include <jansson.h>

#include "cmd/common/view.h"

/* For who has none. */
#define QUORUM_ADD_SERVER  "clquorum add -t quorum_server -p qshost=HOST -p secret_file=/etc/scqsd/secret NAME"
#define QUORUM_ADD_DISK    "clquorum add -p path=DEVICE NAME"
#define QUORUM_ADD_EXAMPLE QUORUM_ADD_SERVER ", or for a shared disk " QUORUM_ADD_DISK

/* Converts the type of the command line.  -EINVAL: unknown type; -ENOTSUP: not built yet. */
int quorum_type_read(const char *given, const char **ret, struct err *err);
/* The documented type, which is the same for all disks. */
const char *quorum_type_documented(const char *type);
/* "d4" -> "d4", "/dev/disk/by-id/x" -> "x"; caller frees. */
char *quorum_device_name(const char *given);
/* Converts the properties: qshost becomes host, and a disk without a path gets one: the given path, or the DID device for a name like "d4". */
void quorum_device_props(const char *given, const char *type, json_t *props);
/* Runs the request "quorum_add" (taken).  A fenced disk gets the type scsi3, so it keeps its data and its fencing.  Returns the exit code. */
int quorum_device_add(const struct cmdline *line, json_t *request, const char *what);

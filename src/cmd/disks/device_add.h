/* Adds quorum devices (clquorum add) and shared disks (cldevice add). */
#pragma once
#include "base/err.h"
#include "cmd/common/view.h"

struct device_kind {
	const char *what;                       /* "disk" */
	const char *op;                         /* name of the request: "disk_add" */
	const char *default_type;
	/* Converts the type of -t, as quorum_type_read(). */
	int (*read_type)(const char *given, const char **ret, struct err *err);
	/* Completes the properties from the operand, which may be a path. */
	void (*complete)(const char *given, const char *type, json_t *props);
	/* Why a device cannot have this name; NULL: it can. */
	const char *(*taken)(const struct view *view, const char *name);
};

/* Adds the devices that the operands name, with -t, -p, -n and -F.  Returns the exit code of the first failure. */
int device_add(const struct cmdline *line, const struct device_kind *kind);

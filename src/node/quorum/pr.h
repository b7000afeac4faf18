/* Quorum by SCSI-3 persistent reservations, independent of the transport.  All I/O goes through the transport. */
#pragma once
#include "node/quorum/device.h"

#define PR_DATA_MAX 8192                /* room for 1023 keys */

/* One command and its result. */
struct pr_command {
	uint8_t  cdb[10];
	bool     out;                   /* true: the data is sent to the device; false: read from it */
	uint8_t *data;
	size_t   len;                   /* of data */
	/* Set by the transport when it returns 0: */
	uint8_t  status;                /* SCSI status */
	uint8_t  sense_key, asc, ascq;  /* with CHECK CONDITION */
	size_t   got;                   /* bytes received */
};

/* 0: the device has answered, with any status.  Negative: it has not answered, err says why.  Then the command has no effect later, or at
 * most until the transport connects again. */
typedef int (*pr_transport_fn)(void *ctx, struct pr_command *command, struct err *err);

/* Commands of group 0 have 6 bytes. */
static inline uint8_t pr_cdb_bytes(const struct pr_command *c) { return c->cdb[0] < 0x20 ? 6 : 10; }

struct pr_device {
	const struct quorum_cluster *cluster;
	const char                  *name;      /* for errors */
	pr_transport_fn              command;
	void                        *ctx;
	int                        (*reset)(void *ctx, struct err *err);        /* of the logical unit; only for reserve.h */
};

/* Repeats the command while the device is busy or reports a unit attention. */
int pr_send(const struct pr_device *device, struct pr_command *command, struct err *err);
/* Sets err for a command that has ended with a bad status.  -EOPNOTSUPP: the device does not know it. */
int pr_refused(const struct pr_device *device, const struct pr_command *command, const char *what, struct err *err);
/* The number of keys on the device, of any cluster. */
int pr_count_keys(const struct pr_device *device, struct err *err);

/* Fails when the transport fails.  It may be repeated, with the same result. */
void pr_run(const struct pr_device *device, const struct quorum_request *request, struct quorum_answer *ret);
/* If the key of this node is on the device, makes it valid for this path, too.  Other paths keep it, and a key that was removed never comes back.
 * -EACCES: the key is not there, or another node takes the device at this moment. */
int pr_add_path(const struct pr_device *device, struct err *err);

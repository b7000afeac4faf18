/* Compares the tables of the primary with those of its replicas.  compare.c has the design.
 * Functions that return int: 0, or a negative errno with the reason in err. */
#pragma once
#include "databases/instance/database.h"

#define COMPARE_LOCK_MS	 200 /* a statement waits so long for a lock, and writers wait behind it */
#define COMPARE_LEASE_S	 3   /* the server ends a hold whose owner is silent so long */
#define COMPARE_REPLAY_S 10  /* a replica gets so long to apply the log up to a mark */

struct table {
	char *name;	      /* the same on all nodes, and unique in its database */
	char *schema, *bare;  /* its parts, without quotes */
	const char *left_out; /* why it cannot be compared; NULL: it can */
	bool snapshots;	      /* a transaction sees it as it was at its begin */
	bool versioned;	      /* it has a history */
	uint64_t bytes;
};
struct tables {
	struct table *v;
	size_t n;
};
struct table *tables_add(struct tables *tables, const char *name, const char *schema, const char *bare);

/* Does not depend on the order of the rows. */
struct digest {
	uint64_t sum[2], rows;
};
void digest_add_row(struct digest *digest, const char *bytes, size_t len);

/* Two sessions with the server of this node: the reader and the holder.  All their locks end with them. */
struct table_reader {
	/* Those of the server, which need a session each; or only "". */
	int (*databases)(struct instance *in, struct strlist *ret, struct err *err);
	void (*use)(const char *database); /* ends the sessions; borrowed; NULL at the end */
	int (*list)(struct instance *in, const char *only /* or NULL */, struct tables *ret, struct err *err);

	/* On the primary: a place in the log behind all commits so far.  Caller frees. */
	int (*mark)(struct instance *in, char **ret, struct err *err);
	/* On a replica.  Then a new snapshot has those commits.  -ETIMEDOUT after COMPARE_REPLAY_S. */
	int (*await_mark)(struct instance *in, const char *mark, struct err *err);
	/* How much log this server has written or applied.  It covers each commit that can be seen here. */
	int (*progress)(struct instance *in, uint64_t *ret, struct err *err);

	/* On the primary: no commit changes the table until release().  Without a table, it only keeps the
	 * server from removing old rows that the replicas still read. */
	int (*hold)(struct instance *in, const struct table *table, struct err *err);
	bool (*release)(struct instance *in); /* false: the hold had ended before */

	/* Takes a snapshot, and keeps the definition of the table from changing until close(). */
	int (*open)(struct instance *in, const struct table *table, struct err *err);
	int (*read)(struct instance *in, const struct table *table, struct digest *ret, struct err *err);
	void (*close)(struct instance *in);
};

/* The tool "compare": reads the property Input, and prints JSON. */
int compare_run(struct instance *in, struct err *err);

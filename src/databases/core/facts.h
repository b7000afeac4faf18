/* What an engine tells the keeper about its data and its server. */
#pragma once
#include <sys/types.h>

#include "databases/core/anchor.h"
#include "databases/core/report.h"
#include "databases/core/streams.h"
#include "databases/core/waited_set.h"

#define PEER (NODE_ID_MAX + 1) /* in place of a node: the server that a standby leader follows */

/* The end of the log of an instance.  Of two positions with the same `major`, the lower one is a part of the
 * higher one.  A later term writes a higher `major`.  `minor` rises with the log, also from term to term. */
struct log_position {
	uint64_t major, minor;
	char text[96]; /* for people */
	bool differs;  /* the data have writes that are not in that log, so an equal node should win */
};

/* The data directory, whether the server runs or not. */
struct data_facts {
	bool exists;	   /* the directory is not empty */
	char identity[64]; /* the same in all copies of a database; "": there is none */
	uint64_t progress; /* never falls, unless older files are put back; it is on the disk */
	bool is_backup;
	bool is_foreign; /* its last server was not one of a cluster */
};

/* What a node knows about its data beyond a reboot.  It is not in the data directory, which a backup
 * replaces. */
struct memory {
	enum { DATA_BROKEN, DATA_BEHIND, DATA_COMPLETE } state; /* only complete data count in elections */
	char identity[64];
	uint64_t progress;
	int64_t major_offset;	 /* `major` of a term, less that term */
	int64_t promotion;	 /* the id of the property Promotion for which that was learnt */
	uint64_t promoted_major; /* of the last promotion that this node has begun */
	bool unchecked;		 /* the log may end with commits of this node that nobody has acknowledged */
	bool creating;		 /* the directory was empty, so whatever it has comes from JOB_CREATE */
	bool was_complete;	 /* broken only by a copy that leaves the data alone until its end */
};

/* What a check of a running server has found.  An empty text: nothing.  Each becomes a value of the instance.
 * There is no padding, because the probe compares the bytes. */
#define FINDING_BYTES 512
struct findings {
	/* Why this replica could not answer in an election or take over; it then leaves the record.  Of a
	 * primary: why no replica could. */
	char obstacle[FINDING_BYTES];
	char problem[FINDING_BYTES]; /* anything else that a person should know, with its cure */
	char lacks[FINDING_BYTES];   /* the libraries that the data name, and this node does not have */
	/* Of a primary, and worded to follow "it would lose": */
	char left_behind[FINDING_BYTES]; /* what the log does not carry, so that even a switch loses it */
	char at_risk[FINDING_BYTES];	 /* what only a failure may lose */
	bool restart_keeps;		 /* a restart on the same node keeps what would be left behind */
	bool refuses_writes;		 /* `problem` says why */
	uint8_t loses;			 /* what is left behind, as bits of enum stays */
	char peer_hosts[FINDING_BYTES];	 /* as a follower names them, while the property Peer is empty */
	char access[17]; /* a digest of the access rules, which should be equal on all nodes */
};
/* Appends to a text of the findings.  What does not fit is cut. */
void finding_add(char finding[static FINDING_BYTES], const char *fmt, ...) _printf_(2, 3);

/* What a standby leader offers to its peer in a handover. */
struct offer {
	int64_t ticket;	       /* of the follower that may take it; 0: there is none */
	uint64_t major, minor; /* no acknowledged commit is beyond this position */
	uint64_t next_major;   /* no node of the cluster has used it, or a higher one */
};

/* As the primary sees them. */
struct replicas {
	uint64_t major, flushed; /* its own log */
	uint64_t boundary;	 /* the end of its last whole entry, which may not be flushed yet */
	nodeset streaming;	 /* complete, and able to acknowledge */
	uint64_t has[NODE_ID_MAX + 1];
	uint64_t risks;	    /* changes with the subscriptions that could lose commits */
	bool waits_as_told; /* false: somebody has changed that setting, and it is being put back */
};

/* As a replica sees its primary. */
struct upstream {
	bool ready, streaming; /* it answers clients; it gets the log */
	bool connecting;       /* its login to the primary, or its disk, is slow but has not failed */
	bool is_rerouted;      /* the way to the primary has changed since it began to follow */
	pid_t receiver;	       /* another one is another connection; 0: unknown */
	uint64_t major, flushed;
	uint64_t received, applied; /* in the unit of `minor`; also while it is not streaming */
	uint64_t lag;		    /* bytes that it has not applied */
};

enum fit { FIT_FOLLOWS, FIT_DIVERGED, FIT_DIVERGED_FAR, FIT_TOO_OLD };
struct comparison {
	enum fit fit; /* DIVERGED: a rewind may help; DIVERGED_FAR, TOO_OLD: only a new copy does */
	struct log_position primary, own;
	uint64_t fork;	   /* `minor` of the last common position */
	char identity[64]; /* of the database of the primary */
	struct offer offer;
};

/* Child processes; exit status 0 means success.  KEEP saves the diverged part of the log. */
enum job { JOB_NONE, JOB_CREATE, JOB_KEEP, JOB_UPGRADE, JOB_REWIND, JOB_COPY };

/* A data directory, whether it is in use or spare. */
struct copy_facts {
	int64_t version;   /* 0: there are no data */
	char identity[64]; /* "": no server could start with it */
	int64_t checkpoint;
	bool shut_down; /* cleanly, as a primary */
	bool disabled;	/* by a conversion, whose result shares its files */
};

enum upgrade_job {
	UPGRADE_CONVERT, /* makes spare data of the new version from the data of the stopped primary */
	UPGRADE_ENABLE,	 /* makes the data usable again, after a conversion that was not used */
	UPGRADE_SEED,	/* makes spare data from the tables of this replica and the catalogs of the primary */
	UPGRADE_VACATE, /* makes spare data that have only this node's own files, and so need a copy */
	UPGRADE_DROP,	/* deletes the spare data */
};

/* Who may connect to a server. */
enum access {
	ACCESS_NOBODY,
	ACCESS_OWNER, /* root and the user of the database, on this node.  The port is closed, so clients try
			 their next host */
	ACCESS_READERS,
	ACCESS_WRITERS,
};

/* What the keeper must know of an engine. */
struct engine_traits {
	bool counts_transactions; /* `minor` does, not bytes; so Validate must refuse Durability=ASYNC */
	bool counts_acks;	  /* a commit can wait for more than one replica */
	bool asks_for_position;	  /* only a server that has finished its start knows the position */
	bool copies_beside; /* during a copy from a peer, the old data are whole while their data_facts are
			       the same */
};

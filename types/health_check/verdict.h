/* The status code for a health check.  The paths mean what they mean for Patroni.  Pure. */
#pragma once
#include <stdint.h>

/* About one resource on this node.  All false: nothing is known.  A service that runs counts as a primary. */
struct facts {
	int64_t at_ms, until_ms; /* CLOCK_BOOTTIME: when clusterd was asked, and when the lease ends */
	bool is_member;		 /* clusterd has answered, and the node has a lease */
	bool runs, is_primary;
	bool is_leaving;     /* it is the primary still, but its group drains or stops here */
	bool leads;	     /* it is the standby leader of a database that follows another one */
	bool is_replica;     /* it follows a primary, and is not sick */
	bool serves_readers; /* the cluster would send it readers */
	bool is_in_quorum;   /* commits may wait for it */
	bool is_synchronous; /* each commit does */
	uint64_t lag_bytes;
};

struct check {
	const char *path;
	const char *lag;    /* the parameter, such as "16MB"; NULL: none */
	bool has_tag;	    /* a parameter tag_NAME; nodes have no tags */
	bool tells_leaving; /* the parameter leaving=404 */
};

enum { STATUS_OK = 200, STATUS_NOT_FOUND = 404, STATUS_UNAVAILABLE = 503 };

unsigned check_status(const struct check *check, const struct facts *facts);

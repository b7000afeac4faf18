/* How long the members wait for a silent node: as long as its takeover would cost.  README.md has the
 * reasons.  Pure.  Times count from the last beat of the node. */
#pragma once
#include <stddef.h>
#include <stdint.h>

enum patience_cause {
	PATIENCE_IDLE,	   /* the node runs nothing that would move */
	PATIENCE_HOLDS_UP, /* other nodes stand still while it is silent */
	PATIENCE_START,
	PATIENCE_SESSIONS,
	PATIENCE_REBOOT,
	PATIENCE_DEADLINE, /* the group waits for heartbeat_timeout anyway */
	PATIENCE_LIMIT,	   /* Max_patience of the group */
	PATIENCE_CAUSE_COUNT
};
extern const char *const patience_cause_names[PATIENCE_CAUSE_COUNT];

struct patience_node {
	uint32_t max_ms;       /* max_patience; 0: no patience at all */
	uint32_t heartbeat_ms; /* 0: nodes do not park */
	bool machines_pause;
	bool has_fence_agent, fencing_required;
};

enum patience_role {
	ROLE_MOVES,   /* a takeover would start it elsewhere */
	ROLE_SPARE,   /* other instances serve meanwhile, as with a replica */
	ROLE_HOLDS_UP /* a share of a scalable service, or a mount of a cluster file system */
};

struct patience_group {
	const char *name;
	enum patience_role role;
	uint32_t start_ms, limit_ms;
	bool is_primary, has_sessions, has_fenced_disk, has_unfenced_data;
};

struct patience {
	uint32_t ms;
	enum patience_cause cause;
	const char *group; /* the one that counts most; NULL: none */
};

struct patience patience_of(const struct patience_node *node, const struct patience_group *groups, size_t n);

/* Limits how much of a server each local user may take: connections, time of the event loop, memory.  Pure: no socket, no clock.
 * Root is the cluster itself (daemons, agents, methods).  It has its own limit of connections, and no limit of time and memory. */
#pragma once
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define QUOTA_ROOT_CLIENTS  4096                /* connections of root; above this limit and the next two, connections are refused */
#define QUOTA_CLIENTS       512                 /* connections of all other users together */
#define QUOTA_USER_CLIENTS  64                  /* connections of one other user */
#define QUOTA_USER_BYTES    (4u << 20)          /* unread answers of one other user; the next request waits until the user has read some */
#define QUOTA_USER_SHARE    10                  /* one other user gets at most 1/10 of the time of the loop, */
#define QUOTA_SHARE         3                   /* and all users except root together 1/3; above that, requests wait */
#define QUOTA_BURST_NS      5000000u            /* time that a user can use at once, so that a single command never waits */

#define QUOTA_CROWD ((uid_t)-2)                 /* not a real user: the time for accepting and refusing connections counts as its time */

struct quota;
struct quota_user;                              /* one for all connections of a user; owned by the quota */

struct quota *quota_new(void);
struct quota *quota_free(struct quota *quota);  /* all connections must have ended before; returns NULL */

/* Call it for a new connection.  NULL: the user, or all users together, have too many already. */
struct quota_user *quota_enter(struct quota *quota, uid_t uid, uint64_t now_ns);
/* Call it when a connection ends.  The quota still remembers the used time, so a new connection does not reset it. */
void quota_leave(struct quota_user *user);

/* Charges the user for time that the loop has worked for this user. */
void quota_spend(struct quota_user *user, uint64_t now_ns, uint64_t spent_ns);
/* How long the next request of this user has to wait; 0: it may be handled now. */
uint64_t quota_wait_ns(const struct quota_user *user, uint64_t now_ns);

/* Adds to the unread bytes of the user; negative: subtracts. */
void quota_hold(struct quota_user *user, ssize_t bytes);
bool quota_is_full(const struct quota_user *user);

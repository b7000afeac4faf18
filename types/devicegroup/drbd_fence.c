/* drbd_fence: DRBD asks whether the other node is dead, because the connection to it is lost.
 *
 * On a primary, DRBD holds back all writes meanwhile, and asks only once for each loss of the connection.  So the answer waits until the node is
 * dead or the connection is back, however long that takes.  A node that wants to become primary gets its answer at once: DRBD cannot connect before
 * it has the answer.
 *
 * Exit status, as DRBD defines it: 7: the node is dead; 1: not known. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/log.h"
#include "base/program.h"
#include "api/lib/ask.h"

#define PEER_IS_DEAD 7
/* The cluster has no event for a program that waits for the death of a node. */
#define LOOK_MS      50
#define LOOKS_SOON   1800               /* 90 s, longer than the longest takeover_time */
#define LOOK_LATE_MS 1000               /* between the looks after that */
#define LOOKS_A_TEST 20                 /* looks for each test whether the connection is back */

/* DRBD passes host names, which may be longer than the node names. */
static bool is_peer(const char *node, const char *peers)
{
	size_t n = strlen(node);

	for (const char *at = strstr(peers, node); at; at = strstr(at + 1, node))
		if ((at == peers || at[-1] == ' ') && (at[n] == '\0' || at[n] == ' ' || at[n] == '.'))
			return true;
	return false;
}

/* 1: dead; 0: not yet; -ENOENT: there is no such node. */
static int look(const char *peers)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, NULL) != SCHA_ERR_NOERR)
		return 0;
	FOR_ALL(node, status->nodes)
		if (is_peer(node->name, peers))
			return streq(node->state, "DOWN") && status->ready;
	return -ENOENT;
}

/* This node is primary, and still has no connection.  DRBD 8.4 prints "Primary/Unknown", DRBD 9 only "Primary". */
static bool holds_back_writes(const char *resource)
{
	_cleanup_free_ char *role = NULL, *disks = NULL;

	return program_do((const char *[]) { "drbdadm", "role", resource, NULL }, &role, NULL) == 0 && strncmp(role, "Primary", 7) == 0 &&
	       program_do((const char *[]) { "drbdadm", "dstate", resource, NULL }, &disks, NULL) == 0 && strstr(disks, "/DUnknown");
}

/* As look(), but 0 means that nobody waits for the answer any more. */
static int wait_for_death(const char *peers, const char *resource)
{
	int dead;

	for (int n = 0; (dead = look(peers)) == 0 && (n % LOOKS_A_TEST || holds_back_writes(resource)); n++) {
		if (n == LOOKS_SOON)
			log_err("DRBD resource %s holds back its writes: it has no connection to %s, which is not dead.  Repair the connection",
				resource, peers);
		(void)poll(NULL, 0, n < LOOKS_SOON ? LOOK_MS : LOOK_LATE_MS);
	}
	return dead;
}

/* DRBD 9 gives the number of the other node, and a variable with the name for each number. */
static const char *find_peers(void)
{
	const char *id = getenv("DRBD_PEER_NODE_ID");
	_cleanup_free_ char *variable = id ? xasprintf("DRBD_NODE_ID_%s", id) : xstrdup("DRBD_PEERS");

	return getenv(variable);
}

int main(void)
{
	const char *peers = find_peers(), *resource = getenv("DRBD_RESOURCE");
	int dead;

	log_open("Cluster.drbd");
	if (!peers || !*peers || !resource) {
		log_err("drbd_fence is started by DRBD, with the resource and the other node in its environment");
		return 1;
	}
	dead = wait_for_death(peers, resource);
	if (dead == 1)
		log_notice("DRBD resource %s goes on alone: the cluster says that %s is dead", resource, peers);
	else
		log_err("DRBD resource %s does not go on alone: %s is %s", resource, peers,
			dead < 0 ? "no node of this cluster" : "not known to be dead");
	return dead == 1 ? PEER_IS_DEAD : 1;
}

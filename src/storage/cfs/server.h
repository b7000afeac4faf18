/* The server of one cluster file system, without its disk and its network.  Pure.
 *
 *     GATHER ── every member has told what it holds ──> SETTLE ── their writes are repeated ──> OPEN ── server_drain() ──> DRAIN
 *
 * The caller carries out the items of the output in order.  Those for the disk:
 *
 * - CFS_READ, CFS_LOOK, CFS_SYNC and CFS_LOG at any time, also in parallel.
 * - All others one after the other, in the order in which they come.
 *
 * Each result goes to server_disk() with the tag of its item, the results of the second group in order.  An error of CFS_SYNC or CFS_LOG is not a
 * result: then nobody knows what is on the disk, and the server must end, so that another one starts from the disk.
 *
 * The result of a successful write or create with `delegate` has that flag, too, if further writes will probably succeed.  The results of a create
 * and of a lookup name the file. */
#pragma once
#include "storage/cfs/answers.h"

struct server;

enum server_state { SERVER_GATHER, SERVER_SETTLE, SERVER_OPEN, SERVER_DRAIN, SERVER_STATE_COUNT };
extern const char *const server_state_names[SERVER_STATE_COUNT];

/* epoch: rises with each server of this file system.  members: the nodes that may hold something.  answers: from the disk; taken. */
struct server *server_new(uint32_t epoch, nodeset members, struct answers *answers);
struct server *server_free(struct server *server);
/* Before the first event: an unlinked file whose data is still on the disk. */
void server_add_orphan(struct server *server, uint64_t file);

/* The members of the cluster.  A node that has restarted must be missing once. */
void server_members(struct server *server, nodeset members, struct cfs_output *out);
void server_receive(struct server *server, uint32_t node, const struct cfs_message *message, struct cfs_output *out);
void server_disk(struct server *server, uint64_t tag, const struct cfs_message *result, struct cfs_output *out);
/* Call it once a second.  A program that has just looked up a name must still find its file, even if another node has replaced that since.  So an
 * orphan whose result has `keep` stays until the second call. */
void server_tick(struct server *server, struct cfs_output *out);

/* Before a switch or an unmount: get the early writes of all nodes, finish what has begun, and write everything to the disk.  New requests are then
 * ignored; the nodes send them to the next server. */
void server_drain(struct server *server, struct cfs_output *out);
bool server_is_drained(const struct server *server);    /* the disk has no job left, and may be unmounted */

enum server_state server_state(const struct server *server);
nodeset server_missing(const struct server *server);    /* in SERVER_GATHER: the nodes that have not told everything */
/* Locks that a node says it holds, although another node has said so before.  More than 0 is an error in this software. */
size_t server_lost_locks(const struct server *server);
/* Asserts invariants 1, 2, 5 and 7 of server.c; tests/sim-cfs checks the others by what programs see.  It is slow, and for tests. */
void server_check(const struct server *server);

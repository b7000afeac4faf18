/* Which data is only in memory, and when it must go to the disk.  Pure.
 *
 * A node keeps a copy of each of its writes until the server says that it is on the disk.  So an answered write survives the death of the
 * server, but not the death of both.  This is what a local file system promises, too, but there all readers die with the machine.  Here a reader
 * on another node goes on.  It must never see data that is gone later.  Hence the rule:
 *
 *     Before a node sees data of another node, that data is on the disk, and all nodes that have written to the file know it.
 *
 * Why the writers must know it: after a failover they repeat the writes that they have kept.  An old one would overwrite newer data of a node
 * that has died.  CFS_SYNC (fsync) follows the same rule, for the same reason. */
#pragma once
#include "storage/cfs/callers.h"

struct commits;

struct commits *commits_new(void);
struct commits *commits_free(struct commits *commits);

/* A write of this node was carried out. */
void commits_add(struct commits *commits, uint64_t file, uint32_t node, uint64_t number);
/* The write that was just added is a CFS_SET. */
void commits_add_attributes(struct commits *commits, uint64_t file);
/* May a node still repeat a CFS_SET of this file? */
bool commits_has_attributes(const struct commits *commits, uint64_t file);
/* The node is gone, and the copies that it kept.  Its data is treated as that of another node by everybody. */
void commits_remove_node(struct commits *commits, uint32_t node);

/* What `node` has to wait for before it may see the file: 0: nothing.  `own`: also for its own writes; that is fsync.  file 0: for all files. */
uint64_t commits_need(struct commits *commits, uint64_t file, uint32_t node, bool own);
/* May the node go on, which got `ticket` for this file from commits_need()? */
bool commits_done(const struct commits *commits, const struct callers *callers, uint64_t file, uint64_t ticket, uint32_t node);

/* Starts what is needed: CFS_SYNC to the disk, with the file as its tag, and then CFS_COMMITTED to the nodes.  executed: the last change that
 * was carried out; members: the nodes to tell.  Call it after each event. */
void commits_work(struct commits *commits, struct callers *callers, uint64_t executed, nodeset members, struct cfs_output *out);
/* The disk has finished the CFS_SYNC for this file. */
void commits_synced(struct commits *commits, uint64_t file);
/* The disk has a CFS_SYNC that it has not finished. */
bool commits_syncing(const struct commits *commits);

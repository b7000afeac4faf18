/* The server's side of "cluster grow" and "cluster trim".  errand.h is the other side.
 *
 * They come over a connection of their own, whose hello has the node UPKEEP_NODE.  It carries one
 * CFS_LOOK with the name of the job in `bytes`, and one CFS_ANSWER with a sentence. */
#pragma once
#include "storage/cfs/disk.h"
#include "storage/cfs/link.h"

#define UPKEEP_NODE 0

/* Once, when the file system is mounted.  Copies the setting. */
void upkeep_start(uv_loop_t *loop, const struct disk_setting *setting);
/* A job uses the file system, so that cannot be unmounted. */
bool upkeep_is_busy(void);

/* For the events of such a connection.  A job goes on when its connection ends. */
struct link_end *upkeep_hello(struct cluster_keys *keys, const struct link_hello *self,
			      const struct link_hello *other);
void upkeep_ready(struct link *link, const struct link_hello *other);
void upkeep_message(const struct link_hello *other, const struct cfs_message *message);
bool upkeep_closed(const struct link *link); /* false: it is another kind of connection */

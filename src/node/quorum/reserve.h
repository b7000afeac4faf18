/* Fencing of a disk of two nodes by SCSI-2 reservations, independent of the transport.
 *
 *   register  releases the reservation of this node.  force: resets the disk if another node has one
 *   take      with protect: reserves the disk, after a reset if another node has it.  Else as check
 *   check     asks whether the disk lets this node in.  protect: by reserving it, without a reset
 *   prepare   as register, and refuses a disk that is reserved or has SCSI-3 keys
 *   scrub     releases the reservation of this node; so does unregister
 *
 * The keys of the answer are this node if the disk lets it in, else none.  Except for a check, the result
 * is "preempted" then.  The disk obeys any node, so the caller must be a member to give protect or
 * force. */
#pragma once
#include "node/quorum/pr.h"

void reserve_run(const struct pr_device *device, const struct quorum_request *request,
		 struct quorum_answer *ret);

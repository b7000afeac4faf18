/* With which rights a thread of cfs_serve uses the file system.  The kernel of the node has checked the
 * permissions, so the thread keeps those of root. */
#pragma once
#include "base/macros.h"

/* New files belong to this user, and the blocks that are set aside for root are out of reach.  0 and 0: root
 * again. */
void rights_act_as(uint32_t uid, uint32_t gid);
/* With CAP_FSETID, a write or a new ACL does not clear the setuid and setgid bits of the file. */
void rights_keep_bits(bool keep);

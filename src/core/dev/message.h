/* Messages between the members about shared disks. */
#pragma once
#include "base/message.h"

enum disk_message_type { DISK_TAKE, DISK_TAKEN, DISK_KEY, DISK_MESSAGE_COUNT };
extern const struct message_kind disk_messages[DISK_MESSAGE_COUNT + 1];

enum inventory_message_type { DISK_REPORT, INVENTORY_MESSAGE_COUNT };
extern const struct message_kind inventory_messages[INVENTORY_MESSAGE_COUNT + 1];

/* Sent by the president: each member that is connected to the disk removes the keys of all nodes that are gone.  take: number of the
 * request in this epoch. */
struct disk_take { uint64_t epoch, take; const char *disk; };
/* The answer of such a member.  error NULL: the keys are removed. */
struct disk_taken { uint64_t epoch, take; const char *disk, *error; };
/* good: the disk answers, and the key of the sender is on it.  idle: the mark under which the sender is idle (conflict.h); 0: it does not say.
 * removed: its key was removed.  wiped: so were all others. */
struct disk_key { const char *disk; bool good; uint64_t idle; bool removed, wiped; };

/* All disks that the sender has; see inventory.h. */
struct disk_report { const json_t *disks; };

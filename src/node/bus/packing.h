/* Compresses large messages.  Corosync needs several times as long to carry a byte as zlib to remove it.
 * Pure.  A packed message:
 *
 *   0     1                       5
 *   +-----+-----------------------+----------------
 *   | 'Z' | length, little-endian | zlib stream ...
 *   +-----+-----------------------+---------------- */
#pragma once
#include <stddef.h>

/* Both return a new message, which the caller frees, and replace *len with its length. */
/* NULL: the message would not get shorter. */
char *packing_pack(const char *message, size_t *len);
/* NULL: the message is not packed, is damaged, or would be longer than `limit`. */
char *packing_unpack(const char *message, size_t *len, size_t limit);

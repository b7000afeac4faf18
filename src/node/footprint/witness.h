/* Learns from the kernel who changes the network, and who opens a disk for writing.  Never blocks. */
#pragma once
#include "base/err.h"

#define WITNESS_DEVICE "device %u:%u"

/* what: the key of a net_object, or a WITNESS_DEVICE.  resource NULL: other software. */
typedef void witness_fn(void *ctx, const char *what, bool is_removed, const char *resource);

struct witness;
/* It stays until this process ends. */
int witness_new(witness_fn *fn, void *ctx, struct witness **ret, struct err *err);
int witness_fd(const struct witness *witness);
/* Calls fn for each change since the last call whose maker is known. */
void witness_read(struct witness *witness);
/* The same, and then forgets the cgroups that are gone.  Call it now and then. */
void witness_tidy(struct witness *witness);

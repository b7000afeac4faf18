/* What witness.bpf.c tells witness.c. */
#pragma once
#include <linux/types.h>

#define WITNESS_LEVELS	    16
#define WITNESS_MESSAGE_MAX 4096 /* nftables sends its events in batches of this size */

struct witness_event {
	__u64 cgroups[WITNESS_LEVELS]; /* of the process, from below the root down to its own; then 0 */
	__u32 major, minor;	       /* a block device that it has opened for writing */
	__u32 length;		       /* not 0: it has caused these netlink messages instead */
	__u8 message[WITNESS_MESSAGE_MAX];
};

/* Messages between failfast_client.c and failfastd, host byte order, over SOCK_SEQPACKET.  Two fixed records:
 *
 * struct ff_message, for every guarded process:
 *      offset 0   uint32 type          enum ff_type
 *             4   uint32 grace_s       REGISTER
 *             8   uint64 deadline_ns   ALIVE
 *            16   int32  result        ACK: 0 or negative errno
 *            20   uint32 zero
 *            24   char   text[104]     REGISTER: name; PANIC: reason; NUL-terminated
 *
 * struct ff_lease_message, only for clusterd, about the lease of the node (src/core/lease): the type and its data. */
#pragma once
#include "node/failfastd/failfast.h"

enum ff_type {
	FF_INVALID, FF_REGISTER, FF_ALIVE, FF_GOODBYE, FF_PANIC, FF_ACK,
	FF_SHOW,                        /* requests the shared memory; the answer is an ACK with its descriptor */
	FF_KEY, FF_NODE, FF_SETTING, FF_MEMBERS, FF_COUNT, FF_ACT, FF_REPORT,
	FF_LOAD,
	FF_FREEZER,                     /* comes with a descriptor; this one and the next two are answered by an ACK */
	FF_REJOIN_BEGIN, FF_REJOIN_END,
	FF_KEYS,
	FF_TYPE_COUNT
};

struct ff_message {
	uint32_t type;
	uint32_t grace_s;
	uint64_t deadline_ns;
	int32_t  result;
	uint32_t zero;
	char     text[104];
};
static_assert(sizeof(struct ff_message) == 128, "as documented above");

struct ff_lease_message {
	uint32_t type, zero;
	union {
		uint8_t              key[LEASE_KEY_BYTES];      /* KEY */
		struct failfast_keys keys;                      /* KEYS */
		struct failfast_node node;                      /* NODE */
		struct lease_setting setting;                   /* SETTING */
		struct lease_members members;                   /* MEMBERS */
		struct lease_count   count;                     /* COUNT */
		uint64_t             acts;                      /* ACT */
		uint64_t             load;                      /* LOAD */
		struct lease_report  report;                    /* REPORT, from failfastd */
	};
};

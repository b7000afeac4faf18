/* Messages between the engines of the members, besides those of cmm and of the cores. */
#pragma once
#include "base/message.h"

enum engine_message_type {
	ENGINE_SNAPSHOT, ENGINE_TAIL, ENGINE_NET,                       /* they do not change the state of the cluster */
	ENGINE_READY, ENGINE_MARK, ENGINE_DIGEST, ENGINE_RECEIPT,       /* applied in the order of the log, as the messages of the cores */
	ENGINE_MESSAGE_COUNT
};
extern const struct message_kind engine_messages[ENGINE_MESSAGE_COUNT + 1];

/* The state of the cluster.  The node that proposed an epoch sends it to the members that are not ready. */
struct engine_snapshot { uint64_t epoch; int64_t clock; const json_t *cmm, *cores; };          /* cores: {name: its part} */
/* The last messages of an epoch, for members that missed some of them when a ring broke; see readlog.h. */
struct engine_tail { nodeset view; uint64_t end; const json_t *log; };
/* The network state of a node; see netview.h.  clock: how far the wall clock is ahead of the cluster's, in ms.
 * fence: see engine_fence_answers(). */
struct engine_net {
	const json_t *links, *adapters, *measured, *fence, *connections, *low_space, *cpu_faults, *lost_bond_ports, *manager_certificate;
	const json_t *impairments;
	const char *dispatch_fault, *network_fault, *file_fault, *alerts_digest;
	int64_t clock;
	uint64_t failing;       /* quorum devices, bit id */
};

/* From this position of the log on, a node is ready.  It is never sent: each engine makes it from CMM_READY. */
struct engine_ready { uint32_t node; nodeset members, ready; };

/* Sent by the president: at this position of the log all members compare their state and set their clocks. */
struct engine_mark { uint64_t mark; int64_t clock; };
struct engine_digest { uint64_t mark; const char *digest; };    /* the state of the president there, in hexadecimal */

/* An alert program of the sender has delivered an event; see events/alert_queue.h.  It changes no state. */
struct engine_receipt { const char *program, *key; };

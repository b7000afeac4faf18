#include "node/clusterd/engine/message.h"

static const struct record_field snapshot[] = {
	FIELD(struct engine_snapshot, epoch), FIELD(struct engine_snapshot, clock), FIELD(struct engine_snapshot, cmm),
	FIELD(struct engine_snapshot, cores), { 0 }
};
static const struct record_field tail[] = {
	NODES_FIELD(struct engine_tail, view), FIELD(struct engine_tail, end), FIELD(struct engine_tail, log), { 0 }
};
static const struct record_field net[] = {
	FIELD(struct engine_net, links, .optional = true), FIELD(struct engine_net, adapters, .optional = true),
	FIELD(struct engine_net, clock, .optional = true), FIELD(struct engine_net, measured, .optional = true),
	FIELD(struct engine_net, failing, .optional = true), FIELD(struct engine_net, fence, .optional = true),
	FIELD(struct engine_net, dispatch_fault, .optional = true), FIELD(struct engine_net, network_fault, .optional = true),
	FIELD(struct engine_net, file_fault, .optional = true), FIELD(struct engine_net, connections, .optional = true),
	FIELD(struct engine_net, low_space, .optional = true), FIELD(struct engine_net, cpu_faults, .optional = true),
	FIELD(struct engine_net, alerts_digest, .optional = true), FIELD(struct engine_net, lost_bond_ports, .optional = true),
	FIELD(struct engine_net, manager_certificate, .optional = true), FIELD(struct engine_net, impairments, .optional = true), { 0 }
};
static const struct record_field ready[] = {
	NODE_FIELD(struct engine_ready, node), NODES_FIELD(struct engine_ready, members), NODES_FIELD(struct engine_ready, ready), { 0 }
};
static const struct record_field mark[]   = { FIELD(struct engine_mark, mark), FIELD(struct engine_mark, clock), { 0 } };
static const struct record_field digest[] = { FIELD(struct engine_digest, mark), FIELD(struct engine_digest, digest), { 0 } };
static const struct record_field receipt[] = { FIELD(struct engine_receipt, program), FIELD(struct engine_receipt, key), { 0 } };
const struct message_kind engine_messages[ENGINE_MESSAGE_COUNT + 1] = {
	[ENGINE_SNAPSHOT] = MESSAGE_KIND("snap", struct engine_snapshot, snapshot),
	[ENGINE_TAIL]     = MESSAGE_KIND("tail", struct engine_tail, tail),
	[ENGINE_NET]      = MESSAGE_KIND("net", struct engine_net, net),
	[ENGINE_READY]    = MESSAGE_KIND("node.ready", struct engine_ready, ready),
	[ENGINE_MARK]     = MESSAGE_KIND("digest.mark", struct engine_mark, mark),
	[ENGINE_DIGEST]   = MESSAGE_KIND("digest", struct engine_digest, digest),
	[ENGINE_RECEIPT]  = MESSAGE_KIND("alert.receipt", struct engine_receipt, receipt),
};

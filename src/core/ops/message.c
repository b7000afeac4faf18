#include "core/ops/message.h"

static const struct record_field request[] = {
	FIELD(struct ops_request, id), FIELD(struct ops_request, op), FIELD(struct ops_request, by),
	NODE_FIELD(struct ops_request, to, .optional = true), { 0 }
};
static const struct record_field response[] = {
	FIELD(struct ops_response, id), FIELD(struct ops_response, op, .optional = true), NODE_FIELD(struct ops_response, to),
	FIELD(struct ops_response, code), FIELD(struct ops_response, text), FIELD(struct ops_response, tool_output, .optional = true),
	FIELD(struct ops_response, results, .optional = true), FIELD(struct ops_response, outcome, .optional = true), { 0 }
};
static const struct record_field prepare[] = {
	FIELD(struct ops_prepare, id), FIELD(struct ops_prepare, op), NODE_FIELD(struct ops_prepare, node),
	FIELD(struct ops_prepare, name), FIELD(struct ops_prepare, force, .optional = true), { 0 }
};
static const struct record_field prepared[] = {
	FIELD(struct ops_prepared, id), FIELD(struct ops_prepared, op), NODE_FIELD(struct ops_prepared, node),
	FIELD(struct ops_prepared, name), FIELD(struct ops_prepared, error, .optional = true), { 0 }
};
static const struct record_field notice[] = { FIELD(struct ops_notice, text), FIELD(struct ops_notice, by), { 0 } };
static const struct record_field withdraw[] = { FIELD(struct ops_withdraw, id), { 0 } };

const struct message_kind ops_messages[OPS_MESSAGE_COUNT + 1] = {
	[OPS_REQUEST]  = MESSAGE_KIND("rgm.req", struct ops_request, request),
	[OPS_RESPONSE] = MESSAGE_KIND("rgm.rsp", struct ops_response, response),
	[OPS_PREPARE]  = MESSAGE_KIND("co.prepare", struct ops_prepare, prepare),
	[OPS_PREPARED] = MESSAGE_KIND("co.prepared", struct ops_prepared, prepared),
	[OPS_NOTICE]   = MESSAGE_KIND("co.notice", struct ops_notice, notice),
	[OPS_WITHDRAW] = MESSAGE_KIND("rgm.withdraw", struct ops_withdraw, withdraw),
};

#include "core/ccr/message.h"

static const struct record_field prepare[] = {
	FIELD(struct ccr_prepare, tx),
	FIELD(struct ccr_prepare, n),
	FIELD(struct ccr_prepare, table),
	FIELD(struct ccr_prepare, base),
	FIELD(struct ccr_prepare, data),
	FIELD(struct ccr_prepare, tables, .optional = true),
	FIELD(struct ccr_prepare, online, .optional = true),
	FIELD(struct ccr_prepare, by),
	FIELD(struct ccr_prepare, cmd),
	FIELD(struct ccr_prepare, message, .optional = true),
	FIELD(struct ccr_prepare, at),
	FIELD(struct ccr_prepare, run, .optional = true),
	NODES_FIELD(struct ccr_prepare, among, .optional = true),
	{ 0 }
};
static const struct record_field vote[] = { FIELD(struct ccr_vote, n), FIELD(struct ccr_vote, error, .optional = true), { 0 } };
static const struct record_field done[] = { FIELD(struct ccr_done, n), { 0 } };
static const struct record_field pull[] = { FIELD(struct ccr_pull, table), NODE_FIELD(struct ccr_pull, from), { 0 } };
static const struct record_field push[] = {
	FIELD(struct ccr_push, table), FIELD(struct ccr_push, gen), FIELD(struct ccr_push, data), FIELD(struct ccr_push, entries, .optional = true),
	{ 0 }
};

const struct message_kind ccr_messages[CCR_MESSAGE_COUNT + 1] = {
	[CCR_PREPARE] = MESSAGE_KIND("ccr.prep", struct ccr_prepare, prepare),
	[CCR_VOTE]    = MESSAGE_KIND("ccr.vote", struct ccr_vote, vote),
	[CCR_DONE]    = MESSAGE_KIND("ccr.done", struct ccr_done, done),
};
const struct message_kind ccr_copies[CCR_COPY_COUNT + 1] = {
	[CCR_PULL] = MESSAGE_KIND("ccr.pull", struct ccr_pull, pull),
	[CCR_PUSH] = MESSAGE_KIND("ccr.push", struct ccr_push, push),
};

#include "core/rgm/message.h"

static const char *const decision_names[DECISION_COUNT] = {
	[DECIDE_ONLINE] = "online", [DECIDE_OFFLINE] = "offline", [DECIDE_FAILBACK] = "failback", [DECIDE_NO_FAILBACK] = "no_failback",
	[DECIDE_REST] = "rest", [DECIDE_PREEMPT] = "preempt", [DECIDE_QUIESCE] = "quiesce", [DECIDE_SWITCH] = "switch", [DECIDE_AUTO] = "auto",
	[DECIDE_OFF] = "off", [DECIDE_RESTART] = "restart", [DECIDE_GIVEOVER] = "giveover", [DECIDE_RS_RESTART] = "rs_restart",
	[DECIDE_CLEAR] = "clear", [DECIDE_IGNORE_START] = "ignore_start", [DECIDE_PROXY_STATE] = "proxy_state", [DECIDE_RETRY] = "retry",
	[DECIDE_ASK] = "ask", [DECIDE_ACCEPT_LOSS] = "accept_loss", [DECIDE_FORGIVE] = "forgive",
};

static const struct record_field decision[] = {
	FIELD(struct rgm_decision, rg),
	FIELD(struct rgm_decision, ver),
	NAME_FIELD(struct rgm_decision, what, decision_names, .key = "do"),
	CHARS_FIELD(struct rgm_decision, why),
	FIELD(struct rgm_decision, reason, .optional = true),
	FIELD(struct rgm_decision, at),
	NODE_FIELD(struct rgm_decision, node, .optional = true),
	NODES_FIELD(struct rgm_decision, nodes, .optional = true),
	FIELD(struct rgm_decision, rs, .optional = true),
	FIELD(struct rgm_decision, op, .optional = true),
	FIELD(struct rgm_decision, seen, .optional = true),
	FIELD(struct rgm_decision, until, .optional = true),
	FIELD(struct rgm_decision, by_hand, .optional = true),
	FIELD(struct rgm_decision, done, .optional = true),
	FIELD(struct rgm_decision, fail_over, .optional = true),
	FIELD(struct rgm_decision, kill, .optional = true),
	FIELD(struct rgm_decision, online, .optional = true),
	FIELD(struct rgm_decision, fewer, .optional = true),
	{ 0 }
};
static const struct record_field drain[] = {
	NODES_FIELD(struct rgm_drain, nodes), FIELD(struct rgm_drain, on), FIELD(struct rgm_drain, op, .optional = true), { 0 }
};
static const struct record_field hold[] = {
	NODE_FIELD(struct rgm_hold, node),
	FIELD(struct rgm_hold, until, .optional = true),
	FIELD(struct rgm_hold, ended, .optional = true),
	FIELD(struct rgm_hold, strict, .optional = true),
	FIELD(struct rgm_hold, yields, .optional = true),
	FIELD(struct rgm_hold, why, .optional = true),
	FIELD(struct rgm_hold, op, .optional = true),
	{ 0 }
};
static const struct record_field report[] = {
	FIELD(struct rgm_report, rg),
	NAME_FIELD(struct rgm_report, state, rg_state_names),
	FIELD(struct rgm_report, at),
	FIELD(struct rgm_report, rs, .optional = true),
	FIELD(struct rgm_report, runs, .optional = true),
	FIELD(struct rgm_report, failed, .optional = true),
	FIELD(struct rgm_report, no_cause, .optional = true),
	FIELD(struct rgm_report, hard, .optional = true),
	FIELD(struct rgm_report, spare, .optional = true),
	FIELD(struct rgm_report, settled, .optional = true),
	{ 0 }
};
const struct record_field rgm_resource_report_fields[] = {
	NAME_FIELD(struct rgm_resource_report, s, rs_state_names), NAME_FIELD(struct rgm_resource_report, st, rs_status_names, .optional = true),
	FIELD(struct rgm_resource_report, m, .optional = true), { 0 }
};
static const struct record_field prepared[] = { FIELD(struct rgm_prepared, rg), FIELD(struct rgm_prepared, n), { 0 } };
static const struct record_field status[] = {
	FIELD(struct rgm_status, id), FIELD(struct rgm_status, rg), FIELD(struct rgm_status, rs), FIELD(struct rgm_status, status),
	FIELD(struct rgm_status, msg), FIELD(struct rgm_status, found, .optional = true), FIELD(struct rgm_status, values, .optional = true), { 0 }
};
static const struct record_field run[] = {
	FIELD(struct rgm_run, id),
	FIELD(struct rgm_run, method),
	FIELD(struct rgm_run, rs),
	FIELD(struct rgm_run, type),
	FIELD(struct rgm_run, rg),
	FIELD(struct rgm_run, mode, .optional = true),
	FIELD(struct rgm_run, tool_input, .optional = true),
	FIELD(struct rgm_run, draft, .optional = true),
	FIELD(struct rgm_run, timeout),
	FIELD(struct rgm_run, args, .optional = true),
	NODES_FIELD(struct rgm_run, nodes),
	FIELD(struct rgm_run, yields, .optional = true),
	{ 0 }
};
static const struct record_field ran[] = {
	FIELD(struct rgm_ran, id), FIELD(struct rgm_ran, exit), FIELD(struct rgm_ran, timed_out, .optional = true), FIELD(struct rgm_ran, output),
	FIELD(struct rgm_ran, stuck, .optional = true), FIELD(struct rgm_ran, yielded, .optional = true),
	FIELD(struct rgm_ran, tool_output, .optional = true), { 0 }
};

static const struct record_field fitness[] = {
	FIELD(struct rgm_fitness, rg), FIELD(struct rgm_fitness, op), FIELD(struct rgm_fitness, findings), NODES_FIELD(struct rgm_fitness, unfit),
	{ 0 }
};
static const struct record_field end[] = { NODE_FIELD(struct rgm_end, node), FIELD(struct rgm_end, why), { 0 } };
static const struct record_field cut_off[] = { NODES_FIELD(struct rgm_cut_off, nodes), { 0 } };
static const struct record_field impaired[] = {
	NODE_FIELD(struct rgm_impaired, node), NAME_FIELD(struct rgm_impaired, kind, impairment_codes), { 0 }
};
static const struct record_field reconfigure[] = { FIELD(struct rgm_reconfigure, op), { 0 } };
static const char *const container_events[CONTAINER_EVENT_COUNT] = {
	[CONTAINER_UP] = "up", [CONTAINER_STOPPED] = "stopped", [CONTAINER_DOWN] = "down",
};
static const struct record_field container[] = {
	NODE_FIELD(struct rgm_container, node), FIELD(struct rgm_container, name), NAME_FIELD(struct rgm_container, event, container_events), { 0 }
};

static const struct record_field reach[] = {
	FIELD(struct rgm_reach, rg), FIELD(struct rgm_reach, rs), FIELD(struct rgm_reach, fault), NODE_FIELD(struct rgm_reach, node), { 0 }
};

static const struct record_field position[] = {
	FIELD(struct rgm_position, rg), FIELD(struct rgm_position, asked), FIELD(struct rgm_position, given), FIELD(struct rgm_position, major),
	FIELD(struct rgm_position, minor), FIELD(struct rgm_position, text), { 0 }
};

static const struct record_field holds[] = {
	FIELD(struct rgm_holds, n), FIELD(struct rgm_holds, groups), FIELD(struct rgm_holds, seen), FIELD(struct rgm_holds, asks, .optional = true),
	{ 0 }
};
static const struct record_field sessions[] = { { 0 } };
static const struct record_field noted[] = { NODE_FIELD(struct rgm_noted, node), FIELD(struct rgm_noted, n), { 0 } };
static const struct record_field draft[] = { FIELD(struct rgm_draft, id), FIELD(struct rgm_draft, tables), { 0 } };

const struct message_kind rgm_messages[RGM_MESSAGE_COUNT + 1] = {
	[RGM_DECISION] = MESSAGE_KIND("rgm.dec", struct rgm_decision, decision),
	[RGM_DRAIN]    = MESSAGE_KIND("rgm.drain", struct rgm_drain, drain),
	[RGM_HOLD]     = MESSAGE_KIND("rgm.hold", struct rgm_hold, hold),
	[RGM_REPORT]   = MESSAGE_KIND("rgm.rep", struct rgm_report, report),
	[RGM_PREPARED] = MESSAGE_KIND("rgm.prepared", struct rgm_prepared, prepared),
	[RGM_STATUS]   = MESSAGE_KIND("rgm.status", struct rgm_status, status),
	[RGM_RUN]      = MESSAGE_KIND("rgm.run", struct rgm_run, run),
	[RGM_RAN]      = MESSAGE_KIND("rgm.ran", struct rgm_ran, ran),
	[RGM_END]      = MESSAGE_KIND("rgm.end", struct rgm_end, end),
	[RGM_RECONFIGURE] = MESSAGE_KIND("rgm.reconfigure", struct rgm_reconfigure, reconfigure),
	[RGM_CUT_OFF]  = MESSAGE_KIND("rgm.cut_off", struct rgm_cut_off, cut_off),
	[RGM_CONTAINER] = MESSAGE_KIND("rgm.container", struct rgm_container, container),
	[RGM_FITNESS]  = MESSAGE_KIND("rgm.fitness", struct rgm_fitness, fitness),
	[RGM_REACH]    = MESSAGE_KIND("rgm.reach", struct rgm_reach, reach),
	[RGM_POSITION] = MESSAGE_KIND("rgm.position", struct rgm_position, position),
	[RGM_HOLDS]    = MESSAGE_KIND("rgm.holds", struct rgm_holds, holds),
	[RGM_NOTED]    = MESSAGE_KIND("rgm.noted", struct rgm_noted, noted),
	[RGM_SESSIONS] = MESSAGE_KIND("rgm.sessions", struct rgm_sessions, sessions),
	[RGM_DRAFT]    = MESSAGE_KIND("rgm.draft", struct rgm_draft, draft),
	[RGM_IMPAIRED] = MESSAGE_KIND("rgm.impaired", struct rgm_impaired, impaired),
};

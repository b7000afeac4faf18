/* Code that all fault monitors share: the configuration for fm_action.h, and setting the status. */
#pragma once
#include "core/health/fm_action.h"
#include "api/dsdl/inspect.h"

struct vl_conn;
struct status_sender {
	bool            off;            /* the monitor sets the status itself */
	bool            known;          /* a status was set */
	scha_rsstatus_t status;
	struct inspection told;         /* with the status OK */
	int64_t         served_ms;      /* the last probe that was answered, or the start of the monitor */
	bool            is_silent;      /* a probe has failed since */
	bool            told_silence;   /* the values of the resource have HEALTH_VALUE_SILENT */
	struct vl_conn *conn;           /* connection of the last request; its answer is not read */
};

struct fm_config fm_config_of(const struct method *m);
/* Sets the status without waiting for the answer, because a restart often follows and is urgent.  The cluster handles both requests in order.
 * Sends nothing if the status is already set. */
void status_send(struct status_sender *sender, const struct method *m, scha_rsstatus_t status, const char *text);
/* The same for a service that is online, with what an inspection has found. */
void status_send_online(struct status_sender *sender, const struct method *m, const struct inspection *found);
/* For a monitor that sets the status itself.  It waits for the answer. */
void status_publish(struct status_sender *sender, const struct method *m, scha_rsstatus_t status, const char *text);
void status_sender_done(struct status_sender *sender);

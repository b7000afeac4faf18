/* Starts and stops webd-http, and connects it to the broker. */
#pragma once
#include "observe/web/root/broker.h"

struct server {
	uv_loop_t     *loop;
	struct broker *broker;
	void         (*on_death)(void *ctx);    /* webd-http has ended without server_stop() */
	void          *ctx;
	uv_process_t  *process;                 /* NULL: it does not run, and the following members are not valid */
	struct channel *channel;
	int            listener;
};

int  server_start(struct server *server, const struct site *site, struct err *err);
/* The port is free when this returns.  Does nothing if webd-http does not run. */
void server_stop(struct server *server);

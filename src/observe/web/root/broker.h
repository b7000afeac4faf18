/* Decides about each request that webd-http passes on: session, role, CSRF token, limits.  It trusts nothing in the request. */
#pragma once
#include "observe/web/channel.h"
#include "observe/web/root/site.h"

struct broker;

/* The broker lives until the process ends.  site: borrowed; its content may change. */
struct broker *broker_new(uv_loop_t *loop, const struct site *site);
/* Answers go to this channel from now on; NULL: nowhere.  Answers to requests from an earlier channel are dropped.  Sessions stay. */
void broker_connect(struct broker *broker, struct channel *channel);
void broker_handle(struct broker *broker, const struct web_request *request);
/* Does a client wait for the answer to a change? */
bool broker_owes_answer(const struct broker *broker);

/* A sequel is the list of requests that a command will send after the present request.  If that request
 * succeeds and the command is killed, clusterd sends the sequel.  Private to src/node/clusterd. */
#pragma once
#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct node;
struct sequel;

/* Adds one to the list of a request.  requests: ready for the engine; taken.  Without any, it adds none.
 * wait_ms: a sender that ends later has given up, and has told its user so; 0: it has no deadline. */
void sequel_add(struct sequel **list, struct node *node, pid_t sender, const char *key, json_t *requests,
		const char *by, int64_t wait_ms);
/* The request of this list has ended.  Takes the list. */
void sequels_settle(struct sequel *list, bool has_succeeded);
/* The sender goes on by itself.  False: no such sequel has waited. */
bool sequel_cancel(struct node *node, pid_t sender, const char *key);

/* A sequel is the list of requests that a command will send after the present request.  If that request
 * succeeds and the command is killed, clusterd sends the sequel.  If a part of a sequel fails, its undo takes
 * the place of the rest.  Private to src/node/clusterd. */
#pragma once
#include <jansson.h>
#include <stdint.h>
#include <sys/types.h>

struct node;
struct sequel;

/* Both lists are ready for the engine, and are taken. */
struct sequel_steps {
	json_t *requests, *undo;
	bool has_begun; /* the present request is a part of the sequel */
};

/* Adds one to the list of a request.  Without any step, it adds none.
 * wait_ms: a sender that ends later has given up, and has told its user so; 0: it has no deadline. */
void sequel_add(struct sequel **list, struct node *node, pid_t sender, const char *key,
		struct sequel_steps steps, const char *by, int64_t wait_ms);
/* The request of this list has ended.  Takes the list. */
void sequels_settle(struct sequel *list, bool has_succeeded);
/* The sender goes on by itself.  False: no such sequel has waited. */
bool sequel_cancel(struct node *node, pid_t sender, const char *key);

/* Builds the state of the cluster from the replies of Watch.  Pure; mirror.h connects it to clusterd and describes the state. */
#pragma once
#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct replica;
struct replica *replica_new(void);
struct replica *replica_free(struct replica *replica);

/* reply: parts of it are kept by reference.  True: the state is complete and may have changed. */
bool replica_apply(struct replica *replica, const json_t *reply, int64_t wall_ms);
/* No more replies come, until one with "begin". */
void replica_disconnect(struct replica *replica, const char *why);
json_t *replica_state(struct replica *replica);         /* caller decrefs */

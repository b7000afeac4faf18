/* Keeps the record of availability (src/observe/availability), and answers the method Availability.  It only
 * reads the engine, so no decision waits for it. */
#pragma once
#include "base/json.h"
#include "base/varlink.h"

struct node;
struct availability;
struct availability *availability_new(struct node *node);
/* After each event of the engine.  journal: of its update; may be NULL. */
void availability_look(struct availability *a, const json_t *journal);
/* True: the message from the bus was for the record, and is not for the engine. */
bool availability_deliver(struct availability *a, uint32_t from, const json_t *message);
void availability_call(struct vl_call *call, json_t *params, void *node);

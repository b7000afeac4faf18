/* Starts waked (src/network/wake), and tells it which nodes live and which services are scalable. */
#pragma once
#include <jansson.h>

struct node;
/* Call it after each event, after scaler_look(). */
void waker_look(struct node *node);
void waker_release(struct node *node, const json_t *release); /* a SynRelease */

/* Starts waked (src/network/wake), and tells it which nodes live and which services are scalable. */
#pragma once

struct node;
/* Call it after each event, after scaler_look(). */
void waker_look(struct node *node);

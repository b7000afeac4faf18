/* Takes the samples for delay_meter.h, and keeps the week in a file.  Private to src/node/clusterd. */
#pragma once
#include <jansson.h>

struct node;
struct delay_watch;

/* Reads the file, so call it before the loop runs.  The result is never freed. */
struct delay_watch *delay_watch_new(struct node *node);
/* The report for the other nodes.  It changes every few seconds at most.  Borrowed. */
json_t *delay_watch_report(const struct delay_watch *watch);
/* See delay_status.h. */
void delay_watch_status(const struct delay_watch *watch, json_t *status);

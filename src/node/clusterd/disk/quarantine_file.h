/* Stores the starts of clusterd on the disk of this node (quarantine.h), and applies the quarantine to clusterd. */
#pragma once
#include "node/clusterd/disk/quarantine.h"

struct node;

/* Records this start.  Call it before the node joins.  A write error is only logged. */
void quarantine_file_begin(struct node *node);
/* Records that this node joins nodes that kept running without it.  Does not wait for the disk. */
void quarantine_file_returned(struct node *node);
/* Records an orderly stop. */
void quarantine_file_end(struct node *node);
/* 0: the node may join now; -errno: the disk cannot be written. */
int  quarantine_file_lift(struct node *node);
/* Why this node does not join, and what to do; caller frees.  NULL: this node is not quarantined. */
char *quarantine_file_waiting_for(const struct node *node);

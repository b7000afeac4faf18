/* Tells the corosync of a calm ring when a node is lost; core/cmm/hint.h has the rules.  If that corosync
 * cannot take hints, it switches the cluster back to the short token. */
#pragma once

struct node;

/* NULL: there is no failfastd, or no corosync. */
struct hinter *hinter_new(struct node *node);
/* Call it when the first message of a view has arrived.  hinter may be NULL. */
void hinter_ring_works(struct hinter *hinter);

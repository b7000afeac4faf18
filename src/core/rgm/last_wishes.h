/* A node that must end, but still works, lets its services clean up first.  Private to the resource group manager. */
#pragma once
#include "core/rgm/model.h"

#define LAST_WISHES_MS 10000u           /* after this time the node panics, even if methods still run */

/* Ends this node: runs the abort methods of its resources, if there are any, and panics. */
void wishes_begin(struct rgm *rgm, const char *why, struct core_update *u);
bool wishes_ran(struct rgm *rgm, uint64_t run, struct core_update *u);  /* false: no abort method */
/* After each event: panics when the time is over.  Returns the remaining time in ms; 0: this node does not end. */
uint64_t wishes_left_ms(struct rgm *rgm, struct core_update *u);

/* On the president: will wishes_end_cut_off() end this node soon?  Then its services stay until they have cleaned up. */
bool wishes_to_come(const struct rgm *rgm, uint32_t id);
/* On the president: ends a node that has lost all public networks, while another node could serve its clients.  cut_off: members without a public
 * network.  cmm NULL: the others keep their quorum (tests).  Returns the time in ms until it must be called again; 0: only after the next event. */
uint64_t wishes_end_cut_off(struct rgm *rgm, const struct cmm *cmm, nodeset cut_off, struct core_update *u);

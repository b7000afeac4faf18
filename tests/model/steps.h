/* One function for each possible step; rules.c has them in a table.
 *
 * A function first checks whether the step is possible for these nodes in this state.  If not, it returns false and changes nothing. */
#pragma once
#include "model.h"

enum { MARGIN = 1 };                    /* ticks */

typedef bool happens(const struct model *m, struct state *s, unsigned a, unsigned b, unsigned device);

/* lease.c */
happens time_passes, beat_confirmed, beat_confirmed_late, old_beat_confirmed, late_confirmation_read, earlier_life_confirmed;
happens dies, reboots, pauses, goes_on, begins_undo, ends_undo;

/* epochs.c.  The arguments of ring_forms() are sets of nodes. */
happens ring_forms, epoch_proposed, epoch_stored, last_stored_read, last_stopped_read, becomes_ready;

/* counts.c */
happens votes_change, takeover_time_shorter, device_asked, device_taken, race_begins, race_won_read, key_put, key_counted, key_usable;
happens taken_alone, take_heard;

static inline bool runs(const struct node *n) { return n->up && !n->paused; }
static inline bool reads_log(const struct node *n) { return runs(n) && !n->asks && n->view; }
static inline bool same_view(const struct node *a, const struct node *b) { return a->up && b->up && a->view && a->view == b->view; }

set running_nodes(const struct model *m, const struct state *s);
bool is_majority(const struct model *m, const struct node *n, set nodes);
bool is_majority_alone(const struct model *m, const struct node *n, set nodes);         /* without any device */
/* Extends the lease to the time that a majority has confirmed.  Never shortens it. */
void renew_lease(const struct model *m, struct state *s, unsigned i);
/* Rule 7: new votes are used only if the lease is valid with them, and from then on alone.  Returns false if it is not valid. */
bool recount_lease(const struct model *m, struct state *s, unsigned i);

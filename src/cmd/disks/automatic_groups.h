/* The device group that each disk has by itself, dsk/d4, unless it is in another one; of a tape drive: rmt/N.
 *
 * The cluster stores nothing for it while it was never used, so it is offline.  Its first use creates the
 * ordinary device group disk-d4; from then on dsk/d4 is another name of that group. */
#pragma once
#include "cmd/common/client.h"
#include "cmd/common/view.h"

bool automatic_group_is_name(const char *name);
/* Adds automatic groups to the device groups of the view: those in `names`, and with `all` each unused one.
 */
void automatic_groups_add(struct view *view, const struct strlist *names, bool all);

/* The stored group that an automatic one stands for; the caller frees *ret.  If there is none: with `create`
 * it is created, and left offline; else *ret is NULL.  Returns an exit code. */
int automatic_group_stored(const struct cmdline *line, const char *name, bool create, char **ret);
char *automatic_group_stored_name(const char *name); /* also before its first use; caller frees */
/* sequel: what the command will then run in turn, with this name as the key. */
int automatic_group_create(const struct cmdline *line, const char *name, const struct requests *sequel);
/* Replaces automatic groups by stored ones in the extension properties of a storage resource. */
int automatic_groups_resolve(const struct cmdline *line, json_t *properties);

#include "core/dev/discovery.h"

#include <inttypes.h>

#include "base/json.h"
#include "core/ccr/ccr.h"
#include "core/cmm/cmm.h"
#include "core/dev/unclaimed.h"

/* The members report a new disk at slightly different times.  The president waits for them, so that the
 * numbers follow the order of the nodes, as those of `cldevice populate` do. */
#define CALM_MS	    1000u
#define PATIENCE_MS 10000u

void discovery_touch(struct discovery *d, uint64_t now_ms)
{
	d->last_ms = now_ms ?: 1;
	d->first_ms = d->first_ms ?: d->last_ms;
}

/* When the next discovery is due, or 0 if no member has a disk. */
static uint64_t due_ms(const struct discovery *d, const struct inventory *inventory,
		       const struct core_context *c)
{
	bool all = true, any = false;

	FOR_EACH_NODE(node, cmm_membership(c->cmm)->ready) {
		const struct reported_disk_list *report = inventory_report(inventory, node);

		all &= report != NULL;
		any |= report && report->n;
	}
	if (!any)
		return 0;
	return all ? MIN(d->last_ms + CALM_MS, d->first_ms + PATIENCE_MS) : d->first_ms + PATIENCE_MS;
}

static void commit_news(struct discovery *d, const struct inventory *inventory, const struct core_context *c,
			struct core_update *u)
{
	struct disk_tables tables = disk_tables_of(c->ccr);
	_cleanup_json_ json_t *next = unclaimed_discover(tables, inventory);

	if (tables.unclaimed ? json_equal(next, tables.unclaimed) : !json_object_size(next))
		return;
	text_printf(d->tx, sizeof d->tx, "discovery-%u-%" PRIu64, c->self, c->now_ms);
	core_push(&u->commit, ju_pack("{ss,s{sO},ss,ss,si,sI,s[]}", "tx", d->tx, "tables", UNCLAIMED_TABLE,
				      next, "by", "clusterd", "cmd", "look for new disks", "run", 0, "base",
				      (json_int_t)ccr_table_gen(c->ccr, UNCLAIMED_TABLE), "among"));
}

void discovery_preside(struct discovery *d, const struct inventory *inventory, const struct core_context *c,
		       bool president, struct core_update *u)
{
	uint64_t at_ms;

	if (!president)
		d->tx[0] = '\0';
	if (!president || !d->first_ms || d->tx[0])
		return;
	at_ms = due_ms(d, inventory, c);
	if (c->now_ms < at_ms) {
		core_wake(u, at_ms);
		return;
	}
	d->first_ms = 0;
	if (at_ms)
		commit_news(d, inventory, c, u);
}

/* After another error, such as a full disk, the next change brings the next attempt. */
void discovery_committed(struct discovery *d, const struct core_context *c, const struct core_commit *commit)
{
	if (!streq(d->tx, commit->tx))
		return;
	d->tx[0] = '\0';
	if (commit->stale)
		discovery_touch(d, c->now_ms);
}

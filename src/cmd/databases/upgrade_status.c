/* A major upgrade in cluster database status. */
#include <inttypes.h>

#include "base/json.h"
#include "cmd/databases/operation.h"
#include "databases/core/major_upgrade.h"

static const char *old_copy_state(const struct database_view *db, const struct major_upgrade *u)
{
	if (!instance_upgrade_step(db, u->kept))
		return "unknown";
	return database_report(db, u->kept).old_copy ? "kept" : "gone";
}

static char *describe_unconfirmed(const struct database_view *db, const struct major_upgrade *u)
{
	const char *copy = old_copy_state(db, u);

	return xasprintf("is not confirmed. The old copy on %s %s. To end it: cluster database upgrade "
			 "--confirm%s %s",
			 u->kept,
			 streq(copy, "kept")   ? "is kept"
			 : streq(copy, "gone") ? "is gone"
					       : "cannot be seen now",
			 streq(copy, "kept") ? "|--back" : "", db->config->name);
}

static char *describe(const struct database_view *db, const struct major_upgrade *u)
{
	const char *name = db->config->name;

	if (u->phase == UPGRADE_UNCONFIRMED)
		return describe_unconfirmed(db, u);
	if (operation_is_open(database_operation(db)) &&
	    text_after(database_operation(db)->kind, operation_upgrade.name))
		return xasprintf("is %s%s.", u->phase == UPGRADE_BACK ? "being taken back" : "under way",
				 u->phase == UPGRADE_CONVERTING ? ", and no node can become the primary"
								: "");
	if (u->phase == UPGRADE_CONFIRMED || u->phase == UPGRADE_BACK)
		return xasprintf("is %s, but its files are not removed yet. When all nodes are up: cluster "
				 "database upgrade --%s %s",
				 u->phase == UPGRADE_BACK ? "taken back" : "confirmed",
				 u->phase == UPGRADE_BACK ? "back" : "confirm", name);
	return xasprintf(
		"is under way%s. If its command has ended: cluster database upgrade --to %" PRId64 " %s",
		u->phase == UPGRADE_CONVERTING ? ", and no node can become the primary" : "", u->to, name);
}

json_t *database_upgrade_json(const struct database_view *db)
{
	_cleanup_free_ char *rest = NULL, *text = NULL;
	struct major_upgrade u;
	bool keeps;

	(void)upgrade_parse(resource_prop(db->config, "Upgrade")->value, &u, NULL);
	if (!u.phase)
		return NULL;
	keeps = u.phase == UPGRADE_SWITCHED || u.phase == UPGRADE_UNCONFIRMED;
	rest = describe(db, &u);
	text = xasprintf("The upgrade from %s %" PRId64 " to %" PRId64 " %s", database_engine(db)->title,
			 u.from, u.to, rest);
	return ju_pack("{ss,sI,sI,sI,ss*,ss*,ss}", "phase", upgrade_phase_name(u.phase), "from",
		       (json_int_t)u.from, "to", (json_int_t)u.to, "began", (json_int_t)u.began,
		       "old_copy_node", keeps ? u.kept : NULL, "old_copy",
		       keeps ? old_copy_state(db, &u) : NULL, "text", text);
}

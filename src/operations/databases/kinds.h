/* The operations of a replicated database.  Pure. */
#pragma once
#include "operations/databases/view.h"
#include "operations/operation.h"

extern const struct operation_kind operation_create, operation_add_node, operation_remove_node,
	operation_recopy, operation_restart, operation_upgrade, operation_upgrade_back,
	operation_upgrade_confirm, operation_restore, operation_restore_into, operation_restore_anew,
	operation_follow, operation_promote, operation_handover, operation_verify, operation_encrypt,
	operation_create_from_backups, operation_elect;

const char *
verify_obstacle(const struct database_view *db); /* why no replica can try a backup; NULL: one can */

/* How far the exchange of a restore has come: `position` in its facts. */
enum { NONE_HAS_YIELDED, SOME_MAY_HAVE_YIELDED, ALL_HAVE_YIELDED };

/* With the database, its engine, the new version and the node of the old copy. */
#define UPGRADE_CHOICE_TEXT                                                                          \
	"Database %1$s runs %2$s %3$" PRId64 ".  The old copy stays on %4$s until you run one of:\n" \
	"  cluster database upgrade --confirm %1$s\n  cluster database upgrade --back %1$s"

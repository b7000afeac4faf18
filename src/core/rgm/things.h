/* The things that a resource takes, and that a parked kernel could still use: disks, mounts, addresses that
 * are not behind the gate, and the like.  Private to src/core/rgm.
 *
 * A set of things is a JSON object {key: kind}:  {"disk naa.6001405b": "unfenced_disk"}.  A key is the same
 * on all nodes.  A thing of the kind "none" makes no other node wait, but must be undone before a rejoin. */
#pragma once
#include "core/rgm/model.h"

extern const char *const data_kind_names[DATA_KIND_COUNT];

/* What a resource takes on this node. */
struct taken {
	json_t *things;
	struct strlist devices; /* the paths of the disks that its properties name */
	bool stays;		/* only a reboot undoes one of the things */
};
void taken_done(struct taken *taken);

/* Its type does not say all that its methods take. */
bool rs_is_watched(const struct rgm_rs *rs);
bool rs_names_things(const struct rgm_rs *rs); /* its properties name an address or storage */
void rs_mount_points(const struct rgm_rs *rs, struct strlist *ret); /* without cluster file systems */

/* Each of these adds to `taken`.  They need data_index(). */
void things_add_declared(const struct rgm_rs *rs, struct taken *taken);
void things_add_unseen(const struct rgm_rs *rs, struct taken *taken);
/* A mount point whose disk is not known. */
void things_add_point(const struct rgm_rs *rs, const char *point, struct taken *taken);
void things_add_seen(const struct rgm_rs *rs, const struct kernel_thing *thing, struct taken *taken);
/* What its next start would take, by its properties and by what the last start took. */
void things_add_wanted(const struct rgm_rs *rs, struct taken *taken);

/* An UndoCommand that gives up its volumes: Postnet_stop, with the properties as for Validate, because no
 * cluster answers then.  NULL: it has none.  Caller decrefs. */
json_t *things_stop_command(const struct rgm_rs *rs);

/* A kind that this software does not know counts as the worst. */
enum data_kind thing_kind(const json_t *kind);
/* The same for a disk as the tables have it now; else the kind. */
enum data_kind thing_kind_now(const struct rgm *rgm, const char *key, const json_t *kind);
bool thing_is_disk(enum data_kind kind);
bool thing_has_identity(const char *key);
bool thing_is_local_disk(const struct rgm *rgm, const char *key); /* only one node has a path to it */
bool things_include(const json_t *things, const json_t *part);

/* The store of this node.  PATH_FILES/GROUP has a file for each bundle, named by its id; the file
 * `installed` with the id of the last one that was installed; and the directory `replaced`. */
#pragma once
#include "node/files/roots.h"

char *store_path(const char *group, const char *name); /* caller frees */
/* Returns a descriptor whose lock excludes other installations, or a negative errno. */
int store_lock(const char *group, struct err *err);
/* "": none.  Caller frees. */
char *store_installed(const char *group);
/* Notes the bundle as installed, and removes the one before. */
int store_set_installed(const char *group, const char *id, struct err *err);
/* Removes bundles that are an hour old, and neither installed nor in the table.  That is SERVICE_TABLE. */
void store_tidy(const json_t *table);

/* The files of this node as a bundle.  It borrows from t. */
struct file_bundle bundle_of_tree(const struct group_tree *t, bool force);
/* Writes it to the store, and returns its id; caller frees. */
int bundle_pack(const char *group, const struct file_bundle *files, char **ret_id, struct err *err);
/* The caller calls shape_free().  NULL: this node does not have it, or it is damaged. */
const struct file_bundle *bundle_read(const char *group, const char *id);
/* The same, but asks the other members for it if need be. */
int bundle_fetch(const char *group, const char *id, const struct file_bundle **ret, struct err *err);
int bundle_keep(const char *group, const char *id, const json_t *bundle, struct err *err);
bool bundle_id_is_valid(const char *id);
/* The id of the last sync; "": there was none.  Caller frees. */
int newest_bundle(const char *group, char **ret, struct err *err);

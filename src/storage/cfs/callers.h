/* The nodes that may hold copies of a file, and what the server has told them and they have not confirmed yet.  Pure.
 *
 * A copy is valid without a time limit.  So a change starts only after all nodes have dropped their copies.  Then no program can see the old
 * contents after another one has seen the new ones. */
#pragma once
#include "storage/cfs/message.h"

struct callers;

struct callers *callers_new(void);
struct callers *callers_free(struct callers *callers);

/* The node will keep a copy of what it reads now. */
void callers_cache(struct callers *callers, uint64_t file, uint32_t node);
nodeset callers_with_copy(const struct callers *callers, uint64_t file);
void callers_forget(struct callers *callers, uint64_t file, uint32_t node);

/* Tells all nodes with a copy to drop it.  Returns the number up to which callers_quiet() must be asked; this includes nodes that still do so
 * because of earlier changes. */
uint64_t callers_drop(struct callers *callers, uint64_t file, struct cfs_output *out);
/* Is the node still dropping its copy? */
bool callers_is_dropping(const struct callers *callers, uint64_t file, uint32_t node);
/* Tells these nodes that the changes of the file up to `number` are on the disk.  Returns as above. */
uint64_t callers_tell_committed(struct callers *callers, nodeset nodes, uint64_t file, uint64_t number, struct cfs_output *out);

/* Have all nodes, except `except` (0: none), confirmed the calls of this kind about this file up to `upto`? */
bool callers_quiet(const struct callers *callers, enum cfs_kind kind, uint64_t file, uint64_t upto, uint32_t except);
void callers_confirm(struct callers *callers, uint32_t node, uint64_t id);
/* A node that is gone has no copies, and need not confirm anything. */
void callers_remove_node(struct callers *callers, uint32_t node);

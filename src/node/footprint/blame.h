/* Which resource has made which thing in the kernel?  Decided from looks (look.h), the witness, and the
 * methods that ran.  Pure.  The state is JSON, so that it can pass the exec of a rejoin. */
#pragma once
#include "base/err.h"
#include "base/json.h"
#include "base/shapes/effects.h"

#define BLAME_STRAY "" /* the owner of a thing that no method has made */

json_t *blame_new(const json_t *first_look); /* caller decrefs */
/* From here on the method may change the kernel.  watch: a MethodWatch. */
void blame_open(json_t *blame, int64_t run, const char *resource, const json_t *watch);
/* What the witness has seen (witness.h).  It counts for the next two looks, because one may be under way. */
void blame_witness(json_t *blame, const char *what, bool is_removed, const char *resource);
void blame_look(json_t *blame, const json_t *look);
/* Call it after a look that began when the method had ended. */
void blame_close(json_t *blame, int64_t run);
/* {resource: [KernelThing]}; caller decrefs. */
json_t *blame_footprints(const json_t *blame);

/* *ret: the things to remove before a rejoin, as {id: KernelThing}; caller decrefs.  -EBUSY: that would not
 * make the kernel as it was, or would write to a disk that another node may use; err names the thing. */
int blame_to_undo(const json_t *blame, const struct undo_plan *plan, json_t **ret, struct err *err);

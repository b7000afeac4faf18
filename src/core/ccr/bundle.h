/* A bundle: the files of several tables in one file, so that a disk gets all of them or none.  Pure.
 *
 * It has the format of a table.  A key is the name of a table, its value the text of that file; "" removes
 * the file.  The generation is that of the commit, or BUNDLE_SNAPSHOT. */
#pragma once
#include <stdint.h>

#define BUNDLE		".bundle"  /* its place in a StoreRequest; no table can have this name */
#define BUNDLE_SNAPSHOT UINT64_MAX /* the tables of the members, which replace newer ones, too */

/* Must this file of a table (NULL: there is none) get the text of the bundle?  It may be incomplete after a
 * power cut, or belong to a later commit. */
bool bundle_replaces(uint64_t bundle_gen, const char *text, const char *file);

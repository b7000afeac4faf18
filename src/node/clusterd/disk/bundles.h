/* The bundles (core/ccr/bundle.h) on the disk of this node.  A committed bundle stays until the files of its
 * tables are durable, so a commit waits for no sync of these.  The functions block, and return 0 or -errno.
 */
#pragma once
#include "base/paths.h"

#define PATH_BUNDLES PATH_CCR "/.bundles"

int bundles_intend(const char *text);
int bundles_drop(void);
/* Makes the bundle durable, and writes the files of its tables.  has_intent: bundles_intend() had this text.
 */
int bundles_commit(const char *text, bool has_intent);
/* Makes a few of these files durable, and removes a bundle that has no others.  1: there are more. */
int bundles_settle_some(void);
/* The same for all.  Call it before the files are read: a power cut may have taken some. */
int bundles_settle(void);

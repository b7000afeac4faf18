/* Looks at the firewall of this machine before it becomes a node.  Changes nothing. */
#pragma once
#include "base/buf.h"
#include "cmd/install/join.h"

/* Adds a note with the commands that let the cluster through, if the firewall seems to block it. */
void firewall_check(const struct share *share, struct strlist *notes);

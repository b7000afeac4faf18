/* Cgroups outside that of pmfd in which services run: the slices of units, containers, and the scopes of
 * systemd that processes have moved to.  A covered cgroup parks like pmfd's own: it has the gate, failfastd
 * has its freezer, and its processes are killed before a rejoin.  One that cannot be covered stays in the
 * list, with the reason. */
#pragma once
#include "network/gate/cover.h"
#include "network/gate/page.h"

struct covers;

/* Takes over the list of the previous pmfd. */
struct covers *covers_new(const struct gate_page *page, int failfast_fd);
void covers_add(struct covers *covers, const struct cover_request *request);
void covers_remove(struct covers *covers, const char *name);
/* Covers a scope.  It leaves the list when systemd has removed it. */
void covers_add_scope(struct covers *covers, const char *cgroup);
void covers_drop_ended_scopes(struct covers *covers);

/* Is this cgroup, or one above it, covered? */
bool covers_include(const struct covers *covers, const char *cgroup);
/* Why the node cannot park; NULL: all are covered. */
const char *covers_gap(const struct covers *covers);

/* The steps before a rejoin.  covers_kill() returns the name of one that has not ended yet; NULL: all have.
 * covers_finish() removes their addresses, and empties the list. */
int covers_shut(const struct covers *covers, struct err *err);
const char *covers_kill(const struct covers *covers);
int covers_finish(struct covers *covers, struct err *err);

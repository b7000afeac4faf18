/* Puts a cgroup, and all cgroups below it, behind the gate.  For pmfd. */
#pragma once
#include "network/gate/page.h"

/* Attaches the gate to the cgroup whose directory is cgroup_fd.  A second call changes nothing. */
int gate_cgroup_guard(const struct gate_page *page, int cgroup_fd, struct err *err);
void gate_cgroup_unguard(const struct gate_page *page, int cgroup_fd);
/* No packet of the cgroup leaves the node again.  The sockets of killed processes would else send their
 * last data when the gate opens.  This also holds after the cgroup is removed. */
int gate_cgroup_shut(const struct gate_page *page, int cgroup_fd, struct err *err);

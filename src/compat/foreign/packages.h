/* The package manager of this node. */
#pragma once

/* Does apt, dpkg or rpm hold its lock?  This takes no lock itself. */
bool packages_are_changing(void);

/* How MariaDB reads the name of a setting.  Pure. */
#pragma once

/* MariaDB reads "loose-a-b" as a_b.  Caller frees. */
char *settings_mariadb_name(const char *spelled);
/* Can this setting keep commits from a replica, as a replication filter does?  Stored settings may have such
 * names, spelled with dashes. */
bool settings_mariadb_loses_commits(const char *spelled);

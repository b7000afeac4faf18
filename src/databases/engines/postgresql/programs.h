/* Where the packages of a distribution put the programs of PostgreSQL. */
#pragma once

#define PG_VERSION_FIRST 10 /* the range of major versions that is searched */
#define PG_VERSION_LAST	 40

/* NULL: this major version is not installed.  Caller frees. */
char *pg_installed_dir(long version);
/* The same, but never NULL: then it is the directory of Debian, for messages. */
char *pg_bin_dir(long version);

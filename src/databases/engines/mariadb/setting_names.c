#include "databases/engines/mariadb/setting_names.h"

#include "base/buf.h"

char *settings_mariadb_name(const char *spelled)
{
	char *name = xstrdup(text_after(spelled, "loose-") ?: spelled);

	for (char *dash = name; (dash = strchr(dash, '-'));)
		*dash = '_';
	return name;
}

/* The server also takes the beginning of a name. */
bool settings_mariadb_loses_commits(const char *spelled)
{
	static const char *const beginnings[] = { "replicate_",	     "binlog_do_db", "binlog_ignore_db",
						  "slave_skip",	     "slave_exec",   "skip_log_bin",
						  "disable_log_bin", "rpl_" };
	_cleanup_free_ char *name = settings_mariadb_name(spelled);

	for (size_t i = 0; i < ARRAY_SIZE(beginnings); i++)
		if (text_after(name, beginnings[i]) || text_after(beginnings[i], name))
			return true;
	return false;
}

/* postgresql.auto.conf wins over the settings of the cluster, and is not replicated.  So ALTER SYSTEM fails,
 * and the file loses what the cluster sets. */
#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>

#include "base/file.h"
#include "databases/engines/postgresql/conf_file.h"
#include "databases/engines/postgresql/pg.h"

constexpr size_t AUTO_CONF_MAX = 1 << 20;
constexpr long ALLOW_ALTER_SYSTEM_SINCE = 17;

static bool is_set_by_cluster(const struct instance *in, const char *line, json_t *settings)
{
	const char *name;
	json_t *unused;

	json_object_foreach(settings, name, unused) {
		_cleanup_free_ char *value = conf_line_value(line, name);

		if (value)
			return true;
	}
	return pg_line_ends_tls(in, line);
}

/* Tools for backups write the settings of a role there. */
static json_t *list_cluster_settings(const struct instance *in)
{
	json_t *settings = NULL;

	(void)instance_settings(in, &settings, NULL); /* pg_add_settings() reports a failure */
	settings = settings ?: json_object();
	ju_set_str(settings, "primary_conninfo", "");
	ju_set_str(settings, "primary_slot_name", "");
	ju_set_str(settings, "synchronous_standby_names", "");
	return settings;
}

int auto_conf_clean(struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/postgresql.auto.conf", in->data_dir), *text = NULL;
	_cleanup_json_ json_t *settings = list_cluster_settings(in);
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_(buf_done) struct buf kept = { 0 };
	uint32_t digest = 0; /* too short to give a secret away */
	bool changed = false;
	size_t len;
	AS_USER(in);

	if (file_read(path, AUTO_CONF_MAX, &text, &len, NULL) == 0)
		strlist_split(&lines, text, "\n");
	FOR_ALL(line, lines) {
		if (is_set_by_cluster(in, line, settings)) {
			changed = true;
		} else if (*line) {
			buf_printf(&kept, "%s\n", line);
			digest += *line == '#' ? 0 : (uint32_t)hash_text(HASH_START, line) % UINT16_MAX;
		}
	}
	in->report.altered = FIGURE(digest);
	return changed ? file_write(path, kept.s ?: "", kept.len, 0600, true, err) ?: 1 : 0;
}

/* An older server cannot write its new file while a directory has that name.  Copies leave it out. */
int auto_conf_lock(const struct instance *in, struct strlist *argv, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/" AUTO_CONF_LOCK, in->data_dir);
	AS_USER(in);

	if (pg_data_version(in) >= ALLOW_ALTER_SYSTEM_SINCE) {
		strlist_add(argv, "--allow_alter_system=off");
		auto_conf_unlock(in);
		return 0;
	}
	(void)unlink(path); /* a crash may have left the file */
	if (mkdir(path, 0700) < 0 && errno != EEXIST)
		return err_set(err, -errno, "cannot create %s: %s", path, strerror(errno));
	return 0;
}

void auto_conf_unlock(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf("%s/" AUTO_CONF_LOCK, in->data_dir);
	AS_USER(in);

	(void)rmdir(path);
}

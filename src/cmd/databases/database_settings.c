/* The options -s, --secret-setting and -u.  A name is in Settings or in Setting_files, never in both. */
#include "base/secret.h"
#include "cmd/common/client.h"
#include "cmd/databases/operation.h"
#include "databases/core/settings.h"

struct settings {
	json_t *open, *files;
};

static void settings_done(struct settings *s)
{
	json_decref(s->open);
	json_decref(s->files);
}

static bool is_password(const char *name, const char *value)
{
	return text_ends_with(name, "filekey") ? *value && !text_after(value, "FILE:")
					       : strstr(value, "password=") != NULL;
}

/* A script may repeat a setting, and restore --into copies them. */
static bool is_public_already(const struct objects *objects, const char *name, const char *value)
{
	FOR_ALL(group, objects->config->groups)
		FOR_ALL(resource, group->resources) {
			_cleanup_json_ json_t *settings = NULL;

			(void)settings_parse(resource_prop(resource, "Settings")->value, &settings, NULL);
			if (streq(ju_str(settings, name, ""), value))
				return true;
		}
	return false;
}

/* Refuses what is certain to be a password, and warns of a name that only looks like that of one. */
static int check_for_secrets(const struct cmdline *line, const struct objects *objects, json_t *given,
			     struct err *err)
{
	const char *name;
	json_t *json;

	json_object_foreach(given, name, json) {
		const char *value = json_string_value(json);

		if (is_password(name, value) && !is_public_already(objects, name, value))
			return err_set(
				err, -1,
				"all roles of the cluster could read the password in %1$s; write the value "
				"into a file, and give --secret-setting %1$s=FILE",
				name);
		if (is_password(name, value) || secret_is_ocf_parameter(name))
			command_note(line,
				     "Warning: all roles of the cluster can read %1$s, also later in the "
				     "history; give a secret with --secret-setting %1$s=FILE",
				     name);
	}
	return 0;
}

static int read_given(const struct cmdline *line, const struct settings *given, struct err *err)
{
	const char *name;
	json_t *file;

	FOR_ALL(assignment, line->values['s'])
		if (settings_set(given->open, assignment, err) < 0)
			return -1;
	FOR_ALL(assignment, line->values[OPT_SECRET_SETTING])
		if (settings_set(given->files, assignment, NULL) < 0)
			return err_set(err, -1,
				       "--secret-setting takes NAME=FILE; write the value into that file");
	json_object_foreach(given->files, name, file)
		if (json_object_get(given->open, name))
			return err_set(err, -1, "%s is given twice; leave out -s", name);
	return 0;
}

static int remove_named(const struct cmdline *line, const struct settings *given, const struct settings *all,
			struct err *err)
{
	_cleanup_free_ char *before = settings_format(all->open);

	FOR_ALL(name, line->values['u']) {
		if (ju_get_nocase(given->open, name) || ju_get_nocase(given->files, name))
			return err_set(err, -1, "%s is both set and removed; leave out -s or -u", name);
		if (json_object_del(all->open, name) < 0 && json_object_del(all->files, name) < 0)
			return err_set(err, -1, "%s is not set; the settings are: %s", name,
				       *before ? before : "none");
	}
	return 0;
}

static int apply_given(const struct cmdline *line, const struct settings *given, const struct settings *all)
{
	const char *name;
	json_t *value;

	json_object_foreach(given->open, name, value) {
		(void)json_object_del(all->files, name);
		ju_set_str(all->open, name, json_string_value(value));
	}
	json_object_foreach(given->files, name, value) {
		_cleanup_free_ char *path = NULL;
		int r = database_store_secret(line, json_string_value(value),
					      cmdline_has(line, OPT_ONLY_PRINT), &path);

		if (r != EXIT_OK)
			return r;
		command_note(line, "Keep the value of %s outside the cluster, too; no export has it", name);
		if (json_object_del(all->open, name) == 0)
			command_note(line,
				     "Warning: the history still has the former value of %s; use another one",
				     name);
		ju_set_str(all->files, name, path);
	}
	return EXIT_OK;
}

int database_settings(const struct cmdline *line, const struct objects *objects,
		      const struct resource_config *before, char **ret, char **ret_files)
{
	_cleanup_(settings_done) struct settings all = { 0 }, given = { json_object(), json_object() };
	struct err err = { 0 };
	int r = settings_parse(resource_prop(before, "Settings")->value, &all.open, &err)
			?: settings_parse(resource_prop(before, "Setting_files")->value, &all.files, &err);
	size_t secrets = json_object_size(all.files);

	if (r < 0 || read_given(line, &given, &err) < 0 || remove_named(line, &given, &all, &err) < 0 ||
	    check_for_secrets(line, objects, given.open, &err) < 0)
		return command_failed(line, EXIT_INVALID, "change the settings", err.text);
	r = apply_given(line, &given, &all);
	if (r != EXIT_OK)
		return r;
	*ret = settings_format(all.open);
	if (json_object_size(given.files) || json_object_size(all.files) != secrets)
		*ret_files = settings_format(all.files);
	return EXIT_OK;
}

/* The settings of the servers.  Every user can read the properties, so for a secret they have only its file.
 */
#include "databases/core/settings.h"

#include <errno.h>
#include <stdio.h>

#include "base/secret.h"
#include "base/secret_store.h"
#include "databases/instance/database.h"

json_t *instance_setting_files(const struct instance *in)
{
	json_t *files = NULL;

	(void)settings_parse(method_str(in->m, "Setting_files", ""), &files,
			     NULL); /* Validate has seen them */
	return files;
}

static int read_value(const struct instance *in, const char *name, const json_t *path, char **ret,
		      struct err *err)
{
	if (instance_secret_at(in, json_string_value(path), ret, NULL) == 0)
		return 0;
	return err_set(
		err, -ENOKEY,
		"this node lacks a secret setting; run: cluster database set --secret-setting %s=FILE %s",
		name, in->m->rs);
}

int instance_settings(const struct instance *in, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *files = instance_setting_files(in);
	bool validates = in->m->create || in->m->update;
	int r = settings_parse(method_str(in->m, "Settings", ""), ret, err);
	const char *name;
	json_t *path;

	json_object_foreach(files, name, path) {
		_cleanup_free_ char *value = NULL;

		if (r == 0 && read_value(in, name, path, &value, validates ? NULL : err) < 0 && !validates)
			r = -ENOKEY;
		if (value && !(validates && secret_is_stand_in(value)))
			ju_set_str(*ret, name, value);
	}
	return r;
}

/* An export has no secrets, and must be restored all the same. */
static int validate_file(const struct instance *in, const char *name, const json_t *path, struct err *err)
{
	bool is_new = in->m->update ? !strstr(method_old(in->m, "Setting_files"), json_string_value(path))
				    : *method_str(in->m, "First_node", "") != '\0';
	_cleanup_free_ char *value = NULL;
	struct err why = { 0 };

	if (!secret_store_has_path(json_string_value(path)))
		return err_set(err, -EINVAL,
			       "Setting_files takes only files of " SECRET_STORE
			       "; use cluster database set --secret-setting");
	if (read_value(in, name, path, &value, &why) < 0 && is_new)
		return err_set(err, why.code, "%s", why.text);
	if (why.code)
		(void)printf("caution: %s\n", why.text);
	else if (secret_is_stand_in(value))
		(void)printf("caution: a dry run stores no secret, so it does not check %s\n", name);
	return 0;
}

int instance_validate_setting_files(const struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *files = NULL;
	int r = settings_parse(method_str(in->m, "Setting_files", ""), &files, err);
	const char *name;
	json_t *path;

	json_object_foreach(files, name, path)
		r = r ?: validate_file(in, name, path, err);
	return r;
}

static void hide(char **text, const char *secret)
{
	struct buf shown = { 0 };
	const char *rest = *text;

	for (const char *at; (at = strstr(rest, secret)); rest = at + strlen(secret))
		buf_printf(&shown, "%.*s" SECRET_HIDDEN, (int)(at - rest), rest);
	buf_puts(&shown, rest);
	free(*text);
	*text = buf_take(&shown);
}

void instance_hide_secrets(const struct instance *in, char **text)
{
	_cleanup_json_ json_t *files = instance_setting_files(in);
	const char *name;
	json_t *path;

	json_object_foreach(files, name, path) {
		_cleanup_free_ char *value = NULL;

		if (secret_store_read(json_string_value(path), &value, NULL) == 0 && *value)
			hide(text, value);
	}
}

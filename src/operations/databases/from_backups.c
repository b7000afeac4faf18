/* The operation "create-from-backups": configures a database without data, and gives it the properties that
 * its repository has.  Pure. */
#include "databases/core/settings.h"
#include "operations/databases/steps.h"

static const struct create_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, create_facts);
}

static enum step_result ask_repository(struct runner *r, const char *action, const json_t **ret)
{
	const char *input = runner_dump(r, ju_pack("{ss}", "do", action));

	return runner_tool(r, &(struct tool_run){ "backup", facts(r)->node, action, input }, ret);
}

static enum step_result find_backup(struct runner *r)
{
	const json_t *output = NULL;
	enum step_result result = ask_repository(r, "list", &output);
	_cleanup_shape_ const struct backups_found *list = backups_found_read(output);

	if (result == STEP_FAILED)
		runner_note(r, facts(r)->has_passphrase
				       ? "The file of --backup-passphrase may have another passphrase than "
					 "the repository, or that may not be encrypted"
				       : "If the repository is encrypted, give --backup-passphrase FILE");
	if (result == STEP_DONE && !json_array_size(list->backups))
		return runner_fail(r, SCHA_ERR_RSRC,
				   "%s has no %s backup of that name; check the name, and the option -t",
				   database_value(&r->db, "Backup"), facts(r)->title);
	return result ?: ask_repository(r, "properties", NULL);
}

static json_t *parsed(const char *settings)
{
	json_t *json = NULL;

	(void)settings_parse(settings, &json, NULL); /* Validate has seen them */
	return json ?: json_object();
}

static void merge_settings(struct runner *r, json_t *stored)
{
	_cleanup_json_ json_t *settings = parsed(ju_str(stored, "Settings", "")),
			      *given = parsed(database_value(&r->db, "Settings"));
	_cleanup_json_ json_t *secrets = parsed(ju_str(stored, "Setting_files", "")),
			      *given_secrets = parsed(database_value(&r->db, "Setting_files"));
	_cleanup_free_ char *text = NULL;
	const char *name;
	json_t *value;

	(void)json_object_update(settings, given);
	text = settings_format(settings);
	ju_set_str(stored, "Settings", text);
	json_object_foreach(secrets, name, value)
		if (!json_object_get(given_secrets, name))
			runner_note(r,
				    "Warning: no backup has the secret setting %1$s.  Before the restore, "
				    "run: cluster database set --secret-setting %1$s=FILE %2$s",
				    name, r->db.config->name);
	(void)json_object_del(stored, "Setting_files");
}

/* Only create can set the port. */
static void compare_ports(struct runner *r, json_t *stored)
{
	long is = strtol(database_value(&r->db, "Port_list"), NULL, 10),
	     was = strtol(ju_str(stored, "Port_list", ""), NULL, 10);

	if (was && was != is)
		runner_note(r, "Warning: it had the port %ld, and has %ld now; --port chooses another", was,
			    is);
	(void)json_object_del(stored, "Port_list");
}

static bool is_given(const struct runner *r, const char *property)
{
	FOR_ALL(name, facts(r)->given)
		if (strieq(name, property))
			return true;
	return false;
}

static enum step_result take_properties(struct runner *r)
{
	const json_t *output = NULL;
	enum step_result result = ask_repository(r, "properties", &output);
	json_t *stored = runner_object(r), *changed = runner_object(r), *value;
	const char *property;

	if (result)
		return result;
	if (!json_object_size(output))
		runner_note(r, "Warning: this repository does not have the settings and access rules.  "
			       "Give them, and Backup_keep, with cluster database set");
	(void)json_object_update(stored, (json_t *)output);
	merge_settings(r, stored);
	compare_ports(r, stored);
	json_object_foreach(stored, property, value)
		if (json_is_string(value) && !is_given(r, property) &&
		    !streq(json_string_value(value), database_value(&r->db, property)))
			(void)json_object_set(changed, property, value);
	if (json_object_size(changed))
		result = runner_set(r, r->db.config->name, json_incref(changed), true);
	if (result == STEP_FAILED)
		runner_note(r, "The stored properties do not fit these nodes.  Remove the cause, and repeat "
			       "that clresource command before the restore");
	return result;
}

static const struct operation_step steps[] = {
	{ "configure", "configuring the database", NULL, create_configure, create_remove_groups },
	{ "find", "reading the repository", NULL, find_backup },
	{ "properties", "taking the stored properties", NULL, take_properties, .is_final = true },
	{ 0 },
};

const struct operation_kind operation_create_from_backups = { OPERATION_CREATE "-from-backups", "create",
							      steps, &create_facts_shape, .creates = true };

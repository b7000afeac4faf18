/* The checks before a major upgrade.  They change nothing. */
#include <time.h>

#include "base/json.h"
#include "base/plain.h"
#include "cmd/common/view.h"
#include "cmd/databases/upgrade.h"

int upgrade_check_kind(const struct upgrade_run *run)
{
	if (database_is_mariadb(&run->db))
		return upgrade_refuse(
			run, EXIT_TYPE,
			"this command upgrades only PostgreSQL; for MariaDB, make a new database "
			"with the new version, and load a dump into it");
	if (resource_prop(run->db.config, "Upgrade") == &no_property)
		return upgrade_refuse(
			run, EXIT_STATE,
			"the cluster still works at the level of an earlier release; commit its "
			"upgrade first: scversions -c");
	return EXIT_OK;
}

/* The place for each reason why a database must not begin an upgrade, whatever its nodes say. */
static int check_database(const struct upgrade_run *run)
{
	const char *group = run->db.role_config->group;

	if (group_status(&run->objects, group)->suspended)
		return upgrade_refuse(run, EXIT_STATE,
				      "it is suspended; end that with clresourcegroup resume %s", group);
	if (database_follows(&run->db))
		return upgrade_refuse(run, EXIT_STATE,
				      "it follows a peer, and must have its version; upgrade the peer, and "
				      "create this database anew");
	if (*resource_prop(run->db.config, "Peer_password_file")->value &&
	    streq(resource_prop(run->db.config, "Peer_user")->value, "parhelion_peer"))
		command_note(&run->line, "Warning: a cluster that follows this database cannot follow the "
					 "upgrade; create its database anew afterwards");
	return database_need_primary(&run->line, "upgrade", &run->db);
}

static int check_bin_dir(const struct upgrade_run *run, struct major_upgrade *plan)
{
	const char *old = resource_prop(run->db.config, "Bin_dir")->value;
	const char *given = cmdline_get(&run->line, 'b') ?: "";

	if (*old && !*given)
		return upgrade_refuse(
			run, EXIT_INVALID,
			"its Bin_dir is %s; name the directory of the new programs with --bin-dir", old);
	if ((*given && *given != '/') || MAX(strlen(old), strlen(given)) >= UPGRADE_TEXT_BYTES)
		return upgrade_refuse(run, EXIT_INVALID,
				      "--bin-dir and Bin_dir must be full paths of less than %d bytes",
				      UPGRADE_TEXT_BYTES);
	text_printf(plan->old_bin, sizeof plan->old_bin, "%s", old);
	text_printf(plan->new_bin, sizeof plan->new_bin, "%s", given);
	return EXIT_OK;
}

static int check_instances(const struct upgrade_run *run)
{
	FOR_ALL(on, run->db.instances->nodes) {
		const char *role = streq(on->node, run->db.primary) ? "primary" : "replica";

		if (!upgrade_instance(run, on->node) || !streq(instance_value(on, "role"), role) ||
		    streq(instance_value(on, "ready"), "no"))
			return upgrade_refuse(
				run, EXIT_STATE,
				"%s has no working %s now; mend it (see cluster database status), or "
				"take it out with cluster database remove-node",
				on->node, role);
	}
	return EXIT_OK;
}

/* The last replica that has the room, and may be the primary, keeps the old copy. */
static void take_findings(const struct upgrade_run *run, const struct resource_on_node *on,
			  const json_t *found, struct major_upgrade *plan)
{
	json_t *note;
	size_t i;

	json_array_foreach(ju_arr(found, "notes"), i, note) {
		_cleanup_free_ char *text = plain_text(json_string_value(note) ?: "");

		command_note(&run->line, "Warning: %s: %s", on->node, text);
	}
	if (streq(on->node, run->db.primary)) {
		plan->from = ju_int(found, "version", 0);
		text_printf(plan->identity, sizeof plan->identity, "%s", ju_str(found, "identity", ""));
		text_printf(plan->node, sizeof plan->node, "%s", on->node);
	} else if (ju_bool(found, "room", false) && instance_can_take_over(&run->db, on)) {
		text_printf(plan->kept, sizeof plan->kept, "%s", on->node);
	}
}

int upgrade_check_nodes(struct upgrade_run *run, int to, struct major_upgrade *ret)
{
	struct major_upgrade plan = { .phase = UPGRADE_CONVERTING, .to = to };
	_cleanup_json_ json_t *answers = NULL;
	int r = check_bin_dir(run, &plan) ?: check_database(run) ?: check_instances(run);

	if (r != EXIT_OK)
		return r;
	upgrade_say("Checking the nodes for PostgreSQL %d.", to);
	r = upgrade_run_tool(run, NULL,
			     ju_pack("{ss,si,ss,ss}", "do", "check", "to", to, "bin_dir", plan.new_bin,
				     "primary", run->db.primary),
			     &answers);
	if (r != EXIT_OK)
		return r;
	FOR_ALL(on, run->db.instances->nodes)
		take_findings(run, on, ju_obj(answers, on->node), &plan);
	if (!*plan.kept)
		return upgrade_refuse(
			run, EXIT_STATE,
			"no replica has room for the old copy beside the new one; make room for a "
			"second copy of the data on one that can be the primary");
	plan.began = time(NULL);
	*ret = plan;
	return EXIT_OK;
}

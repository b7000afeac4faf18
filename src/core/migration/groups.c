/* Steps for the tables of resource groups. */
#include "core/migration/steps.h"
#include "core/rgm/model.h"
#include "core/rgm/service_parts.h"
#include "databases/core/settings.h"

struct resource {
	const struct migration *m;
	const char *table, *group, *name;
	json_t *data; /* of the group */
};

static void for_each_resource(const struct migration *m, void (*step)(const struct resource *r))
{
	const char *table;
	json_t *data;

	json_object_foreach(m->tables, table, data) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		if (text_after(table, TABLE_RG))
			group_resources(data, &names);
		FOR_ALL(name, names)
			step(&(struct resource){ m, table, text_after(table, TABLE_RG), name, data });
	}
}

/* key: below the resource. */
static const char *value_of(const struct resource *r, const char *key)
{
	return ju_strf(r->data, "", "rs.%s.%s", r->name, key);
}

static bool has_type(const struct resource *r, const char *type)
{
	const char *version = text_after(value_of(r, "type"), type);

	return version && (!*version || *version == ':');
}

static void replace_default(const struct resource *r, const char *key, struct old_default setting)
{
	_cleanup_free_ char *whole = xasprintf("rs.%s.%s", r->name, key);

	migration_replace_default(r->m, r->table, whole, setting);
}

static bool declares(const struct resource *r, const char *property)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RT "%s", value_of(r, "type"));
	_cleanup_(rt_freep) struct rt *rt = migration_type(ju_obj(r->m->tables, table));

	return rt && rt_param_find(rt, property);
}

static void drain_clients(const struct resource *r)
{
	migration_replace_default(r->m, r->table, "rg.prop.Drain_timeout", (struct old_default){ "0", "3" });
}

/* ---- databases ---- */

static bool sets_event_scheduler(json_t *settings)
{
	const char *name;
	json_t *value;

	json_object_foreach(settings, name, value)
		if (text_ends_with(name, "event_scheduler") || text_ends_with(name, "event-scheduler"))
			return true;
	return false;
}

static void keep_events_off(const struct resource *r)
{
	_cleanup_json_ json_t *settings = NULL;
	_cleanup_free_ char *text = NULL;

	if (!has_type(r, "PARHELION.mariadb_replica") ||
	    settings_parse(value_of(r, "ext.Settings"), &settings, &(struct err){ 0 }) < 0 ||
	    sets_event_scheduler(settings))
		return;
	ju_set_str(settings, "event_scheduler", "OFF");
	text = settings_format(settings);
	ju_set_strf(r->data, text, "rs.%s.ext.Settings", r->name);
}

/* Under 0.2.0 the events of MariaDB did not run.  One that began now could delete rows. */
void step_keep_events_off(const struct migration *m)
{
	for_each_resource(m, keep_events_off);
}

static void keep_backups_for_months(const struct resource *r)
{
	_cleanup_free_ char *keep = backup_keep_migrate(value_of(r, "ext.Backup_keep"));

	if (*keep)
		ju_set_strf(r->data, keep, "rs.%s.ext.Backup_keep", r->name);
}

static void database_defaults(const struct resource *r)
{
	bool is_instance =
		has_type(r, "PARHELION.postgresql_replica") || has_type(r, "PARHELION.mariadb_replica");

	if (is_instance || has_type(r, "PARHELION.primary"))
		drain_clients(r);
	if (is_instance)
		keep_backups_for_months(r);
	if (is_instance && declares(r, "Wait_for"))
		replace_default(r, "ext.Wait_for", (struct old_default){ "ONE_REPLICA", "ENOUGH_REPLICAS" });
	if (is_instance)
		replace_default(r, "ext.Durability", (struct old_default){ "WHILE_POSSIBLE", NULL });
	/* No table tells whether the user has written rules.  The keeper looks. */
	if (has_type(r, "PARHELION.postgresql_replica"))
		replace_default(r, "ext.Clients", (struct old_default){ "samenet", "unedited" });
	/* No table tells whether the servers can do TLS.  With today's default their keeper finds out. */
	if (is_instance)
		replace_default(r, "ext.Replication_tls", (struct old_default){ "OFF", NULL });
}

void step_database_defaults(const struct migration *m)
{
	for_each_resource(m, database_defaults);
}

/* ---- services ---- */

/* A resource that only has the name of its group may be an agent's, which keeps Sun's behaviour. */
static bool has_service_address(const struct resource *r)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *shared = xasprintf(TABLE_RG "%s-sa-rg", r->name);
	bool found = ju_obj(r->m->tables, shared);

	group_resources(r->data, &names);
	FOR_ALL(name, names) {
		_cleanup_(service_member_done) struct service_member member =
			service_member_of(r->group, r->data, name);

		found |= member.part == PART_ADDRESS || member.part == PART_NETWORK;
	}
	return found;
}

/* These servers log each probe, or fork for it. */
static bool has_costly_probe(const struct resource *r)
{
	return has_type(r, "PARHELION.samba") || has_type(r, "PARHELION.mariadb") ||
	       has_type(r, "PARHELION.postgresql");
}

/* Gives a service what "cluster service add" sets today.  An XML export lists defaults, too, so there a
 * service with stored parts keeps its values: 0.5.0 may have added the service, and the user chosen a 0. */
static void service_defaults(const struct resource *r)
{
	_cleanup_(service_member_done) struct service_member member =
		service_member_of(r->group, r->data, r->name);

	if ((member.is_stored && r->m->has_defaults) ||
	    (member.part != PART_PROGRAM && member.part != PART_JOINED) || !has_service_address(r))
		return;
	drain_clients(r);
	if (*value_of(r, "ext.Promoted_by") || !declares(r, "Outage_limit"))
		return;
	if (has_costly_probe(r) && !*value_of(r, "ext.Outage_limit"))
		replace_default(r, "prop.Thorough_probe_interval", (struct old_default){ "60", "10" });
	replace_default(r, "ext.Outage_limit", (struct old_default){ "0", "45" });
}

/* Before 0.5.0 only the names told which resources form a service. */
static void store_part(const struct resource *r)
{
	_cleanup_(service_member_done) struct service_member member =
		service_member_of(r->group, r->data, r->name);

	if (member.part != PART_NONE &&
	    !ju_strf(ju_obj(r->m->present, r->table), NULL, "rs.%s.type", r->name))
		service_member_store(&member, r->data, r->name);
}

void step_complete_services(const struct migration *m)
{
	for_each_resource(m, service_defaults);
	for_each_resource(m, store_part);
}

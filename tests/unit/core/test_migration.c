/* What the migration makes of single forms.  tests/releases has whole clusters. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/infrastructure.h"
#include "core/ccr/ccr.h"
#include "core/dev/disktable.h"
#include "core/migration/migration.h"
#include "core/rgm/rt.h"

#define RTR(vendor, type, rest) \
	"RESOURCE_TYPE = " type "; VENDOR_ID = " vendor "; RT_BASEDIR = /opt/t; STOP = stop; " rest
#define PROPERTY(name, type) "{ PROPERTY = " name "; EXTENSION; " type "; }"
#define LIMIT		     PROPERTY("Outage_limit", "INT; DEFAULT = 0")
#define WAIT_FOR	     PROPERTY("Wait_for", "STRING; DEFAULT = ONE_REPLICA")

#define TYPES                                                                                              \
	"'rgm_rt_SUNW.gds':{'path':'/gds','rtr':'" RTR(                                                    \
		"SUNW", "gds",                                                                             \
		"START = s;" LIMIT) "'},"                                                                  \
				    "'rgm_rt_T.app':{'path':'/app','rtr':'" RTR(                           \
					    "T", "app",                                                    \
					    "START = s;") "'},"                                            \
							  "'rgm_rt_PARHELION.mariadb_replica':{'path':'/"  \
							  "m','rtr':'" RTR("PARHELION", "mariadb_replica", \
									   "START = s;" WAIT_FOR) "'}"
#define CLUSTER(keys)  "'infrastructure':{'cluster.properties.takeover_time':'340'" keys "}"
#define WEB(keys)      "'rgm_rg_web-rg':{'rs.web.type':'SUNW.gds'" keys "}"
#define WEB_IP	       ",'rs.web-ip.type':'SUNW.LogicalHostname'"
#define WEB_KEYS       ",'rs.web.service':'web','rs.web.service_part':'program'"
#define DATABASE(keys) "'rgm_rg_db':{'rs.db.type':'PARHELION.mariadb_replica'" keys "}"
#define POSTGRESQL     ",'rs.db.type':'PARHELION.postgresql_replica'"
#define OF_CLUSTER     "infrastructure/cluster.properties."

static json_t *parse(const char *members)
{
	_cleanup_free_ char *text = xasprintf("{" TYPES ",%s}", members);
	json_t *json;

	for (char *quote = strchr(text, '\''); quote; quote = strchr(quote, '\''))
		*quote = '"';
	json = json_loads(text, 0, NULL);
	if (!json)
		fail_msg("%s", text);
	return json;
}

/* path: TABLE/KEY. */
static const char *value_at(const json_t *tables, const char *path)
{
	_cleanup_free_ char *table = xstrndup(path, strcspn(path, "/"));

	return ju_str(ju_obj(tables, table), strchr(path, '/') + 1, "(none)");
}

static const struct row {
	size_t level;
	const char *tables, *path, *value;
	const char *present; /* the tables are an export, and the cluster has these */
	bool has_defaults;
} rows[] = {
	{ 1, CLUSTER(""), OF_CLUSTER "level", "6" },
	{ 1, CLUSTER(""), OF_CLUSTER "restrict_output", "enabled" },
	{ 5, CLUSTER(""), OF_CLUSTER "restrict_output", "enabled" },
	{ 5, CLUSTER(",'cluster.properties.restrict_output':'disabled'"), OF_CLUSTER "restrict_output",
	  "disabled" },
	{ 5, CLUSTER(""), OF_CLUSTER "transport_heartbeat_timeout", "10000" },
	{ 5, CLUSTER(",'cluster.properties.takeover_time':'9000'"), OF_CLUSTER "transport_heartbeat_timeout",
	  "18000" },
	{ 5, CLUSTER(",'cluster.properties.transport_heartbeat_timeout':'340'"),
	  OF_CLUSTER "transport_heartbeat_timeout", "340" },
	{ 3, CLUSTER(""), OF_CLUSTER "max_patience", "3000" },
	{ 1, CLUSTER(""), OF_CLUSTER "fencing_action", "off" },
	{ 5, CLUSTER(",'cluster.properties.compatibility':'0.3.0'"), OF_CLUSTER "compatibility", "(none)" },
	{ 5, WEB(",'rg.prop.Compatibility':'0.3.0'"), "rgm_rg_web-rg/rg.prop.Compatibility", "(none)" },

	{ 3, WEB(WEB_IP), "rgm_rg_web-rg/rs.web-ip.service", "web" },
	{ 5, WEB(WEB_IP), "rgm_rg_web-rg/rs.web.service_part", "program" },
	{ 5, WEB(WEB_IP), "rgm_rg_web-rg/rg.prop.Drain_timeout", "3" },
	{ 5, WEB(WEB_IP), "rgm_rg_web-rg/rs.web.ext.Outage_limit", "45" },
	{ 4, WEB(WEB_IP ",'rs.web.ext.Outage_limit':'0'"), "rgm_rg_web-rg/rs.web.ext.Outage_limit", "0" },
	{ 5, WEB(WEB_IP WEB_KEYS), "rgm_rg_web-rg/rs.web.ext.Outage_limit", "45" },
	{ 5, WEB(WEB_IP WEB_KEYS), "rgm_rg_web-rg/rg.prop.Drain_timeout", "3" },
	{ 3, WEB(""), "rgm_rg_web-rg/rs.web.ext.Outage_limit", "(none)" },
	{ 3, WEB(WEB_IP ",'rs.web.type':'T.app'"), "rgm_rg_web-rg/rs.web.ext.Outage_limit", "(none)" },

	{ 2, DATABASE(""), "rgm_rg_db/rs.db.ext.Settings", "event_scheduler=OFF" },
	{ 2, DATABASE(",'rs.db.ext.Settings':'a=1'"), "rgm_rg_db/rs.db.ext.Settings",
	  "a=1;event_scheduler=OFF" },
	{ 2, DATABASE(",'rs.db.ext.Settings':'event-scheduler=ON'"), "rgm_rg_db/rs.db.ext.Settings",
	  "event-scheduler=ON" },
	{ 3, DATABASE(""), "rgm_rg_db/rs.db.ext.Settings", "(none)" },
	{ 5, DATABASE(""), "rgm_rg_db/rs.db.ext.Wait_for", "ENOUGH_REPLICAS" },
	{ 5, DATABASE(",'rs.db.ext.Backup_keep':'2m'"), "rgm_rg_db/rs.db.ext.Backup_keep", "62d" },
	{ 5, DATABASE(",'rs.db.ext.Backup_keep':'2h'"), "rgm_rg_db/rs.db.ext.Backup_keep", "2h" },
	{ 5, DATABASE(POSTGRESQL), "rgm_rg_db/rs.db.ext.Clients", "unedited" },
	{ 5, DATABASE(POSTGRESQL ",'rs.db.ext.Clients':'samenet'"), "rgm_rg_db/rs.db.ext.Clients",
	  "samenet" },
	{ 5, DATABASE(",'rs.db.ext.Replication_tls':'OFF'"), "rgm_rg_db/rs.db.ext.Replication_tls", "OFF" },

	{ 4, CLUSTER(""), OF_CLUSTER "max_patience", "500",
	  CLUSTER(",'cluster.properties.max_patience':'500'") },
	{ 4, DATABASE(""), "rgm_rg_db/rs.db.ext.Replication_tls", "REQUIRED",
	  DATABASE(",'rs.db.ext.Replication_tls':'REQUIRED'") },
	{ 4, DATABASE(",'rs.db.ext.Replication_tls':'OFF'"), "rgm_rg_db/rs.db.ext.Replication_tls", "(none)",
	  CLUSTER(""), true },
	{ 4, WEB(WEB_IP), "rgm_rg_web-rg/rs.web.service", "(none)", WEB(WEB_IP) },
	{ 5, WEB(WEB_IP WEB_KEYS ",'rs.web.ext.Outage_limit':'0'"), "rgm_rg_web-rg/rs.web.ext.Outage_limit",
	  "0", CLUSTER(""), true },
};

static void test_keys(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		_cleanup_json_ json_t *tables = parse(row->tables), *once = NULL;
		_cleanup_json_ json_t *present = row->present ? parse(row->present) : NULL;
		const struct migration m = { .tables = tables,
					     .from = (uint32_t)row->level,
					     .to = CMM_LEVEL,
					     .present = present,
					     .has_defaults = row->has_defaults };

		migrate(&m);
		if (!streq(value_at(tables, row->path), row->value))
			fail_msg("level %zu, %s: %s is %s", row->level, row->tables, row->path,
				 value_at(tables, row->path));
		once = json_deep_copy(tables);
		migrate(&m);
		assert_true(json_equal(once, tables));
	}
}

static void test_nothing_changes_before_the_commit(void **state)
{
	_cleanup_json_ json_t *tables = parse(CLUSTER("") "," WEB(WEB_IP)), *before = json_deep_copy(tables);

	migrate(&(struct migration){ .tables = tables, .from = CMM_LEVEL_MIN, .to = CMM_LEVEL_MIN });
	assert_true(json_equal(before, tables));
}

static void test_types(void **state)
{
	static const struct {
		const char *table, *property;
		bool has;
	} types[] = {
		{ "'path':'','rtr':'" RTR("systemd", "t", "START = unit_start;") "'", "Probe_command", true },
		{ "'path':'','rtr':'" RTR("OCF", "t", "START = ocf_start;") "'", "Outage_limit", true },
		{ "'path':'','rtr':'" RTR("OCF", "t", "START = ocf_start;" LIMIT) "'", "Pass_defaults",
		  true },
		{ "'path':'/mine','rtr':'" RTR("OCF", "t", "START = ocf_start;") "'", "Outage_limit", false },
		{ "'path':'/shipped','rtr':'" RTR("T", "t", "START = s;") "'", "Outage_limit", true },
		{ "'path':'/copy','rtr':'" RTR("T", "t", "START = s;") "'", "Outage_limit", false },
	};
	_cleanup_json_ json_t *shipped =
		parse("'rgm_rt_t':{'path':'/shipped','rtr':'" RTR("T", "t", "START = s;" LIMIT) "'}");

	for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
		_cleanup_free_ char *members = xasprintf("'rgm_rt_t':{%s}", types[i].table);
		_cleanup_json_ json_t *tables = parse(members);
		_cleanup_(rt_freep) struct rt *rt = NULL;
		const char *text;

		migrate(&(struct migration){
			.tables = tables, .from = 1, .to = CMM_LEVEL, .shipped = shipped });
		text = value_at(tables, "rgm_rt_t/rtr");
		assert_int_equal(rtr_parse(text, strlen(text), "", &rt, NULL, NULL), 0);
		if ((rt_param_find(rt, types[i].property) != NULL) != types[i].has)
			fail_msg("%s", text);
		assert_non_null(strstr(value_at(tables, "rgm_rt_PARHELION.mariadb_replica/rtr"), "#$tools "));
	}
}

static void test_the_undo_of_an_open_plan_brings_back_no_old_form(void **state)
{
	_cleanup_json_ json_t *tables = parse(CLUSTER("") "," WEB(WEB_IP)), *changes = NULL, *undone = NULL;
	_cleanup_free_ char *group = ju_dump(ju_obj(tables, "rgm_rg_web-rg"));
	struct ccr *ccr = ccr_new(1);
	const char *name;
	json_t *table;

	ju_set_new(tables, PLAN_TABLE, ju_pack("{ss,ss}", "rgm_rg_web-rg", group, "rgm_rg_new", "null"));
	json_object_foreach(tables, name, table)
		ccr_load(ccr, name, 1, table);
	changes = migration_changes(ccr, NULL);
	ccr_free(ccr);
	undone = json_loads(value_at(changes, PLAN_TABLE "/rgm_rg_web-rg"), 0, NULL);
	assert_true(json_equal(undone, ju_obj(changes, "rgm_rg_web-rg")));
	assert_string_equal(value_at(changes, PLAN_TABLE "/rgm_rg_new"), "null");
	assert_null(ju_obj(changes, "rgm_rt_T.app"));
}

static void test_fenced_disks_of_version_1(void **state)
{
	static const char *const keys[][2] = {
		{ "cluster.nodes.1.name", "n1" },
		{ "cluster.nodes.2.name", "n2" },
		{ "cluster.nodes.3.name", "n3" },
		{ "cluster.quorum_devices.1.name", "q" },
		{ "cluster.quorum_devices.1.properties.votecount", "1" },
		{ "cluster.quorum_devices.2.name", "data" },
		{ "cluster.quorum_devices.2.state", "enabled" },
		{ "cluster.quorum_devices.2.properties.role", "data" },
		{ "cluster.quorum_devices.2.properties.type", "iscsi" },
		{ "cluster.quorum_devices.2.properties.votecount", "0" },
		{ "cluster.quorum_devices.2.properties.default_fencing", "scsi3" },
		{ "cluster.quorum_devices.2.properties.portal", "10.0.0.9" },
		{ "cluster.quorum_devices.2.properties.target", "iqn.x" },
	};
	_cleanup_json_ json_t *table = json_object(), *disks = NULL, *again = NULL;
	_cleanup_json_ json_t *want =
		ju_pack("{ss,ss,ss,ss,ss,ss,ss}", "1.name", "data", "1.state", "enabled", "1.type", "iscsi",
			"1.default_fencing", "scsi3", "1.nodes", "n1,n3", "1.place.portal", "10.0.0.9",
			"1.place.target", "iqn.x");

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		ju_set_str(table, keys[i][0], keys[i][1]);
	infra_set_port(table, 2, 1);
	infra_set_port(table, 2, 3);
	disks = migration_take_disks(table);
	assert_true(json_equal(disks, want));
	assert_true(disktable_is_fenced(disks, table, 1));
	assert_int_equal(infra_find_device(table, "q"), 1);
	assert_int_equal(infra_next_device(table, 1), 0);
	again = json_deep_copy(table);
	assert_null(migration_take_disks(again));
	assert_true(json_equal(again, table));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_keys),
		cmocka_unit_test(test_nothing_changes_before_the_commit),
		cmocka_unit_test(test_types),
		cmocka_unit_test(test_the_undo_of_an_open_plan_brings_back_no_old_form),
		cmocka_unit_test(test_fenced_disks_of_version_1),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

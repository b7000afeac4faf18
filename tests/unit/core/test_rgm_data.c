/* Which groups wait for the second deadline of a lost node. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "core/ccr/ccr.h"
#include "core/dev/disktable.h"
#include "core/rgm/data.h"
#include "core/rgm/holdings.h"
#include "core/rgm/things.h"

#define TEXTS(name) "{ PROPERTY = " name "; EXTENSION; STRING; DEFAULT = \"\"; DESCRIPTION = \"-\"; }"

static const char *const types[][3] = {
	{ "DCS", "devicegroup", TEXTS("Kind") TEXTS("Devices") },
	{ "DCS", "filesystem",
	  TEXTS("MountPoint") TEXTS("Device") TEXTS("GlobalDevicePaths") TEXTS("FilesystemType") },
	{ "SUNW", "HAStoragePlus", TEXTS("GlobalDevicePaths") TEXTS("FilesystemMountPoints") },
	{ "HADS", "loghost", TEXTS("Disk_groups") TEXTS("Mount_table") },
	{ "SUNW", "gds", "" },
	{ "SUNW", "nfs", TEXTS("Server") },
	{ "OCF", "heartbeat.IPaddr", "" },
	{ "OCF", "heartbeat.pgsql", "" },
	{ "systemd", "nginx", "" },
	{ "ACME", "vault", "\n#$holds only disks=Safe\n" TEXTS("Safe") },
	{ "ACME", "partial", "\n#$holds disks=Safe\n" TEXTS("Safe") },
};

static struct ccr *ccr;
static struct rgm *rgm;

static void load(const char *table, json_t *data)
{
	struct err err = { 0 };

	ccr_load(ccr, table, 1, data);
	if (rgm_load_table(rgm, table, 1, data, NULL, &err) < 0)
		fail_msg("%s: %s", table, err.text);
	json_decref(data);
}

/* A group with one resource of the same name.  settings: "Name=value ..." of the resource. */
static void group(const char *name, const char *type, const char *settings, const char *after)
{
	_cleanup_(strlist_done) struct strlist pairs = { 0 };
	_cleanup_free_ char *table = xasprintf("rgm_rg_%s", name);
	json_t *data = ju_pack("{ss, ss, ss}", "rg.managed", "TRUE", "rg.prop.Takeover_after", after,
			       "rg.prop.Nodelist", "n1,n2");

	ju_set_strf(data, type, "rs.%s.type", name);
	ju_set_strf(data, "TRUE", "rs.%s.enabled", name);
	strlist_split(&pairs, settings, " ");
	for (size_t i = 0; i < pairs.n; i++)
		ju_set_strf(data, strchr(pairs.v[i], '=') + 1, "rs.%s.ext.%.*s", name,
			    (int)strcspn(pairs.v[i], "="), pairs.v[i]);
	load(table, data);
}

/* d1 is fenced, d2 is not. */
static int begin(void **state)
{
	json_t *disks = json_object();

	(void)state;
	ccr = ccr_new(1);
	rgm = rgm_new(1);
	rgm_set_ccr(rgm, ccr);
	load("infrastructure", ju_pack("{ss, ss, ss}", "cluster.nodes.1.name", "n1", "cluster.nodes.2.name",
				       "n2", "cluster.nodes.3.name", "n3"));
	for (unsigned id = 1; id <= 2; id++) {
		disktable_set(disks, id, DISK_NAME, id == 1 ? "d1" : "d2");
		disktable_set(disks, id, DISK_TYPE, "scsi3");
		disktable_set(disks, id, DISK_NODES, "n1,n2");
	}
	disktable_set(disks, 2, DISK_FENCING, "nofencing");
	load(DISKTABLE, disks);
	for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
		_cleanup_free_ char *table = xasprintf("rgm_rt_%s.%s", types[i][0], types[i][1]);

		load(table, ju_pack("{so}", "rtr",
				    json_sprintf("RESOURCE_TYPE = \"%s\"; VENDOR_ID = %s; RT_BASEDIR = /x;"
						 "START = a; STOP = b; %s",
						 types[i][1], types[i][0], types[i][2])));
	}
	group("dg", "DCS.devicegroup", "Kind=rawdisk Devices=d1", "Auto");
	group("cfs", "DCS.filesystem", "MountPoint=/global/a GlobalDevicePaths=dg FilesystemType=ext4",
	      "Auto");
	group("shared", "DCS.filesystem",
	      "MountPoint=/dev/global/.devices/d3 GlobalDevicePaths=dg FilesystemType=device", "Auto");
	group("nfs", "DCS.filesystem", "MountPoint=/global/n Device=filer:/n FilesystemType=nfs", "Auto");
	return 0;
}

static int end(void **state)
{
	(void)state;
	rgm_free(rgm);
	ccr_free(ccr);
	return 0;
}

#define PLUS "SUNW.HAStoragePlus"
#define FREE LEASE_LOAD_NONE
#define DATA LEASE_LOAD_DATA

static const struct {
	const char *type, *settings, *after;
	enum data_kind kind;
	enum lease_load load;
} rows[] = {
	{ "SUNW.gds", "", "Auto", DATA_NONE, FREE },
	{ "SUNW.gds", "", "Lease", DATA_NONE, FREE },
	{ "SUNW.gds", "", "Heartbeat_timeout", DATA_DECLARED, DATA },
	{ "SUNW.nfs", "", "Auto", DATA_NONE, DATA },
	{ "SUNW.nfs", "Server=AUTO", "Auto", DATA_NONE, DATA },
	{ "SUNW.nfs", "Server=KERNEL", "Auto", DATA_NONE, DATA },
	{ "SUNW.nfs", "Server=GANESHA", "Auto", DATA_NONE, FREE },
	{ "OCF.heartbeat.pgsql", "", "Auto", DATA_NONE, FREE },
	{ "OCF.heartbeat.IPaddr", "", "Auto", DATA_KERNEL_STATE, DATA },
	{ "OCF.heartbeat.IPaddr", "", "Lease", DATA_WAIVED, DATA },
	{ "systemd.nginx", "", "Heartbeat_timeout", DATA_DECLARED, DATA },
	{ "DCS.devicegroup", "Kind=md Devices=d1", "Auto", DATA_FENCED_DISK, DATA },
	{ "DCS.devicegroup", "Kind=md Devices=d1,d2", "Auto", DATA_UNFENCED_DISK, DATA },
	{ "DCS.devicegroup", "Kind=rawdisk Devices=d9", "Auto", DATA_UNKNOWN_DISK, DATA },
	{ "DCS.devicegroup", "Kind=lvm", "Auto", DATA_UNFENCED_DISK, DATA },
	{ "DCS.devicegroup", "Kind=drbd", "Auto", DATA_DRBD, DATA },
	{ "DCS.filesystem", "MountPoint=/global/b Device=/dev/sdb", "Auto", DATA_UNKNOWN_DISK, DATA },
	{ "DCS.filesystem", "MountPoint=/global/b FilesystemType=ceph", "Auto", DATA_NONE, FREE },
	{ PLUS, "FilesystemMountPoints=/data", "Auto", DATA_UNKNOWN_DISK, DATA },
	{ PLUS, "FilesystemMountPoints=/data GlobalDevicePaths=dg", "Auto", DATA_NONE, DATA },
	{ PLUS, "GlobalDevicePaths=/dev/did/dsk/d1s2", "Auto", DATA_FENCED_DISK, DATA },
	{ PLUS, "GlobalDevicePaths=/dev/did/dsk/d2", "Auto", DATA_UNFENCED_DISK, DATA },
	{ PLUS, "GlobalDevicePaths=/dev/global/dsk/d2", "Auto", DATA_UNFENCED_DISK, DATA },
	{ PLUS, "GlobalDevicePaths=/dev/global/dsk/d2 FilesystemMountPoints=/data", "Auto",
	  DATA_UNFENCED_DISK, DATA },
	{ PLUS, "GlobalDevicePaths=/dev/global/dsk/d3", "Auto", DATA_NONE, FREE },
	{ PLUS, "GlobalDevicePaths=/dev/global/dsk/d3s1 FilesystemMountPoints=/data", "Auto",
	  DATA_UNKNOWN_DISK, DATA },
	{ "ACME.vault", "Safe=/dev/did/dsk/d2", "Auto", DATA_UNFENCED_DISK, DATA },
	{ PLUS, "FilesystemMountPoints=/global/a", "Auto", DATA_NONE, FREE },
	{ PLUS, "FilesystemMountPoints=/global/n GlobalDevicePaths=dg", "Auto", DATA_NETWORK_FS, DATA },
	{ "HADS.loghost", "Disk_groups=dg Mount_table=x", "Auto", DATA_NONE, DATA },
	{ "HADS.loghost", "", "Auto", DATA_NONE, FREE },
	{ "HADS.loghost", "Disk_groups=/dev/sdc", "Auto", DATA_UNKNOWN_DISK, DATA },
};

static void test_kinds(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(taken_done) struct taken taken = { 0 };
		const struct rgm_rg *rg;
		enum lease_load lease_load;

		load("rgm_rg_g", NULL);
		group("g", rows[i].type, rows[i].settings, rows[i].after);
		rg = rg_find(rgm, "g");
		if (rs_is_watched(rg->rs[0]))
			rg->rs[0]->all.seen = json_object();
		rgm->data.indexed = false;
		data_index(rgm);
		things_add_wanted(rg->rs[0], &taken);
		lease_load = taken.things ? DATA : FREE;
		if (rg->data.kind != rows[i].kind || lease_load != rows[i].load)
			fail_msg("row %zu: kind %d, load %d", i, rg->data.kind, lease_load);
	}
}

static void test_whom_a_group_waits_for(void **state)
{
	const nodeset two = node_bit(2), three = node_bit(3);

	(void)state;
	group("raw", "DCS.devicegroup", "Kind=rawdisk Devices=d2", "Auto");
	group("web", "SUNW.gds", "", "Auto");
	rg_find(rgm, "web")->rs[0]->all.seen = json_object();
	rgm_set_parked(rgm, two | three, 0);
	assert_int_equal(rg_data_holders(rg_find(rgm, "raw")), two);
	assert_int_equal(rg_data_holders(rg_find(rgm, "dg")), 0);
	rgm_set_parked(rgm, two, two);
	assert_int_equal(rg_data_holders(rg_find(rgm, "dg")), two);
	assert_int_equal(rg_data_holders(rg_find(rgm, "web")), 0);
}

static void test_a_shorter_nodelist_does_not_end_the_wait(void **state)
{
	json_t *data;

	(void)state;
	group("raw", "DCS.devicegroup", "Kind=rawdisk Devices=d2", "Auto");
	rgm_set_parked(rgm, node_bit(2), 0);
	data = json_deep_copy(ccr_table(ccr, "rgm_rg_raw"));
	ju_set_str(data, "rg.prop.Nodelist", "n1");
	load("rgm_rg_raw", data);
	assert_int_equal(rg_data_holders(rg_find(rgm, "raw")), node_bit(2));
}

/* ---- nodes say what they hold ---- */

static void says(uint32_t node, const char *groups, const char *seen)
{
	_cleanup_json_ json_t *g = json_loads(groups, 0, NULL), *s = json_loads(seen, 0, NULL);

	assert_true(g && s);
	holdings_apply(rgm, node, &(struct rgm_holds){ .groups = g, .seen = s });
}

#define OLD(key, kind) "{\"old\": {\"r\": {\"" key "\": \"" kind "\"}}}"
#define SEEN(things)   "{\"g\": {" things "}}"
#define RAW(disk)      "DCS.devicegroup", "Kind=rawdisk Devices=" disk
#define GDS	       "SUNW.gds", ""
#define ADDRESS	       "\"address 10.0.0.5\": \"kernel_state\""

static const struct {
	const char *name, *type, *settings, *seen;
	const char *held; /* by node 2; NULL: it has not said */
	bool waits;
} holder_rows[] = {
	{ "an idle node", RAW("d2"), "{}", "{}", false },
	{ "a node that has not said", RAW("d2"), "{}", NULL, true },
	{ "the disk under another name", RAW("d2"), "{}", OLD("disk d2", "unfenced_disk"), true },
	{ "another disk", RAW("d1"), "{}", OLD("disk d2", "unfenced_disk"), false },
	{ "a fenced disk", RAW("d1"), "{}", OLD("disk d1", "fenced_disk"), false },
	{ "it was fenced when it was taken", RAW("d2"), "{}", OLD("disk d2", "fenced_disk"), true },
	{ "it was not", RAW("d1"), "{}", OLD("disk d1", "unfenced_disk"), true },
	{ "a disk without identity", RAW("d2"), "{}", OLD("mount /x", "unknown_disk"), true },
	{ "a mount that was never seen", PLUS, "FilesystemMountPoints=/a", "{}",
	  OLD("disk d2", "unfenced_disk"), true },
	{ "an agent that was never seen", GDS, "{}", OLD("disk d2", "unfenced_disk"), true },
	{ "the same beside an idle node", GDS, "{}", "{}", false },
	{ "the same when the cluster forms", GDS, "{}", NULL, true },
	{ "a harmless agent", GDS, SEEN(""), OLD("disk d2", "unfenced_disk"), false },
	{ "lost during its start", GDS, SEEN(""), "{\"g\": {\"g\": {\"start of g\": \"unseen\"}}}", true },
	{ "its address under another name", GDS, SEEN(ADDRESS), OLD("address 10.0.0.5", "kernel_state"),
	  true },
	{ "another address", GDS, SEEN(ADDRESS), OLD("address 10.0.0.6", "kernel_state"), false },
	{ "a kind of a later release", RAW("d2"), "{}", OLD("tape 1", "tape"), true },
};

static void test_holders(void **state)
{
	rgm_set_parked(rgm, node_bit(2), 0);
	for (size_t i = 0; i < ARRAY_SIZE(holder_rows); i++) {
		load("rgm_rg_g", NULL);
		group("g", holder_rows[i].type, holder_rows[i].settings, "Auto");
		says(1, "{}", holder_rows[i].seen);
		holdings_forget(rgm, 2);
		if (holder_rows[i].held)
			says(2, holder_rows[i].held, "{}");
		if (!!rg_data_holders(rg_find(rgm, "g")) != holder_rows[i].waits)
			fail_msg("%s", holder_rows[i].name);
	}
}

static void test_other_properties_may_take_other_things(void **state)
{
	group("g", PLUS, "FilesystemMountPoints=/a", "Auto");
	says(1, "{}", SEEN("\"disk d1\": \"fenced_disk\""));
	group("g", PLUS, "FilesystemMountPoints=/a", "Auto");
	data_index(rgm);
	assert_int_equal(rg_find(rgm, "g")->data.kind, DATA_FENCED_DISK);
	group("g", PLUS, "FilesystemMountPoints=/b", "Auto");
	data_index(rgm);
	assert_int_equal(rg_find(rgm, "g")->data.kind, DATA_UNKNOWN_DISK);
}

static void test_a_watched_start_may_take_anything(void **state)
{
	group("g", "SUNW.gds", "", "Auto");
	says(1, "{}", SEEN(""));
	assert_int_equal(rgm_lease_load(rgm), LEASE_LOAD_NONE);
	rs_find(rgm, "g")->here.running = METHOD_START;
	holdings_touch(rgm, "g");
	assert_int_equal(rgm_lease_load(rgm), LEASE_LOAD_DATA);
}

static void test_a_declared_disk_does_not_end_the_watch(void **state)
{
	group("g", "ACME.partial", "", "Auto");
	group("h", "ACME.vault", "", "Auto");
	assert_true(rs_is_watched(rs_find(rgm, "g")));
	assert_false(rs_is_watched(rs_find(rgm, "h")));
}

/* For Sun Cluster it is a comment, so a wrong directive is no error. */
static void test_the_directive(void **state)
{
	static const struct {
		const char *lines, *holds;
	} directives[] = {
		{ "#$holds nothing", "nothing" },
		{ "#$HOLDS\tdisks=A  kernel # why\r", "disks=A kernel" },
		{ "#$holds mounts=A\n#$holds server", "mounts=A server" },
		{ "#$holds only mounts=A", "only mounts=A" },
		{ "  #$holds nothing", NULL },
		{ "#$holds", NULL },
		{ "#$holds nothing kernel", NULL },
		{ "#$holds disks=Misspelt", NULL },
		{ "#$holds disks=", NULL },
		{ "#$holds nothing;", NULL },
	};

	for (size_t i = 0; i < ARRAY_SIZE(directives); i++) {
		_cleanup_free_ char *text = xasprintf("RESOURCE_TYPE = t; START = /a; STOP = /b; %s\n%s\n",
						      TEXTS("A"), directives[i].lines);
		_cleanup_(strlist_done) struct strlist warnings = { 0 };
		_cleanup_(rt_freep) struct rt *rt = NULL, *again = NULL;
		_cleanup_free_ char *stored = NULL;

		assert_int_equal(rtr_parse(text, strlen(text), "f", &rt, &warnings, NULL), 0);
		stored = rt_to_rtr(rt);
		assert_int_equal(rtr_parse(stored, strlen(stored), "f", &again, NULL, NULL), 0);
		if (!streq(again->holds.text ?: "-", directives[i].holds ?: "-") ||
		    warnings.n != !directives[i].holds)
			fail_msg("%s: %s, %zu warnings", directives[i].lines, again->holds.text, warnings.n);
	}
}

static void test_a_type_names_its_tools(void **state)
{
	static const struct {
		const char *vendor, *base, *lines, *tools;
	} cases[] = {
		{ "ACME", "db", "#$tools log dump\n#$tools vacuum", "log dump vacuum" },
		{ "ACME", "db_replica", "", "" },
		{ "PARHELION", "mariadb_replica", "#$tools log", "log" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *text =
			xasprintf("RESOURCE_TYPE = %s; VENDOR_ID = %s; START = /a; STOP = /b;\n%s\n",
				  cases[i].base, cases[i].vendor, cases[i].lines);
		_cleanup_(rt_freep) struct rt *rt = NULL, *again = NULL;
		_cleanup_free_ char *stored = NULL, *tools = NULL;

		assert_int_equal(rtr_parse(text, strlen(text), "f", &rt, NULL, NULL), 0);
		stored = rt_to_rtr(rt);
		assert_int_equal(rtr_parse(stored, strlen(stored), "f", &again, NULL, NULL), 0);
		tools = strlist_join(&again->tools, " ");
		assert_string_equal(tools, cases[i].tools);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_kinds, begin, end),
		cmocka_unit_test_setup_teardown(test_holders, begin, end),
		cmocka_unit_test_setup_teardown(test_other_properties_may_take_other_things, begin, end),
		cmocka_unit_test_setup_teardown(test_a_watched_start_may_take_anything, begin, end),
		cmocka_unit_test_setup_teardown(test_a_declared_disk_does_not_end_the_watch, begin, end),
		cmocka_unit_test(test_the_directive),
		cmocka_unit_test(test_a_type_names_its_tools),
		cmocka_unit_test_setup_teardown(test_whom_a_group_waits_for, begin, end),
		cmocka_unit_test_setup_teardown(test_a_shorter_nodelist_does_not_end_the_wait, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

#include "core/ccr/schema.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/json.h"

#define KEY_COMPARED 120        /* the search for a similar key compares at most this many characters */
#define PART_MAX     255

#define STATE "enabled,disabled"
#define GLOBAL_FENCING "prefer3,pathcount,nofencing,nofencing-noscrub"
#define INFRA "infrastructure"
#define NODE  "cluster.nodes.<id>."
#define ADAPTER NODE "adapters.<n>."
#define DEVICE "cluster.quorum_devices.<n>."
#define DISKS "did_instances"

static const struct schema_row rows[] = {
	{ INFRA, "cluster.name",                       SCHEMA_NAME, 0, 0, NULL, "the name of the cluster" },
	{ INFRA, "cluster.state",                      SCHEMA_WORD, 0, 0, STATE, "state of the whole configuration" },
	{ INFRA, "cluster.properties.cluster_id",      SCHEMA_HEX, 0, 0, NULL, "unique id of the cluster" },
	{ INFRA, "cluster.properties.takeover_time",   SCHEMA_NUMBER, 220, 60000, NULL, "in ms; all timers are derived from it" },
	{ INFRA, "cluster.properties.transport_heartbeat_timeout", SCHEMA_NUMBER, 1, 120000, NULL, "in ms; heartbeat_timeout" },
	{ INFRA, "cluster.properties.level",           SCHEMA_NUMBER, 1, 1000, NULL, "of protocols and formats; scversions -c raises it" },
	{ INFRA, "cluster.properties.installmode",     SCHEMA_WORD, 0, 0, STATE, "the cluster is being set up" },
	{ INFRA, "cluster.properties.quarantine_deaths", SCHEMA_NUMBER, 0, 100, NULL, "this many crashes put a node into quarantine; 0: never" },
	{ INFRA, "cluster.properties.quarantine_minutes", SCHEMA_NUMBER, 1, 1440, NULL, "in minutes; older crashes do not count" },
	{ INFRA, "cluster.properties.loghost_timeout", SCHEMA_NUMBER, 2, 86400, NULL, "in s; a method of a 2.x service may take less than half" },
	{ INFRA, "cluster.properties.transition_timeout", SCHEMA_NUMBER, 2, 86400, NULL, "in seconds; how long commands of the 2.x API wait" },
	{ INFRA, "cluster.properties.min_probe_timeout", SCHEMA_NUMBER, 1, 86400, NULL, "in seconds; for fault monitors of the 2.x API" },
	{ INFRA, "cluster.properties.global_fencing",  SCHEMA_WORD, 0, 0, GLOBAL_FENCING, "default for all shared disks" },
	{ INFRA, "cluster.properties.fencing_action",  SCHEMA_WORD, 0, 0, "off,reboot", "what fence agents do to a node" },
	{ INFRA, "cluster.properties.fencing_startup_delay", SCHEMA_NUMBER, 0, 86400, NULL, "in s; time to boot after a cold start" },
	{ INFRA, "cluster.properties.restrict_output", SCHEMA_WORD, 0, 0, STATE, "users without a role see no output, commands or history" },
	{ INFRA, "cluster.properties.calm_ring",       SCHEMA_WORD, 0, 0, STATE, "corosync has a long token, and is told of lost nodes" },
	{ INFRA, "cluster.properties.max_patience",    SCHEMA_NUMBER, 0, 60000, NULL, "in ms; the longest wait for a silent node" },
	{ INFRA, "cluster.properties.accept_unencrypted_drbd", SCHEMA_WORD, 0, 0, "yes,no", "DRBD may cross the network of the clients" },
	{ INFRA, "cluster.properties.accept_unfenced_data", SCHEMA_WORD, 0, 0, "yes,no", "shared data fail over although nothing stops a lost node" },
	{ INFRA, "cluster.properties.machines_pause",  SCHEMA_WORD, 0, 0, "auto,yes,no", "auto: yes, for 30 days after a pause" },
	{ INFRA, "cluster.properties.<property>",      SCHEMA_TEXT, 0, 0, NULL, "other properties of the cluster" },
	{ INFRA, NODE "name",                          SCHEMA_NAME, 0, 0, NULL, "the name of the node" },
	{ INFRA, NODE "state",                         SCHEMA_WORD, 0, 0, STATE, "state of the node" },
	{ INFRA, NODE "properties.quorum_vote",        SCHEMA_NUMBER, 0, 1, NULL, "the votes of the node" },
	{ INFRA, NODE "properties.standby",            SCHEMA_WORD, 0, 0, "yes,strict",
	  "yes: groups start here only if no other node is left; strict: never" },
	{ INFRA, NODE "properties.site",               SCHEMA_TEXT, 0, 0, NULL, "the nodes of a site may fail together" },
	{ INFRA, NODE "fence.<n>.agent",               SCHEMA_NAME, 0, 0, NULL, "the fence agent of the node" },
	{ INFRA, NODE "fence.<n>.<property>",          SCHEMA_TEXT, 0, 0, NULL, "a parameter of the fence agent" },
	{ INFRA, NODE "fence.<n>.<n>.<property>",      SCHEMA_TEXT, 0, 0, NULL, "the same for a further device of that level" },
	{ INFRA, NODE "loadlimits.<limit>.soft",       SCHEMA_NUMBER, 0, 2147483647, NULL, "above this, groups prefer other nodes; 0: no limit" },
	{ INFRA, NODE "loadlimits.<limit>.hard",       SCHEMA_NUMBER, 0, 2147483647, NULL, "above this, no group starts on the node" },
	{ INFRA, NODE "properties.<property>",         SCHEMA_TEXT, 0, 0, NULL, "other properties of the node" },
	{ INFRA, ADAPTER "name",                       SCHEMA_NAME, 0, 0, NULL, "the adapter of an interconnect link" },
	{ INFRA, ADAPTER "state",                      SCHEMA_WORD, 0, 0, STATE, "state of the adapter" },
	{ INFRA, ADAPTER "properties.ip_address",      SCHEMA_ADDRESS, 0, 0, NULL, "its address on the interconnect" },
	{ INFRA, ADAPTER "properties.public_network",  SCHEMA_WORD, 0, 0, "yes", "the link carries only heartbeats and encrypted traffic" },
	{ INFRA, ADAPTER "properties.<property>",      SCHEMA_TEXT, 0, 0, NULL, "other properties of the adapter" },
	{ INFRA, ADAPTER "ports.<n>.name",             SCHEMA_NAME, 0, 0, NULL, "a port of the adapter" },
	{ INFRA, ADAPTER "ports.<n>.state",            SCHEMA_WORD, 0, 0, STATE, "state of the port" },
	{ INFRA, "cluster.blackboxes.<n>.name",        SCHEMA_NAME, 0, 0, NULL, "a switch of the interconnect" },
	{ INFRA, "cluster.blackboxes.<n>.state",       SCHEMA_WORD, 0, 0, STATE, "state of the switch" },
	{ INFRA, "cluster.blackboxes.<n>.properties.<property>", SCHEMA_TEXT, 0, 0, NULL, "properties of the switch" },
	{ INFRA, "cluster.blackboxes.<n>.ports.<n>.name",  SCHEMA_NAME, 0, 0, NULL, "a port of the switch" },
	{ INFRA, "cluster.blackboxes.<n>.ports.<n>.state", SCHEMA_WORD, 0, 0, STATE, "state of the port" },
	{ INFRA, "cluster.containers.<id>.name",       SCHEMA_NAME, 0, 0, NULL, "the name of a container that can run resource groups" },
	{ INFRA, "cluster.containers.<id>.node",       SCHEMA_NUMBER, 1, 64, NULL, "the id of the node that has the container" },
	{ INFRA, "cluster.cables.<n>.state",           SCHEMA_WORD, 0, 0, STATE, "state of the cable" },
	{ INFRA, "cluster.cables.<n>.properties.<property>", SCHEMA_TEXT, 0, 0, NULL, "end1, end2: the ports that it connects" },
	{ INFRA, DEVICE "name",                        SCHEMA_NAME, 0, 0, NULL, "a quorum device" },
	{ INFRA, DEVICE "state",                       SCHEMA_WORD, 0, 0, STATE, "state of the device" },
	{ INFRA, DEVICE "properties.votecount",        SCHEMA_NUMBER, 0, 63, NULL, "the votes of the device" },
	{ INFRA, DEVICE "properties.<property>",       SCHEMA_TEXT, 0, 0, NULL, "other properties of the device" },
	{ DISKS, "<n>.name",                           SCHEMA_NAME, 0, 0, NULL, "a shared disk" },
	{ DISKS, "<n>.state",                          SCHEMA_WORD, 0, 0, STATE, "state of the disk" },
	{ DISKS, "<n>.type",                           SCHEMA_WORD, 0, 0, "scsi3,iscsi,multipath,nvme,virtio,xen,dasd",
	  "how it is attached; the first three can be fenced" },
	{ DISKS, "<n>.default_fencing",                SCHEMA_WORD, 0, 0, "global,scsi2,scsi3," GLOBAL_FENCING, "global: use global_fencing" },
	{ DISKS, "<n>.nodes",                          SCHEMA_TEXT, 0, 0, NULL, "n1,n2: the nodes that are connected to it" },
	{ DISKS, "<n>.id",                             SCHEMA_TEXT, 0, 0, NULL, "what identifies the disk on all nodes" },
	{ DISKS, "<n>.size",                           SCHEMA_TEXT, 0, 0, NULL, "in bytes" },
	{ DISKS, "<n>.path.<node>",                    SCHEMA_TEXT, 0, 0, NULL, "its path on a node" },
	{ DISKS, "<n>.unmonitored",                    SCHEMA_TEXT, 0, 0, NULL, "n1,n2: nodes that do not monitor their path" },
	{ DISKS, "<n>.added_by",                       SCHEMA_TEXT, 0, 0, NULL, "the request that added it" },
	{ DISKS, "<n>.place.<property>",               SCHEMA_TEXT, 0, 0, NULL, "its location: path, or portal, target, lun" },
	{ "did_unclaimed", "<n>.<property>",           SCHEMA_TEXT, 0, 0, NULL, "a disk that was found but not claimed; keys as in " DISKS },
	{ "did_unclaimed", "<n>.path.<node>",          SCHEMA_TEXT, 0, 0, NULL, "its path on a node" },
	{ "rgm_rt_*", "rtr",                           SCHEMA_TEXT, 0, 0, NULL, "the text of the registration file" },
	{ "rgm_rt_*", "path",                          SCHEMA_TEXT, 0, 0, NULL, "path of the registration file" },
	{ "rgm_rt_*", "installed_nodes",               SCHEMA_TEXT, 0, 0, NULL, "n1,n2; empty: all" },
	{ "rgm_rg_*", "rg.managed",                    SCHEMA_WORD, 0, 0, "TRUE,FALSE", "the group is managed" },
	{ "rgm_rg_*", "rg.prop.<property>",            SCHEMA_TEXT, 0, 0, NULL, "a property of the group" },
	{ "rgm_rg_*", "rs.<resource>.type",            SCHEMA_NAME, 0, 0, NULL, "the type of a resource of the group" },
	{ "rgm_rg_*", "rs.<resource>.enabled",         SCHEMA_WORD, 0, 0, "TRUE,FALSE", "the resource is enabled" },
	{ "rgm_rg_*", "rs.<resource>.monitored",       SCHEMA_WORD, 0, 0, "TRUE,FALSE", "its monitor is enabled" },
	{ "rgm_rg_*", "rs.<resource>.enabled{<id>}",   SCHEMA_WORD, 0, 0, "TRUE,FALSE", "a different value for one node" },
	{ "rgm_rg_*", "rs.<resource>.monitored{<id>}", SCHEMA_WORD, 0, 0, "TRUE,FALSE", "a different value for one node" },
	{ "rgm_rg_*", "rs.<resource>.prop.<property>", SCHEMA_TEXT, 0, 0, NULL, "a standard property of the resource" },
	{ "rgm_rg_*", "rs.<resource>.ext.<property>",  SCHEMA_TEXT, 0, 0, NULL, "an extension property of the resource" },
	{ "rgm_rg_*", "rs.<resource>.service",         SCHEMA_NAME, 0, 0, NULL, "the service that the resource belongs to" },
	{ "rgm_rg_*", "rs.<resource>.service_part",    SCHEMA_WORD, 0, 0, "none,program,joined,address,network,storage,health",
	  "its part in that service" },
	{ "rgm_el_*", "term",                           SCHEMA_TEXT, 0, 0, NULL, "the last election of a resource" },
	{ "rgm_el_*", "holder",                         SCHEMA_TEXT, 0, 0, NULL, "id of the node that has won it" },
	{ "rgm_el_*", "members",                        SCHEMA_TEXT, 0, 0, NULL, "1,2: ids of the replicas that the holder waits for" },
	{ "rgm_el_*", "acks",                           SCHEMA_TEXT, 0, 0, NULL, "every acknowledged commit is on so many members" },
	{ "rgm_el_*", "at",                             SCHEMA_TEXT, 0, 0, NULL, "time of the last change, in ms" },
	{ "rgm_el_*", "forced",                         SCHEMA_TEXT, 0, 0, NULL, "the last term that began with an accepted loss" },
	{ "rgm_el_*", "major",                          SCHEMA_TEXT, 0, 0, NULL, "position of the holder at the election" },
	{ "rgm_el_*", "minor",                          SCHEMA_TEXT, 0, 0, NULL, "its second part" },
	{ "rgm_el_*", "position",                       SCHEMA_TEXT, 0, 0, NULL, "the same for people" },
	{ "rgm_el_*", "first_term",                     SCHEMA_TEXT, 0, 0, NULL, "the first term of this resource" },
	{ "rgm_el_*", "skipped",                        SCHEMA_TEXT, 0, 0, NULL, "1: no node was elected in this term" },
	{ "rgm_el_*", "end_term",                       SCHEMA_TEXT, 0, 0, NULL, "the last term whose holder has answered in the next election" },
	{ "rgm_el_*", "end_major",                      SCHEMA_TEXT, 0, 0, NULL, "the position that it has answered" },
	{ "rgm_el_*", "end_minor",                      SCHEMA_TEXT, 0, 0, NULL, "its second part" },
};

size_t schema_count(void)                        { return ARRAY_SIZE(rows); }
const struct schema_row *schema_at(size_t i)     { return &rows[i]; }

static bool is_of(const struct schema_row *row, const char *table)
{
	size_t n = strlen(row->table);

	return row->table[n - 1] == '*' ? strncmp(row->table, table, n - 1) == 0 && table[n - 1] : streq(row->table, table);
}

bool schema_knows_table(const char *table)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (is_of(&rows[i], table))
			return true;
	return false;
}

/* ---- keys ---- */

static bool is_number(const char *s, size_t len)
{
	if (len == 0 || len > 9 || s[0] == '0')
		return false;
	for (size_t i = 0; i < len; i++)
		if (!isdigit((unsigned char)s[i]))
			return false;
	return true;
}

static bool part_fits(const char *pattern, size_t n, const char *part, size_t len)
{
	const char *open = memchr(pattern, '<', n), *close = open ? memchr(open, '>', n - (size_t)(open - pattern)) : NULL;
	size_t before, after;

	if (!close)
		return n == len && strncmp(pattern, part, n) == 0;
	before = (size_t)(open - pattern);
	after = n - (size_t)(close + 1 - pattern);
	if (len < before + after || strncmp(pattern, part, before) != 0 || strncmp(close + 1, part + len - after, after) != 0)
		return false;
	part += before;
	len -= before + after;
	if (strncmp(open, "<id>", 4) == 0)
		return is_number(part, len) && strtol(part, NULL, 10) <= 64;
	if (strncmp(open, "<n>", 3) == 0)
		return is_number(part, len);
	return len > 0 && len <= PART_MAX;
}

bool schema_key_fits(const char *pattern, const char *key)
{
	for (;;) {
		size_t n = strcspn(pattern, "."), len = strcspn(key, ".");

		if (streq(pattern, "<node>"))   /* names of nodes may have dots; so this is always the last part */
			return *key;
		if (!part_fits(pattern, n, key, len))
			return false;
		pattern += n;
		key += len;
		if (!*pattern || !*key)
			return !*pattern && !*key;
		pattern++;
		key++;
	}
}

/* Replaces the <...> parts of the pattern by those of the key, so that they do not count as differences. */
static char *filled(const char *pattern, const char *key)
{
	struct buf b = { 0 };

	for (;;) {
		size_t n = strcspn(pattern, "."), len = strcspn(key, ".");
		bool take = pattern[0] == '<' && len;

		buf_add(&b, take ? key : pattern, take ? len : n);
		pattern += n;
		key += len;
		if (!*pattern)
			return buf_take(&b);
		buf_puts(&b, ".");
		pattern++;
		key += *key == '.';
	}
}

/* Levenshtein distance. */
static unsigned distance(const char *a, const char *b)
{
	unsigned row[KEY_COMPARED + 1];
	size_t n = MIN(strlen(a), (size_t)KEY_COMPARED), m = MIN(strlen(b), (size_t)KEY_COMPARED);

	for (size_t j = 0; j <= m; j++)
		row[j] = (unsigned)j;
	for (size_t i = 1; i <= n; i++) {
		unsigned corner = row[0];

		row[0] = (unsigned)i;
		for (size_t j = 1; j <= m; j++) {
			unsigned above = row[j], change = corner + (a[i - 1] != b[j - 1]);

			unsigned gap = MIN(above, row[j - 1]) + 1;

			row[j] = MIN(change, gap);
			corner = above;
		}
	}
	return row[m];
}

/* How many parts of the key match before the first wrong one. */
static unsigned parts_right(const char *pattern, const char *key)
{
	unsigned right = 0;

	for (;;) {
		size_t n = strcspn(pattern, "."), len = strcspn(key, ".");

		if (!part_fits(pattern, n, key, len))
			return right;
		right++;
		pattern += n;
		key += len;
		if (!*pattern || !*key)
			return right;
		pattern++;
		key++;
	}
}

/* The row with the most matching parts; of these the one with the fewest letters to change. */
static const struct schema_row *nearest(const char *table, const char *key)
{
	const struct schema_row *best = NULL;
	unsigned least = 0, most = 0;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		if (!is_of(&rows[i], table))
			continue;
		_cleanup_free_ char *text = filled(rows[i].key, key);
		unsigned d = distance(key, text), right = parts_right(rows[i].key, key);

		if (!best || right > most || (right == most && d < least)) {
			best = &rows[i];
			least = d;
			most = right;
		}
	}
	return best;
}

/* ---- values ---- */

static bool value_fits(const struct schema_row *row, const char *value)
{
	char *end = NULL;
	size_t len = strlen(value);
	int64_t n;

	switch (row->type) {
	case SCHEMA_TEXT:
		return true;
	case SCHEMA_NAME:
		return len && strcspn(value, " \t\r\n") == len;
	case SCHEMA_WORD:
		return text_has_word(row->values, ",", value);
	case SCHEMA_ADDRESS:
		return len && strspn(value, "0123456789abcdefABCDEF.:%") == len;
	case SCHEMA_HEX:
		return len > 2 && len <= 10 && strncmp(value, "0x", 2) == 0 && strspn(value + 2, "0123456789abcdefABCDEF") == len - 2;
	case SCHEMA_NUMBER:
		if (!isdigit((unsigned char)value[0]) || len > 9)
			return false;
		n = strtoll(value, &end, 10);
		return !*end && n >= row->min && n <= row->max;
	case SCHEMA_INVALID:
	case SCHEMA_TYPE_COUNT:
		break;
	}
	return false;
}

static int wrong_value(const struct schema_row *row, const char *table, const char *key, const char *value, struct err *err)
{
	_cleanup_free_ char *range = xasprintf("a number from %" PRIi64 " to %" PRIi64, row->min, row->max);
	_cleanup_free_ char *words = xasprintf("one of %s", row->values ? row->values : "");
	const char *const wanted[SCHEMA_TYPE_COUNT] = {
		[SCHEMA_TEXT] = "text", [SCHEMA_NAME] = "a name without blanks", [SCHEMA_WORD] = words, [SCHEMA_NUMBER] = range,
		[SCHEMA_HEX] = "a number like 0x3908EE1C", [SCHEMA_ADDRESS] = "an IP address",
	};

	return err_set(err, -EINVAL, "table %s: %s must be %s, not \"%.200s\"", table, key, wanted[row->type], value);
}

int schema_check(const char *table, const char *key, const char *value, struct err *err)
{
	const struct schema_row *row;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (is_of(&rows[i], table) && schema_key_fits(rows[i].key, key))
			return value_fits(&rows[i], value) ? 0 : wrong_value(&rows[i], table, key, value, err);
	row = nearest(table, key);
	if (!row)
		return err_set(err, -ENOENT, "there is no table \"%s\" in a cluster: there are infrastructure, rgm_rt_TYPE and "
			       "rgm_rg_GROUP", table);
	return err_set(err, -ENOENT, "table %s has no key \"%.200s\"; the nearest is %s (%s)", table, key, row->key, row->meaning);
}

int schema_check_table(const char *table, const json_t *data, struct err *err)
{
	const char *key;
	json_t *v;
	int r = 0;

	if (!json_is_object(data))
		return err_set(err, -EINVAL, "table %s: the contents are not an object", table);
	if (!schema_knows_table(table))
		return schema_check(table, "", "", err);
	json_object_foreach((json_t *)data, key, v) {
		if (r == 0 && !json_is_string(v))
			r = err_set(err, -EINVAL, "table %s: the value of %s is not a string", table, key);
		if (r == 0)
			r = schema_check(table, key, json_string_value(v), err);
	}
	return r;
}

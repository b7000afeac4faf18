/* What the commands say about the takeover of a group, and about mounts that no resource declares. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "observe/events/takeover.h"
#include "observe/events/undeclared.h"

/* ' stands for ". */
static json_t *parse(const char *text)
{
	_cleanup_free_ char *copy = xstrdup(text);
	json_t *json;

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	json = json_loads(copy, 0, NULL);
	assert_non_null(json);
	return json;
}

#define DATA(kind) "'group_data':{'g':{'kind':'" kind "','group':'g','resource':'r'}}"

static const struct {
	const char *differs, *text, *cure;
} rows[] = {
	{ "{}", "after 0.34 s; no shared data", "" },
	{ "{'fencing_required':true}", "when the node is fenced; fencing_policy is required", "" },
	{ "{" DATA("fenced_disk") "}", "after 0.34 s; reservations protect its disks", "" },
	{ "{" DATA("drbd") "}",
	  "after 10 s; resource r is on DRBD, so the failover waits until a lost node cannot write",
	  "clnode set -p fence.1.agent=AGENT ... a" },
	{ "{" DATA("drbd") ",'nodes':[{'name':'a','fence_devices':[],'watchdog_s':0}]}",
	  "when the node is fenced, or after 10 s; resource r is on DRBD, so the failover waits until "
	  "a lost node cannot write (a has no watchdog that ends a hung kernel)",
	  "" },
	{ "{" DATA("drbd") ",'heartbeat_timeout_ms':340}",
	  "after 0.34 s; resource r is on DRBD, and a node that stands still and goes on can lose writes",
	  "cluster set -p heartbeat_timeout=10000" },
	{ "{" DATA("waived") "}", "after 0.34 s; nothing protects its data, by Takeover_after=Lease",
	  "clresourcegroup set -p Takeover_after=Auto g" },
};

static void test_texts(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *status = parse("{'takeover_time_ms':340,'heartbeat_timeout_ms':10000,'"
						      "level':2,'nodes':[{'name':'a'}]}");
		_cleanup_json_ json_t *group = parse("{'name':'g','nodes':[{'node':'a'}]}");

		(void)json_object_update_new(status, parse(rows[i].differs));
		_cleanup_shape_ const struct status_reply *read = status_reply_read(status);
		_cleanup_shape_ const struct group_status *of_group = group_status_read(group);
		_cleanup_shape_ const struct takeover *takeover = takeover_of(read, of_group);
		_cleanup_free_ char *text = takeover_text(takeover);

		assert_string_equal(text, rows[i].text);
		assert_string_equal(takeover->cure, rows[i].cure);
	}
}

static void test_undeclared_mounts(void **state)
{
	static const struct {
		const char *line;
		size_t notes;
	} mounts[] = {
		{ "filer:/x /home nfs4 rw,relatime 0 0", 1 },
		{ "filer:/x /home nfs4 ro,relatime 0 0", 0 },
		{ "filer:/x /data nfs4 rw 0 0", 0 },
		{ "/dev/sdb2 /mnt ext4 rw 0 0", 1 },
		{ "/dev/did/dsk/d1s1 /mnt ext4 rw 0 0", 1 },
		{ "/dev/sdbb /mnt ext4 rw 0 0", 0 },
		{ "/dev/sda1 / ext4 rw 0 0", 0 },
		{ "rubbish", 0 },
	};
	_cleanup_json_ json_t *status =
		parse("{'self':'a','declared_paths':['/data'],'disks':["
		      "{'name':'d1','nodes':['a','b'],'paths':[{'node':'a','path':'/dev/sdb'}]},"
		      "{'name':'d2','nodes':['a'],'paths':[{'node':'a','path':'/dev/sda'}]}]}");
	_cleanup_shape_ const struct status_reply *read = status_reply_read(status);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(mounts); i++) {
		_cleanup_(strlist_done) struct strlist notes = { 0 };
		_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

		mountinfo_parse(mounts[i].line, &info);
		undeclared_mounts(read, &info, &notes);
		if (notes.n != mounts[i].notes)
			fail_msg("%s", mounts[i].line);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = { cmocka_unit_test(test_texts),
						   cmocka_unit_test(test_undeclared_mounts) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

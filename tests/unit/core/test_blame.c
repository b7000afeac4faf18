/* Who has made a thing in the kernel, and what a rejoin may undo. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/footprint/blame.h"

/* Words of a script.  "(a" and ")a": a watched method of the resource a begins and ends.  "(s" is a resource
 * that names the mount point /data; "(k" had address and disk at its last start.  "+NAME", "-NAME": a look
 * shows that a thing has come or gone.  "@a" behind it: the witness has seen a do that; "@x" is other
 * software. The machine begins with the things "root" and "own". */
static const struct {
	const char *name;
	struct kernel_thing thing;
} things[] = {
	{ "root", { .key = "mount /", .what = "mount", .point = "/", .source = "/dev/vda" } },
	{ "own", { .key = "address 10.0.0.1", .what = "address" } },
	{ "disk",
	  { .key = "disk naa.1",
	    .what = "mount",
	    .point = "/data",
	    .source = "/dev/sda",
	    .device = "disk",
	    .exclusive = true } },
	{ "part",
	  { .key = "disk naa.1", .what = "mount", .point = "/p", .source = "/dev/sda", .exclusive = true } },
	{ "bind", { .key = "mount /b", .what = "mount", .point = "/b", .source = "/dev/vda" } },
	{ "nfs",
	  { .key = "file system f:/x", .what = "mount", .point = "/x", .source = "f:/x", .network = true } },
	{ "tmpfs", { .key = "mount /run/user/0", .what = "mount", .point = "/run/user/0", .local = true } },
	{ "alias", { .key = "address 10.0.0.5", .what = "address", .alias = true, .exclusive = true } },
	{ "leased",
	  { .key = "address 10.0.0.6",
	    .what = "address",
	    .alias = true,
	    .exclusive = true,
	    .expires = true } },
	{ "macvlan", { .key = "link vrrp", .what = "link" } },
	{ "link", { .key = "link br0", .what = "link", .stays = true } },
	{ "sole", { .key = "address 10.2.0.1", .what = "address", .exclusive = true } },
	{ "route", { .key = "route 10.1.0.0/16", .what = "route" } },
	{ "filter", { .key = "filter rule 4", .what = "filter", .stays = true } },
};

static const struct {
	const char *name, *script;
	const char *owners;  /* "resource=key;" */
	const char *running; /* the resources of the plan */
	const char *undone;  /* NULL: the node must reboot */
} rows[] = {
	{ "an address", "(a +alias@a )a", "a=address 10.0.0.5;", "a", "alias" },
	{ "the method still runs", "(a +disk@a +route@a", "a=disk naa.1;a=route 10.1.0.0/16;", "a",
	  "disk route" },
	{ "Stop removes it", "(a +alias )a -alias", "", "", "" },
	{ "Stop has left the address", "(a +alias@a )a", "a=address 10.0.0.5;", "", "alias" },
	{ "Stop has left the disk", "(a +disk@a )a", "a=disk naa.1;", "", NULL },
	{ "two starts share the blame", "(a (b +alias", "a=address 10.0.0.5;b=address 10.0.0.5;", "a,b",
	  NULL },
	{ "the witness tells them apart", "(a (b +alias@b", "b=address 10.0.0.5;", "a,b", "alias" },
	{ "the witness comes after the look", "(a +alias +alias@a )a", "a=address 10.0.0.5;", "a", "alias" },
	{ "a bind mount goes with its disk", "(s +disk )s (a +part )a", "s=disk naa.1;s=disk naa.1;", "a,s",
	  "disk part" },
	{ "a disk that came at two starts", "(k +disk )k", "k=disk naa.1;", "k", NULL },
	{ "time is no evidence", "(a +route )a", "a=route 10.1.0.0/16;", "a", NULL },
	{ "nor after the stop", "(a +route )a", "a=route 10.1.0.0/16;", "", "" },
	{ "a route of other software during a start", "(a +route@x )a", "", "a", "" },
	{ "a container engine during a start", "(a +link@x +filter@x +sole@x -link@x )a", "", "a", "" },
	{ "the service has run that engine", "(a +link@a )a", "a=link br0;", "", "" },
	{ "a daemon adds an address, perhaps for it", "(a +alias@x )a", "=address 10.0.0.5;", "a", NULL },
	{ "a late address on its own link", "(a )a +macvlan@a +sole@a", "a=link vrrp;a=address 10.2.0.1;",
	  "a", "macvlan sole" },
	{ "an address with a lifetime", "(a )a +leased@a", "a=address 10.0.0.6;", "a", "leased" },
	{ "DHCP during a start", "(a +leased )a", "", "a", "" },
	{ "a late mount may not be claimed yet", "(a )a +disk@a", "a=disk naa.1;", "a", NULL },
	{ "a late route", "(a )a +route@a", "", "a", "" },
	{ "one of them had it before", "(a (k +alias", "k=address 10.0.0.5;", "a,k", "alias" },
	{ "one of them names the point", "(a (s +disk", "s=disk naa.1;", "a,s", "disk" },
	{ "it was mounted by hand", "+disk (s )s", "s=disk naa.1;", "s", "disk" },
	{ "storage is not blamed for more", "(s +route )s", "", "s", "" },
	{ "a mount after the start", "(a )a +disk", "=disk naa.1;", "a", NULL },
	{ "an address after the start", "(a )a +alias", "=address 10.0.0.5;", "a", NULL },
	{ "the same without an agent", "+alias", "=address 10.0.0.5;", "", "" },
	{ "a route of the administrator", "(a )a +route", "", "a", "" },
	{ "a file server of the administrator", "+nfs", "", "a", NULL },
	{ "a bind mount of the administrator", "+bind", "", "a", "" },
	{ "the login of su", "(a +tmpfs )a", "", "a", "" },
	{ "no rule of a firewall is removed", "(a +filter )a", "a=filter rule 4;", "a", NULL },
	{ "a link may be of a container manager", "(a +link )a", "a=link br0;", "a", NULL },
	{ "the only address of an adapter", "(a +sole )a", "a=address 10.2.0.1;", "a", NULL },
	{ "a removal", "(a -own )a", "a=removal of own;", "a", NULL },
	{ "it is put back", "(a -own )a +own", "", "a", "" },
	{ "the own address returns during a start", "-own (a +own )a", "a=address 10.0.0.1;", "a", NULL },
};

static json_t *changed(json_t *look /* taken */, const char *word)
{
	json_t *next = json_copy(look);

	json_decref(look);
	json_object_del(next, word + 1);
	for (size_t i = 0; i < ARRAY_SIZE(things) && *word == '+'; i++)
		if (streq(things[i].name, word + 1))
			ju_set_new(next, word + 1, kernel_thing_json(&things[i].thing));
	return next;
}

static json_t *play(const char *script)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_json_ json_t *look = changed(changed(json_object(), "+root"), "+own");
	json_t *blame = blame_new(look);

	strlist_split(&words, script, " ");
	FOR_ALL(word, words) {
		_cleanup_json_ json_t *watch = word[1] == 's'
						       ? ju_pack("{s[s]}", "points", "/data")
						       : ju_pack("{sb,s[ss]}", "any", true, "known",
								 word[1] == 'k' ? "address 10.0.0.5" : "",
								 word[1] == 'k' ? "disk naa.1" : "");

		if (*word == '(') {
			blame_open(blame, word[1], word + 1, watch);
		} else if (*word == ')') {
			blame_close(blame, word[1]);
		} else {
			_cleanup_free_ char *change = xstrndup(word, strcspn(word, "@"));

			if (strchr(word, '@'))
				blame_witness(blame, change + 1, *word == '-', strchr(word, '@') + 1);
			look = changed(look, change);
			blame_look(blame, look);
		}
	}
	return blame;
}

static char *owners_of(const json_t *blame)
{
	_cleanup_json_ json_t *footprints = blame_footprints(blame);
	struct buf text = { 0 };
	const char *resource;
	json_t *list;

	json_object_foreach(footprints, resource, list)
		FOR_EACH_READ(kernel_thing, thing, list)
			buf_printf(&text, "%s=%s;", resource, thing->key);
	return buf_take(&text);
}

static char *undone_by(const json_t *blame, const char *running, bool may_write)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 }, ids = { 0 };
	_cleanup_json_ json_t *undone = NULL;
	const char *id;
	json_t *v;

	strlist_split(&resources, running, ",");
	if (blame_to_undo(
		    blame,
		    &(struct undo_plan){ .resources = resources, .may_write = may_write, .agents = *running },
		    &undone, NULL) < 0)
		return NULL;
	json_object_foreach(undone, id, v)
		strlist_add(&ids, id);
	return strlist_join(&ids, " ");
}

static void test_rows(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *blame = play(rows[i].script);
		_cleanup_free_ char *owners = owners_of(blame),
				    *undone = undone_by(blame, rows[i].running, true);

		if (!streq(owners, rows[i].owners) || !streq(undone ?: "reboot", rows[i].undone ?: "reboot"))
			fail_msg("%s: %s %s", rows[i].name, owners, undone ?: "reboot");
	}
}

static void test_no_unmount_if_the_others_do_not_wait(void **state)
{
	_cleanup_json_ json_t *blame = play("(a +disk@a )a");
	_cleanup_free_ char *undone = undone_by(blame, "a", false);

	assert_null(undone);
}

static void test_a_slow_mount_belongs_to_the_start_that_opened_its_disk(void **state)
{
	const struct kernel_thing disk = { .key = "disk naa.1",
					   .what = "mount",
					   .point = "/data",
					   .source = "/dev/sda",
					   .device = "device 8:0",
					   .exclusive = true };
	_cleanup_json_ json_t *empty = json_object(), *watch = ju_pack("{sb}", "any", true),
			      *blame = blame_new(empty);
	_cleanup_json_ json_t *mounted = ju_pack("{so}", "disk", kernel_thing_json(&disk));
	_cleanup_free_ char *undone = NULL;

	blame_open(blame, 1, "a", watch);
	blame_witness(blame, disk.device, false, "a");
	blame_look(blame, empty);
	blame_look(blame, empty);
	blame_witness(blame, disk.device, false, NULL);
	blame_look(blame, mounted);
	undone = undone_by(blame, "a", true);
	assert_string_equal(undone ?: "reboot", "disk");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rows),
		cmocka_unit_test(test_a_slow_mount_belongs_to_the_start_that_opened_its_disk),
		cmocka_unit_test(test_no_unmount_if_the_others_do_not_wait),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

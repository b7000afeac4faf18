/* Which resources form a service: the convention, and when its result is stored. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/json.h"
#include "core/rgm/service_parts.h"

#define WEB	  "web.type=SUNW.gds:6 "
#define APP	  "app.type=SUNW.gds:6 "
#define MARK	  "app.prop.R_description=service-with:web "
#define NO_MARK	  "app.prop.R_description=shop "
#define IP	  "web-ip.type=SUNW.LogicalHostname:2 "
#define IS_JOINED "app.service=app app.service_part=joined "

/* "web.type=T web-ip.type=U"; NULL: no table. */
static json_t *table_of(const char *text)
{
	_cleanup_(strlist_done) struct strlist pairs = { 0 };
	json_t *table = text ? json_object() : NULL;

	strlist_split(&pairs, text ?: "", " ");
	for (size_t i = 0; i < pairs.n; i++)
		if (*pairs.v[i])
			ju_set_strf(table, strchr(pairs.v[i], '=') + 1, "rs.%.*s",
				    (int)strcspn(pairs.v[i], "="), pairs.v[i]);
	return table;
}

static const struct {
	const char *group, *before, *after, *rs;
	struct {
		enum service_part part;
		const char *service;
		bool is_stored;
	} want;
} changes[] = {
	{ "web-rg", NULL, WEB IP, "web", { PART_PROGRAM, "web", true } },
	{ "web-rg", IP, WEB IP, "web-ip", { PART_ADDRESS, "web", true } },
	{ "web-rg", NULL, IP, "web-ip", { PART_NONE } }, /* as that of a database */
	{ "web-rg", NULL, WEB "web-fs.type=T", "web-fs", { PART_STORAGE, "web", true } },
	{ "web-rg", NULL, WEB "web-net.type=T", "web-net", { PART_NETWORK, "web", true } },
	{ "web-sa-rg", NULL, IP, "web-ip", { PART_ADDRESS, "web", true } },
	{ "web-sa-rg", NULL, "web-sa.type=T", "web-sa", { PART_PROGRAM, "web-sa", true } },
	{ "web-health-rg",
	  NULL,
	  "web-health.type=PARHELION.health_check:1",
	  "web-health",
	  { PART_HEALTH, "web", true } },
	{ "web-health-rg", NULL, "web-health.type=T", "web-health", { PART_PROGRAM, "web-health", true } },
	{ "shop", NULL, WEB, "web", { PART_NONE } },
	{ "web-rg", NULL, "web.type=PARHELION.job:1", "web", { PART_NONE } },
	{ "web-rg", NULL, "web.type=PARHELION.replicated_postgresql:1 web.ext.Role=r", "web", { PART_NONE } },
	{ "web-rg", NULL, WEB IP "web.service_part=none", "web-ip", { PART_NONE } },
	{ "shop",
	  NULL,
	  WEB "web.service=web web.service_part=program",
	  "web",
	  { PART_PROGRAM, "web", true } },
	{ "web-rg", WEB, WEB APP MARK, "app", { PART_JOINED, "app", true } },
	{ "web-rg", WEB APP MARK, WEB APP NO_MARK, "app", { PART_JOINED, "app", true } },
	{ "web-rg", WEB APP NO_MARK IS_JOINED, WEB APP MARK, "app", { PART_JOINED, "app" } }, /* its undo */
	{ "web-rg", WEB APP, WEB APP MARK, "app", { PART_NONE, NULL, true } },
	{ "web-rg", WEB, WEB APP, "web", { PART_PROGRAM, "web" } },
	{ "web-rg", WEB APP, WEB APP NO_MARK, "app", { PART_NONE } },
};

static void test_changes(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
		_cleanup_json_ json_t *before = table_of(changes[i].before),
				      *after = table_of(changes[i].after);
		_cleanup_(service_member_done) struct service_member got = { PART_NONE };

		service_keys_complete(changes[i].group, before, after);
		got = service_member_of(changes[i].group, after, changes[i].rs);
		if (got.part != changes[i].want.part || got.is_stored != changes[i].want.is_stored ||
		    !streq(got.service ?: "", changes[i].want.service ?: ""))
			fail_msg("row %zu: %s", i, ju_dump(after));
		assert_int_equal(service_keys_check(after, changes[i].rs, NULL), 0);
	}
}

static void test_keys_that_do_not_fit(void **state)
{
	static const char *const wrong[] = {
		WEB "web.service=web",
		WEB "web.service_part=address",
		WEB "web.service=web web.service_part=none",
		WEB "web.service=a/b web.service_part=address",
		WEB "web.service=shop web.service_part=program",
		"web.type=PARHELION.job:1 web.service=web web.service_part=joined",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
		_cleanup_json_ json_t *table = table_of(wrong[i]);

		if (service_keys_check(table, "web", NULL) == 0)
			fail_msg("row %zu", i);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_changes),
					    cmocka_unit_test(test_keys_that_do_not_fit) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

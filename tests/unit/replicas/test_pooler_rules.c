/* From the rules of a server to those of its pooler. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "databases/engines/postgresql/pool_share.h"
#include "databases/engines/postgresql/pooler_rules.h"

#define BOTH(who, method) "host " who " 0.0.0.0/0 " method "\nhost " who " ::/0 " method "\n"

/* ann is in the role staff, and bob has an MD5 secret.  Only bob may connect to the database bob. */
static const struct pooler_access *access_with(const char *rules)
{
	_cleanup_json_ json_t *json =
		ju_pack("{s{ss,s[ss]},s[{ss,ss,s[ss]}{ss,ss,s[s]}{ss,ss}],s[{ss,s[s]}{ss}]}", "server",
			"rules", rules, "interfaces", "10.1.2.3/24", "fd00::3/64", "users", "name", "ann",
			"secret", "SCRAM-SHA-256$1", "roles", "ann", "staff", "name", "bob", "secret",
			"md5abc", "roles", "bob", "name", "x\nhost", "secret", "md5abc", "databases", "name",
			"bob", "users", "bob", "name", "staff");

	return pooler_access_read(json);
}

static void rules_admit_no_more_than_the_server(void **state)
{
	static const char *const rows[][3] = {
		{ "local all all trust\nhostgssenc all all all md5\nhost replication all all md5", "", "" },
		{ "host all all 10.0.0.9/8 md5",
		  "host 'bob' 'bob' 10.0.0.0/8 md5\nhost 'staff' 'ann','bob' 10.0.0.0/8 md5\n", "" },
		{ "hostssl staff all 10.0.0.0 255.255.0.0 scram-sha-256",
		  "hostssl 'staff' 'bob' 10.0.0.0/16 reject\nhostssl 'staff' 'ann' 10.0.0.0/16 md5\n", "" },
		{ "host all bob samenet trust",
		  "host 'bob','staff' 'bob' 10.1.2.0/24 md5\nhost 'bob','staff' 'bob' fd00::/64 md5\n", "" },
		{ "host all ann samehost password",
		  "host 'staff' 'ann' 10.1.2.3/32 md5\nhost 'staff' 'ann' fd00::3/128 md5\n", "" },
		{ "host all +staff all reject", BOTH("'staff' 'ann'", "reject"), "" },
		{ "host sameuser all all md5", BOTH("'bob' 'bob'", "md5"), "" },
		{ "host samerole, other ann,nobody all md5", BOTH("'staff' 'ann'", "md5"), "" },
		{ "host \"all\" all all md5\nhost all \"all\",\"+staff\" all md5", "", "" },
		{ "host all ann all ldap ldapserver=x", BOTH("'staff' 'ann'", "reject"), "ldap" },
		{ "host all ann all md5 clientcert=verify-ca", BOTH("'staff' 'ann'", "reject"),
		  "clientcert" },
		{ "host all ann .example.org md5", "", "host names" },
		{ "host all ann .example.org reject", BOTH("'staff' 'ann'", "reject"), "host names" },
		{ "host all ann 10.0.0.0 255.0.255.0 reject", BOTH("'staff' 'ann'", "reject"), "host names" },
		{ "host staff /^a all md5", "", "regular expressions" },
		{ "host /^s ann all reject", BOTH("'staff' 'ann'", "reject"), "regular expressions" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_shape_ const struct pooler_access *access = access_with(rows[i][0]);
		_cleanup_(strlist_done) struct strlist unsupported = { 0 };
		_cleanup_free_ char *file = pooler_hba_file(access, &unsupported);
		_cleanup_free_ char *list = strlist_join(&unsupported, ",");
		const char *rest =
			text_after(file, "host all all 127.0.0.0/8 reject\nhost all all ::1/128 reject\n");

		for (char *quote; (quote = strchr(file, '"'));)
			*quote = '\'';
		if (!rest || !streq(rest, rows[i][1]) || !streq(list, rows[i][2]))
			fail_msg("%s gives:\n%s%s", rows[i][0], file, list);
	}
}

static void a_name_cannot_add_a_line(void **state)
{
	_cleanup_shape_ const struct pooler_access *access = access_with("");
	_cleanup_free_ char *file = pooler_auth_file(access);

	assert_string_equal(file, "\"ann\" \"SCRAM-SHA-256$1\"\n\"bob\" \"md5abc\"\n");
}

static void small_pools_leave_their_share_to_large_ones(void **state)
{
	assert_int_equal(pool_share(NULL, 0, 77, 20), 20);
	assert_int_equal(pool_share((int[]){ 20, 20, 20, 20, 900 }, 5, 77, 20), 15);
	assert_int_equal(pool_share((int[]){ 1, 1, 5 }, 3, 77, 500), 75);
	assert_int_equal(pool_share((int[]){ 9, 9, 9 }, 3, 2, 20), 1);
}

static void the_server_admits_the_pooler_only_as_its_users(void **state)
{
	static const char *const rows[][2] = {
		{ "local all all trust\nhost all all 127.0.0.1/32 md5\nhost all all ::1/128 md5", "" },
		{ "host replication all all md5\nhostssl all ann all cert", "" },
		{ "hostssl shop,replication +staff,bob samenet md5",
		  "host shop +staff,bob 172.16.0.0/24 md5\n" },
		{ "host all bob 10.0.0.0/8 reject", "" },
		{ "host all bob all reject", "host all bob 172.16.0.0/24 reject\n" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *lines = pooler_rules_of_server(rows[i][0], "host", "172.16.0.0/24");

		assert_string_equal(lines, rows[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(rules_admit_no_more_than_the_server),
					    cmocka_unit_test(the_server_admits_the_pooler_only_as_its_users),
					    cmocka_unit_test(small_pools_leave_their_share_to_large_ones),
					    cmocka_unit_test(a_name_cannot_add_a_line) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

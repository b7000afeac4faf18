/* The answers of servers, the addresses of pages, and dfstab. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "servers/dfstab.h"
#include "servers/protocol.h"

#define ROW(protocol, bytes, health, why) { PROTOCOL_##protocol, bytes, sizeof(bytes) - 1, HEALTH_##health, why, __LINE__ }
#define Z8 "\0\0\0\0\0\0\0\0"
#define SMB(status, flags) "\0\0\0\x40\xfeSMB\x40\0\0\0" status "\0\0\0\0" flags "\0\0\0\0\0\0\0" Z8 Z8 Z8 Z8 Z8

static const struct { enum protocol_id id; const char *bytes; size_t n; enum health want; const char *why; int line; } answers[] = {
	ROW(HTTP, "HTTP/1.1 400", GOOD, ""),
	ROW(HTTP, "\0\0\22\4\0\0\0\0\0", GOOD, ""),
	ROW(HTTP, "\0\0\22\5", WRONG, "not HTTP"),
	ROW(HTTP_PAGE, "\0\0\22\4\0\0\0\0\0", WRONG, "not HTTP"),
	ROW(HTTP, "SSH-2.0", WRONG, "not HTTP"),
	ROW(HTTP_PAGE, "HTTP/1.1 404", GOOD, ""),
	ROW(HTTP_PAGE, "HTTP/1.1 500", WRONG, "500"),
	ROW(HTTP_PAGE, "HTTP/1.0 503", BUSY, "503"),
	ROW(DNS_UDP, "Ph\x80\5" Z8, GOOD, ""),
	ROW(DNS_UDP, "Ph\x80\2" Z8, WRONG, "SERVFAIL"),
	ROW(DNS_UDP, "xx\x80\0" Z8, WRONG, "not DNS"),
	ROW(DNS_TCP, "\0\14Ph\x84\0" Z8, GOOD, ""),
	ROW(POSTGRESQL, "R\0\0\0\10\0\0\0\0", GOOD, ""),
	ROW(POSTGRESQL, "E\0\0\0\14C28000\0\0", GOOD, ""),
	ROW(POSTGRESQL, "E\0\0\0\14C53300\0\0", BUSY, ""),
	ROW(POSTGRESQL, "E\0\0\0\14C57P03\0\0", RECOVERING, ""),
	ROW(POSTGRESQL, "E\0\0\0\20C58030\0M\33\n\0\0", WRONG, "\\x1b\\n"),
	ROW(POSTGRESQL, "E\0\0\0\12C28000", WRONG, ""),
	ROW(POSTGRESQL, "E\xff\xff\xff\xff", WRONG, "not from PostgreSQL"),
	ROW(MARIADB, "\1\0\0\0\12", INCOMPLETE, ""),
	ROW(MARIADB, "\1\0\0\0\12\3\0\0\2\xff\x15\4", GOOD, ""),
	ROW(MARIADB, "\1\0\0\0\12\2\0\0\2\xfex", INCOMPLETE, ""),
	ROW(MARIADB, "\1\0\0\0\12\2\0\0\2\xfex\3\0\0\4\xff\x15\4", GOOD, ""),
	ROW(MARIADB, "\7\0\0\0\xff\x10\4many", BUSY, "many"),
	ROW(MARIADB, "\3\0\0\0\xff\1\1", WRONG, ""),
	ROW(MARIADB, "\1\0\0\0\xff", WRONG, "not from MariaDB"),
	ROW(SMB, SMB("\0\0\0\0", "\1"), GOOD, ""),
	ROW(SMB, SMB("\xbb\0\0\xc0", "\1"), GOOD, ""),
	ROW(SMB, SMB("\x17\0\0\xc0", "\1"), WRONG, "0xc0000017"),
	ROW(NFS, "\x80\0\0\30Phln\0\0\0\1" Z8 Z8, GOOD, ""),
	ROW(NFS, "\x80\0\0\30Phln\0\0\0\1" Z8 "\0\0\0\0\0\0\0\2", WRONG, "version 4"),
};

/* An answer may arrive in pieces, so no beginning of it may get another verdict. */
static void test_answers(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(answers); i++)
		for (size_t n = 0; n <= answers[i].n; n++) {
			struct err why = { 0 };
			enum health got = protocols[answers[i].id].judge((const uint8_t *)answers[i].bytes, n, &why);

			if ((n == answers[i].n || got != HEALTH_INCOMPLETE) && (got != answers[i].want || !strstr(why.text, answers[i].why)))
				fail_msg("line %d, %zu bytes: %d %s", answers[i].line, n, got, why.text);
		}
}

static void test_an_echo_is_wrong(void **state)
{
	for (const struct protocol *p = protocols; p < protocols + PROTOCOL_COUNT; p++)
		if (p->request && p->judge((const uint8_t *)p->request, p->request_len, NULL) != HEALTH_WRONG)
			fail_msg("protocol %td", p - protocols);
}

static void test_pages(void **state)
{
	static const char *const wrong[] = { "", "https://a/", "http://", "http://a:0/", "http://a:/", "http://u@a/", "http://a/\r\nX:y" };
	_cleanup_(page_done) struct page page = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(wrong); i++)
		if (page_parse(wrong[i], &page, NULL) == 0)
			fail_msg("%s", wrong[i]);
	assert_int_equal(page_parse("http://a:81", &page, NULL), 0);
	assert_int_equal(page.port, 81);
	assert_non_null(strstr(page.request, "GET / HTTP/1.0\r\nHost: a:81\r\n"));
}

static const struct { const char *text, *want; } dfstabs[] = {
	/* The number is in the file handles of clients, so no release may change it. */
	{ "# x\n\nshare /a\r\n", "rw,root_squash,anonuid=65534,fsid=28940,sync,no_subtree_check *:/a\n" },
	{ "share -F nfs -d 'a b' -o ro,root=h,anon=7 /a # x", "ro,no_root_squash,anonuid=7," },
	{ "share -o ro=@10.0.0.0/8,rw=h /a", "h; Access_Type = rw; Squash = root_squash; }\n\tCLIENT { Clients = 10.0.0.0/8; Access_Type = ro" },
	{ "share -Fnfs -oro,anon=7 -d'a b' /a", "ro,root_squash,anonuid=7," },
	{ "share -F nfs \\\n  -o ro=g:\\\nh,\\\n  anon=7 \\\n /a\n", "anonuid=7,fsid=28940,sync,no_subtree_check h:/a" },
	{ "share /a # \\\nshare /a", "line 2: /a is shared twice" },
	{ "share /a \\", "ends with a backslash" },
	{ "share\u00a0-o\u00a0ro\u00a0 /a\u00a0", "ro,root_squash,anonuid=65534,fsid=28940," },
	{ "share /a\u00a0b", "*:/a\u00a0b" },
	{ "share -o rw,ro=h /a", "h; Access_Type = ro" },
	{ "share -o rw=h,root=g /a", "g is in root=" },
	{ "share -o rw,ro /a", "both rw and ro" },
	{ "share -o rw= /a", "is empty" },
	{ "share -o rw=-h /a", "not a client" },
	{ "share -o rw=@10.1 /a", "not a client" },
	{ "share -o rw=h;} /a", "not a client" },
	{ "share -o sec=krb5 /a", "not supported" },
	{ "share -o root /a", "not supported" },
	{ "share -d 'x /a", "closing quote" },
	{ "share /a\nshare /a", "line 2: /a is shared twice" },
	{ "share /a$(x)", "must be absolute" },
	{ "share", "write share" },
	{ "rm /a", "write share" },
	{ "", "no share command" },
};

static void test_dfstab(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(dfstabs); i++) {
		_cleanup_(exports_done) struct exports e = { 0 };
		struct err err = { 0 };
		_cleanup_free_ char *got = dfstab_translate(dfstabs[i].text, &e, &err) < 0 ? xstrdup(err.text) :
					   xasprintf("%s%s", e.kernel.s, e.ganesha.s);

		if (!strstr(got, dfstabs[i].want))
			fail_msg("%s: %s", dfstabs[i].text, got);
	}
}

static void test_mariadb_gets_a_password_of_the_right_length(void **state)
{
	static const uint8_t asks[] = "\1\0\0\0\12" "\20\0\0\2\xfe" "client_ed25519\0" "\3\0\0\4\xfex\0";
	uint8_t reply[REPLY_MAX];

	(void)state;
	for (size_t n = 0; n < sizeof asks; n++) {
		size_t len = protocols[PROTOCOL_MARIADB].reply(asks, n, reply);

		assert_int_equal(len, n == 25 ? 68 : n == 32 ? 4 : 0);
		if (len)
			assert_memory_equal(reply, n == 25 ? "\100\0\0\3" : "\0\0\0\5", 4);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_answers), cmocka_unit_test(test_an_echo_is_wrong), cmocka_unit_test(test_pages), cmocka_unit_test(test_dfstab),
		cmocka_unit_test(test_mariadb_gets_a_password_of_the_right_length),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

#include "servers/protocol.h"

#include <ctype.h>
#include <errno.h>

#include "base/plain.h"

static uint32_t big32(const uint8_t *p) { return (uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 | p[3]; }
static uint32_t little24(const uint8_t *p) { return (uint32_t)p[2] << 16 | (uint32_t)p[1] << 8 | p[0]; }

static enum health foreign(const char *protocol, struct err *why)
{
	err_set(why, -EPROTO, "the answer is not %s", protocol);
	return HEALTH_WRONG;
}

/* The server's own words become the reason. */
static enum health cite(enum health health, const void *text, size_t n, struct err *why)
{
	_cleanup_free_ char *raw = xstrndup(text, n), *plain = plain_text(raw);

	err_set(why, -EIO, "the server answers \"%s\"", plain);
	return health;
}

/* ---- HTTP (RFC 9112) ----
 * A server must answer a request without Host by itself, with 400.  So the probe depends on no application and no back end.  Apache and
 * nginx also answer it in plain text on a TLS port. */

#define HTTP_REQUEST    "GET / HTTP/1.1\r\nUser-Agent: cluster-probe\r\nConnection: close\r\n\r\n"
#define HTTP_STATUS_AT  9
#define HTTP_STATUS_END 12

static enum health judge_http_1(const uint8_t *a, size_t n, struct err *why)
{
	static const char form[] = "HTTP/1.# ###";

	for (size_t i = 0; i < n && form[i]; i++)
		if (form[i] == '#' ? !isdigit(a[i]) : a[i] != form[i])
			return foreign("HTTP", why);
	return n < HTTP_STATUS_END ? HEALTH_INCOMPLETE : HEALTH_GOOD;
}

/* A listener for HTTP/2 without TLS begins with a SETTINGS frame, whatever the request is (RFC 9113). */
static enum health judge_http(const uint8_t *a, size_t n, struct err *why)
{
	static const uint8_t settings[] = { 0, 0, /* any length */ 0, 4, 0, 0, 0, 0, 0 };

	for (size_t i = 0; i < MIN(n, sizeof settings); i++)
		if (i != 2 && a[i] != settings[i])
			return judge_http_1(a, n, why);
	return n < sizeof settings ? HEALTH_INCOMPLETE : HEALTH_GOOD;
}

static enum health judge_page(const uint8_t *a, size_t n, struct err *why)
{
	enum health health = judge_http_1(a, n, why);

	if (health != HEALTH_GOOD || a[HTTP_STATUS_AT] != '5')
		return health;
	return cite(memcmp(a + HTTP_STATUS_AT, "500", 3) == 0 ? HEALTH_WRONG : HEALTH_BUSY, a, HTTP_STATUS_END, why);
}

int page_parse(const char *uri, struct page *ret, struct err *err)
{
	bool valid = strncmp(uri, "http://", 7) == 0;
	const char *host = valid ? uri + 7 : uri, *path = host + strcspn(host, "/");
	_cleanup_free_ char *authority = xstrndup(host, (size_t)(path - host));
	size_t host_len = strcspn(authority, ":@?[");
	int port = 80;

	for (const char *p = uri; *p; p++)
		valid = valid && isgraph((unsigned char)*p);
	if (authority[host_len])
		valid = valid && authority[host_len] == ':' && number_parse(authority + host_len + 1, 1, 65535, &port) == 0;
	if (!valid || host_len == 0)
		return err_set(err, -EINVAL, "write http://HOST[:PORT]/PATH instead of \"%s\"", uri);
	*ret = (struct page) {
		.host = xstrndup(host, host_len), .port = port,
		.request = xasprintf("GET %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: cluster-probe\r\n\r\n", *path ? path : "/", authority),
	};
	return 0;
}

void page_done(struct page *page)
{
	free(page->host);
	free(page->request);
}

/* ---- DNS (RFC 1035): version.bind, class CHAOS, needs no zone and no other server.  A refusal is an answer, too. ---- */

#define DNS_ID       "Ph"
#define DNS_QUERY    DNS_ID "\0\0" "\0\1\0\0\0\0\0\0" "\7version\4bind\0" "\0\x10" "\0\3"
#define DNS_HEADER   12
#define DNS_SERVFAIL 2

static enum health judge_dns(const uint8_t *a, size_t n, struct err *why)
{
	if (n < DNS_HEADER)
		return HEALTH_INCOMPLETE;
	if (memcmp(a, DNS_ID, 2) != 0 || (a[2] & 0xf8) != 0x80)         /* a response to a standard query */
		return foreign("DNS", why);
	return (a[3] & 0x0f) == DNS_SERVFAIL ? cite(HEALTH_WRONG, "SERVFAIL", 8, why) : HEALTH_GOOD;
}

static enum health judge_dns_tcp(const uint8_t *a, size_t n, struct err *why)
{
	return n < 2 ? HEALTH_INCOMPLETE : judge_dns(a + 2, n - 2, why);
}

/* ---- PostgreSQL, protocol 3.0: a StartupMessage.  The answer is a type, a length that counts itself, and a body. ---- */

#define POSTGRESQL_STARTUP "\0\0\0\x17" "\0\3\0\0" "user\0postgres\0" "\0"

static const struct { const char *prefix; enum health health; } sqlstates[] = {
	{ "28",    HEALTH_GOOD },       /* the probe may not log in */
	{ "3D",    HEALTH_GOOD },       /* no such database */
	{ "53",    HEALTH_BUSY },       /* too many connections, and other shortages */
	{ "57P03", HEALTH_RECOVERING },
};

/* The fields of an ErrorResponse are a letter and a string each. */
static const char *error_field(const uint8_t *p, const uint8_t *end, uint8_t letter)
{
	for (const uint8_t *nul; p < end && (nul = memchr(p, 0, (size_t)(end - p))); p = nul + 1)
		if (*p == letter)
			return (const char *)p + 1;
	return "";
}

static enum health judge_postgresql(const uint8_t *a, size_t n, struct err *why)
{
	const char *state, *message;
	enum health health = HEALTH_WRONG;
	size_t len;

	if (n < 5)
		return HEALTH_INCOMPLETE;
	len = big32(a + 1);
	if ((a[0] != 'R' && a[0] != 'E') || len < 8 || len >= ANSWER_MAX)
		return foreign("from PostgreSQL", why);
	if (n <= len)
		return HEALTH_INCOMPLETE;
	if (a[0] == 'R')
		return HEALTH_GOOD;
	state = error_field(a + 5, a + 1 + len, 'C');
	message = error_field(a + 5, a + 1 + len, 'M');
	for (size_t i = 0; i < ARRAY_SIZE(sqlstates); i++)
		if (strncmp(state, sqlstates[i].prefix, strlen(sqlstates[i].prefix)) == 0)
			health = sqlstates[i].health;
	return cite(health, message, strlen(message), why);
}

/* ---- MariaDB: a packet is a length (3 bytes), a sequence number and a body ----
 * The probe completes the handshake with a login that is refused.  A host that only reads the greeting is blocked after
 * max_connect_errors, and with it the applications on that host. */

#define ZEROS_8 "\0\0\0\0\0\0\0\0"
#define MARIADB_LOGIN "\x45\0\0\1" /* protocol 4.1, plugins */ "\1\x82\x08\0" /* largest packet */ "\0\0\0\1" /* latin1 */ "\x08" \
	ZEROS_8 ZEROS_8 "\0\0\0\0\0\0\0" "cluster-probe\0" /* no password */ "\0" "mysql_native_password\0"
#define MARIADB_GREETING 10
#define MARIADB_SWITCH   0xfe           /* asks for another kind of login */
#define MARIADB_ERROR    0xff
#define MARIADB_TURNS    16
#define ED25519_BYTES    64

static const struct { int code; enum health health; } mariadb_errors[] = {
	{ 1040, HEALTH_BUSY },          /* too many connections */
	{ 1045, HEALTH_GOOD },          /* access denied */
	{ 1129, HEALTH_BUSY },          /* the host is blocked */
	{ 1130, HEALTH_GOOD },          /* the host has no account */
	{ 1251, HEALTH_GOOD },          /* another kind of login is required */
	{ 1698, HEALTH_GOOD },          /* access denied without a password */
	{ 3159, HEALTH_GOOD },          /* TLS is required */
};

static enum health judge_mariadb_error(const uint8_t *body, size_t len, struct err *why)
{
	enum health health = HEALTH_WRONG;

	for (size_t i = 0; i < ARRAY_SIZE(mariadb_errors); i++)
		if (mariadb_errors[i].code == (body[1] | body[2] << 8))
			health = mariadb_errors[i].health;
	return cite(health, body + 3, len - 3, why);
}

static enum health judge_mariadb(const uint8_t *a, size_t n, struct err *why)
{
	for (bool greeted = false; n >= 4; greeted = true) {
		size_t len = little24(a);

		if (len == 0 || len >= ANSWER_MAX || a[3] > (greeted ? MARIADB_TURNS : 2))
			return foreign("from MariaDB", why);
		if (n < 4 + len)
			break;
		if (a[4] == MARIADB_ERROR && len >= 3)
			return judge_mariadb_error(a + 4, len, why);
		if (greeted && (a[4] != MARIADB_SWITCH || a[3] == MARIADB_TURNS))       /* the server has read its accounts */
			return HEALTH_GOOD;
		if (!greeted && a[4] != MARIADB_GREETING)
			return foreign("from MariaDB", why);
		a += 4 + len;
		n -= 4 + len;
	}
	return HEALTH_INCOMPLETE;
}

/* For an unknown user the server asks for the kind of login of some other account.  Only a wrong password of the right length is no
 * connect error. */
static size_t reply_mariadb(const uint8_t *a, size_t n, uint8_t reply[static REPLY_MAX])
{
	static const char ed25519[] = "client_ed25519";
	size_t len;

	while (n >= 4 && n > 4 + little24(a)) {
		n -= 4 + little24(a);
		a += 4 + little24(a);
	}
	if (n < 5 || n < 4 + little24(a) || a[4] != MARIADB_SWITCH)
		return 0;
	len = n >= 5 + sizeof ed25519 && memcmp(a + 5, ed25519, sizeof ed25519) == 0 ? ED25519_BYTES : 0;
	memset(reply, 0, 4 + len);
	reply[0] = (uint8_t)len;
	reply[3] = (uint8_t)(a[3] + 1);
	return 4 + len;
}

/* ---- SMB 2 (MS-SMB2 2.2.3): NEGOTIATE with the dialects 2.0.2 to 3.0.2 ---- */

#define SMB_MAGIC "\xfeSMB\x40\0"
#define SMB_NEGOTIATE "\0\0\0\x6c" SMB_MAGIC "\0\0" ZEROS_8 ZEROS_8 ZEROS_8 ZEROS_8 ZEROS_8 ZEROS_8 ZEROS_8 \
	"\x24\0\4\0\1\0\0\0" "\0\0\0\0" /* client id */ ZEROS_8 ZEROS_8 /* start time */ ZEROS_8 "\2\2\x10\2\0\3\2\3"
#define SMB_HEADER_END    68
#define SMB_NOT_SUPPORTED 0xc00000bb    /* the server insists on a later dialect */

static enum health judge_smb(const uint8_t *a, size_t n, struct err *why)
{
	uint32_t status;

	if (n < SMB_HEADER_END)
		return HEALTH_INCOMPLETE;
	if (a[0] != 0 || memcmp(a + 4, SMB_MAGIC, 6) != 0 || !(a[20] & 1))      /* the flag of a response */
		return foreign("SMB 2", why);
	status = little24(a + 12) | (uint32_t)a[15] << 24;
	if (status == 0 || status == SMB_NOT_SUPPORTED)
		return HEALTH_GOOD;
	err_set(why, -EIO, "the server answers with the status 0x%08x", status);
	return HEALTH_WRONG;
}

/* ---- NFS: procedure 0 of program 100003, version 4 (RFC 5531) ---- */

#define RPC_ID   "Phln"
#define NFS_NULL "\x80\0\0\x28" RPC_ID "\0\0\0\0" "\0\0\0\2" "\0\1\x86\xa3" "\0\0\0\4" "\0\0\0\0" ZEROS_8 ZEROS_8

static enum health judge_nfs(const uint8_t *a, size_t n, struct err *why)
{
	if (n < 16)
		return HEALTH_INCOMPLETE;
	if (memcmp(a + 4, RPC_ID "\0\0\0\1", 8) != 0)
		return foreign("RPC", why);
	if (big32(a + 12) == 0 && n < 28)
		return HEALTH_INCOMPLETE;
	if (big32(a + 12) == 0 && big32(a + 20) == 0 && big32(a + 24) == 0)     /* accepted, empty verifier, success */
		return HEALTH_GOOD;
	err_set(why, -EIO, "the server refuses NFS version 4");
	return HEALTH_WRONG;
}

#define BYTES(literal) literal, sizeof(literal) - 1

const struct protocol protocols[PROTOCOL_COUNT] = {
	[PROTOCOL_HTTP]       = { BYTES(HTTP_REQUEST),       judge_http, .second_request = "PROXY UNKNOWN\r\n" HTTP_REQUEST },
	[PROTOCOL_HTTP_PAGE]  = { NULL, 0,                   judge_page },
	[PROTOCOL_DNS_UDP]    = { BYTES(DNS_QUERY),          judge_dns },
	[PROTOCOL_DNS_TCP]    = { BYTES("\0\x1e" DNS_QUERY), judge_dns_tcp },
	[PROTOCOL_POSTGRESQL] = { BYTES(POSTGRESQL_STARTUP), judge_postgresql },
	[PROTOCOL_MARIADB]    = { BYTES(MARIADB_LOGIN),      judge_mariadb, reply_mariadb },
	[PROTOCOL_SMB]        = { BYTES(SMB_NEGOTIATE),      judge_smb },
	[PROTOCOL_NFS]        = { BYTES(NFS_NULL),           judge_nfs },
};

/* A ticket is a signature, followed by the JSON text of a WebTicket in hexadecimal. */
#include "observe/web/root/sessions.h"

#include <nettle/base16.h>

#define SIGNATURE_LENGTH (2 * TOKEN_BYTES)

bool user_is_valid(const char *user)
{
	for (const char *c = user; *c; c++)
		if ((unsigned char)*c <= ' ' || *c == ':' || *c == 0x7f)
			return false;
	return *user && strlen(user) <= USER_MAX;
}

void session_end(struct sessions *sessions, struct session *session)
{
	if (*session->user)
		sessions->on_end(sessions->ctx, session);
	*session = (struct session) { 0 };
}

/* A free place counts as the oldest session. */
static struct session *choose_place(struct sessions *sessions, const char *user)
{
	struct session *oldest = sessions->all, *oldest_own = NULL;
	unsigned own = 0;

	for (struct session *s = sessions->all; s < sessions->all + SESSIONS_MAX; s++) {
		if (s->ends < oldest->ends)
			oldest = s;
		if (streq(s->user, user) && (!own++ || s->ends < oldest_own->ends))
			oldest_own = s;
	}
	return own >= SESSIONS_USER_MAX ? oldest_own : oldest;
}

struct session *session_begin(struct sessions *sessions, const char *user, enum role role, int64_t ends)
{
	struct session *session = choose_place(sessions, user);

	session_end(sessions, session);
	*session = (struct session) { .cookie = token_random(), .csrf = token_random(), .id = token_random(), .role = role, .ends = ends };
	text_printf(session->user, sizeof session->user, "%s", user);
	return session;
}

struct session *session_find(struct sessions *sessions, const char *cookie, int64_t now)
{
	for (struct session *s = sessions->all; s < sessions->all + SESSIONS_MAX; s++)
		if (*s->user && now < s->ends && token_matches(s->cookie.text, cookie))
			return s;
	return NULL;
}

void sessions_expire(struct sessions *sessions, int64_t now)
{
	const char *signature;
	json_t *expires;
	void *next;

	for (struct session *s = sessions->all; s < sessions->all + SESSIONS_MAX; s++)
		if (*s->user && now >= s->ends)
			session_end(sessions, s);
	json_object_foreach_safe(sessions->used, next, signature, expires)
		if (now > json_integer_value(expires))
			json_object_del(sessions->used, signature);
}

char *ticket_make(const struct pmf_key *key, const struct session *session, int64_t now)
{
	_cleanup_json_ json_t *content = web_ticket_json(&(struct web_ticket) { .user = session->user, .ends = session->ends, .made = now,
										.nonce = token_random().text, .session = session->id.text });
	_cleanup_free_ char *text = ju_dump(content), *hex = xcalloc(2, strlen(text) + 1);

	base16_encode_update(hex, strlen(text), (const uint8_t *)text);
	return xasprintf("%s%s", token_derive(key, "ticket", hex).text, hex);
}

static json_t *decode_content(const char *hex)
{
	size_t length = strlen(hex);
	_cleanup_free_ char *text = xcalloc(1, length + 1);
	struct base16_decode_ctx decoder;

	base16_decode_init(&decoder);
	return base16_decode_update(&decoder, &length, (uint8_t *)text, strlen(hex), hex) ? json_loadb(text, length, 0, NULL) : NULL;
}

const struct web_ticket *ticket_redeem(struct sessions *sessions, const struct pmf_key *key, const char *ticket, int64_t now)
{
	_cleanup_free_ char *signature = xstrndup(ticket, strnlen(ticket, SIGNATURE_LENGTH));
	const char *hex = ticket + strlen(signature);
	_cleanup_json_ json_t *json = NULL;
	_cleanup_shape_ const struct web_ticket *content = NULL;

	if (!token_matches(token_derive(key, "ticket", hex).text, signature))
		return NULL;
	json = decode_content(hex);
	content = web_ticket_read(json);
	if (content->made < sessions->started || llabs(now - content->made) > TICKET_S || now >= content->ends)
		return NULL;
	if (json_object_get(sessions->used, signature) || json_object_size(sessions->used) >= TICKETS_USED_MAX)
		return NULL;
	if (!sessions->used)
		sessions->used = json_object();
	ju_set_int(sessions->used, signature, content->made + TICKET_S);
	return TAKE_PTR(content);
}

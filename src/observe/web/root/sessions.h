/* The sessions of this node, and the tickets that carry a login to another node.  Times are seconds of the wall clock. */
#pragma once
#include <netinet/in.h>

#include "base/shapes/web.h"
#include "observe/web/root/token.h"
#include "observe/web/routes.h"

#define SESSION_S         (12L * 3600)   /* counted from the login with a password; a ticket does not extend it */
#define SESSIONS_MAX      1024          /* one more ends the oldest session */
#define SESSIONS_USER_MAX 64            /* one more ends the oldest session of that user */
#define TICKET_S          120
#define TICKETS_USED_MAX  4096          /* used tickets that have not expired yet; further ones are refused */
#define USER_MAX          128           /* bytes of a user name */

struct session {
	struct token cookie, csrf;
	struct token id;                /* of the login with a password; the same on each node that tickets carry it to.  No secret */
	bool      has_tickets;          /* it has made one, or has come by one */
	char      user[USER_MAX + 1];   /* "": this place is free */
	enum role role;
	int64_t   ends;
	char      address[INET6_ADDRSTRLEN];    /* of the login */
	uint64_t  checked_ms;                   /* when the account was last checked, by the clock of the loop */
};

struct sessions {
	struct session all[SESSIONS_MAX];
	int64_t started;                /* older tickets are refused, because their use may be forgotten */
	json_t *used;                   /* signature of a ticket -> time at which it expires; NULL at first */
	void  (*on_end)(void *ctx, const struct session *session);
	void   *ctx;
};

/* Does the name fit, without blanks, colons and control characters? */
bool user_is_valid(const char *user);

struct session *session_begin(struct sessions *sessions, const char *user, enum role role, int64_t ends);
struct session *session_find(struct sessions *sessions, const char *cookie, int64_t now);       /* NULL: unknown or expired */
void session_end(struct sessions *sessions, struct session *session);
void sessions_expire(struct sessions *sessions, int64_t now);

/* Letters and digits only; caller frees. */
char *ticket_make(const struct pmf_key *key, const struct session *session, int64_t now);
/* Accepts a ticket once; the caller calls shape_free().  NULL: it is forged, expired or used. */
const struct web_ticket *ticket_redeem(struct sessions *sessions, const struct pmf_key *key, const char *ticket, int64_t now);

/* What a probe sends to a server, and what the answer means.  Pure: no socket, no clock.  No probe needs a password. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

#define ANSWER_MAX 4096                 /* bytes; an answer that is still incomplete at this length is wrong */
#define REPLY_MAX  68

enum health {
	HEALTH_INCOMPLETE,              /* read more of the answer */
	HEALTH_GOOD,
	HEALTH_BUSY,                    /* the server works but turns clients away; a restart would not help */
	HEALTH_RECOVERING,              /* the server will take clients later; a restart would delay that */
	HEALTH_SILENT,                  /* no answer in time */
	HEALTH_WRONG,                   /* an error, or another protocol */
	HEALTH_ABSENT,                  /* nothing listens */
	HEALTH_COUNT
};

struct protocol {
	const char *request;            /* NULL: the caller makes it */
	size_t      request_len;
	/* Judges the first n bytes of an answer, which may be hostile.  Sets why, to printable text, unless INCOMPLETE or GOOD. */
	enum health (*judge)(const uint8_t *answer, size_t n, struct err *why);
	/* Optional, for an incomplete answer that ends with a question.  Returns the length of the reply; 0: there is none. */
	size_t (*reply)(const uint8_t *answer, size_t n, uint8_t reply[static REPLY_MAX]);
	const char *second_request;     /* optional: for a server that hangs up without a word */
};

enum protocol_id {
	PROTOCOL_NONE, PROTOCOL_HTTP, PROTOCOL_HTTP_PAGE, PROTOCOL_DNS_UDP, PROTOCOL_DNS_TCP, PROTOCOL_POSTGRESQL, PROTOCOL_MARIADB,
	PROTOCOL_SMB, PROTOCOL_NFS, PROTOCOL_COUNT
};
extern const struct protocol protocols[PROTOCOL_COUNT];

/* A web page to probe with PROTOCOL_HTTP_PAGE. */
struct page { char *host, *request; int port; };
/* uri: http://HOST[:PORT][/PATH]; else -EINVAL. */
int  page_parse(const char *uri, struct page *ret, struct err *err);
void page_done(struct page *page);

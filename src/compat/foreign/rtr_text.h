/* The parts of an RTR file that OCF agents and systemd units have in common. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

#define RTR_OUTAGE_LIMIT "{ PROPERTY = Outage_limit; EXTENSION; INT; MIN = 0; MAX = 3600; DEFAULT = 0; TUNABLE = ANYTIME;\n" \
			 "  DESCRIPTION = \"Seconds within which a service that does not answer leaves its node, as for SUNW.gds\"; }\n"

struct rtr_head {
	const char *vendor, *base, *description, *version;
	const char *program;            /* the methods are PROGRAM_start and so on */
	const char *more;               /* further statements; may be NULL */
	int         start_s, stop_s, validate_s, retry_interval_s;
};

/* Appends the statements of the type and its standard properties. */
void rtr_text_head(struct buf *out, const struct rtr_head *head);
/* The text as it can stand between quotes: one line of ASCII, with single blanks.  Caller frees. */
char *rtr_text_escape(const char *text);

/* foreign_rtr() for an OCF agent. */
int ocf_rtr(const char *type, struct buf *out, char **ret_note, struct err *err);

#include "base/expiry.h"

#include <time.h>

#include "base/macros.h"

#define WARNING_S (INT64_C(30) * 86400)

const char *const expiry_state_names[] = { "", "expiring", "expired", NULL };

/* Clients of ACME renew when a third of the lifetime is left, so the warning begins later than that. */
struct expiry expiry_of(int64_t begins, int64_t ends)
{
	return (struct expiry){ ends, ends - MIN((ends - begins) / 5, WARNING_S) };
}

enum expiry_state expiry_state(struct expiry expiry, int64_t now)
{
	return !expiry.at	       ? EXPIRY_FAR
	       : now > expiry.at       ? EXPIRY_PAST
	       : now >= expiry.warn_at ? EXPIRY_NEAR
				       : EXPIRY_FAR;
}

char *expiry_text(int64_t at, enum expiry_state state)
{
	struct tm tm = { 0 };
	char day[40] = "";

	(void)strftime(day, sizeof day, "%F %R UTC", gmtime_r(&(time_t){ at }, &tm) ?: &tm);
	return xasprintf("%s on %s", state == EXPIRY_PAST ? "expired" : "expires", day);
}

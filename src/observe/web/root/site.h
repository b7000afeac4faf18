/* Everything that the manager of this node needs in order to serve.  It comes from files, so it does not depend on clusterd. */
#pragma once
#include "base/pmf_wire.h"
#include "base/shapes/manager.h"
#include "base/shapes/web.h"

struct site {
	const struct manager_settings *settings;        /* with the defaults filled in */
	const struct web_names *names;
	char   *pem;            /* key and certificates for TLS */
	char   *authority;      /* NULL: the administrator has given a certificate */
	struct pmf_key key;
};

/* Reads the files, and issues a certificate if one is needed.  Writes nothing.  changes (may be empty): settings that replace the stored ones.
 * Call site_done() in any case. */
int  site_load(const struct manager_settings *changes, struct site *ret, struct err *err);
/* Writes the certificates if they have changed, and the token for metrics if it is missing or comes from an older key. */
int  site_save_secrets(const struct site *site, struct err *err);
int  site_save_settings(const struct site *site, struct err *err);
/* Returns a listening socket, or a negative errno. */
int  site_listen(const struct site *site, struct err *err);
bool site_equal(const struct site *a, const struct site *b);
void site_done(struct site *site);

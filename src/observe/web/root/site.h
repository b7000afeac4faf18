/* Everything that the manager of this node needs in order to serve.  It comes from files, so it does not depend on clusterd. */
#pragma once
#include "base/json.h"
#include "base/pmf_wire.h"

struct site {
	json_t *settings;       /* {listen, port, urls: {NODE: URL}, certificate, key}, with the defaults filled in */
	json_t *names;          /* {cluster, node, url, peers: [{node, url}]} */
	char   *pem;            /* key and certificates for TLS */
	char   *authority;      /* NULL: the administrator has given a certificate */
	struct pmf_key key;
};

/* Reads the files, and issues a certificate if one is needed.  Writes nothing.  changes (may be NULL): settings that replace the stored ones.
 * Call site_done() in any case. */
int  site_load(const json_t *changes, struct site *ret, struct err *err);
/* Writes the certificates if they have changed, and the token for metrics if it is missing. */
int  site_save_secrets(const struct site *site, struct err *err);
int  site_save_settings(const struct site *site, struct err *err);
/* Returns a listening socket, or a negative errno. */
int  site_listen(const struct site *site, struct err *err);
bool site_equal(const struct site *a, const struct site *b);
void site_done(struct site *site);

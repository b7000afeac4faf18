/* The certificate of this node, and the authority that signs it.  Certificates and keys are PEM texts; the caller frees all results.
 *
 * Each node derives the key of the authority from the key of the cluster.  So all nodes have the same authority without exchanging anything, and
 * a browser has to trust only one certificate.  Name constraints limit it to the hosts of the cluster. */
#pragma once
#include "base/buf.h"
#include "base/pmf_wire.h"

#define CERTIFICATE_DAYS       397      /* the longest time that all browsers accept */
#define CERTIFICATE_RENEW_DAYS 30       /* before its end */

/* hosts: names and IP addresses of all nodes.  The same arguments always give the same text. */
int certificate_authority(const struct pmf_key *key, const struct strlist *hosts, char **ret, struct err *err);
/* A new key, followed by its certificate for these hosts. */
int certificate_issue(const struct pmf_key *key, const char *authority, const struct strlist *hosts, char **ret, struct err *err);
/* Is it signed by this authority, valid for all these hosts, and not near its end? */
bool certificate_is_current(const char *pem, const char *authority, const struct strlist *hosts);
/* -EINVAL: the text is not a key with a matching certificate. */
int certificate_check_pair(const char *pem, struct err *err);
/* SHA-256 of the first certificate, as browsers show it: "AB:CD:...".  "": the text has no certificate. */
char *certificate_fingerprint(const char *pem);

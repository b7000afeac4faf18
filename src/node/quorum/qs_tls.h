/* TLS with a pre-shared secret (PSK), and the file with the secrets. */
#pragma once
#include <gnutls/gnutls.h>

#include "base/err.h"

#define QS_SECRETS_MAX      256
#define QS_SECRET_BYTES_MIN 16
#define QS_SECRET_BYTES_MAX 64

/* One secret per cluster.  The file has the format of psktool(1): lines "CLUSTER:HEX"; blank lines and lines with # are skipped. */
struct qs_secret  { char *cluster; uint8_t key[QS_SECRET_BYTES_MAX]; unsigned len; };
struct qs_secrets { struct qs_secret v[QS_SECRETS_MAX]; size_t n; };

/* -EPERM: other users than the owner can read or write the file, or the owner is neither root nor the user of this process; -EINVAL; other
 * errno.  Error texts never quote the file.  secrets must be empty. */
int  qs_secrets_load(const char *path, struct qs_secrets *secrets, struct err *err);
void qs_secrets_done(struct qs_secrets *secrets);              /* also overwrites the secrets in memory */
const struct qs_secret *qs_secrets_find(const struct qs_secrets *secrets, const char *cluster);

struct qs_credentials;                  /* for any number of sessions; secrets must live as long */
int  qs_credentials_server(const struct qs_secrets *secrets, struct qs_credentials **ret, struct err *err);
int  qs_credentials_client(const struct qs_secret *secret, struct qs_credentials **ret, struct err *err);
void qs_credentials_free(struct qs_credentials *credentials);   /* NULL is fine */
/* A session without a transport.  flags: GNUTLS_NONBLOCK and similar. */
int  qs_session_new(const struct qs_credentials *credentials, unsigned flags, gnutls_session_t *ret, struct err *err);

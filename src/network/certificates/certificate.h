/* When a certificate expires, and whether a server presents the certificate that is in its files. */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "base/expiry.h"

#define CERTIFICATE_FILE_MAX (4 << 20)

struct certificate {
	struct expiry expiry; /* of the first one to expire in its chain */
	uint8_t fingerprint[32];
};

int certificate_parse(const char *pem, struct certificate *ret);
int certificate_read(const char *path, struct certificate *ret);
bool certificate_has_other_key(const char *path, const char *key_path); /* false: also if unknown */
/* Changes with the content, the owner or the mode of one of the files, and with the target of a link. */
uint64_t certificate_files_stamp(const struct strlist *paths);

struct tls_server {
	const char *address; /* numeric */
	int port;
	bool (*ask_for_tls)(int fd); /* in the protocol of that server */
};

/* A server keeps its old certificate if it cannot load the new files, so a handshake checks each reload. */
struct certificate_watch {
	struct expiry expiry; /* of the certificate that the server presents */
	uint64_t stamp;
	int64_t due_ms;
	unsigned mismatches;
};

/* Call it every few seconds.  files: the certificate, then all others that a reload reads.
 * True: the caller must make the server reload them. */
bool certificate_watch_look(struct certificate_watch *watch, const struct strlist *files,
			    const struct tls_server *server);
/* A clause for the status; "": all is well.  Caller frees. */
char *certificate_watch_problem(const struct certificate_watch *watch, const char *path);

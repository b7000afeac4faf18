/* TLS for a link, from memory to memory.  No call waits. */
#pragma once
#include "base/buf.h"
#include "base/cluster_keys.h"

struct records;

/* Bytes from the network.  The calls advance it, but never beyond the record that they need. */
struct arrival {
	const char *data;
	size_t len;
};

struct records *records_new(const struct cluster_keys *keys,
			    bool is_server); /* NULL: GnuTLS cannot be used */
struct records *records_free(struct records *records);
/* Both return -EAGAIN when they have used up the arrival, and -EPROTO when the connection must end. */
int records_handshake(struct records *records, struct arrival *arrival);
ssize_t records_read(struct records *records, struct arrival *arrival, void *to, size_t room);
/* Successive writes share records.  After an error the next read fails. */
void records_write(struct records *records, const void *data, size_t len);
/* What is to be sent now.  The caller frees it. */
struct buf records_flush(struct records *records);

/* The key of the cluster, and the second key that a node accepts during a rotation.
 *
 *     settled   authkey                      the node signs with this one, and so does corosync
 *     staged    authkey, authkey.next        it also accepts the next key
 *     switched  authkey, authkey.old         it signs with the new key, and still accepts the old one
 *
 * Each step changes one name, so a crash leaves one of these states.  src/node/clusterd/ring/README.md has
 * the rules for the cluster.  These functions wait for the disk. */
#pragma once
#include "base/pmf_wire.h"

#define KEY_ID_DIGITS 16

struct cluster_keys {
	struct pmf_key own, other; /* other.len 0: settled */
	bool is_staged;
};

struct key_id {
	char text[KEY_ID_DIGITS + 1];
};

bool key_equal(const struct pmf_key *a, const struct pmf_key *b);
/* Tells keys apart, and is no secret.  "" for an empty key. */
struct key_id key_id_of(const struct pmf_key *key);

/* Errors as of pmf_key_read(); *keys then stays as it was.  Allocates no memory after its first call. */
int cluster_keys_read(struct cluster_keys *keys, struct err *err);
/* The key with which the question was signed; NULL: neither. */
const struct pmf_key *cluster_keys_signer(const struct cluster_keys *keys,
					  const struct pmf_question *question,
					  const unsigned char challenge[PMF_PROOF_BYTES]);

/* The steps of a rotation.  Each one succeeds if it is done already. */
int cluster_keys_stage(const struct pmf_key *next, struct err *err);
int cluster_keys_switch(struct err *err);
int cluster_keys_settle(struct err *err);

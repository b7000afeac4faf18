/* The TCP protocol between "pmfadm -h" and the pmfd of another node.  Both prove with HMAC-SHA256 that they have the key of the cluster, which
 * is corosync's key.  pmfd reads only data of a fixed length, and uses nothing of it before it has checked the proof.
 *
 *     pmfd     challenge      32 bytes, new for each connection
 *     pmfadm   struct pmf_question
 *     pmfd     proof          32 bytes, for the question and the text
 *              text           {"tags": [...]}, as the method Status returns; then the connection ends
 *
 * All that follows the challenge is inside TLS (tunnel.h).  The proofs are there so that pmfd need not trust the tunnel.  Nodes also ask each
 * other for fence passwords this way (secret_store.h); the tunnel cannot read those. */
#pragma once
#include <jansson.h>

#include "base/err.h"
#include "base/macros.h"

#define PMF_PROOF_BYTES 32
#define PMF_KEY_MAX     4096            /* bytes of the key file that are used */
#define PMF_ANSWER_MAX  (64u << 20)     /* pmfadm refuses a longer text */
#define PMF_BUNDLE_MAX  (8u << 20)      /* of a file in PATH_FILES */
#define BUNDLE_QUESTION "bundle 1"      /* as `owner`: asks for the file GROUP/ID in PATH_FILES, which `tag` names */
#define PMF_KEY_FILE    "/etc/corosync/authkey"

struct pmf_key { unsigned char bytes[PMF_KEY_MAX]; size_t len; };

struct pmf_question {
	unsigned char proof[PMF_PROOF_BYTES];   /* for the challenge and the other fields */
	unsigned char nonce[PMF_PROOF_BYTES];   /* random, so that an old answer cannot be replayed */
	char          owner[24];                /* user id as a number, or "" */
	char          tag[256];                 /* "": all tags */
};

/* -ENOENT: this machine has no key; -EACCES: the caller may not read it. */
int  pmf_key_read(struct pmf_key *ret, struct err *err);
int  pmf_key_read_file(const char *path, struct pmf_key *ret, struct err *err);
/* Sets proof. */
void pmf_question_sign(struct pmf_question *question, const struct pmf_key *key, const unsigned char challenge[PMF_PROOF_BYTES]);
/* Checks the proof, and that owner and tag are terminated by NUL. */
bool pmf_question_is_genuine(const struct pmf_question *question, const struct pmf_key *key,
			     const unsigned char challenge[PMF_PROOF_BYTES]);
void pmf_answer_prove(const struct pmf_question *question, const struct pmf_key *key, const char *text, size_t len,
		      unsigned char ret_proof[PMF_PROOF_BYTES]);
bool pmf_answer_is_genuine(const struct pmf_question *question, const struct pmf_key *key, const char *text, size_t len,
			   const unsigned char proof[PMF_PROOF_BYTES]);
/* Encrypts or decrypts in place, by ChaCha20 with a key that is valid for this question only. */
void pmf_answer_crypt(const struct pmf_question *question, const struct pmf_key *key, void *data, size_t len);

/* Sends a question with its owner and tag set, and waits for the answer; caller decrefs.  silence_s: time limit of each step. */
int  pmf_ask(const char *host, struct pmf_question *question, const struct pmf_key *key, int silence_s, json_t **ret, struct err *err);

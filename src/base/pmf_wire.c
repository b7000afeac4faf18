#include "base/pmf_wire.h"

#include <errno.h>
#include <fcntl.h>
#include <nettle/chacha.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <stddef.h>
#include <unistd.h>

#include "base/digest.h"
#include "base/paths.h"

int pmf_key_read(struct pmf_key *ret, struct err *err)
{
	return pmf_key_read_file(path_state(PMF_KEY_FILE), ret, err);
}

int pmf_key_read_file(const char *path, struct pmf_key *ret, struct err *err)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct pmf_key key;
	ssize_t n;

	if (fd < 0)
		return err_set(err, -errno, "cannot read %s, the key of the cluster: %s", path, strerror(errno));
	n = read(fd, key.bytes, sizeof key.bytes);
	if (n < PMF_PROOF_BYTES)
		return err_set(err, n < 0 ? -errno : -EINVAL, "%s is not a valid key: it must have at least %d bytes", path, PMF_PROOF_BYTES);
	key.len = (size_t)n;
	*ret = key;
	return 0;
}

/* purpose: a different text for questions and answers, so that the proof of one is not valid for the other. */
static void prove(const struct pmf_key *key, const char *purpose, const void *a, size_t a_len, const void *b, size_t b_len,
		  unsigned char proof[PMF_PROOF_BYTES])
{
	struct hmac_sha256_ctx hmac;

	hmac_sha256_set_key(&hmac, key->len, key->bytes);
	hmac_sha256_update(&hmac, strlen(purpose) + 1, (const uint8_t *)purpose);
	hmac_sha256_update(&hmac, a_len, a);
	hmac_sha256_update(&hmac, b_len, b);
	hmac_sha256_finish(&hmac, PMF_PROOF_BYTES, proof);
}

static void question_prove(const struct pmf_question *q, const struct pmf_key *key, const unsigned char challenge[PMF_PROOF_BYTES],
			   unsigned char proof[PMF_PROOF_BYTES])
{
	prove(key, "parhelion pmfd question", challenge, PMF_PROOF_BYTES, q->nonce, sizeof *q - offsetof(struct pmf_question, nonce), proof);
}

void pmf_question_sign(struct pmf_question *question, const struct pmf_key *key, const unsigned char challenge[PMF_PROOF_BYTES])
{
	question_prove(question, key, challenge, question->proof);
}

bool pmf_question_is_genuine(const struct pmf_question *question, const struct pmf_key *key,
			     const unsigned char challenge[PMF_PROOF_BYTES])
{
	unsigned char proof[PMF_PROOF_BYTES];

	question_prove(question, key, challenge, proof);
	return memeql_sec(proof, question->proof, sizeof proof) && memchr(question->owner, 0, sizeof question->owner) &&
	       memchr(question->tag, 0, sizeof question->tag);
}

void pmf_answer_prove(const struct pmf_question *question, const struct pmf_key *key, const char *text, size_t len,
		      unsigned char ret_proof[PMF_PROOF_BYTES])
{
	prove(key, "parhelion pmfd answer", question, sizeof *question, text, len, ret_proof);
}

bool pmf_answer_is_genuine(const struct pmf_question *question, const struct pmf_key *key, const char *text, size_t len,
			   const unsigned char proof[PMF_PROOF_BYTES])
{
	unsigned char wanted[PMF_PROOF_BYTES];

	pmf_answer_prove(question, key, text, len, wanted);
	return memeql_sec(wanted, proof, sizeof wanted);
}

/* The question has random bytes of both sides, so no key is used twice, and the nonce of ChaCha20 may be zero. */
void pmf_answer_crypt(const struct pmf_question *question, const struct pmf_key *key, void *data, size_t len)
{
	static const uint8_t nonce[CHACHA_NONCE_SIZE];
	unsigned char once[CHACHA_KEY_SIZE];
	struct chacha_ctx chacha;

	prove(key, "parhelion pmfd cipher", question, sizeof *question, "", 0, once);
	chacha_set_key(&chacha, once);
	chacha_set_nonce(&chacha, nonce);
	chacha_crypt(&chacha, len, data, data);
}

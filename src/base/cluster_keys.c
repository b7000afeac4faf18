#include "base/cluster_keys.h"

#include <errno.h>
#include <fcntl.h>
#include <nettle/base16.h>
#include <nettle/hmac.h>
#include <stdio.h>
#include <sys/file.h>

#include "base/digest.h"
#include "base/file.h"
#include "base/paths.h"

#define KEY_DIR	 "/etc/corosync"
#define NEXT_KEY PMF_KEY_FILE ".next"
#define OLD_KEY	 PMF_KEY_FILE ".old"
#define ID_LABEL "parhelion key id"

bool key_equal(const struct pmf_key *a, const struct pmf_key *b)
{
	return a->len == b->len && memcmp(a->bytes, b->bytes, a->len) == 0;
}

struct key_id key_id_of(const struct pmf_key *key)
{
	uint8_t digest[KEY_ID_DIGITS / 2];
	struct hmac_sha256_ctx hmac;
	struct key_id id = { "" };

	if (!key->len)
		return id;
	hmac_sha256_set_key(&hmac, key->len, key->bytes);
	hmac_sha256_update(&hmac, strlen(ID_LABEL), (const uint8_t *)ID_LABEL);
	hmac_sha256_finish(&hmac, sizeof digest, digest);
	base16_encode_update(id.text, sizeof digest, digest);
	return id;
}

/* ---- reading ---- */

/* A missing or damaged file gives an empty key. */
static int read_if_there(const char *file, struct pmf_key *ret, struct err *err)
{
	struct err why = { 0 };
	int r = pmf_key_read_file(path_state(file), ret, &why);

	if (r < 0)
		ret->len = 0;
	return r == 0 || r == -ENOENT || r == -EINVAL ? 0 : err_set(err, r, "%s", why.text);
}

/* In this order, a switch between two reads loses neither key. */
int cluster_keys_read(struct cluster_keys *keys, struct err *err)
{
	struct cluster_keys now = { 0 };
	int r = read_if_there(NEXT_KEY, &now.other, err) ?: pmf_key_read(&now.own, err);

	now.is_staged = now.other.len && !key_equal(&now.other, &now.own);
	if (r == 0 && !now.is_staged)
		r = read_if_there(OLD_KEY, &now.other, err);
	if (r == 0)
		*keys = now;
	explicit_bzero(&now, sizeof now);
	return r;
}

const struct pmf_key *cluster_keys_signer(const struct cluster_keys *keys,
					  const struct pmf_question *question,
					  const unsigned char challenge[PMF_PROOF_BYTES])
{
	if (pmf_question_is_genuine(question, &keys->own, challenge))
		return &keys->own;
	return keys->other.len && pmf_question_is_genuine(question, &keys->other, challenge) ? &keys->other
											     : NULL;
}

/* ---- changing ---- */

/* A command and clusterd may take the same step at the same time.  Returns the locked directory. */
static int lock_directory(struct err *err)
{
	_cleanup_close_ int fd = open(path_state(KEY_DIR), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0 || flock(fd, LOCK_EX) < 0)
		return err_set(err, -errno, "cannot lock " KEY_DIR ": %s", strerror(errno));
	return TAKE_FD(fd);
}

static int write_key(const char *file, const struct pmf_key *key, struct err *err)
{
	return file_write(path_state(file), key->bytes, key->len, 0400, true, err);
}

static int remove_key(int directory, const char *file, struct err *err)
{
	if ((unlink(path_state(file)) < 0 && errno != ENOENT) || fsync(directory) < 0)
		return err_set(err, -errno, "cannot remove %s: %s", file, strerror(errno));
	return 0;
}

int cluster_keys_stage(const struct pmf_key *next, struct err *err)
{
	_cleanup_close_ int directory = lock_directory(err);
	struct pmf_key own = { 0 };
	int r = MIN(directory, 0) ?: read_if_there(PMF_KEY_FILE, &own, err);

	if (r < 0)
		return r;
	return key_equal(&own, next) ? remove_key(directory, NEXT_KEY, err) : write_key(NEXT_KEY, next, err);
}

int cluster_keys_switch(struct err *err)
{
	_cleanup_close_ int directory = lock_directory(err);
	struct pmf_key own = { 0 }, next = { 0 };
	int r = MIN(directory, 0) ?: read_if_there(PMF_KEY_FILE, &own, err) ?: read_if_there(NEXT_KEY, &next, err);

	if (r < 0 || !next.len)
		return r;
	if (own.len && (r = write_key(OLD_KEY, &own, err)) < 0)
		return r;
	if (rename(path_state(NEXT_KEY), path_state(PMF_KEY_FILE)) < 0 || fsync(directory) < 0)
		return err_set(err, -errno, "cannot rename " NEXT_KEY ": %s", strerror(errno));
	return 0;
}

int cluster_keys_settle(struct err *err)
{
	_cleanup_close_ int directory = lock_directory(err);

	return MIN(directory, 0) ?: remove_key(directory, OLD_KEY, err);
}

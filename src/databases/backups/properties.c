/* The properties that a database needs on a new cluster.  The ledger has them in the file "properties":
 * {plain: OBJECT}, or with a passphrase {sealed: BASE64}.  docs/formats.md has the encryption. */
#include <errno.h>
#include <gnutls/crypto.h>
#include <nettle/pbkdf2.h>

#include "databases/backups/backup.h"
#include "databases/core/settings.h"

#define FILE_NAME  "properties"
#define ITERATIONS 100000

enum { SALT_BYTES = 16, TAG_BYTES = 16, KEY_BYTES = 32, NONCE_BYTES = 12 };

/* Not those that name nodes, programs, users or places: the new machines may have others. */
static const char *const kept[] = { "Access_rules",	  "Backup_interval", "Backup_keep",
				    "Backup_max_backlog", "Clients",	     "Durability",
				    "Max_loss",		  "Max_reader_lag",  "Port_list",
				    "Probe_timeout",	  "Replica_timeout", "Replication_tls",
				    "Setting_files",	  "Settings" };

/* Each text has its own salt, and so its own key; the nonce can be zero. */
static int run_cipher(bool seals, const char *passphrase, const uint8_t salt[static SALT_BYTES],
		      gnutls_datum_t from, void *to, size_t *len)
{
	static const uint8_t nonce[NONCE_BYTES];
	gnutls_aead_cipher_hd_t cipher;
	uint8_t key[KEY_BYTES];
	int r;

	pbkdf2_hmac_sha256(strlen(passphrase), (const uint8_t *)passphrase, ITERATIONS, SALT_BYTES, salt,
			   sizeof key, key);
	r = gnutls_aead_cipher_init(&cipher, GNUTLS_CIPHER_AES_256_GCM, &(gnutls_datum_t){ key, sizeof key });
	explicit_bzero(key, sizeof key);
	if (r < 0)
		return r;
	r = (seals ? gnutls_aead_cipher_encrypt : gnutls_aead_cipher_decrypt)(
		cipher, nonce, sizeof nonce, NULL, 0, TAG_BYTES, from.data, from.size, to, len);
	gnutls_aead_cipher_deinit(cipher);
	return r;
}

static json_t *seal(const char *passphrase, const json_t *properties)
{
	_cleanup_free_ char *text = ju_dump(properties);
	size_t len = strlen(text) + TAG_BYTES;
	_cleanup_free_ uint8_t *bytes = xcalloc(1, SALT_BYTES + len);
	gnutls_datum_t encoded;
	json_t *file;

	if (gnutls_rnd(GNUTLS_RND_RANDOM, bytes, SALT_BYTES) < 0 ||
	    run_cipher(true, passphrase, bytes, (gnutls_datum_t){ (uint8_t *)text, (unsigned)strlen(text) },
		       bytes + SALT_BYTES, &len) < 0 ||
	    gnutls_base64_encode2(&(gnutls_datum_t){ bytes, (unsigned)(SALT_BYTES + len) }, &encoded) < 0)
		return NULL;
	file = ju_pack("{so}", "sealed", json_stringn((char *)encoded.data, encoded.size));
	gnutls_free(encoded.data);
	return file;
}

static json_t *unseal(const char *passphrase, const char *encoded)
{
	size_t len = strlen(encoded);
	_cleanup_free_ char *text = xcalloc(1, len + 1);
	gnutls_datum_t bytes = { 0 };
	bool is_whole =
		gnutls_base64_decode2(&(gnutls_datum_t){ (uint8_t *)encoded, (unsigned)len }, &bytes) == 0 &&
		bytes.size > SALT_BYTES + TAG_BYTES &&
		run_cipher(false, passphrase, bytes.data,
			   (gnutls_datum_t){ bytes.data + SALT_BYTES, bytes.size - SALT_BYTES }, text,
			   &len) == 0;

	gnutls_free(bytes.data);
	return is_whole ? json_loadb(text, len, 0, NULL) : NULL;
}

int properties_store(struct repository *repo, json_t **stored, struct err *err)
{
	_cleanup_json_ json_t *present = json_object(), *file = NULL;
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(kept); i++)
		if (method_str(repo->in->m, kept[i], NULL))
			ju_set_str(present, kept[i], method_str(repo->in->m, kept[i], ""));
	if (json_equal(present, *stored))
		return 0;
	file = repo->passphrase ? seal(repo->passphrase, present) : ju_pack("{sO}", "plain", present);
	if (!file)
		return err_set(err, -EIO, "they cannot be encrypted");
	r = owner_check(repo, err) ?: ledger_write(repo, FILE_NAME, TAKE_PTR(file), err);
	json_decref(*stored);
	*stored = r == 0 ? TAKE_PTR(present) : NULL;
	return r;
}

int properties_fetch(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { 0 };
	_cleanup_json_ json_t *file = NULL, *all = NULL;
	int r = repository_init(&repo, in, NULL, err) ?: ledger_read(&repo, FILE_NAME, &file, err);

	if (r < 0 || !file)
		return r;
	all = repo.passphrase ? unseal(repo.passphrase, ju_str(file, "sealed", ""))
			      : json_incref(ju_obj(file, "plain"));
	if (!all)
		return err_set(err, -EBADMSG,
			       "%s/parhelion/%s/" FILE_NAME
			       " is damaged; move it away, and give the settings yourself",
			       repo.place, in->m->rs);
	*ret = json_object();
	for (size_t i = 0; i < ARRAY_SIZE(kept); i++) {
		const char *value = ju_str(all, kept[i], NULL);
		_cleanup_free_ char *keep =
			value && streq(kept[i], "Backup_keep") ? backup_keep_migrate(value) : NULL;

		if (value)
			ju_set_str(*ret, kept[i], keep ?: value);
	}
	return 0;
}

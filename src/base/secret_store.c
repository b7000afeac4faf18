#include "base/secret_store.h"

#include <ctype.h>
#include <errno.h>
#include <nettle/base16.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/file.h"
#include "base/paths.h"
#include "base/scan.h"
#include "base/secret.h"

#define NAME_BYTES   16
#define NAME_DIGITS  BASE16_ENCODE_LENGTH((size_t)NAME_BYTES)
#define SEALED_BYTES ((size_t)SECRET_LINE_MAX + 1) /* padded, so that the answer does not show the length */
#define SILENCE_S    2

bool secret_store_has_path(const char *path)
{
	size_t n = strlen(SECRET_STORE "/");

	return path && strncmp(path, SECRET_STORE "/", n) == 0 && strlen(path + n) == NAME_DIGITS &&
	       strspn(path + n, "0123456789abcdef") == NAME_DIGITS;
}

void secret_store_paths(const json_t *table, struct strlist *ret)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)table, key, v)
		if (secret_store_has_path(json_string_value(v)) && !strlist_has(ret, json_string_value(v)))
			strlist_add(ret, json_string_value(v));
}

/* ---- files ---- */

int secret_store_read(const char *path, char **ret_secret, struct err *err)
{
	if (!secret_store_has_path(path))
		return err_set(err, -EINVAL, "%s is not a file of the store for secrets", path);
	return secret_file_read(path, ret_secret, err);
}

static int write_secret(const char *path, const char *secret, struct err *err)
{
	_cleanup_free_ char *line = xasprintf("%s\n", secret);
	int r = path_mkdirs(SECRET_STORE, 0700);

	if (r < 0)
		return err_set(err, r, "cannot make " SECRET_STORE ": %s", strerror(-r));
	return file_write(path, line, strlen(line), 0600, true, err);
}

/* NULL: no file has this secret. */
static char *find_secret(const char *secret)
{
	FOR_NAMES(name, SECRET_STORE) {
		_cleanup_free_ char *path = xasprintf(SECRET_STORE "/%s", name), *stored = NULL;

		if (secret_store_read(path, &stored, NULL) == 0 && stored && streq(stored, secret))
			return TAKE_PTR(path);
	}
	return NULL;
}

int secret_store_put(const char *secret, char **ret_path, struct err *err)
{
	_cleanup_free_ char *path = find_secret(secret);
	char name[NAME_DIGITS + 1] = "";
	uint8_t random[NAME_BYTES];
	int r = 0;

	if (!*secret || strlen(secret) > SECRET_LINE_MAX || strpbrk(secret, "\r\n"))
		return err_set(err, -EINVAL, "a password is one line of 1 to %d bytes", SECRET_LINE_MAX);
	if (!path) {
		if (getrandom(random, sizeof random, 0) != sizeof random)
			return err_set(err, -EIO, "cannot get random numbers from the kernel");
		base16_encode_update(name, sizeof random, random);
		path = xasprintf(SECRET_STORE "/%s", name);
		r = write_secret(path, secret, err);
	}
	if (r == 0)
		*ret_path = TAKE_PTR(path);
	return r;
}

/* The classes: base64, the other characters of a key for S3, its colon, and the rest. */
void secret_make_stand_in(char *secret)
{
	for (char *c = secret; *c; c++)
		if (isalnum((unsigned char)*c) || strchr("+/=", *c))
			*c = 'x';
		else if (strchr("-_.@!~*,^", *c))
			*c = '-';
		else if (*c != ':')
			*c = '?';
}

bool secret_is_stand_in(const char *secret)
{
	return secret && !secret[strspn(secret, "x-:?")];
}

/* ---- between nodes ---- */

json_t *secret_store_answer(const struct pmf_question *question, const struct pmf_key *key,
			    const char *secret)
{
	char sealed[SEALED_BYTES] = "", digits[BASE16_ENCODE_LENGTH(SEALED_BYTES) + 1] = "";

	if (!secret)
		return ju_pack("{sn}", "secret");
	(void)snprintf(sealed, sizeof sealed, "%s", secret);
	pmf_answer_crypt(question, key, sealed, sizeof sealed);
	base16_encode_update(digits, sizeof sealed, (const uint8_t *)sealed);
	return ju_pack("{ss}", "secret", digits);
}

int secret_store_ask(const char *host, const char *path, char **ret_secret, struct err *err)
{
	struct pmf_question question = { .owner = SECRET_QUESTION };
	_cleanup_json_ json_t *reply = NULL;
	struct base16_decode_ctx decoder;
	char sealed[SEALED_BYTES + 1] = "";
	const char *digits;
	struct pmf_key key;
	size_t n = SEALED_BYTES;
	int r = pmf_key_read(&key, err);

	(void)snprintf(question.tag, sizeof question.tag, "%s", path);
	if (r == 0)
		r = pmf_ask(host, &question, &key, SILENCE_S, &reply, err);
	if (r < 0)
		return r;
	if (!json_object_get(reply, "secret"))
		return err_set(err, -EPROTONOSUPPORT, "%s runs a release without a store for secrets", host);
	digits = ju_str(reply, "secret", NULL);
	if (!digits)
		return err_set(err, -ENODATA, "%s does not have %s", host, path);
	base16_decode_init(&decoder);
	if (strlen(digits) != BASE16_ENCODE_LENGTH(SEALED_BYTES) ||
	    !base16_decode_update(&decoder, &n, (uint8_t *)sealed, strlen(digits), digits))
		return err_set(err, -EPROTO, "the answer of %s is damaged", host);
	pmf_answer_crypt(&question, &key, sealed, SEALED_BYTES);
	*ret_secret = xstrdup(sealed);
	explicit_bzero(sealed, sizeof sealed);
	return 0;
}

int secret_store_fetch(const char *host, const char *path, struct err *err)
{
	_cleanup_free_ char *secret = NULL;
	int r = secret_store_ask(host, path, &secret, err);

	return r < 0 ? r : write_secret(path, secret, err);
}

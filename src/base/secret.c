#include "base/secret.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/text.h"

#define SECRET_BYTES_MAX (2 * (SECRET_LINE_MAX + 2))    /* the longest line in UTF-16, with byte order mark and line end */

static bool ends_in(const char *s, size_t n, const char *end)
{
	return n >= strlen(end) && strncmp(s + n - strlen(end), end, strlen(end)) == 0;
}

/* Knows the names that the package fence-agents uses for secrets, and other common ones. */
bool secret_has_word(const char *name)
{
	static const char *const words[] = {
		"passw", "secret", "token", "authkey", "apikey", "api_key", "access_key", "private_key", "community",
	};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (strcasestr(name, words[i]))
			return true;
	return false;
}

static bool is_secret(const char *name, size_t n)
{
	static const char *const others[] = { "_file", "_script", "_path", "_lifetime", "_timeout", "_ttl", "_prompt" };
	_cleanup_free_ char *copy = xstrndup(name, n);

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (ends_in(name, n, others[i]))
			return false;
	return secret_has_word(copy);
}

bool secret_is_name(const char *key)
{
	const char *dot = strrchr(key, '.');
	const char *name = dot ? dot + 1 : key;

	return is_secret(name, strlen(name));
}

bool secret_is_of_fence(const char *key)
{
	return (strncmp(key, "fence.", 6) == 0 || strstr(key, ".fence.")) && secret_is_name(key);
}

bool secret_is_ocf_parameter(const char *name)
{
	static const char *const ends[] = {
		"password", "passwd", "passphrase", "_pass", "_secret", "token", "apikey", "api_key", "access_key", "secret_key", "erlang_cookie",
	};

	for (size_t i = 0; i < ARRAY_SIZE(ends); i++)
		if (strlen(name) >= strlen(ends[i]) && strieq(name + strlen(name) - strlen(ends[i]), ends[i]))
			return true;
	return false;
}

/* ---- hide secrets that an old configuration contains ---- */

const char *secret_in_command(const char *cmd)
{
	for (const char *equals = strchr(cmd, '='); equals; equals = strchr(equals + 1, '=')) {
		const char *name = equals;

		while (name > cmd && !strchr(" ,.'\"", name[-1]))
			name--;
		if (is_secret(name, (size_t)(equals - name)))
			return equals + 1;
	}
	return NULL;
}

/* Truncates the text of a command at its first secret; NULL: the text has no secret. */
static json_t *hide_in_command(const char *cmd)
{
	const char *secret = secret_in_command(cmd);
	_cleanup_free_ char *text = secret ? xasprintf("%.*s" SECRET_HIDDEN, (int)(secret - cmd), cmd) : NULL;

	return text ? ju_string(text) : NULL;
}

static void hide_values(json_t *array)
{
	json_t *v;
	size_t i;

	json_array_foreach(array, i, v)
		if (json_is_string(v))
			json_array_set_new(array, i, ju_string(SECRET_HIDDEN));
}

void secret_hide(json_t *o)
{
	const char *key;
	json_t *v, *text;
	size_t i;

	json_array_foreach(o, i, v)
		secret_hide(v);
	json_object_foreach(o, key, v) {
		if (streq(key, "cmd") && json_is_string(v)) {
			text = hide_in_command(json_string_value(v));
			if (text)
				ju_set_new(o, key, text);
		} else if (json_is_string(v) && secret_is_name(key)) {
			ju_set_str(o, key, SECRET_HIDDEN);
		} else if (json_is_array(v) && secret_is_name(key)) {
			hide_values(v);         /* a change in the history: the old and the new value */
		} else {
			secret_hide(v);
		}
	}
}

/* ---- refuse new secrets ---- */

int secret_refuse(const json_t *props, struct err *err)
{
	const char *key;
	json_t *v;
	int r = 0;

	json_object_foreach((json_t *)props, key, v) {
		const char *value = json_string_value(v);
		bool fence = strstr(key, "fence.");

		if (r == 0 && !value)
			r = secret_refuse(v, err);
		else if (r == 0 && *value && !streq(value, SECRET_HIDDEN) && secret_is_name(key))
			r = err_set(err, -EPERM, SECRET_ADVICE, key, fence ? key : "secret");
	}
	return r;
}

/* ---- files ---- */

int secret_file_check(int fd, const char *path, struct err *err)
{
	struct stat st;

	if (fstat(fd, &st) < 0)
		return err_set(err, -errno, "cannot read the attributes of %s: %s", path, strerror(errno));
	if (!S_ISREG(st.st_mode) || st.st_size > SECRET_FILE_MAX)
		return err_set(err, -EINVAL, "%s cannot hold a secret: it is too large or not a regular file", path);
	if ((st.st_uid != 0 && st.st_uid != geteuid()) || (st.st_mode & 077))
		return err_set(err, -EPERM, "%s must belong to root and be readable by nobody else (mode 0600)", path);
	return 0;
}

/* What follows the first line need not be text. */
static int take_first_line(const char *bytes, size_t len, const char *path, char *ret_line, struct err *err)
{
	char text[TEXT_DECODED_SIZE(SECRET_BYTES_MAX)];
	struct err why;
	bool is_text = text_decode_into(bytes, len, text, &why) == 0;
	size_t n = strcspn(text, "\r\n");
	int r = 0;

	if (!is_text && !text[n])
		r = err_set(err, -EINVAL, "%s: %s", path, why.text);
	else if (!n || n > SECRET_LINE_MAX)
		r = err_set(err, -EINVAL, "%s must begin with a line of 1 to %d bytes", path, SECRET_LINE_MAX);
	n = r < 0 ? 0 : n;
	memcpy(ret_line, text, n);
	ret_line[n] = '\0';
	explicit_bzero(text, sizeof text);
	return r;
}

int secret_file_line(const char *path, char ret_line[static SECRET_LINE_MAX + 2], struct err *err)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	char bytes[SECRET_BYTES_MAX];
	ssize_t n;
	int r;

	if (fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", path, strerror(errno));
	r = secret_file_check(fd, path, err);
	if (r < 0)
		return r;
	n = read(fd, bytes, sizeof bytes);
	if (n < 0)
		return err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	r = take_first_line(bytes, (size_t)n, path, ret_line, err);
	explicit_bzero(bytes, sizeof bytes);
	return r;
}

const char *secret_doubt(const char *line)
{
	if (strchr(TEXT_BLANKS, *line) || strchr(TEXT_BLANKS, line[strlen(line) - 1]))
		return "begins or ends with a blank";
	return text_after(line, "# ") || strstr(line, " # ") ? "seems to have a comment" : NULL;
}

int secret_file_read(const char *path, char **ret_line, struct err *err)
{
	char line[SECRET_LINE_MAX + 2];
	int r = secret_file_line(path, line, err);

	if (r == 0)
		*ret_line = xstrdup(line);
	explicit_bzero(line, sizeof line);
	return r;
}

#include "node/files/web.h"

#include <ctype.h>
#include <glob.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/paths.h"
#include "node/files/tree.h"

constexpr size_t INCLUDES_MAX = 2000;

static const struct directive {
	const char *name;
	enum { NAMES_PAGES, NAMES_LOGINS, NAMES_FILE, NAMES_INCLUDE } what;
} directives[] = {
	{ "root", NAMES_PAGES },
	{ "alias", NAMES_PAGES },
	{ "DocumentRoot", NAMES_PAGES },
	{ "ScriptAlias", NAMES_PAGES },
	{ "include", NAMES_INCLUDE },
	{ "IncludeOptional", NAMES_INCLUDE },
	{ "auth_basic_user_file", NAMES_LOGINS },
	{ "ssl_certificate", NAMES_FILE },
	{ "ssl_certificate_key", NAMES_FILE },
	{ "ssl_client_certificate", NAMES_FILE },
	{ "ssl_crl", NAMES_FILE },
	{ "ssl_dhparam", NAMES_FILE },
	{ "ssl_trusted_certificate", NAMES_FILE },
	{ "AuthGroupFile", NAMES_LOGINS },
	{ "AuthUserFile", NAMES_LOGINS },
	{ "SSLCACertificateFile", NAMES_FILE },
	{ "SSLCARevocationFile", NAMES_FILE },
	{ "SSLCertificateChainFile", NAMES_FILE },
	{ "SSLCertificateFile", NAMES_FILE },
	{ "SSLCertificateKeyFile", NAMES_FILE },
};

struct reader {
	const struct group_web_server *server;
	struct web_files *ret;
	struct strlist included; /* each is read once */
};

/* Apache includes all files of a directory. */
static void include(struct reader *r, const char *pattern)
{
	glob_t found = { 0 };

	(void)glob(pattern, GLOB_MARK, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc && r->included.n < INCLUDES_MAX; i++) {
		_cleanup_free_ char *below = xasprintf("%s*", found.gl_pathv[i]);

		if (!text_ends_with(found.gl_pathv[i], "/"))
			strlist_add_once(&r->included, found.gl_pathv[i]);
		else if (r->server->is_apache && strlen(below) < NAME_MAX)
			include(r, below);
	}
	globfree(&found);
}

/* The path is the last word.  A relative root of nginx is below its prefix, which a package owns. */
static void take_directive(struct reader *r, const struct strlist *words)
{
	for (size_t i = 0; words->n > 1 && i < ARRAY_SIZE(directives); i++) {
		const char *given = words->v[words->n - 1];
		_cleanup_free_ char *path = NULL;

		if (!strieq(words->v[0], directives[i].name) || strchr(given, '$') ||
		    text_after(given, "data:"))
			continue;
		path = *given == '/' ? xstrdup(given) : xasprintf("%s/%s", r->server->directory, given);
		if (directives[i].what == NAMES_INCLUDE)
			include(r, path);
		else if (directives[i].what == NAMES_FILE)
			strlist_add_once(&r->ret->files, path);
		else if (directives[i].what == NAMES_LOGINS)
			strlist_add_once(&r->ret->logins, path);
		else if (*given == '/')
			strlist_add_once(&r->ret->pages, path);
	}
}

static const char *take_word(const char *at, const char *ends, struct strlist *words)
{
	bool is_quoted = *at == '"' || *at == '\'';
	const char *end = at + is_quoted;

	while (*end && (is_quoted ? *end != *at : !isspace((unsigned char)*end) && !strchr(ends, *end)))
		end += *end == '\\' && end[1] ? 2 : 1;
	strlist_take(words, xstrndup(at + is_quoted, (size_t)(end - at - is_quoted)));
	return end + (is_quoted && *end);
}

/* The server reports what is wrong with a file. */
static void read_file(struct reader *r, const char *path)
{
	const char *ends = r->server->is_apache ? "\n" : ";{}";
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_free_ char *text = NULL;
	struct stat st;

	if (stat(path, &st) < 0 || !S_ISREG(st.st_mode) ||
	    file_read_text(path, TREE_BYTES_MAX, &text, NULL) < 0)
		return;
	for (const char *at = text; *at;) {
		if (strchr(ends, *at)) {
			take_directive(r, &words);
			strlist_done(&words);
			at++;
		} else if (*at == '#') {
			at = strchrnul(at, '\n');
		} else if (text_after(at, "\\\n")) {
			at += 2;
		} else {
			at = isspace((unsigned char)*at) ? at + 1 : take_word(at, ends, &words);
		}
	}
	take_directive(r, &words);
}

void web_server_files(const struct group_web_server *server, struct web_files *ret)
{
	static const char *const tops[] = { "nginx.conf", "apache2.conf", "httpd.conf" };
	struct reader r = { server, ret };

	for (size_t i = server->is_apache; i < (server->is_apache ? ARRAY_SIZE(tops) : 1); i++)
		strlist_take(&r.included, xasprintf("%s/%s", server->directory, tops[i]));
	for (size_t i = 0; i < r.included.n; i++) {
		_cleanup_free_ char *path = xstrdup(r.included.v[i]);

		read_file(&r, path);
		if (!path_is_in(path, server->directory))
			strlist_add_once(&ret->files, path);
	}
	strlist_done(&r.included);
}

#include "servers/dfstab.h"

#include <errno.h>
#include <inttypes.h>

#include "base/plain.h"
#include "base/text.h"

#define ALNUM    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define EVERYONE "*"
#define NOBODY   65534

struct share {
	const char    *path;
	struct strlist rw, ro, root;
	int            anon;
};

static void share_done(struct share *share)
{
	strlist_done(&share->rw);
	strlist_done(&share->ro);
	strlist_done(&share->root);
}

static bool consists_of(const char *text, const char *allowed)
{
	return *text && !text[strspn(text, allowed)];
}

/* Other characters of ASCII mean something to exportfs or Ganesha. */
static bool is_path(const char *path)
{
	for (const char *s = path; *s; s += plain_length(s))
		if (plain_length(s) < 2 && !strchr(ALNUM "/-_.+", *s))
			return false;
	return *path == '/';
}

static const char *skip_blanks(const char *p)
{
	while (text_after(p += strspn(p, TEXT_BLANKS), TEXT_NO_BREAK_SPACE))
		p += strlen(TEXT_NO_BREAK_SPACE);
	return p;
}

/* Only the shared path can contain a no-break space. */
static const char *end_of_word(const char *p, bool is_first)
{
	const char *end = p + strcspn(p, TEXT_BLANKS), *space = strstr(p, TEXT_NO_BREAK_SPACE);

	return space && space < end && (is_first || *p != '/' || skip_blanks(space) >= end) ? space : end;
}

/* "-Fnfs" gives two words. */
static int split_words(const char *p, struct strlist *words, struct err *err)
{
	while (*(p = skip_blanks(p)) && *p != '#') {
		bool quoted = *p == '"' || *p == '\'', is_value = words->n % 2 == 0;
		const char *end = quoted ? strchr(p + 1, *p) : end_of_word(p, words->n == 0);

		if (!end)
			return err_set(err, -EINVAL, "a closing quote is missing");
		if (!is_value && *p == '-' && end - p > 2)
			end = p + 2;
		strlist_take(words, xstrndup(p + quoted, (size_t)(end - p) - quoted));
		p = end + quoted;
	}
	return 0;
}

static bool is_network(const char *text)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	const char *slash = strchr(text, '/');
	int number;

	strlist_split(&parts, text, "./");
	for (size_t i = 0; i < parts.n; i++)
		if (number_parse(parts.v[i], 0, 255, &number) < 0)
			return false;
	return parts.n == 5 && slash && number_parse(slash + 1, 1, 32, &number) == 0;
}

static int parse_clients(const char *text, struct strlist *clients, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	if (!*text)
		return err_set(err, -EINVAL, "a list of clients is empty");
	strlist_split(&names, text, ":");
	for (size_t i = 0; i < names.n; i++) {
		const char *name = names.v[i];

		if (*name == '@' ? !is_network(name + 1) : !consists_of(name, ALNUM "-_.") || !strchr(ALNUM, *name))
			return err_set(err, -EINVAL, "\"%s\" is not a client; write a host name, an address, or a network like @198.51.100.0/24",
				       name);
		strlist_add(clients, name + (*name == '@'));
	}
	return 0;
}

static int parse_option(const char *option, struct share *share, struct err *err)
{
	_cleanup_free_ char *name = xstrndup(option, strcspn(option, "="));
	struct strlist *clients = streq(name, "rw") ? &share->rw : streq(name, "ro") ? &share->ro : streq(name, "root") ? &share->root : NULL;
	const char *equals = strchr(option, '=');

	if (clients && equals)
		return parse_clients(equals + 1, clients, err);
	if (clients && clients != &share->root) {
		strlist_add(clients, EVERYONE);
		return 0;
	}
	if (streq(option, "sec=sys") || (streq(name, "anon") && equals && number_parse(equals + 1, 0, INT32_MAX, &share->anon) == 0))
		return 0;
	return err_set(err, -EINVAL, "the option \"%s\" is not supported; use rw, ro, rw=CLIENTS, ro=CLIENTS, root=CLIENTS, anon=UID or sec=sys",
		       option);
}

static int parse_share(const struct strlist *words, struct share *share, struct err *err)
{
	_cleanup_(strlist_done) struct strlist options = { 0 };
	size_t i;

	for (i = 1; i + 1 < words->n; i += 2)
		if (streq(words->v[i], "-o"))
			strlist_split(&options, words->v[i + 1], ",");
		else if (!streq(words->v[i], "-d") && !(streq(words->v[i], "-F") && streq(words->v[i + 1], "nfs")))
			break;
	if ((!streq(words->v[0], "share") && !streq(words->v[0], "/usr/sbin/share")) || i + 1 != words->n)
		return err_set(err, -EINVAL, "write share [-F nfs] [-o OPTIONS] [-d TEXT] PATH");
	share->path = words->v[i];
	if (!is_path(share->path))
		return err_set(err, -EINVAL, "the path must be absolute, and consist of letters, digits and /-_.+, in UTF-8");
	for (i = 0; i < options.n; i++)
		if (parse_option(options.v[i], share, err) < 0)
			return -EINVAL;
	if (share->rw.n + share->ro.n == 0)
		strlist_add(&share->rw, EVERYONE);
	return 0;
}

/* Linux has one set of options for each client, so the access of each client must be clear from its name. */
static int check_access(const struct share *share, struct err *err)
{
	bool everyone_alike = share->rw.n + share->ro.n == 1 && (strlist_has(&share->rw, EVERYONE) || strlist_has(&share->ro, EVERYONE));

	for (size_t i = 0; i < share->rw.n; i++)
		if (strlist_has(&share->ro, share->rw.v[i]))
			return err_set(err, -EINVAL, "%s has both rw and ro; remove one", share->rw.v[i]);
	for (size_t i = 0; i < share->root.n && !everyone_alike; i++)
		if (!strlist_has(&share->rw, share->root.v[i]) && !strlist_has(&share->ro, share->root.v[i]))
			return err_set(err, -EINVAL, "%s is in root=; name it in rw= or ro=, too", share->root.v[i]);
	return 0;
}

/* The number of an export is part of its file handles.  It comes from the path, so it depends neither on the device numbers of a node
 * nor on the order of the lines. */
static unsigned export_id(const char *path)
{
	return (unsigned)(hash_text(HASH_START, path) % (UINT16_MAX - 1)) + 1;
}

static void add_client(struct exports *exports, const struct share *share, const char *client)
{
	bool writes = strlist_has(&share->rw, client) || (!strlist_has(&share->ro, client) && strlist_has(&share->rw, EVERYONE));
	const char *access = writes ? "rw" : "ro", *squash = strlist_has(&share->root, client) ? "no_root_squash" : "root_squash";

	buf_printf(&exports->kernel, "%s,%s,anonuid=%d,fsid=%u,sync,no_subtree_check %s:%s\n", access, squash, share->anon, export_id(share->path),
		   client, share->path);
	buf_printf(&exports->ganesha, "\tCLIENT { Clients = %s; Access_Type = %s; Squash = %s; }\n", client, access, squash);
}

/* The kernel prefers hosts to networks, and networks to everyone.  Ganesha takes the first match, so it gets them in that order. */
enum breadth { BREADTH_HOST, BREADTH_NETWORK, BREADTH_EVERYONE, BREADTH_COUNT };

static enum breadth breadth_of(const char *client)
{
	return streq(client, EVERYONE) ? BREADTH_EVERYONE : strchr(client, '/') ? BREADTH_NETWORK : BREADTH_HOST;
}

static void add_share(struct exports *exports, const struct share *share)
{
	const struct strlist *const lists[] = { &share->ro, &share->rw, &share->root };
	_cleanup_(strlist_done) struct strlist clients = { 0 };

	for (size_t l = 0; l < ARRAY_SIZE(lists); l++)
		for (size_t i = 0; i < lists[l]->n; i++)
			if (!strlist_has(&clients, lists[l]->v[i]))
				strlist_add(&clients, lists[l]->v[i]);
	strlist_add(&exports->paths, share->path);
	buf_printf(&exports->ganesha, "EXPORT {\n\tExport_Id = %u; Path = \"%s\"; Pseudo = \"%s\"; Anonymous_Uid = %d; Anonymous_Gid = %d;\n"
		   "\tAccess_Type = None; SecType = sys; PrivilegedPort = true; FSAL { Name = VFS; }\n",
		   export_id(share->path), share->path, share->path, share->anon, NOBODY);
	for (enum breadth breadth = 0; breadth < BREADTH_COUNT; breadth++)
		for (size_t i = 0; i < clients.n; i++)
			if (breadth_of(clients.v[i]) == breadth)
				add_client(exports, share, clients.v[i]);
	buf_puts(&exports->ganesha, "}\n");
}

static int translate_line(const char *line, struct exports *exports, struct err *err)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_(share_done) struct share share = { .anon = NOBODY };
	int r = split_words(line, &words, err);

	if (r < 0 || words.n == 0)
		return r;
	if (parse_share(&words, &share, err) < 0 || check_access(&share, err) < 0)
		return -EINVAL;
	if (strlist_has(&exports->paths, share.path))
		return err_set(err, -EINVAL, "%s is shared twice; join the lines", share.path);
	for (size_t i = 0; i < exports->paths.n; i++)
		if (export_id(exports->paths.v[i]) == export_id(share.path))
			return err_set(err, -EINVAL, "%s would get the same export number as %s; rename it", share.path, exports->paths.v[i]);
	add_share(exports, &share);
	return 0;
}

/* Appends a line to the command.  True: it ends with a backslash, so the next line belongs to the command, too.  A list of options or clients
 * goes on without a blank. */
static bool add_line(struct buf *command, const char *line)
{
	bool goes_on = text_ends_with(line, "\\") && !text_find_comment(line);

	if (command->len && !strchr(",:=", command->s[command->len - 1]))
		buf_puts(command, " ");
	buf_add(command, line, strlen(line) - goes_on);
	return goes_on;
}

int dfstab_translate(const char *text, struct exports *exports, struct err *err)
{
	_cleanup_(buf_done) struct buf command = { 0 };

	FOR_TEXT_LINES(line, text) {
		if (add_line(&command, line.text))
			continue;
		if (translate_line(command.s, exports, err) < 0)
			return err_prefix(err, -EINVAL, "line %u", line.number);
		buf_done(&command);
	}
	if (command.len)
		return err_set(err, -EINVAL, "the last line ends with a backslash; remove it");
	return exports->paths.n ? 0 : err_set(err, -EINVAL, "there is no share command; add one");
}

void exports_done(struct exports *exports)
{
	strlist_done(&exports->paths);
	buf_done(&exports->kernel);
	buf_done(&exports->ganesha);
}

#include "databases/engines/postgresql/rules.h"

#include <dirent.h>
#include <errno.h>
#include <sys/stat.h>

#include "base/file.h"
#include "databases/engines/postgresql/hba.h"
#include "databases/engines/postgresql/wal.h"

#define DEPTH_MAX 10 /* as in the server */

/* The text that is being read. */
struct source {
	const char *path; /* relative names begin in its directory */
	bool is_property;
	bool continues; /* in files, a trailing backslash joins a line to the next */
	int depth;
};

static int add_text(const struct source *from, const char *text, struct rules *to, struct err *err);

static char *path_of(const struct source *from, const char *name)
{
	return *name == '/'
		       ? xstrdup(name)
		       : xasprintf("%.*s/%s", (int)(strrchr(from->path, '/') - from->path), from->path, name);
}

static int open_source(const struct source *from, const char *path, struct source *ret, char **ret_text,
		       struct err *err)
{
	size_t len;
	int r;

	*ret = (struct source){ .path = path, .continues = from->continues, .depth = from->depth + 1 };
	if (from->depth > DEPTH_MAX)
		return err_set(err, -ELOOP, "%s is nested too deeply, or names itself", path);
	r = file_read(path, HBA_FILE_MAX, ret_text, &len, err);
	return r == 0 && strlen(*ret_text) != len ? err_set(err, -EILSEQ, "%s is not a text in UTF-8", path)
						  : r;
}

static bool has_comma(const char *word)
{
	return text_ends_with(word, ",");
}

static bool names_file(const char *word)
{
	return *word == '@' && word[1] && word[1] != ',';
}

/* Adds the word without its comma; for "@FILE", all words of that file. */
static int add_word(const struct source *from, const char *word, struct strlist *list, struct err *err)
{
	_cleanup_free_ char *name = hba_unquote(word), *path = NULL, *text = NULL;
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	struct source file;
	int r;

	if (!names_file(word)) {
		strlist_take(list, xstrndup(word, strlen(word) - has_comma(word)));
		return list->n > HBA_FILE_MAX ? err_set(err, -E2BIG, "%s is too long", from->path) : 0;
	}
	path = path_of(from, name + 1);
	r = open_source(from, path, &file, &text, err);
	for (const char *at = text; r == 0 && hba_line_next(&at, file.continues, &line);)
		FOR_ALL(inner, line.words)
			r = r ?: add_word(&file, inner, list, err);
	return r;
}

/* A rule of the property is quoted as it was given, because a file that it names may have a password. */
static char *name_origin(const struct source *from, const struct hba_line *line)
{
	_cleanup_free_ char *given = from->is_property ? hba_format(&line->words) : NULL;

	return given ? xasprintf("the rule \"%.100s\"", given)
		     : xasprintf("%s, line %u", from->path, line->number);
}

/* Such a line would swallow the next one, which may come from another file. */
static bool ends_with_backslash(const char *line)
{
	const char *last = strrchr(line, '\\');

	return last && !last[1 + strspn(last + 1, "\r")];
}

static int add_rule(const struct source *from, const struct hba_line *line, struct rules *to, struct err *err)
{
	_cleanup_(strlist_done) struct strlist fields = { 0 }, list = { 0 };
	_cleanup_free_ char *raw = xstrndup(line->raw, strcspn(line->raw, "\n")), *rule = NULL;
	bool expanded = false;

	for (size_t i = 0; i < line->words.n; i++) {
		int r = add_word(from, line->words.v[i], &list, err);

		if (r < 0)
			return r;
		expanded |= names_file(line->words.v[i]);
		if (list.n && (!has_comma(line->words.v[i]) || i + 1 == line->words.n)) {
			strlist_take(&fields, strlist_join(&list, ","));
			strlist_done(&list);
		}
	}
	rule = hba_format(&fields);
	if (*rule) {
		buf_printf(&to->bare, "%s\n", rule);
		strlist_take(&to->origins, name_origin(from, line));
	}
	if (expanded || line->newlines > line->number || ends_with_backslash(raw))
		buf_printf(&to->whole, "%s\n", rule);
	else
		buf_printf(&to->whole, "%s\n", raw);
	return to->whole.len > HBA_FILE_MAX ? err_set(err, -E2BIG, "%s is too long", from->path) : 0;
}

static int add_file(const struct source *from, const char *path, struct rules *to, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	struct source file;

	return open_source(from, path, &file, &text, err) ?: add_text(&file, text, to, err);
}

static int add_directory(const struct source *from, const char *dir, struct rules *to, struct err *err)
{
	struct dirent **entries = NULL;
	int n = scandir(dir, &entries, NULL, alphasort), r = 0;

	if (n < 0)
		return err_set(err, -errno, "cannot open %s: %s", dir, strerror(errno));
	for (int i = 0; i < n; i++) {
		_cleanup_free_ struct dirent *entry = entries[i];
		_cleanup_free_ char *path = xasprintf("%s/%s", dir, entry->d_name);
		struct stat st;

		if (*entry->d_name != '.' && text_ends_with(path, ".conf") &&
		    (stat(path, &st) < 0 || !S_ISDIR(st.st_mode)))
			r = r ?: add_file(from, path, to, err);
	}
	free(entries);
	return r;
}

static int add_line(const struct source *from, const struct hba_line *line, struct rules *to, struct err *err)
{
	bool is_pair = line->words.n == 2 && !has_comma(line->words.v[0]);
	_cleanup_free_ char *verb = hba_unquote(is_pair ? line->words.v[0] : ""),
			    *name = hba_unquote(is_pair ? line->words.v[1] : ""), *path = path_of(from, name);

	if (streq(verb, "include_if_exists") && access(path, F_OK) < 0 && errno == ENOENT)
		return 0;
	if (streq(verb, "include") || streq(verb, "include_if_exists"))
		return add_file(from, path, to, err);
	return streq(verb, "include_dir") ? add_directory(from, path, to, err)
					  : add_rule(from, line, to, err);
}

static int add_text(const struct source *from, const char *text, struct rules *to, struct err *err)
{
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	int r = 0;

	buf_puts(&to->whole, "");
	buf_puts(&to->bare, "");
	while (r == 0 && hba_line_next(&text, from->continues && !from->is_property, &line))
		r = add_line(from, &line, to, err);
	return r;
}

static bool continues_lines(const struct instance *in)
{
	return data_version(in->data_dir) != 13;
}

int rules_read_file(const struct instance *in, const char *path, struct rules *ret, struct err *err)
{
	AS_USER(in);

	return add_file(&(struct source){ .continues = continues_lines(in) }, path, ret, err);
}

int rules_read_wanted(const struct instance *in, struct rules *ret, struct err *err)
{
	_cleanup_free_ char *text = hba_from_property(method_str(in->m, "Access_rules", "")),
			    *path = xasprintf("%s/pg_hba.conf", in->data_dir);
	AS_USER(in);
	const struct source property = { .path = path,
					 .is_property = true,
					 .continues = continues_lines(in) };

	return *text ? add_text(&property, text, ret, err) : rules_read_file(in, path, ret, err);
}

void rules_done(struct rules *rules)
{
	buf_done(&rules->whole);
	buf_done(&rules->bare);
	strlist_done(&rules->origins);
}

/* The server quotes the word that is wrong, which may be a part of a password. */
int rules_blame(const struct rules *rules, size_t index, const char *said, struct err *err)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	strlist_split(&lines, rules->bare.s, "\n");
	if (index >= rules->origins.n)
		return err_set(err, -EINVAL, "a rule of the cluster: %s", said);
	return err_set(err, -EINVAL, "%s: %s", rules->origins.v[index],
		       *said && !hba_has_secret(lines.v[index]) ? said : "the server refuses this rule");
}

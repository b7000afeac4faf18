#include "storage/mount/table.h"

#include <ctype.h>
#include <errno.h>
#include <libmount.h>

#include "base/text.h"

void mount_line_done(struct mount_line *line)
{
	free(line->device);
	free(line->check);
	free(line->point);
	free(line->type);
	free(line->options);
	*line = (struct mount_line) { 0 };
}

void mount_table_done(struct mount_table *table)
{
	for (size_t i = 0; i < table->n; i++)
		mount_line_done(&table->v[i]);
	table->n = 0;
}

bool mount_line_has(const struct mount_line *line, const char *option)
{
	char *value = NULL;

	return line->options && mnt_optstr_get_option(line->options, option, &value, NULL) == 0 && !value;
}

bool mount_line_is_bind(const struct mount_line *line) { return mount_line_has(line, "bind") || mount_line_has(line, "rbind"); }
bool mount_line_is_global(const struct mount_line *line) { return mount_line_has(line, "global") || streq(line->type, "cfs"); }
bool mount_device_is_tag(const char *device) { return mnt_tag_is_valid(device); }

bool mount_line_has_disk(const struct mount_line *line)
{
	return !mount_line_is_bind(line) && (line->device[0] == '/' || mount_device_is_tag(line->device));
}

int mount_point_check(char *path, struct err *err)
{
	size_t n = strlen(path);

	while (n > 1 && path[n - 1] == '/')
		path[--n] = '\0';
	if (path[0] != '/' || n < 2 || strstr(path, "//") || strstr(path, "/./") || strstr(path, "/../") ||
	    text_ends_with(path, "/.") || text_ends_with(path, "/.."))
		return err_set(err, -EINVAL, "the mount point \"%.100s\" is not a full path below /", path);
	return 0;
}

/* ---- reading a line ---- */

char *mount_unescape(const char *text) { return mnt_unmangle(text) ?: xstrdup(""); }
static char *column(const char *text) { return streq(text, "-") ? NULL : mount_unescape(text); }

/* Linux has bind mounts instead of lofs. */
static void translate_lofs(struct mount_line *line)
{
	char *options;

	if (!streq(line->type, "lofs"))
		return;
	options = line->options ? xasprintf("bind,%s", line->options) : xstrdup("bind");
	free(line->options);
	free(line->type);
	line->options = options;
	line->type = xstrdup("none");
}

static void read_vfstab(char **v, struct mount_line *ret)
{
	*ret = (struct mount_line) { .device = mount_unescape(v[0]), .check = streq(v[4], "-") ? NULL : column(v[1]), .point = mount_unescape(v[2]),
				     .type = mount_unescape(v[3]), .options = column(v[6]), .at_boot = !streq(v[5], "no") };
	translate_lofs(ret);
}

static void take_fs(struct libmnt_fs *fs, struct mount_line *ret)
{
	const char *device = mnt_fs_get_source(fs), *options = mnt_fs_get_options(fs) ?: "-";

	*ret = (struct mount_line) { .device = xstrdup(device), .check = mnt_fs_get_passno(fs) ? xstrdup(device) : NULL,
				     .point = xstrdup(mnt_fs_get_target(fs)), .type = xstrdup(mnt_fs_get_fstype(fs)),
				     .options = streq(options, "defaults") || streq(options, "-") ? NULL : xstrdup(options) };
	ret->at_boot = !mount_line_has(ret, "noauto");
}

/* False: mount(8) cannot read the line. */
static bool read_fstab(struct strlist *words, struct mount_line *ret)
{
	struct libmnt_table *table = mnt_new_table();
	struct libmnt_fs *fs = NULL;

	for (size_t i = 4; i < words->n; i++)
		(void)snprintf(words->v[i], 2, "%d", !streq(words->v[i], "0") && !streq(words->v[i], "-"));     /* libmount takes only numbers */
	_cleanup_free_ char *text = strlist_join(words, " ");
	FILE *stream = fmemopen(text, strlen(text), "r");

	assert(table && stream);
	if (mnt_table_parse_stream(table, stream, "fstab") == 0 && mnt_table_first_fs(table, &fs) == 0)
		take_fs(fs, ret);
	(void)fclose(stream);
	mnt_unref_table(table);
	return fs;
}

static void split_at_blanks(const char *text, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist all = { 0 };

	strlist_split(&all, text, TEXT_BLANKS);
	for (size_t i = 0; i < all.n && (ret->n < 4 || all.v[i][0] != '#'); i++)       /* a comment may follow */
		if (*all.v[i])
			strlist_add(ret, all.v[i]);
}

static bool has_the_columns(const struct strlist *words)
{
	for (size_t i = 4; i < words->n && words->n != 7; i++)
		if (words->v[i][strspn(words->v[i], "0123456789-")])
			return false;
	return words->n >= 4 && words->n <= 7 && *words->v[words->n == 7 ? 2 : 1] == '/';
}

/* The words that only the cluster reads count in any case. */
static void lower_own_words(char *column)
{
	for (char *word = column; *word; word += *word == ',') {
		size_t n = strcspn(word, ",");

		if ((n == strlen("global") && strncasecmp(word, "global", n) == 0) || strieq(column, "cfs"))
			for (size_t i = 0; i < n; i++)
				word[i] = (char)tolower((unsigned char)word[i]);
		word += n;
	}
}

/* A no-break space separates columns, unless only a path can have it. */
static void split_words(const char *text, struct strlist *ret)
{
	_cleanup_free_ char *plain = xstrdup(text);

	for (char *s = plain; (s = strstr(s, TEXT_NO_BREAK_SPACE));)
		memset(s, ' ', strlen(TEXT_NO_BREAK_SPACE));
	split_at_blanks(plain, ret);
	if (!has_the_columns(ret) && !streq(plain, text)) {
		struct strlist strict = { 0 };

		split_at_blanks(text, &strict);
		if (has_the_columns(&strict)) {
			strlist_done(ret);
			*ret = strict;
		} else {
			strlist_done(&strict);
		}
	}
	for (size_t i = 2; i < ret->n; i++)
		if (*ret->v[i] != '/')
			lower_own_words(ret->v[i]);
}

static int read_line(const char *text, struct mount_line *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	int r;

	split_words(text, &words);
	if (words.n < 4 || words.n > 7)
		return err_set(err, -EINVAL, "\"%.100s\" has %zu columns; a line of vfstab has 7, a line of fstab has 4 to 6", text, words.n);
	if (words.n == 7)
		read_vfstab(words.v, ret);
	else if (!read_fstab(&words, ret))
		return err_set(err, -EINVAL, "\"%.100s\" is no line of fstab that mount(8) can read", text);
	r = mount_point_check(ret->point, err);
	if (r < 0)
		mount_line_done(ret);
	return r;
}

static bool looks_global(const char *text)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };

	split_words(text, &words);
	for (size_t i = 2; i < words.n; i++)
		if (mount_line_is_global(&(struct mount_line) { .type = words.v[i], .options = words.v[i] }))
			return true;
	return false;
}

int mount_line_read_global(const char *text, struct mount_line *ret, struct err *err)
{
	int r;

	if (text[strspn(text, TEXT_BLANKS)] == '#' || !looks_global(text))
		return 0;
	r = read_line(text, ret, err);
	if (r == 0 && !mount_line_is_global(ret))
		r = err_set(err, -EINVAL, "global or cfs is in the wrong column; a line of vfstab has 7 columns, a line of fstab 4 to 6");
	return r < 0 ? r : 1;
}

/* ---- the order ---- */

static bool must_follow(const struct mount_line *line, const struct mount_line *other)
{
	return line != other && !streq(line->point, other->point) &&
	       (path_is_in(line->point, other->point) || (line->device[0] == '/' && path_is_in(line->device, other->point)));
}

/* The first line, by the path of its mount point, that needs none of the others from `done` on; n: there is none. */
static size_t next_line(const struct mount_table *table, size_t done)
{
	size_t best = table->n;

	for (size_t i = done; i < table->n; i++) {
		bool waits = false;

		for (size_t k = done; k < table->n && !waits; k++)
			waits = must_follow(&table->v[i], &table->v[k]);
		if (!waits && (best == table->n || strcmp(table->v[i].point, table->v[best].point) < 0))
			best = i;
	}
	return best;
}

int mount_table_sort(struct mount_table *table, struct err *err)
{
	for (size_t done = 0; done < table->n; done++) {
		size_t next = next_line(table, done);
		struct mount_line line;

		if (next == table->n)
			return err_set(err, -ELOOP, "%s cannot be mounted: it needs file systems that need it", table->v[done].point);
		line = table->v[next];
		memmove(&table->v[done + 1], &table->v[done], (next - done) * sizeof line);
		table->v[done] = line;
	}
	return 0;
}

/* ---- tables ---- */

int mount_table_read(const char *text, const char *separator, struct mount_table *ret, struct err *err)
{
	_cleanup_free_ char *lines = xstrdup(text);
	int r = 0;

	ret->n = 0;
	for (char *s = lines; (s = strpbrk(s, separator)); s++)
		*s = '\n';
	FOR_TEXT_LINES(line, lines) {
		if (ret->n == MOUNTS_MAX)
			r = err_set(err, -EINVAL, "more than %d file systems", MOUNTS_MAX);
		else
			r = read_line(line.text, &ret->v[ret->n], err);
		if (r < 0 && streq(separator, "\n"))
			(void)err_prefix(err, r, "line %u", line.number);
		if (r < 0)
			break;
		ret->n++;
	}
	if (r == 0)
		r = mount_table_sort(ret, err);
	if (r < 0)
		mount_table_done(ret);
	return r;
}

/* A line that cannot be read is only of interest if one of its columns is the mount point. */
static bool names(const char *line, const char *point)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };

	split_words(line, &words);
	for (size_t i = 1; i < words.n; i++) {
		_cleanup_free_ char *path = mount_unescape(words.v[i]);

		if (path_is_in(path, point) && path_is_in(point, path))
			return true;
	}
	return false;
}

/* 1: this is the line of the mount point, now in *ret; 0: it is not. */
static int match_line(const char *text, const char *point, struct mount_line *ret, struct err *err)
{
	struct mount_line line = { 0 };
	int r;

	if (!names(text, point))
		return 0;
	r = read_line(text, &line, err);
	if (r < 0)
		return r;
	if (!streq(line.point, point)) {        /* the path is in another column, such as the source of a bind mount */
		mount_line_done(&line);
		return 0;
	}
	*ret = line;
	return 1;
}

int mount_table_find(const char *text, const char *name, const char *point, struct mount_line *ret, struct err *err)
{
	_cleanup_(mount_line_done) struct mount_line found = { 0 };

	FOR_TEXT_LINES(row, text) {
		_cleanup_(mount_line_done) struct mount_line line = { 0 };
		int r = match_line(row.text, point, &line, err);

		if (r < 0)
			return err_prefix(err, r, "line %u of %s", row.number, name);
		if (r && found.point)
			return err_set(err, -EEXIST, "%s has two lines for %s; the second is line %u", name, point, row.number);
		if (r) {
			found = line;
			line = (struct mount_line) { 0 };
		}
	}
	if (!found.point)
		return err_set(err, -ENOENT, "%s has no line for %s", name, point);
	*ret = found;
	found = (struct mount_line) { 0 };
	return 0;
}

/* ---- writing ---- */

static void put_column(struct buf *b, const char *text)
{
	if (!text)
		buf_puts(b, "-");
	for (const char *s = text; s && *s; s++)
		if (strchr(" \t\n\\;", *s))
			buf_printf(b, "\\%03o", (unsigned char)*s);
		else
			buf_add(b, s, 1);
}

char *mount_line_text(const struct mount_line *line)
{
	const char *const columns[] = { line->device, line->check, line->point, line->type, line->check ? "1" : NULL, "no", line->options };
	struct buf b = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(columns); i++) {
		if (i)
			buf_puts(&b, " ");
		put_column(&b, columns[i]);
	}
	return buf_take(&b);
}

char *mount_table_text(const struct mount_table *table, const char *separator)
{
	struct buf b = { 0 };

	for (size_t i = 0; i < table->n; i++) {
		_cleanup_free_ char *line = mount_line_text(&table->v[i]);

		buf_printf(&b, "%s%s", line, separator);
	}
	return buf_take(&b);
}

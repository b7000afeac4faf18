/* Each format of text files, in each form in which people and editors save them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>
#include <fcntl.h>
#include <iconv.h>
#include <stdio.h>

#include "base/file.h"
#include "base/json.h"
#include "base/secret.h"
#include "base/text.h"
#include "cmd/config/config_text.h"
#include "cmd/groups/rtr_file.h"
#include "cmd/install/join.h"
#include "core/rgm/rt.h"
#include "network/pnm/files.h"
#include "node/quorum/qs_tls.h"
#include "servers/dfstab.h"
#include "service/env_file.h"
#include "storage/mount/table.h"

#define FILE_MAX 65536
#define BOM	 "\xEF\xBB\xBF"
#define KEY	 "00112233445566778899aabbccddeeff"

static char path[] = "/tmp/parhelion-saved-XXXXXX";

/* ---- formats: each function reads the file, and writes what it has understood ---- */

static int read_rtr(struct buf *out, struct err *err)
{
	_cleanup_free_ char *text = NULL, *declared = NULL;
	_cleanup_(rt_freep) struct rt *rt = NULL;

	if (rtr_file_read(path, &text, err) < 0 || rtr_parse(text, strlen(text), path, &rt, NULL, err) < 0)
		return -EINVAL;
	declared = rt_to_rtr(rt);
	buf_printf(out, "%s %s\n%s", rt->name, rt->description, declared);
	return 0;
}

/* A warning counts as a message. */
static int read_apply(struct buf *out, struct err *err)
{
	_cleanup_json_ json_t *sections = NULL, *warnings = json_array();
	_cleanup_free_ char *text = NULL;
	const json_t *v;
	size_t i;

	if (file_read_text(path, FILE_MAX, &text, err) < 0 ||
	    config_text_parse(text, &sections, warnings, err) < 0)
		return -EINVAL;
	json_array_foreach(sections, i, v)
		config_text_add(out, ju_str(v, "table", ""), ju_int(v, "base", -1), ju_obj(v, "data"));
	v = json_array_get(warnings, 0);
	return v ? err_set(err, -EINVAL, "%s", ju_str(v, "text", "")) : 0;
}

static int read_description(struct buf *out, struct err *err)
{
	struct share share;
	int r = share_read(path, "node1", &share, err);
	_cleanup_free_ char *text = r < 0 ? NULL : ju_dump(share.description);

	buf_puts(out, text ?: "");
	share_done(&share);
	return r;
}

static int read_fstab(struct buf *out, struct err *err)
{
	_cleanup_(mount_line_done) struct mount_line line = { 0 };
	_cleanup_free_ char *text = NULL, *found = NULL;

	if (file_read_text(path, FILE_MAX, &text, err) < 0 ||
	    mount_table_find(text, path, "/data", &line, err) < 0)
		return -EINVAL;
	found = mount_line_text(&line);
	buf_puts(out, found);
	return 0;
}

static int read_vfstab(struct buf *out, struct err *err)
{
	_cleanup_(mount_table_done) struct mount_table table = { 0 };
	_cleanup_free_ char *text = NULL, *found = NULL;

	if (file_read_text(path, FILE_MAX, &text, err) < 0 || mount_table_read(text, "\n", &table, err) < 0)
		return -EINVAL;
	found = mount_table_text(&table, ";");
	buf_puts(out, found);
	return 0;
}

static int read_dfstab(struct buf *out, struct err *err)
{
	_cleanup_(exports_done) struct exports exports = { 0 };
	_cleanup_free_ char *text = NULL;

	if (file_read_text(path, FILE_MAX, &text, err) < 0 || dfstab_translate(text, &exports, err) < 0)
		return -EINVAL;
	buf_puts(out, exports.kernel.s);
	return 0;
}

static int read_env_file(struct buf *out, struct err *err)
{
	_cleanup_(strlist_done) struct strlist variables = { 0 };
	_cleanup_free_ char *text = NULL;

	if (file_read_text(path, FILE_MAX, &text, err) < 0 || env_file_parse(text, &variables, err) < 0)
		return -EINVAL;
	for (size_t i = 0; i < variables.n; i++)
		buf_printf(out, "<%s>", variables.v[i]);
	return 0;
}

static int read_pnm(const char *config, const char *params, struct buf *out, struct err *err)
{
	static struct pnm_files files;
	_cleanup_free_ char *text = NULL;

	files = (struct pnm_files){ .config_path = config, .params_path = params };
	pnm_files_read(&files);
	text = pnm_config_text(&files.groups);
	buf_printf(out, "%s%d %d", text, files.params.inactive_time, files.params.repeat_test);
	*err = files.error;
	return err->code;
}

static int read_pnmconfig(struct buf *out, struct err *err)
{
	return read_pnm(path, "/nonexistent", out, err);
}

static int read_pnmparams(struct buf *out, struct err *err)
{
	return read_pnm("/nonexistent", path, out, err);
}

static int read_password(struct buf *out, struct err *err)
{
	_cleanup_free_ char *line = NULL;

	if (secret_file_read(path, &line, err) < 0)
		return -EINVAL;
	buf_printf(out, "<%s>", line);
	return secret_doubt(line) ? err_set(err, -EINVAL, "%s", secret_doubt(line)) : 0;
}

static int read_secrets(struct buf *out, struct err *err)
{
	static struct qs_secrets secrets;
	int r = qs_secrets_load(path, &secrets, err);

	for (size_t i = 0; i < secrets.n; i++)
		buf_printf(out, "%s %u %02x;", secrets.v[i].cluster, secrets.v[i].len, secrets.v[i].key[15]);
	qs_secrets_done(&secrets);
	return r;
}

/* result: how the result of the clean text begins.  other_case: the same, with the keywords in another case.
 */
static const struct format {
	const char *name;
	int (*read)(struct buf *out, struct err *err);
	const char *clean, *result, *other_case;
} formats[] = {
	{ "rtr", read_rtr,
	  "RESOURCE_TYPE = up;\nRT_VERSION = 2;\nRT_DESCRIPTION = \"Bücher\";\nSTART = /a; STOP = "
	  "/b;\n#$upgrade\n",
	  "up:2 Bücher\n",
	  "resource_type = up;\nRt_Version = 2;\nrt_description = \"Bücher\";\nstart = /a; stop = "
	  "/b;\n#$UPGRADE\n" },
	{ "apply", read_apply, "[a] generation 7\nk = Bücher\nm |\n| x\n| y\n[b] new\n",
	  "[a] generation 7\nk = Bücher\nm |\n| x\n| y\n[b] generation 0\n",
	  "[a] Generation 7\nk=Bücher\nm |\n| x\n| y\n[b] NEW\n" },
	{ "cluster.json", read_description,
	  "{ \"name\": \"demo\",\n\"nodes\": [ { \"name\": \"node1\", \"links\": [ \"10.88.1.1\" ] } ] }\n",
	  "{\"name\":\"demo\",\"nodes\":[{\"links\":[\"10.88.1.1\"],",
	  "{ \"Name\": \"demo\",\n\"nodes\": [ { \"name\": \"node1\", \"links\": [ \"10.88.1.1\" ] } ] }\n" },
	{ "fstab", read_fstab, "/dev/d3 /data ext4 noauto 0 2\n/dev/d4 /srv/bücher ext4 noauto 0 2\n",
	  "/dev/d3 /dev/d3 /data ext4 1 no noauto" },
	{ "vfstab", read_vfstab, "/dev/a - /a ext4 - no -\n/dev/b - /bücher ext4 - no ro\n",
	  "/dev/a - /a ext4 - no -;/dev/b - /bücher ext4 - no ro;" },
	{ "dfstab", read_dfstab, "share -o ro /a\nshare -F nfs /srv/bücher\n", "ro,root_squash,",
	  "SHARE -o RO /a\n" },
	{ "env-file", read_env_file, "A=Bücher#1\nexport B = \"x\\\"y\"\nC='$A'\n",
	  "<A=Bücher#1><B=x\"y><C=$A>" },
	{ "pnmconfig", read_pnmconfig, "nafo0 eth0:eth1\nnafo1 eth2\n", "nafo0 eth0:eth1\nnafo1 eth2\n",
	  "NAFO0 eth0 : eth1\nNafo1 eth2\n" },
	{ "pnmparams", read_pnmparams, "inactive_time = 2\nrepeat_test=9\n", "2 9",
	  "INACTIVE_TIME=2\nRepeat_Test=9\n" },
	{ "password", read_password, "pä#ss\n", "<pä#ss>" },
	{ "secrets", read_secrets, "demo:" KEY "\nother:" KEY "\n", "demo 16 ff;other 16 ff;",
	  "demo:00112233445566778899AABBCCDDEEFF\nother:" KEY "\n" },
};

/* ---- forms ---- */

/* Each line stands between `before` and `behind`.  NULL: as in the clean file. */
static const struct saving {
	const char *name, *first, *before, *blank, *behind, *encoding;
	bool other_case, no_last_end;
} forms[] = {
	{ "clean" },
	{ "byte order mark", .first = BOM },
	{ "joined files", .before = BOM },
	{ "CR LF", .behind = "\r\n" },
	{ "CR CR LF", .behind = "\r\r\n" },
	{ "CR", .behind = "\r" },
	{ "no last line end", .no_last_end = true },
	{ "tabs", .blank = "\t" },
	{ "several blanks", .blank = "   " },
	{ "indented", .before = " \t" },
	{ "trailing blanks", .behind = " \t\n" },
	{ "empty lines", .behind = "\n\n \t\n" },
	{ "empty first line", .first = "\n" },
	{ "comment lines", .behind = "\n  # it's J\xFCrgen's\n" },
	{ "end comments", .behind = " # it's the database\n" },
	{ "other case", .other_case = true },
	{ "UTF-16 of Windows", .first = BOM, .behind = "\r\n", .encoding = "UTF-16LE" },
	{ "UTF-16BE", .first = BOM, .encoding = "UTF-16BE" },
	{ "UTF-16 without a mark", .encoding = "UTF-16LE" },
	{ "UTF-32", .first = BOM, .encoding = "UTF-32LE" },
	{ "Latin-1", .encoding = "ISO-8859-1" },
};

/* Where the result is not that of the clean file: a part of the message, or of the other result.  format
 * NULL: all. */
static const struct {
	const char *format, *form, *part;
} exceptions[] = {
	{ NULL, "UTF-32",
	  "line 1 has bytes that are not UTF-16, so it is not a text file; save it as UTF-8" },
	{ "rtr", "Latin-1", ":3:20: byte 0xfc in a string" },
	{ "apply", "Latin-1", "line 2: this is not UTF-8 text" },
	{ "apply", "several blanks", "line 2: the value begins with a blank" },
	{ "apply", "end comments", "line 2: \"#\" and the rest of the line belong to the value" },
	{ "cluster.json", "comment lines", ":2:3: string or '}' expected near '#'" },
	{ "cluster.json", "end comments", ":1:19: string or '}' expected near '#'" },
	{ "cluster.json", "other case", "\"Name\"" },
	{ "vfstab", "Latin-1",
	  "/dev/b - /b\xFC"
	  "cher ext4" },
	{ "dfstab", "Latin-1",
	  "line 2: the path must be absolute, and consist of letters, digits and /-_.+, in UTF-8" },
	{ "dfstab", "other case", "line 1: write share" },
	{ "env-file", "Latin-1",
	  "<A=B\xFC"
	  "cher#1>" },
	{ "password", "Latin-1", "<p\xE4#ss>" },
	{ "password", "indented", "begins or ends with a blank" },
	{ "password", "trailing blanks", "begins or ends with a blank" },
	{ "password", "end comments", "seems to have a comment" },
	{ "password", "empty first line", "must begin with a line of 1 to 4096 bytes" },
};

static void save(const struct format *format, const struct saving *form)
{
	const char *text = (form->other_case ? format->other_case : NULL) ?: format->clean;
	_cleanup_(buf_done) struct buf b = { 0 };
	char encoded[4096], *to = encoded, *from;
	size_t room = sizeof encoded;

	buf_puts(&b, form->first ?: "");
	for (const char *s = text; *s; s++) {
		buf_puts(&b, s == text || s[-1] == '\n' ? form->before ?: "" : "");
		if (*s == '\n')
			buf_puts(&b, form->no_last_end && !s[1] ? "" : form->behind ?: "\n");
		else if (*s == ' ' && form->blank)
			buf_puts(&b, form->blank);
		else
			buf_add(&b, s, 1);
	}
	from = b.s;
	if (form->encoding) {
		iconv_t converter = iconv_open(form->encoding, "UTF-8");

		assert_int_equal(iconv(converter, &from, &b.len, &to, &room), 0);
		(void)iconv_close(converter);
		from = encoded;
		b.len = sizeof encoded - room;
	}
	_cleanup_close_ int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);

	assert_int_equal(file_write_fd(fd, from, b.len), 0);
}

static char *outcome(const struct format *format, const struct saving *form)
{
	_cleanup_(buf_done) struct buf out = { 0 };
	struct err err = { 0 };

	save(format, form);
	return format->read(&out, &err) < 0 ? xasprintf("message: %s", err.text) : buf_take(&out);
}

static const char *exception(const struct format *format, const struct saving *form)
{
	for (size_t i = 0; i < ARRAY_SIZE(exceptions); i++)
		if (streq(exceptions[i].format ?: format->name, format->name) &&
		    streq(exceptions[i].form, form->name))
			return exceptions[i].part;
	return NULL;
}

static void test_each_form_of_each_format(void **state)
{
	unsigned failures = 0;

	for (const struct format *format = formats; format < formats + ARRAY_SIZE(formats); format++) {
		_cleanup_free_ char *clean = outcome(format, &forms[0]);

		if (!text_after(clean, format->result))
			fail_msg("%s: %s", format->name, clean);
		for (const struct saving *form = forms; form < forms + ARRAY_SIZE(forms); form++) {
			_cleanup_free_ char *got = outcome(format, form);
			const char *part = exception(format, form);

			if (part ? strstr(got, part) != NULL : streq(got, clean))
				continue;
			print_error("%s, %s: %s\n", format->name, form->name, got);
			failures++;
		}
	}
	assert_int_equal(failures, 0);
}

static void test_a_wrong_line_of_pnm_leaves_the_others(void **state)
{
	static const struct format files[] = {
		{ "nafo0 eth0:eth1\nnafo2 eth3\n5 3", read_pnmconfig,
		  "nafo0 eth0:eth1\n\nnafo1 eth2:eth0\nnafo2 eth3\nx\n",
		  "/etc/cluster/pnmconfig: line 3: adapter \"eth0\" of group nafo1" },
		{ "5 9", read_pnmparams, "inactive_time=2s\nrepeat_test=9\n",
		  "/etc/cluster/pnmparams: line 1: inactive_time is a number from 1 to 3600, not \"2s\"" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		_cleanup_(buf_done) struct buf out = { 0 };
		struct err err;

		save(&files[i], &forms[0]);
		assert_int_equal(files[i].read(&out, &err), -EINVAL);
		assert_string_equal(out.s, files[i].name);
		assert_non_null(text_after(err.text, files[i].result));
	}
}

static void test_decoding(void **state)
{
#define ROW(bytes, text, error)                       \
	{                                             \
		bytes, sizeof(bytes) - 1, text, error \
	}
	static const struct {
		const char *bytes;
		size_t len;
		const char *text, *error;
	} rows[] = {
		ROW("", "", ""),
		ROW("a\rb\n", "a\rb\n", ""),
		ROW("a\n\0\0\0", "a\n", ""),
		ROW("a\nb\0c", "a\nb", "line 2 has a NUL byte"),
		ROW("\xFF\xFE\xAC\x20\x3D\xD8\x00\xDE", "\u20AC\U0001F600", ""),
		ROW("\xFF\xFE\n\0\x3D\xD8", "\n", "line 2 has bytes that are not UTF-16"),
		ROW("\xFF\xFEx\0y", "x", "line 1 has bytes that are not UTF-16"),
	};
	static const char *const not_utf8[] = { "\x80",		"\xC3",		"\xC0\xAF",
						"\xE0\x80\xAF", "\xED\xA0\x80", "\xF4\x90\x80\x80" };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *text = xcalloc(1, TEXT_DECODED_SIZE(rows[i].len));
		struct err err = { 0 };

		assert_int_equal(text_decode_into(rows[i].bytes, rows[i].len, text, &err),
				 *rows[i].error ? -EILSEQ : 0);
		assert_string_equal(text, rows[i].text);
		assert_non_null(text_after(err.text, rows[i].error));
	}
	for (size_t i = 0; i < ARRAY_SIZE(not_utf8); i++)
		assert_false(text_is_utf8(not_utf8[i]));
	assert_true(text_is_utf8("aü\u20AC\U0010FFFF"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_form_of_each_format),
		cmocka_unit_test(test_a_wrong_line_of_pnm_leaves_the_others),
		cmocka_unit_test(test_decoding),
	};
	_cleanup_close_ int fd = mkostemp(path, O_CLOEXEC);
	int failed;

	if (fd < 0 || setenv("PARHELION_ROOT", "/nonexistent", 1) < 0)
		return 1;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	(void)unlink(path);
	return failed;
}

#include "cmd/groups/rtr_file.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/text.h"
#include "base/type_name.h"
#include "cmd/common/client.h"
#include "compat/foreign/foreign.h"
#include "core/rgm/rt.h"

#define RTR_BYTES_MAX (8 << 20)                 /* limit of the parser */
#define OPT_RTREG     "/opt/cluster/lib/rgm/rtreg"
#define GET_TYPE      "org.parhelion.Cluster.GetType"

/* For the parser a directive begins in column 1.  That must stay so, or a stored type would change its name. */
static char *unindent_directives(const char *text)
{
	struct buf out = { 0 };

	for (size_t n; *text; text += n) {
		const char *start = text + strspn(text, TEXT_BLANKS);

		if (strncasecmp(start, "#$upgrade", strlen("#$upgrade")) == 0)
			text = start;
		n = strcspn(text, "\n");
		n += text[n] == '\n';
		buf_add(&out, text, n);
	}
	return buf_take(&out);
}

/* The cluster reports the errors in the text.  But it gets "?" for each byte that is not UTF-8, so it cannot tell whether such a byte was in a
 * comment. */
int rtr_file_read(const char *path, char **ret_text, struct err *err)
{
	_cleanup_free_ char *saved = NULL, *text = NULL;
	_cleanup_(rt_freep) struct rt *rt = NULL;
	int r = file_read_text(path, RTR_BYTES_MAX, &saved, err);

	if (r < 0)
		return r;
	text = unindent_directives(saved);
	if (!text_is_utf8(text) && rtr_parse(text, strlen(text), path, &rt, NULL, err) < 0)
		return -EINVAL;
	*ret_text = TAKE_PTR(text);
	return 0;
}

static void print_warnings(const struct cmdline *line, const char *path, const char *text)
{
	_cleanup_(strlist_done) struct strlist warnings = { 0 };
	_cleanup_(rt_freep) struct rt *rt = NULL;

	/* Only the warnings are printed here; clusterd reports errors when it parses the text. */
	(void)rtr_parse(text, strlen(text), path, &rt, &warnings, NULL);
	for (size_t i = 0; i < warnings.n; i++)
		command_note(line, "%s", warnings.v[i]);
}

/* Types that came with Sun Cluster, or that its documents mention. */
static bool is_to_come(const char *type)
{
	static const char *const types[] = {
		"iws", "rac_framework", "scalable_rac_server", "ScalDeviceGroup", "ScalMountPoint",
	};
	const char *name = strncmp(type, "SUNW.", 5) == 0 ? type + 5 : type;

	return IS_ONE_OF(name, types);
}

/* An OCF agent or a systemd unit has no RTR file, so its path is empty. */
static int make_rtr(const char *type, char **ret_path, char **ret_text, struct err *err)
{
	_cleanup_free_ char *note = NULL;
	int r = foreign_rtr(type, ret_text, &note, err);

	if (r == 0)
		*ret_path = xstrdup("");
	if (note)
		(void)fprintf(stderr, "Note: %s.\n", note);
	return r;
}

/* Searches each directory of types for NAME, then for NAME without its version. */
static int find_rtr(const char *type, char **ret_path, char **ret_text, struct err *err)
{
	const char *const dirs[] = { PREFIX_RTREG, path_state(OPT_RTREG) };
	_cleanup_free_ char *plain = xstrndup(type, strcspn(type, ":")), *canonical = type_name_canonical(type);
	const char *const names[] = { type, plain };

	if (foreign_is_type(canonical))
		return make_rtr(canonical, ret_path, ret_text, err);
	if (!*type || strchr(type, '/') || *type == '.')
		return err_set(err, -EINVAL, "\"%s\" is not the name of a resource type; give the path of an RTR file with -f", type);
	for (size_t d = 0; d < ARRAY_SIZE(dirs); d++)
		for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
			_cleanup_free_ char *path = xasprintf("%s/%s", dirs[d], names[i]);
			int r = rtr_file_read(path, ret_text, err);

			if (r == -ENOENT)
				continue;
			if (r == 0)
				*ret_path = TAKE_PTR(path);
			return r;
		}
	if (is_to_come(plain))
		return err_set(err, -ENOENT, "%s is not built yet; SUNW.gds makes any program highly available that can be started by a command",
			       type);
	return err_set(err, -ENOENT, "there is no RTR file %s in %s or %s; -f names another", type, dirs[0], dirs[1]);
}

static int read_rtr(const struct cmdline *line, const char *type, const char *file, char **ret_path, char **ret_text)
{
	_cleanup_free_ char *what = xasprintf("register resource type %s", type);
	struct err err = { 0 };
	int r;

	if (file) {
		r = rtr_file_read(file, ret_text, &err);
		if (r == 0)
			*ret_path = *file == '/' ? xstrdup(file) : realpath(file, NULL);
		if (r == 0 && !*ret_path)
			*ret_path = xstrdup(file);
	} else {
		r = find_rtr(type, ret_path, ret_text, &err);
	}
	return r < 0 ? command_failed(line, r == -ENOENT ? EXIT_NO_OBJECT : EXIT_REFUSED, what, err.text) : EXIT_OK;
}

int rtr_table(const char *type, char **ret_table, json_t **ret_data, struct err *err)
{
	_cleanup_free_ char *path = NULL, *text = NULL;
	struct rt *rt = NULL;
	int r = find_rtr(type, &path, &text, err);

	if (r == 0)
		r = rtr_parse(text, strlen(text), path, &rt, NULL, err);
	if (r < 0)
		return r;
	*ret_table = xasprintf("rgm_rt_%s", rt->name);
	*ret_data = ju_pack("{ss, ss, ss}", "rtr", text, "path", path, "installed_nodes", "");
	rt_free(rt);
	return 0;
}

/* The refusal of the cluster has no code of its own for this. */
static bool is_registered(const struct cmdline *line, const char *type, const char *text)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	struct err err = { 0 };
	bool missing;

	return rtr_parse(text, strlen(text), type, &rt, NULL, &err) == 0 && rt_name_matches(rt->name, type) &&
	       client_probe(line, GET_TYPE, ju_pack("{ss}", "type", rt->name), &missing) == EXIT_OK;
}

int rtr_register(const struct cmdline *line, const char *type, const char *file, const char *nodes)
{
	_cleanup_free_ char *path = NULL, *text = NULL;
	int r = read_rtr(line, type, file, &path, &text);

	if (r != EXIT_OK)
		return r;
	print_warnings(line, path, text);
	bool collects = batch_set_open(line, line->batch->is_open && !is_registered(line, type, text));

	r = request_run(line, ju_pack("{ss, ss, ss, ss, ss}", "op", "type_add", "type", type, "rtr", text, "path", path,
				"installed_nodes", nodes), "register resource type %s", type);
	(void)batch_set_open(line, collects);
	return r == EXIT_INVALID && is_registered(line, type, text) ? EXIT_EXISTS : r;
}

int rtr_register_once(const struct cmdline *line, const char *type)
{
	bool missing, still;
	int r = client_probe(line, GET_TYPE, ju_pack("{ss}", "type", type), &missing);

	if (r == EXIT_OK || !missing)
		return EXIT_OK;                 /* the request reports other errors */
	r = rtr_register(line, type, NULL, "");
	if (r != EXIT_OK &&             /* somebody else may have registered it in the meantime */
	    client_probe(line, GET_TYPE, ju_pack("{ss}", "type", type), &still) == EXIT_OK)
		return EXIT_OK;
	return r;
}

bool rtr_is_preregistered(const char *type) { return streq(type, "SUNW.LogicalHostname") || streq(type, "SUNW.SharedAddress"); }

static int by_text(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

static void add_directory(const char *path, struct strlist *ret)
{
	struct dirent **entries;
	int n = scandir(path, &entries, NULL, by_text);

	for (int i = 0; i < n; i++) {
		if (entries[i]->d_name[0] != '.' && !strlist_has(ret, entries[i]->d_name))
			strlist_add(ret, entries[i]->d_name);
		free(entries[i]);
	}
	if (n >= 0)
		free(entries);
}

void rtr_names(struct strlist *ret)
{
	add_directory(PREFIX_RTREG, ret);
	add_directory(path_state(OPT_RTREG), ret);
}

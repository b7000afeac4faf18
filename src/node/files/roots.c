#include "node/files/roots.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "api/dsdl/inspect.h"
#include "api/dsdl/local_files.h"
#include "api/lib/ask.h"
#include "base/paths.h"
#include "base/scan.h"
#include "core/rgm/files.h"
#include "node/files/implied.h"
#include "node/files/web.h"
#include "storage/mount/table.h"

/* in_path: a name without "/" is a program, not a file of the directory.  Caller frees. */
static char *path_of(const char *word, const char *directory, bool in_path)
{
	if (*word == '/')
		return xstrdup(word);
	if (in_path && !strchr(word, '/'))
		return xasprintf("/usr/local/bin/%s", word);
	return xasprintf("%s/%s", streq(directory, "/") ? "" : directory, text_after(word, "./") ?: word);
}

static bool is_script(const char *path)
{
	char head[sizeof "#!"];

	return scan_text(head, sizeof head, "%s", path) > 0 && streq(head, "#!");
}

/* The program if it is a script, or else the file that an interpreter gets. */
static void add_script(const struct group_command *command, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_free_ char *path = NULL;
	bool is_interpreted = false;
	struct stat st;

	strlist_split(&words, command->text, " \t'\"");
	FOR_ALL(word, words) {
		if (is_interpreted && text_has_word("-c -e -m", " ", word))
			return;
		if (!*word || *word == '-' || strchr(word, '=') || text_has_word("exec env", " ", word))
			continue;
		if (!is_interpreted && program_is_interpreter(word)) {
			is_interpreted = true;
			continue;
		}
		path = path_of(word, command->directory, !is_interpreted);
		break;
	}
	if (path && !path_is_installed(path) && !strpbrk(path, "$%*;") && !strstr(path, "/../") &&
	    (is_interpreted ? stat(path, &st) == 0 && S_ISREG(st.st_mode) : is_script(path)))
		strlist_add(ret, path);
}

int too_large(const char *root, struct err *err)
{
	return err_set(err, -EFBIG,
		       "with %s the service has more than %u MiB or %u files, which is too much for "
		       "configuration; exclude some, or keep them with --data",
		       root, TREE_BYTES_MAX >> 20, TREE_FILES_MAX);
}

/* If the root is a link, what it leads to counts, too. */
static int add_root(struct group_tree *t, const char *given, const struct pmf_key *key, struct err *err)
{
	const struct strlist *excluded = &t->excluded;
	_cleanup_free_ char *root = xstrndup(given, strlen(given) - text_ends_with(given, "/")), *real = NULL;
	_cleanup_json_ json_t *own = json_object();
	int r = *root == '/' && !strlist_has(&t->roots, root)
			? tree_add(own, root, excluded, &t->omissions, err)
			: 0;

	if (r == 0 && streq(ju_str(ju_obj(own, root), "kind", ""), KIND_LINK))
		real = realpath(root, NULL);
	if (real && (path_is_installed(real) || path_is_in(real, "/dev")))
		free(TAKE_PTR(real));
	if (real)
		r = tree_add(own, real, excluded, &t->omissions, err);
	if (r < 0 || !json_object_size(own))
		return r;
	if (!t->group->files.shared && tree_has_large(own))
		return too_large(root, err);
	r = tree_add(t->tree, root, excluded, NULL, err)
		    ?: real ? tree_add(t->tree, real, excluded, NULL, err)
			    : 0;
	if (r < 0)
		return r;
	if (!t->group->files.shared && tree_is_large(t->tree, real ?: root)) {
		json_object_del(t->tree, root);
		json_object_del(t->tree, real ?: root);
		return too_large(root, err);
	}
	strlist_add(&t->roots, root);
	if (real)
		strlist_add(&t->roots, real);
	if (key) {
		_cleanup_free_ char *digest = tree_digest(own, key, true);

		ju_set_str(t->digests, root, digest);
	}
	return 0;
}

static bool is_chosen(const struct group_tree *t, const char *path)
{
	FOR_ALL(root, t->group->files.chosen)
		if (path_is_in(path, root) || path_is_in(root, path))
			return true;
	return false;
}

/* Validate reports a missing image.  Values that differ before the ":" are not compared. */
static int add_container(struct group_tree *t, const struct group_container *container, bool with_image,
			 json_t *answers, struct strlist *known, struct err *err)
{
	_cleanup_(strlist_done) struct strlist written = { 0 };
	_cleanup_free_ char *id = NULL, *value = NULL;
	int r = with_image ? image_id(container->image, answers, &id, err) : 0;

	container_files(container, known, &written);
	FOR_ALL(path, written)
		if (!is_chosen(t, path))
			strlist_add(&t->excluded, path);
	if (!id)
		return r;
	value = xasprintf("%s:%s", *id ? "id" : "none", id);
	ju_set_strf(t->digests, value, FILES_IMAGE "%s", container->image);
	return 0;
}

/* A start page of one line that names its node shows which node serves. */
static void exclude_test_pages(struct group_tree *t, const char *directory)
{
	FOR_NAMES(name, "%s", directory) {
		char text[200];
		ssize_t n = text_after(name, "index.")
				    ? scan_text(text, sizeof text, "%s/%s", directory, name)
				    : 0;

		if (n > 0 && (size_t)n < sizeof text - 1 && strcspn(text, "\n") + 1 >= (size_t)n &&
		    text_has_word(text, " \n<>.,!", t->group->self)) {
			strlist_take(&t->excluded, xasprintf("%s/%s", directory, name));
			omissions_add(&t->omissions, t->excluded.v[t->excluded.n - 1],
				      "names its node, so it is neither compared nor copied");
		}
	}
}

/* A path on shared storage is not touched: it may hang. */
static bool is_new_root(const struct group_tree *t, const struct strlist *known, const char *path)
{
	return !path_is_in_any(path, known) && !belongs_to_node(path) && !strstr(path, "//") &&
	       !tree_excludes(&t->excluded, path) && path_is_local(path);
}

/* The pages come last, so that their size does not keep a certificate from being copied. */
static void add_web_servers(struct group_tree *t, struct strlist *known)
{
	struct web_files web = { 0 };

	FOR_ALL(server, t->group->files.web)
		web_server_files(server, &web);
	FOR_ALL(path, web.logins) {
		strlist_add(&web.files, path);
		strlist_add(&t->live, path);
	}
	FOR_ALL(path, web.files)
		if (is_new_root(t, known, path))
			strlist_add(known, path);
	strlist_sort(&web.pages);
	FOR_ALL(given, web.pages) {
		_cleanup_free_ char *path = xstrndup(given, strlen(given) - text_ends_with(given, "/"));

		if (!*path || !is_new_root(t, known, path))
			continue;
		strlist_add(known, path);
		strlist_add(&t->live, path);
		strlist_take(&t->live, realpath(path, NULL) ?: xstrdup(path));
		exclude_test_pages(t, t->live.v[t->live.n - 1]);
	}
	strlist_done(&web.pages);
	strlist_done(&web.logins);
	strlist_done(&web.files);
}

static int find_known(struct group_tree *t, bool with_images, json_t *answers, struct strlist *ret,
		      struct err *err)
{
	int r = 0;

	FOR_ALL(root, t->group->files.known)
		strlist_add(ret, root);
	FOR_ALL(command, t->group->files.commands)
		add_script(command, ret);
	FOR_ALL(unit, t->group->files.units)
		r = r ?: unit_files(unit, answers, ret, err);
	FOR_ALL(container, t->group->files.containers)
		r = r ?: add_container(t, container, with_images, answers, ret, err);
	add_web_servers(t, ret);
	return r;
}

int group_tree_read(const char *group, const struct pmf_key *key, json_t *answers, struct group_tree *ret,
		    struct err *err)
{
	_cleanup_(strlist_done) struct strlist known = { 0 };

	*ret = (struct group_tree){ .tree = json_object(),
				    .omissions.paths = json_object(),
				    .digests = json_object() };
	if (ASK_READ("GetGroup", ju_pack("{ss,sb}", "group", group, "files", true), get_group_reply,
		     &ret->group, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(pattern, ret->group->files.excluded)
		strlist_add(&ret->excluded, pattern);
	if (find_known(ret, key, answers, &known, err) < 0)
		return -EIO;
	FOR_ALL(root, ret->group->files.chosen)
		if (add_root(ret, root, key, err) < 0)
			return -EIO;
	FOR_ALL(root, known) {
		int r = add_root(ret, root, key, err);

		if (r == -EFBIG)
			omissions_add(&ret->omissions, root,
				      "is too large, so it is neither compared nor copied");
		else if (r < 0)
			return r;
	}
	return 0;
}

void group_tree_done(struct group_tree *t)
{
	shape_free(t->group);
	json_decref(t->tree);
	json_decref(t->digests);
	json_decref(t->omissions.paths);
	strlist_done(&t->omissions.patterns);
	strlist_done(&t->excluded);
	strlist_done(&t->roots);
	strlist_done(&t->live);
}

static void note_entry(struct group_tree *t, const char *path)
{
	_cleanup_shape_ const struct file_entry *entry = tree_entry(t->tree, path);
	_cleanup_free_ char *real = streq(entry->kind, KIND_LINK) ? realpath(path, NULL) : NULL;

	if (streq(entry->kind, KIND_LARGE))
		omissions_add(&t->omissions, path, "is too large to be copied, so it is only compared");
	if (real && !json_object_get(t->tree, real) && !tree_is_large(t->tree, real) &&
	    !path_is_installed(real) && !path_is_in(real, "/dev") && !tree_excludes(&t->excluded, real))
		omissions_add(&t->omissions, path, "is a link whose target is neither compared nor copied");
}

void group_tree_notes(struct group_tree *t, struct strlist *ret)
{
	const char *path, *reason;
	json_t *value;

	json_object_foreach(t->tree, path, value)
		note_entry(t, path);
	json_object_foreach(t->omissions.paths, reason, value) {
		_cleanup_free_ const char **paths = ju_keys(value);
		size_t more = json_object_size(value) - 1;

		strlist_take(ret, more ? xasprintf("%s (and %zu more) %s", paths[0], more, reason)
				       : xasprintf("%s %s", paths[0], reason));
	}
}

int need_chosen_roots(const struct group_tree *t, struct err *err)
{
	FOR_ALL(root, t->group->files.chosen)
		if (faccessat(AT_FDCWD, root, F_OK, AT_SYMLINK_NOFOLLOW) < 0)
			return err_set(err, -ENOENT,
				       "this node has no %s; run the command on the node that has it", root);
	return 0;
}

#include "node/files/roots.h"

#include <errno.h>
#include <sys/stat.h>

#include "api/dsdl/inspect.h"
#include "api/lib/ask.h"
#include "base/paths.h"
#include "base/scan.h"
#include "storage/mount/table.h"

/* Packages own these, and "cluster check" compares their versions. */
static bool is_installed(const char *path)
{
	static const char *const trees[] = { "/bin", "/lib", "/sbin", "/usr", PARHELION_PREFIX };

	for (size_t i = 0; i < ARRAY_SIZE(trees); i++)
		if (path_is_in(path, trees[i]))
			return !path_is_in(path, "/usr/local");
	return false;
}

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
	if (path && !is_installed(path) && !strpbrk(path, "$%*;") && !strstr(path, "/../") &&
	    (is_interpreted ? stat(path, &st) == 0 && S_ISREG(st.st_mode) : is_script(path)))
		strlist_add(ret, path);
}

/* If the root is a link, what it leads to counts, too. */
static int add_root(struct group_tree *t, const char *given, const struct pmf_key *key, struct err *err)
{
	const struct strlist *excluded = &t->group->files.excluded;
	_cleanup_free_ char *root = xstrndup(given, strlen(given) - text_ends_with(given, "/")), *real = NULL;
	_cleanup_json_ json_t *own = json_object();
	int r = *root == '/' && !strlist_has(&t->roots, root) ? tree_add(own, root, excluded, err) : 0;

	if (r == 0 && streq(ju_str(ju_obj(own, root), "kind", ""), KIND_LINK))
		real = realpath(root, NULL);
	if (real && (is_installed(real) || path_is_in(real, "/dev")))
		free(TAKE_PTR(real));
	if (real)
		r = tree_add(own, real, excluded, err);
	if (r < 0 || !json_object_size(own))
		return r;
	r = tree_add(t->tree, root, excluded, err) ?: real ? tree_add(t->tree, real, excluded, err) : 0;
	if (r < 0)
		return r;
	strlist_add(&t->roots, root);
	if (real)
		strlist_add(&t->roots, real);
	if (key) {
		_cleanup_free_ char *digest = tree_digest(own, key);

		ju_set_str(t->digests, root, digest);
	}
	return 0;
}

int group_tree_read(const char *group, const struct pmf_key *key, struct group_tree *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist known = { 0 };

	*ret = (struct group_tree){ .tree = json_object(), .digests = json_object() };
	if (ASK_READ("GetGroup", ju_pack("{ss,sb}", "group", group, "files", true), get_group_reply,
		     &ret->group, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(root, ret->group->files.chosen)
		if (add_root(ret, root, key, err) < 0)
			return -EIO;
	FOR_ALL(root, ret->group->files.known)
		strlist_add(&known, root);
	FOR_ALL(command, ret->group->files.commands)
		add_script(command, &known);
	FOR_ALL(root, known) {
		int r = add_root(ret, root, key, err);

		if (r < 0 && r != -EFBIG)
			return r;
	}
	return 0;
}

void group_tree_done(struct group_tree *t)
{
	shape_free(t->group);
	json_decref(t->tree);
	json_decref(t->digests);
	strlist_done(&t->roots);
}

#include "api/dsdl/trees.h"

#include <errno.h>
#include <poll.h>

#include "base/varlink.h"
#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"

#define RENEWAL_MS     5000             /* time limit for a restart of the process monitor */
#define RENEWAL_ASK_MS 20

static void unwatch(struct tree *tree, enum tree_state state)
{
	vl_conn_close(tree->watch);
	tree->watch = NULL;
	tree->state = state;
}

/* After any error but -ENOENT (the tag is gone), the next refresh tries again. */
static void watch(struct tree *tree)
{
	unwatch(tree, TREE_ALIVE);
	tree->told = false;
	if (pmf_watch(tree->spec->tag, &tree->watch, NULL) == -ENOENT)
		tree->state = TREE_DEAD;
}

static struct tree *find_tree(struct scds *s, const char *tag)
{
	for (size_t i = 0; i < s->tree_count; i++)
		if (streq(s->trees[i].spec->tag, tag))
			return &s->trees[i];
	return NULL;
}

void trees_add(struct scds *s, const json_t *tag)
{
	const struct pmf_tag *spec = pmf_tag_read(tag);
	struct tree *tree = find_tree(s, spec->tag);

	if (!tree) {
		s->trees = xrealloc(s->trees, (s->tree_count + 1) * sizeof s->trees[0]);
		tree = &s->trees[s->tree_count++];
		*tree = (struct tree) { 0 };
	}
	shape_free(tree->spec);
	tree->spec = spec;
	watch(tree);
}

/* "rg,rs,N" of this resource, and this ending. */
static bool tag_is_ours(const struct scds *s, const char *tag, const char *ending)
{
	_cleanup_free_ char *prefix = xasprintf("%s,%s,", s->m.rg, s->m.rs);
	size_t n = strlen(prefix);

	return strncmp(tag, prefix, n) == 0 && streq(tag + n + strspn(tag + n, "0123456789"), ending);
}

static void compare(struct tree *tree, const struct pmf_status_reply *status)
{
	const struct pmf_tag *spec = FIND(status->tags, tag, tree->spec->tag);

	if (!spec || streq(spec->state, "dead"))
		unwatch(tree, tree->state == TREE_LET_GO ? TREE_LET_GO : TREE_DEAD);
	else if (streq(spec->state, "stopping"))
		unwatch(tree, TREE_LET_GO);
	else if (!tree->watch)
		watch(tree);
}

static int refresh_trees(struct scds *s, bool with_others, struct err *err)
{
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	_cleanup_free_ char *prefix = xasprintf("%s,%s,", s->m.rg, s->m.rs);
	int r;

	r = pmf_list(prefix, true, &status, err);
	if (r < 0)
		return r;
	FOR_ALL(spec, status->tags)
		if ((tag_is_ours(s, spec->tag, ".svc") || (with_others && tag_is_ours(s, spec->tag, ".oth"))) && !find_tree(s, spec->tag))
			trees_add(s, spec->json);
	for (size_t i = 0; i < s->tree_count; i++)
		compare(&s->trees[i], status);
	return 0;
}

int trees_refresh(struct scds *s, struct err *err)             { return refresh_trees(s, false, err); }
int trees_refresh_with_others(struct scds *s, struct err *err) { return refresh_trees(s, true, err); }

void trees_forget_others(struct scds *s)
{
	for (size_t i = s->tree_count; i--;) {
		if (!tag_is_ours(s, s->trees[i].spec->tag, ".oth"))
			continue;
		unwatch(&s->trees[i], TREE_INVALID);
		shape_free(s->trees[i].spec);
		s->trees[i] = s->trees[--s->tree_count];
	}
}

struct tree *trees_dead(struct scds *s)
{
	for (size_t i = 0; i < s->tree_count; i++)
		if (s->trees[i].state == TREE_DEAD)
			return &s->trees[i];
	return NULL;
}

bool trees_alive(const struct scds *s)
{
	for (size_t i = 0; i < s->tree_count; i++)
		if (s->trees[i].state == TREE_ALIVE)
			return true;
	return false;
}

/* Connects to the tag again.  The process monitor may be restarting, so this repeats the attempt.  False: timeout, or the tag does not exist any
 * more. */
static bool watch_again(struct tree *tree)
{
	int64_t end = clock_ms() + RENEWAL_MS;

	do {
		(void)poll(NULL, 0, RENEWAL_ASK_MS);
		watch(tree);
	} while (tree->state == TREE_ALIVE && !tree->watch && clock_ms() < end);
	return tree->watch != NULL;
}

/* Updates the state of the tree: the process monitor may have reported its death, or the tag may have been released after the last refresh. */
static void look_at_tree(struct tree *tree)
{
	int r = tree->watch ? pmf_watch_died(tree->watch) : 0;

	if (r == 0 || (r < 0 && watch_again(tree)))
		return;
	unwatch(tree, pmf_is_stopping(tree->spec->tag, NULL) == 1 ? TREE_LET_GO : TREE_DEAD);
}

/* Finds a tree that died before poll(2).  An event may already be in the buffer of the connection, where poll(2) does not report it.  Or the last
 * refresh, or the answer to Watch, has shown that the tree is gone. */
static struct tree *died_meanwhile(struct scds *s)
{
	for (size_t i = 0; i < s->tree_count; i++) {
		struct tree *tree = &s->trees[i];

		look_at_tree(tree);
		if (tree->state == TREE_DEAD && !tree->told) {
			tree->told = true;
			return tree;
		}
	}
	return NULL;
}

struct tree *trees_wait(struct scds *s, int fd, int64_t timeout_ms)
{
	_cleanup_free_ struct pollfd *fds = xcalloc(s->tree_count + 1, sizeof *fds);
	int64_t end = clock_ms() + timeout_ms;
	struct tree *tree = died_meanwhile(s);

	while (!tree) {
		int64_t left = MAX(end - clock_ms(), (int64_t)0);

		for (size_t i = 0; i < s->tree_count; i++)
			fds[i] = (struct pollfd) { .fd = s->trees[i].watch ? vl_conn_fd(s->trees[i].watch) : -1, .events = POLLIN };
		fds[s->tree_count] = (struct pollfd) { .fd = fd, .events = POLLIN };
		if (poll(fds, s->tree_count + 1, (int)MIN(left, (int64_t)INT32_MAX)) > 0)
			tree = died_meanwhile(s);
		if (left == 0 || fds[s->tree_count].revents)
			break;
	}
	return tree;
}

char *tree_last_words(const struct tree *tree)
{
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	if (pmf_list(tree->spec->tag, true, &status, NULL) == 0)
		strlist_split(&lines, (FIND(status->tags, tag, tree->spec->tag) ?: &no_pmf_tag)->said, "\r\n");
	for (size_t i = lines.n; i; i--)
		if (lines.v[i - 1][strspn(lines.v[i - 1], " \t")])
			return xasprintf(": %s", lines.v[i - 1]);
	return xstrdup(".");
}

int tree_start_again(struct tree *tree, struct err *err)
{
	int r = pmf_start_tag(tree->spec->json, err);

	if (r < 0 && r != -EEXIST)
		return r;
	watch(tree);
	return 0;
}

void trees_forget(struct scds *s)
{
	for (size_t i = 0; i < s->tree_count; i++) {
		unwatch(&s->trees[i], TREE_INVALID);
		shape_free(s->trees[i].spec);
	}
	free(s->trees);
	s->trees = NULL;
	s->tree_count = 0;
}

/* A project is a cgroup beside the trees that are in no project, so the kernel weighs it against each of
 * them.  The controllers are enabled when a project first needs them: other nodes do not pay for them. */
#include "node/pmfd/projects.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/project.h"
#include "base/scan.h"
#include "node/pmfd/psets.h"
#include "node/pmfd/tag.h"

#define WEIGHT_OF_A_SHARE 100 /* the default of cpu.weight */
#define WEIGHT_MAX	  10000
#define CAP_PERIOD_US	  100000
#define VACATE_ROUNDS	  4

/* File scope, like the place of tree.c. */
static struct {
	json_t *asked;	  /* the last parameters; NULL: they were not carried out in full */
	json_t *settings; /* name of a cgroup, or "" for all others -> {file: text} */
} in_force;

/* ---- the files of cgroups; dir is relative to tree_place() ---- */

static int put(const char *dir, const char *file, const char *text)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", dir, file);
	_cleanup_close_ int fd = openat(tree_place_fd(), path, O_WRONLY | O_CLOEXEC);

	return fd < 0 || write(fd, text, strlen(text)) < 0 ? -errno : 0;
}

static bool lists(const char *dir, const char *file, const char *controller)
{
	char text[256];

	SCAN_LINE(text, sizeof text, "%s/%s/%s", tree_place(), dir, file);
	return text_has_word(text, " ", controller);
}

/* The helper of base/names.c is no descendant of pmfd.  A process that has ended is not in the way. */
static bool is_ours(pid_t pid)
{
	struct process_stat st;

	for (; pid > 1; pid = st.parent)
		if (pid == getpid() || !scan_process(pid, &st) || streq(st.name, "user-names"))
			return true;
	return false;
}

/* Only the root cgroup may have both processes and controllers for its children.  So pmfd and its helpers
 * move one level down.  False: the cgroup has other processes, so it is not ours to change. */
static bool vacate_home(void)
{
	if (faccessat(tree_place_fd(), "../cgroup.type", F_OK, 0) < 0)
		return true;
	for (int round = 0; round < VACATE_ROUNDS; round++) {
		_cleanup_(strlist_done) struct strlist pids = { 0 };

		FOR_LINES(line, "%s/../cgroup.procs", tree_place()) {
			if (!is_ours((pid_t)strtol(line, NULL, 10)))
				return false;
			strlist_add(&pids, line);
		}
		if (!pids.n)
			break;
		(void)mkdirat(tree_place_fd(), "../" TREE_DAEMONS, 0755); /* may exist already */
		FOR_ALL(pid, pids)
			(void)put("../" TREE_DAEMONS, "cgroup.procs", pid); /* it may have ended */
	}
	return true;
}

static bool enable(const char *controller, const char *what, struct strlist *faults)
{
	_cleanup_free_ char *order = xasprintf("+%s", controller), *why = NULL;
	int r = 0;

	if (!tree_place())
		why = xstrdup("there is no usable cgroup2; boot with the unified hierarchy");
	else if (!lists("..", "cgroup.controllers", controller))
		why = xasprintf(
			"the cgroup of pmfd lacks the controller %s; boot with the unified hierarchy, "
			"or delegate it to this container",
			controller);
	else if (!lists(".", "cgroup.controllers", controller) && !vacate_home())
		why = xasprintf("pmfd shares the cgroup %s with other programs; start it in one of its own",
				tree_home());
	else if ((r = put("..", "cgroup.subtree_control", order)) < 0 ||
		 (r = put(".", "cgroup.subtree_control", order)) < 0)
		why = xasprintf("the kernel refuses the controller %s: %s", controller, strerror(-r));
	if (why)
		strlist_take(faults, xasprintf("%s have no effect: %s", what, why));
	return !why;
}

/* ---- settings ---- */

static void set(const struct pmf_project *project, const char *file, const char *text)
{
	_cleanup_free_ char *name = project ? xasprintf(TREE_PROJECT "%s", project->name) : xstrdup("");

	if (!ju_obj(in_force.settings, name))
		ju_set_new(in_force.settings, name, json_object());
	ju_set_str(ju_obj(in_force.settings, name), file, text);
}

/* most: the highest shares of all; they get the highest weight if there is no room for the usual one. */
static void set_shares(const struct pmf_project *project, int64_t shares, int64_t most)
{
	int64_t weight = MIN(shares * WEIGHT_OF_A_SHARE, (shares * WEIGHT_MAX + most / 2) / most);
	_cleanup_free_ char *text = xasprintf("%d", (int)MAX(weight, 1));
	_cleanup_free_ char *cap =
		project && project->cap
			? xasprintf("%lld %d", (long long)project->cap * (CAP_PERIOD_US / 100), CAP_PERIOD_US)
			: xstrdup("max");

	set(project, "cpu.weight", text);
	set(project, "cpu.max", cap);
}

static void plan_shares(const struct pmf_set_projects_params *asked)
{
	int64_t most = MAX(asked->other_shares, 1);

	FOR_ALL(project, asked->projects)
		most = MAX(most, project->shares);
	FOR_ALL(project, asked->projects)
		set_shares(project, project->shares, most);
	set_shares(NULL, asked->other_shares, most);
}

/* From a list such as "0-3,8". */
static void read_processors(struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist ranges = { 0 };
	char text[8192];

	SCAN_LINE(text, sizeof text, "%s/cpuset.cpus.effective", tree_place());
	strlist_split(&ranges, text, ",");
	FOR_ALL(range, ranges) {
		char *end;
		long first = strtol(range, &end, 10), last = *end == '-' ? strtol(end + 1, NULL, 10) : first;

		while (first <= last)
			strlist_take(ret, xasprintf("%ld", first++));
	}
}

/* Takes them from the end of the list; the kernel does its own work on the first ones.  Caller frees. */
static char *take_processors(struct strlist *from, int count)
{
	struct buf list = { 0 };

	for (; count > 0; count--) {
		buf_printf(&list, "%s%s", list.len ? "," : "", from->v[--from->n]);
		free(TAKE_PTR(from->v[from->n]));
	}
	return buf_take(&list);
}

/* The weak projects have one set, the last. */
static size_t set_of(const struct pmf_project_list *projects, size_t i)
{
	return streq(projects->v[i]->pset, "weak") ? projects->n : i;
}

static void plan_psets(const struct pmf_set_projects_params *asked, struct strlist *faults)
{
	const struct pmf_project_list *projects = &asked->projects;
	_cleanup_free_ struct pset *sets = xcalloc(projects->n + 1, sizeof *sets);
	_cleanup_(strlist_done) struct strlist processors = { 0 }, given = { 0 };
	_cleanup_free_ char *others = NULL;
	int all, kept = (int)MAX(asked->other_processors, 1);

	read_processors(&processors);
	all = (int)processors.n;
	for (size_t i = 0; i < projects->n; i++) {
		struct pset *its = &sets[set_of(projects, i)];

		if (projects->v[i]->has.pset) {
			its->min = (int)MAX(its->min, projects->v[i]->pset_min);
			its->max += (int)projects->v[i]->pset_max;
		}
	}
	psets_divide(sets, projects->n + 1, all - kept);
	for (size_t i = 0; i <= projects->n; i++)
		strlist_take(&given, take_processors(&processors, sets[i].size));
	others = strlist_join(&processors, ",");
	set(NULL, "cpuset.cpus", others);
	for (size_t i = 0; i < projects->n; i++) {
		size_t its = set_of(projects, i);

		set(projects->v[i], "cpuset.cpus", sets[its].size ? given.v[its] : others);
		if (projects->v[i]->has.pset && !sets[its].size)
			strlist_take(faults,
				     xasprintf("project %s has no processor set: it needs %d of the %d "
					       "processors, and defaultpsetmin and the other sets "
					       "leave fewer; lower RG_slm_pset_min, or move a group",
					       projects->v[i]->name, sets[its].min, all));
	}
}

/* 0, or the first error. */
static int write_settings(const char *name)
{
	const char *file;
	json_t *text;
	int r = 0;

	json_object_foreach(ju_obj(in_force.settings, name) ?: ju_obj(in_force.settings, ""), file, text)
		r = r ?: put(name, file, json_string_value(text));
	return r;
}

static void on_new_cgroup(const char *name)
{
	if (write_settings(name) < 0)
		json_decref(TAKE_PTR(in_force.asked)); /* the next call tries again, and reports it */
}

static void write_all(struct strlist *faults)
{
	int failed = 0;

	FOR_NAMES(name, "%s", tree_place()) {
		bool unused = text_after(name, TREE_PROJECT) && !ju_obj(in_force.settings, name);

		if (!strchr(name, '.') || text_after(name, TREE_PROJECT) || tree_is_left(name))
			if (!unused || unlinkat(tree_place_fd(), name, AT_REMOVEDIR) < 0)
				failed = write_settings(name) ?: failed;
	}
	if (failed)
		strlist_take(faults,
			     xasprintf("the kernel refuses a setting of a project: %s", strerror(-failed)));
}

static bool is_enabled(const char *controller)
{
	return tree_place() && lists(".", "cgroup.subtree_control", controller);
}

static void carry_out(const struct pmf_set_projects_params *asked, struct strlist *faults)
{
	bool has_psets = false;

	json_decref(in_force.settings);
	in_force.settings = json_object();
	FOR_ALL(project, asked->projects)
		has_psets |= project->has.pset;
	if (is_enabled("cpu") || (asked->projects.n && enable("cpu", "CPU shares and caps", faults)))
		plan_shares(asked);
	if (is_enabled("cpuset") || (has_psets && enable("cpuset", "processor sets", faults)))
		plan_psets(asked, faults);
	tree_on_new_cgroup(on_new_cgroup);
	if (tree_place())
		write_all(faults);
}

/* ---- services that were started before their project was set ---- */

/* wanted: owner -> project.  Each owner is reported once. */
static void check_tree(json_t *wanted, const char *owner, const char *tree, struct strlist *faults)
{
	const char *project = owner ? ju_str(wanted, owner, NULL) : NULL;
	char found[TREE_NAME_MAX];

	if (!project || streq(project, tree_project(tree, found)))
		return;
	strlist_take(faults, xasprintf("%s still runs outside of project %s: restart it",
				       strchr(owner, ',') ? strchr(owner, ',') + 1 : owner, project));
	json_object_del(wanted, owner);
}

static void check_owners(const struct pmf *pmf, const struct pmf_project_list *projects,
			 struct strlist *faults)
{
	_cleanup_json_ json_t *wanted = json_object();

	FOR_ALL(project, *projects)
		FOR_ALL(owner, project->owners)
			ju_set_str(wanted, owner, project->name);
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		check_tree(wanted, tag->of, tag->tree.name, faults);
	FOR_NAMES(name, "%s", tree_place()) {
		check_tree(wanted, tree_is_left(name), name, faults);
		if (!text_after(name, TREE_PROJECT))
			continue;
		FOR_NAMES(inner, "%s/%s", tree_place(), name) {
			_cleanup_free_ char *tree = xasprintf("%s/%s", name, inner);

			check_tree(wanted, tree_is_left(tree), tree, faults);
		}
	}
}

static bool is_valid(const struct pmf_project *project)
{
	return project_name_ok(project->name) && project->shares >= 0 &&
	       project->shares <= PROJECT_SHARES_MAX && project->cap >= 0 && project->cap <= INT32_MAX &&
	       project->pset_min >= 0 && project->pset_min <= INT32_MAX && project->pset_max >= 0 &&
	       project->pset_max <= PROJECT_SHARES_MAX;
}

void projects_call_set(struct vl_call *call, json_t *params, void *ctx)
{
	_cleanup_shape_ const struct pmf_set_projects_params *asked = pmf_set_projects_params_read(params);
	_cleanup_(strlist_done) struct strlist faults = { 0 };

	FOR_ALL(project, asked->projects)
		if (!is_valid(project)) {
			vl_error_text(call, PMF_ERROR("BadArgument"), "a project has a wrong name or number");
			return;
		}
	if (!json_equal(params, in_force.asked)) {
		carry_out(asked, &faults);
		json_decref(in_force.asked);
		in_force.asked = faults.n ? NULL : json_deep_copy(params);
	}
	if (tree_place())
		check_owners(ctx, &asked->projects, &faults);
	vl_reply(call, pmf_set_projects_reply_json(&(struct pmf_set_projects_reply){ .faults = faults }));
}

#include "compat/foreign/promoted.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>

#include "api/dsdl/command.h"
#include "base/json.h"
#include "compat/foreign/clone_instance.h"
#include "compat/foreign/clone_state.h"

#define DEPENDENCIES	   "Resource_dependencies_offline_restart"
#define POSITION_PCT	   90 /* share of Position_timeout for the starts of the instances */
#define BETTER_FIRST_MS	   2000
#define LOOK_AT_STARTS_MS  100
#define LOOK_AT_ANSWERS_MS 10

/* The dependency whose Promoted_by names this resource.  The caller calls shape_free(). */
static int find_clone(const struct method *m, const struct get_resource_reply **ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	const struct get_resource_reply *found = NULL;

	method_dependencies(m, DEPENDENCIES, &names);
	FOR_ALL(name, names) {
		_cleanup_shape_ const struct get_resource_reply *other = NULL;
		int r = clone_read(name, &other, err);

		if (r == 0 && !streq(optag_property(other, OCF_PROMOTED_BY)->value, m->rs))
			continue;
		if (r == 0 && found)
			r = err_set(err, -EINVAL,
				    "%s and %s both have " OCF_PROMOTED_BY "=%s; give each its own",
				    found->name, name, m->rs);
		shape_free(found);
		if (r < 0)
			return r;
		found = TAKE_PTR(other);
	}
	*ret = found;
	if (found)
		return 0;
	(void)err_set(err, -EINVAL,
		      "%s has nothing to promote; name a resource with " OCF_PROMOTED_BY
		      "=%s in its " DEPENDENCIES,
		      m->rs, m->rs);
	return -EINVAL;
}

static int check_affinity(const struct scds *s, const struct get_resource_reply *clone, struct err *err)
{
	const char *given = ju_str_nocase(s->m.given_group, "RG_affinities");
	const char *affinities = given ?: ju_str_nocase(s->replies.group->properties, "RG_affinities");
	_cleanup_free_ char *needed = xasprintf("++%s", clone->group);

	if (text_has_word(affinities ?: "", ",", needed))
		return 0;
	return err_set(err, -EINVAL, "group %s must run where %s does: clrg set -p RG_affinities+=%s %s",
		       s->m.rg, clone->name, needed, s->m.rg);
}

/* "cluster apply" gives a new group its affinities last, so Position checks them, too. */
int promoted_validate(struct scds *s, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	int r = find_clone(&s->m, &clone, err);

	return r < 0 || !s->replies.group->managed ? r : check_affinity(s, clone, err);
}

/* ---- the election ---- */

static int64_t score_of(const struct resource_instance *on)
{
	return strtoll(ju_str(on->values, CLONE_SCORE, "-1"), NULL, 10);
}

static int check_candidate(const char *rs, const struct resource_instance *on, struct err *err)
{
	if (!clone_is_active(on))
		return err_set(err, -ESRCH, "%s does not run", rs);
	if (clone_has_failed(on))
		return err_set(err, -EIO, "%s has failed", rs);
	if (!ju_str(on->values, CLONE_SCORE, NULL))
		return err_set(err, -ENODATA, "the agent of %s has set no promotion score", rs);
	if (score_of(on) < 0)
		return err_set(err, -EPERM, "the promotion score of %s is negative", rs);
	return 0;
}

/* No instance has seen a promoted one since its start. */
static bool is_first_election(const struct get_resource_reply *clone)
{
	FOR_ALL(on, clone->nodes)
		if (ju_str(on->values, CLONE_FOLLOWED, NULL))
			return false;
	return true;
}

static int check_started(const struct get_resource_reply *clone, struct err *err)
{
	_cleanup_shape_ const struct explain_reply *group = NULL;

	if (ASK_READ("Explain", ju_pack("{ss}", "group", clone->group), explain_reply, &group, err) !=
	    SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(on, group->nodes)
		if (streq(on->state, "PENDING_ONLINE") || streq(on->verdict, "next"))
			return err_set(err, -EAGAIN, "%s is still starting on %s", clone->name, on->node);
	return 0;
}

/* The instances start one after the other, and the first election compares the scores of all.  Later ones
 * wait for no start, which may itself be waiting for a promoted instance that has died.  Renews *clone. */
static int wait_for_first_scores(const struct method *m, const struct get_resource_reply **clone, int64_t end,
				 struct err *err)
{
	while (is_first_election(*clone)) {
		struct err why = { 0 };
		int r = check_started(*clone, &why);

		shape_free(TAKE_PTR(*clone));
		if (find_clone(m, clone, err) < 0)
			return -EIO;
		if (r == 0)
			break;
		if (r != -EAGAIN || clock_ms() >= end)
			return err_set(err, r, "%s", why.text);
		(void)poll(NULL, 0, LOOK_AT_STARTS_MS);
	}
	return 0;
}

/* Of two equal scores, that of the earlier node in the Nodelist is the better one. */
static bool awaits_better(const struct election *election, const struct get_resource_reply *clone)
{
	int64_t own = score_of(clone_here(clone));
	bool earlier = true;

	FOR_ALL(answer, election->answers) {
		const struct resource_instance *on =
			FIND(clone->nodes, node, answer->node) ?: &no_resource_instance;

		earlier &= !streq(answer->node, clone->self);
		if (!streq(answer->answer, "given") && check_candidate(clone->name, on, NULL) == 0 &&
		    (score_of(on) > own || (score_of(on) == own && earlier)))
			return true;
	}
	return false;
}

/* An election that has waited long takes the first answer that it gets. */
static void let_better_answer(struct method *m, const struct get_resource_reply *clone)
{
	int64_t end = clock_ms() + BETTER_FIRST_MS;

	while (clock_ms() < end && method_load(m, NULL) == 0 && m->resource->election.open &&
	       awaits_better(&m->resource->election, clone))
		(void)poll(NULL, 0, LOOK_AT_ANSWERS_MS);
}

/* The last line of the output is the reason that "clrg explain" shows, so it is not written as a log line. */
int promoted_position(struct scds *s, struct err *err)
{
	int64_t end = foreign_deadline(s, "Position_timeout", POSITION_PCT), score;
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;

	if (find_clone(&s->m, &clone, err) < 0 || check_affinity(s, clone, err) < 0 ||
	    wait_for_first_scores(&s->m, &clone, end, err) < 0 ||
	    check_candidate(clone->name, clone_here(clone), err) < 0) {
		(void)puts(err->text);
		exit(EXIT_FAILURE);
	}
	if (is_first_election(clone))
		let_better_answer(&s->m, clone);
	score = score_of(clone_here(clone));
	(void)printf("position: %" PRId64 " 0 score %" PRId64 "\n", score, score);
	return 0;
}

/* ---- promote and demote ---- */

typedef int change_fn(struct ocf_resource *rs, int64_t end, struct err *err);

/* The agent runs with the properties of the clone, not with those of this resource. */
static int change_role(const struct scds *s, const struct get_resource_reply *clone, change_fn *change,
		       int64_t end, struct err *err)
{
	const char *argv[] = { s->m.name, "-R", clone->name, "-T", clone->type, "-G", clone->group, NULL };
	struct ocf_resource rs;
	scds_handle_t handle;
	int r;

	if (scds_initialize(&handle, ARRAY_SIZE(argv) - 1, (char **)argv) != SCHA_ERR_NOERR)
		return err_set(err, -EIO, "cannot read resource %s", clone->name);
	r = ocf_resource_init(&rs, scds_of(handle), err);
	r = r ?: change(&rs, end, err);
	ocf_resource_done(&rs);
	scds_close(&handle);
	return r;
}

int promoted_start(struct scds *s, struct err *err)
{
	int64_t end = foreign_deadline(s, "Start_timeout", OCF_ACTION_PCT);
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	int r = find_clone(&s->m, &clone, err);

	if (r < 0)
		return r;
	/* After a restart of the instance alone there was no election. */
	if (score_of(clone_here(clone)) < 0)
		return err_set(err, -EPERM, "the agent of %s allows no promotion on this node", clone->name);
	return change_role(s, clone, clone_promote, end, err);
}

int promoted_stop(struct scds *s, struct err *err)
{
	int64_t end = foreign_deadline(s, "Stop_timeout", OCF_ACTION_PCT);
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	int r = find_clone(&s->m, &clone, err);

	if (r == -EINVAL) /* then Start has promoted nothing */
		return 0;
	return r < 0 ? r : change_role(s, clone, clone_demote, end, err);
}

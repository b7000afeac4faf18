#include "core/rgm/index.h"

#include "core/rgm/data.h"
#include "core/rgm/deps.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/responders.h"

/* For arrays of pointers of any type. */
#define INSERT(array, n, at, item)                                                            \
	do {                                                                                  \
		(array) = xrealloc(array, ((n) + 1) * sizeof(void *));                        \
		memmove((array) + (at) + 1, (array) + (at), ((n)++ - (at)) * sizeof(void *)); \
		(array)[at] = (item);                                                         \
	} while (0)
#define REMOVE(array, n, item)                                                                        \
	do {                                                                                          \
		for (size_t at = (n); at-- > 0;)                                                      \
			if ((array)[at] == (item)) {                                                  \
				memmove((array) + at, (array) + at + 1, (--(n)-at) * sizeof(void *)); \
				break;                                                                \
			}                                                                             \
	} while (0)

/* ---- queues ---- */

void rg_enqueue(struct rgm_rg *rg, enum rg_queue queue)
{
	if (!(rg->queued & IN(queue)))
		LIST_ADD(rg->rgm->queues[queue], rg);
	rg->queued |= IN(queue);
}

bool rg_dequeue(struct rgm_rg *rg, enum rg_queue queue)
{
	bool was = rg->queued & IN(queue);

	rg->queued &= ~IN(queue);
	return was;
}

static int compare_priority(const void *a, const void *b)
{
	const struct rgm_rg *x = *(struct rgm_rg *const *)a, *y = *(struct rgm_rg *const *)b;

	return x->priority != y->priority ? (x->priority < y->priority ? 1 : -1) : strcmp(x->name, y->name);
}

struct rg_array rgm_take_queue(struct rgm *rgm, enum rg_queue queue)
{
	struct rg_array groups = rgm->queues[queue];

	rgm->queues[queue] = (struct rg_array){ 0 };
	if (groups.n)
		qsort(groups.v, groups.n, sizeof(struct rgm_rg *), compare_priority);
	return groups;
}

/* ---- pointers ---- */

/* Both keep the order by name, so that all members name the same group in an explanation. */
static void add_source(struct rgm_rg *target, struct rgm_rg *rg)
{
	size_t at = target->linked_by_count;

	while (at && strcmp(target->linked_by[at - 1]->name, rg->name) > 0)
		at--;
	if (!at || target->linked_by[at - 1] != rg)
		INSERT(target->linked_by, target->linked_by_count, at, rg);
}

static void add_user(struct rgm_rs *target, struct rgm_rs *rs)
{
	size_t at = target->user_count;

	while (at && strcmp(target->users[at - 1]->rg->name, rs->rg->name) > 0)
		at--;
	if (!at || target->users[at - 1] != rs)
		INSERT(target->users, target->user_count, at, rs);
}

static void link_group(struct rgm_rg *rg)
{
	for (struct rg_link *link = rg->links; link && link < rg->links + rg->link_count; link++) {
		link->target = rg_find(rg->rgm, link->name);
		if (!link->target)
			rg_enqueue(rg, QUEUE_LACKING);
		else if (link->target != rg)
			add_source(link->target, rg);
	}
	rg->names_addresses = false;
	for (size_t i = 0; i < rg->rs_count; i++)
		rg->names_addresses |= *(rs_prop(rg->rs[i], "Network_resources_used") ?: "") != '\0';
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++) {
			struct rs_dep *dep = &rg->rs[i]->deps[k];

			dep->target = rg_rs_find(rg, dep->name) ?: rs_find(rg->rgm, dep->name);
			if (!dep->target)
				rg_enqueue(rg, QUEUE_LACKING);
			else if (dep->target->rg != rg)
				add_user(dep->target, rg->rs[i]);
		}
	rg_reconsider(rg);
	rg_states_changed(rg);
}

static void unlink_group(struct rgm_rg *rg)
{
	if (rg->queued & IN(QUEUE_UNLINKED))
		return;
	rg_reconsider(rg);
	rg_states_changed(rg);
	rg_enqueue(rg, QUEUE_UNLINKED);
	for (size_t i = 0; i < rg->link_count; i++) {
		struct rgm_rg *target = TAKE_PTR(rg->links[i].target);

		if (target)
			REMOVE(target->linked_by, target->linked_by_count, rg);
	}
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++) {
			struct rgm_rs *target = TAKE_PTR(rg->rs[i]->deps[k].target);

			if (target)
				REMOVE(target->users, target->user_count, rg->rs[i]);
		}
}

bool rg_is_linked(const struct rgm_rg *rg)
{
	bool linked = rg->link_count || rg->linked_by_count;

	for (size_t i = 0; i < rg->rs_count; i++) {
		linked |= rg->rs[i]->user_count > 0;
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++)
			linked |= rg->rs[i]->deps[k].target && rg->rs[i]->deps[k].target->rg != rg;
	}
	return linked;
}

/* ---- changes of tables ---- */

static bool is_special(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->rt->is_filesystem || rg->rs[i]->rt->is_device_group ||
		    rg->rs[i]->rt->is_loghost)
			return true;
	return rg->balances || rg_is_responder(rg);
}

/* The data of any group may depend on a special one. */
static void note_change(const struct rgm_rg *rg)
{
	rg->rgm->components_stale = true;
	if (is_special(rg)) {
		rg->rgm->special_stale = true;
		rg->rgm->data.indexed = false;
	}
}

void index_forget(struct rgm_rg *rg)
{
	note_change(rg);
	unlink_group(rg);
	while (rg->linked_by_count)
		unlink_group(rg->linked_by[rg->linked_by_count - 1]);
	for (size_t i = 0; i < rg->rs_count; i++)
		while (rg->rs[i]->user_count)
			unlink_group(rg->rs[i]->users[rg->rs[i]->user_count - 1]->rg);
}

void index_remove(struct rgm_rg *rg)
{
	index_forget(rg);
	for (struct rg_array *queue = rg->rgm->queues; queue < rg->rgm->queues + QUEUE_COUNT; queue++)
		if (queue->n) {
			REMOVE(queue->v, queue->n, rg);
			queue->v[queue->n] = NULL;
		}
	rg->queued = 0;
}

void index_follow(struct rgm_rg *rg)
{
	_cleanup_list_ struct rg_array lacking = rgm_take_queue(rg->rgm, QUEUE_LACKING);

	FOR_ALL(other, lacking)
		if (rg_dequeue(other, QUEUE_LACKING))
			unlink_group(other);
	rg_enqueue(rg, QUEUE_UNLINKED);
	note_change(rg);
	if (rg->rgm->data.indexed)
		data_follow(rg);
}

void deps_index(const struct rgm *constant)
{
	struct rgm *rgm = (struct rgm *)constant; /* a cache, no state */
	_cleanup_list_ struct rg_array unlinked = rgm_take_queue(rgm, QUEUE_UNLINKED);

	FOR_ALL(rg, unlinked)
		if (rg_dequeue(rg, QUEUE_UNLINKED))
			link_group(rg);
	if (!rgm->special_stale)
		return;
	rgm->special_stale = false;
	free(rgm->special.v);
	rgm->special = (struct rg_array){ 0 };
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (is_special(rgm->rgs[g]))
			LIST_ADD(rgm->special, rgm->rgs[g]);
}

struct rgm_rg *const *rgm_special_groups(const struct rgm *rgm)
{
	deps_index(rgm);
	return rgm->special.v;
}

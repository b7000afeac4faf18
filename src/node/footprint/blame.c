/* A new thing belongs to the first of these that exists:
 *
 *   1. the resources that name its mount point, if one of their methods is open
 *   2. the owners of another mount of the same disk: a bind mount must go when the disk does
 *   3. the watched resource that the witness has seen to make it
 *   4. the resources with an open watched method that had the same thing at their last start
 *   5. all resources with an open watched method.  That is only a suspicion, so it is never removed
 *   6. BLAME_STRAY, if it is a disk that is mounted for writing, or a further address of an adapter
 *
 * 4 and 5 do not apply if the witness has seen other software make it.  For a writable disk 4 is only a
 * suspicion, too, because the witness would have seen the resource mount it.
 * Other new things are the business of the administrator and of other software. */
#include "node/footprint/blame.h"

#include <errno.h>
#include <inttypes.h>

#define REMOVAL "removal of "

/* How the owner of a thing is known. */
enum evidence {
	SUSPECTED,
	PROVEN,
	PROVEN_LATE, /* after its start, so the other nodes may not have its claim */
};

/* The parts of the state. */
#define FIRST(blame)   ju_obj(blame, "first")	/* the first look */
#define LAST(blame)    ju_obj(blame, "last")	/* the last one */
#define OWNERS(blame)  ju_obj(blame, "owners")	/* by id: {resource: evidence} */
#define WINDOWS(blame) ju_obj(blame, "windows") /* by run: {"rs", "watch", "opened": {device: true}} */
#define WATCHED(blame) ju_obj(blame, "watched") /* the resources that have had a watched method */
#define MAKERS(blame)  ju_obj(blame, "makers")	/* by id or device: a resource, or FOREIGN */
#define OLDER(blame)   ju_obj(blame, "older")	/* the same from before the last look */
#define UNSURE(blame)  ju_obj(blame, "unsure")	/* the ids of things that came without a maker */
#define FOREIGN	       ""

json_t *blame_new(const json_t *first_look)
{
	return ju_pack("{sO,sO,s{},s{},s{},s{},s{},s{}}", "first", first_look, "last", first_look, "owners",
		       "windows", "watched", "makers", "older", "unsure");
}

static void compare(json_t *blame, const json_t *look);

void blame_open(json_t *blame, int64_t run, const char *resource, const json_t *watch)
{
	_cleanup_free_ char *key = xasprintf("%" PRId64, run);

	ju_set_new(WINDOWS(blame), key, ju_pack("{ss,sO,s{}}", "rs", resource, "watch", watch, "opened"));
	if (ju_bool(watch, "any", false))
		ju_set_bool(WATCHED(blame), resource, true);
	if (json_array_size(ju_arr(watch, "points"))) /* they may be mounted already */
		compare(blame, LAST(blame));
}

void blame_close(json_t *blame, int64_t run)
{
	_cleanup_free_ char *key = xasprintf("%" PRId64, run);

	json_object_del(WINDOWS(blame), key);
}

/* NULL: not known. */
static const char *maker_of(const json_t *blame, const char *what)
{
	return ju_str(MAKERS(blame), what, NULL) ?: ju_str(OLDER(blame), what, NULL);
}

/* A mount that replays a journal appears many looks after it has opened its disk.  Meanwhile the cluster
 * may open that disk, too, to fence it. */
static const char *mounter_of(const json_t *blame, const char *device)
{
	const char *last = maker_of(blame, device), *run;
	json_t *window;

	json_object_foreach(last && !streq(last, FOREIGN) ? NULL : WINDOWS(blame), run, window)
		if (ju_bool(ju_obj(window, "opened"), device, false))
			return ju_str(window, "rs", "");
	return last;
}

static void note_opened(json_t *blame, const char *resource, const char *device)
{
	const char *run;
	json_t *window;

	json_object_foreach(WINDOWS(blame), run, window)
		if (streq(ju_str(window, "rs", ""), resource))
			ju_set_bool(ju_obj(window, "opened"), device, true);
}

void blame_witness(json_t *blame, const char *what, bool is_removed, const char *resource)
{
	_cleanup_free_ char *removal = xasprintf(REMOVAL "%s", what);
	const char *done = is_removed ? removal : what, *undone = is_removed ? what : removal;
	const char *earlier = maker_of(blame, done);
	bool is_watched = resource && json_object_get(WATCHED(blame), resource);

	if (is_watched && text_after(what, "device "))
		note_opened(blame, resource, what);
	json_object_del(MAKERS(blame), undone);
	json_object_del(OLDER(blame), undone);
	/* Who replaces an object has not made it.  But a disk is mounted by the last one who has opened it.
	 */
	if (!earlier || text_after(what, "device "))
		ju_set_str(MAKERS(blame), done, is_watched ? resource : FOREIGN);
}

/* ---- owners ---- */

enum reason { NAMES_POINT, HAD_IT, IS_OPEN };

static bool is_mount(const struct kernel_thing *thing)
{
	return streq(thing->what, "mount");
}

/* False: no open method has this reason. */
static bool blame_methods(json_t *blame, const char *id, const struct kernel_thing *thing, enum reason reason)
{
	bool is_proof = reason == NAMES_POINT || (reason == HAD_IT && !(is_mount(thing) && thing->exclusive));
	bool found = false;
	const char *run;
	json_t *window;

	json_object_foreach(WINDOWS(blame), run, window) {
		_cleanup_shape_ const struct method_watch *watch = method_watch_read(ju_obj(window, "watch"));

		if (reason == NAMES_POINT
			    ? !strlist_has(&watch->points, thing->point)
			    : !watch->any || (reason == HAD_IT && !strlist_has(&watch->known, thing->key)))
			continue;
		if (!ju_obj(OWNERS(blame), id) || json_object_get(ju_obj(OWNERS(blame), id), BLAME_STRAY))
			ju_set_new(OWNERS(blame), id, json_object());
		ju_set_int(ju_obj(OWNERS(blame), id), ju_str(window, "rs", ""),
			   is_proof ? PROVEN : SUSPECTED);
		found = true;
	}
	return found;
}

/* Was this file system already mounted elsewhere at the first look?  That is so for a bind mount. */
static bool is_of_own_disk(const json_t *blame, const char *id, const struct kernel_thing *mount)
{
	const char *other;
	json_t *v;

	json_object_foreach(mount->has.source && !mount->network ? FIRST(blame) : NULL, other, v)
		if (!streq(other, id) && streq(ju_str(v, "source", ""), mount->source) &&
		    ju_obj(LAST(blame), other) && !ju_obj(OWNERS(blame), other))
			return true;
	return false;
}

static bool is_stray(const json_t *blame, const char *id, const struct kernel_thing *thing)
{
	if (ju_obj(FIRST(blame), id))
		return false;
	return is_mount(thing) ? !thing->local && !thing->network && !is_of_own_disk(blame, id, thing)
			       : thing->alias && !thing->expires;
}

static bool has_window(const json_t *blame, const char *resource)
{
	const char *run;
	json_t *window;

	json_object_foreach(WINDOWS(blame), run, window)
		if (streq(ju_str(window, "rs", ""), resource) &&
		    ju_bool(ju_obj(window, "watch"), "any", false))
			return true;
	return false;
}

/* A daemon may change its routes and rules all day.  They are not worth a claim each. */
static void blame_maker(json_t *blame, const char *id, const struct kernel_thing *thing, const char *maker)
{
	bool is_late = !has_window(blame, maker);

	if (!is_late || thing->exclusive || (streq(thing->what, "link") && !thing->stays))
		ju_set_new(OWNERS(blame), id, ju_pack("{si}", maker, is_late ? PROVEN_LATE : PROVEN));
}

/* The witness misses some mounts, and an IPv6 address that the kernel announces later.  An address with a
 * lifetime mostly comes from DHCP. */
static bool blame_by_time(json_t *blame, const char *id, const struct kernel_thing *thing)
{
	return ((is_mount(thing) || thing->alias) && blame_methods(blame, id, thing, HAD_IT)) ||
	       (!thing->expires && blame_methods(blame, id, thing, IS_OPEN));
}

static bool blame_owners_of_disk(json_t *blame, const char *id, const struct kernel_thing *mount)
{
	const char *other;
	json_t *owners;

	json_object_foreach(is_mount(mount) && !mount->network ? OWNERS(blame) : NULL, other, owners)
		if (streq(ju_str(ju_obj(LAST(blame), other), "source", ""), mount->source) &&
		    !is_of_own_disk(blame, id, mount)) {
			ju_set_new(OWNERS(blame), id, json_copy(owners));
			return true;
		}
	return false;
}

static void find_owners(json_t *blame, const char *id, const json_t *json, bool is_new)
{
	_cleanup_shape_ const struct kernel_thing *thing = kernel_thing_read(json);
	const char *maker = is_mount(thing) ? mounter_of(blame, thing->device) : maker_of(blame, id);

	if ((is_mount(thing) && blame_methods(blame, id, thing, NAMES_POINT)) || !is_new ||
	    (is_mount(thing) && !thing->has.source) || blame_owners_of_disk(blame, id, thing))
		return;
	if (!maker && !is_mount(thing))
		ju_set_bool(UNSURE(blame), id, true);
	if (maker && !streq(maker, FOREIGN))
		blame_maker(blame, id, thing, maker);
	else if (((maker && !is_mount(thing)) || !blame_by_time(blame, id, thing)) &&
		 is_stray(blame, id, thing))
		ju_set_new(OWNERS(blame), id, ju_pack("{si}", BLAME_STRAY, SUSPECTED));
}

/* What a method has removed cannot be put back. */
static void note_removal(json_t *blame, const char *id, const json_t *json)
{
	_cleanup_shape_ const struct kernel_thing *thing = kernel_thing_read(json);
	_cleanup_free_ char *removal = xasprintf(REMOVAL "%s", id);
	const char *maker = maker_of(blame, removal);

	json_object_del(UNSURE(blame), id);
	if (json_object_del(OWNERS(blame), id) < 0 && !is_mount(thing) && !thing->expires &&
	    !streq(thing->what, "filter") && (!maker || has_window(blame, maker)))
		(void)blame_methods(blame, removal, thing, IS_OPEN);
}

/* A look can see a thing a moment before the kernel announces it. */
static void hear_late_witness(json_t *blame)
{
	const char *id;
	void *next;
	json_t *v;

	json_object_foreach_safe(UNSURE(blame), next, id, v)
		if (maker_of(blame, id)) {
			json_object_del(OWNERS(blame), id);
			find_owners(blame, id, ju_obj(LAST(blame), id), true);
			json_object_del(UNSURE(blame), id);
		}
}

static void compare(json_t *blame, const json_t *look)
{
	_cleanup_json_ json_t *before = json_incref(LAST(blame));
	const char *id;
	json_t *v;
	void *next;

	json_object_set(blame, "last", (json_t *)look);
	json_object_foreach(before, id, v)
		if (!ju_obj(look, id))
			note_removal(blame, id, v);
	json_object_foreach((json_t *)look, id, v)
		if (!ju_obj(before, id) || json_object_size(WINDOWS(blame)))
			find_owners(blame, id, v, !ju_obj(before, id));
	json_object_foreach_safe(OWNERS(blame), next, id, v)
		if (text_after(id, REMOVAL) && ju_obj(look, text_after(id, REMOVAL)))
			json_object_del(OWNERS(blame), id);
}

void blame_look(json_t *blame, const json_t *look)
{
	compare(blame, look);
	hear_late_witness(blame);
	json_object_set(blame, "older", MAKERS(blame));
	ju_set_new(blame, "makers", json_object());
}

/* ---- results ---- */

static enum evidence evidence_of(const json_t *owners)
{
	enum evidence found = SUSPECTED;
	const char *resource;
	json_t *v;

	json_object_foreach((json_t *)owners, resource, v)
		found = MAX(found, (enum evidence)json_integer_value(v));
	return found;
}

/* A thing that the machine had at the start may be its own, even if it came back while a method ran. */
static json_t *owned_thing(const json_t *blame, const char *id)
{
	const json_t *owners = ju_obj(OWNERS(blame), id);
	_cleanup_shape_ const struct kernel_thing *seen = kernel_thing_read(ju_obj(LAST(blame), id));
	struct kernel_thing thing = *seen;

	thing.json = NULL; /* else only the members that were read are written */
	if (text_after(id, REMOVAL))
		thing = (struct kernel_thing){ .key = id, .what = "removal", .local = true, .stays = true };
	thing.shared = json_object_size(owners) > 1;
	thing.local |= is_mount(&thing) && is_of_own_disk(blame, id, &thing);
	thing.local |= evidence_of(owners) == PROVEN_LATE && !thing.exclusive;
	thing.exclusive &= is_mount(&thing) || !ju_obj(FIRST(blame), id);
	thing.proven = evidence_of(owners) != SUSPECTED && (is_mount(&thing) || !ju_obj(FIRST(blame), id));
	thing.stays |= !thing.proven || (is_mount(&thing) && evidence_of(owners) == PROVEN_LATE);
	return kernel_thing_json(&thing);
}

json_t *blame_footprints(const json_t *blame)
{
	json_t *footprints = json_object(), *owners, *v;
	const char *id, *resource;

	json_object_foreach(OWNERS(blame), id, owners)
		json_object_foreach(owners, resource, v) {
			if (!ju_arr(footprints, resource))
				ju_set_new(footprints, resource, json_array());
			ju_push(ju_arr(footprints, resource), owned_thing(blame, id));
		}
	return footprints;
}

static bool has_running_owner(const json_t *owners, const struct undo_plan *plan)
{
	FOR_ALL(resource, plan->resources)
		if (json_object_get(owners, resource))
			return true;
	return false;
}

/* 1: remove it; 0: leave it.  The others do not wait for a mount that a stop method has left. */
static int judge_owned(const char *id, const json_t *owners, const struct kernel_thing *thing,
		       const struct undo_plan *plan, struct err *err)
{
	bool is_stray = json_object_get(owners, BLAME_STRAY);

	if (is_mount(thing) &&
	    (is_stray || (!thing->local && !(plan->may_write && has_running_owner(owners, plan)))))
		return err_set(err, -EBUSY, "%s is mounted for writing", id);
	if (is_stray)
		return plan->agents ? err_set(err, -EBUSY, "a service may have added the %s", id) : 0;
	if (thing->stays && !thing->exclusive && !has_running_owner(owners, plan))
		return 0;
	return thing->stays ? err_set(err, -EBUSY, "only a reboot undoes the %s", id) : 1;
}

int blame_to_undo(const json_t *blame, const struct undo_plan *plan, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *things = json_object();
	const char *id;
	json_t *v;

	json_object_foreach(LAST(blame), id, v) {
		_cleanup_shape_ const struct kernel_thing *thing = kernel_thing_read(v);

		if (is_mount(thing) && !thing->local && !ju_obj(OWNERS(blame), id) &&
		    !ju_obj(FIRST(blame), id) && !is_of_own_disk(blame, id, thing))
			return err_set(err, -EBUSY, "%s is mounted for writing", id);
	}
	json_object_foreach(OWNERS(blame), id, v) {
		_cleanup_json_ json_t *json = owned_thing(blame, id);
		_cleanup_shape_ const struct kernel_thing *thing = kernel_thing_read(json);
		int r = judge_owned(id, v, thing, plan, err);

		if (r < 0)
			return r;
		if (r)
			json_object_set(things, id, json);
	}
	*ret = TAKE_PTR(things);
	return 0;
}

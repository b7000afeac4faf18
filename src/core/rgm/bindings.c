#include "core/rgm/bindings.h"

#include <errno.h>

#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "base/shapes/daemons.h"
#include "core/ccr/ccr.h"

constexpr size_t PLACES_MAX = 16; /* of a record; further ones are found again when these have gone */

#define PLAIN_IN_SHELL "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./@+,"
#define EXIM_SPOOL     "/var/spool/exim4"

bool rs_can_bind(const struct rgm_rs *rs)
{
	return rs_prop(rs, "Local_files") && !rg_is_scalable(rs->rg);
}

/* The sendmail of Exim writes to its spool in the process of whoever sends the mail. */
static bool is_of_other_program(const struct rgm_rs *rs, const char *place)
{
	return path_is_in(place, EXIM_SPOOL) && !strstr(rs->rt->name, "exim") &&
	       !strstr(rs_prop(rs, "Start_command") ?: "", "exim");
}

static bool counts(const struct rgm_rs *rs, const char *place, bool is_named)
{
	_cleanup_(strlist_done) struct strlist exempt = { 0 };

	strlist_split(&exempt, rs_prop(rs, "Local_files") ?: "", ",");
	for (size_t i = 0; i < rs->rg->rs_count && !is_named; i++)
		strlist_split(&exempt, rs_prop(rs->rg->rs[i], "FilesystemMountPoints") ?: "", ",");
	return rs_can_bind(rs) && !path_is_in_any(place, &exempt) && !is_of_other_program(rs, place);
}

/* ---- records ---- */

static void record_done(struct binding_record *record)
{
	strlist_done(&record->places);
	strlist_done(&record->named);
}

static bool add_places(const struct rgm_rs *rs, const struct strlist *places, bool is_named,
		       struct binding_record *record)
{
	struct strlist *list = is_named ? &record->named : &record->places;
	size_t before = list->n;

	FOR_ALL(place, *places)
		if (list->n < PLACES_MAX && counts(rs, place, is_named) && !path_is_in_any(place, list))
			strlist_add(list, place);
	return list->n > before;
}

/* With the places that count; node 0: there are none.  Call record_done(). */
static struct binding_record record_of_resource(const struct rgm_rs *rs)
{
	const struct ccr *ccr = rs->rg->rgm->ccr;
	const char *text =
		ju_strf(ccr ? ccr_table(ccr, SERVICE_TABLE) : NULL, NULL, BOUND_KEY "%s", rs->name);
	_cleanup_json_ json_t *json = text ? json_loads(text, 0, NULL) : NULL;
	_cleanup_shape_ const struct binding_record *stored = json ? binding_record_read(json) : NULL;
	struct binding_record record = { 0 };

	if (!stored || stored->node < 1 || stored->node > CMM_NODE_ID_MAX)
		return record;
	(void)add_places(rs, &stored->places, false, &record);
	(void)add_places(rs, &stored->named, true, &record);
	record.node = record.places.n || record.named.n ? stored->node : 0;
	return record;
}

static char *text_of(const struct binding_record *record)
{
	_cleanup_json_ json_t *json = binding_record_json(record);

	return ju_dump(json);
}

char *binding_with(const struct rgm_rs *rs, uint32_t node, const struct strlist *places, bool is_named)
{
	_cleanup_(record_done) struct binding_record record = record_of_resource(rs);

	if (rs->rg->bound.node && rs->rg->bound.node != node)
		return NULL;
	record.node = node;
	return add_places(rs, places, is_named, &record) ? text_of(&record) : NULL;
}

bool bindings_prune(const struct rgm *rgm, json_t *table)
{
	bool has_changed = false;
	const char *key;
	json_t *value;
	void *next;

	json_object_foreach_safe(table, next, key, value) {
		if (!text_after(key, BOUND_KEY))
			continue;
		const struct rgm_rs *rs = rs_find(rgm, text_after(key, BOUND_KEY));
		_cleanup_(record_done) struct binding_record record =
			rs ? record_of_resource(rs) : (struct binding_record){ 0 };
		_cleanup_free_ char *text = record.node ? text_of(&record) : NULL;

		has_changed |= !text || !streq(text, json_string_value(value));
		if (text)
			ju_set_str(table, key, text);
		else
			(void)json_object_del(table, key);
	}
	return has_changed;
}

/* ---- groups ---- */

bool binding_load(struct rgm_rg *rg)
{
	uint32_t before = rg->bound.node;

	rg->bound = (struct rg_binding){ 0 };
	for (size_t i = 0; i < rg->rs_count && !rg->bound.node; i++) {
		_cleanup_(record_done) struct binding_record record = record_of_resource(rg->rs[i]);
		char *text = rg->bound.places;

		if (!record.node)
			continue;
		rg->bound =
			(struct rg_binding){ (uint32_t)record.node, rg->rs[i], .is_named = !record.places.n };
		FOR_ALL(place, *(record.places.n ? &record.places : &record.named))
			if (!*text || strlen(text) + strlen(place) + 1 < sizeof rg->bound.places)
				text_printf(text + strlen(text), sizeof rg->bound.places - strlen(text),
					    "%s%s", *text ? "," : "", place);
	}
	return rg->bound.node != before;
}

const struct rgm_rg *rg_bound_to(const struct rgm *rgm, uint32_t machine, bool only_running)
{
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];

		if (rg->bound.node && rgm_machine_of(rgm, rg->bound.node) == machine &&
		    (!only_running || nodeset_has(rg_nodes_in(rg, RG_MASK_HERE), rg->bound.node)))
			return rg;
	}
	return NULL;
}

int binding_check(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err)
{
	uint32_t node = rg->bound.node;
	_cleanup_free_ char *text = NULL;

	if (!old || !node || !nodeset_has(rg_nodelist(old) & ~rg_nodelist(rg), node))
		return 0;
	text = binding_text(rg);
	return err_set(err, -EINVAL, "%s", text);
}

/* ---- words ---- */

static bool has_storage(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->member.part == PART_STORAGE)
			return true;
	return false;
}

static char *cure_of(const struct rgm_rg *rg)
{
	const struct rgm_rs *rs = rg->bound.rs;
	const char *given = rg->bound.places,
		   *places = given[strspn(given, PLAIN_IN_SHELL)] ? "DIRECTORY" : given;
	bool is_service = rs->member.part == PART_PROGRAM || rs->member.part == PART_JOINED;
	_cleanup_free_ char *local =
		is_service ? xasprintf("cluster service set %s --local %s", rs->name, places)
			   : xasprintf("clresource set -p Local_files+=%s %s", places, rs->name);

	if (rg->bound.is_named)
		return xasprintf("give the program a name that is the same on all nodes, and then run: %s",
				 local);
	if (rs->member.part != PART_PROGRAM)
		return xasprintf(
			"put them on the storage of the group, or if each node may have its own, run: %s",
			local);
	return xasprintf("to let them move, run on %s: cluster service set %s --data %s%s; if each node may "
			 "have its own: %s",
			 rgm_node_name(rg->rgm, rg->bound.node), rs->name, places,
			 has_storage(rg)      ? ""
			 : rg->node_count > 2 ? " --size SIZE -n NODE,NODE (or --disk DISK)"
					      : " --size SIZE (or --disk DISK)",
			 local);
}

char *binding_text(const struct rgm_rg *rg)
{
	_cleanup_free_ char *cure = cure_of(rg);

	return xasprintf("%s is bound to %s, because its data in %s %s; %s", rg->bound.rs->name,
			 rgm_node_name(rg->rgm, rg->bound.node), rg->bound.places,
			 rg->bound.is_named ? "are named after that host" : "are only there", cure);
}

json_t *binding_json(const struct rgm_rg *rg)
{
	_cleanup_free_ char *cure = rg->bound.node ? cure_of(rg) : NULL;

	return cure ? group_binding_json(
			      &(struct group_binding){ .node = rgm_node_name(rg->rgm, rg->bound.node),
						       .resource = rg->bound.rs->name,
						       .places = rg->bound.places,
						       .is_named = rg->bound.is_named,
						       .cure = cure })
		    : NULL;
}

#include "core/rgm/draft.h"

#include "core/ccr/ccr.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/handover.h"
#include "core/rgm/method_exec.h"

struct draft {
	struct draft *next;
	char *id; /* of the request */
	uint32_t from;
	json_t *tables;
	struct rgm *rgm; /* NULL: no method has needed it yet */
};

struct rgm *rgm_copy(const struct rgm *rgm, uint32_t self)
{
	const struct core_context context = { .self = self, .clock_ms = rgm->now_ms, .ccr = rgm->ccr };
	_cleanup_json_ json_t *snapshot = rgm_snapshot(rgm);
	struct rgm *copy = rgm_new(self);
	struct core_update notes = { 0 }; /* about invalid tables; the original has logged them */
	int r = rgm_core.restore(copy, &context, snapshot, &notes, NULL);

	assert(r == 0);
	core_update_done(&notes);
	return copy;
}

struct rgm *draft_new(const struct rgm *rgm)
{
	struct rgm *draft = rgm_copy(rgm, rgm->self);

	draft->level = rgm->level;
	draft->is_draft = true;
	return draft;
}

int table_rank(const char *table, const json_t *data)
{
	if (text_after(table, TABLE_RT))
		return json_is_object(data) ? 1 : 4;
	return !text_after(table, TABLE_RG) ? 0 : json_is_object(data) ? 3 : 2;
}

void rgm_load_tables(struct rgm *rgm, const json_t *tables, struct core_update *u)
{
	bool alone = json_object_size(tables) == 1;
	struct err err = { 0 };
	const char *table;
	json_t *data;

	handover_apply(rgm, tables);
	for (int rank = 0; rank < TABLE_RANKS; rank++)
		json_object_foreach((json_t *)tables, table, data)
			if (table_rank(table, data) == rank &&
			    rgm_load_table(rgm, table, ccr_table_gen(rgm->ccr, table),
					   json_is_object(data) ? data : NULL, alone ? u : NULL, &err) < 0 &&
			    u)
				core_note(u, "error", "%s", err.text);
	/* Methods begin only now, so the index is made once, and they see all of the change. */
	for (size_t g = 0; u && !alone && g < rgm->rg_count; g++) {
		boot_advance(rgm, rgm->rgs[g], u);
		exec_run_next(rgm, rgm->rgs[g], u);
	}
}

void drafts_drop(struct rgm *rgm, const char *id, nodeset ready)
{
	for (struct draft **at = &rgm->drafts, *d; (d = *at);) {
		if (nodeset_has(ready, d->from) && !streq(d->id, id ?: "")) {
			at = &d->next;
			continue;
		}
		*at = d->next;
		free(d->id);
		json_decref(d->tables);
		rgm_free(d->rgm);
		free(d);
	}
	FOR_EACH_GUEST(guest, rgm)
		drafts_drop(guest, id, ready);
}

void draft_on_message(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_draft *sent = message_body(message);
	struct draft *d = xcalloc(1, sizeof *d);

	(void)u;
	drafts_drop(rgm, sent->id, ~(nodeset)0);
	*d = (struct draft){ rgm->drafts, xstrdup(sent->id), message->from,
			     json_incref((json_t *)sent->tables) };
	rgm->drafts = d;
}

const struct rgm *rgm_draft(const struct rgm *rgm, const char *id)
{
	struct draft *d = rgm->drafts;

	while (d && !streq(d->id, id ?: ""))
		d = d->next;
	if (d && !d->rgm) {
		d->rgm = draft_new(rgm);
		rgm_load_tables(d->rgm, d->tables, NULL);
	}
	return d ? d->rgm : rgm;
}

json_t *rgm_before_validate(const struct rgm *rgm, const char *resource, json_t *reply)
{
	const struct rgm_rs *rs = rs_find(rgm, resource);
	json_t *names = ju_arr(reply, "resources");

	for (size_t i = json_array_size(names); !rs && *resource && i-- > 0;)
		if (streq(json_string_value(json_array_get(names, i)), resource))
			json_array_remove(names, i);
	if (rs && ju_obj(reply, "properties") && streq(ju_str(reply, "name", ""), rs->rg->name)) {
		_cleanup_json_ json_t *group = rgm_group_json(rgm, rs->rg->name);

		json_object_set(reply, "properties", ju_obj(group, "properties"));
	}
	return reply;
}

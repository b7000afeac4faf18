#include "core/ops/operation_table.h"

#define WORK ".work"

char *subject_title(const char *key)
{
	const struct subject subject = subject_of(key);

	return subject.sort == SUBJECT_CLUSTER ? xstrdup("the cluster")
					       : xasprintf("%s %s", subject.noun, subject.name);
}

const struct operation_status *operation_table_get(const json_t *table, const char *subject)
{
	_cleanup_json_ json_t *json = json_loads(ju_str(table, subject, ""), 0, NULL);

	return operation_status_read(json);
}

const char *operation_table_work(const json_t *table, const char *subject)
{
	return ju_strf(table, "", "%s" WORK, subject);
}

json_t *operation_table_list(const json_t *table)
{
	_cleanup_free_ const char **keys = table ? ju_keys(table) : NULL;
	json_t *list = json_array();

	for (const char **key = keys; key && *key; key++) {
		json_t *one =
			text_ends_with(*key, WORK) ? NULL : json_loads(ju_str(table, *key, ""), 0, NULL);

		if (one)
			ju_push(list, one);
	}
	return list;
}

json_t *operation_table_excerpt(const json_t *table, bool for_operator)
{
	_cleanup_json_ json_t *all = operation_table_list(table);
	json_t *excerpt = json_object();

	FOR_EACH_READ(operation_status, one, all) {
		bool is_shown = for_operator && operation_is_of_operators(one->kind);

		operation_table_put(excerpt, one,
				    is_shown ? operation_table_work(table, one->database) : NULL);
	}
	return excerpt;
}

void operation_table_put(json_t *table, const struct operation_status *operation, const char *work)
{
	struct operation_status copy = *operation;
	_cleanup_json_ json_t *json = NULL;
	_cleanup_free_ char *text = NULL;

	copy.json = json_null(); /* so that only `has` counts */
	copy.has.ended = copy.ended;
	copy.has.untold = *(copy.untold ?: "");
	copy.has.cancelled_by = *(copy.cancelled_by ?: "");
	copy.has.is_abandoned = copy.is_abandoned;
	copy.has.pending = copy.pending.n;
	json = operation_status_json(&copy);
	text = ju_dump(json);
	ju_set_str(table, operation->database, text);
	if (work)
		ju_set_strf(table, work, "%s" WORK, operation->database);
}

void operation_table_write(json_t *table, const json_t *request, int64_t serial, int64_t now_ms)
{
	_cleanup_shape_ const struct operation_status *before =
		operation_table_get(table, ju_str(request, "rs", ""));
	const json_t *data = ju_obj(request, "data");
	_cleanup_(strlist_done) struct strlist pending = { 0 };
	struct operation_status after = *before;

	strlist_split(&pending, ju_str(data, "pending", ""), ",");
	after.serial = serial;
	after.untold = ju_str(data, "untold", before->untold);
	if (operation_is_open(before)) {
		after.state = ju_str(data, "state", before->state);
		after.step = ju_str(data, "step", before->step);
		after.doing = ju_str(data, "doing", before->doing);
		after.pending = pending;
		after.ended = operation_is_open(&after) ? 0 : now_ms;
	}
	operation_table_put(table, &after, ju_str(request, "work", NULL));
}

void operation_table_drop(json_t *table, const char *subject)
{
	_cleanup_free_ char *work = xasprintf("%s" WORK, subject);

	(void)json_object_del(table, work);
	(void)json_object_del(table, subject);
}

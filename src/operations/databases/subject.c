/* A database as the subject of operations.  Pure. */
#include "operations/databases/steps.h"

static const struct operation_kind *const kinds[] = {
	&operation_create,
	&operation_create_from_backups,
	&operation_add_node,
	&operation_remove_node,
	&operation_recopy,
	&operation_restart,
	&operation_upgrade,
	&operation_upgrade_back,
	&operation_upgrade_confirm,
	&operation_restore,
	&operation_restore_into,
	&operation_restore_anew,
	&operation_elect,
	&operation_follow,
	&operation_promote,
	&operation_handover,
	&operation_verify,
	&operation_encrypt,
	NULL,
};

static bool look(struct runner *r)
{
	const struct operation_scene *scene = r->scene;
	const char *name = *r->focus->of ? r->focus->of : scene->subject;
	bool is_there = database_view_find(scene->config, scene->status,
					   r->step->is_of_copy ? r->focus->into : name, &r->db);

	r->resource = r->db.config->name;
	return is_there || (r->kind->creates && r->step == r->kind->steps);
}

const struct subject_class database_class = { kinds, look };

enum step_result runner_best_replica(struct runner *r, const char **ret)
{
	json_t *json = NULL;
	enum step_result result = runner_explain(r, r->db.role_config->group, &json);
	_cleanup_shape_ const struct explain_reply *told = explain_reply_read(json);

	*ret = database_best_replica(&r->db, told);
	return result;
}

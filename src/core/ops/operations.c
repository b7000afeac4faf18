/* The requests that store the record of an operation.  The steps are in src/operations. */
#include <errno.h>

#include "core/ccr/ccr.h"
#include "core/ops/op.h"
#include "core/ops/operation_table.h"

#define WORK_MAX_BYTES (512u << 10)

static void copy_table(const struct rgm *rgm, struct op *op)
{
	op->table = xstrdup(OPERATION_TABLE);
	op->data = json_deep_copy(ccr_table(rgm->ccr, OPERATION_TABLE)) ?: json_object();
}

/* Puts a copy of the table into the request.  Returns the last operation of its subject. */
static const struct operation_status *change_table(const struct rgm *rgm, struct op *op)
{
	copy_table(rgm, op);
	return operation_table_get(op->data, op->args.rs);
}

static int64_t next_serial(const struct rgm *rgm)
{
	return (int64_t)ccr_last_commit(rgm->ccr) + 1;
}

static int check_work(struct op *op)
{
	unsigned most = streq(op->args.rs, APPLY_RECORD) ? APPLY_MAX_BYTES : WORK_MAX_BYTES;

	if (strlen(op->args.work ?: "") > most)
		return op_fail(op, SCHA_ERR_INVAL, "the record of an operation has at most %u bytes", most);
	return 0;
}

static int check_base(struct op *op, const struct operation_status *last)
{
	_cleanup_free_ char *title = subject_title(op->args.rs);

	if (last->serial != op->args.base)
		return op_fail(op, SCHA_ERR_SEQID,
			       "an operation has changed %s meanwhile; see cluster operation list", title);
	return 0;
}

static int check_node(struct rgm *rgm, struct op *op, const char *name)
{
	if (!rgm_node_id(rgm, name))
		return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration", name);
	return 0;
}

static int check_apply(struct op *op)
{
	if (!streq(op->args.kind, OPERATION_APPLY) && !streq(op->args.kind, OPERATION_RESTORE_EXPORT))
		return op_fail(op, SCHA_ERR_INVAL, "only apply and restore have the name " APPLY_RECORD);
	return 0;
}

/* A service or a database may be about to be made. */
static int check_subject(struct rgm *rgm, struct op *op)
{
	const struct subject subject = subject_of(op->args.rs);

	if (streq(op->args.rs, APPLY_RECORD))
		return check_apply(op);
	if (streq(op->args.kind, OPERATION_ROLL) != (subject.sort == SUBJECT_CLUSTER))
		return op_fail(op, SCHA_ERR_INVAL,
			       "the name " ROLL_RECORD " is reserved for cluster roll, which needs it");
	if (subject.sort == SUBJECT_NODE)
		return check_node(rgm, op, subject.name);
	if (subject.sort == SUBJECT_DATABASE && text_after(op->args.kind, OPERATION_CREATE))
		return op_check_name(op, "database", subject.name);
	if (subject.sort != SUBJECT_SERVICE)
		return subject.sort == SUBJECT_CLUSTER || need_rs(rgm, op) ? 0 : -EINVAL;
	return op_check_name(op, "service", subject.name);
}

static void drop_removed_subjects(const struct rgm *rgm, json_t *table)
{
	_cleanup_json_ json_t *all = operation_table_list(table);

	FOR_EACH_READ(operation_status, one, all)
		if (!operation_is_open(one) && operation_subject(one).sort != SUBJECT_CLUSTER &&
		    !rs_find(rgm, operation_subject(one).name))
			operation_table_drop(table, one->database);
}

int start_operation_begin(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_shape_ const struct operation_status *last = change_table(rgm, op);
	const struct operation_status next = { .id = next_serial(rgm),
					       .serial = next_serial(rgm),
					       .database = op->args.rs,
					       .kind = op->args.kind,
					       .state = OPERATION_RUNNING,
					       .step = "",
					       .doing = "beginning",
					       .by = op->by,
					       .began = rgm->now_ms,
					       .untold = last->untold };

	if (check_subject(rgm, op) < 0 || op_check_name(op, "operation", next.kind) < 0 || check_work(op) < 0)
		return -EINVAL;
	op->rg[0] = '\0';
	if (operation_is_open(last) && !op->args.force)
		return op_fail(op, SCHA_ERR_STATE, OPERATION_BUSY_TEXT, last->kind, last->by,
			       operation_subject(last).name);
	if (check_base(op, last) < 0)
		return -EINVAL;
	drop_removed_subjects(rgm, op->data);
	operation_table_put(op->data, &next, op->args.work);
	return 0;
}

int start_operation_write(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_shape_ const struct operation_status *last = change_table(rgm, op);

	if (!last->id)
		return op_fail(op, SCHA_ERR_RSRC, "%s has no operation", op->args.rs);
	if (check_base(op, last) < 0 || check_work(op) < 0)
		return -EINVAL;
	operation_table_write(op->data, op->request, next_serial(rgm), rgm->now_ms);
	return 0;
}

/* A plain cancellation keeps the serial, so that the runner can still note what it has done. */
int start_operation_cancel(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_shape_ const struct operation_status *last = change_table(rgm, op);
	struct operation_status next = *last;

	if (!operation_is_open(last) || last->id != op->args.base)
		return op_fail(op, SCHA_ERR_STATE, "that operation has ended; see cluster operation list");
	next.cancelled_by = op->by;
	if (op->args.force && operation_subject(last).sort == SUBJECT_SERVICE && !last->is_abandoned) {
		next.is_abandoned = true;
	} else if (op->args.force) {
		next.state = OPERATION_FAILED;
		next.serial = next_serial(rgm);
		next.ended = rgm->now_ms;
	}
	operation_table_put(op->data, &next, NULL);
	return 0;
}

int start_identity_set(struct rgm *rgm, struct op *op, struct core_update *u)
{
	if (json_object_get(ccr_table(rgm->ccr, OPERATION_TABLE), CLUSTER_IDENTITY))
		return op_fail(op, SCHA_ERR_STATE, "the cluster has an identity already");
	if (op_check_name(op, "identity", op->args.name) < 0)
		return -EINVAL;
	copy_table(rgm, op);
	ju_set_str(op->data, CLUSTER_IDENTITY, op->args.name);
	return 0;
}

/* RESERVE(6) and RELEASE(6) of SCSI-2.  A reserved disk answers other initiators with RESERVATION CONFLICT.
 * It accepts their RELEASE, but that has no effect: only a reset ends the reservation of another node. */
#include "node/quorum/reserve.h"

#include <errno.h>

enum { TEST_UNIT_READY = 0x00, RESERVE = 0x16, RELEASE = 0x17 };
enum { GOOD = 0x00, CONFLICT = 0x18 };

/* GOOD, CONFLICT or a negative errno. */
static int send_command(const struct pr_device *d, uint8_t opcode, struct err *err)
{
	struct pr_command c = { .cdb = { opcode } };
	int r = pr_send(d, &c, err);

	if (r < 0)
		return r;
	if (c.status == GOOD || c.status == CONFLICT)
		return c.status;
	return pr_refused(d, &c, opcode == TEST_UNIT_READY ? "TEST UNIT READY" : "SCSI-2 reservations", err);
}

/* Sends the command.  If another node has the disk, resets the disk and sends it again. */
static int insist(const struct pr_device *d, uint8_t opcode, struct err *err)
{
	int r = send_command(d, opcode, err);

	if (r != CONFLICT)
		return r;
	r = d->reset(d->ctx, err);
	if (r < 0)
		return err_prefix(err, r, "%s", d->name);
	r = send_command(d, opcode, err);
	if (r != CONFLICT)
		return r;
	return err_set(err, -EBUSY,
		       "%s is still reserved after a reset; look for another machine that uses it, and for "
		       "SCSI-3 keys on it",
		       d->name);
}

/* Some disks refuse the RELEASE of a node that is not the holder, so only the second command counts. */
static int release(const struct pr_device *d, bool force, struct err *err)
{
	int r = send_command(d, RELEASE, err);

	if (r < 0)
		return r;
	return force ? insist(d, TEST_UNIT_READY, err) : send_command(d, TEST_UNIT_READY, err);
}

/* Does not try RESERVE, because the other node may be writing.  A disk with keys may accept RESERVE without
 * any effect. */
static int prepare(const struct pr_device *d, bool force, struct err *err)
{
	struct err why = { 0 };
	int r = release(d, force, err);

	if (r == CONFLICT)
		return err_set(
			err, -EBUSY,
			"%s is reserved by another machine; release it there, or reset it (sg_reset -d)",
			d->name);
	if (r < 0)
		return r;
	r = pr_count_keys(d, &why);
	if (r < 0 && r != -EOPNOTSUPP)
		return err_set(err, r, "%s", why.text);
	if (r > 0)
		return err_set(
			err, -EEXIST,
			"%s has SCSI-3 keys, which exclude SCSI-2 reservations; default_fencing=nofencing "
			"removes those of this cluster",
			d->name);
	return GOOD;
}

static int carry_out(const struct pr_device *d, const struct quorum_request *request, struct err *err)
{
	switch (request->op) {
	case QOP_TAKE:
		return request->protect ? insist(d, RESERVE, err) : send_command(d, TEST_UNIT_READY, err);
	case QOP_CHECK:
		return send_command(d, request->protect ? RESERVE : TEST_UNIT_READY, err);
	case QOP_PREPARE:
		return prepare(d, request->force, err);
	default:
		return release(d, request->op == QOP_REGISTER && request->force, err);
	}
}

void reserve_run(const struct pr_device *device, const struct quorum_request *request,
		 struct quorum_answer *ret)
{
	int r;

	*ret = (struct quorum_answer){ .result = QUORUM_ERROR };
	r = carry_out(device, request, &ret->err);
	if (r < 0)
		return;
	ret->has_keys = true;
	ret->keys = r == GOOD ? node_bit(device->cluster->self) : 0;
	ret->result = r == GOOD || request->op == QOP_CHECK ? QUORUM_OK : QUORUM_PREEMPTED;
	if (r == CONFLICT)
		(void)err_set(&ret->err, -EACCES, "%s is reserved by another node", device->name);
}

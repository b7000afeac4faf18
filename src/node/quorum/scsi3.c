/* The kind "scsi3": persistent reservations on a disk of this machine, by SG_IO.  Properties: "path", and for a data disk "quorum_paths".
 * If a command takes longer than COMMAND_MS, the kernel aborts it before the call returns.
 *
 * A disk knows paths, not nodes.  So a node registers its key over each path of a multipath device.  Other operations need only one path, because the
 * removal of a key removes it from all.  A check gives the key to paths that have come since, also by a boot.  The reservation ioctls of the
 * multipath device cannot do this: they read no keys, and one path that is down fails the registration. */
#include <errno.h>
#include <fcntl.h>
#include <scsi/sg.h>
#include <sys/ioctl.h>

#include "base/log.h"
#include "node/quorum/pr.h"
#include "node/quorum/reserve.h"
#include "node/quorum/scsi_paths.h"

#define COMMAND_MS 60000
#ifndef SG_SCSI_RESET_NO_ESCALATE               /* of the kernel; the header of glibc lacks it */
#define SG_SCSI_RESET_NO_ESCALATE 0x100
#endif

struct scsi_disk {
	struct quorum_cluster cluster;
	char    *path;
	json_t  *quorum_paths;                  /* of the quorum devices of this kind; may be NULL */
	uint64_t keyed[SCSI_PATHS_MAX];         /* ids of the paths that had the key after the last check */
	size_t   keyed_count;
};

static const char *const property_names[] = { "path", "quorum_paths", NULL };

/* Sense data has the fixed format (0x70, 0x71) or the descriptor format (0x72, 0x73). */
static void read_sense(const uint8_t *sense, size_t len, struct pr_command *c)
{
	bool descriptor = len >= 4 && (sense[0] & 0x7e) == 0x72;

	if (descriptor) {
		c->sense_key = sense[1] & 0x0f;
		c->asc = sense[2];
		c->ascq = sense[3];
	} else if (len >= 14 && (sense[0] & 0x7e) == 0x70) {
		c->sense_key = sense[2] & 0x0f;
		c->asc = sense[12];
		c->ascq = sense[13];
	}
}

static int sg_command(void *ctx, struct pr_command *c, struct err *err)
{
	const struct scsi_path *path = ctx;
	_cleanup_close_ int fd = open(path->device, O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY);     /* O_RDWR would wake udev */
	uint8_t sense[64] = { 0 };
	struct sg_io_hdr io = {
		.interface_id = 'S', .dxfer_direction = !c->len ? SG_DXFER_NONE : c->out ? SG_DXFER_TO_DEV : SG_DXFER_FROM_DEV,
		.cmd_len = pr_cdb_bytes(c),
		.mx_sb_len = sizeof sense, .dxfer_len = (unsigned)c->len, .dxferp = c->data, .cmdp = c->cdb, .sbp = sense,
		.timeout = COMMAND_MS,
	};

	if (fd < 0)
		return err_set(err, -errno, "cannot open it: %s", strerror(errno));
	if (ioctl(fd, SG_IO, &io) < 0)
		return err_set(err, -errno, "the device does not accept SCSI commands: %s", strerror(errno));
	c->status = io.status;
	/* If there is a status, it counts: some kernels report a reservation conflict as a host error, too. */
	if (io.status == 0 && (io.host_status || (io.driver_status & 0x07)))
		return err_set(err, -EIO, "a command did not reach the device (host status %u, driver status %u)", io.host_status, io.driver_status);
	c->got = io.resid >= 0 && (size_t)io.resid <= c->len ? c->len - (size_t)io.resid : 0;
	read_sense(sense, io.sb_len_wr, c);
	return 0;
}

/* If it fails, the kernel must not go on to the target or the bus: that would end the reservations of other disks. */
static int sg_reset(void *ctx, struct err *err)
{
	const struct scsi_path *path = ctx;
	_cleanup_close_ int fd = open(path->device, O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY);
	int what = SG_SCSI_RESET_DEVICE | SG_SCSI_RESET_NO_ESCALATE;

	if (fd < 0 || ioctl(fd, SG_SCSI_RESET, &what) < 0)
		return err_set(err, -errno, "cannot reset it: %s", strerror(errno));
	return 0;
}

static void scsi3_close(void *device)
{
	struct scsi_disk *d = device;

	json_decref(d->quorum_paths);
	free(d->path);
	free(d);
}

static int scsi3_open(const struct quorum_setup *setup, void **ret, struct err *err)
{
	const char *path = NULL;
	struct scsi_disk *d;
	int r = quorum_properties_known(setup->properties, property_names, err);

	if (r == 0)
		r = quorum_property_text(setup->properties, "path", true, &path, err);
	if (r < 0)
		return r;
	if (*path != '/')
		return err_set(err, -EINVAL, "property path must begin with /");
	d = xcalloc(1, sizeof *d);
	d->cluster = *setup->cluster;
	d->path = xstrdup(path);
	d->quorum_paths = json_deep_copy(json_object_get(setup->properties, "quorum_paths"));
	*ret = d;
	return 0;
}

static struct pr_device over(const struct scsi_disk *d, struct scsi_path *path)
{
	return (struct pr_device) { .cluster = &d->cluster, .name = path->device, .command = sg_command, .ctx = path, .reset = sg_reset };
}

static bool is_keyed(const struct scsi_disk *d, const struct scsi_path *path)
{
	for (size_t i = 0; i < d->keyed_count; i++)
		if (d->keyed[i] == path->id)
			return true;
	return false;
}

/* The next check repeats this for a path that has failed. */
static void key_new_paths(struct scsi_disk *d, struct scsi_paths *paths)
{
	uint64_t keyed[SCSI_PATHS_MAX];
	size_t n = 0;

	for (size_t i = 0; i < paths->n; i++) {
		const struct pr_device pr = over(d, &paths->v[i]);
		struct err err = { 0 };

		if (is_keyed(d, &paths->v[i]) || pr_add_path(&pr, &err) == 0)
			keyed[n++] = paths->v[i].id;
		else
			log_warn("this node cannot write over a path of %s: %s", d->path, err.text);
	}
	memcpy(d->keyed, keyed, n * sizeof *keyed);
	d->keyed_count = n;
}

/* Fails only if all paths fail. */
static void run_on_paths(struct scsi_disk *d, struct scsi_paths *paths, const struct quorum_request *request, struct quorum_answer *ret)
{
	*ret = (struct quorum_answer) { .result = QUORUM_ERROR };
	(void)err_set(&ret->err, -ENXIO, "%s has no SCSI path that works", d->path);
	for (size_t i = 0; i < paths->n && (ret->result == QUORUM_ERROR || request->op == QOP_REGISTER); i++) {
		const struct pr_device pr = over(d, &paths->v[i]);
		struct quorum_answer answer;

		if (request->op == QOP_TAKE && paths->n > 1 && !is_keyed(d, &paths->v[i])) {
			(void)pr_add_path(&pr, NULL);   /* else the take moves the key away from the other paths; it reports errors itself */
			d->keyed_count = 0;
		}
		pr_run(&pr, request, &answer);
		if (ret->result == QUORUM_ERROR)
			*ret = answer;
	}
}

static bool is_quorum_device_too(const struct scsi_disk *d)
{
	const json_t *path;
	size_t i;

	json_array_foreach(d->quorum_paths, i, path)
		if (json_is_string(path) && scsi_is_same_disk(d->path, json_string_value(path)))
			return true;
	return false;
}

/* The data disk is a quorum device under another name.  Register no key here: with a new key, the loser of a split could still win. */
static void run_beside_quorum(struct scsi_disk *d, struct scsi_paths *paths, const struct quorum_request *request, struct quorum_answer *ret)
{
	run_on_paths(d, paths, request->op == QOP_TAKE ? request : &(struct quorum_request) { .op = QOP_CHECK }, ret);
	if (request->op == QOP_REGISTER && ret->result == QUORUM_OK && !nodeset_has(ret->keys, d->cluster.self)) {
		ret->result = QUORUM_ERROR;
		(void)err_set(&ret->err, -EAGAIN, "%s is a quorum device that has no key of this node yet; see clquorum status", d->path);
	}
}

/* The tables do not show these two cases for a device that was added by its path.  A scrub only releases, so it is always allowed. */
static void run_scsi2(const struct scsi_disk *d, const struct quorum_request *request, struct quorum_answer *ret)
{
	const struct pr_device pr = over(d, &(struct scsi_path) { .device = d->path });

	*ret = (struct quorum_answer) { .result = QUORUM_ERROR };
	if (request->op != QOP_SCRUB && scsi_is_multipath(d->path))
		(void)err_set(&ret->err, -EINVAL, "%s is a multipath disk, but a SCSI-2 reservation admits only one path; use "
			      "default_fencing=scsi3, or fence agents", d->path);
	else if (request->op != QOP_SCRUB && is_quorum_device_too(d))
		(void)err_set(&ret->err, -EINVAL, "%s cannot be a quorum device and have SCSI-2 reservations, which a reset ends; use another "
			      "quorum device", d->path);
	else
		reserve_run(&pr, request, ret);
}

static void scsi3_run(void *device, const struct quorum_request *request, struct quorum_answer *ret)
{
	_cleanup_(scsi_paths_done) struct scsi_paths paths = { 0 };
	struct scsi_disk *d = device;

	if (request->scsi2) {
		run_scsi2(d, request, ret);
		return;
	}
	scsi_paths_find(d->path, &paths);
	if (is_quorum_device_too(d)) {
		run_beside_quorum(d, &paths, request, ret);
		return;
	}
	run_on_paths(d, &paths, request, ret);
	if (!nodeset_has(ret->keys, d->cluster.self) || request->op == QOP_REGISTER)
		d->keyed_count = 0;
	else if (request->op == QOP_CHECK)
		key_new_paths(d, &paths);
}

const struct quorum_device_ops scsi3_ops = {
	.type = "scsi3", .scsi = true, .open = scsi3_open, .close = scsi3_close, .run = scsi3_run,
};

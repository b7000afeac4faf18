/* The methods of DCS.devicegroup. */
#include <errno.h>
#include <rgm/libdsdev.h>
#include <signal.h>

#include "HAStoragePlus/claims.h"
#include "HAStoragePlus/devices.h"
#include "base/infrastructure.h"
#include "devicegroup/devicegroup.h"
#include "devicegroup/further.h"
#include "devicegroup/space.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"
#include "base/clock.h"

#define IN_USE_MS 5000 /* how long a stop waits for disks that are in use */
#define RETRY_MS  100

static const struct device_kind *const kinds[] = { &rawdisk_kind, &lvm_kind, &md_kind, &drbd_kind };

/* ---- reading the properties ---- */

static const struct device_kind *find_kind(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (streq(kinds[i]->name, name))
			return kinds[i];
	return NULL;
}

static int read_pair(const struct method *m, struct devices *ret, struct err *err)
{
	ret->name = m->rg;
	ret->minor = (int)method_int(m, "Minor", 0);
	ret->size_mib = method_int(m, "Size", 0);
	if (m->update && !streq(method_old(m, "Devices"), method_str(m, "Devices", "")))
		return err_set(err, -EINVAL, "the disks of device group %s cannot be changed; cldevicegroup(1m) explains how to replace one", m->rg);
	return 0;
}

static int read_filesystem(const struct method *m, struct devices *ret, struct err *err)
{
	static char *self;

	ret->mount_point = method_str(m, "MountPoint", "");
	ret->format = method_bool(m, "Format", false);
	ret->copy_from = method_str(m, "Copy_from", "");
	ret->owner = method_str(m, "Owner", "");
	if (*ret->copy_from && !self) {
		_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;

		if (ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
			return -EIO;
		self = xstrdup(cluster->self);
	}
	ret->self = self ?: "";
	return 0;
}

static int read_devices(struct method *m, struct devices *ret, const struct device_kind **ret_kind, struct err *err)
{
	int r = method_load(m, err) ?: read_filesystem(m, ret, err);

	if (r < 0)
		return r;
	*ret_kind = find_kind(method_str(m, "Kind", ""));
	ret->is_new = m->create;
	ret->is_check = method_is_check(m);
	method_list(m, "Devices", &ret->disks);
	if (!*ret_kind)
		return err_set(err, -EINVAL, "Kind is missing");
	ret->name = ret->disks.n && !(*ret_kind)->has_ids ? ret->disks.v[0] : m->rg;
	if (*ret_kind == &drbd_kind && (strchr(ret->name, ':') || strchr(method_old(m, "Devices"), ':'))) {
		*ret_kind = &pair_kind;
		return read_pair(m, ret, err);
	}
	if (m->update && *ret->mount_point && !streq(method_old(m, "Devices"), method_str(m, "Devices", "")))
		return err_set(err, -EINVAL, "device group %s has the file system %s, so its disk cannot be changed", m->rg, ret->mount_point);
	if (!(*ret_kind)->has_ids && ret->disks.n > 1)
		return err_set(err, -EINVAL, "a device group of the kind %s has one device, not %zu", (*ret_kind)->name, ret->disks.n);
	return (*ret_kind)->has_ids && !ret->disks.n ? err_set(err, -EINVAL, "the device group has no disks: give their device ids, such "
							       "as d4") : 0;
}

/* Fini also runs when the maintenance begins. */
int devices_are_deleted(const struct devices *d, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR || !status->ready)
		return err_set(err, -EIO, "the cluster does not say whether device group %s still exists, so its files stay", d->name);
	return !FIND(status->device_groups, name, d->name);
}

/* ---- methods ---- */

typedef int step_fn(const struct devices *d, struct err *err);
enum step { CHECK, TAKE, GIVE_UP, PREPARE, INSTALL, UNINSTALL };

static int carry_out(struct method *m, enum step step, struct err *err)
{
	const struct device_kind *kind = NULL;
	struct devices d = { 0 };
	int r = read_devices(m, &d, &kind, err);

	if (r == 0) {
		step_fn *prepare = kind->prepare ? kind->prepare : kind->give_up, *install = kind->install ? kind->install : prepare;
		step_fn *const steps[] = { kind->check, kind->take, kind->give_up, prepare, install, kind->uninstall };

		r = steps[step] ? steps[step](&d, err) : 0;
	}
	strlist_done(&d.disks);
	return r;
}

static int prenet_start(struct method *m, struct err *err)  { return carry_out(m, TAKE, err); }
static int init(struct method *m, struct err *err)          { return carry_out(m, INSTALL, err); }
static int fini(struct method *m, struct err *err)          { return carry_out(m, UNINSTALL, err); }
static int boot(struct method *m, struct err *err)          { return carry_out(m, PREPARE, err); }
static int check(struct method *m, struct err *err)         { return carry_out(m, CHECK, err); }

/* Retries, because a scan by udev or LVM holds a block device open for a moment. */
static int postnet_stop(struct method *m, struct err *err)
{
	int64_t until = monotonic_ms() + IN_USE_MS;
	int r;

	while ((r = carry_out(m, GIVE_UP, err)) < 0 && monotonic_ms() < until)
		(void)usleep(RETRY_MS * 1000);
	return r;
}

/* Two device groups can be on different nodes. */
static int check_unique(const struct method *m, struct err *err)
{
	const struct device_kind *kind = find_kind(method_str(m, "Kind", ""));
	_cleanup_(strlist_done) struct strlist disks = { 0 };

	if (kind && kind->has_ids)
		method_list(m, "Devices", &disks);
	FOR_ALL(disk, disks) {
		_cleanup_free_ char *path = xasprintf(PATH_DID "/dsk/%s", disk), *other = devices_group_of(path);

		if (other && !streq(other, m->rg))
			return err_set(err, -EBUSY, "disk %s belongs to device group %s already: use that group, or remove the disk from it", disk,
				       other);
	}
	return 0;
}

/* The primary must be the node that has the disks mounted. */
static int check_claims(const struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist members = { 0 };
	_cleanup_(claims_done) struct claims claims = { 0 };
	int r = claims_read(m->rs, &claims, err);

	method_list(m, "Devices", &members);
	if (!members.n)
		strlist_add(&members, m->rg);
	for (size_t i = 0; i < members.n && r == 0; i++)
		r = claims_check_member(&claims, m->rg, method_str(m, "Kind", ""), members.v[i], err);
	return r;
}

static int check_network(const struct method *m, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_shape_ const struct get_table_reply *table = NULL;

	if (!m->create || !strieq(method_str(m, "Kind", ""), "drbd") || !strchr(method_str(m, "Devices", ""), ':'))
		return 0;               /* the administrator has chosen the network of a resource that was made by hand */
	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR ||
	    ASK_READ("GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &table, err) != SCHA_ERR_NOERR)
		return -EIO;
	if (!status->shares_interconnect || streq(infra_cluster(table->data, CLUSTER_ACCEPTS_CLEAR_DRBD), "yes"))
		return 0;
	return err_set(err, -EPERM, "DRBD cannot encrypt, and would send the data over the network of the clients; give the nodes a private one, "
		       "or run: cluster set -p accept_unencrypted_drbd=yes");
}

static int validate(struct method *m, struct err *err)
{
	if (!m->create && streq(method_old(m, "Devices"), method_str(m, "Devices", "")))
		return check(m, err);
	/* check() would advise to wipe the disk of another group. */
	return check_network(m, err) ?: check_unique(m, err) ?: check(m, err) ?: check_claims(m, err);
}

/* ---- the tool of "cluster service" ---- */

static int grow(const struct devices *d, const char *verb, const char *size, struct err *err)
{
	int mib;

	if (!d->size_mib || number_parse(size, 1, INT32_MAX, &mib) < 0)
		return err_set(err, -EINVAL, "device group %s was not made with --size, or the size is wrong", d->name);
	if (mib == d->size_mib)
		return 0;
	if (streq(verb, "room"))
		return space_check_growth(d, mib, err) ?: pair_check_resize(d, err) < 0 ? -EBUSY : 0;
	return streq(verb, "extend") ? space_grow(d, mib, err) : pair_resize(d, err);
}

/* A second node must never mount the file system. */
static int check_primary(const struct method *m, struct err *err)
{
	return method_is_online(m) ? 0 : err_set(err, -EBUSY, "device group %s is not online on this node", m->rg);
}

/* Input: a verb and its words, with commas. */
static int data_tool(struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	const struct device_kind *kind = NULL;
	struct devices d = { 0 };
	int r = read_devices(m, &d, &kind, err);
	const char *input = method_str(m, "Input", ""), *rest = strchr(input, ',');
	_cleanup_free_ char *verb = xstrndup(input, strcspn(input, ","));

	if (r == 0 && (!rest || !*d.mount_point || !text_has_word("check copy mounted room extend resize", " ", verb)))
		r = err_set(err, -EINVAL, "device group %s cannot do \"%s\"", m->rg, input);
	if (r == 0) {
		strlist_split(&words, rest + 1, ",");
		r = streq(verb, "check") ? further_check(&words, err) :
		    streq(verb, "mounted") ? further_are_mounted(&words, err) :
		    streq(verb, "copy")  ? check_primary(m, err) ?: further_copy(&d, &words, err) : grow(&d, verb, rest + 1, err);
	}
	strlist_done(&d.disks);
	return r;
}

/* ---- the monitor: it only sets the status, because the loss of a copy is no reason to move ---- */

struct monitor { const struct method *m; char *told; };

/* cldevicegroup reads the values. */
static void report(void *ctx, const char *trouble, bool peer_stale)
{
	struct monitor *monitor = ctx;
	_cleanup_json_ json_t *values = ju_pack("{ss,ss}", "primary", monitor->m->resource->self, "peer_stale", peer_stale ? "TRUE" : "FALSE");

	if (monitor->told && streq(monitor->told, trouble))
		return;
	method_publish(monitor->m, *trouble ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK, trouble, NULL, values);
	free(monitor->told);
	monitor->told = xstrdup(trouble);
}

static int probe(struct method *m, struct err *err)
{
	const struct device_kind *kind = NULL;
	struct monitor monitor = { .m = m };
	struct devices d = { 0 };
	int r = read_devices(m, &d, &kind, err);

	if (r == 0 && kind->watch)
		r = kind->watch(&d, report, &monitor, err);
	free(monitor.told);
	strlist_done(&d.disks);
	return r;                       /* the process monitor starts this program again */
}

static scha_err_t start_probe(scds_handle_t h)
{
	const struct device_kind *kind;
	scha_extprop_value_t *name;
	scds_pmf_status_t status;
	scha_err_t e = scds_get_ext_property(h, "Kind", SCHA_PTYPE_ENUM, &name);

	if (e != SCHA_ERR_NOERR)
		return e;
	kind = find_kind(name->val.val_enum);
	scds_free_ext_property(name);
	if (!kind || !kind->watch)
		return SCHA_ERR_NOERR;
	e = scds_pmf_get_status(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, &status);
	return e || status == SCDS_PMF_MONITORED ? e : scds_pmf_start(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, "devicegroup_probe", -1);
}

static const struct method_row methods[] = {
	{ "devicegroup_prenet_start", prenet_start }, { "devicegroup_postnet_stop",  postnet_stop }, { "devicegroup_init", init },
	{ "devicegroup_validate",     validate },     { "devicegroup_monitor_check", check },        { "devicegroup_fini", fini },
	{ "devicegroup_boot",         boot },         { "devicegroup_probe",         probe },        { "devicegroup_data", data_tool },
};

int main(int argc, char **argv)
{
	bool starts = streq(basename(argv[0]), "devicegroup_monitor_start");
	scds_handle_t h;
	scha_err_t e;

	if (!starts && !streq(basename(argv[0]), "devicegroup_monitor_stop"))
		return method_main(argc, argv, methods, ARRAY_SIZE(methods));
	if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
		return 1;
	e = starts ? start_probe(h) : scds_pmf_stop(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, SIGKILL, scds_get_rs_monitor_stop_timeout(h));
	scds_close(&h);
	return e != SCHA_ERR_NOERR;
}

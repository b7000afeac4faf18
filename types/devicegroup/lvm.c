/* An LVM volume group.  LVM writes the name of the system that owns a group onto its disks, and refuses the group on all other systems.  So a node
 * that has missed a change of the owner cannot use the group by mistake.
 *
 * A node has the system id that lvm.conf gives it.  If there is none, the host name is used, for the commands of this file only.
 *
 * LVM cannot change the owner of a group that lacks a disk (2.03.16; later versions need more than half of the disks).  Such a group keeps its
 * owner, and the primary activates it under the id of that owner. */
#include <errno.h>
#include <stdio.h>

#include "base/paths.h"
#include "base/program.h"
#include "devicegroup/devicegroup.h"
#include "devicegroup/lvm_raid.h"

/* ---- system ids ---- */

/* "  system ID: n1" -> "n1"; "": the system has none. */
static char *own_id(void)
{
	_cleanup_free_ char *text = NULL;
	const char *colon = program_do((const char *[]) { "lvm", "systemid", NULL }, &text, NULL) == 0 ? strchr(text, ':') : NULL;

	return xstrdup(colon ? colon + 1 + strspn(colon + 1, " ") : "");
}

struct identity { char *id, *config; };         /* config: for --config, so that LVM accepts the groups of these two systems */

static void identity_done(struct identity *identity)
{
	free(identity->id);
	free(identity->config);
}

static struct identity read_identity(const char *owner)
{
	_cleanup_free_ char *id = own_id();
	bool known = *id;
	const char *name = known ? id : path_hostname();
	char *config = known ? xasprintf("local{extra_system_ids=[\"%s\"]}", owner) :
		       xasprintf("global{system_id_source=\"lvmlocal\"} local{system_id=\"%s\" extra_system_ids=[\"%s\"]}", name, owner);

	return (struct identity) { xstrdup(name), config };
}

static struct identity borrow_identity(const char *owner)
{
	return (struct identity) { xstrdup(owner), xasprintf("global{system_id_source=\"lvmlocal\"} local{system_id=\"%s\"}", owner) };
}

/* ---- the group ---- */

struct group {
	char *owner;                    /* the system id on the disks; "": the group belongs to no system yet */
	bool  autoactivation;           /* a node that boots activates the group, if it is the owner */
	bool  lacks_disks;
};

static void group_done(struct group *group) { free(group->owner); }

/* LVM writes "  0,enabled,n1", or "  0,,n1" without automatic activation.  The number counts the missing disks. */
static int read_group(const char *vg, struct group *ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	const char *const vgs[] = { "vgs", "--foreign", "--noheadings", "--separator", ",", "-o", "vg_missing_pv_count,vg_autoactivation,vg_systemid",
				    vg, NULL };
	int r = program_do(vgs, &text, err);
	const char *comma = r == 0 ? strrchr(text, ',') : NULL;

	if (r < 0)
		return err_prefix(err, r, "this node has no volume group %s", vg);
	if (!comma)
		return err_set(err, -EPROTO, "vgs did not report the owner of volume group %s, but: %s", vg, text);
	*ret = (struct group) { .owner = xstrndup(comma + 1, strcspn(comma + 1, " ")), .autoactivation = strstr(text, "enabled,") != NULL,
				.lacks_disks = strtol(text, NULL, 10) > 0 };
	return 0;
}

/* Selects the volumes of the group that are active on this node, for dmsetup; caller frees. */
static char *active_volumes(const char *vg) { return xasprintf("vg_name=\"%s\"", vg); }

/* For each active volume "253:0;1;253:4,253:5": its number, how often it is open, and the devices that are made of it. */
static int read_volumes(const char *vg, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *selection = active_volumes(vg), *text = NULL;
	const char *const info[] = { "dmsetup", "info", "--columns", "--noheadings", "--separator", ";", "-o", "devno,open,devnos_using_dev",
				     "--select", selection, NULL };
	int r = program_do(info, &text, err);

	if (r == 0 && strchr(text, ';'))
		strlist_split(ret, text, "\n");
	return r;
}

/* A mirror, a thin pool or a snapshot keeps its own parts open. */
static bool is_used(const char *volume, const struct strlist *all)
{
	_cleanup_(strlist_done) struct strlist field = { 0 };
	long users;

	strlist_split(&field, volume, ";, ");
	users = field.n > 1 ? strtol(field.v[1], NULL, 10) : 0;
	for (size_t i = 2; i < field.n; i++)
		for (size_t k = 0; k < all->n; k++) {
			const char *rest = text_after(all->v[k], field.v[i]);

			users -= rest && *rest == ';';
		}
	return users > 0;
}

/* A file system that is mounted here would be damaged when another node gets the group. */
static int check_unused(const char *vg, struct err *err)
{
	_cleanup_(strlist_done) struct strlist volumes = { 0 };
	int r = read_volumes(vg, &volumes, err);

	for (size_t i = 0; i < volumes.n && r == 0; i++)
		if (is_used(volumes.v[i], &volumes))
			r = err_set(err, -EBUSY, "volume group %s is in use on this node: unmount its file systems, then create the device group",
				    vg);
	return r;
}

static int check(const struct devices *d, struct err *err)
{
	_cleanup_(group_done) struct group group = { 0 };
	int r = read_group(d->name, &group, err);

	if (r == 0 && d->is_new && group.lacks_disks)
		return err_set(err, -EIO, "volume group %s lacks a disk on this node: connect it, then create the device group", d->name);
	return r == 0 && d->is_new ? check_unused(d->name, err) : r;
}

/* vgchange with one change; it accepts no two at once. */
static int change(const char *vg, const struct identity *own, const char *option, const char *value, struct err *err)
{
	return program_do((const char *[]) { "vgchange", "-y", "--config", own->config, option, value, vg, NULL }, NULL, err);
}

/* Volumes that an administrator has activated are not checked: that is the way to go on without a disk that may be newer. */
static int take_incomplete(const char *vg, const char *owner, struct err *err)
{
	_cleanup_(identity_done) struct identity as = borrow_identity(owner);
	_cleanup_(strlist_done) struct strlist active = { 0 };
	int r = read_volumes(vg, &active, err);

	if (r == 0 && !active.n)
		r = lvm_raid_check_current(vg, err);
	if (r == 0)
		r = change(vg, &as, "--activationmode=degraded", "-ay", err);
	return r < 0 ? err_prefix(err, r, "volume group %s", vg) : 0;
}

/* Automatic activation is switched off, because the group must not be active on a node that boots. */
static int take(const struct devices *d, struct err *err)
{
	_cleanup_(identity_done) struct identity own = { 0 };
	_cleanup_(group_done) struct group group = { 0 };
	int r = read_group(d->name, &group, err);

	if (r < 0)
		return r;
	if (group.lacks_disks)
		return take_incomplete(d->name, group.owner, err);
	own = read_identity(group.owner);
	if (!streq(group.owner, own.id))
		r = change(d->name, &own, "--systemid", own.id, err);
	if (r == 0 && group.autoactivation)
		r = change(d->name, &own, "--setautoactivation", "n", err);
	if (r == 0)
		r = change(d->name, &own, "--activate", "y", err);
	return r < 0 ? err_prefix(err, r, "volume group %s", d->name) : 0;
}

/* Removes the active volumes without LVM, which refuses that for a group that belongs to another node, or whose disks have failed.  If they stayed,
 * they would show old data as soon as this node gets the group again. */
static int remove_volumes(const char *vg, struct err *err)
{
	enum { LAYERS = 5 };            /* thin volume, pool, its data, mirror, leg */
	_cleanup_free_ char *selection = active_volumes(vg);
	const char *const remove[] = { "dmsetup", "remove", "--select", selection, NULL };

	/* dmsetup knows no order, and a volume can go only after those that are made of it. */
	for (int layer = 1; layer < LAYERS; layer++)
		if (program_do(remove, NULL, NULL) == 0)
			return 0;
	return program_do(remove, NULL, err);
}

static int give_up(const struct devices *d, struct err *err)
{
	_cleanup_(identity_done) struct identity own = { 0 };
	_cleanup_(group_done) struct group group = { 0 };
	int r = read_group(d->name, &group, NULL);

	if (r == 0)
		own = group.lacks_disks ? borrow_identity(group.owner) : read_identity(group.owner);
	if (r == 0 && (!*group.owner || streq(group.owner, own.id)))
		r = change(d->name, &own, "--activate", "n", err);
	else
		r = remove_volumes(d->name, err);
	return r < 0 ? err_prefix(err, r, "volume group %s is still in use", d->name) : 0;
}

const struct device_kind lvm_kind = { .name = "lvm", .check = check, .take = take, .give_up = give_up };

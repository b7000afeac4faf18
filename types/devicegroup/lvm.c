/* An LVM volume group.  LVM writes the name of the system that owns a group onto its disks, and refuses the group on all other systems.  So a node
 * that has missed a change of the owner cannot use the group by mistake.
 *
 * A node has the system id that lvm.conf gives it.  If there is none, the host name is used, for the commands of this file only. */
#include <errno.h>
#include <stdio.h>

#include "base/paths.h"
#include "base/program.h"
#include "devicegroup/devicegroup.h"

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

/* ---- the group ---- */

struct group {
	char *owner;                    /* the system id on the disks; "": the group belongs to no system yet */
	bool  autoactivation;           /* a node that boots activates the group, if it is the owner */
};

static void group_done(struct group *group) { free(group->owner); }

/* LVM writes "  enabled,n1", or "  ,n1" without automatic activation. */
static int read_group(const char *vg, struct group *ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	const char *const vgs[] = { "vgs", "--foreign", "--noheadings", "--separator", ",", "-o", "vg_autoactivation,vg_systemid", vg, NULL };
	int r = program_do(vgs, &text, err);
	const char *comma = r == 0 ? strchr(text, ',') : NULL;

	if (r < 0)
		return err_prefix(err, r, "this node has no volume group %s", vg);
	if (!comma)
		return err_set(err, -EPROTO, "vgs did not report the owner of volume group %s, but: %s", vg, text);
	*ret = (struct group) { .owner = xstrndup(comma + 1, strcspn(comma + 1, " ")), .autoactivation = strstr(text, "enabled,") != NULL };
	return 0;
}

/* Selects the volumes of the group that are active on this node, for dmsetup; caller frees. */
static char *active_volumes(const char *vg) { return xasprintf("vg_name=\"%s\"", vg); }

/* A file system that is mounted here would be damaged when another node gets the group. */
static int check_unused(const char *vg, struct err *err)
{
	_cleanup_free_ char *selection = active_volumes(vg), *counts = NULL;
	const char *const info[] = { "dmsetup", "info", "--columns", "--noheadings", "-o", "open", "--select", selection, NULL };
	int r = program_do(info, &counts, err);

	if (r == 0 && strpbrk(counts, "123456789"))
		r = err_set(err, -EBUSY, "volume group %s is in use on this node: unmount its file systems, then create the device group", vg);
	return r;
}

static int check(const struct devices *d, struct err *err)
{
	_cleanup_(group_done) struct group group = { 0 };
	int r = read_group(d->name, &group, err);

	return r == 0 && d->is_new ? check_unused(d->name, err) : r;
}

/* vgchange with one change; it accepts no two at once. */
static int change(const char *vg, const struct identity *own, const char *option, const char *value, struct err *err)
{
	return program_do((const char *[]) { "vgchange", "-y", "--config", own->config, option, value, vg, NULL }, NULL, err);
}

/* Automatic activation is switched off, because the group must not be active on a node that boots. */
static int take(const struct devices *d, struct err *err)
{
	_cleanup_(identity_done) struct identity own = { 0 };
	_cleanup_(group_done) struct group group = { 0 };
	int r = read_group(d->name, &group, err);

	if (r < 0)
		return r;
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
	_cleanup_free_ char *selection = active_volumes(vg);

	return program_do((const char *[]) { "dmsetup", "remove", "--select", selection, NULL }, NULL, err);
}

static int give_up(const struct devices *d, struct err *err)
{
	_cleanup_(identity_done) struct identity own = { 0 };
	_cleanup_(group_done) struct group group = { 0 };
	int r = read_group(d->name, &group, NULL);

	if (r == 0)
		own = read_identity(group.owner);
	if (r == 0 && (!*group.owner || streq(group.owner, own.id)))
		r = change(d->name, &own, "--activate", "n", err);
	else
		r = remove_volumes(d->name, err);
	return r < 0 ? err_prefix(err, r, "volume group %s is still in use", d->name) : 0;
}

const struct device_kind lvm_kind = { .name = "lvm", .check = check, .take = take, .give_up = give_up };

/* cluster check-removal: may a card, an adapter, a disk, a processor or memory of this machine go now?  If not, what has to be done first. */
#include "cmd/forecast/check_removal.h"

#include <ctype.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/disk_names.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/program.h"
#include "base/scan.h"
#include "cmd/network/cable.h"
#include "cmd/cluster/cluster.h"
#include "cmd/disks/device_groups.h"
#include "network/net/ip.h"
#include "storage/mount/mountinfo.h"

/* Each check returns why the device must stay, or NULL; caller frees. */
typedef char *check_fn(const struct view *view, const char *device);

/* ---- adapters ---- */

static const char *self(const struct view *view) { return view->status->self; }

/* An adapter of the same group that works and is not the active one. */
static const char *backup_of(const struct view *view, const struct adapter_status *active)
{
	FOR_ALL(v, view->status->ipmp)
		if (v != active && streq(v->node, self(view)) && streq(v->nafo, active->nafo) && streq(v->adapter_status, "Online"))
			return v->adapter;
	return NULL;
}

static char *check_private(const struct view *view, const char *adapter)
{
	unsigned id = infra_find_node(view->table, self(view));

	for (size_t link = 0; id && link < LINKS_MAX; link++) {
		struct net_ip ip;

		/* The table may have another name of the adapter, so its address counts. */
		if (!net_ip_parse(infra_link(view->table, id, link, LINK_ADDRESS), &ip) || !net_ip_is_on(&ip, adapter) ||
		    !infra_link_used(view->table, link))
			continue;
		_cleanup_free_ char *end = xasprintf("switch%zu", link + 1);
		_cleanup_json_ json_t *requests = NULL;
		struct err err = { 0 };

		if (cable_requests(view, CABLE_DISABLE, &(struct strlist) { .v = &end, .n = 1 }, &requests, &err) < 0)
			return xasprintf("the nodes need it: %s; add another private network first: clinterconnect add", err.text);
		return xasprintf("private network %zu uses it; first: clinterconnect disable %s", link + 1, end);
	}
	return NULL;
}

static bool serves(const struct view *view, char **ret_groups)
{
	_cleanup_(strlist_done) struct strlist groups = { 0 };

	FOR_ALL(group, view->status->groups)
		FOR_ALL(rs, group->resources)
			FOR_ALL(on, rs->nodes)
				if ((strncmp(rs->type, "SUNW.LogicalHostname", 20) == 0 ||
				     strncmp(rs->type, "SUNW.SharedAddress", 18) == 0) && streq(on->node, self(view)) &&
				    strncmp(on->state, "ONLINE", 6) == 0 && !strlist_has(&groups, group->name))
					strlist_add(&groups, group->name);
	*ret_groups = strlist_join(&groups, ",");
	return groups.n > 0;
}

static char *check_public(const struct view *view, const char *adapter)
{
	const struct adapter_status *v = view_public_adapter(view, self(view), adapter);
	const char *backup = v ? backup_of(view, v) : NULL;
	_cleanup_free_ char *groups = NULL;

	if (!v || !v->active)
		return NULL;
	if (backup)
		return xasprintf("it is the active adapter of %s; first: pnmset -c %s -o switch %s", v->nafo, v->nafo, backup);
	if (view_has_other_public(view, self(view), adapter) || !serves(view, &groups))
		return NULL;
	return xasprintf("clients reach the groups %s over it, and it has no backup; first: clnode evacuate %s", groups, self(view));
}

static char *check_adapter(const struct view *view, const char *adapter)
{
	char *why = check_private(view, adapter);

	return why ? why : check_public(view, adapter);
}

/* ---- disks ---- */

static bool is_same_device(const char *a, const char *b)
{
	struct stat x, y;

	return stat(a, &x) == 0 && stat(b, &y) == 0 && S_ISBLK(x.st_mode) && S_ISBLK(y.st_mode) && x.st_rdev == y.st_rdev;
}

static char *mounted_on(const char *device)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

	(void)mountinfo_load(0, &info);
	for (size_t i = 0; i < info.n; i++)
		if (is_same_device(info.v[i].source, device))
			return xstrdup(info.v[i].point);
	return NULL;
}

/* A volume group, DRBD or multipath on it. */
static char *holder_of(const char *device)
{
	_cleanup_free_ char *real = realpath(device, NULL);

	FOR_NAMES(holder, "/sys/class/block/%s/holders", real ? strrchr(real, '/') + 1 : "")
		return xstrdup(holder);
	return NULL;
}

static const struct disk_path *path_here(const struct view *view, const struct disk_status *disk, const char *device, bool *ret_last)
{
	const struct disk_path *here = NULL;

	*ret_last = true;
	FOR_ALL(path, disk->paths)
		if (!streq(path->node, self(view)))
			*ret_last &= streq(path->status, "Fail");
		else if (is_same_device(path->path, device))
			here = path;
	return here;
}

/* Why a device group needs this path of its disk. */
static char *check_group(const struct view *view, const struct group_status *group, const char *disk, bool last)
{
	const char *name = group->name, *other = NULL;
	bool active = false;

	FOR_ALL(node, group->nodes)
		if (!streq(node->node, self(view)))
			other = other ? other : node->node;
		else
			active = !streq(node->state, "OFFLINE");
	if (last)
		return xasprintf("it is the last path to %s, which device group %s needs; first: cldevicegroup delete %s", disk, name, name);
	return active ? xasprintf("device group %s uses it here; first: cldevicegroup switch -n %s %s", name, other ? other : "NODE", name) : NULL;
}

/* Asks LVM, because the kernel knows nothing of a volume group that is not active here.  Negative: LVM has failed. */
static int volume_group_has(const struct group_status *group, const char *disk, struct err *err)
{
	const char *given = device_group_property(group, "Devices"), *vg = *given ? given : group->name;
	_cleanup_(strlist_done) struct strlist volumes = { 0 }, parts = { 0 };
	_cleanup_free_ char *text = NULL, *whole = xasprintf(PATH_DID "/dsk/%s", disk), *selection = xasprintf("vg_name=\"%s\"", vg);
	int r = program_do((const char *[]) { "pvs", "--foreign", "--noheadings", "-o", "pv_name", "--select", selection, NULL }, &text, err);

	if (r < 0)
		return r;
	strlist_split(&volumes, text, " \n");
	strlist_add(&parts, whole);
	disk_name_partitions(whole, &parts);
	for (size_t i = 0; i < volumes.n; i++)
		for (size_t k = 0; k < parts.n; k++)
			if (is_same_device(volumes.v[i], parts.v[k]))
				return 1;
	return 0;
}

static char *check_member(const struct view *view, const struct group_status *group, const char *disk, bool last)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	struct err err = { 0 };
	int r = device_group_has(group, disk);

	strlist_split(&nodes, device_group_property(group, "Nodelist"), ",");
	if (streq(device_group_property(group, "Kind"), "lvm") && (!nodes.n || strlist_has(&nodes, self(view))))
		r = volume_group_has(group, disk, &err);
	if (r < 0)
		return xasprintf("it may belong to device group %s: %s; try pvs as root", group->name, err.text);
	return r ? check_group(view, group, disk, last) : NULL;
}

static char *check_device_groups(const struct view *view, const char *device)
{
	char *why = NULL;
	bool last;

	FOR_ALL(disk, view->status->disks)
		if (path_here(view, disk, device, &last))
			FOR_ALL(group, view->status->device_groups)
				if (!why)
					why = check_member(view, group, disk->name, last);
	return why;
}

static check_fn check_disk;

static char *check_partitions(const struct view *view, const char *device)
{
	_cleanup_free_ char *real = realpath(device, NULL), *pattern = xasprintf("/sys/class/block/%s/*/partition", real ? basename(real) : "");
	char *why = NULL;
	glob_t found;

	if (!real || glob(pattern, 0, NULL, &found) != 0)
		return NULL;
	for (size_t i = 0; i < found.gl_pathc && !why; i++) {
		_cleanup_free_ char *dir = xstrndup(found.gl_pathv[i], strlen(found.gl_pathv[i]) - strlen("/partition"));
		_cleanup_free_ char *part = xasprintf("/dev/%s", basename(dir)), *reason = check_disk(view, part);

		why = reason ? xasprintf("partition %s: %s", part, reason) : NULL;
	}
	globfree(&found);
	return why;
}

static char *check_disk(const struct view *view, const char *device)
{
	_cleanup_free_ char *holder = holder_of(device);
	_cleanup_free_ char *at = mounted_on(device);
	char *why;

	FOR_ALL(v, view->status->quorum.devices)
		if (is_same_device(v->path, device))
			return xasprintf("it is quorum device %s; first add another one, then: clquorum remove %s", v->name, v->name);
	FOR_ALL(v, view->status->disks)
		if (is_same_device(v->path, device))
			return xasprintf("the cluster fences it as disk %s; first: cldevice remove %s", v->name, v->name);
	if (at)
		return xasprintf("it is mounted on %s", at);
	why = check_device_groups(view, device);
	return why ? why : holder ? xasprintf("%s is on it", holder) : check_partitions(view, device);
}

/* ---- processors and memory: the kernel moves the work elsewhere ---- */

static char *check_cpu(const struct view *view, const char *cpu)
{
	(void)view;
	return streq(cpu, "cpu0") && access("/sys/devices/system/cpu/cpu0/online", F_OK) < 0 ? xstrdup("the kernel needs it") : NULL;
}

static char *check_memory(const struct view *view, const char *memory)
{
	char removable[2];

	scan_text(removable, sizeof removable, "/sys/devices/system/memory/%s/removable", memory);
	return *removable == '1' ? NULL : xstrdup("the kernel itself uses a part of it");
}

/* ---- cards: all that is on them ---- */

/* Disks are several levels below their card: host0/target0:0:0/0:0:0:1/block/sda. */
static char *check_class(const struct view *view, const char *dir, const char *class, const char *prefix, check_fn *check)
{
	_cleanup_free_ char *top = realpath(dir, NULL);

	FOR_NAMES(name, "/sys/class/%s", class) {
		_cleanup_free_ char *link = xasprintf("/sys/class/%s/%s", class, name), *place = realpath(link, NULL);
		const char *rest = top && place ? text_after(place, top) : NULL;
		_cleanup_free_ char *device = xasprintf("%s%s", prefix, name), *why = rest && *rest == '/' ? check(view, device) : NULL;

		if (why)
			return xasprintf("%s: %s", device, why);
	}
	return NULL;
}

char *removal_check_below(const struct view *view, const char *dir)
{
	char *why = check_class(view, dir, "net", "", check_adapter);

	return why ? why : check_class(view, dir, "block", "/dev/", check_disk);
}

static char *check_card(const struct view *view, const char *card)
{
	_cleanup_free_ char *dir = xasprintf("/sys/bus/pci/devices/%s", card);

	return removal_check_below(view, dir);
}

/* ---- all ---- */

static const struct { const char *place; check_fn *check; bool numbered; } kinds[] = {
	{ "/sys/class/net/",             check_adapter },
	{ "/sys/devices/system/cpu/",    check_cpu,    true },
	{ "/sys/devices/system/memory/", check_memory, true },
	{ "/sys/bus/pci/devices/",       check_card },
};

char *removal_check(const struct view *view, const char *device, bool *ret_known)
{
	_cleanup_free_ char *disk = xasprintf("%s%s", *device == '/' ? "" : PATH_DID "/dsk/", device);
	struct stat st;

	if (disk_name_is_global(device)) {      /* what can be removed is the path of this machine */
		_cleanup_free_ char *direct = xasprintf(PATH_DID "/dsk/%s", disk_name_in(device));

		*ret_known = access(direct, F_OK) == 0;
		return *ret_known ? check_disk(view, direct) : xstrdup("this machine has no path to it; cldevice list -v shows the paths");
	}
	*ret_known = true;
	if (stat(disk, &st) == 0 && S_ISBLK(st.st_mode))
		return check_disk(view, disk);
	for (size_t i = 0; i < ARRAY_SIZE(kinds) && *device && !strchr(device, '/') && *device != '.'; i++) {
		_cleanup_free_ char *path = xasprintf("%s%s", kinds[i].place, device);

		if (access(path, F_OK) == 0 && (!kinds[i].numbered || isdigit((unsigned char)device[strlen(device) - 1])))
			return kinds[i].check(view, device);
	}
	*ret_known = false;
	return xstrdup("this machine has no such device: name an adapter (eth0), a disk (/dev/sdb), a card (0000:03:00.0), cpu1 or memory8");
}

int cluster_check_removal(const struct cmdline *line)
{
	struct view view = { 0 };
	int worst = EXIT_OK, r = view_read(line, true, &view);

	for (size_t i = 0; r == EXIT_OK && i < line->operands.n; i++) {
		bool known;
		_cleanup_free_ char *why = removal_check(&view, line->operands.v[i], &known);

		(void)printf("%s: %s%s\n", line->operands.v[i], why ? "must stay: " : "can be removed", why ? why : "");
		worst = worst ? worst : !why ? EXIT_OK : known ? EXIT_STATE : EXIT_NO_OBJECT;
	}
	view_done(&view);
	return r ? r : worst;
}

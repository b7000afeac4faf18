#include "compat/foreign/unit_parking.h"

#include <ctype.h>
#include <fcntl.h>

#include "base/buf.h"
#include "network/gate/cgroup_owner.h"
#include "network/gate/cover.h"

#define SLICE_NAME_MAX 255

/* "system.slice" and app@a.service give "system-parhelion_app_40a.slice".  Caller frees. */
static char *slice_name(struct unit *unit)
{
	_cleanup_free_ char *now = unit_kind_property(unit, "Slice"), *own = NULL;
	struct buf text = { 0 };

	buf_puts(&text, "parhelion_");
	for (const char *c = unit->name; c < strrchr(unit->name, '.'); c++)
		if (isalnum((unsigned char)*c))
			buf_add(&text, c, 1);
		else
			buf_printf(&text, "_%02x", (unsigned char)*c);
	buf_puts(&text, ".slice");
	own = buf_take(&text);
	if (text_ends_with(now, own))
		return TAKE_PTR(now);
	if (!text_ends_with(now, ".slice") || streq(now, "-.slice"))
		return TAKE_PTR(own);
	return xasprintf("%.*s-%s", (int)(strlen(now) - strlen(".slice")), now, own);
}

const char *unit_why_unparkable(struct unit *unit)
{
	_cleanup_free_ char *pam = NULL, *slice = NULL;

	if (!text_ends_with(unit->name, ".service"))
		return "it is not a service";
	if (unit_kind_flag(unit, "RemainAfterExit"))
		return "it has RemainAfterExit=yes, so it stays active without its processes";
	if (unit_list_has(unit, "TriggeredBy", NULL))
		return "a socket, timer or path unit can start it";
	pam = unit_kind_property(unit, "PAMName");
	if (*pam)
		return "it has PAMName=, so it runs in a login session";
	slice = slice_name(unit);
	return strlen(slice) > SLICE_NAME_MAX ? "its name is too long for a slice" : NULL;
}

/* The variable keeps su in the unit, as in pmfd/spawn.c. */
char *unit_parking_settings(struct unit *unit)
{
	_cleanup_free_ char *slice = unit_why_unparkable(unit) ? NULL : slice_name(unit);

	return slice ? xasprintf("Slice=%s\nEnvironment=XDG_SESSION_CLASS=none\n", slice) : xstrdup("");
}

static char *cover_name(const struct unit *unit)
{
	return xasprintf("unit %s", unit->name);
}

/* NULL: there is none.  A unit that was started by hand has a cgroup outside the slice.  Caller frees. */
static char *find_cgroup(struct unit *unit)
{
	_cleanup_free_ char *name = slice_name(unit), *in_effect = unit_kind_property(unit, "Slice");
	_cleanup_free_ char *own = unit_kind_property(unit, "ControlGroup"), *of_slice = NULL;
	_cleanup_(unit_done) struct unit slice;

	if (unit_init(&slice, name, NULL) == 0 && streq(name, in_effect))
		of_slice = unit_kind_property(&slice, "ControlGroup");
	if (of_slice && *of_slice && (!*own || text_after(own, of_slice)))
		return TAKE_PTR(of_slice);
	return *own ? TAKE_PTR(own) : NULL;
}

int unit_cover(struct unit *unit, struct err *err)
{
	const char *why_not = unit_why_unparkable(unit);
	_cleanup_free_ char *name = cover_name(unit), *cgroup = why_not ? NULL : find_cgroup(unit);

	if (!why_not && !cgroup)
		why_not = "systemd has not put it into its slice";
	return gate_cover(&(struct cover_request){ .name = name, .cgroup = cgroup, .why_not = why_not }, err);
}

void unit_set_owner(struct unit *unit, const char *resource)
{
	_cleanup_free_ char *cgroup = find_cgroup(unit), *path = xasprintf("/sys/fs/cgroup%s", cgroup ?: "");
	_cleanup_close_ int fd = cgroup ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;

	cgroup_owner_set(fd, resource);
}

static void run_slice_job(struct unit *unit, const char *method, const char *mode, int64_t end_ms)
{
	_cleanup_free_ char *name = slice_name(unit);
	_cleanup_(unit_done) struct unit slice;

	if (unit_init(&slice, name, NULL) == 0)
		(void)unit_run_job(&slice, method, mode, end_ms, NULL); /* find_cgroup() sees a failure */
}

int unit_prepare_parking(struct unit *unit, const char *job_mode, int64_t end_ms, struct err *err)
{
	if (!unit_why_unparkable(unit))
		run_slice_job(unit, "StartUnit", job_mode, end_ms);
	return unit_cover(unit, err);
}

void unit_end_parking(struct unit *unit, const char *job_mode, int64_t end_ms)
{
	_cleanup_free_ char *name = cover_name(unit);

	gate_uncover(name);
	if (!unit_why_unparkable(unit))
		run_slice_job(unit, "StopUnit", job_mode, end_ms);
}

/* A DRBD resource: two nodes, each with its own disk, and every write goes to both.  DRBD itself refuses a second primary.
 *
 * When the connection is lost, the primary must not go on before the other node is dead, and a secondary must not become primary.  DRBD asks the
 * program drbd_fence, which asks the cluster (`fencing resource-and-stonith`). */
#include <errno.h>
#include <limits.h>

#include "base/program.h"
#include "devicegroup/devicegroup.h"

#define CONNECT_S "30"                  /* time for the connection to a node that is not dead */

bool drbd_is_version_9(void)
{
	_cleanup_free_ char *text = NULL;

	return program_do((const char *[]) { "drbdadm", "--version", NULL }, &text, NULL) == 0 && strstr(text, "DRBD_KERNEL_VERSION_CODE=0x09");
}

/* Without the handler both sides could go on alone, and then one of them would lose its writes. */
static int check(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	int r = program_do((const char *[]) { "drbdadm", "dump", d->name, NULL }, &text, err);

	if (r < 0)
		return err_prefix(err, r, "this node has no DRBD resource %s", d->name);
	if (!strstr(text, "resource-and-stonith"))
		return err_set(err, -EINVAL, "DRBD resource %s does not wait for the cluster when it loses the other node: add to its file "
			       "%s { fencing resource-and-stonith; }", d->name, drbd_is_version_9() ? "net" : "disk");
	if (!strstr(text, DRBD_HANDLER))
		return err_set(err, -EINVAL, "DRBD resource %s does not ask the cluster whether the other node is dead: add to its file "
			       "handlers { fence-peer \"" DRBD_HANDLER "\"; }", d->name);
	return 0;
}

bool drbd_disks_are(const struct devices *d, const char *states)
{
	_cleanup_free_ char *now = NULL;

	return program_do((const char *[]) { "drbdadm", "dstate", d->name, NULL }, &now, NULL) == 0 && strncmp(now, states, strlen(states)) == 0;
}

bool drbd_wait_connected(const struct devices *d)
{
	return program_do((const char *[]) { "timeout", CONNECT_S, "drbdadm", "wait-connect", d->name, NULL }, NULL, NULL) == 0;
}

/* "Consistent": this node was away, and has not met the other one since.  DRBD would accept the death of the other node as a reason to go on, and
 * so lose everything that was written meanwhile. */
static int promote(const struct devices *d, struct err *err)
{
	if (drbd_disks_are(d, "Consistent/"))
		return err_set(err, -ESTALE, "the other node may have newer data: boot it.  If it is lost for good: drbdadm primary --force %s",
			       d->name);
	return program_do((const char *[]) { "drbdadm", "primary", d->name, NULL }, NULL, err);
}

/* If the other node is dead, this node needs no connection.  Otherwise it does, and shortly after a boot there is none yet. */
static int take(const struct devices *d, struct err *err)
{
	int r = promote(d, err);

	if (r < 0 && drbd_wait_connected(d))
		r = promote(d, err);
	if (r < 0 && drbd_disks_are(d, DRBD_NO_DATA))
		return err_set(err, r, "DRBD resource %s has no valid data on any node.  If it is new and empty, run: "
			       "drbdadm new-current-uuid --clear-bitmap %s/0", d->name, d->name);
	return r < 0 ? err_prefix(err, r, "DRBD resource %s does not become primary", d->name) : 0;
}

static int give_up(const struct devices *d, struct err *err)
{
	int r = program_do((const char *[]) { "drbdadm", "secondary", d->name, NULL }, NULL, err);

	return r < 0 ? err_prefix(err, r, "DRBD resource %s is still in use", d->name) : 0;
}

/* Connects the resource, as a secondary. */
static int prepare(const struct devices *d, struct err *err)
{
	int r = program_do((const char *[]) { "drbdadm", "adjust", d->name, NULL }, NULL, err);

	return r < 0 ? err_prefix(err, r, "DRBD resource %s does not start", d->name) : 0;
}

/* drbdadm prints a line for each volume.  A stale disk of the other node comes first.  Caller frees. */
static char *find_trouble(const struct devices *d, bool *ret_peer_stale)
{
	_cleanup_(strlist_done) struct strlist volumes = { 0 };
	_cleanup_free_ char *states = NULL;
	const char *worst = NULL;
	struct err err = { 0 };

	*ret_peer_stale = false;
	if (program_do((const char *[]) { "drbdadm", "dstate", d->name, NULL }, &states, &err) < 0)
		return xasprintf("The state of DRBD resource %s is not known: %s", d->name, err.text);
	strlist_split(&volumes, states, "\n");
	for (size_t i = 0; i < volumes.n; i++)
		if (!strstr(volumes.v[i], worst ? "/UpToDate" : "UpToDate/UpToDate"))
			worst = volumes.v[i];
	*ret_peer_stale = worst && !strstr(worst, "/UpToDate");
	return worst ? xasprintf("A disk of DRBD resource %s is not up to date (this node/other node: %s)", d->name, worst) : xstrdup("");
}

/* drbdsetup prints the present state, and then each change. */
int drbd_watch(const struct devices *d, report_fn *report, void *ctx, struct err *err)
{
	_cleanup_close_ int events = -1;
	pid_t pid = program_start((const char *[]) { "drbdsetup", "events2", d->name, NULL }, &events, err);
	char ignored[PIPE_BUF];

	if (pid < 0)
		return pid;
	while (read(events, ignored, sizeof ignored) > 0) {
		bool peer_stale;
		_cleanup_free_ char *trouble = find_trouble(d, &peer_stale);

		report(ctx, trouble, peer_stale);
	}
	return err_set(err, -EIO, "drbdsetup no longer reports the changes of DRBD resource %s", d->name);
}

const struct device_kind drbd_kind = { .name = "drbd", .check = check, .take = take, .give_up = give_up, .prepare = prepare, .watch = drbd_watch };

/* PARHELION.primary: the role of the primary.  Its methods pass their work to the keeper.  They link no
 * library of a database, because they are part of each failover. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"
#include "base/clock.h"
#include "base/log.h"
#include "databases/instance/control.h"
#include "databases/instance/health.h"

#define LOOK_MS		  10
#define SILENT_MS	  2000
#define DEFAULT_TIMEOUT_S 60

static int load_instances(struct method *m, const struct get_resource_reply **ret, struct err *err)
{
	int r = method_load(m, err);

	if (r < 0)
		return r;
	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(m, "Instances", "")),
		     get_resource_reply, ret, err) != SCHA_ERR_NOERR)
		return -ENOENT;
	return 0;
}

static int64_t timeout_s(struct method *m, const char *property)
{
	(void)method_load(m, NULL);
	return method_int(m, property, DEFAULT_TIMEOUT_S);
}

/* PARHELION.postgresql_replica:1 has the program postgresql_replica_position.  It keeps the lock. */
static int position_without_keeper(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *instances = NULL;
	_cleanup_free_ char *program = NULL;
	const char *base;
	int r = load_instances(m, &instances, err);

	if (r < 0)
		return r;
	base = instances->type + strcspn(instances->type, ".") + 1;
	program = xasprintf("%s/%.*s_position", m->bin_dir, (int)strcspn(base, ":"), base);
	execl(program, program, "-R", instances->name, "-T", instances->type, "-G", instances->group, NULL);
	return err_set(err, -errno, "cannot run %s: %s", program, strerror(errno));
}

static bool is_needed(const struct method *m)
{
	const struct election_record *record = &m->resource->election.record;

	return !record->members.n || strlist_has(&record->members, m->resource->self) ||
	       streq(record->holder, m->resource->self);
}

/* An election may wait for this very node, so it learns early that no answer will come.  It asks again. */
static int check_instance(const struct method *m, struct err *err)
{
	const struct probe_report probe = probe_report_read(m->rs);

	/* A node with a bad disk should not win. */
	if (probe_disk_hangs(&probe, monotonic_ms()) || (probe.disk.code && !is_needed(m)))
		return err_set(err, -EIO, "%s", probe.disk.text);
	/* The first election needs all nodes, and a refusal would undo the creation of the database. */
	if (m->resource->election.record.term &&
	    monotonic_ms() - keeper_report_read(m->rs).at_ms > SILENT_MS &&
	    control_ask(m->rs, "ping", 1, NULL, NULL) == -ETIMEDOUT)
		return err_set(err, -EIO, "%s",
			       probe.disk.code ? probe.disk.text : "its keeper does not answer");
	return 0;
}

static int position(struct method *m, struct err *err)
{
	int64_t limit_s = timeout_s(m, "Position_timeout"), end_ms = monotonic_ms() + limit_s * 500;
	_cleanup_free_ char *line = NULL;
	int r = check_instance(m, err);

	if (r < 0)
		return r;
	while ((r = control_ask(m->rs, "position", limit_s, &line, err)) == -ECONNREFUSED ||
	       r == -ETIMEDOUT) {
		_cleanup_close_ int lock = control_lock(m->rs, false, NULL);

		if (lock >= 0)
			return position_without_keeper(m, err);
		if (monotonic_ms() > end_ms)
			break;
		(void)poll(NULL, 0, LOOK_MS); /* a keeper starts or ends */
	}
	if (r == 0)
		(void)puts(line);
	return r;
}

static int promote(struct method *m, struct err *err)
{
	return control_ask(m->rs, "promote", timeout_s(m, "Prenet_start_timeout"), NULL, err);
}

/* Without a keeper that answers, the instance is killed.  It starts again as a replica. */
static int demote(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *instances = NULL;
	_cleanup_free_ char *tag = NULL;
	int r = control_ask(m->rs, "demote", timeout_s(m, "Stop_timeout"), NULL, err);

	if (r == 0)
		return 0;
	r = load_instances(m, &instances, err);
	if (r < 0)
		return r;
	tag = pmf_tag_of(instances->group, instances->name, 0, "svc");
	r = pmf_kill(tag, SIGKILL, 0, err);
	return r == -ENOENT ? 0 : r;
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *instances = NULL;
	const struct property *role;
	int r = load_instances(m, &instances, err);

	if (r < 0)
		return err_prefix(err, r, "Instances");
	role = FIND(instances->properties, name, "Role");
	if (!role || !streq(role->value, m->rs))
		return err_set(err, -EINVAL, "Instances must name a resource whose property Role is %s",
			       m->rs);
	return 0;
}

int main(int argc, char **argv)
{
	static const struct method_row methods[] = {
		{ "primary_position", position },
		{ "primary_promote", promote },
		{ "primary_demote", demote },
		{ "primary_validate", validate },
	};

	return method_main(argc, argv, methods, ARRAY_SIZE(methods));
}

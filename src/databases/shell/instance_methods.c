/* The methods of a type of instances.  The name of the program selects one. */
#include <errno.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/scan.h"
#include "databases/backups/backup.h"
#include "databases/instance/control.h"
#include "databases/instance/memory.h"
#include "databases/instance/upgrade.h"
#include "databases/shell/compare.h"
#include "databases/shell/probe.h"
#include "databases/shell/shell.h"

#define NODE_NAME_MAX	50 /* databases cut longer names of replicas */
#define LOOK_MS		5
#define RECOPY_ANSWER_S 30

static int start(struct instance *in, struct err *err)
{
	const struct method *m = in->m;
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc");
	int64_t timeout_ms = method_int(m, "Start_timeout", 0) * 1000, end_ms = monotonic_ms() + timeout_ms;
	int r = pmf_start_program(m, tag, "keeper", err);

	if (r < 0)
		return r;
	while ((r = control_ask(method_str(m, "Role", ""), "ping", (end_ms - monotonic_ms()) / 1000, NULL,
				err)) == -ECONNREFUSED &&
	       monotonic_ms() < end_ms - timeout_ms / 2)
		(void)poll(NULL, 0, LOOK_MS);
	return r;
}

/* The report is cleared, because a method would take an old one for the present state. */
static int stop_probe(const struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = probe_tag(m);
	int r = pmf_stop(tag, SIGKILL, -1, err);

	if (r == 0 && *method_str(m, "Role", ""))
		probe_report_write(method_str(m, "Role", ""), &(struct probe_report){ 0 });
	return r;
}

/* Works without the properties, too; then the server does not stop in order. */
static int stop(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc");
	int r = pmf_stop(tag, 0, 0, err);

	if (r == 0 && method_load(m, NULL) == 0)
		(void)control_ask(method_str(m, "Role", ""), "stop", method_int(m, "Stop_timeout", 0), NULL,
				  NULL);
	return r ?: pmf_stop(tag, SIGKILL, -1, err) ?: stop_probe(m, err) ?: archiver_stop(m, err);
}

/* ---- Validate ---- */

static int check_port(const struct instance *in, struct err *err)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	const struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = htons((uint16_t)in->port) };

	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, (const struct sockaddr *)&any, sizeof any) < 0 && errno == EADDRINUSE)
		return err_set(err, -EADDRINUSE,
			       "a server uses port %d already; stop it, or choose another port", in->port);
	return 0;
}

/* A new copy of the outer database would delete the inner one. */
static int check_not_nested(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *dir = xstrdup(in->data_dir);

	for (char *slash; (slash = strrchr(dir, '/')) > dir;) {
		*slash = '\0';
		FOR_NAMES(name, "%s", dir)
			if (streq(name, "PG_VERSION") || streq(name, "aria_log_control"))
				return err_set(
					err, -EINVAL,
					"%s is inside the database in %s; choose a directory outside it",
					in->data_dir, dir);
	}
	return 0;
}

static int check_new_data(struct instance *in, struct err *err)
{
	const char *first = method_str(in->m, "First_node", "");
	bool adopts = method_bool(in->m, "Adopt", false) && instance_node(in, first) == in->self;
	struct data_facts facts = { 0 };
	int r = in->db->inspect(in, &facts, err);

	if (r < 0)
		return r;
	memory_load(in);
	if (adopts && !*facts.identity)
		return err_set(err, -ENOENT, "%s has no database to adopt; name its data directory",
			       in->data_dir);
	if (adopts && facts.is_backup)
		return err_set(err, -EINVAL,
			       "%s has a backup that is not recovered; start and stop its server once",
			       in->data_dir);
	if (!adopts && facts.exists &&
	    (*first || !*facts.identity || !streq(facts.identity, in->memory.identity)))
		return err_set(err, -EEXIST, "%s is not empty; move its data away%s", in->data_dir,
			       method_bool(in->m, "Adopt", false) ? ", so that it can get a copy"
								  : ", or adopt them");
	return 0;
}

static bool has_record(const struct instance *in)
{
	_cleanup_shape_ const struct get_resource_reply *role = NULL;

	return ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(in->m, "Role", "")),
			get_resource_reply, &role, NULL) == SCHA_ERR_NOERR &&
	       role->election.record.term;
}

static int validate(struct instance *in, struct err *err)
{
	const char *first = method_str(in->m, "First_node", ""), *ports = method_str(in->m, "Port_list", "");
	int r = upgrade_validate(in, err);

	if (r != 0)
		return MIN(r, 0);
	if (*in->data_dir != '/' || text_ends_with(in->data_dir, "/"))
		return err_set(err, -EINVAL, "Data_dir must be a full path without a slash at its end");
	if (strchr(ports, ',') || !strstr(ports, "/tcp"))
		return err_set(err, -EINVAL, "Port_list must be one TCP port");
	if (*first && !instance_node(in, first))
		return err_set(err, -EINVAL, "First_node %s is no node of the cluster", first);
	if (strlen(in->names[in->self]) > NODE_NAME_MAX)
		return err_set(err, -EINVAL, "the name of this node has more than %d bytes; rename it",
			       NODE_NAME_MAX);
	/* A restored database that gets a First_node begins like a new one. */
	in->m->create |= *first && method_given(in->m, "First_node") && !*method_old(in->m, "First_node") &&
			 !has_record(in);
	r = shared_data_check(in, err) ?: instance_validate_setting_files(in, err);
	r = r ?: in->db->validate(in, err) ?: backup_validate(in, err);
	if (r < 0 || !in->m->create)
		return r;
	r = check_port(in, err) ?: check_not_nested(in, err);
	if (r == 0)
		method_warn_of_neighbours(in->m);
	/* Without both, the configuration is being restored, and the keepers judge the data. */
	return r == 0 && (*first || has_record(in)) ? check_new_data(in, err) : r;
}

static int run_method(struct instance *in, const char *prefix, struct err *err)
{
	const char *name = in->m->name + strlen(prefix);

	if (streq(name, "compare"))
		return compare_run(in, err);
	if (streq(name, "archiver"))
		return archiver_run(in, err);
	if (streq(name, "backup"))
		return backup_tool_run(in, err);
	if (streq(name, "drain"))
		return drain_run(in, err);
	if (streq(name, "log"))
		return log_tail_run(in, err);
	if (streq(name, "peer") && in->db->peer_tool)
		return in->db->peer_tool(in, err);
	if (streq(name, "slots"))
		return slots_tool_run(in, err);
	if (streq(name, "start"))
		return start(in, err);
	if (streq(name, "upgrade") && in->db->upgrader)
		return in->db->upgrader->run_tool(in, err);
	if (streq(name, "keeper"))
		return keeper_run(in, err);
	if (streq(name, "probe"))
		return watchdog_run(in, err);
	if (streq(name, "recopy"))
		return control_ask(method_str(in->m, "Role", ""), "recopy", RECOPY_ANSWER_S, NULL, err);
	if (streq(name, "position"))
		return keeper_print_position(in, err);
	if (streq(name, "validate"))
		return validate(in, err);
	return err_set(err, -ENOSYS, "there is no method %s", in->m->name);
}

int replica_main(const struct database *db, int argc, char **argv)
{
	_cleanup_(method_done) struct method m;
	_cleanup_(instance_done) struct instance in = { 0 };
	_cleanup_free_ char *prefix = NULL;
	struct err err = { 0 };
	int r = method_init(&m, argc, argv, &err);

	prefix = xstrndup(m.name, strrchr(m.name, '_') ? (size_t)(strrchr(m.name, '_') + 1 - m.name) : 0);
	if (r == 0 && text_ends_with(m.name, "_stop"))
		r = stop(&m, &err);
	else if (r == 0)
		r = instance_init(&in, &m, db, &err) ?: run_method(&in, prefix, &err);
	if (r < 0)
		log_err("%s", err.text);
	return r < 0;
}

#include "compat/foreign/unit_health.h"

#include <errno.h>
#include <signal.h>

#include "api/dsdl/standby.h"
#include "base/scan.h"

#define TIMED_OUT (SCDS_PROBE_COMPLETE_FAILURE / 2) /* as for SUNW.gds: two of them are a failure */

bool unit_has_probes(const struct scds *s)
{
	return method_prop(&s->m, "Probe_command");
}

static int weight(scha_err_t e)
{
	return e == SCHA_ERR_NOERR ? 0 : e == SCHA_ERR_TIMEOUT ? TIMED_OUT : SCDS_PROBE_COMPLETE_FAILURE;
}

static int run_command(struct scds *s, const char *command, int timeout_s, struct err *why)
{
	int code = 0;
	scha_err_t e = scds_timerun((scds_handle_t)s, command, timeout_s, SIGKILL, &code);

	if (e == SCHA_ERR_TIMEOUT)
		(void)err_set(why, -ETIMEDOUT, "the probe has not ended within %d s", timeout_s);
	else if (e != SCHA_ERR_NOERR)
		(void)err_set(why, -EIO, "the probe cannot be run: %s", scds_error_string(e));
	else if (code)
		(void)err_set(why, -EIO, "the probe has failed with exit status %d", code);
	if (e != SCHA_ERR_NOERR)
		return weight(e);
	return code <= SCDS_PROBE_COMPLETE_FAILURE || code == SCDS_PROBE_IMMEDIATE_FAILOVER
		       ? code
		       : SCDS_PROBE_COMPLETE_FAILURE;
}

/* A connection to 0.0.0.0 goes to 127.0.0.1, so it would also find a server that no client reaches. */
static int connect_all(struct scds *s, int timeout_s, struct err *why)
{
	scds_netaddr_list_t *list = NULL;
	scha_err_t e = scds_get_netaddr_list((scds_handle_t)s, &list);

	if (e != SCHA_ERR_NOERR)
		(void)err_set(why, -EIO, "its addresses are not known: %s", scds_error_string(e));
	for (int i = 0; list && i < list->num_netaddrs && e == SCHA_ERR_NOERR; i++) {
		const scds_netaddr_t *at = &list->netaddrs[i];
		const char *host = streq(at->hostname, "0.0.0.0") ? "127.0.0.2" : at->hostname;

		if (at->port_proto.proto == SCDS_IPPROTO_TCP || at->port_proto.proto == SCDS_IPPROTO_TCP6)
			e = scds_simple_probe((scds_handle_t)s, host, at->port_proto.port, timeout_s);
		if (e != SCHA_ERR_NOERR)
			(void)err_set(why, e == SCHA_ERR_TIMEOUT ? -ETIMEDOUT : -EIO,
				      "port %d of %s is not open", at->port_proto.port, at->hostname);
	}
	scds_free_netaddr_list(list);
	return weight(e);
}

int unit_probe_once(struct scds *s, int timeout_s, struct err *why)
{
	const char *command = method_str(&s->m, "Probe_command", "");
	_cleanup_free_ char *detour = standby_probe_command(&s->m, command);

	if (*command)
		return run_command(s, detour ?: command, timeout_s, why);
	if (standby_is_out_of_reach(&s->m))
		return 0;
	return unit_has_probes(s) && *method_str(&s->m, "Port_list", "") ? connect_all(s, timeout_s, why) : 0;
}

bool unit_probe_is_blind(const struct scds *s)
{
	const char *command = method_str(&s->m, "Probe_command", "");
	char program[SCDS_CMD_SIZE];

	return outage_is_limited(&s->m) && *command &&
	       scds_check_command(command, program, sizeof program) != SCHA_ERR_NOERR;
}

bool unit_start_stalls(struct unit *unit, struct scds *s)
{
	_cleanup_free_ char *cgroup =
		outage_is_limited(&s->m) ? unit_kind_property(unit, "ControlGroup") : NULL;

	return cgroup && outage_start_stalls(&s->m, cgroup, &s->progress);
}

int unit_check_probe(const struct scds *s, struct err *err)
{
	const char *command = method_str(&s->m, "Probe_command", "");
	char program[SCDS_CMD_SIZE];

	if (*command && scds_check_command(command, program, sizeof program) != SCHA_ERR_NOERR)
		return err_set(err, -ENOENT, "Probe_command: %s cannot be executed on this node", program);
	return 0;
}

static void inspect_settings(struct unit *unit, const struct method *m, struct inspection *found)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	unit_kind_list(unit, "StateDirectory", &names);
	for (size_t i = 0; i < names.n; i++) {
		_cleanup_free_ char *path = xasprintf(
			"/var/lib/%s%s", unit_kind_flag(unit, "DynamicUser") ? "private/" : "", names.v[i]);

		inspect_directory(found, m, path);
	}
}

static bool has_other_nodes(const struct scds *s)
{
	const char *mode = json_string_value(json_object_get(s->replies.group->properties, "RG_mode"));

	return s->replies.group->nodes.n > 1 && !strieq(mode ?: "", "SCALABLE");
}

/* The storage of a resource that has one is not mounted on all nodes, so only its monitor can tell. */
int unit_check_state_directory(struct unit *unit, struct scds *s, struct err *err)
{
	struct inspection found = { 0 };
	scds_hasp_status_t storage;

	inspect_settings(unit, &s->m, &found);
	if (!*found.places || !s->m.create || !has_other_nodes(s) ||
	    scds_hasp_check((scds_handle_t)s, &storage) != SCHA_ERR_NOERR || storage != SCDS_HASP_NO_RESOURCE)
		return 0;
	return err_set(
		err, -EINVAL,
		"unit %s keeps its data in %s, which would not move with it; add --data %s to move them, or "
		"--local %s (Local_files) if each node may have its own",
		unit->name, found.places, found.places, found.places);
}

void unit_inspect(struct unit *unit, const struct method *m, struct inspection *found)
{
	_cleanup_free_ char *cgroup = unit_kind_property(unit, "ControlGroup");

	*found->replaced = '\0';
	inspect_settings(unit, m, found);
	if (*cgroup)
		FOR_LINES(pid, "/sys/fs/cgroup%s/cgroup.procs", cgroup)
			inspect_process(found, m, (pid_t)strtol(pid, NULL, 10));
	inspection_bind(found, m);
}

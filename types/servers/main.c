/* The name of the program selects the server and the method: apache_svc_start. */
#include <errno.h>

#include "servers/server.h"

static const struct server *const servers[] = {
	&apache_server, &dns_server, &mariadb_server, &nfs_server, &nginx_server, &postgresql_server, &samba_server,
};

static int drain(struct agent *a, struct err *err)
{
	return a->server->drain ? a->server->drain(a, err) : err_set(err, -ENOSYS, "%s has no drain tool", a->server->name);
}

static const struct { const char *name; int (*run)(struct agent *a, struct err *err); } methods[] = {
	{ "svc_start",     service_start },
	{ "svc_stop",      service_stop },
	{ "validate",      validate_all },
	{ "update",        monitor_update },
	{ "monitor_start", monitor_start },
	{ "monitor_stop",  monitor_stop },
	{ "monitor_check", validate_all },
	{ "probe",         monitor_run },
	{ "drain",         drain },
};

static int run_method(struct agent *a, const char *name, struct err *err)
{
	for (size_t s = 0; s < ARRAY_SIZE(servers); s++)
		for (size_t m = 0; m < ARRAY_SIZE(methods); m++)
			if (streq(name, agent_text(a, "%s_%s", servers[s]->name, methods[m].name))) {
				a->server = servers[s];
				a->validating = streq(methods[m].name, "validate");
				return methods[m].run(a, err);
			}
	return err_set(err, -ENOSYS, "there is no method %s", name);
}

int main(int argc, char *argv[])
{
	struct agent a = { 0 };
	struct err err = { 0 };
	int r;

	if (scds_initialize(&a.h, argc, argv) != SCHA_ERR_NOERR)
		return 1;                       /* the reason was logged */
	r = run_method(&a, scds_get_current_method_name(a.h), &err);
	if (r < 0)
		scds_syslog(LOG_ERR, "%s", err.text);
	scds_free_netaddr_list(a.addresses);
	strlist_done(&a.texts);
	scds_close(&a.h);
	return r < 0;
}

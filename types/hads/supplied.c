#include "hads/supplied.h"

#include <errno.h>

#include "api/dsdl/handle.h"
#include "api/hads/hads.h"
#include "base/infrastructure.h"
#include "base/scan.h"

/* ---- the servers ---- */

/* option: -r for a standard property, -x for an extension property.  A value of the resource wins. */
static void give(struct supplied *s, struct strlist *argv, const char *option, const char *name,
		 const char *value)
{
	if (method_prop(&scds_of(s->agent.h)->m, name))
		return;
	strlist_add(argv, option);
	strlist_take(argv, xasprintf("%s=%s", name, value));
}

static void use_config(struct supplied *s, const struct server *server, const char *file)
{
	s->agent.server = server;
	s->agent.follows_config = true;
	s->config = agent_text(&s->agent, "%s/%s", s->directory, file);
}

static void describe_dns(struct supplied *s, struct strlist *argv)
{
	use_config(s, &dns_server, "named.conf");
	give(s, argv, "-x", "Bin_dir", "/usr/sbin");
	give(s, argv, "-x", "Confdir_list", s->directory);
	give(s, argv, "-x", "DNS_mode", "conf");
}

static void describe_nginx(struct supplied *s, struct strlist *argv)
{
	use_config(s, &nginx_server, "nginx.conf");
	give(s, argv, "-x", "Bin_dir", "/usr/sbin");
	give(s, argv, "-x", "Confdir_list", s->directory);
}

/* The directory of Debian, PGDG, SUSE or RHEL. */
static const char *postgresql_programs(struct agent *a, const char *version)
{
	static const char *const before[] = { "/usr/lib/postgresql/", "/usr/pgsql-", "/usr/lib/postgresql" };

	for (size_t i = 0; i < ARRAY_SIZE(before); i++)
		if (access(agent_text(a, "%s%s/bin/postgres", before[i], version), X_OK) == 0)
			return agent_text(a, "%s%s/bin", before[i], version);
	return "/usr/bin";
}

static void describe_postgresql(struct supplied *s, struct strlist *argv)
{
	char version[16];

	use_config(s, &postgresql_server, "PG_VERSION");
	SCAN_LINE(version, sizeof version, "%s", s->config);
	version[strspn(version, "0123456789.")] = '\0';
	give(s, argv, "-x", "Bin_dir", postgresql_programs(&s->agent, version));
	give(s, argv, "-x", "Data_dir", s->directory);
	give(s, argv, "-x", "User", "postgres");
}

static int check_ganesha(struct agent *a, struct err *err)
{
	return agent_need_program(a, "ganesha.nfsd", err);
}

static int check_ganesha_conf(struct agent *a, struct err *err)
{
	return agent_need_file(a, "Confdir_list", "ganesha.conf", err);
}

static int prepare_ganesha(struct agent *a, const char **ret_command, struct err *err)
{
	*ret_command = agent_text(a, "%s -F -L STDERR -f %s -p /run/ganesha-%s.pid",
				  agent_program(a, "ganesha.nfsd"),
				  agent_quote(a, agent_path(a, "Confdir_list", "ganesha.conf")),
				  scds_get_resource_group_name(a->h));
	return 0;
}

/* SUNW.nfs writes the configuration of its server, so it cannot run one that the administrator has written.
 */
static const struct server ganesha_server = {
	.name = "nfs",
	.has_data = true,
	.tcp = PROTOCOL_NFS,
	.error_marks = { "FATAL :" },
	.check_node = check_ganesha,
	.check_files = check_ganesha_conf,
	.prepare = prepare_ganesha,
};

static void describe_nfs(struct supplied *s, struct strlist *argv)
{
	struct agent *a = &s->agent;
	const char *dfstab = agent_text(a, "%s/SUNW.nfs/dfstab.%s", scds_get_rg_pathprefix(a->h),
					scds_get_resource_name(a->h));

	use_config(s, &ganesha_server, "ganesha.conf");
	if (access(s->config, F_OK) == 0 || access(dfstab, F_OK) < 0) {
		give(s, argv, "-x", "Bin_dir", "/usr/bin");
		give(s, argv, "-x", "Confdir_list", s->directory);
		return;
	}
	a->server = &nfs_server;
	a->follows_config = false;
	s->config = dfstab;
	give(s, argv, "-r", "Port_list", "2049/tcp");
	give(s, argv, "-x", "Server", "GANESHA"); /* so that logical hosts can share a node */
	give(s, argv, "-x", "Grace_period", "90");
}

static const struct {
	const char *name;
	void (*describe)(struct supplied *s, struct strlist *argv);
} services[] = {
	{ "dns", describe_dns },
	{ "nfs", describe_nfs },
	{ "nginx", describe_nginx },
	{ "postgresql", describe_postgresql },
};

/* ---- the handle ---- */

/* The time that fault monitors of the 2.x API must give a probe. */
static const char *min_probe_timeout(struct agent *a)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	int seconds = MIN_PROBE_TIMEOUT_S;

	if (ASK_READ("GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &table, NULL) ==
	    SCHA_ERR_NOERR) /* without the property, the default stays */
		(void)number_parse(infra_cluster(table->data, CLUSTER_MIN_PROBE_TIMEOUT), 1, INT32_MAX,
				   &seconds);
	return agent_text(a, "%d", seconds);
}

/* The handle points into its arguments, so the agent keeps them. */
static int open_handle(struct agent *a, const struct strlist *argv, struct err *err)
{
	_cleanup_free_ char **words = xcalloc(argv->n + 1, sizeof *words);

	for (size_t i = 0; i < argv->n; i++)
		words[i] = (char *)agent_text(a, "%s", argv->v[i]);
	scds_close(&a->h);
	if (scds_initialize(&a->h, (int)argv->n, words) != SCHA_ERR_NOERR)
		return err_set(err, -EIO, "cannot read the resource of the service from the cluster");
	scds_of(a->h)->values[PROP_rt_rt_basedir].p = (char *)SERVERS_DIR;
	return 0;
}

int supplied_open(struct supplied *ret, const char *service, const char *host, const char *method,
		  int timeout_s, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	struct agent *a = &ret->agent;
	size_t i = 0;
	int r;

	*ret = (struct supplied){ .service = service, .host = host };
	while (i < ARRAY_SIZE(services) && !streq(services[i].name, service))
		i++;
	if (i == ARRAY_SIZE(services))
		return err_set(err, -ENOSYS, "there is no supplied service %s", service);
	strlist_split(&argv,
		      agent_text(a, "%s_%s -R %s-%s -T " HADS_VENDOR ".%s -G %s", service, method, service,
				 host, service, host),
		      " ");
	r = open_handle(a, &argv, err);
	if (r < 0)
		return r;
	ret->directory = agent_text(a, "%s/%s", scds_get_rg_pathprefix(a->h), service);
	services[i].describe(ret, &argv);
	/* Until the upgrade commit, a stored registration may lack these two properties. */
	give(ret, &argv, "-r", "Retry_count", "4");
	give(ret, &argv, "-r", "Thorough_probe_interval", "10");
	if (streq(method, "probe"))
		give(ret, &argv, "-x", "Probe_timeout", min_probe_timeout(a));
	if (timeout_s) {
		strlist_add(&argv, "-r");
		strlist_take(&argv, xasprintf("Stop_timeout=%d", timeout_s));
	}
	return open_handle(a, &argv, err);
}

void supplied_close(struct supplied *s)
{
	scds_free_netaddr_list(s->agent.addresses);
	scds_close(&s->agent.h);
	strlist_done(&s->agent.texts);
}

bool supplied_is_used(const struct supplied *s)
{
	return access(s->directory, F_OK) == 0 || access(s->config, F_OK) == 0;
}

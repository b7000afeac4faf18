/* A program of the 2.x API: prints all that libhads tells.  With an argument: is that service on? */
#include <hads.h>
#include <stdio.h>
#include <syslog.h>

static void print_host(const ha_network_host_t *host)
{
	printf("%s:", host->node_name);
	for (char **name = host->names_on_subnets; *name; name++)
		printf(" %s", *name);
	printf("\n");
}

static void print_config(const ha_config_t *config)
{
	printf("cluster %s, this host %s\n", config->cluster_name, config->this_host->neth.node_name);
	for (ha_physical_host_t **p = config->physical_hosts; *p; p++) {
		print_host(&(*p)->neth);
		for (char **link = (*p)->private_links; *link; link++)
			printf("  link %s\n", *link);
	}
	for (ha_logical_host_t **l = config->logical_hosts; *l; l++) {
		print_host(&(*l)->neth);
		printf("  %s %s\n", (*l)->pathprefix, (*l)->vfstab_file);
		for (ha_physical_host_t **p = (*l)->physical_hosts; *p; p++)
			printf("  on %s\n", (*p)->neth.node_name);
	}
}

static void print_state(const char *what, ha_lhost_dyn_t **hosts)
{
	printf("%s:", what);
	for (; *hosts; hosts++)
		printf(" %s on %s%s", (*hosts)->lhost->neth.node_name, (*hosts)->curr_master ? (*hosts)->curr_master->neth.node_name : "none",
		       (*hosts)->is_maint == B_TRUE ? " in maintenance" : "");
	printf("\n");
}

int main(int argc, char **argv)
{
	ha_handle_t handle;
	ha_config_t *config;
	ha_lhost_dyn_t **all, **mine, **others;
	boolean_t on;
	int facility;
	ha_error_t e = ha_open(&handle);

	if (e != HA_OK) {
		printf("ha_open: %s\n", ha_strerror(e));
		return 1;
	}
	if (ha_getconfig(handle, &config) != HA_OK || ha_getcurstate(handle, &all) != HA_OK || ha_getmastered(handle, &mine) != HA_OK ||
	    ha_getnotmastered(handle, &others) != HA_OK || ha_getlogfacility(handle, &facility) != HA_OK)
		return 2;
	print_config(config);
	print_state("all", all);
	print_state("mastered", mine);
	print_state("not mastered", others);
	printf("facility: %s\n", facility == LOG_DAEMON ? "daemon" : "another");
	if (argc > 1) {
		e = ha_getonoff(handle, argv[1], &on);
		printf("%s: %s\n", argv[1], e != HA_OK ? ha_strerror(e) : on ? "on" : "off");
	}
	if (ha_getonoff(handle, NULL, &on) != HA_EINVAL || ha_close(handle) != HA_OK || ha_close(NULL) != HA_EHANDLE)
		return 3;
	return 0;
}

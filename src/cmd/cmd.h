/* The commands of the multi-call binary.  A command is a table (options.h) in a file of its own.  Commands of Sun Cluster whose arguments fit no such
 * table read them themselves. */
#pragma once
#include "base/macros.h"

struct command_family;
struct command_info;

/* Exactly one of family, command and fn is set.  argv[0] of fn is the name of the command; the result is its exit code. */
struct command_entry {
	const char *name;
	const struct command_family *family;
	const struct command_info   *command;
	const struct command_info   *older;     /* its form in the 2.x API, where the first argument is no option; NULL: none */
	int       (*fn)(int argc, char **argv);
	const char *help;       /* of fn; a table has its own summary */
	bool        short_for;  /* another name of a family */
};
extern const struct command_entry command_entries[];
extern const size_t command_entry_count;

const struct command_entry *command_find(const char *name);     /* NULL: there is none */
/* The purpose of the command, in a few words. */
const char *command_summary(const struct command_entry *entry);

extern const struct command_family ccradm_family, cldevice_family, cldevicegroup_family, clinterconnect_family, clnode_family, clquorum_family,
	clreslogicalhostname_family, clresource_family, clresourcegroup_family, clresourcetype_family, clressharedaddress_family, cluster_family;
extern const struct command_info clinfo_command, scinstall_command, clsetup_command, scconf_command, scconf_hads_command, hareg_command,
	haget_command, hactl_command, haswitch_command, hastat_command, scadmin_command, pnmptor_command, pnmrtop_command, pnmset_command,
	pnmstat_command, scdidadm_command, scdpm_command, scgdevs_command, scds_syslog_command, scdsbuilder_command, scdsconfig_command,
	scdscreate_command, scha_cluster_get_command, scha_control_command, scha_resource_get_command,
	scha_resource_setstatus_command, scha_resourcegroup_get_command, scha_resourcetype_get_command, scrgadm_command,
	scsetup_command, scshutdown_command, scstat_command, scswitch_command, scversions_command;

int cmd_halockrun(int argc, char **argv);
int cmd_hatimerun(int argc, char **argv);
int cmd_pmfadm(int argc, char **argv);

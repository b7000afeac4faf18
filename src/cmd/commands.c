/* The table of all commands. */
#include "base/macros.h"
#include "cmd/cmd.h"
#include "cmd/common/options.h"

#define FAMILY(word)      { #word, .family = &word##_family }
#define SHORT(name, word) { name, .family = &word##_family, .short_for = true }
#define COMMAND(word)     { #word, .command = &word##_command }
#define OWN(word, text)   { #word, .fn = cmd_##word, .help = (text) }

const struct command_entry command_entries[] = {
	FAMILY(ccradm),
	SHORT("cldev", cldevice),
	FAMILY(cldevice),
	FAMILY(cldevicegroup),
	SHORT("cldg", cldevicegroup),
	FAMILY(clinterconnect),
	SHORT("clintr", clinterconnect),
	COMMAND(clinfo),
	SHORT("cln", clnode),
	FAMILY(clnode),
	SHORT("clq", clquorum),
	FAMILY(clquorum),
	FAMILY(clreslogicalhostname),
	FAMILY(clresource),
	FAMILY(clresourcegroup),
	FAMILY(clresourcetype),
	FAMILY(clressharedaddress),
	SHORT("clrg", clresourcegroup),
	SHORT("clrs", clresource),
	SHORT("clrslh", clreslogicalhostname),
	SHORT("clrssa", clressharedaddress),
	SHORT("clrt", clresourcetype),
	COMMAND(clsetup),
	FAMILY(cluster),
	COMMAND(hactl),
	COMMAND(haget),
	OWN(halockrun, "run a program while holding a file lock"),
	COMMAND(hareg),
	COMMAND(hastat),
	COMMAND(haswitch),
	OWN(hatimerun, "run a program under a time limit"),
	OWN(pmfadm, "start, stop and query monitored processes"),
	COMMAND(pnmptor),
	COMMAND(pnmrtop),
	COMMAND(pnmset),
	COMMAND(pnmstat),
	COMMAND(scadmin),
	{ "scconf", .command = &scconf_command, .older = &scconf_hads_command },
	COMMAND(scdidadm),
	COMMAND(scdpm),
	COMMAND(scds_syslog),
	COMMAND(scdsbuilder),
	COMMAND(scdsconfig),
	COMMAND(scdscreate),
	COMMAND(scgdevs),
	COMMAND(scha_cluster_get),
	COMMAND(scha_control),
	COMMAND(scha_resource_get),
	COMMAND(scha_resource_setstatus),
	COMMAND(scha_resourcegroup_get),
	COMMAND(scha_resourcetype_get),
	COMMAND(scinstall),
	COMMAND(scrgadm),
	COMMAND(scsetup),
	COMMAND(scshutdown),
	COMMAND(scstat),
	COMMAND(scswitch),
	COMMAND(scversions),
};
const size_t command_entry_count = ARRAY_SIZE(command_entries);

const struct command_entry *command_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(command_entries); i++)
		if (streq(command_entries[i].name, name))
			return &command_entries[i];
	return NULL;
}

const char *command_summary(const struct command_entry *entry)
{
	if (entry->family)
		return entry->family->summary;
	return entry->command ? entry->command->summary : entry->help;
}

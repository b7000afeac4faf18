/* clresource, clreslogicalhostname and clressharedaddress: resources.  Each subcommand has its own table; macros hold the rows that the families
 * share. */
#include "cmd/groups/clrs.h"

#include "cmd/cmd.h"
#include "cmd/config/xml.h"

#define VERBOSE  { 'v', "verbose", NULL, "print more details" }
#define JSON     { OPT_JSON, "json", NULL, "print as JSON" }
#define GROUP    { 'g', "resourcegroup", "RG[,..]", "only resources of these groups" }
#define TYPE     { 't', "type", "TYPE[,..]", "only resources of these types" }
#define STATE    { 's', "state", "STATE[,..]", "only resources in one of these states" }
#define ON       { 'n', "node", "NODE[,..]", "only resources of groups with one of these nodes in the Nodelist; status: only these nodes" }
#define PROPERTY { 'p', "property", "NAME=VALUE", "a property; NAME{NODE}: for one node; += and -= change a list", true }
#define INPUT    { 'i', "input", "FILE", "configuration as XML" }
#define SINGLE   { 'n', "node", "NODE[,..]", "on these nodes only" }
#define ANY      .operands = { "resource", 0, OPERANDS_MANY, .all = true }
#define SOME     .operands = { "resource", 1, OPERANDS_MANY, .all = true }
#define ONE      .operands = { "resource", 1, 1 }

/* ---- what all have ---- */

static const struct option_info list_options[] = { GROUP, TYPE, STATE, ON, VERBOSE, JSON };
static const struct form list_forms[] = {
	{ "", "gtsnv2", NULL, PRIVILEGE_NONE, "list resources", clrs_list, ANY },
};
static const struct form status_forms[] = {
	{ "", "gtsnv2", NULL, PRIVILEGE_NONE, "show the state of resources with their messages", clrs_status, ANY },
};
static const struct option_info show_options[] = {
	GROUP, TYPE, ON, { 'p', "property", "NAME[,..]", "only these properties" }, VERBOSE, JSON,
};
static const struct form show_forms[] = {
	{ "", "gtnpv2", NULL, PRIVILEGE_NONE, "show the configuration of resources; with -v all properties", clrs_show, ANY },
};
static const struct option_info props_options[] = {
	{ 'l', "listtype", "KIND", "extension (the default), standard or all" },
	{ 'p', "property", "NAME", "only this property", true },
	{ 'x', "extension-property", "NAME", "only this extension property", true },
	{ 'y', "standard-property", "NAME", "only this standard property", true },
	{ 'v', "verbose", NULL, "with a description" }, JSON,
};
static const struct form props_forms[] = {
	{ "", "lpxyv2", NULL, PRIVILEGE_NONE, "list the properties of resources", clrs_list_props, ANY },
};
static const struct option_info delete_options[] = {
	{ 'F', "force", NULL, "even if they are enabled, or others depend on them" }, VERBOSE, DRY_RUN,
};
static const struct form delete_forms[] = {
	{ "", "v72", NULL, PRIVILEGE_CHANGE, "delete resources that are disabled", clrs_delete, SOME, .as_one = true },
	{ "F", "v72", NULL, PRIVILEGE_CHANGE, "delete resources by force", clrs_delete_forced, SOME },
};
static const struct option_info clear_options[] = {
	{ 'f', "flag", "FLAG", "STOP_FAILED (the default)" },
	{ 'n', "node", "NODE[,..]", "on these nodes (default: all where it is set)" }, VERBOSE, DRY_RUN,
};
static const struct form clear_forms[] = {
	{ "", "fnv72", NULL, PRIVILEGE_CHANGE, "clear STOP_FAILED after you have killed the leftover processes", clrs_clear, SOME },
};
static const struct option_info monitor_options[] = { GROUP, TYPE, SINGLE, VERBOSE };
static const struct form monitor_forms[] = {
	{ "", "gtv", NULL, PRIVILEGE_CHANGE, "monitor resources", clrs_monitor, SOME, .as_one = true },
	{ "n", "gtv", NULL, PRIVILEGE_CHANGE, "monitor resources on single nodes", clrs_monitor, SOME, .as_one = true },
};
static const struct form unmonitor_forms[] = {
	{ "", "gtv", NULL, PRIVILEGE_CHANGE, "do not monitor resources", clrs_unmonitor, SOME, .as_one = true },
	{ "n", "gtv", NULL, PRIVILEGE_CHANGE, "do not monitor resources on single nodes", clrs_unmonitor, SOME, .as_one = true },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
#define COMMON_ROWS(family) \
	XML_EXPORT(family, "resource"), \
	{ family " delete",     "delete resources",               ROWS(delete_options, delete_forms) }, \
	{ family " list",       "list resources",         ROWS(list_options, list_forms) }, \
	{ family " list-props", "list the properties of resources",    ROWS(props_options, props_forms) }, \
	{ family " monitor",    "monitor resources",              ROWS(monitor_options, monitor_forms), .manager = MANAGER_ANY }, \
	{ family " show",       "show the configuration of resources", ROWS(show_options, show_forms) }, \
	{ family " status",     "show the state of resources",         ROWS(list_options, status_forms) }, \
	{ family " unmonitor",  "do not monitor resources",       ROWS(monitor_options, unmonitor_forms), .manager = MANAGER_ANY }

/* ---- clresource ---- */

static const struct option_info create_options[] = {
	{ 'g', "resourcegroup", "RG", "its group" },
	{ 't', "type", "TYPE", "its type" },
	{ 'd', "disable", NULL, "disabled at first" },
	PROPERTY,
	{ 'x', "extension-property", "NAME=VALUE", "an extension property", true },
	{ 'y', "standard-property", "NAME=VALUE", "a standard property", true },
	INPUT, { 'a', "automatic", NULL, "with -i: also create the objects that the resource needs" }, VERBOSE,
};
static const struct form create_forms[] = {
	{ "gt", "dpxyv", NULL, PRIVILEGE_CHANGE, "create a resource, enabled and monitored", clrs_create, ONE },
	{ "i", "gtdpxyv", NULL, PRIVILEGE_CHANGE, "create resources from a file", xml_input, ANY, .as_one = true },
	{ "ia", "gtdpxyv", NULL, PRIVILEGE_CHANGE, "create resources and the objects they need from a file", xml_input_needed, ANY, .as_one = true },
};
#define SET_OPTIONS PROPERTY, { 'x', "extension-property", "NAME=VALUE", "an extension property", true }, \
	{ 'y', "standard-property", "NAME=VALUE", "a standard property", true }
static const struct option_info set_options[] = {
	SET_OPTIONS, { '6', "running", NULL, "change commands, ports, user, directory or variables of a shipped type while it is enabled" },
	VERBOSE,
};
static const struct form set_forms[] = {
	{ "", "pxy6v", "pxy", PRIVILEGE_CHANGE, "change the properties of resources", clrs_set, SOME, .as_one = true },
};
#define SUSPENDED { 'u', "suspended", NULL, "with +: also resources of groups whose recovery is suspended" }
static const struct option_info enable_options[] = {
	{ 'r', "recursive", NULL, "also what they need" }, GROUP, TYPE, SUSPENDED, SINGLE, VERBOSE, DRY_RUN,
};
static const struct option_info disable_options[] = {
	{ 'r', "recursive", NULL, "also the resources that depend on them" }, GROUP, TYPE, SUSPENDED, SINGLE, VERBOSE, DRY_RUN,
};
static const struct form enable_forms[] = {
	{ "", "rgtuv72", NULL, PRIVILEGE_CHANGE, "enable resources", clrs_enable, SOME, .as_one = true },
	{ "n", "rgtuv72", NULL, PRIVILEGE_CHANGE, "enable resources on single nodes", clrs_enable, SOME, .as_one = true },
};
static const struct form disable_forms[] = {
	{ "", "rgtuv72", NULL, PRIVILEGE_CHANGE, "disable resources", clrs_disable, SOME, .as_one = true },
	{ "n", "rgtuv72", NULL, PRIVILEGE_CHANGE, "disable resources on single nodes", clrs_disable, SOME, .as_one = true },
};
static const struct option_info loss_options[] = { { 'y', "yes", NULL, "do not ask" } };
static const struct form loss_forms[] = {
	{ "", "y", NULL, PRIVILEGE_CHANGE, "let an election or a bound group go on without absent nodes; data may be lost", clrs_accept_loss, ONE },
};
static const struct command_info clrs_commands[] = {
	{ "clresource accept-loss", "go on with a node that may lack data", ROWS(loss_options, loss_forms) },
	{ "clresource clear",   "clear STOP_FAILED",    ROWS(clear_options, clear_forms), .manager = MANAGER_ANY },
	{ "clresource create",  "make a resource",      ROWS(create_options, create_forms) },
	{ "clresource disable", "disable resources",    ROWS(disable_options, disable_forms), .manager = MANAGER_ANY },
	{ "clresource enable",  "enable resources",     ROWS(enable_options, enable_forms), .manager = MANAGER_ANY },
	{ "clresource set",     "change the properties of resources", ROWS(set_options, set_forms) },
	COMMON_ROWS("clresource"),
};
const struct command_family clresource_family = {
	"clresource", "resources", clrs_commands, ARRAY_SIZE(clrs_commands), NULL, 0,
};

/* ---- clreslogicalhostname ---- */

#define ADDRESS_OPTIONS(host) \
	{ 'g', "resourcegroup", "RG", "its group" }, \
	{ 'h', host, "HOST[,..]", "host names or addresses (default: the name of the resource)" }, \
	{ 'N', "netiflist", "NETIF@NODE[,..]", "group or adapter of each node" }, \
	{ 'd', "disable", NULL, "disabled at first" }, PROPERTY, INPUT
static const struct option_info lh_create_options[] = { ADDRESS_OPTIONS("logicalhost"), VERBOSE };
static const struct form lh_create_forms[] = {
	{ "g", "hNdpv", NULL, PRIVILEGE_CHANGE, "create a logical hostname: addresses that move with their group", clrs_create_address, ONE },
	{ "i", "ghNdpv", NULL, PRIVILEGE_CHANGE, "create logical hostnames from a file", xml_input, ANY, .as_one = true },
};
static const struct option_info address_set_options[] = { PROPERTY, INPUT, VERBOSE };
static const struct form address_set_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "change the properties of resources", clrs_set, SOME, .as_one = true },
	{ "i", "pv", NULL, PRIVILEGE_CHANGE, "change resources from a file", xml_input, ANY, .as_one = true },
};
static const struct option_info address_enable_options[] = { { 'R', "recursive", NULL, "also what they need" }, GROUP, SINGLE, VERBOSE, DRY_RUN };
static const struct option_info address_disable_options[] = { { 'R', "recursive", NULL, "also the resources that depend on them" }, GROUP, SINGLE,
							      VERBOSE, DRY_RUN };
static const struct form address_enable_forms[] = {
	{ "", "Rgv72", NULL, PRIVILEGE_CHANGE, "enable resources", clrs_enable, SOME, .as_one = true },
	{ "n", "Rgv72", NULL, PRIVILEGE_CHANGE, "enable resources on single nodes", clrs_enable, SOME, .as_one = true },
};
static const struct form address_disable_forms[] = {
	{ "", "Rgv72", NULL, PRIVILEGE_CHANGE, "disable resources", clrs_disable, SOME, .as_one = true },
	{ "n", "Rgv72", NULL, PRIVILEGE_CHANGE, "disable resources on single nodes", clrs_disable, SOME, .as_one = true },
};

#define ADDRESS_ROWS(family, create_options, create_forms) \
	{ family " create",  "make a resource",      ROWS(create_options, create_forms) }, \
	{ family " disable", "disable resources",    ROWS(address_disable_options, address_disable_forms), .manager = MANAGER_ANY }, \
	{ family " enable",  "enable resources",     ROWS(address_enable_options, address_enable_forms), .manager = MANAGER_ANY }, \
	{ family " reset",   "clear STOP_FAILED",    ROWS(clear_options, clear_forms), .manager = MANAGER_ANY }, \
	{ family " set",     "change the properties of resources", ROWS(address_set_options, address_set_forms) }, \
	COMMON_ROWS(family)
static const struct command_info clrslh_commands[] = {
	ADDRESS_ROWS("clreslogicalhostname", lh_create_options, lh_create_forms),
};
const struct command_family clreslogicalhostname_family = {
	"clreslogicalhostname", "manage logical hostnames: addresses that move with their group", clrslh_commands, ARRAY_SIZE(clrslh_commands),
	NULL, 0,
};

/* ---- clressharedaddress ---- */

static const struct option_info sa_create_options[] = {
	ADDRESS_OPTIONS("sharedhost"), { 'X', "auxnode", "NODE[,..]", "nodes that use the address only as a source address" }, VERBOSE,
};
static const struct form sa_create_forms[] = {
	{ "g", "hNXdpv", NULL, PRIVILEGE_CHANGE, "create a shared address", clrs_create_address, ONE },
	{ "i", "ghNXdpv", NULL, PRIVILEGE_CHANGE, "create shared addresses from a file", xml_input, ANY, .as_one = true },
};
static const struct command_info clrssa_commands[] = {
	ADDRESS_ROWS("clressharedaddress", sa_create_options, sa_create_forms),
};
const struct command_family clressharedaddress_family = {
	"clressharedaddress", "manage shared addresses of scalable services", clrssa_commands, ARRAY_SIZE(clrssa_commands),
	NULL, 0,
};

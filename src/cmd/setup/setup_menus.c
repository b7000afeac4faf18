/* The menus of clsetup.  An entry is a row: its title, its help, the first words of its command, and a step for each question. */
#include "cmd/setup/setup.h"

#define MENU(title, entries) { title, entries, ARRAY_SIZE(entries) }
#define SUBMENU(title, help, name) { title, help, .menu = &(name) }
#define LATER(title, help, why)    { title, help, .later = why }
#define RUN(title, help, command, ...)  { title, help, NULL, NULL, command, { __VA_ARGS__ }, false }
#define SHOW(title, help, command)      { title, help, NULL, NULL, command, { { SETUP_NONE } }, true }

#define GROUPS     { SETUP_GROUP, NULL, "Resource groups", .many = true }
#define RESOURCES  { SETUP_RESOURCE, NULL, "Which resources", .many = true }
#define PROPERTIES(help_) { SETUP_PROPERTY, "-p", "Property NAME=VALUE", NULL, NULL, help_, .optional = true, .repeat = true }
#define NEEDED_PROPERTY(help_) { SETUP_PROPERTY, "-p", "Property NAME=VALUE", NULL, NULL, help_ }
#define PORTS      { SETUP_NODE, "-n", "Nodes connected to it (empty: all nodes)", .many = true, .optional = true }

/* ---- 1: quorum ---- */

#define DEVICE_NAME { SETUP_DEVICE, NULL, "Name of the quorum device", .fresh = true }
static const struct setup_entry add_device_entries[] = {
	RUN("Shared disk", "A disk or LUN that is connected to at least two nodes.", "clquorum add",
	    { SETUP_CHOICE, "-t", "Type of the device", NULL, "shared_disk,scsi3",
	      "shared_disk stores the votes in blocks of the disk; scsi3 uses SCSI-3 persistent reservations." },
	    { SETUP_WORDS, "-p", "Path of the disk, the same on all nodes", "path=", NULL, "/dev/disk/by-id/..." },
	    PORTS, DEVICE_NAME),
	RUN("Disk over iSCSI", "A LUN that the cluster software accesses by iSCSI, without a device of the kernel.", "clquorum add -t iscsi",
	    { SETUP_WORDS, "-p", "Address of the portal", "portal=", NULL, "An address, or ADDRESS:PORT." },
	    { SETUP_WORDS, "-p", "Name of the target", "target=", NULL, "iqn...." },
	    { SETUP_NUMBER, "-p", "Which LUN", "lun=", .optional = true }, PORTS, DEVICE_NAME),
	RUN("Quorum server", "A machine outside the cluster that runs scqsd.", "clquorum add -t quorum_server",
	    { SETUP_WORDS, "-p", "Address of the quorum server", "qshost=" },
	    { SETUP_NUMBER, "-p", "Port (empty: the default port)", "port=", .optional = true },
	    { SETUP_WORDS, "-p", "File with the secret shared with the server", "secret_file=", NULL,
	      "Its path, the same on all nodes. Without a file the connection uses no secret.", .optional = true }, DEVICE_NAME),
};
const struct setup_menu setup_add_device = MENU("Add a Quorum Device", add_device_entries);

const struct setup_entry setup_end_installmode =
	RUN("End install mode", "All nodes and quorum devices get their default votes.", "cluster set -p installmode=disabled");

static const struct setup_entry quorum_entries[] = {
	SUBMENU("Add a quorum device", "A disk or server with votes, so that a part of the cluster can continue after a failure.", setup_add_device),
	RUN("Remove a quorum device", "Its votes and its configuration are removed.", "clquorum remove",
	    { SETUP_DEVICE, NULL, "Quorum devices", .many = true }),
	RUN("Put a quorum device or a node into maintenance", "It has no vote until the maintenance ends. A node must be down.",
	    "clquorum disable", { SETUP_VOTER, NULL, "Quorum device or node", .many = true }),
	RUN("End the maintenance of a quorum device or a node", "It gets its default votes back.", "clquorum enable",
	    { SETUP_VOTER, NULL, "Quorum device or node", .many = true }),
	RUN("Reset all votes", "All nodes and devices get their default votes; no maintenance is left.", "clquorum reset"),
	RUN("End install mode", "All nodes and quorum devices get their default votes.", "cluster set -p installmode=disabled"),
	SHOW("Show the votes", "The votes needed, present and possible.", "clquorum status"),
};
static const struct setup_menu quorum = MENU("Quorum Menu", quorum_entries);

/* ---- 2: resource groups ---- */

#define GROUP_NAME { SETUP_GROUP, NULL, "Name of the resource group", .fresh = true }
#define GROUP_NODES { SETUP_NODE, "-n", "Nodes, in order of preference (empty: all nodes)", .many = true, .optional = true }
#define GROUP_PROPERTIES PROPERTIES("For example Failback=TRUE or RG_affinities=++db-rg; see rg_properties(5).")
static const struct setup_entry create_group_entries[] = {
	RUN("Failover group", "A group that is online on one node at a time.", "clresourcegroup create", GROUP_NAME, GROUP_NODES,
	    GROUP_PROPERTIES),
	RUN("Scalable group", "A group that is online on all its nodes.", "clresourcegroup create -S", GROUP_NAME, GROUP_NODES,
	    GROUP_PROPERTIES),
};
static const struct setup_menu create_group = MENU("Create a Resource Group", create_group_entries);

static const struct setup_entry switch_entries[] = {
	RUN("Bring groups online", "Manages the groups, enables all resources and monitors, and starts them on their preferred nodes.",
	    "clresourcegroup online -e -m -M", GROUPS),
	RUN("Switch groups to nodes", "The groups are online on exactly these nodes.", "clresourcegroup switch", GROUPS,
	    { SETUP_NODE, "-n", "To which nodes", .many = true }),
	RUN("Take groups offline", "On all nodes. They stay offline until you bring them online.", "clresourcegroup offline", GROUPS),
	RUN("Restart groups", "The groups stop and start on the nodes where they are online.", "clresourcegroup restart", GROUPS),
	RUN("Move groups to their preferred nodes", "As Failback would.", "clresourcegroup remaster", GROUPS),
	RUN("Evacuate a node", "All its groups move to other nodes.", "clnode evacuate", { SETUP_NODE, NULL, "Which node" }),
	RUN("Manage groups", "The cluster controls the groups.", "clresourcegroup manage", GROUPS),
	RUN("Unmanage groups", "The groups must be offline, with all resources disabled.", "clresourcegroup unmanage", GROUPS),
};
static const struct setup_menu switching = MENU("Online, Offline, Switchover", switch_entries);

#define RECURSIVE(what) { SETUP_FLAG, "-r", what }
static const struct setup_entry enable_entries[] = {
	RUN("Enable resources", "They are started where their group is online.", "clresource enable", RESOURCES,
	    RECURSIVE("Also resources they depend on")),
	RUN("Disable resources", "They are stopped.", "clresource disable", RESOURCES, RECURSIVE("Also resources that depend on them")),
	RUN("Enable monitors", "Their fault monitors are started.", "clresource monitor", RESOURCES),
	RUN("Disable monitors", "Their fault monitors stop; the resources keep running.", "clresource unmonitor", RESOURCES),
};
static const struct setup_menu enabling = MENU("Enable and Disable Resources", enable_entries);

static const struct setup_entry change_entries[] = {
	RUN("Properties of groups", "See rg_properties(5).", "clresourcegroup set", GROUPS, NEEDED_PROPERTY("NAME+=VALUE and "
	    "NAME-=VALUE change a list."), GROUP_PROPERTIES),
	RUN("Properties of resources", "See r_properties(5); clresource list-props -v lists those of a resource.", "clresource set",
	    RESOURCES, NEEDED_PROPERTY("NAME+=VALUE and NAME-=VALUE change a list; NAME{NODE}=VALUE sets the value of one node."), PROPERTIES(NULL)),
	RUN("Add nodes to the Nodelist of groups", "At its end.", "clresourcegroup add-node", GROUPS,
	    { SETUP_NODE, "-n", "Which nodes", .many = true }),
	RUN("Remove nodes from the Nodelist of groups", "The groups do not run on these nodes any more.", "clresourcegroup remove-node", GROUPS,
	    { SETUP_NODE, "-n", "Which nodes", .many = true }),
};
static const struct setup_menu changing = MENU("Change Properties", change_entries);

static const struct setup_entry remove_entries[] = {
	RUN("Remove resources", "The resources must be disabled.", "clresource delete", RESOURCES,
	    { SETUP_FLAG, "-F", "Even if they are enabled, or others depend on them" }),
	RUN("Remove groups", "The groups must be offline and empty.", "clresourcegroup delete", GROUPS,
	    { SETUP_FLAG, "-F", "Also delete their resources" }),
	RUN("Unregister a resource type", "No resource may use it.", "clresourcetype unregister", { SETUP_TYPE, NULL, "Which type" }),
};
static const struct setup_menu removing = MENU("Remove", remove_entries);

static const struct setup_entry recovery_entries[] = {
	RUN("Suspend the automatic recovery of groups", "The groups do not start or move automatically until you resume them.",
	    "clresourcegroup suspend", GROUPS),
	RUN("Resume the automatic recovery of groups", "The cluster restarts and moves them automatically again.", "clresourcegroup resume", GROUPS),
	RUN("Quiesce groups", "Running methods finish, and no new ones start.", "clresourcegroup quiesce", GROUPS,
	    { SETUP_FLAG, "-k", "Kill running methods" }),
};
static const struct setup_menu recovery = MENU("Suspend and Resume", recovery_entries);

static const struct setup_entry group_entries[] = {
	SUBMENU("Create a resource group", "A failover or a scalable group, empty and unmanaged.", create_group),
	RUN("Add a logical host", "An address that moves with its group.", "clreslogicalhostname create",
	    { SETUP_GROUP, "-g", "Resource group" },
	    { SETUP_WORDS, "-h", "Host names or addresses", NULL, NULL, "All nodes must be able to resolve the names.", .many = true },
	    { SETUP_WORDS, "-N", "Adapters, each ADAPTER@NODE", NULL, NULL, "Empty: the adapters in the same subnet.", .many = true,
	      .optional = true },
	    { SETUP_RESOURCE, NULL, "Name of the resource", .fresh = true }),
	RUN("Add a shared address", "An address for the clients of scalable services.", "clressharedaddress create",
	    { SETUP_GROUP, "-g", "Resource group" },
	    { SETUP_WORDS, "-h", "Host names or addresses", NULL, NULL, "All nodes must be able to resolve the names.", .many = true },
	    { SETUP_NODE, "-X", "Nodes that run services but never have the address", .many = true, .optional = true },
	    { SETUP_RESOURCE, NULL, "Name of the resource", .fresh = true }),
	RUN("Register a resource type", "Needed before the first resource of the type. The name determines the registration file.",
	    "clresourcetype register",
	    { SETUP_WORDS, NULL, "Name of the type", NULL, NULL, "Such as SUNW.gds." },
	    { SETUP_WORDS, "-f", "Path of the registration file (empty: default location)", .optional = true }),
	RUN("Add a data service resource", "The resource is enabled and monitored immediately.", "clresource create",
	    { SETUP_GROUP, "-g", "Resource group" }, { SETUP_TYPE, "-t", "Which resource type" },
	    { SETUP_RESOURCE, NULL, "Name of the resource", .fresh = true },
	    PROPERTIES("For example Start_command=/opt/web/run, Port_list=80/tcp or Resource_dependencies=web-ip."),
	    { SETUP_FLAG, "-d", "Disabled at first" }),
	SUBMENU("Bring groups online or offline, or switch them", "Where groups run.", switching),
	SUBMENU("Enable or disable resources", "And their fault monitors.", enabling),
	RUN("Clear STOP_FAILED", "First kill the leftover processes of the resource by hand.", "clresource clear -f STOP_FAILED",
	    { SETUP_STOP_FAILED, NULL, "Which resources", .many = true }),
	SUBMENU("Change properties of groups and resources", "And the Nodelist of groups.", changing),
	SUBMENU("Remove groups, resources, types", "From the configuration.", removing),
	SUBMENU("Suspend or resume recovery", "Of groups.", recovery),
	RUN("Explain why a group is where it is", "And why not on other nodes, and what it waits for.", "clresourcegroup explain", GROUPS),
	SHOW("Show the state of groups", "On each node.", "clresourcegroup status"),
	SHOW("Show the state of resources", "On each node.", "clresource status"),
	RUN("Add a complete scalable service", "Its groups, its address, and a program that runs on several nodes at once.",
	    "cluster service add --scalable",
	    { SETUP_WORDS, "--address", "Host name for the clients" }, { SETUP_WORDS, "--port", "Ports, such as 80 or 53/udp", .many = true },
	    { SETUP_TEXT, "--run", "Shell command that starts the program" },
	    { SETUP_NODE, "-n", "Nodes (empty: all nodes)", .many = true, .optional = true },
	    { SETUP_RESOURCE, NULL, "Name of the service", .fresh = true }),
};
static const struct setup_menu groups = MENU("Resource Group Menu", group_entries);

/* ---- 3 to 5 ---- */

#define PRIVATE_NETWORK { SETUP_WORDS, NULL, "Private network: switch1, switch2 ..." }
static const struct setup_entry interconnect_entries[] = {
	RUN("Add a cable", "An adapter of a node joins a private network.", "clinterconnect add",
	    { SETUP_TEXT, NULL, "Cable", NULL, NULL, "Such as node1:eth2,switch2. The adapter needs an address." }),
	RUN("Remove an adapter", "From the interconnect.", "clinterconnect remove",
	    { SETUP_TEXT, NULL, "Adapter", NULL, NULL, "Such as node1:eth2." }),
	RUN("Disable a private network", "For a repair. The nodes use the others.", "clinterconnect disable", PRIVATE_NETWORK),
	RUN("Enable a private network", "After a repair.", "clinterconnect enable", PRIVATE_NETWORK),
	SHOW("Show the cables", "And whether they are enabled.", "clinterconnect show"),
	SHOW("Show the paths between the nodes", "And whether they are online.", "cluster status -t intr"),
};
static const struct setup_menu interconnect = MENU("Cluster Interconnect Menu", interconnect_entries);

#define FENCING { SETUP_CHOICE, "-p", "Fencing", "default_fencing=", "global,prefer3,scsi3,pathcount,nofencing,nofencing-noscrub,scsi2", \
		  "global: use the property global_fencing of the cluster." }
static const struct setup_entry device_entries[] = {
	RUN("Add a fenced disk", "A shared data disk. Nodes that leave the cluster cannot write to it.", "cldevice add -t scsi3",
	    { SETUP_WORDS, "-p", "Path of the disk, the same on all nodes", "path=", NULL, "/dev/disk/by-id/..." }, FENCING,
	    { SETUP_DISK, NULL, "Name of the disk", .fresh = true }),
	RUN("Remove a fenced disk", "Its keys are removed.", "cldevice remove", { SETUP_DISK, NULL, "Which disk" }),
	RUN("Change how a disk is fenced", "See cldevice(1m).", "cldevice set", { SETUP_DISK, NULL, "Which disk" }, FENCING),
	SHOW("Show the fenced disks", "And the paths from the nodes.", "cldevice status"),
	LATER("Register, change or remove a device group", "Disks that move with a primary node.", "this menu; use cldevicegroup"),
	LATER("Add or remove a volume", "Of a device group.", "this menu; use lvcreate or lvremove on the primary"),
};
static const struct setup_menu devices = MENU("Device Groups and Volumes Menu", device_entries);

static const struct setup_entry private_entries[] = {
	RUN("Change the private host name of a node", "The host name of the node on the interconnect.", "clnode set",
	    { SETUP_NODE, NULL, "Which node" },
	    { SETUP_WORDS, "-p", "Private host name", "privatehostname=" }),
};
static const struct setup_menu private_names = MENU("Private Hostname Menu", private_entries);

/* ---- 6, 7 ---- */

#define LIMIT_NAME { SETUP_NAME, "-p", "Name of the load limit", "limitname=" }
#define LIMIT_NODES { SETUP_NODE, NULL, "Of which nodes", .many = true }
static const struct setup_entry node_entries[] = {
	RUN("Add a node to the configuration", "Then it prints the steps on the new machine. All present nodes must be members.", "clnode add",
	    { SETUP_NODE, NULL, "Name of the new node", .fresh = true },
	    { SETUP_WORDS, "-e", "Addresses on the interconnect, each ADDRESS or ADAPTER=ADDRESS", .many = true,
	      .help = "The same number of addresses as the other nodes." },
	    { SETUP_NUMBER, "--id", "Node id (empty: the lowest free one)", .optional = true }),
	RUN("Remove nodes from the configuration", "The nodes must be down, and in no Nodelist.", "clnode remove",
	    { SETUP_NODE, NULL, "Which nodes", .many = true }),
	RUN("Evacuate a node", "All its groups move to other nodes, for example before a shutdown.", "clnode evacuate",
	    { SETUP_NODE, NULL, "Which node" }),
	RUN("Let a quarantined node join again", "Run this on the node itself.", "clnode unquarantine", { SETUP_NODE, NULL, "Which node" }),
	RUN("Create a load limit of nodes", "The Load_factors of groups count against it.", "clnode create-loadlimit", LIMIT_NAME,
	    { SETUP_NUMBER, "-p", "Soft limit", "softlimit=", .optional = true },
	    { SETUP_NUMBER, "-p", "Hard limit", "hardlimit=", .optional = true },
	    LIMIT_NODES),
	RUN("Delete a load limit of nodes", "The load of groups is not limited by it any more.", "clnode delete-loadlimit", LIMIT_NAME, LIMIT_NODES),
	SHOW("Show the nodes", "And whether they are members.", "clnode status"),
};
static const struct setup_menu nodes = MENU("New Nodes Menu", node_entries);

static const struct setup_entry other_entries[] = {
	RUN("Change the name of the cluster", "Nothing else changes.", "cluster rename", { SETUP_NAME, "-c", "New name" }),
	RUN("Change properties of the cluster", "See cluster(1m).", "cluster set",
	    NEEDED_PROPERTY("For example takeover_time=640, global_fencing=prefer3, fencing_policy=lease, quarantine_deaths=5."), PROPERTIES(NULL)),
	RUN("Change the private network", "The addresses of the private host names.", "cluster set-netprops",
	    { SETUP_WORDS, "-p", "Address of the network, such as 10.77.0.0", "private_netaddr=" }),
	LATER("Configure the authentication of new nodes", "The list of machines that may join.", "this menu; use scconf -a -T node=NAME"),
	SHOW("Show the configuration of the cluster", "Its properties.", "cluster show -t global"),
	SHOW("Show the state of the cluster on one screen", "Nodes, votes, groups.", "cluster status --short"),
};
static const struct setup_menu other = MENU("Other Cluster Properties Menu", other_entries);

static const struct setup_entry main_entries[] = {
	SUBMENU("Quorum", "Quorum devices, votes, install mode.", quorum),
	SUBMENU("Resource groups", "Groups, logical hosts, data services.", groups),
	SUBMENU("Cluster interconnect", "The paths between the nodes.", interconnect),
	SUBMENU("Device groups and volumes", "Fenced disks.", devices),
	SUBMENU("Private hostnames", "Host names of the nodes on the interconnect.", private_names),
	SUBMENU("New nodes", "Add and remove nodes; load limits.", nodes),
	SUBMENU("Other cluster properties", "The name and the properties of the cluster.", other),
};
const struct setup_menu setup_main = MENU("Main Menu", main_entries);

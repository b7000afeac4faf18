clsetup(1m)

# NAME

clsetup, scsetup - set up and change the cluster by menus

# SYNOPSIS

@synopsis clsetup@
@synopsis scsetup@
# DESCRIPTION

This command shows text menus. They work on a terminal and over a pipe. A menu entry asks for the arguments of a command, and checks each answer against
the configuration of the cluster. Then it shows the command line, and runs it after you confirm. *scsetup* runs the same commands as *clsetup*. Use it on
a node where the cluster software runs. To change the cluster, you must be root or a member of the group cluster-admin.

[[ *Menu*
:[ *Tasks*
|  Quorum
:  Add and remove quorum devices, begin and end their maintenance; reset votes; end install mode.
|  Resource groups
:  Create, change and remove groups, logical hosts, resource types and data services; bring groups online and offline, switch, suspend and
   resume them; enable and disable resources; clear STOP\_FAILED.
|  Cluster interconnect
:  Show the paths and cables; change, enable and disable the private networks.
|  Device groups and volumes
:  Manage the fencing of data disks. The menus for device groups are not built yet; use *cldevicegroup*(1m).
|  Private hostnames
:  Change the names of nodes on the interconnect.
|  New nodes
:  Add, remove and evacuate nodes; end their quarantine; set their load limits.
|  Other cluster properties
:  Change the name and the properties of the cluster. The menu for the list of machines that may join is not built yet; use *scconf -T*.

To select from a menu, type the number of the entry. To select from a list, type a name or its number; separate several by commas or blanks. Other answers
are taken literally: no shell interprets them.

*?*
	Explains the menu, or the question.

Ctrl-C
	Stops a running command and returns to the menu; the cluster continues with a request that it has already begun. At a question it
	ends the program.

When the cluster is in install mode, clsetup first offers to add quorum devices and to end install mode.

# OPTIONS

@more -f@
The lines are quoted for a shell.
@more --deadline@
This holds for each request and for each command.
@options clsetup@
# EXAMPLES

Use the menus, and write the commands to a file:

```
clsetup -f /root/commands
```

# EXIT STATUS

0: you left the menus, even if a command had failed; its exit status was shown. 1: the log file cannot be written. 2: the command line is
wrong. 3: clusterd does not answer. 4: clusterd is not running on this node. 5: permission denied.

# SEE ALSO

*clnode*(1m), *clquorum*(1m), *clresource*(1m), *clresourcegroup*(1m), *cluster*(1m)

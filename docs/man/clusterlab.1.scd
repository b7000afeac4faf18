clusterlab(1)

# NAME

clusterlab - a cluster of simulated machines on one real machine

# SYNOPSIS

*clusterlab* [*--lab* _NAME_] _VERB_ [_ARGUMENT_ ...]

# DESCRIPTION

This command simulates machines by Linux namespaces, so that you can try and test Parhelion. Each machine has its own processes, disk, network and host
name. The nodes are node1, node2 ..., the clients client1 .... The command needs root, iproute2 and nftables. It does not change the network of
the host.

# OPTIONS

*--lab* _NAME_
	Name of the lab, if there are several. Default: the environment variable _CLUSTERLAB_, or else lab.

*-h*, *--help*
	Print the usage; after a verb, its usage.

# VERBS

## The lab

*up* [*-n* _NODES_] [*--clients* _N_] [*--boot-hook* _CMD_ | *--no-boot-hook*] [*--prefix-from* _DIR_] [*--setup* _SCRIPT_ [*--patient*]] [*--sites* _N,..._ [*--round-trip* _MS_]]
	Create a lab and boot it. *-n*, *--nodes*: 1 to 16 nodes (default 3). *--clients*: number of machines that are only on the public network
	(default 1). The boot hook is a shell command that runs in each node at every boot. Its default is
	/usr/cluster/lib/sc/node-boot, if it exists. *--prefix-from* mounts DIR/usr/cluster as /usr/cluster in the nodes.
	*--setup* runs once in each node, before its boot hook. *--sites* gives the number of nodes in each site. The sites are 1, 2 ...; each has
	subnets of its own, and so have the clients. A router joins them, with the round trip of *--round-trip*.
	*--patient* gives the cluster a takeover\_time of 2 s, for a busy or virtual host.

*down* [*--all*]
	Remove the lab with all its files and processes; with *--all*, all labs.

*status* [*--json*]
	Show the state of machines and cables. A machine is up, frozen, crashed (killed from outside), panicked (rebooted itself),
	off (shut down in order, by SIGTERM to its process 1), exited or down.

*logs* [_NODE_] [*-f*]
	Print boot.log and the logs of the cluster software. *-f*, *--follow*: continue to print new lines.

*disk* *add* _NAME_ _SIZE_ [*--kind* *scsi*|*nvme*|*virtio*] [*--nodes* _1,2_] [*--wwid* _ID_]
	Create a shared disk. With at least one option, the nodes have it in /dev and /sys/class/block, with this identity; the name may differ
	between nodes. Without options it is the file /shared/_NAME_ in all nodes.

*disk* {*list* | *remove* _NAME_ | *replace* _NAME_ [*--wwid* _ID_] | *rescan* _NAME_}
	List or remove shared disks; put an empty disk with another identity into the same slot; read the partition table again on all nodes.

*disk* {*pull* | *plug* | *hang* | *unhang*} _NODE_ _NAME_
	Let all requests of this node to the disk fail, or leave them without an answer; end that.

## Inside a node

*exec* _NODE_ _CMD_ ...
	Run a command. clusterlab exits with the exit status of the command, or with 128 + n after signal n.

*shell* _NODE_
	Start an interactive shell.

*spawn* _NODE_ _CMD_ ...
	Run a command in the background. Its output goes to /var/log/spawn.log of the node.

*ps* _NODE_, *pid* _NODE_
	*ps* lists the processes of the node. *pid* prints the process id that its process 1 has on the host.

*smalldisk* _NODE_ _DIR_ _SIZE_
	Move a directory with its contents to a small file system, to test a full disk.

## Machines

*crash* _NODE_ [*--time*]
	Cut the power; *--time* prints the instant.

*crash-site* _SITE_
	Cut the power of all nodes of a site.

*boot* _NODE_
	Power on, from the same disk; /run and /tmp are empty.

*reboot* _NODE_
	Press the reset button.

*freeze* _NODE_, *thaw* _NODE_
	Make the machine hang; let it continue.

## Cables

A _LINK_ is pub0, priv0, priv1 or all. A fault stays until *heal*, even if the node crashes.

*cut* _NODE_ _LINK_ [*--silent*]
	Unplug the cable. With *--silent* the node still sees a carrier.

*partition* _SIDES_ [*--links* _L,..._]
	Split the nodes into sides, for example '1,2|3'. The default links are priv0 and priv1.

*isolate* _SITE_
	Cut a site off from the router. Its nodes still reach each other.

*drop* _FROM_ _TO_ _LINK_ [*--off*]
	Drop all packets from one node to another; *--off* ends the fault.

*loss* _NODE_ _LINK_ _PERCENT_
	Drop frames at random; 0 ends the fault.

*mtu* _NODE_ _LINK_ _BYTES_
	Drop packets to the node that are longer than _BYTES_; 0 ends the fault.

*heal* [_NODE_ [_LINK_]]
	Remove the faults of a node or of one link; without arguments, all faults.

*heal-partition*
	End a partition.

# ENVIRONMENT

*CLUSTERLAB*
	Default of *--lab*.

*CLUSTERLAB_STAGE*
	Default of *--prefix-from*.

# FILES

_/run/clusterlab_, _/var/lib/clusterlab_
	State and disks of the labs; *down* removes them.

# EXIT STATUS

0: success. 1: an error, which is explained on standard error. 2: the command line is wrong. *exec* and *shell*: the exit status of the command.

# EXAMPLES

```
clusterlab up -n 3
clusterlab exec node1 scstat -g
clusterlab crash node1
clusterlab exec node2 cluster timeline
clusterlab boot node1
clusterlab down
```

# SEE ALSO

*cluster*(1m), *scstat*(1m)

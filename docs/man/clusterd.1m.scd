clusterd(1m)

# NAME

clusterd - the cluster daemon of a node

# SYNOPSIS

*/usr/cluster/lib/sc/clusterd* [*-n*]

# DESCRIPTION

clusterd makes this machine a member of its cluster. It agrees with the other nodes on the members, and keeps the configuration
equal on all members. It decides where resource groups run, and runs their methods by *pmfd*(1m). The administration commands, such as
*cluster*(1m), *scrgadm*(1m), *scswitch*(1m) and *scstat*(1m), connect to it.

clusterd starts after *failfastd*(1m) and pmfd, and waits up to a minute for corosync to answer. A cluster with only one node
needs no corosync. After clusterd has registered with failfastd, the node panics when clusterd dies or hangs,
because the other nodes take over its services.

After a crash, clusterd does not start again until the next boot: processes that it had started may still run. After an orderly stop it can
start again.

When the other nodes went on without a parked node, its clusterd joins again without a reboot. It has all services killed, without their stop methods,
removes the addresses, and starts again with the same process id. If a file system on a disk or a server was mounted for writing after clusterd
started, the node panics instead. For the quarantine, a rejoin counts as an orderly stop.

# STARTING WITH SYSTEMD

_parhelion.target_ starts failfastd, pmfd, corosync and clusterd in this order, and stops them in the reverse order. *cluster create*
enables it. _parhelion-corosync.service_ writes the configuration of corosync before it starts corosync; it stops the
corosync.service of the distribution. That one does not start on a node, unless the node stays out of the cluster; so *systemctl restart corosync* does nothing. systemd does not restart these daemons, because the node panics when one dies. The exception is a
clusterd that was killed before failfastd guarded it.

To boot a machine without joining the cluster, add *cluster=off* to its kernel command line, or create the file _/etc/cluster/off_.
Environment variables such as PARHELION_WATCHDOG can be set in _/etc/default/parhelion_.

# OPTIONS

*-n*, *--no-failfast*
	Do not register with failfastd. Only for tests: the node then does not panic when it must.

*--sweep*
	Remove the private addresses, their routes and tunnels, and the packet filters that the stopped cluster software has left in the kernel, and exit.
	The packages do this when they are removed.

*-h*, *--help*
	Print the usage.

# SIGNALS

TERM, INT: move the resource groups to other nodes, leave the cluster and exit. When a group cannot be moved, clusterd reports it
and keeps running. If this node is not a member yet, clusterd exits at once.

# DAMAGED FILES

A node with a damaged table or epoch file can join a running cluster, but does not help to form one. If too many nodes are damaged, no cluster
forms. Then start *all* nodes. On each damaged one, remove _/var/cluster/cmm/epoch_ and reboot. The cluster forms with the tables of the
undamaged nodes, and may lack changes that only the damaged ones had.

# ENVIRONMENT

*PARHELION_ROOT*
	A directory to use as the root of /etc, /var and /run.

*PARHELION_DEBUG*
	If set, log more.

*PARHELION_STOP_WAIT*
	If an orderly stop would cost the other nodes the quorum, clusterd first waits so many seconds for absent nodes: 0 to 1200, default 60.

*PARHELION_READY_FD*
	Number of a file descriptor, 3 or higher. The daemon writes a line to it when it is ready. For systemd it uses NOTIFY\_SOCKET
	instead.

# FILES

_/etc/cluster/nodeid_
	The id of this node, 1 to 64, written by *cluster create*.

_/etc/cluster/ccr/global_
	Directory of the configuration tables. A damaged table is renamed to NAME.damaged, and the node gets a copy from the
	other nodes when it joins. If the infrastructure table is damaged, the node uses its last corosync.conf to join.

_/var/cluster/cmm/epoch_
	The newest membership this node has seen.

_/var/cluster/cmm/starts_
	The starts since the last orderly stop. A node that crashes again and again is quarantined, see *clnode*(1m).

_/var/cluster/.self_test_, _/var/cluster/.freeze_test_
	Written every 5 seconds, to test the disk. _/etc/cluster_ has such a file if it is on another file system.

_/var/cluster/availability_, _/var/cluster/availability.until_
	The record that *cluster availability* reads; the last time at which this node knew it to be right, written every 5 seconds.

_/var/cluster/journal_
	Directory of the journal, which *cluster timeline* reads; at most four files of 8 MB.

_/var/cluster/logs/rejoin.log_
	The time and the reason of each rejoin without a reboot.

_/run/cluster/clusterd.sock_
	The socket for commands, with the interface org.parhelion.Cluster.

_/run/cluster/clusterd.sock.root_
	The same for root only, so that other users cannot delay the commands of root.

_/run/cluster/incarnation_
	Exists from the registration with failfastd until an orderly stop. While it exists, clusterd does not start.

_/usr/cluster/lib/sc/node-halt_
	The program that clusterd executes at the end of *cluster shutdown*. It switches the machine off.

Messages go to standard error and to syslog.

# USERS

Every user may read the state; commands, extension properties and the history need a role, such as the group _cluster-read_. Root and members of the group _cluster-admin_ may change the cluster. Members of the group _cluster-operate_ may
start, stop, move and suspend services, and evacuate a node. They may not change the configuration or shut down the cluster. clusterd looks up
the groups once a minute, so a new group member may have to wait that long. The history of the configuration records the user of each change. When the name
service does not answer within a second, it records the user id: _uid 1000@node1_.

# LIMITS

A node runs 128 methods at a time, and at most 96 that start something. Further methods wait. Monitor\_start waits up to half a second while
services start on its node.

Each user other than root can have 64 connections, and all these users together 512. A request can have 16 MB, or 64 KB if the user may only
read. Each user who may only read gets at most a tenth of the time of the daemon, and all of them together a third. Further requests of these
users wait. Requests also wait while a user has more than 4 MB of unread answers.

# EXAMPLES

Show the latest messages of clusterd, first with systemd, then without. Then take this node out of the cluster in order:

```
journalctl -u parhelion-clusterd -n 50
grep Cluster /var/log/syslog
systemctl stop parhelion.target
```

# EXIT STATUS

0: orderly stop. 1: clusterd could not start, or had to exit. 2: the command line is wrong.

# SEE ALSO

*cluster*(1m), *failfastd*(1m), *pmfd*(1m), *scstat*(1m)

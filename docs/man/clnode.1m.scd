clnode(1m)

# NAME

clnode, cln - manage the nodes of the cluster

# SYNOPSIS

@synopsis clnode@
# DESCRIPTION

Give a node by its name or its id. _+_ means all nodes.

@more add@
Run this command on a member of the running cluster. All other nodes must be members, too. The new node gets its vote at once, or at the end of install
mode. A group that was created without a Nodelist has all nodes, so it gets the new one, too; the command names these groups.

Without *-e* the command does everything, as *cluster create --nodes* does. Run it as root, by *sudo*(8), or as a member of cluster-admin
with sudo without a password on both machines. It logs in to the machine by *ssh*(1), and takes its IPv4 address
in each network of the interconnect; in another subnet, that of the adapter with the same name as on this node. It checks the machine, and its links to this node. Then it adds the node, copies the key, starts the cluster software,
and waits until the node is a member. After a failure or Ctrl-C before the start, the machine and the configuration are as they were. A cluster of one
node needs install mode for this, and one restart; the command prints the steps.

With *-e* it needs no ssh, and also works for IPv6. It only changes the configuration, and writes the infrastructure table and the
key of the interconnect to _/var/cluster/join-NODE.json_. It prints the steps for the new machine: copy that file there and run *cluster create -i*.
@more add-container@
_node1:web_ is the container _web_ on node1. Naming it in a Nodelist adds it, too. Methods of its groups run inside it, except those of types with
Global\_zone. The cluster does not start the container. Mount _/var/cluster/containers/web_ of the machine read-only at _/run/cluster-machine_ in the
container, and run _/usr/cluster/lib/sc/sc\_ng\_zones_ there as root, for example by the unit _parhelion-container_. The container is a node as long as
this program runs. On SIGTERM its groups move away in order. If the program or its pmfd dies or hangs, the machine kills the container.
@more clear@
The same as *remove*.
@more confirm-off@
Use it when a node cannot be fenced, and you have made sure that it is off. Its groups then start elsewhere, and its agents are not tried any more.
@more copy-key@
For a node that *cluster rotate-key --force* has left out. Run it on a member; it logs in to the node as *add* does. If the cluster software runs there, the node
joins by itself. When no node is a member, run it with *--force* on one that has the newest key. It never changes the key of a member.
@more create-loadlimit@
It limits the sum of the Load\_factors of the resource groups on the node (*rg\_properties*(5)). A group cannot start on the node if the sum would
exceed the hard limit. A group avoids the node if the sum would exceed the soft limit. The default is a soft limit of 0 and no hard limit. The soft limit cannot be
higher than the hard limit. A name begins with a letter, followed by letters, digits, \_ and -; upper and lower case are the same. Groups that already
run on the node stay there when you create a limit.
@more check-stop@
The exit status is 0 if the other members keep the quorum and can take all groups of these nodes, else 9. Nodes that are being stopped count as
absent. The groups are judged as by *cluster simulate --leave*, so a group that would wait for a dependency counts as down.
So does a database with Durability=ALWAYS that would have no replica.
An impaired node takes no group here. If its system disk cannot be written, the other members need a quorum without it.
A node that is no member may always be stopped. Nothing is changed.
@more evacuate@
For 60 seconds, or for the time of *-T*, and at least until the groups have left, no group returns automatically. To end this time early, run the command again with *-T 0*.
Without *--strict*, a group that loses its last other node returns earlier. A group keeps running if no other node can take it: for example,
they are down, not fit, have no room, or lack commits of its database. The command then fails. *--strict* stops such a group, and names it first. While a lost node may still run a group, that group keeps running, and the command waits.
To keep a node free without a time limit, use *standby*.
@more export@
*add -i* reads this file. See *clconfiguration*(5cl).
@more fence-test@
This machine checks the options of each device against the metadata of its agent, and asks for the power status. *set* runs the same test. Each member also does so
for the other nodes, after a change and once a day; after a failure it tries again in a minute, then less and less often.
@more list@
With *-v* also the types.
@more remove@
The cluster must know that the node is dead, and no group may have it in its Nodelist. At least two nodes must stay connected to each quorum device. The
connections of the removed node to quorum devices are removed, too.

*-F* does all that first: it declares the node off, as *confirm-off* does, and takes it out of groups, device groups and types. It removes its containers, and
quorum devices that would keep only one node. It is refused if a group or a type has no other node, or a DRBD pair or a disk that was added by hand needs this one.
It checks that for all operands before its first change. It runs no Validate method and waits for no Update method. Neither a failed stop nor RG\_system prevents it.
This is an operation of the first node, which goes on without the command; see *operation wait* in *cluster*(1m).
@more rename@
Run *cluster shutdown* while all nodes are members, and boot them outside the cluster (_/etc/cluster/off_, or *cluster=off* on the kernel's command line).
Run the command on each node. Then change the host name, and start the cluster. The command changes node lists, disks, containers, NetIfList,
weights and dependencies, but no other properties of resources. After a failure, repeat it. A node with a disk of a DRBD pair is refused.

A fence agent without a *plug* gets the new name, so run *fence-test* afterwards.
@more set-address@
The node must be stopped, and all others must be members. Run the command on a member, and then on the node itself, which starts from its own copy of the
configuration. The command does not change the adapter. Where the cluster software does not run, it changes only the copy of that machine; so while the whole
cluster is down, run it on each node.
@more set@
*site* names the nodes that may fail together, such as a rack or an availability zone; an empty value removes it. A group fails over inside its site
first, instances spread over the sites, and *cluster check* says what the loss of each site would cost.

*fence.*_LEVEL_*.agent* is the name of a fence agent, such as fence\_ipmilan. It can come from the package fence-agents, or from
_/opt/cluster/lib/fence_, the directory for your own agents. Each *fence.*_LEVEL_*.*_NAME_ is an option of the agent. *fence.*_LEVEL_*.timeout* is in
seconds (default 60; 0 means the default). An option that the agent does not declare is refused. The agent also gets *nodename*, and the name of the node as *plug* if it
needs one and none is set. An empty value removes a property.

The cluster tries levels 1 to 9 in this order, and again, until one has worked or the node is back. The property *fencing\_action* of the cluster says whether
the node is rebooted or stays off; *fence.*_LEVEL_*.action* overrides it for one level. An agent that cannot reboot switches off, and on again if it can.

A level can have up to four devices, for a machine with several power supplies: *fence.1.agent*, *fence.1.2.agent*, *fence.1.2.plug* and so on. All are switched
off before one is switched on.

An agent that cuts a node off its storage, and whose action *on* is marked _automatic_, runs that action on the node when it joins. Until that has worked, the
node gets no groups.

Every user can read these properties, so they hold no password. *fence.*_LEVEL_*.passwd=*_PASSWORD_ writes the password to a file in
_/etc/cluster/secrets_ that only root can read, and sets *fence.*_LEVEL_*.passwd\_file* to its path. The other nodes fetch the file.
You can also write the password into the first line of such a file on every node, and set *passwd\_file* yourself. In both
cases the agent gets the option *passwd*. The same holds for tokens and other secrets, unless the agent has an option such as *token\_file* itself.
Blanks and # in that line belong to the password; a byte order mark and the line end do not.

The file of a password that you replace or remove stays on every node, because *cluster undo* and older exports refer to it. To destroy an old password,
delete its file on each node. *cluster export --text* has the paths of the files that are in use.
@more show@
This includes transport adapters and load limits; with *-v* also the state.
@more standby@
Use it for maintenance, or to keep a machine in reserve. Standby continues after a reboot, and each status output shows it. If no other node can run
a group, the group still comes to the standby node, and leaves it when another node can run it. That also holds if the other nodes are not fit,
have no room, or lack commits of a database. With *--strict* the group stays offline instead, and the command names it first. You cannot
switch a group to a standby node by hand. Without *--strict*, a suspended group keeps running, and so does the last replica of a database with
Durability=ALWAYS. That also holds for *evacuate*. If a group is bound to the node by its data, *standby* needs *--strict*.
@more status@
Members are Online, other nodes Offline. Containers follow as _NODE:NAME_. With *-v* a second line shows the id, the state, the incarnation, and whether the node
is fenced or quarantined, and when each of its fence devices last answered.
@more unquarantine@
Run this command on the quarantined node itself, because that node waits outside the cluster. A node is quarantined when it has crashed and come back five
times within ten minutes, and then crashes again. Only crashes while the other nodes kept running count, so a power cut of all nodes does not count. To change the limits, use
*cluster set -p quarantine\_deaths=* and _quarantine\_minutes_; with 0 deaths no node is quarantined. An orderly stop, or a panic after the node has lost its lease, resets the count, but does not end the
quarantine.
@subcommands clnode@
# OPTIONS

@more -e@
The number of addresses must be the same as for the other nodes.
@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@more --dry-run@
With *add*: run all checks, and print the links of the new node. Otherwise see the same option in *clresourcegroup*(1m).
@more --id@
1 to 64.
@options clnode@
# EXAMPLES

Allow at most 20 units of memory on each node, and prefer nodes with at most 11. The group web-rg needs 5 units:

```
clnode create-loadlimit -p limitname=mem -p softlimit=11 -p hardlimit=20 node1 node2
clresourcegroup set -p Load_factors=mem@5 web-rg
```

Install updates on node2 and reboot it, while its services run elsewhere:

```
clnode standby node2
apt upgrade && reboot
clnode unstandby node2
```

# EXIT STATUS

The same as for *cluster*(1m). The command handles several operands one after the other. After a failure it continues with the next operand, and
exits with the status of the first failure.

# SEE ALSO

*cluster*(1m), *clquorum*(1m), *scconf*(1m), *scstat*(1m)

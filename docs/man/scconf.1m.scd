scconf(1m)

# NAME

scconf - configure the cluster, its nodes and its quorum

# SYNOPSIS

@synopsis scconf@
# DESCRIPTION

This command changes and prints the configuration of the cluster, its nodes and its quorum. You can repeat options. They are carried out in the order of
the command line, until one fails. Except for *-p* and *-H* you must be root or a member of the group cluster-admin. *-A* and *-B*
fail with a message; *-p* prints their values from the configuration.

# OPTIONS

@more -a@
The options *-h*, *-P* and *-q* name the object.
@more -h@
A new node needs the addresses of its links on the interconnect, the same number as the other nodes.
@more -P@
Without privatehostname the node gets the default name.
@more -p@
With *-v* each line begins with the name of its object.
@more -q@
Add: globaldev=_device_[,node=_node_...][,path=_path_][,type=_type_], or name=_name_,type=_type_[,_property_=_value_...]. A
device is a DID name such as d4, or a path. The types are scsi (shared\_disk), scsi3, iscsi and quorum\_server. A quorum server has the
properties qshost and port.

Change: node=_node_,maintstate removes the vote of a node that is down, and node=_node_,reset restores it.
globaldev=_device_,maintstate and globaldev=_device_,reset do the same for the votes of a device. You can write name= instead of globaldev=. reset
alone restores the votes of all nodes and devices. installmode and installmodeoff begin and end the install mode, in
which only the first node has a vote.

Remove: globaldev=_device_ or name=_name_.

autoconfig chooses a disk and adds it, as *clquorum add -a* does. With noop it only prints its choice.
@more -S@
globalzoneshares: the CPU shares of each service that is in no project. defaultpsetmin: the processors that stay outside of all processor sets.
@more -T@
With *-a*, node=_name_ adds a machine to the list, and node=. replaces the list by one that allows none. With *-r*, node=_name_ removes a machine; after the last one, none
is allowed. *-r -T all* removes the list; then any machine is allowed, as in a new cluster. The list limits *clnode add* and *-a -h*; present nodes stay.
authtype=sys is the only type: in any case a node must have the key of the cluster.
@more -w@
The heartbeat values follow from takeover\_time, so the cluster may refuse to change them.
@more --json@
With *-p* it prints the infrastructure table as one JSON object.
@options scconf@
# LOGICAL HOSTS (2.X API)

If the first argument is no option, it is the name of the cluster, and the command has the forms of the 2.x API:

@synopsis scconf.older@
@options scconf.older@
# EXAMPLES

Print the configuration; change the name of the cluster:

```
scconf -p
scconf -c -C cluster=demo
```

A logical host with two potential masters, a disk and one address, which is on eth0 of the first node and on eth1 of the second:

```
scconf prod -L hahost1 -n node1,node2 -g /dev/sdb1 -i eth0,eth1,hahost1
scconf prod -F hahost1
```

# EXIT STATUS

The same as for *scrgadm*(1m).

# SEE ALSO

*HADS.loghost*(5), *clnode*(1m), *clquorum*(1m), *cluster*(1m), *scstat*(1m)

scswitch(1m)

# NAME

scswitch - switch resource groups, enable and disable resources

# SYNOPSIS

@synopsis scswitch@
# DESCRIPTION

This command switches resource groups between nodes, and enables and disables resources. It returns when everything has finished or failed. It handles several
groups in parallel. When one group fails, the command reports it and continues with the others. You must be root, or a member of the group cluster-admin or
cluster-operate.

# OPTIONS

@more -c@
Kill leftover processes of the resource by hand first.
A switch that the failure has interrupted does not continue.
@more -e@
The resources of one group are enabled together, so you can name resources that depend on each other in one command. With *-h*
the change holds only for these nodes. A group can still run on a node where one of its resources is disabled; it then runs there without the resource. You can
enable a resource on a node only if its dependencies are enabled there, too. Without *-h* the change holds for all nodes, and replaces settings for single
nodes.
@more -f@
Other flags are reserved.
@more -F@
They stay offline until they are switched again.
@more -h@
You can also give the id of a node.
@more -k@
Kills methods that start or stop resources, with all processes that they started. These methods count as failed, but the cluster does not react to the
failure. Without *-k* the methods run to their end.
@more -K@
For *-S*: 0 to 65535, default 60.
@more -n@
The rules are the same as for *-e*.
@more -Q@
Waits until running methods have ended, and starts no new ones until an administrator gives a command, or a node joins or leaves. Without *-g* this holds for all managed
groups. The same is true of *-s* and *-r*.
@more -R@
The groups restart on the nodes where they are online.
@more -s@
Does the same as *-Q*, and suspends automatic recovery.
@more -S@
A group that can run nowhere else goes offline.
@more -u@
The group must be offline, and all its resources disabled.
@more -z@
Brings the groups online on exactly the nodes of *-h*; *-h ""* takes them offline on all nodes. Without *-h* each group goes to
its preferred node. Without *-h* and *-g* all managed groups do. A switch to a node that is not fit needs *--force*; see *clresourcegroup*(1m).
@more -Z@
Without *-g*: all managed groups.
@options scswitch@
# EXAMPLES

Switch web-rg to node2; manage web-rg and enable all its resources; move all groups away from node1:

```
scswitch -z -g web-rg -h node2
scswitch -Z -g web-rg
scswitch -S -h node1
```

# EXIT STATUS

The same as for *scrgadm*(1m). If several things fail, the exit status is that of the first failure.

# SEE ALSO

*scrgadm*(1m), *scstat*(1m)

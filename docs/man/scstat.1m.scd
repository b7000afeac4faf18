scstat(1m)

# NAME

scstat - show the state of the cluster

# SYNOPSIS

@synopsis scstat@
# DESCRIPTION

This command shows the state of the cluster as this node sees it. Without options it shows everything. It answers at once, even when the cluster is busy. On
a node that is parked or not a member, it shows the last state that the node knew, says on standard error why that is old, and fails.

# OPTIONS

@more -D@
See *cldevicegroup*(1m).
@more -h@
Give a name or an id.
@more -n@
Members are Online, other nodes Offline.
@more -q@
Shows the possible, needed and present votes, by node and by quorum device.
@more -v@
It adds a line for each object. *-n*: id, state, incarnation and fencing of a node. *-q*: type of a quorum device, which side holds it, which nodes are
connected to it and have a key on it, and the last access. *-g*: why a group is on its node. With other options *-v* is refused, because there is nothing to add.
@more --json@
The output is one object with only the parts that you select by options.
@options scstat@
# STATES

Nodes: Online, Offline. Groups: Unmanaged, Online, Offline, Pending\_online, Pending\_offline, Error\_stop\_failed,
Online\_faulted, Pending\_online\_blocked. Resources: Online, Offline, Start\_failed, Stop\_failed, Monitor\_failed,
Online\_not\_monitored, Starting, Stopping. The message of a resource begins with the status that its agent reports: Online,
Offline, Faulted, Degraded, Unknown. Transport paths: Path online, Path faulted, and on a node that is no member Path unknown. Public network groups and their adapters:
Online, Offline (no link). The groups of an unreachable node are not shown.

# EXAMPLES

Show everything; only groups and resources; only the quorum:

```
scstat
scstat -g
scstat -q
```

# EXIT STATUS

The same as for *scrgadm*(1m).

# SEE ALSO

*scswitch*(1m), *cluster*(1m)

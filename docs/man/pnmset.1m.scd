pnmset(1m)

# NAME

pnmset - groups of public adapters that stand in for each other

# SYNOPSIS

@synopsis pnmset@
# DESCRIPTION

Each public adapter of a node belongs to a group. An adapter that you put into no group has one of its own. If the active adapter of a group fails, a
backup takes over all its addresses and routes, and connections go on. If no adapter of the group works, the addresses of the cluster move to
another node.

The command changes the groups of the node where you run it. It writes _/etc/cluster/pnmconfig_.

The adapters of a group must be on the same network. A backup needs no address. Do not put bonds and single adapters into one group: a bond already
has backups, so it is a group of one adapter.

# OPTIONS

@options pnmset@
The operations of *-o*:

*create* adapter...
	Create the group. The adapter that has the addresses of the node is active.
*add* adapter..., *remove* adapter...
	Add or remove backups.
*switch* adapter
	Make this adapter active.
*delete*
	Delete the group. The adapters that have addresses get groups of their own.

# HOW A FAULT IS FOUND

A lost carrier is a fault at once. Otherwise the packet counters decide. _/etc/cluster/pnmparams_ has the times, as lines _name_=_number_. They apply to all groups of the
node, from the next start of the node or the next *pnmset -o*.

[[ *name*
:[ *default*
:[ *meaning*
|  inactive_time
:  5
:  seconds between two looks at the counters of the active adapter
|  ping_timeout
:  4
:  if the counters stand still, pings go to routers, then to other machines, then to all; how many seconds to wait for answers
|  slow_network
:  2
:  seconds to wait after these pings
|  repeat_test
:  3
:  how many times this must fail
|  warmup_time
:  0
:  seconds to wait after a backup has taken over

# FILES

A line of _pnmconfig_ has a group and its adapters: nafo0 eth0:eth2. In both files # begins a comment. A wrong line is skipped, and *cluster status*
names it. The node then reads the files each second until they are right.

# EXAMPLES

A backup for eth0:

```
pnmset -c nafo0 -o create eth0 eth2
pnmstat -l
```

# SEE ALSO

*pnmstat*(1m), *scstat*(1m), *SUNW.LogicalHostname*(5)

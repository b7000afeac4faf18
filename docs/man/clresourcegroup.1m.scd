clresourcegroup(1m)

# NAME

clresourcegroup, clrg - resource groups

# SYNOPSIS

@synopsis clresourcegroup@
# DESCRIPTION

A resource group is a set of resources that run on the same node, or on the same nodes. _+_ means all groups. With _+_, the
subcommands that have the option *-u* skip groups whose automatic recovery is suspended, unless *-u* is given.

*online* and *offline* change only the nodes that you name. After *switch*, a group is online on exactly the nodes that you name.
Groups that follow it by an affinity may still be starting then.

@more create@
Without *-n* and without the property Nodelist, the groups can run on all nodes.
@more delete@
*-F* takes the groups offline, disables and deletes their resources, and removes the dependencies and affinities of other groups and resources
on them. No Validate method can refuse that.
An empty group that is offline can be deleted without *-F*, even if it is managed.
@more explain@
Shows the reason of the last decision. For each node of the Nodelist it shows whether the group is there, will start there next, could run there, or cannot run
there and why. It also shows which node is preferred, and by which rule. If a group or one of its resources has a problem, it shows what the group waits for,
and the cure. Last come the latest moves with time and reason, as far as the journal of this node goes back. The answers come from the same functions
that make the decisions, and you can run the command on any member.
@more export@
*create -i* reads this file. See *clconfiguration*(5cl).
@more list@
With *-v* also the mode, and whether the group is online on any node.
@more offline@
A group that you take offline on all nodes stays offline until you bring it online.
@more online@
Groups stay online on their current nodes. Without *-n* a group starts on further nodes until it is online on Desired\_primaries nodes.
@more restart@
Without *-n* on all nodes where they are online.
@more show@
With *-v* all properties.
@more status@
With *-v* also the reason.
@more suspend@
The groups are quiesced, too. You can still start, stop and move them by hand.
@more switch@
If *cluster check* has found a new node unfit, or a start has failed there, the group is checked again before it stops. So are the groups that move with it.
If the node fails that check, the switch is refused, unless you give *--force*. After a failed start whose cause no check finds, there is only a warning.

While a lost node may still run the group, it keeps running where it is, and the command waits.
@subcommands clresourcegroup@
# OPTIONS

@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@more -k@
Kills methods that start or stop resources, with all processes that they started. These methods count as failed, but the cluster does not react: it tries
no other node, and Failover\_mode HARD does not reboot the node. *Validate*, *Update*, *Init*, *Fini* and *Boot* are not killed. Without *-k* all
methods run to their end.
@more --dry-run@
Shows which groups move, where and why. Shows which methods run and how long they take, based on earlier runs. Shows which groups are interrupted, and for
how long. If the cluster would refuse the command, so does the simulation. For its assumptions see *cluster simulate* in *cluster*(1m).
With *--json* it prints the object of *cluster simulate --json*, without _event_, _nodes_ and _sides_.
@options clresourcegroup@
# EXAMPLES

Create a group that prefers node2, bring it online with all its resources, move it, and show why it is on its node:

```
clresourcegroup create -n node2,node1 web-rg
clresourcegroup online -eM web-rg
clresourcegroup switch -n node1 web-rg
clresourcegroup explain web-rg
```

Never run cache-rg on the same node as web-rg, and always run log-rg there:

```
clresourcegroup create -p RG_affinities=--web-rg cache-rg
clresourcegroup create -p RG_affinities=++web-rg log-rg
```

# EXIT STATUS

The same as for *cluster*(1m). After a failure the command continues with the next operand, and exits with the status of the first failure.

# SEE ALSO

*clresourcetype*(1m), *clresource*(1m), *clnode*(1m), *scswitch*(1m), *scrgadm*(1m), *rg\_properties*(5), *cluster*(1m)

clquorum(1m)

# NAME

clquorum, clq - manage quorum devices and votes

# SYNOPSIS

@synopsis clquorum@
# DESCRIPTION

A cluster has quorum while more than half of all votes are present. A node has one vote. A quorum device has one vote less than the number of nodes
connected to it. _+_ means all devices; for *list*, *show* and *status* also all nodes.

@more add@
Give a disk by its path, or by a DID name such as d4. The data on the disk is not changed. A fenced disk that you give by its DID name gets the type
_scsi3_ and stays fenced, so it can hold data. All nodes must be members for that.

On a disk that is not fenced, the keys need 516 KiB. If you give the DID name on a node that has the disk, and no partition begins in the first MiB, the keys go
to the end of that MiB. The partitions can hold data then; create none in that space. Otherwise the keys go to the start of the device, which must be empty and
stay unused. For a DID name that is partition 2, if there is one.

*-a* chooses among the claimed disks that all nodes can use: a fenced one, else a partitioned one, else an empty one that is in no device group; of several the
smallest. It does nothing if the cluster has a quorum device.
@more set@
The site is only for forecasts: *cluster check* and *cluster simulate* take the device to be lost with it.
@more disable@
They stay in the configuration. A fenced disk that was added by its DID name cannot be disabled; remove it instead.
@more export@
*add -i* reads this file. See *clconfiguration*(5cl).
@more list@
With *-v* also the types.
@more remove@
You cannot remove the last device of a cluster with two nodes.
@more status@
Lists the votes by node and by device. With *-v* also shows for each device its type, whether the cluster holds it, which nodes are connected to it and
have a key on it, and when it was last reached.
@subcommands clquorum@
# OPTIONS

@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@more -p@
Other properties depend on the type of the device.
@options clquorum@
# EXAMPLES

Add a quorum device for a cluster of two nodes: a disk that both nodes can reach, or a quorum server on another machine (*scqsd*(1m)):

```
clquorum add -t shared_disk -p path=/dev/sdb d1
clquorum add -t quorum_server -p qshost=10.0.0.9 -p secret_file=/etc/scqsd/secret qs1
clquorum status
```

# EXIT STATUS

The same as for *cluster*(1m). The command handles several operands one after the other. After a failure it continues with the next operand, and
exits with the status of the first failure.

# SEE ALSO

*cluster*(1m), *cldevice*(1m), *clnode*(1m), *scconf*(1m), *scstat*(1m)

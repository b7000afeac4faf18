SUNW.HAStoragePlus(5)

# NAME

SUNW.HAStoragePlus - resource type: disks and file systems that move with a resource group

# DESCRIPTION

The resource mounts file systems on the node of its resource group before the addresses of the group are up and its services start. It unmounts them
after the services have stopped. A service with data on the disks must depend on the resource, by *Resource_dependencies_offline_restart*.

Each file system has a line in _/etc/fstab_ of all nodes of the group, with the option *noauto*, so that no node mounts it when it boots. The lines must be
equal on all nodes. Use _/dev/did/dsk_ or _/dev/disk/by-id_, because _/dev/sdb_ can be another disk on another node. The cluster also compares the UUIDs of the file
systems, and refuses the resource if they differ. If a node has _/etc/vfstab_, the line can be there instead; then the column "mount at boot" is _no_.

UUID= and LABEL= work, too, but a snapshot of a disk has the same ones. So each start reads all disks of the node, and waits up to 3 s for each that hangs. It
fails if two disks have the tag, or if the tag leads to another disk than at the last start while the cluster still has that one as a shared disk. The cluster
forgets the last start when all nodes are down.

A disk can belong to one resource only. A line is refused if the disk has another type of file system, or if the kernel of a node does not know the type or
an option. Options are not checked for types that have a mount helper, nor for drivers that check them only when they mount.

A mount point may also be that of a cluster file system (*mount.cfs*(1m)), with or without a line in _/etc/fstab_. Mount it before you create the resource. The
resource waits until its node has the file system, and never unmounts it.

Before a file system is mounted, *fsck*(8) repairs it, if its type needs that after a crash (ext4 and others, but not xfs and btrfs). Bind mounts are mounted
after their source.

## A busy file system

If a process still uses a file system that has to be unmounted, it gets SIGTERM, and SIGKILL after 10 s. The status of the resource and the log name the
processes. File systems that are mounted below it are unmounted, too, and so are its other mounts, also in containers. The method succeeds only when nothing on
the node uses the disk any more. If a process does not end within 90 s, or the disk completes no access for 60 s, Postnet_stop fails, and Failover_mode decides: with SOFT the group stays in ERROR_STOP_FAILED
until an administrator has freed the disk; with HARD the node reboots, and another node takes over.

## The fault monitor

It notices at once when a file system is unmounted by hand. Every Thorough_probe_interval it reads from each disk and file system. If a file system is no longer
mounted, or has become read-only after errors, the resource group is restarted on its node, at most Retry_count times within Retry_interval, then it fails
over. If a disk reports an error, or does not answer within IOTimeout, the group fails over at once.

ext2, ext3 and ext4 are mounted with _errors=remount-ro_, so that they stop writing at their first error. To choose otherwise, give an option _errors=_
in the line of the file system, or run *tune2fs -e panic*. *tune2fs -e continue* is the default of *mkfs*, and does not count as a choice.

# PROPERTIES

After each property, the parentheses show its default and when you can change it.

## Extension properties

*FilesystemMountPoints* (empty; anytime)
	The mount points, as in _/etc/fstab_. On the node where the resource is online, a change mounts new file systems and unmounts removed ones. Before you
	remove one, stop everything that uses it: remaining processes are ended.

*GlobalDevicePaths* (empty; when disabled)
	Device groups, also those of the mount points, and full paths of block devices that a service uses without a file system. They must exist on all nodes.
	A global device such as _/dev/global/rdsk/d4s1_ also works on nodes without a path after *cldevice share*; the start waits for it. A path does not move the
	disk with the group: for that, give the name of the device group. In _/etc/fstab_, a name in _/dev/global_ means the direct path of the node.

*Directories_on* (empty; any time)
	One of the mount points. Those without a line in _/etc/fstab_ are bind mounts from its folder _.cluster_, where *cluster service* has copied them.

*FilesystemCheckCommand* (empty; when disabled)
	Command that runs instead of fsck before a file system is mounted. Its argument is the mount point. An exit status other than 0 means errors, and the start
	fails. _/bin/true_ skips the check.

*AffinityOn* (TRUE; when disabled)
	Device groups move to the node of the resource group. Must be TRUE if there are mount points.

*IOOption* (ReadOnly; anytime)
	ReadWrite: the fault monitor also writes a small file, _.RESOURCE.probe_, in each file system, and removes it again.

*IOTimeout* (300; anytime)
	Time in which a disk has to answer the fault monitor, in seconds.

*RebootOnFailure* (FALSE; anytime)
	TRUE: if a disk fails, the node ends at once, and another node takes over. That is faster if a disk hangs, because then services cannot be stopped. The
	node does not end if no other node can run the group, if the others would have no quorum without it, or if disk and file system work again.

*Monitor_retry_count* (4; anytime), *Monitor_retry_interval* (2; anytime)
	How many times the fault monitor itself may be restarted within this period, in minutes.

*Zpools*, *ZpoolsSearchDir*, *GlobalZpools*, *ZpoolsExportOnStop*, *ZpoolsImportOnly* (empty)
	ZFS storage pools are not built yet. A value is refused.

## Standard properties

*Failover_mode* (SOFT; anytime)
	What happens when a file system cannot be mounted or unmounted.

*Thorough_probe_interval* (60; anytime), *Retry_count* (2; anytime), *Retry_interval* (300; anytime)
	See "The fault monitor".

*Prenet_start_timeout*, *Postnet_stop_timeout*, *Validate_timeout*, *Update_timeout* (1800; anytime), *Monitor_start_timeout*, *Monitor_stop_timeout*,
*Monitor_check_timeout* (300; anytime)
	Timeout of each method in seconds. Checking a large file system can take long.

# FILES

_/etc/fstab_, _/etc/vfstab_
	The file systems.

_/run/cluster/hastorageplus/RESOURCE_
	The file systems of the resource that are mounted on this node. Do not edit it.

# EXAMPLES

_/etc/fstab_ on each node:

```
/dev/disk/by-id/wwn-0x5000c50015ea71aa-part1 /pgdata ext4 noauto 0 0
```

On one node:

```
clrt register SUNW.HAStoragePlus
clrs create -g db-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/pgdata db-disk
clrs set -p Resource_dependencies_offline_restart=db-disk db
```

# SEE ALSO

*clresource*(1m), *clresourcetype*(1m), *r_properties*(5), *HADS.loghost*(5), *SUNW.HAStorage*(5)

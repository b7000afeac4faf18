HADS.loghost(5)

# NAME

HADS.loghost - resource type: the file systems of a logical host of the 2.x API

# DESCRIPTION

*scconf CLUSTER -L* creates a resource of this type, _NAME_-disks, in each logical host that has a disk; see *scconf*(1m).

The file systems of the property Mount_table are mounted before the addresses of the logical host are active and before its services start. They are
unmounted after the services have stopped and the addresses are gone.

A file system whose line names a device to check is first checked with *fsck*(8). If fsck finds errors that it does not repair by itself, the start fails.

A process that still uses a file system when the logical host stops gets SIGTERM, and SIGKILL after 10 s. The log says which process that was. The file
system is also unmounted in containers that have mounted it.

ext2, ext3 and ext4 become read-only at an error, as *SUNW.HAStoragePlus*(5) describes.

A fault monitor reads from the disks and file systems. After an I/O error, or without an answer, the logical host moves to a node that can read the
disks. If there is none, the status is Faulted. A file system that was unmounted or has become read-only restarts the logical host, Retry_count
times in Retry_interval; then it moves.

Each node keeps a copy of the mount table in _/etc/opt/SUNWcluster/conf/hanfs/vfstab.NAME_, for services that read it. Do not edit the copy: the cluster
writes it again.

# PROPERTIES

After each property, the parentheses show its default and when you can change it.

## Extension properties

*Disk_groups* (empty; when disabled)
	The disks of the logical host: names of device groups, or full paths of block devices or disk images. The first has the administrative file system,
	_/NAME_. A disk can belong to one logical host only. A device group is the _disk set_ of 2.x: it moves with the logical host, and is on the node before
	the file systems are mounted.

*Mount_table* (empty; anytime)
	The file systems, as lines of vfstab or fstab, separated by ";". On the node where the logical host is, a change mounts new file systems and unmounts
	those that are no longer in the table.

*IOTimeout* (300; anytime)
	Seconds in which a disk has to answer the fault monitor.

## Standard properties

*Thorough_probe_interval* (10; anytime)
	Seconds between two reads of the fault monitor.

*Retry_count* (2; anytime), *Retry_interval* (300; anytime)
	The limit of restarts, and the seconds in which they are counted.

*Failover_mode* (HARD; anytime)
	HARD: if a node cannot unmount a file system, it panics, because another node will mount it; see *failfastd*(1m).

*Prenet_start_timeout* (300; anytime), *Postnet_stop_timeout* (120; anytime)
	Timeout in seconds of mounting and of unmounting all file systems.

*Validate_timeout*, *Update_timeout*, *Init_timeout*, *Boot_timeout*, *Fini_timeout*, *Monitor_start_timeout*, *Monitor_stop_timeout*, *Monitor_check_timeout* (60; anytime)
	Timeout of each method in seconds.

# FILES

_/etc/opt/SUNWcluster/conf/hanfs/vfstab.NAME_
	The copy of the mount table.

# EXAMPLES

```
clrs show -v hahost1-disks
clrs set -p Mount_table="/dev/sdb1 /dev/sdb1 /hahost1 ext4 1 no -" hahost1-disks
```

# SEE ALSO

*scconf*(1m), *hareg*(1m), *haswitch*(1m), *cldevicegroup*(1m), *clresource*(1m)

cldevice(1m)

# NAME

cldevice, cldev - disks: device ids, paths, fencing

# SYNOPSIS

@synopsis cldevice@
# DESCRIPTION

Each disk of the nodes has a *device id*: a name such as _d4_, which is the same on all nodes, whatever path leads to the disk. The name stands for
the links _/dev/did/dsk/d4_ and _/dev/did/rdsk/d4_. Partition 1 is _/dev/did/dsk/d4s1_. A disk without partitions is also
_/dev/did/dsk/d4s2_.

A new disk gets its device id by itself, about a second after it appears. It is *unclaimed* then: the cluster does not fence, monitor or export it, because it
may belong to another cluster. *populate* claims disks. So does a command that puts a disk to use: *share*, *cluster mount*, *clquorum add*, and
*cldevicegroup* for the types rawdisk and md. The disk stays claimed if that command fails later.

An unclaimed disk that is gone is not listed, but its name stays reserved. It gets another name if *add*, *rename* or a quorum device takes its name.

CD-ROM and tape drives get the ids from _d1024_ downwards, and are never claimed. The tape drive _d1023_ is _/dev/did/rmt/1023_, and _1023n_ does not rewind.

If two nodes report the same identity, such as _naa.6001405b2c3d4e5f_, it is one disk with two
paths. Serial numbers of virtual disks do not count, because cloned virtual machines have the same one on different disks; use *combine* then.

A disk without any identity or serial number is known by its path alone. The path can change with the cables, or at a boot of a node without udev. The disk
then gets a new device id, or that of another such disk. The old path counts as failed until *clear* removes it. Give a virtual disk a serial number before the
cluster keeps data on it.

A claimed disk with paths to several nodes is fenced by SCSI-3 persistent reservations, if it has them. Every member of the cluster has a key on the disk, and only
nodes with a key can write. When a node is lost, the cluster removes its key from all its disks. It does so after the lease of the node is over, and before
the services of the node start elsewhere. *clquorum add* makes such a disk a quorum device, too; it stays fenced, and can hold data.

A device is given by its name (_d4_, _/dev/did/rdsk/d4_) or by a path (_/dev/sdb_, _node1:/dev/sdb_). _+_ means all disks; for a change other than *populate*,
all claimed ones.

@more add@
For a disk that has no device id because the operating system does not see it, such as a target that the cluster reaches by iSCSI itself. Give the path of
the disk, or any name and *-p* path=. The data on the disk is not changed. The command returns when all connected members have their keys on the disk. This
is an extension of the documented command.
@more attach@
Works on this node only, and lasts until it reboots. The operand may be a partition, such as _d4s1_. If there is a loop device already, it is printed.
@more check@
Compares the device ids with the disks that the nodes have now, and prints what is wrong and the cure. Exits with 9 if there is something.
@more clear@
Use it after disks were removed for good. A node that is down keeps its paths.
@more combine@
Both must have the same serial number and size. The device _-d_ remains.
@more detach@
Refused while the loop device is mounted.
@more export@
See *clconfiguration*(5cl). No command reads this file, because the nodes find their disks.
@more monitor@
Each node reads a sector from its monitored disks every 10 s, and from a failed one each second. All paths are monitored unless you end that.
@more populate@
All members look for disks first. Without an operand it claims all disks. It also adds the new paths of claimed disks. When the command ends, the members have
the names in _/dev/did_.

Prints the device ids and paths that it has claimed. A disk that several nodes have, but that cannot be fenced, gets _default\_fencing=nofencing_, and the command says
why. The lease of the nodes protects it then.

It also records the new size of a disk that has grown. Without that, the disk would get a second id on a node that is added later.
@more remove@
The keys of this cluster are removed from the disks. If that fails, the disk is still removed from the configuration, and the command reports the
error and fails. A disk that is still there becomes unclaimed, and may get another device id.
@more repair@
A replaced disk does not get the name of the old one before you accept it. It must not be smaller. Without an operand, all replaced disks are accepted.
@more set@
The property is _default\_fencing_, see below.
@more share@
Creates the resource group _global-d4-rg_ with the server, and the device group _disk-d4_ if the disk is in none. The operand may also be a volume or a CD-ROM
drive. See GLOBAL DEVICES.
@more unshare@
Refused while a resource names the global device. Unmount and *detach* it on all nodes first: programs and loop devices that still use it get errors. The
device group stays.
@more status@
*Ok*: the path works, and on a fenced disk the key of the node is there. *Fail*: it does not; *-v* shows why. *Unmonitored*: the path is not monitored, and the
disk is not fenced. *Unknown*: the node is not a member.
With *-v* also shows the type, the identity, the fencing method in use, and the nodes whose keys this node found at its last check.
@subcommands cldevice@
# GLOBAL DEVICES

Each name in _/dev/did_ is also in _/dev/global_, and leads to the same device. After *share*, the names in _/dev/global_ exist on all members, and lead to
regular files that only root can open. The primary of the device group carries out their reads and writes, which need no alignment. When it dies, is switched
or loses its path, programs wait until another node has taken over. Only *ls*, *stat* and the like never wait, so LVM and mdadm can search _/dev_. *share*, *unshare*, *attach* and *detach* are extensions of the documented command.

A node without a path has the name of each disk and CD-ROM before *share*, too, and _d4s1_ to _d4s7_, whatever partitions the disk has. The first program
that opens one of them runs *share*, and waits for it; so do not let *blkid* or *file* read all these names. If *share* fails, the program gets ENXIO, and the
system log has the reason. It also gets ENXIO for a quorum device that is not fenced, and for an unclaimed disk that several nodes reach: run *populate* first.
*unshare* keeps the device group _disk-d4_; *cldevicegroup delete* removes it.

_/global/.devices/node@_ID_/dev_ has the devices of each node. For this node it is _/dev_. For another node it has _did/dsk_ and _did/rdsk_, with those of its
disks that this node can use. If _/global_ is a mount point, the tree is only in _/dev/global/.nodes_.

Nothing is cached, and a write is on the disk when it returns. So programs can use _/dev/did_ at the same time, if they use O_DIRECT. They must not write to a
sector while a write to it over _/dev/global_ has not returned. A loop device has a cache of its own, like any block device.

If no node has a working path, programs wait. Repair a path. When *status* shows it as Ok, run *clresourcegroup online -n* _node_ _global-d4-rg_.
Unmount file systems on global devices before you shut the cluster down.

After a change of the size or the partitions, run *partx -u* on all nodes with a path, then *unshare* and *share*. On a disk without partitions,
_d4s2_ is the whole disk. It stays so until *partx -u* has run on the primary; from then until the next *share*, it cannot be opened. The files cannot be mapped with MAP_SHARED.
Do not swap to them.

A volume of a device group is shared by its path, and without partitions. _/dev/vg1/data_ gets the name _vg1-data_ in _/dev/global/dsk_, _/dev/md/mirror_ gets
_md-mirror_, and _/dev/drbd/by-res/r0/0_ gets _drbd-r0-0_.

The usual path of a shared LVM volume or md array works on the other members, too: there it is a link to the global device. On the primary it is the volume itself, so a
program that uses it there needs O_DIRECT, and prevents a switch. *mount* accepts that path on every node; mount an ordinary file system on one node at a time.

A CD-ROM drive must have a disc, and is shared read-only. It has no device group, and programs wait while its node is down. Run *unshare* before you change
the disc.

# TAPE DRIVES

*list -v* shows each drive with its node. On another node, _/dev/global/rmt/1023_ and _1023n_ are regular files that only root can open. While a program has
the drive, others get EBUSY. Each read or write is one record of at most 512 KiB; a larger write gets EINVAL.
The ioctls MTIOCTOP, MTIOCGET and MTIOCPOS work. Use *mt-st*: the *mt* of GNU cpio accepts only character devices. The data crosses the
interconnect inside TLS.

*close* waits until the records are on the tape, and reports errors. The last file mark and the rewind follow a moment later. Their errors go to the system
log of the node with the drive, and a program on that node may find the drive busy meanwhile. Programs on other nodes wait for the drive, so a script
can go on at once, and check the file number with *mt-st status*.

A tape drive is not highly available. If its node or the link in use fails, a program gets EIO within about 20 s, and must begin again.

# FENCING

_default\_fencing_ of a disk is one of these; all but _global_ override _global\_fencing_ of the cluster (*cluster* *set*):

_global_
	Use _global\_fencing_ of the cluster, which is _prefer3_ by default. This is the default.

_prefer3_, _scsi3_, _pathcount_
	Use SCSI-3 persistent reservations. In Sun Cluster, _pathcount_ uses SCSI-2 reservations for a disk with two paths; here only _scsi2_ does.

_scsi2_
	Use SCSI-2 reservations. The disk must have exactly two nodes, and be neither a multipath disk nor a quorum device; *populate* refuses a third node.
	While both nodes are members, it has no reservation. Otherwise the member reserves it, after a reset if the other node has done so. A reset or a reboot
	of the holder ends the reservation; a member renews it every 2 s. *status* shows the nodes that the disk lets in as its keys.

	To change between SCSI-2 and SCSI-3, set _nofencing_ first.

_nofencing_
	Do not fence the disk. The keys of this cluster are removed from it. If a node was just lost, that waits for its heartbeat\_timeout.

_nofencing-noscrub_
	Do not fence the disk. Existing keys stay on it; a SCSI-2 reservation is released.

# OPTIONS

@more -F@
The foreign keys are removed. With _scsi2_, a foreign reservation is ended by a reset.
@more -n@
At least two nodes are necessary.
@more -p@
For scsi3: path. For iscsi: portal, target, lun, timeout, chap\_user and secret\_file.
@more -t@
scsi3 is a disk of the operating system. Parhelion reaches an iscsi disk itself, without the operating system.
@more --json@
With *-s* only the disks with a path in this state.
@options cldevice@
# NOTES

A key or a SCSI-2 reservation is valid only for one path: an initiator and its session. For the type _iscsi_ this is the session of *quorumd*(1m), not that of the operating
system. If the kernel of the nodes writes to the disk, use its device id, or add it as _scsi3_ with the path that the kernel uses. Otherwise the disk also
refuses the writes of the kernel.

With *reboot\_on\_path\_failure* (*clnode* *set*) a node reboots when all its monitored paths to shared disks have failed for 15 s, and another node can still
read one of the disks.

# EXAMPLES

New disks were attached to the nodes. Give them names, and see where they are:

```
cldevice populate
cldevice list -v
```

The broken disk _d4_ was replaced:

```
cldevice repair d4
```

# EXIT STATUS

The same as for *cluster*(1m). The command handles several operands one after the other. After a failure it continues with the next operand, and
exits with the status of the first failure.

# SEE ALSO

*cluster*(1m), *clnode*(1m), *clquorum*(1m), *quorumd*(1m), *scdidadm*(1m), *scgdevs*(1m), *scdpm*(1m)

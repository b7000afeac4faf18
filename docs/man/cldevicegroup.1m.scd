cldevicegroup(1m)

# NAME

cldevicegroup, cldg - device groups: disks that one node at a time uses

# SYNOPSIS

@synopsis cldevicegroup@
# DESCRIPTION

A device group is a set of disks that belong together. One node, the *primary*, uses them. When it fails or gives them up, another node takes them. A file system or
database on these disks moves with them: see *SUNW.HAStoragePlus*(5).

The cluster gives the disks to another node only when the last primary has given them up, or is dead and fenced. _+_ means all device groups.

The disks stay on their node while a resource group that uses them has failed to stop. They avoid and leave a node where such a group cannot run.

A disk that is in no other device group has an automatic one of the type rawdisk: _dsk/d4_, or _rmt/1023_ for a tape drive. Listings show it with *-v* or when you
name it, and _+_ leaves it out. It is offline until its first use, which creates the device group _disk-d4_; from then on both names mean that group. The first use
is *online*, *switch*, *disable* or a change of the group, *cldevice share*, *cluster mount*, or its name in _GlobalDevicePaths_ or _ServicePaths_. The group of a
drive stays offline.

@more add-node@
The new nodes come at the end of the list.
@more create@
The command returns when the group is online. If the configuration is refused, nothing is left behind. If no node can take the disks, the group stays offline:
remove the cause, then run *online*. *-n* is required, except for a pair; see *PAIRS*.
@more delete@
Refused while a resource uses the group. For a pair, the members remove its configuration, its line in /etc/fstab, and the metadata of DRBD. Each disk
keeps its copy of the data.
@more disable@
The group stays offline until *enable* or *online -e*, also after a boot of the whole cluster.
@more export@
*create -i* reads this file; see *clconfiguration*(5cl). It does not have the mount point of a pair. To save a whole cluster, use *cluster export*.
@more offline@
If the disks are still in use after 5 seconds, they stay on their node, and the state of the group is Error. End the use, and repeat the command.
@more status@
_Secondary_ nodes can take the disks at once, _spare_ nodes are further ones. A node is neither if its path to one of the disks has failed (not yet
for _lvm_), or if its DRBD copy is not up to date.
*Online*; *Degraded*: there are fewer secondary nodes than _numsecondaries_,
or a copy of the data is not up to date (*--json* has the details);
*Offline*; *Wait*: the group is on its way; *Maintenance*; *Error*: a node could not give up the disks, because they are in use.
With *-v* also the reason for the last move.
@subcommands cldevicegroup@
# TYPES

*rawdisk*
	Disks by their device ids, such as d4 (*cldevice*(1m)).

*lvm*
	An LVM volume group. Create it on one node before you create the device group, on disks that all nodes have, and unmount its file systems. LVM notes
	on the disks which node owns the group, and refuses it on the others. Set _system_id_source = "uname"_ in the section _global_ of /etc/lvm/lvm.conf
	on all nodes. Without that the group moves as well, but commands such as *lvextend* refuse it on its own node, too.

	A group with RAID volumes still moves when it has lost a disk. LVM cannot change its owner then, so LVM commands on the primary take it for a
	foreign group; see *lvmsystemid*(7). The first switch after the repair sets the owner again.

	A node does not take the group if it lacks a disk that, as far as the other disks know, still worked: that disk may have newer data. This also
	happens when the primary and a disk fail together. If the disk is lost for good, run *vgchange -ay* _name_ on the owner while the group is
	offline, then *online -n* with that node. *vgs --foreign -o +systemid* shows the owner.

*md*
	A software RAID on shared disks, such as a mirror over two storage systems. *-d* gives the device ids of its disks. The primary has the array as
	/dev/md/_name_, with the name of the device group; use that path in /etc/fstab. md has no lock of its own, so each disk must be fenced by SCSI-3
	reservations.

	Create the array from whole disks on one node, with *mdadm --create --bitmap=internal*, and stop it. No node may assemble it when it boots: add
	_ARRAY <ignore> UUID=..._ to /etc/mdadm/mdadm.conf on each node, and run *update-initramfs -u*. *create* prints the line if it is missing.

	An array that has lost a disk is Degraded, and still moves. Return the disk with *mdadm --re-add* on the primary. A new disk needs *add-device* and
	*mdadm --add*.

	A node does not take the array if it lacks a disk that, as far as the other disks know, still worked: that disk may have newer data. This also
	happens when the primary and a disk fail together. If the disk is lost for good, run *mdadm --assemble --run --config=none* /dev/md/_name_ _disks_ on
	one node while the group is offline, then *online -n* with that node.

*drbd*
	A DRBD resource: two nodes, each with its own disk, and every write goes to both. So you need no shared disk. The cluster can set it up; see *PAIRS*.

	You can also set it up yourself. Then the names after _on_ in its file must be
	those of the nodes, and the file must contain these lines, so that DRBD asks the cluster before it goes on without the other node:

	disk { fencing resource-and-stonith; } ++
handlers { fence-peer "/usr/cluster/lib/sc/drbd_fence"; }

	With DRBD 9 the first line is *net { fencing resource-and-stonith; }*. That version is tested only with its drbdadm, not with its kernel module.

	When DRBD loses its connection, the primary holds back all writes until the other node is dead or the connection is back. DRBD uses one address of each
	node, so give it a redundant path, such as a bond.

	A node that has booted may have old data. Unless it was the last one to run alone, it does not take the disks before it has met the other node. If
	that node is lost for good, run *drbdadm primary --force* _name_, then *online*.

	The group is Degraded unless *drbdadm dstate* _name_ shows UpToDate for both disks.

# A COPY OF A DIRECTORY

*create --data* _directory_ takes one empty disk of the type rawdisk, or a pair. It makes an ext4 with the files that this node has in the directory, and a line in /etc/fstab
of each node; *delete* removes the lines. If this node does not get the group, the files are those of its first node. Nothing is mounted, and the original files stay.
The copy must end within Prenet\_start\_timeout, 300 s. It is refused while a process has a file there open for writing, and if the files need more than 80 % of the disk.
The user of *--owner* must have the same id on all nodes.

*--size* with *-t drbd* and *-n*, in place of *-d*, lets each node make its disk. That is the logical volume cluster-_name_ in the first volume group with room that is
neither shared nor a device group; else the file /var/lib/cluster-data/_name_.img. The metadata of DRBD have a second one, of 16 MiB and 32 MiB for each TiB.
*delete* keeps the first, which holds an ordinary ext4. If a node has lost its copy, *disable* and *enable* make a new one.

# PAIRS

*create -t drbd -d* _node_:_disk_,_node_:_disk_ _name_ sets up DRBD on two disks. Both nodes must be members, and have the package drbd-utils and
DRBD 8.4, which is part of Linux. Leave drbd.service disabled. The first node is the preferred one. A disk is refused if it is in use or shared, has a
signature that *wipefs*(8) knows, or has anything but zeros in its first MiB. The empty disks are not copied, so *drbdadm verify* may find differences in
blocks that were never written. The new device is /dev/drbd/by-res/_name_/0, with the size of the smaller disk.

*--mount* adds an ext4 file system, its line in /etc/fstab, and the resource group _name_-rg with the resource _name_-fs of the type *SUNW.HAStoragePlus*.

If a step fails, the command undoes the others; only a file system that was made already stays on the disks. If the command is killed or reaches its
deadline, delete the groups yourself.

DRBD connects the private addresses of the nodes, so it survives the loss of one link. The first pair has /dev/drbd100 and TCP port 7800, the next one
101 and 7801. Run *disable* before you change _private_netaddr_ of the cluster.

The nodes prove a secret to each other; the data are not encrypted. The secret is in /etc/drbd.d/_name_.res, which the cluster writes at each boot.
*drbdadm up*, *adjust* and *connect* would show it in the list of processes, so restart DRBD with *disable* and *enable*.

To replace a disk, take the resource groups that use the pair offline, run *disable*,
let the link /etc/drbd.d/_name_.disk on its node lead to the new, empty disk, and run *enable*. DRBD then copies the data.

# PROPERTIES

_takeover_after_
	Auto, Lease or Heartbeat\_timeout: the deadline of a lost node that the group waits for. With Auto, only disks that are not fenced wait
	for heartbeat\_timeout.

_failback_
	true: the group returns to its preferred node as soon as that is a member again. Needs _preferenced_. Default: false.

_numsecondaries_
	How many secondary nodes there should be. Default: 1.

_preferenced_
	true: the node list is in the order of preference. false: the device group prefers no node. When it comes online or loses its primary, it goes to the
	node that the resource groups that use it prefer; without such groups, to the first one that can take it. Default: true.

# OPTIONS

@options cldevicegroup@
# EXAMPLES

A volume group on a shared disk, for a database that fails over:

```
vgcreate data /dev/did/dsk/d4
cldevicegroup create -t lvm -n node1,node2 data
```

A file system that fails over, from an empty disk in each node:

```
cldevicegroup create -t drbd -d node1:/dev/vdb,node2:/dev/vdb \\
    --mount /data data
```

A DRBD resource r0 with a file of your own. Run the first two commands on both nodes, the others on one. *new-current-uuid* declares the two disks to be equal, which is true only while
they are empty:

```
drbdadm create-md r0
drbdadm up r0
drbdadm new-current-uuid --clear-bitmap r0
cldevicegroup create -t drbd -n node1,node2 r0
```

# EXIT STATUS

The same as for *cluster*(1m).

# SEE ALSO

*cldevice*(1m), *clresourcegroup*(1m), *scconf*(1m), *scswitch*(1m)

mount.cfs(1m)

# NAME

mount.cfs - mount a file system on all members of the cluster

# SYNOPSIS

*/usr/cluster/bin/mount* *-g* [*-fnrvw*] [*-t* _TYPE_] [*-o* _OPTIONS_] [_DEVICE_] _PATH_

*mount -t cfs* [*-o* _OPTIONS_] _DEVICE_ _PATH_

# DESCRIPTION

Both forms run *cluster mount*. Run one of them once, on one node. The cluster remembers the file system, and each node mounts it when it joins, until
*cluster umount*.

The *mount*(8) of Linux knows neither *-g* nor the option _global_, so these need _/usr/cluster/bin/mount_. That command passes all other command lines to
*mount*(8).

Without _DEVICE_, the line of _PATH_ in _/etc/fstab_ is used. It has the type _cfs_ or the option _global_. It also needs _noauto_ or _nofail_, because
the system mounts its file systems before the node is a member.

# OPTIONS

*-g*, *-o global*
	Mount on all members.

*-t* _TYPE_, *-F* _TYPE_, *-o fstype=*_TYPE_
	ext4 (the default), xfs, btrfs: one node mounts the device, and serves the others. nfs, nfs4, cifs, smb3, ceph, glusterfs, gfs2, ocfs2, lustre, beegfs,
	virtiofs, fuse._NAME_, none (with *-o bind*): each member runs *mount*(8) with the options. Other types are refused.

*-o nosuid*, *nodev*, *noexec*
	In force on all members.

*-o forcedirectio*
	With ext4, xfs and btrfs: the members do not cache what programs read. Includes _syncdir_.

*-o syncdir*, *nosyncdir*
	With ext4, xfs and btrfs. _syncdir_: each *write*(2) waits until the primary has the data, and reports its own errors.

	The default is _nosyncdir_, which is faster: while no other node has the file open or looks at it, *write*(2) returns as soon as the data is on its way.
	All nodes still read the newest data, and it survives the death of the primary. But an error may not be reported until the next *write*(2), *fsync*(2)
	or *close*(2). And if the writing node dies, the data on its way is lost: about 4 MiB at most. *close*(2) waits until the primary has it.

	Writes always wait with O_APPEND, O_DIRECT, O_SYNC and *-o sync*. They also wait once a write has found less than 64 MiB free.

*-o logging*, *noatime*
	Always in force with ext4, xfs and btrfs. _ro_ is refused for these types. Other options go to the file system on the device.

*-f*, *-n*, *-r*, *-v*, *-w*
	As in *mount*(8). *-fv* prints the commands, and changes nothing.

*clresource show -v* shows the options. To change them, run *cluster umount* and mount again.

All users can read the options in the configuration of the cluster. So keep passwords in a file (_credentials=_, _secretfile=_).

# EXAMPLES

```
/usr/cluster/bin/mount -g /dev/did/dsk/d4 /global/web
```

A line of _/etc/fstab_ for *mount /global/web*:

```
/dev/did/dsk/d4 /global/web cfs noauto,fstype=xfs,nosuid 0 0
```

# EXIT STATUS

0: mounted. 1: the command line or the line in _/etc/fstab_ is wrong. 32: the mount has failed.

# SEE ALSO

*cluster*(1m), *SUNW.HAStoragePlus*(5), *mount*(8)

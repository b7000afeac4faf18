mount.cfs(1m)

# NAME

mount.cfs - mount a file system on all members of the cluster

# SYNOPSIS

*/usr/cluster/bin/mount* *-g* [*-fnrvw*] [*-t* _TYPE_] [*-o* _OPTIONS_] [_DEVICE_] _PATH_

*/usr/cluster/bin/mount* *-g* *-a* [*-fv*]

*mount -t cfs* [*-o* _OPTIONS_] _DEVICE_ _PATH_

# DESCRIPTION

All forms run *cluster mount*. Run one of them once, on one node. The cluster remembers the file system, and each node mounts it when it joins, until
*cluster umount*.

The *mount*(8) of Linux knows neither *-g* nor the option _global_, so these need _/usr/cluster/bin/mount_. That command passes all other command lines to
*mount*(8).

Without _DEVICE_, the line of _PATH_ in _/etc/fstab_ or _/etc/vfstab_ is used. It has the option _global_, or in _/etc/fstab_ the type _cfs_. There it also
needs _noauto_ or _nofail_, because the system mounts its file systems before the node is a member.

# AT BOOT

When a node has joined for the first time after its boot, it runs *cluster mount --all*, and logs the output. That mounts these global lines:

- of _/etc/vfstab_: those with _yes_ in the sixth column;
- of _/etc/fstab_: those without _noauto_. They need _nofail_, and 0 in the last column, so that the system does not run *fsck* on a disk that another node
  uses. The system also tries to mount such a line before the node is a member, which fails and does no harm.

A line on one node is enough. If the cluster has a file system at that path, the line has no effect, also if it differs. After *cluster umount*, remove the
line on all nodes, or the next boot mounts it again. *cluster status* names a global line that the boot could not read, until *cluster mount --all* finds
no such line on that node.

# OPTIONS

*-g*, *-o global*
	Mount on all members.

*-a*
	With *-g*: mount the lines that a boot would mount.

*-t* _TYPE_, *-F* _TYPE_, *-o fstype=*_TYPE_
	ext4 (the default), xfs, btrfs: one node mounts the device, and serves the others. nfs, nfs4, cifs, smb3, ceph, glusterfs, gfs2, ocfs2, lustre, beegfs,
	virtiofs, fuse._NAME_, none (with *-o bind*): each member runs *mount*(8) with the options. Other types are refused.

*-o nosuid*, *nodev*, *noexec*
	In force on all members.

*-o forcedirectio*
	With ext4, xfs and btrfs: the members do not cache what programs read. Includes _syncdir_.

*-o syncdir*, *nosyncdir*
	With ext4, xfs and btrfs. _syncdir_: each *write*(2) waits until the primary has the data, and reports its own errors. Each change of mode, owner or times waits for the disk.

	The default is _nosyncdir_, which is faster: while no other node has the file open or looks at it, *write*(2) returns as soon as the data is on its way.
	All nodes still read the newest data, and it survives the death of the primary. But an error may not be reported until the next *write*(2), *fsync*(2)
	or *close*(2). And if the writing node dies, the data on its way is lost: about 4 MiB at most. *close*(2) waits until the primary has it.

	The same holds for the mode, owner and times of a file from its creation to its last close, unless it has a setuid or setgid bit. They reach the disk
	after about a second, at *fsync*(2), and before another node sees them. As on a local disk, a crash can leave a file with its final times and without its data.

	Writes always wait with O_APPEND, O_DIRECT, O_SYNC and *-o sync*. They also wait once a write has found less than 64 MiB free.

*-o stripelinks*
	With ext4, xfs and btrfs: each member connects to the primary over all links of the interconnect that work, and messages with 4 KiB of data or more take
	turns on them. So one program can use the bandwidth of all links. Use it only with links of the same speed, because the slowest one sets the pace. The loss
	of any link makes all members pause.

*-o encryptlinks*
	With ext4, xfs and btrfs: TLS encrypts all data between the members and the primary. Without the option it does so only for members in another
	site. The key is derived from the key of the cluster.

*-o logging*, *noatime*
	Always in force with ext4, xfs and btrfs. _ro_ is refused for these types. Other options go to the file system on the device.

*-o errors=remount-ro*
	The default with ext4, unless the superblock says _panic_: the file system stops writing at its first error. _errors=continue_ lets it go on.

*-o log*, *largefiles*, *intr*, *xattr*, *dfratime*, *nodfratime*
	Options of Solaris that ask for what ext4, xfs and btrfs do here anyway.

*-o setuid*, *nosetuid*, *devices*, *nodevices*, *onerror=panic*
	Options of Solaris. They become _suid_, _nosuid_, _dev_, _nodev_, and _errors=panic_ (ext4) or _fatal\_errors=panic_ (btrfs). xfs has no such option.
	_nologging_, _nolargefiles_, _nointr_, _noxattr_ and other values of _onerror_ are refused.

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

A line of _/etc/vfstab_ that is mounted at boot:

```
/dev/global/dsk/d4 /dev/global/rdsk/d4 /global/web ext4 2 yes global,logging
```

# EXIT STATUS

0: mounted. 1: the command line or the line in _/etc/fstab_ is wrong. 32: the mount has failed.

# SEE ALSO

*cluster*(1m), *SUNW.HAStoragePlus*(5), *mount*(8)

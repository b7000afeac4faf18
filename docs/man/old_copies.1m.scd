old_copies(1m)

# NAME

old\_copies - keep an old copy from passing for the data of a service

# SYNOPSIS

*/usr/cluster/lib/sc/old_copies* *--open* | *--close*

# DESCRIPTION

A file system that moves with a resource group is mounted on one node. On the others, a server could start on the files below the mount point, or write there.
So each node *seals* that directory when the group has been online: it is empty, has the mode 0, and is immutable (*chattr*(1)). That does not hinder a mount.
It lasts after the removal of the service, and of the cluster.

The files that it had are in the folder _.NAME.before-cluster_ beside it. Delete them when you need them no more. The file _README_ there has the command that
ends the seal. As long as a resource has the mount point, the node seals it again.

A directory that a process uses is sealed when that process has ended; the log names it. _/home_, _/opt_, _/root_ and _/usr/local_ are never sealed.

When the package is removed, the node also locks its copy of each replicated database, and prints the command that unlocks it. A new installation unlocks it, too.

# OPTIONS

*--open*
	Ends all seals for a while, because a package may change the owner of its data directory. apt does that by itself. With *rpm* or *dpkg -i*, run it
	first.

*--close*
	Seals these directories again. What has appeared in them moves to the hidden folder.

# EXAMPLES

```
/usr/cluster/lib/sc/old_copies --open
dnf upgrade
/usr/cluster/lib/sc/old_copies --close
```

# FILES

_/var/cluster/sealed_, _/var/cluster/databases_
	The mount points and the databases of this node.

# SEE ALSO

*SUNW.HAStoragePlus*(5), *cluster*(1m)

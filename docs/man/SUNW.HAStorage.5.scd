SUNW.HAStorage(5)

# NAME

SUNW.HAStorage - resource type: waits for disks and shared file systems (obsolete)

# DESCRIPTION

The resource holds up the start of the services that depend on it, until disks and shared file systems can be used on the node. It mounts nothing. Use
*SUNW.HAStoragePlus*(5) for new configurations.

# PROPERTIES

After each property, the parentheses show its default and when you can change it.

*ServicePaths* (none; when disabled)
	Device groups, full paths of block devices, and mount points: of cluster file systems, or those that the system mounts when it boots. Required.

*AffinityOn* (TRUE; when disabled)
	Device groups move to the node of the resource group.

*Prenet_start_timeout* (1800; anytime)
	How long it waits, in seconds. The status of the resource shows what it waits for.

*Postnet_stop_timeout*, *Validate_timeout*, *Monitor_check_timeout* (300; anytime)
	Timeout of each method in seconds.

# EXAMPLES

```
scrgadm -a -t SUNW.HAStorage
scrgadm -a -j wait -g web-rg -t SUNW.HAStorage -x ServicePaths=/srv/www
scrgadm -c -j web -y Resource_dependencies=wait
```

# SEE ALSO

*SUNW.HAStoragePlus*(5), *scrgadm*(1m)

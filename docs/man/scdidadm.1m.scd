scdidadm(1m)

# NAME

scdidadm, didadm - manage device ids

# SYNOPSIS

@synopsis scdidadm@
@synopsis didadm@
# DESCRIPTION

*cldevice*(1m) does the same, and explains device ids. This is the older command. *didadm* is another name of it.

A disk is given by its instance number (_4_), its name (_d4_, _/dev/did/rdsk/d4_) or a path (_/dev/sdb_, _node1:/dev/sdb_). _all_ means all disks; with *-R* all
disks that have been replaced.

*-L* prints the instance number, the path and the name:

```
4        node1:/dev/sdb                 /dev/did/rdsk/d4
4        node2:/dev/sdc                 /dev/did/rdsk/d4
```

# OPTIONS

@options scdidadm@
# EXAMPLES

Give device ids to new disks:

```
scdidadm -r
```

# EXIT STATUS

0: success. 1: the cluster refused the request, or *-c* has found a difference. 2: the command line is wrong.

# SEE ALSO

*cldevice*(1m), *clnode*(1m)

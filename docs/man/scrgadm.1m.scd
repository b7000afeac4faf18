scrgadm(1m)

# NAME

scrgadm - configure resource types, resource groups and resources

# SYNOPSIS

@synopsis scrgadm@
# DESCRIPTION

This command registers resource types, creates, changes and removes resource groups and resources, and prints the configuration.
When the command returns, the change is in force on every member, or on none. Validate methods run before the change, Update methods
after it. New groups are unmanaged and new resources are disabled. Use *scswitch -Z* to start them.

To change the configuration, you must be root or a member of the group cluster-admin. Every user can print it.

# OPTIONS

@more -f@
The file can be in any directory.
@more -h@
Give names or ids, separated by commas.
@more -j@
For a logical host or a shared address the default is the first name of *-l*.
@more -L@
If the type SUNW.LogicalHostname is not registered yet, it is registered first.
@more -n@
By default, interfaces in the subnet of the addresses are used.
@more -S@
It is for scalable services, see *SUNW.SharedAddress*(5). The options are the same as for a logical host.
@more -t@
When you register a type without *-f*, the command searches for a registration file with this name, and with the name without ":version".
It searches _/usr/cluster/lib/rgm/rtreg_ first, then _/opt/cluster/lib/rgm/rtreg_.
@more -v@
With *-p* it prints more details; given twice, all methods and properties. With other options it prints each change.
@more -x@
If the type declares the property PER\_NODE, _name_{_node_}=_value_ sets it for one node.
@more -X@
They must not be in the Nodelist of the group.
@more -y@
Separate the elements of a list with commas. _Type\_version_=_version_ moves a resource to another registered version of
its type. See *r\_properties*(5).
@more --json@
With *-p* it prints the configuration as one JSON object.
@options scrgadm@
# EXIT STATUS

0: success. 1: the cluster refused the request, or a file is missing. 2: the command line is wrong. 3: the deadline has passed.
4: clusterd is not running on this node. 5: permission denied. 13: *-a -t* names a type that is registered already.

# EXAMPLES

Create a web server with its own address on two nodes:

```
scrgadm -a -t SUNW.gds
scrgadm -a -g web-rg -h node1,node2
scrgadm -a -L -g web-rg -l www
scrgadm -a -j web -g web-rg -t SUNW.gds -x Start_command=/opt/web/start -y Port_list=80/tcp
scswitch -Z -g web-rg
```

# SEE ALSO

*scswitch*(1m), *scstat*(1m), *cluster*(1m)

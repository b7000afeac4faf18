clconfiguration(5cl)

# NAME

clconfiguration - the configuration of a cluster as XML

# DESCRIPTION

The subcommand *export* of the cluster commands writes this format, and their option *-i* reads it. Use it to save a configuration, or to copy it
to another cluster. *cluster apply* and *cluster restore* read it, too. The text of *cluster export --text* is easier to edit.

/usr/cluster/lib/xml/cluster.dtd defines the elements. A command checks the whole file against it before it changes anything, and reports the first
error with its line. It reads no other files that the XML refers to.

A file may contain all elements or only some. Each command reads only its own elements.

[[ *Element*
:[ *Command*
:[ *Content*
|  *node*
:  clnode
:  *name*, *id*; its adapters of the interconnect in *transportNode*, with the property *ip\_address*
|  *quorumNode*, *quorumDevice*
:  clquorum
:  *name*, *type*, the nodes that are connected in *quorumDevicePath*, properties. Votes are written, but ignored when read
|  *device*
:  cldevice
:  *name*, its first path as *ctd*, the nodes in *devicePath*, properties. Only written
|  *devicegroup*
:  cldevicegroup
:  *name*, *type*, *memberDevice*, the nodes in their order, properties
|  *resourcetype*
:  clresourcetype
:  *resourcetypeRTRFile*, the nodes (or *allNodes*), methods (ignored when read), properties
|  *resourcegroup*
:  clresourcegroup
:  *failoverMode*, *managedState* (ignored when read: a new group is unmanaged), the nodes in their order, properties
|  *resource*
:  clresource, clreslogicalhostname, clressharedaddress
:  *resourcegroupRef*, *resourcetypeRef*, *state* and *monitoredState* on each node, properties. They decide where a new resource is enabled and
   monitored

*cluster export* also writes properties of the element *cluster*: export\_version, the generation of each table, and the keys that no element has
("table/TABLE/KEY"): settings of the cluster and the nodes, disks, device groups, and the texts of the types. Only *cluster apply* and *cluster restore* read them.
It writes the elements *device* and *devicegroup* only if *-t* names them.

A *property* has a *name* and a *value*. The name "NAME{NODE}" sets the value for one node. A property with *readonly* "true" is ignored when read.

Reading an object has the same effect as the same options on the command line. Options on the command line override the file.
Objects are created in the order of the file. An export writes an object after the objects that it depends on.

# EXAMPLES

Export types, groups and resources on one cluster:

```
clrt export -o types.xml
clrg export -o groups.xml
clrs export -o resources.xml
```

Copy the files to another cluster, and create the same objects there:

```
clrt register -i types.xml +
clrg create -i groups.xml +
clrs create -i resources.xml +
```

# SEE ALSO

cluster(1m), clnode(1m), clquorum(1m), clresourcetype(1m), clresourcegroup(1m), clresource(1m)

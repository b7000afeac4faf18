clresourcetype(1m)

# NAME

clresourcetype, clrt - registered resource types

# SYNOPSIS

@synopsis clresourcetype@
# DESCRIPTION

A resource type defines how the cluster starts, stops and monitors a kind of service. The cluster reads the registration file (RTR file) when you
register the type, and keeps a copy. You can give a type with or without its vendor and version: nfs, SUNW.nfs, SUNW.nfs:3.2. _+_ means all registered
types. For *register* it means all types that have a registration file on this node and are not registered yet.

@more export@
*register -i* reads this file. See *clconfiguration*(5cl).
@more list@
With *-v* also the nodes where they are installed.
@more register@
Without *-f* the command reads the file with the name of the type in /usr/cluster/lib/rgm/rtreg
or /opt/cluster/lib/rgm/rtreg.
The types ocf:_PROVIDER_:_AGENT_ and systemd:_UNIT_ need no file; see *OCF*(5) and *systemd_types*(5).
@more remove-node@
If the type was installed on all nodes, it is then installed on all other nodes.
@subcommands clresourcetype@
# OPTIONS

@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@options clresourcetype@
# EXAMPLES

Register a type that comes with Parhelion, and a type with its own registration file:

```
clresourcetype register SUNW.gds
clresourcetype register -f /opt/ACMEdb/etc/ACME.db ACME.db
clresourcetype show ACME.db
```

# EXIT STATUS

The same as for *cluster*(1m). After a failure the command continues with the next operand, and exits with the status of the first failure.

# SEE ALSO

*clresourcegroup*(1m), *clresource*(1m), *scrgadm*(1m), *rt\_properties*(5), *cluster*(1m)

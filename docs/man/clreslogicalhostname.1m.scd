clreslogicalhostname(1m)

# NAME

clreslogicalhostname, clrslh - logical hosts

# SYNOPSIS

@synopsis clreslogicalhostname@
# DESCRIPTION

A logical host is a resource of the type SUNW.LogicalHostname. Its addresses move with its group. The subcommands work like those
of *clresource*(1m), but only on resources of this type. A new cluster has the type registered. _+_ means all logical hosts.

@more delete@
*-F* removes them from the dependencies of other resources, and disables them first.
@more export@
*create -i* reads this file. See *clconfiguration*(5cl).
@more list@
With *-v* also type and group.
@more list-props@
Without *-l* only the extension properties.
@more status@
With *-v* also the type, the group, and whether the resource is enabled and monitored.
@subcommands clreslogicalhostname@
# OPTIONS

@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@more -n@
Without *-n* the change holds for all nodes, and replaces settings for single nodes. On nodes where a resource is disabled, its group runs without it.
@more --dry-run@
See the same option in *clresourcegroup*(1m).
@options clreslogicalhostname@
# EXAMPLES

Create an address that moves with the group web-rg. All nodes must have the name _app1_ in DNS or _/etc/hosts_:

```
clreslogicalhostname create -g web-rg app1
```

# EXIT STATUS

The same as for *cluster*(1m). After a failure the command continues with the next operand, and exits with the status of the first failure.

# SEE ALSO

*clresource*(1m), *clresourcegroup*(1m), *SUNW.LogicalHostname*(5), *cluster*(1m)

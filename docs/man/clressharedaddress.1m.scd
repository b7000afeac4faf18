clressharedaddress(1m)

# NAME

clressharedaddress, clrssa - shared addresses

# SYNOPSIS

@synopsis clressharedaddress@
# DESCRIPTION

A shared address is a resource of the type *SUNW.SharedAddress*(5): an address of a scalable service. Its node distributes the connections over the
nodes of the service. The subcommands work like those of *clresource*(1m), but only on resources of this type. _+_ means all shared addresses.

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
@subcommands clressharedaddress@
# OPTIONS

@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@more -n@
Without *-n* the change holds for all nodes, and replaces settings for single nodes. On nodes where a resource is disabled, its group runs without it.
@more --dry-run@
See the same option in *clresourcegroup*(1m).
@options clressharedaddress@
# EXAMPLES

Create an address for services that run on several nodes:

```
clressharedaddress create -g address-rg app2
```

# EXIT STATUS

The same as for *cluster*(1m). After a failure the command continues with the next operand, and exits with the status of the first failure.

# SEE ALSO

*clresource*(1m), *clresourcegroup*(1m), *cluster*(1m)

clresource(1m)

# NAME

clresource, clrs - resources

# SYNOPSIS

@synopsis clresource@
# DESCRIPTION

A resource is an instance of a resource type in a resource group. _+_ means all resources. The order of the operands does not matter: resources are
enabled, disabled and deleted in the order of their dependencies.

@more accept-loss@
For the primary role of a replicated service, when the nodes that may have the last commits are gone for good. The command prints the record and the
positions of the nodes, and asks before it goes on. It is refused while a node has all commits or is still answering. The missing nodes must be off.
See *scha_election_get*(3ha).

Also for a service that is bound to a node which is gone. It starts on another node with the files that it finds, and its next write binds it there.
@more delete@
*-F* removes them from the dependencies of other resources, and disables them first.
@more export@
*create -i* reads this file. See *clconfiguration*(5cl).
@more list@
With *-v* also type and group.
@more list-props@
Without *-l* only the extension properties.
@more monitor@
A monitor that has failed to start is started again.
@more status@
With *-v* also the type, the group, and whether the resource is enabled and monitored.
@subcommands clresource@
# OPTIONS

@more -i@
*-* is standard input. The operands select objects from the file; without operands or with *+* all objects are used. Options on the command line
override the file. See *clconfiguration*(5cl).
@more -n@
Without *-n* the change holds for all nodes, and replaces settings for single nodes. On nodes where a resource is disabled, its group runs without it.
@more --dry-run@
See the same option in *clresourcegroup*(1m).
@more -a@
These are types, groups and other resources. They must be in the same file.
@options clresource@
# EXAMPLES

Create a web server that uses the address of the resource app1, show its state, and change a property:

```
clresource create -g web-rg -t SUNW.gds -p Resource_dependencies=app1 -p Port_list=80/tcp -p Start_command="/usr/sbin/nginx -g 'daemon off;'" web
clresource status -v web
clresource set -p Retry_count=4 web
```

# EXIT STATUS

The same as for *cluster*(1m). *create* and *enable* wait until the resource has started on the nodes where its group is online. If the resource fails to
start, or its group goes offline on all nodes because of it, the command prints the reason and fails. The change to the configuration stays. After a failure
the command continues with the next operand, and exits with the status of the first failure.

# SEE ALSO

*clresourcegroup*(1m), *clresourcetype*(1m), *clreslogicalhostname*(1m), *scrgadm*(1m), *r\_properties*(5), *cluster*(1m)

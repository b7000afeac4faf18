scha_resource_get(1ha)

# NAME

scha_resource_get - print information about a resource

# SYNOPSIS

@synopsis scha_resource_get@
# DESCRIPTION

This command prints one value about a resource. *scha_cmds*(1ha) describes the output. The daemon of this node answers at once, even when the
cluster is busy. Every user can run the command; an extension property with text needs root, a role, or a process of the same resource group. Tags can be in upper or lower case.

# OPTIONS

@more -G@
Without this option the command finds the group itself.
@more -Q@
For example db{LOCAL\_NODE}.
@more -Z@
There are no zone clusters. With the name of a running container of this machine, the answer is the same as in that container. With any other name
than that of this cluster, the command fails with error 64.
@options scha_resource_get@
# TAGS

@tags resource@

Values that differ between nodes are those of this node. A tag that ends in \_NODE takes the name of another node. You can also use the tags of
*scha_resourcetype_get*(1ha), to get information about the type of the resource. *r_properties*(5) describes the properties. NETWORK\_RESOURCES\_USED
has the configured value and the address resources that the resource depends on. If the type has no monitor, MONITORED\_SWITCH is DISABLED, and a running
resource is ONLINE\_NOT\_MONITORED.

# EXAMPLES

Print a standard property, and an extension property with its type on the first line:

```
scha_resource_get -O RETRY_COUNT -R web -G web-rg
scha_resource_get -O EXTENSION -R web -G web-rg Start_command
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha): 4 for an unknown tag, 15 for a property that the type does not
declare, 13 for a count of restarts if the type lacks Retry\_interval, 3 for a wrong command line. After an error the command prints nothing to standard output.

# SEE ALSO

*scha_cmds*(1ha), *scha_calls*(3ha), *scha_resource_setstatus*(1ha), *r_properties*(5)

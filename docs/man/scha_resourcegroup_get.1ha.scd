scha_resourcegroup_get(1ha)

# NAME

scha_resourcegroup_get - print information about a resource group

# SYNOPSIS

@synopsis scha_resourcegroup_get@
# DESCRIPTION

This command prints one value about a resource group. *scha_cmds*(1ha) describes the output. The daemon of this node answers at once, even when the
cluster is busy. Every user can run the command. Tags can be in upper or lower case.

# OPTIONS

@more -Z@
There are no zone clusters. With the name of a running container of this machine, the answer is the same as in that container. With any other name
than that of this cluster, the command fails with error 64.
@options scha_resourcegroup_get@
# TAGS

@tags group@

The properties are described in *rg_properties*(5).

# EXAMPLES

```
scha_resourcegroup_get -O RG_STATE_NODE -G web-rg node2
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha): 4 for an unknown tag, 15 for a property that the type does not
declare, 3 for a wrong command line. After an error the command prints nothing to standard output.

# SEE ALSO

*scha_cmds*(1ha), *scha_calls*(3ha), *rg_properties*(5)

scha_cluster_get(1ha)

# NAME

scha_cluster_get - print information about the cluster

# SYNOPSIS

@synopsis scha_cluster_get@
# DESCRIPTION

This command prints one value about the cluster. *scha_cmds*(1ha) describes the output. The daemon of this node answers at once, even when the
cluster is busy. Every user can run the command. Tags can be in upper or lower case.

# OPTIONS

@more -Z@
There are no zone clusters. With the name of a running container of this machine, the answer is the same as in that container. With any other name
than that of this cluster, the command fails with error 64.
@options scha_cluster_get@
# TAGS

@tags cluster@

The argument is a node name, a node id or the name of a load limit. For a load limit the command prints a value for each node, as _node=value_ or
_node=soft/hard_. 0 means no soft limit, and -1 no hard limit. If no node has the limit, the error is SCHA\_ERR\_PROP. The tags that show
SCHA\_ERR\_TAG are documented, but always fail, because there are no private strings. Each node has a zone called global, and one for each of its containers.

# EXAMPLES

Print the nodes of the cluster; print the state of node2:

```
scha_cluster_get -O ALL_NODENAMES
scha_cluster_get -O NODESTATE_NODE node2
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha): 4 for an unknown tag, 15 for a property that the type does not
declare, 3 for a wrong command line. After an error the command prints nothing to standard output.

# SEE ALSO

*scha_cmds*(1ha), *scha_calls*(3ha), *scha_resource_get*(1ha), *scha_resourcegroup_get*(1ha)

zonename(1)

# NAME

zonename - print the name of the zone, for agents from Solaris

# SYNOPSIS

*zonename*

# DESCRIPTION

In a container that is a node of a running cluster, this command prints the name of the container. Everywhere else it prints _global_.

# EXAMPLES

```
zonename
```

# SEE ALSO

*scha_cluster_get*(1ha), *clinfo*(1m)

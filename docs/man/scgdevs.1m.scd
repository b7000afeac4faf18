scgdevs(1m)

# NAME

scgdevs - give device ids to the disks of all nodes

# SYNOPSIS

@synopsis scgdevs@
# DESCRIPTION

*scgdevs* claims all disks for the cluster, and prints the new ones. It does the same as *cldevice* *populate*, see *cldevice*(1m).

# OPTIONS

@options scgdevs@
# EXAMPLES

```
scgdevs
```

# EXIT STATUS

0: success. 1: the cluster refused the request. 2: the command line is wrong.

# SEE ALSO

*cldevice*(1m), *clnode*(1m)

scversions(1m)

# NAME

scversions - show or commit an upgrade

# SYNOPSIS

@synopsis scversions@
# DESCRIPTION

A cluster is upgraded one node at a time. Meanwhile the new release speaks and writes the _level_ of the old one, so any node can go back.
Features that need a higher level are refused.

Without *-c* the command prints one of three answers: a commit is needed; it cannot be performed yet, with the node that it waits for; it is
not needed.

*scversions -c* raises the level, and migrates the configuration: a setting that you have not set gets the default of a new cluster. All nodes
must be members and run the new release, and no operation may be open. After that the clusterd of the old release refuses to start, and
the resource types that come with Parhelion get their new methods and properties. A commit cannot be undone. If none is needed, the command
says so and succeeds.

With *--json* the answer is in the members *commit_needed* and *commit_possible*.

# OPTIONS

@options scversions@
# EXAMPLES

When the last node runs the new release:

```
scversions -v
scversions -c
```

# EXIT STATUS

The same as for *scrgadm*(1m).

# SEE ALSO

*cluster*(1m), *clnode*(1m)

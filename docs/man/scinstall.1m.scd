scinstall(1m)

# NAME

scinstall - create a cluster in a dialogue, or print the release

# SYNOPSIS

@synopsis scinstall@
# DESCRIPTION

Without options, *scinstall* asks for the machines, the networks of the interconnect, the systemd units to disable and the name of a new cluster. It
runs *cluster create --nodes* with *--dry-run*, which checks the machines and shows the plan. If you agree, it runs the command itself. On a machine that
is a node, it adds another machine in the same way, by *clnode add*. It prints each command that it runs. It exits with 1 if a check fails, if you do not
agree, or if the input ends.

With *-p* it prints the release of Sun Cluster that Parhelion is compatible with, for software that asks for it. The other forms of Sun Cluster's command do
not exist.

# OPTIONS

@options scinstall@
# FILES

_/etc/cluster/release_
	The release as text. It is written when a machine becomes a node.

# EXAMPLES

```
scinstall -p
```

# SEE ALSO

*cluster*(1m), *clnode*(1m), *clinfo*(1m)

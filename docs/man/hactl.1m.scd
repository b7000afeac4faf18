hactl(1m)

# NAME

hactl - requests of fault monitors

# SYNOPSIS

@synopsis hactl@
# DESCRIPTION

This command belongs to the 2.x API. The fault monitor of a service calls it when a logical host should move to another node. The cluster checks the request:

- giving up (*-g*): another potential master is up, and its fm_check methods succeed. The logical host has not left that node within *Pingpong_interval* (300 seconds).
- taking over (*-t*): this node has a public network, and its own services pass fm_check, each within its time limit (*hareg -t*). The logical host has not moved within that time.

The cluster key stands for the state of the cluster. Read it before a probe, and pass it with *-k*. If the logical host has moved since, the fault may be cured, and the
request is refused.

# OPTIONS

@options hactl@
# EXAMPLES

A fault monitor on the master of hahost1 gives up:

```
key=$(hactl -f cluster_key)
probe || hactl -g -s hainnamed -k $key -l hahost1
```

# EXIT STATUS

0: done; with *-n*: the request would be accepted. 1: wrong command line. 2: refused. 3: the key is too old. 4: this node is not a member of a cluster. 5: there is no such
host or service. 7: not finished in time.

# SEE ALSO

*hareg*(1m), *haget*(1m), *haswitch*(1m)

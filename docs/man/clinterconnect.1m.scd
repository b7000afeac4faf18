clinterconnect(1m)

# NAME

clinterconnect, clintr - the private networks between the nodes

# SYNOPSIS

@synopsis clinterconnect@
# DESCRIPTION

The nodes of a cluster talk to each other over up to 8 private networks. A *cable* connects an adapter of a node to one of them:

	_node1:eth2,switch2_

_switch2_ is the second private network. It needs no definition of its own. With two nodes, _node1:eth2,node2:eth2_ connects their adapters directly.

Applications use a network only while all nodes have an enabled adapter on it. All changes take effect while the cluster runs.

One more link may be on the public network: _node1:eth0,public_. It is listed as _switch8_. Its adapters stay public adapters. It carries
the heartbeats, the messages of corosync, and encrypted connections. Private host names and scalable services never use it. It does not replace the last
private network. While the cluster has only one link, *status* and *show* print the command that adds it.

@more add@
The adapter must have an IP address. The command finds it, or you name it: _node1:eth2=10.1.2.1,switch2_.
@more disable@
Concerns all nodes, also when you name a single adapter. Private host names and scalable services then use other networks; the messages of the cluster
still use this one, too, as long as it works. The command refuses to cut the last path that works between two nodes.
@more export@
Writes adapters, switches and cables; see *clconfiguration*(5cl).
@more remove@
The other nodes cannot use this private network either, until the node has an adapter there again.
@more status@
*Path online*: it works. *faulted*: no packets arrive. *waiting*: not all nodes have an enabled adapter on this network.
@subcommands clinterconnect@
# OPTIONS

@options clinterconnect@
# EXIT STATUS

The same as for *cluster*(1m). After a failure the command continues with the next cable, and exits with the status of the first failure.

# EXAMPLES

Give the cluster a third private network:

```
clinterconnect add node1:eth4,switch3 node2:eth4,switch3 node3:eth4,switch3
clinterconnect status
```

# SEE ALSO

*cluster*(1m), *clnode*(1m), *scconf*(1m), *scstat*(1m)

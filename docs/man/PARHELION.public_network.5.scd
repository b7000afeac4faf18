PARHELION.public_network(5)

# NAME

PARHELION.public_network - resource type: moves a group without an address away from a node that clients cannot reach

# DESCRIPTION

When the public network of its node has been down for half a second, the monitor asks for a giveover of the group. Nodes whose network is down, too, refuse
it. If none takes the group, the resource is faulted, and asks again every 10 s.

The resource starts on any node. So after a failover or a switch to a node without network, the group moves once more.

*cluster service add* and *cluster database create* make this resource if there is no *--address*. *SUNW.LogicalHostname*(5) does the same for its address.

# PROPERTIES

*Adapter*
	The adapter that clients use, such as eth0, or its group, such as nafo0. It can differ between nodes. Default: empty; the network is then
	down only if all public adapters of the node are.

*Hosts*, *Hosts_needed* (1)
	Up to 16 hosts, such as routers. The network also counts as down if fewer than Hosts\_needed of them answer to *ping*(8), twice in a row.
	Each has 2 s to answer. Default: none.

*Thorough_probe_interval*
	The seconds between these pings. Default: 10.

# EXAMPLES

A node has a second public network, for administration:

```
clresource disable shop-net
clresource set -p Adapter=eth0 shop-net
clresource enable shop-net
```

# SEE ALSO

*PARHELION.health_check*(5), *cluster*(1m), *pnmstat*(1m)

Examples: /usr/share/doc/parhelion/load-balancers.md

SUNW.LogicalHostname(5)

# NAME

SUNW.LogicalHostname - resource type: addresses that move with their group

# DESCRIPTION

The addresses of the host names are active only on the node where the group is online. The resource uses all IPv4 and IPv6 addresses of a name
for which the node has an interface.

To activate an address, the node needs an interface on its subnet with a carrier. The node first asks its neighbours for the address. If another machine
has it, the start fails, unless that machine is a dead node. Then the node announces the address to its neighbours. A stop removes
only the addresses that the start has added, and needs no name service.

While the methods Prenet_start and Postnet_stop of other resources run, the addresses are _plumbed_, but down: a server can bind them, and the node
does not answer for them. Linux has no such state for one address. So *ip address* does not list them, and the setting ip_nonlocal_bind of IPv4 or IPv6
is 1 during that time, for all programs. If it was 1 before, it stays 1.

If an address is removed by hand or by a restarted network service, the fault monitor adds it again, and reports that in the status of the resource. If this
fails for 2 seconds, the group moves to another node. That happens, for example, when another machine has taken the address, or when the node has lost
its own address on the subnet. The monitor restores the route to the subnet in the same way.

The monitor also announces the addresses again, for ever. If another machine answers for one of them, the resource is degraded, and has the values
*claimed* (the address) and *claimed_by* (the MAC address of that machine).

After a start, the node resets the TCP connections that clients still have with the last owner of the addresses.

If the node has no interface for the IPv4 or IPv6 address of a name, although an earlier start had one, the resource starts with the others, and is
degraded. The monitor adds the address when there is an interface.

If clients cannot reach the addresses, because no adapter of their public network works on this node (see *pnmset*(1m)), the group moves to another node. If no node is better, it
stays, and the status of the resource says why.

The names are resolved at every start. If the name service has no answer within 150 ms, /etc/hosts counts, and then the addresses of the last
start on any node. The cluster forgets these when all nodes are down.
The status of the resource says if a name has other addresses than at the last start.

A new resource is refused if a name has different addresses on different nodes, or if another resource has one of its addresses, by any name.

You cannot disable an address alone while an enabled resource uses it. Only resources that name a disabled address in their dependencies wait
for it.

# PROPERTIES

After each property, the parentheses show its default and when you can change it.

## Extension properties

*HostnameList* (none; when disabled)
	The host names, at least one. *scrgadm -L -l* sets it.

*NetIfList* (empty; anytime)
	The interface to use on each node: adapter@node or group@node, such as eth0@node1, nafo0@node1 or sc_ipmp0@1. The address is on the active adapter of that group. A node that is not in the list uses
	an interface on the subnet of the address. *scrgadm -L -n* sets the property. A node that does not exist is refused.

*CheckNameService* (TRUE; anytime)
	FALSE: resolve names only by /etc/hosts.

*Routed* (FALSE; when disabled)
	TRUE: an address outside the subnets of the node goes on its first public adapter, or that of NetIfList, as /32 or /128.
	Each address gets a route in the kernel table 250, for a routing daemon to export. Route and address have a metric that falls with each start.
	_networks.md_ has configurations for BIRD and FRR.

*CheckRoute* (TRUE; anytime)
	With Routed: each second the monitor gives the default gateway a ping for the address. If three in a row do not come back to this node, the resource is degraded.
	With a Route_command that happens only after a ping has come back. If the pings have worked before, on any node, the group moves after 15 s. The routers
	may be at fault, so it tries each node only once within Pingpong_interval.

*Route_command* (empty; when disabled)
	Full path of a program. It gets the arguments *up* and an address after the address is added; if it fails, so does the start. It gets *down* and the
	address before the address is removed. If a script has the line *#$repeat*, the monitor calls it with *up* each second, and the resource is degraded
	while that fails. _/usr/cluster/lib/rgm/types/LogicalHostname/announce-bird_ is such a script for BIRD 2; see EXAMPLES.

## Standard properties

*Failover_mode* (HARD; anytime)
	HARD: if a node cannot remove the address, it panics, so that the address is not active on two nodes; see *failfastd*(1m).

*Prenet_start_timeout*, *Start_timeout*, *Stop_timeout*, *Postnet_stop_timeout*, *Validate_timeout* (300; anytime)
	Timeout of each method in seconds, at least 60.

*Update_timeout*, *Monitor_start_timeout*, *Monitor_stop_timeout*, *Monitor_check_timeout* (300; anytime)
	Timeout of each method in seconds.

*Cheap_probe_interval* (60; anytime)
	Longest time between two announcements, in seconds.

*Retry_count* (2; anytime), *Retry_interval* (300; anytime), *Thorough_probe_interval* (60; anytime)
	Not used: the kernel notifies the monitor of changes.

# FILES

_/usr/cluster/lib/rgm/rtreg/SUNW.LogicalHostname_
	The registration file. *scrgadm -a -L* registers the type automatically.

_/run/cluster/logical-hostname/RESOURCE_
	The addresses that the resource has activated on this node.

_/run/cluster/plumbed_
	The resources whose addresses are plumbed.

# EXAMPLES

```
scrgadm -a -L -g web-rg -l www
scrgadm -a -L -j mail-ip -g mail-rg -l mail -n eth1@node1,eth1@node2
```

For _announce-bird_, each node has a protocol for each address in its _bird.conf_:

```
router id from "eth*";
protocol device {}
protocol direct ha_192_0_2_7 { ipv4 { import where net = 192.0.2.7/32; }; }
protocol bgp { local as 65001; neighbor 10.0.0.254 as 65000; ipv4 { import none; export all; }; }
```

If the protocol has the option *disabled*, a reload of BIRD withdraws the route until the next call of the script.

# SEE ALSO

*scrgadm*(1m), *scswitch*(1m), *SUNW.gds*(5)

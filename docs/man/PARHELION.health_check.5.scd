PARHELION.health_check(5)

# NAME

PARHELION.health_check - resource type: answers the HTTP health checks of load balancers

# DESCRIPTION

The resource runs on each node of a service or a database, and answers GET, HEAD and OPTIONS by plain HTTP. *cluster service add* and
*cluster database create* make it with *--health-port*.

The status is 200 if the node has a lease, and has the role that the path names. Otherwise it is 503; for an unknown path, 404.

*/primary*, */*, */master*, */leader*, */read-write*
	The primary of the database. For a service: its resource is online here, and not faulted.
	With *?leaving=404*, the status is 404 while its group drains.

*/replica*
	A replica that may get readers. With *?lag=*_SIZE_, that limit replaces Max\_reader\_lag.

*/read-only*
	Either of the two.

*/quorum*, */async*, */read-only-quorum*
	As */replica* and */read-only*, but only a replica that commits may wait for, or only another one.

*/sync*, */read-only-sync*
	The same, but only a replica that each commit waits for. If commits wait for any one of two replicas, neither passes.
	Such a replica has received each commit, but may not have replayed it yet.

*/standby-leader*
	The node of a standby cluster that streams from the peer. It also passes */leader* and */read-only*.

*/health*, */readiness*
	The server runs, in any role.

*/liveness*
	Any node with a lease.

If the port is taken on a node, the status of the resource says so, and it tries again each second. Within 10 s a service, or the primary of a database, moves
to a node that answers. A server that hangs is restarted within 20 s. On a node that is on standby, the answers go on while the
service runs there.

# PROPERTIES

*Resource*
	The resource of the service, or that of the instances of a database. Required.

*Port*
	The TCP port, on all addresses of the node. Default: 8008.

# EXAMPLES

Health checks for a database that exists:

```
clresourcetype register PARHELION.health_check
clresource create -g shop-instances-rg -t PARHELION.health_check -p Resource=shop shop-health
```

# SEE ALSO

*PARHELION.public_network*(5), *cluster*(1m), *clresource*(1m)

Examples: /usr/share/doc/parhelion/load-balancers.md

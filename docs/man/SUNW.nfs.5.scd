SUNW.nfs(5)

# NAME

SUNW.nfs - resource type: an NFS server

# DESCRIPTION

Serves NFS version 4, and on request version 3. Clients keep their mounts, open files and locks when the server restarts or moves. Kerberos is not built yet.

The property Pathprefix of the group names a directory on its shared disk. PATHPREFIX/SUNW.nfs has the list of clients, and the file dfstab.RESOURCE, which must
belong to root. Do not share that directory. The file is read at each start; after a change, disable and enable the resource. Each line is a comment or

	share [-F nfs] [-o OPTIONS] [-d TEXT] PATH

The options are rw (the default), ro, rw=CLIENTS, ro=CLIENTS, root=CLIENTS, anon=UID and sec=sys. CLIENTS are host names, IPv4 addresses and networks (@192.0.2.0/24), joined
by colons; netgroups are not supported. Only the most specific entry applies to a client: host, then network, then everyone. Clients must use a port below 1024.

Groups with NFS-Ganesha and without Version_3 can share a node. Each has its own server and grace period, so its clients do not notice when another group
comes, leaves or fails. Each answers at the addresses of its group, and of groups without NFS that a positive affinity ties to it. The oldest also answers
at those of the node. Restart it after you add one.

The kernel's server, and any with Version_3, listens on all addresses. So does NFS-Ganesha where it may not load an eBPF program. The cluster puts no other
NFS group with the same port on that node: such a group takes another node, or stays offline. *cluster check* warns of that, unless RG_affinities=--GROUP says which one yields.

/etc/exports is not used. Mask the services nfs-server, nfsdcld and nfs-ganesha.

The probe is the null procedure of NFS. Probe_timeout replaces the properties of Sun Cluster for single daemons, such as Nfsd_nullrpc_timeout.

# PROPERTIES

*Server*
	KERNEL, GANESHA or AUTO, the default: the server that the resource has used before; else that of the kernel if there is one; else NFS-Ganesha.
	After a change, clients must mount again.

*Grace_period*
	After a start, clients have this many seconds to reclaim their locks. Opening files may wait that long. It is also the length of a lease.
	10 to 120; default: 90.

*Version_3*
	TRUE: it also serves version 3. Default: FALSE. The nodes need rpcbind and nfs-common. The resource runs rpc.statd, so mask rpc-statd; such a node can
	mount version 3 from other servers only with nolock. Open the ports 111, 662, 20048 and 32803, for TCP and UDP. To keep its locks, a client must
	run rpc.statd, and be reachable from the nodes.

*Port_list*
	One port. Default: 2049/tcp.

# EXAMPLES

```
clrt register SUNW.nfs
clrs create -g app-rg -t SUNW.nfs -p Resource_dependencies_offline_restart=disk -p Grace_period=10 nfs
```

# SEE ALSO

*data_services*(5), *clresource*(1m)

Examples: /usr/share/doc/parhelion/applications.md

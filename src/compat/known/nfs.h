/* Which resources of SUNW.nfs can share a node.  Pure; the agent, the warnings and the placement use it. */
#pragma once

/* Start publishes this value, because the properties do not say which server AUTO has chosen. */
#define NFS_VALUE	    "nfs_server"
#define NFS_KERNEL	    "kernel"
#define NFS_GANESHA	    "ganesha"
#define NFS_GANESHA_UNBOUND "ganesha_unbound" /* the node could not confine it to its own addresses */

#define NFS_SHARING_RULE "NFS servers share a node only with Server=GANESHA and Version_3=FALSE"

struct nfs_server {
	bool is_kernel, has_version_3, is_unbound;
	long port;
};

bool nfs_servers_conflict(struct nfs_server a, struct nfs_server b);

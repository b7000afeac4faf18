PARHELION.primary(5)

# NAME

PARHELION.primary - resource type: the primary role of a replicated database

# DESCRIPTION

The resource is in a failover group, together with the address for writers, or with a *PARHELION.public_network*(5). That group has the affinity ++ to the group of the instances, and the resource
depends on theirs. *cluster database create* makes all of them.

Before the group starts, the cluster asks each node for the position of its log, and elects one that has every acknowledged commit. Prenet_start promotes the
instance there. Stop shuts that server down in order; it starts again as a replica.

Each promotion needs an election. So if the resource alone is enabled again, its start fails, and the group then starts anew.

# PROPERTIES

*Instances*
	The resource that runs the servers. Required.

*Prenet_start_timeout*
	How long the elected server may replay its log. Default: 3600.

# EXAMPLES

```
clresourcegroup explain shop-rg
clresourcegroup switch -n node2 shop-rg
```

# SEE ALSO

*PARHELION.mariadb_replica*(5), *PARHELION.postgresql_replica*(5), *cluster*(1m), *clresource*(1m)

Examples: /usr/share/doc/parhelion/databases.md

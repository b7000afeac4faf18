rg_properties(5)

# NAME

rg_properties - properties of resource groups

# DESCRIPTION

Every resource group has all of these properties.

# PROPERTIES

@properties group@

# NOTES

If the hard load limits (*clnode*(1m)) leave no room for a group, it displaces groups of lower Priority, first those with Preemption\_mode
No\_cost. Groups with Preemption\_mode Never or with RG\_system are not displaced, nor are suspended and quiesced groups.

A group with a Site leaves a node of another site, and stays offline if its site has no node left. A group that elects its node cannot have one.

Programs wait while a cluster file system or a global device moves to another server. Groups with Global\_resources\_used \* are _frozen_ meanwhile: the time
limits of their methods stand still, for at most 10 minutes a method, and RG\_is\_frozen is TRUE. A group is not frozen if no node can run the server, or if
dependencies or affinities connect it with the group of the server.

In all groups with \*, failed probes do not count during the move, nor for as long again afterwards, up to 30 s. This ends after 10 minutes; moves less than
a minute apart count as one. A crashed service is still restarted. A restart that an agent does without the cluster is not held back.

# EXAMPLES

Keep a group on its node when a more preferred node comes back, and do not return it to a node within ten minutes after it has failed there:

```
clresourcegroup set -p Failback=FALSE -p Pingpong_interval=600 web-rg
clresourcegroup show -p Failback,Pingpong_interval web-rg
```

# SEE ALSO

*scha_resourcegroup_get*(1ha), *scrgadm*(1m), *r_properties*(5)

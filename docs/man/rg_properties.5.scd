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

# EXAMPLES

Keep a group on its node when a more preferred node comes back, and do not return it to a node within ten minutes after it has failed there:

```
clresourcegroup set -p Failback=FALSE -p Pingpong_interval=600 web-rg
clresourcegroup show -p Failback,Pingpong_interval web-rg
```

# SEE ALSO

*scha_resourcegroup_get*(1ha), *scrgadm*(1m), *r_properties*(5)

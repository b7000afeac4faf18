scha_resource_setstatus(1ha)

# NAME

scha_resource_setstatus - set the status of a resource on this node

# SYNOPSIS

@synopsis scha_resource_setstatus@
# DESCRIPTION

This command sets Status and Status\_msg of a resource, which *scstat*(1m) shows. Methods and fault monitors use it to report the health of their
application. It does not change the state of the resource, and the RGM does not react to it. You must be root.

# OPTIONS

@more -s@
Upper or lower case; ONLINE means OK.
@more -m@
Bytes that are not valid UTF-8 become question marks.
@more -v@
The values are for programs: *cluster status --json* shows them as "values" of the resource. A resource has one set of values for all nodes. Those of
one call replace all earlier ones; a call without *-v* keeps them. At most 64 values, with names of up to 32 bytes and values of up to 256.
In a scalable group each instance also keeps its own set until it is offline. An instance with *serves=no* gets no
clients of a shared address, and one with *serves=last* only while no other takes them. The cluster acts on the values of addresses, storage,
replicated databases and OCF resources, so only root and the group cluster-admin may set those.
@options scha_resource_setstatus@
# EXAMPLES

```
scha_resource_setstatus -R web -G web-rg -s DEGRADED -m "the cache is down"
scha_resource_setstatus -R db -G db-rg -s OK -v role=primary -v timeline=7
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha): 17 for an unknown status.

# SEE ALSO

*scha_resource_get*(1ha), *scha_calls*(3ha), *scstat*(1m)

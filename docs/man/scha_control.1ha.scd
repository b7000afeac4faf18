scha_control(1ha)

# NAME

scha_control - ask for a restart or a giveover on behalf of a resource

# SYNOPSIS

@synopsis scha_control@
# DESCRIPTION

A fault monitor uses this command to request an action from the RGM after a failure on this node. The command returns when the action is complete. If the
action stops the resource, the monitor is often stopped before that. You must be root.

# OPTIONS

@more -O@
One of these:

GIVEOVER: take the group offline on this node, and bring it online on another node where its Monitor\_check methods succeed.
The request sets NUM\_RESOURCE\_RESTARTS to 0, even if no node can take the group.
A resource that has given over within Pingpong\_interval cannot move its group to a node that it has left by a giveover in that time.
If a scalable group has no spare node, the instance on this node ends, provided that another one is healthy; *clresourcegroup online* starts it
again. The types that come with Parhelion restart such an instance instead.

CHECK\_GIVEOVER: only run the checks of GIVEOVER.

RESTART: take the group offline and bring it online again on this node.

CHECK\_RESTART: only run the checks of RESTART.

RESOURCE\_RESTART: restart only the resource.

RESOURCE\_IS\_RESTARTED: count a restart of the resource that happened in another way. Resources with a restart dependency on it are restarted.

RESOURCE\_DISABLE: disable the resource.

IGNORE\_FAILED\_START: for a Prenet\_start or Start method. If the method fails, do not move the group.

CHANGE\_STATE\_ONLINE, CHANGE\_STATE\_OFFLINE: for a resource whose type declares Proxy. Report that the external service behind it is now online
or offline. No method runs.
@more -R@
The request is made for this resource. Its Failover\_mode decides which actions are allowed. LOG\_ONLY refuses all restarts and giveovers. With
RESTART\_ONLY the resource can be restarted up to Retry\_count times. While failed probes do not count because global storage fails over
(*rg_properties*(5)), a monitored resource gets SCHA\_ERR\_RECONF for a restart, a giveover and their checks.
@options scha_control@
# EXAMPLES

Move the group, in the fault monitor of a server that cannot run on this node any more:

```
scha_control -O GIVEOVER -R web -G web-rg
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha). 5: a running method of the group has made the call, and nothing was changed.
3: IGNORE\_FAILED\_START did not come from a start method. 16: a check refused the request. 9: the group is
not online on this node. 32: the action failed. The command prints the reason to standard error.

# SEE ALSO

*scha_calls*(3ha), *scha_resource_get*(1ha)

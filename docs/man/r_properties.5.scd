r_properties(5)

# NAME

r_properties - properties of resources

# DESCRIPTION

Some properties exist for every resource. The others exist only if the type declares them in
its RTR file. The declaration can restrict the values below by DEFAULT, MIN, MAX, MINLENGTH, MAXLENGTH, ARRAY\_MINSIZE, ARRAY\_MAXSIZE
and TUNABLE. A value is a line of UTF-8 text. The elements of a list are separated by commas without blanks. Integers have 32 bits.

A type can also declare extension properties, of type BOOLEAN, INT, STRING, STRINGARRAY or ENUM. A property that is declared PER\_NODE
can have a separate value for each node. name{node}=value sets it for one node or for several, separated by commas; a node is a name or a number.
name=value sets it for all nodes without a separate value. The method Validate gets the separate values by the option -X.

# PROPERTIES

@properties resource@

# DEPENDENCIES

A dependency is _RESOURCE_[{_SCOPE_}][@_NODE_]. The resource may be in another group. The scope says where it must be online: LOCAL\_NODE on the
same node, ANY\_NODE on any node. The default, FROM\_RG\_AFFINITIES, means the same node if the group has a positive affinity to its group, else
any node. With @_NODE_ the dependency holds only on that node. A circle of dependencies is refused.

A group is Pending\_online\_blocked while an enabled resource waits for another group, or depends on a disabled resource.

# NOTES

With Failover\_mode HARD a failed stop panics the node, but at most one node for a group within Pingpong\_interval. No node panics if the others
would lose the quorum, or if the start method could not be executed. The group then stays in ERROR\_STOP\_FAILED.

If processes that the methods of a resource have started still run 5 seconds after its last stop method has succeeded, the cluster kills them,
and logs their names. That method is Postnet\_stop if the type has it, else Stop. A type can change this by the extension property Stop\_leftovers, an ENUM of KILL, FAIL and
KEEP. With FAIL the stop method counts as failed, with KEEP the processes continue. This works only where cgroup2 can be used.

A command that changes a group returns when the methods of that group have ended. So such a command fails if a method runs it for its own group.
While the start methods of a group run, a change of its properties or those of its resources waits, and is stored afterwards.

For Retry\_count, Retry\_interval, Cheap\_probe\_interval and Thorough\_probe\_interval a type can allow changes at other times than "while disabled".
Setting Type\_version moves the resource to another registered version of its type, if that version allows it.

# EXAMPLES

Allow a server four restarts within ten minutes before its group moves, and three minutes to start:

```
clresource set -p Retry_count=4 -p Retry_interval=600 -p Start_timeout=180 web
clresource show -v -p Retry_count,Retry_interval,Start_timeout web
```

# SEE ALSO

*scha_resource_get*(1ha), *scrgadm*(1m), *rt_properties*(5), *rg_properties*(5)

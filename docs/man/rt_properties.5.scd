rt_properties(5)

# NAME

rt_properties - properties of resource types

# DESCRIPTION

The RTR file of a resource type declares its properties. The administrator can change a few of them after the registration. Names and
keywords can be in upper or lower case. Text that is not ASCII must be UTF-8, and stand in quotes or in a comment.
A method is the path of a program: an absolute path, or a path below RT\_basedir.

An empty value means the default. An extension property without TUNABLE can be changed at any time. A line break in quotes becomes a blank.
In quotes, a backslash escapes a quote or a backslash, unless the file is valid only by the rules of Sun Cluster, which has no escapes.

A type needs a start method (Start or Prenet\_start) and a stop method (Stop or Postnet\_stop). Its full name is vendor.name. If the RTR file has a
line #$upgrade, the full name includes the version: vendor.name:version. A line #$upgrade\_from has a version and a condition (ANYTIME,
WHEN\_UNMONITORED, WHEN\_OFFLINE, WHEN\_DISABLED, WHEN\_UNMANAGED, AT\_CREATION). It tells when resources of that version can move to
this version, by a change of their Type\_version.

A line #$holds says what the methods take besides processes: _nothing_, or any of _disks=PROPERTY_, _mounts=PROPERTY_, _kernel_, _server_ and _only_.
Without _nothing_ or _only_ the cluster watches what they do to the kernel. See agents.md in the manual.

A line #$tools names further programs of the type, which an administrator may run on its nodes by the request resource\_tool. The tool _log_ of the type
_db_ is the program db\_log in RT\_basedir. It gets the arguments of a method, and -x Input=_TEXT_.

A resource whose type has the method Position starts only on a node that wins an election; see *scha_election_get*(3ha).

If an Update method fails, the change stays, and the command reports the failure. Fini can still read the properties of a deleted resource.

# PROPERTIES

@properties type@

# EXAMPLES

Show the properties of a type; set the nodes where it can run:

```
clresourcetype show SUNW.gds
clresourcetype set -n node1,node2 SUNW.gds
```

# SEE ALSO

*scha_resourcetype_get*(1ha), *scrgadm*(1m), *r_properties*(5)

scha_resourcetype_get(1ha)

# NAME

scha_resourcetype_get - print information about a resource type

# SYNOPSIS

@synopsis scha_resourcetype_get@
# DESCRIPTION

This command prints one value about a resource type. *scha_cmds*(1ha) describes the output. The daemon of this node answers at once, even when the
cluster is busy. Every user can run the command. Tags can be in upper or lower case.

# OPTIONS

@more -T@
You can omit vendor and version if the rest of the name is unique.
@more -Z@
There are no zone clusters. With the name of a running container of this machine, the answer is the same as in that container. With any other name
than that of this cluster, the command fails with error 64.
@options scha_resourcetype_get@
# TAGS

@tags type@

For a method the command prints the path from the RTR file, without RT\_basedir. If the type does not declare the method, it prints an empty line.
*rt_properties*(5) describes the properties.

# EXAMPLES

```
scha_resourcetype_get -O RT_BASEDIR -T SUNW.gds
```

# EXIT STATUS

0, or the code of the error as in *scha_calls*(3ha): 4 for an unknown tag, 15 for a property that the type does not
declare, 3 for a wrong command line. After an error the command prints nothing to standard output.

# SEE ALSO

*scha_cmds*(1ha), *scha_calls*(3ha), *rt_properties*(5)

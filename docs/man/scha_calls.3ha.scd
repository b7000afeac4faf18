scha_calls(3ha)

# NAME

scha_calls - functions for methods and fault monitors

# SYNOPSIS

\#include \<scha.h\>

cc -I/usr/cluster/include _FILE_ -L/usr/cluster/lib -lscha

*scha_err_t* *scha_cluster_open*(_scha_cluster_t \*handle_); *scha_cluster_get*(_handle_, _tag_, ...);
*scha_cluster_close*(_handle_);

*scha_err_t* *scha_resource_open*(_rname_, _rgname_, _scha_resource_t \*handle_); *scha_resource_get*(_handle_, _tag_, ...);
*scha_resource_close*(_handle_);

*scha_err_t* *scha_resourcegroup_open*(_rgname_, _scha_resourcegroup_t \*handle_);
*scha_resourcegroup_get*(_handle_, _tag_, ...); *scha_resourcegroup_close*(_handle_);

*scha_err_t* *scha_resourcetype_open*(_rtname_, _scha_resourcetype_t \*handle_);
*scha_resourcetype_get*(_handle_, _tag_, ...); *scha_resourcetype_close*(_handle_);

*scha_err_t* *scha_resource_setstatus*(_rname_, _rgname_, _status_, _status_msg_);

*scha_err_t* *scha_control*(_tag_, _rgname_, _rname_);

*scha_err_t* *scha_cluster_getlogfacility*(_int \*_); *scha_cluster_getnodename*(_char \*\*_);
*scha_cluster_getzone*(_char \*\*_);

*char* \**scha_strerror*(_scha_err_t_); *scha_strerror_i18n*(_scha_err_t_);

# DESCRIPTION

A handle gives access to one object. After the tag, a get function takes the arguments of the tag: node names as _const char \*_, node ids as
_uint_t_. The last argument is a pointer to the variable for the value. Its type is _char \*_ for a string, _scha_str_array_t \*_ for an array,
_int_, _uint_t_, _boolean_t_ or the enum type. *scha_cluster_get*(1ha), *scha_resource_get*(1ha),
*scha_resourcegroup_get*(1ha) and *scha_resourcetype_get*(1ha) list the tags; in C they begin with SCHA\_. The tags of *scha_control* are in
*scha_control*(1ha).

The values belong to the handle. They are valid until the handle is closed, and a later get does not overwrite them. Do not free them. A get
that fails writes nothing. Free the results of *scha_cluster_getnodename* and *scha_cluster_getzone* with *free*(3).

If the object has changed since the handle was opened, each get returns SCHA\_ERR\_SEQID. It still delivers the value, but this value may not
match earlier ones. To get consistent values, close the handle, open it again, and repeat all calls. A change of its group or its type also counts as a
change of a resource. States, statuses and counters are read at each get, and do not cause this error.

A parked node does not know them: such a get asks again for a second, and then fails with SCHA\_ERR\_RECONF. Methods, monitors and services are frozen
while the node is parked, so they do not get this error. A node that is not a member returns it for the states of other nodes.

Every function except the control functions answers within 60 seconds, or fails with SCHA\_ERR\_TIMEOUT. *scha_control* waits for the
methods, at most an hour. Several threads can call all functions at the same time, even with the same handle.

*scha_control_zone* and *scha_resource_setstatus_zone* have a zone as an additional argument: global, or a container of this machine. For each open, get and
close function there is another one whose name ends in \_zone. Its first argument is a cluster: NULL, global or the name of this cluster.
With the name of a container of this machine, the handle answers as in that container.

# EXAMPLES

Print the status message of the database on node1:

```
#include <scha.h>
#include <stdio.h>

int main(void)
{
	scha_resource_t db;
	scha_status_value_t *status;
	scha_err_t e = scha_resource_open("db", "db-rg", &db);

	if (e == SCHA_ERR_NOERR)
		e = scha_resource_get(db, SCHA_STATUS_NODE, "node1", &status);
	puts(e == SCHA_ERR_NOERR ? status->status_msg : scha_strerror(e));
	return e != SCHA_ERR_NOERR;
}
```

# ERRORS

@errors all@

# SEE ALSO

*scha_cmds*(1ha), *scha_control*(1ha), *scha_election_get*(3ha), *r_properties*(5), *rg_properties*(5), *rt_properties*(5)

hareg(1m)

# NAME

hareg - register data services, and switch them on and off

# SYNOPSIS

@synopsis hareg@
# DESCRIPTION

This command belongs to the 2.x API. A data service is a set of programs, its *methods*. The cluster calls them when a logical host comes to a node or leaves it. A
new service is off.

Each method gets three arguments: the logical hosts that this node masters, the logical hosts that it does not master, and its time limit in seconds. The
lists are separated by commas, and may be empty. A method may be called when there is nothing to do. Then it must succeed.

[[ *method*
:[ *when*
|  start, start_net
:  a logical host has come to this node: before and after its addresses are up
|  stop_net, stop
:  a logical host leaves this node: before and after its addresses go down; its file systems are still mounted
|  abort_net, abort
:  the same, on a node that is about to end because something is wrong with it; all services together have 10 seconds
|  fm_init, fm_start, fm_stop
:  prepare, start and stop the fault monitor; also on nodes that master none of the logical hosts
|  fm_check
:  is the service well on this node? Exit status 0: yes

# OPTIONS

@more -d@
The order only: this service also starts if one of them does not run.
@more -m@
You can give the option several times.
@more -y@
Returns when the start methods have ended.
@options hareg@
# SUPPLIED SERVICES

These are the agents of *data_services*(5). A logical host has the server if it has the file:

[[ dns
:[ /_host_/dns/named.conf
|  nginx
:  /_host_/nginx/nginx.conf
|  postgresql
:  /_host_/postgresql/PG\_VERSION
|  nfs
:  /_host_/nfs/ganesha.conf; else /_host_/SUNW.nfs/dfstab.nfs-_host_, as for *SUNW.nfs*(5) with NFS-Ganesha

Every 10 s the probe asks a TCP port of the server, and waits for *min_probe_timeout*. If no port has ever answered, only the end of the server is noticed.
The fifth failure within an hour moves the logical host. For oracle, see *SUNW.oracle*(5).

# EXAMPLES

Register a name server for one logical host, and start it:

```
hareg -r hainnamed -b /opt/hainnamed -h hahost1 -m start_net=start,stop_net=stop,abort_net=stop
hareg -y hainnamed
```

# EXIT STATUS

0: done. 1: wrong command line. 2: refused; the message has the reason. 3: not permitted. 4: this node is not a member of a cluster. 5: a program or package is missing on a
node. 7: not finished in time; the cluster continues.

# SEE ALSO

*haget*(1m), *hactl*(1m), *haswitch*(1m), *scconf*(1m), *pmfadm*(1m)
